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


def _format_clock(part: str, hour: str, minutes: str | None) -> str:
    offset = 12 if part in {"下午", "晚上"} and hour != "12" else 0
    minute = 30 if minutes == "半" else int((minutes or "0").rstrip("分"))
    return f"{int(hour) + offset}:{minute:02}"


def _write_times_in_digits(text: str) -> str:
    def format_span(match: re.Match[str]) -> str:
        start_part, start_hour, start_minutes, end_part, end_hour, end_minutes = match.groups()
        start = _format_clock(start_part, start_hour, start_minutes)
        if not end_hour:
            return start
        return f"{start}-{_format_clock(end_part or start_part, end_hour, end_minutes)}"

    return re.sub(rf"（星期.）{HOUR}(?:到{HOUR})?", format_span, text)


def _read_day(text: str) -> date:
    month, day = re.findall(r"\d+", text)[:2]
    return date(YEAR, int(month), int(day))


def _read_date(text: str, place: str) -> Date:
    first_day = _read_day(text)
    clocks = [time(int(hour), int(minute)) for hour, minute in re.findall(r"(\d+):(\d\d)", text)]
    if clocks:
        starts, *ends = (datetime.combine(first_day, clock) for clock in clocks)
        return Date(starts, ends[0] if ends else None, place)

    last_day = _read_day(re.findall(DAY, text)[-1])
    return Date(datetime.combine(first_day, time()), datetime.combine(last_day + timedelta(days=1), time()), place)


def _read_dates_in(text: str, place: str = "") -> list[Date]:
    first_text, weekly, last_text = text.partition("起每星期，到")
    if not weekly:
        return [_read_date(date_text, place) for date_text in re.findall(ONE, text)]

    first = _read_date(first_text, place)
    week_count = (_read_day(last_text) - first.starts.date()) // WEEK + 1
    dates = []
    for week in range(week_count):
        ends = first.ends + week * WEEK if first.ends else None
        dates.append(Date(first.starts + week * WEEK, ends, place))
    return dates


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
            text = re.sub(rf"({DAY})到({DAY})(?!为止)", r"\1-\2", _write_times_in_digits(message))
            if match := re.search(rf"书.*留好，请在?({DAY})前领取", text):
                self.fetch_by = _read_day(match[1])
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
                announced_text = groups.get("when", "") + groups.get("only", "")
                announced_dates |= set(_read_dates_in(announced_text, groups.get("place", "")))
                dropped_starts |= {occasion.starts for occasion in _read_dates_in(groups.get("was", ""))}
                if "since" in groups:
                    dropped_starts |= {
                        occasion.starts
                        for occasion in known_dates
                        if occasion.starts >= _read_date(groups["since"], "").starts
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
            self.answer_by[title] = _read_date(match[1], "").starts
            self.understood["offer"] += 1
        if "抱歉" in text:
            self.apologies.add(title)
