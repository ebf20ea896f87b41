"""The arrows of a street sign, and how to tell that they are outdated."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass

from django.utils.translation import gettext as _

from mulin import canon

HEADINGS = (0, 45, 90, 135, 180, 225, 270, 315)
MAX_ARROWS = 7  # lines of a post
MAX_WALK_MINUTES = 20  # nobody is sent farther on foot


@dataclass(frozen=True)
class Arrow:
    """One line of a street sign: facility, need, direction, walking minutes and step-free access.

    `step_free` is "yes", "no" for steps on the way or at the door, or empty where nobody knows.
    """

    facility: str
    need: str
    name: str
    name_en: str
    turn: int
    minutes: int
    step_free: str = ""


def dump_sign_arrows(arrows: Sequence[Arrow]) -> str:
    """Serialise a sign's arrows as canonical JSON.

    >>> load_sign_arrows(dump_sign_arrows([Arrow("f", "bus", "车站", "", 90, 3)]))[0].turn
    90
    """
    return canon.to_canonical_json([asdict(arrow) for arrow in arrows])


def load_sign_arrows(text: str) -> tuple[Arrow, ...]:
    """Parse stored JSON into a sign's arrows."""
    return tuple(Arrow(**raw) for raw in json.loads(text))


def describe_outdated_arrows(printed: Sequence[Arrow], now: Sequence[Arrow]) -> list[str]:
    """Return a sentence for each arrow that is no longer right, and for each newly reachable place.

    Parameters
    ----------
    printed
        What it says.
    now
        What it would say today.
    """
    today = {arrow.need: arrow for arrow in now}
    said = []
    for old in printed:
        new = today.pop(old.need, None)
        names = {"name": old.name}
        if new is None:
            said.append(_("%(name)s走不到了，或者不在了") % names)
        elif new.facility != old.facility:
            said.append(_("最近的不是%(name)s了，是%(new)s") % {**names, "new": new.name})
        elif new.name != old.name:
            said.append(_("%(name)s改叫%(new)s了") % {**names, "new": new.name})
        else:
            said += _describe_arrow_changes(old, new)
    return said + [_("现在还走得到%(name)s") % {"name": new.name} for new in today.values()]


def _describe_arrow_changes(old: Arrow, new: Arrow) -> list[str]:
    names = {"name": old.name, "old": old.minutes, "new": new.minutes}
    said = []
    if new.minutes != old.minutes:
        said.append(_("到%(name)s要 %(new)s 分钟，牌上写的是 %(old)s 分钟") % names)
    if new.turn != old.turn:
        said.append(_("去%(name)s的箭头方向不对了") % names)
    if new.step_free != old.step_free:
        now_free = new.step_free == "yes"
        said.append((_("去%(name)s现在没有台阶了") if now_free else _("去%(name)s的路上有台阶，或者说不准了")) % names)
    return said
