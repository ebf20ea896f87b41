"""The one wording of a walk's minutes, for every page, sign and paper.

On a street map a walk has whole minutes. On a drawing of walls and gates it is an estimate, and is told as a range.
"""

from __future__ import annotations

from dataclasses import dataclass

from django.utils.translation import gettext as _

WALK_LIMIT_SECONDS = 600  # ten minutes
# An estimate's range, in per cent of the computed time.
_SHORTEST_PERCENT = 80
_LONGEST_PERCENT = 125


def round_up_minutes(seconds: int) -> int:
    """Convert seconds to whole minutes, rounding up, and at least one.

    >>> round_up_minutes(1), round_up_minutes(60), round_up_minutes(61), round_up_minutes(600), round_up_minutes(601)
    (1, 1, 2, 10, 11)
    """
    minutes_rounded_up = -(-seconds // 60)
    return max(1, minutes_rounded_up)


def compute_sure_limit(*, estimated: bool) -> int:
    """Compute the seconds up to which a walk is within ten minutes, even at the top of its range.

    >>> compute_sure_limit(estimated=False), compute_sure_limit(estimated=True)
    (600, 480)
    """
    return WALK_LIMIT_SECONDS * 100 // _LONGEST_PERCENT if estimated else WALK_LIMIT_SECONDS


def compute_gap_limit(*, estimated: bool) -> int:
    """Compute the seconds above which a walk is beyond ten minutes, even at the bottom of its range.

    >>> compute_gap_limit(estimated=False), compute_gap_limit(estimated=True)
    (600, 750)
    """
    return WALK_LIMIT_SECONDS * 100 // _SHORTEST_PERCENT if estimated else WALK_LIMIT_SECONDS


def format_range(low: object, high: object) -> str:
    """Format the two ends of an estimated figure, or one if they are the same.

    >>> format_range(12, 40), format_range(12, 12)
    ('12～40', '12')
    """
    return str(low) if low == high else _("%(a)s～%(b)s") % {"a": low, "b": high}


@dataclass(frozen=True)
class WalkTime:
    """The time of a walk; as text it says whether it is an estimate.

    >>> str(WalkTime(370, estimated=False)), str(WalkTime(370, estimated=True))
    ('7 分钟', '估计 5～8 分钟')
    """

    seconds: int
    estimated: bool

    def __str__(self) -> str:
        if self.estimated:
            return _("估计 %(a)s～%(b)s 分钟") % {"a": self.shortest, "b": self.longest}
        return self.bare

    @property
    def on_foot(self) -> str:
        """Return the time as a phrase that says that it is a walk."""
        if self.estimated:
            return _("步行估计 %(a)s～%(b)s 分钟") % {"a": self.shortest, "b": self.longest}
        return _("步行 %(n)s 分钟") % {"n": self.shortest}

    def _scale_to_minutes(self, percent: int) -> int:
        seconds_rounded_up = -(-self.seconds * percent // 100)
        return round_up_minutes(seconds_rounded_up)

    @property
    def shortest(self) -> int:
        """Return the bottom of the range in minutes; both ends round up, so that they agree with the verdict."""
        return self._scale_to_minutes(_SHORTEST_PERCENT if self.estimated else 100)

    @property
    def longest(self) -> int:
        """Return the top of the range in minutes, which for an estimate is always above the bottom."""
        if not self.estimated:
            return self.shortest
        return max(self._scale_to_minutes(_LONGEST_PERCENT), self.shortest + 1)

    @property
    def bare(self) -> str:
        """Return the minutes without the word 估计, for a list whose heading says it."""
        if self.estimated:
            return _("%(a)s～%(b)s 分钟") % {"a": self.shortest, "b": self.longest}
        return _("%(n)s 分钟") % {"n": self.shortest}
