"""The arrows of a street sign, and how to tell that they are outdated."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass

from django.utils.translation import gettext as _

from mulin import canon
from mulin.core.places.walk_time import WalkTime

HEADINGS = (0, 45, 90, 135, 180, 225, 270, 315)
MAX_ARROWS = 7  # the lines that fit on a signpost
MAX_WALK_MINUTES = 20  # nobody is sent farther on foot


@dataclass(frozen=True)
class Arrow:
    """One line of a street sign: facility, need, direction, walking minutes and step-free access.

    `step_free` is "yes", "no" for steps on the way or at the door, or empty where nobody knows.
    `estimated_seconds` is set if the walk was computed on a drawing.
    """

    facility: str
    need: str
    name: str
    name_en: str
    turn: int
    minutes: int
    step_free: str = ""
    estimated_seconds: int = 0

    @property
    def time(self) -> WalkTime:
        """Return the walking time as the sign words it."""
        return WalkTime(self.estimated_seconds or self.minutes * 60, estimated=bool(self.estimated_seconds))

    @property
    def most_minutes(self) -> int | None:
        """Return the top of an estimate's range, or None if the time is no estimate."""
        return self.time.longest if self.estimated_seconds else None


def dump_sign_arrows(arrows: Sequence[Arrow]) -> str:
    """Serialise a sign's arrows as canonical JSON.

    >>> load_sign_arrows(dump_sign_arrows([Arrow("f", "bus", "车站", "", 90, 3)]))[0].turn
    90
    """
    return canon.to_canonical_json([asdict(arrow) for arrow in arrows])


def load_sign_arrows(text: str) -> tuple[Arrow, ...]:
    """Parse stored JSON into a sign's arrows."""
    return tuple(Arrow(**values) for values in json.loads(text))


def describe_outdated_arrows(printed: Sequence[Arrow], now: Sequence[Arrow]) -> list[str]:
    """Return a sentence for each arrow that is no longer right, and for each newly reachable place.

    Parameters
    ----------
    printed
        The arrows on the sign.
    now
        The arrows that it would have today.
    """
    current_by_need = {arrow.need: arrow for arrow in now}
    reasons = []
    for old in printed:
        new = current_by_need.pop(old.need, None)
        placeholders = {"name": old.name}
        if new is None:
            reasons.append(_("%(name)s已无法步行到达或已停用") % placeholders)
        elif new.facility != old.facility:
            reasons.append(_("最近的设施已由%(name)s变为%(new)s") % {**placeholders, "new": new.name})
        elif new.name != old.name:
            reasons.append(_("%(name)s已更名为%(new)s") % {**placeholders, "new": new.name})
        else:
            reasons += _describe_arrow_changes(old, new)

    return reasons + [_("新增可步行到达的%(name)s") % {"name": new.name} for new in current_by_need.values()]


def _describe_arrow_changes(old: Arrow, new: Arrow) -> list[str]:
    placeholders = {"name": old.name, "old": str(old.time), "new": str(new.time)}
    reasons = []
    if placeholders["new"] != placeholders["old"]:
        reasons.append(_("到%(name)s现需 %(new)s，牌面为 %(old)s") % placeholders)
    if new.turn != old.turn:
        reasons.append(_("指向%(name)s的箭头方向已不正确") % placeholders)
    if new.step_free != old.step_free:
        if new.step_free == "yes":
            reasons.append(_("通往%(name)s的路线已无台阶") % placeholders)
        else:
            reasons.append(_("通往%(name)s的路线有台阶或情况不明") % placeholders)

    return reasons
