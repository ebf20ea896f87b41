"""The sign-in sheet as it is typed back from paper: one line each, name, door, when she came, when she went."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, time, timedelta

from mulin.core.meetings.rules.pasting import name_and_door
from mulin.core.places import address

_WIDE = str.maketrans("０１２３４５６７８９：", "0123456789:")
_CLOCK = re.compile(
    r"(?:[上中下]午|[早晚]上|傍晚)?(?<!\d)(?P<hour>[01]?\d|2[0-3])"
    r"(?:[:点](?P<minute>[0-5]\d)(?::[0-5]\d|分)?|点(?P<half>半)?)(?!\d)"
    r" ?(?:(?P<left>走|离开|离场|签退)|签到|[来到至])?[-–—~～ ]*"
)
_DIGIT = re.compile(r"\d")
_APART = re.compile(r"[\s,，、;；]+")
_JOINED = re.compile(r"([^\x00-\x7f]{2,}?)(\d.*)")  # 王桂芳3-201
_ONE_NAME = re.compile(r"(?:[^\W\d]|[·•.])+|[A-Za-z .'-]+")


@dataclass(frozen=True)
class Arrival:
    """One line of the sheet; `typed` is the line as it was, for whoever has to put it right."""

    typed: str
    who: str
    door: str = ""
    came: time | None = None
    went: time | None = None

    @property
    def is_one_name(self) -> bool:
        """Whether `who` can be a name, and is not several or a name with a remark."""
        return _ONE_NAME.fullmatch(self.who) is not None


def _who_and_door(words: str) -> tuple[str, str]:
    parts = [part for part in _APART.split(name_and_door(words) or words) if part]
    joined = _JOINED.fullmatch(parts[0]) if len(parts) == 1 else None
    if joined and address.parse(joined[2]):
        return joined[1], joined[2]
    names = [part for part in parts if not _DIGIT.search(part)] or parts[:1]  # else a door or the number of a card
    return " ".join(names), " ".join(part for part in parts if part not in names)


def read(sheet: str) -> Iterator[Arrival]:
    r"""Every line that says something. Without a time of its own a line has that of the one above.

    >>> [(one.who, one.door, one.came) for one in read("1. 王桂芳 3-201 18:55\n李志强，3幢202")]
    [('王桂芳', '3-201', datetime.time(18, 55)), ('李志强', '3幢202', datetime.time(18, 55))]
    """
    above: time | None = None
    for typed in sheet.splitlines():
        line = typed.translate(_WIDE)
        who, door = _who_and_door(_CLOCK.sub(" ", line))
        if not who:
            continue
        found = list(_CLOCK.finditer(line))
        clocks = [time(int(one["hour"]), 30 if one["half"] else int(one["minute"] or 0)) for one in found]
        if clocks and not found[0]["left"]:
            above = clocks.pop(0)
        yield Arrival(typed.strip(), who, door, above, clocks[0] if clocks else None)


def on(begins: datetime, at: time) -> datetime:
    """That hour at a meeting, in its zone: 7:05 is in the evening when the meeting is, and 0:30 may be the next day."""
    moment = datetime.combine(begins.date(), at, tzinfo=begins.tzinfo)
    meant = (moment + timedelta(hours=later) for later in ((0, 12, 24) if at.hour < 12 else (0,)))
    return min(meant, key=lambda one: abs(one - begins))
