"""The walking paces, and the time limits within which a facility counts as reachable."""

from __future__ import annotations

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

WALK_LIMIT_SECONDS = 600  # ten minutes
SEARCH_LIMIT_SECONDS = 2700  # how far to search for a facility that is not within ten minutes
OLD = "old"
PACES: dict[str, str | Promise] = {  # the walker profiles of `engines.reach`
    OLD: _("老年人"),
    "adult": _("成年人"),
    "wheelchair": _("轮椅"),
    "pram": _("推婴儿车"),
}


def round_up_minutes(seconds: int) -> int:
    """Convert seconds to whole minutes, rounding up, and at least one.

    >>> round_up_minutes(1), round_up_minutes(60), round_up_minutes(61), round_up_minutes(600), round_up_minutes(601)
    (1, 1, 2, 10, 11)
    """
    minutes_rounded_up = -(-seconds // 60)
    return max(1, minutes_rounded_up)
