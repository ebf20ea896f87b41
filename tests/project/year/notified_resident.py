"""A resident who knows only what she was told. She reads the delivered words, and imports nothing of Mulin."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable
from datetime import date, datetime, time, timedelta
from typing import NamedTuple

YEAR = 2026
WEEK = timedelta(days=7)
HOUR = r"(上午|中午|下午|晚上)?(\d+)点(半|\d+分)?"
DAY = r"\d+月\d+日"
ONE = rf"{DAY}(?:\d+:\d\d(?:-\d+:\d\d)?|-{DAY})?"
MANY = rf"(?:{ONE}起每星期，到{DAY}为止|{ONE}(?:[、或]{ONE})*)"
PLACE = r"[^，。；]+"


class Date(NamedTuple):
    """Local times. A meeting has no end."""

    starts: datetime
    ends: datetime | None
    place: str


def _clock(part: str, hour: str, minutes: str | None) -> str:
    later = 12 if part in {"下午", "晚上"} and hour != "12" else 0
    return f"{int(hour) + later}:{30 if minutes == '半' else int((minutes or '0').rstrip('分')):02}"


def _in_digits(text: str) -> str:
    def span(found: re.Match[str]) -> str:
        until = f"-{_clock(found[4] or found[1], found[5], found[6])}" if found[5] else ""
        return _clock(found[1], found[2], found[3]) + until

    return re.sub(rf"（星期.）{HOUR}(?:到{HOUR})?", span, text)


def _day(text: str) -> date:
    month, day = re.findall(r"\d+", text)[:2]
    return date(YEAR, int(month), int(day))


def _read_one(text: str, place: str) -> Date:
    first = _day(text)
    if clocks := [time(int(hour), int(minute)) for hour, minute in re.findall(r"(\d+):(\d\d)", text)]:
        starts, *ends = (datetime.combine(first, one) for one in clocks)
        return Date(starts, ends[0] if ends else None, place)
    last = _day(re.findall(DAY, text)[-1])
    return Date(datetime.combine(first, time()), datetime.combine(last + timedelta(days=1), time()), place)


def _read_many(text: str, place: str = "") -> list[Date]:
    first, weekly, last = text.partition("起每星期，到")
    if not weekly:
        return [_read_one(one, place) for one in re.findall(ONE, text)]
    one = _read_one(first, place)
    weeks = range((_day(last) - one.starts.date()) // WEEK + 1)
    return [Date(one.starts + n * WEEK, one.ends and one.ends + n * WEEK, place) for n in weeks]


# In the long and in the short form. `was` is off, `when` is on in `place`, `only` replaces all, `since` ends a series.
SENTENCES = {
    "moved": rf"(?P<was>{MANY})(?:的场次)?改在(?P<when>{ONE})，(?P<place>{PLACE})",
    "relocated": rf"(?P<when>{ONE})(?:的场次，地点改在|改到)(?P<place>{PLACE})",
    "added": rf"(?:新增\w+?|加)场：(?P<when>{MANY})，(?P<place>{PLACE})",
    "put back": rf"(?P<when>{MANY})(?:的\w+?场照常举办，地点在|照常，)(?P<place>{PLACE})",
    "cancelled": rf"(?P<was>{MANY})(?:的\w+?场)?已取消",
    "all cancelled": rf"(?P<since>{ONE})起(?:的\d+场)?全部取消",
    "called": rf"(?P<only>{ONE})，?在(?P<place>[^，。；开]+?)召?开[“会]",
    "called again": rf"：改在(?P<only>{ONE})，(?P<place>{PLACE})，请回复",
    "called off": r"(?P<nothing>”已取消|会议已取消)",
    "kept": rf"(?P<place>[^。：]+)已同意您的预约：(?P<when>{MANY})，",
    "kept, short": rf"(?P<when>{MANY})预约成功，(?P<place>{PLACE})",
    "not kept": rf"(?P<was>{MANY})(?:）|的)已取消",
}


class Listener:
    """What one person believes, by the title of each thing."""

    def __init__(self, titles: Iterable[str], understood: Counter[str]) -> None:
        self.titles = titles
        self.understood = understood
        self.dates: dict[str, set[Date]] = defaultdict(set)
        self.closed: dict[str, set[str]] = defaultdict(set)
        self.answer_by: dict[str, datetime] = {}
        self.fetch_by: date | None = None
        self.apologies: set[str] = set()
        self.log: list[str] = []

    def hear(self, messages: Iterable[str]) -> None:
        """Take in the messages of one call or one text, in order."""
        warned: set[tuple[str, str]] = set()
        for message in messages:
            self.log.append(message)
            text = re.sub(rf"({DAY})到({DAY})(?!为止)", r"\1-\2", _in_digits(message))
            if match := re.search(rf"书.*留好，请在?({DAY})前领取", text):
                self.fetch_by = _day(match[1])
                self.understood["book"] += 1
            if title := next((known_title for known_title in self.titles if known_title in text), ""):
                self._read_dates(title, text, warned)
                self._read_rest(title, text, warned)

    def _read_dates(self, title: str, text: str, warned: set[tuple[str, str]]) -> None:
        known_dates = self.dates[title]
        dropped_starts = set()
        announced_dates = set()
        for name, pattern in SENTENCES.items():
            for match in re.finditer(pattern, text):
                groups = match.groupdict(default="")
                self.understood[name] += 1
                announced_dates |= set(
                    _read_many(groups.get("when", "") + groups.get("only", ""), groups.get("place", ""))
                )
                dropped_starts |= {occasion.starts for occasion in _read_many(groups.get("was", ""))}
                if "since" in groups:
                    dropped_starts |= {
                        occasion.starts
                        for occasion in known_dates
                        if occasion.starts >= _read_one(groups["since"], "").starts
                    }
                if "only" in groups or "nothing" in groups:
                    dropped_starts |= {occasion.starts for occasion in known_dates}

        dropped_starts |= {occasion.starts for occasion in announced_dates}
        self.dates[title] = {
            occasion for occasion in known_dates if occasion.starts not in dropped_starts
        } | announced_dates
        self.closed[title] -= {occasion.place for occasion in announced_dates if (title, occasion.place) not in warned}

    def _read_rest(self, title: str, text: str, warned: set[tuple[str, str]]) -> None:
        if match := re.search(r"(?:：|原定的)(\w+)已停用", text):
            self.closed[title].add(match[1])
            warned.add((title, match[1]))
            self.understood["room closed"] += 1

        if match := re.search(r"(?:：|^)(\w+)已恢复", text):
            self.closed[title].discard(match[1])
            self.understood["room open"] += 1
        if match := re.search(rf"轮到您.*?({ONE})前(?:答复|致电)", text):
            self.answer_by[title] = _read_one(match[1], "").starts
            self.understood["offer"] += 1
        if "抱歉" in text:
            self.apologies.add(title)
