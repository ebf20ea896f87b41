"""A resident who knows only what she was told. She reads the delivered words, and imports nothing of Mulin."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable
from datetime import date, datetime, time, timedelta
from typing import NamedTuple

YEAR = 2026
WEEK = timedelta(days=7)
HOUR = r"(上午|中午|下午|晚上)?(\d+)点(半|\d+分)?"  # 下午3点半: the part of the day, the hour and the minutes
DAY = r"\d+月\d+日"
# A day with its time or times (3月10日15:00-16:00), or a span of days (3月10日-3月12日).
ONE_DATE = rf"{DAY}(?:\d+:\d\d(?:-\d+:\d\d)?|-{DAY})?"
# A weekly series of these (3月10日15:00起每周一次，至4月7日止), or a list (3月10日15:00、3月11日15:00).
DATES = rf"(?:{ONE_DATE}起每周一次，至{DAY}止|{ONE_DATE}(?:[、或]{ONE_DATE})*)"
PLACE = r"[^，。；]+"


class Date(NamedTuple):
    """Local times. A meeting has no end."""

    starts: datetime
    ends: datetime | None
    place: str


def _format_clock(day_part: str, hour: str, minutes: str | None) -> str:
    is_afternoon = day_part in {"下午", "晚上"} and hour != "12"
    offset = 12 if is_afternoon else 0
    if not minutes:
        minute = 0
    elif minutes == "半":
        minute = 30
    else:
        minute = int(minutes.removesuffix("分"))
    return f"{int(hour) + offset}:{minute:02}"


def _write_times_in_digits(text: str) -> str:
    """Turn "3月10日（星期二）下午3点到4点半" into "3月10日15:00-16:30"."""

    def format_span(match: re.Match[str]) -> str:
        start_part, start_hour, start_minutes, end_part, end_hour, end_minutes = match.groups()
        start = _format_clock(start_part, start_hour, start_minutes)
        if not end_hour:
            return start
        end = _format_clock(end_part or start_part, end_hour, end_minutes)
        return f"{start}-{end}"

    return re.sub(rf"（星期.）{HOUR}(?:到{HOUR})?", format_span, text)


def _read_day(text: str) -> date:
    month, day = re.findall(r"\d+", text)[:2]
    return date(YEAR, int(month), int(day))


def _read_date(text: str, place: str) -> Date:
    first_day = _read_day(text)
    clocks = [time(int(hour), int(minute)) for hour, minute in re.findall(r"(\d+):(\d\d)", text)]
    if clocks:
        starts = datetime.combine(first_day, clocks[0])
        ends = datetime.combine(first_day, clocks[1]) if len(clocks) > 1 else None
        return Date(starts, ends, place)

    # Whole days, from the first midnight to the last.
    last_day = _read_day(re.findall(DAY, text)[-1])
    starts = datetime.combine(first_day, time())
    ends = datetime.combine(last_day + timedelta(days=1), time())
    return Date(starts, ends, place)


def _read_dates_in(text: str, place: str = "") -> list[Date]:
    """Return each date of a list or of a weekly series, as `DATES` matches them."""
    first_text, weekly, last_text = text.partition("起每周一次，至")
    if not weekly:
        return [_read_date(date_text, place) for date_text in re.findall(ONE_DATE, text)]

    first = _read_date(first_text, place)
    week_count = (_read_day(last_text) - first.starts.date()) // WEEK + 1
    dates = []
    for week in range(week_count):
        ends = first.ends + week * WEEK if first.ends else None
        dates.append(Date(first.starts + week * WEEK, ends, place))
    return dates


# The sentences that change a date, most in a long and a short form. Each has an example, as it reads after
# `_write_times_in_digits`. The groups mean:
#   was      these dates are off
#   when     these dates are on, in `place`
#   only     this date is on, in `place`, and all others are off
#   since    this date and all later ones are off
#   nothing  all dates are off
SENTENCES = {
    # 原定3月10日15:00的场次改在3月11日9:00，礼堂
    "moved": rf"(?P<was>{DATES})(?:的场次)?改在(?P<when>{ONE_DATE})，(?P<place>{PLACE})",
    # 3月10日15:00的场次，地点改在礼堂
    "relocated": rf"(?P<when>{ONE_DATE})(?:的场次，地点改在|改到)(?P<place>{PLACE})",
    # 新增一场：3月10日15:00，礼堂
    "added": rf"(?:新增\w+?|加)场：(?P<when>{DATES})，(?P<place>{PLACE})",
    # 3月10日15:00的一场照常举办，地点在礼堂
    "put back": rf"(?P<when>{DATES})(?:的\w+?场照常举办，地点在|照常，)(?P<place>{PLACE})",
    # 3月10日15:00的一场已取消
    "cancelled": rf"(?P<was>{DATES})(?:的\w+?场)?已取消",
    # 3月10日15:00起的3场全部取消
    "all cancelled": rf"(?P<since>{ONE_DATE})起(?:的\d+场)?全部取消",
    # 3月10日19:00，在二楼召开“议事会”, or in short 3月10日19:00在二楼开会
    "called": rf"(?P<only>{ONE_DATE})，?在(?P<place>[^，。；开]+?)召?开[“会]",
    # ：改在3月11日19:00，二楼，请回复
    "called again": rf"：改在(?P<only>{ONE_DATE})，(?P<place>{PLACE})，请回复",
    # “议事会”已取消
    "called off": r"(?P<nothing>”已取消|会议已取消)",
    # 图书室已同意您的预约：3月10日-3月11日，梯子
    "kept": rf"(?P<place>[^。：]+)已同意您的预约：(?P<when>{DATES})，",
    # 3月10日-3月11日预约成功，图书室
    "kept, short": rf"(?P<when>{DATES})预约成功，(?P<place>{PLACE})",
    # 梯子（3月10日-3月11日）已取消
    "not kept": rf"(?P<was>{DATES})(?:）|的预约)已取消",
}


def _read_announced_dates(sentence: dict[str, str]) -> set[Date]:
    """Return the dates that are on, from the groups of one of `SENTENCES`."""
    dates_text = sentence.get("when", "") + sentence.get("only", "")  # no sentence has both
    return set(_read_dates_in(dates_text, sentence.get("place", "")))


def _read_dropped_starts(sentence: dict[str, str], known_starts: set[datetime]) -> set[datetime]:
    """Return the starts of the dates that are off, from the groups of one of `SENTENCES`."""
    if "only" in sentence or "nothing" in sentence:
        return known_starts
    if "since" in sentence:
        since = _read_date(sentence["since"], place="").starts
        return {starts for starts in known_starts if starts >= since}
    return {occasion.starts for occasion in _read_dates_in(sentence.get("was", ""))}


class Listener:
    """What one person believes, by the title of each thing."""

    def __init__(self, titles: Iterable[str], understood: Counter[str]) -> None:
        self.titles = titles
        self.understood = understood  # how often each kind of sentence was read
        self.dates: dict[str, set[Date]] = defaultdict(set)
        self.closed: dict[str, set[str]] = defaultdict(set)  # the rooms that she takes to be closed
        self.answer_by: dict[str, datetime] = {}  # the deadline for accepting an offered place
        self.deadlines_heard: dict[str, list[datetime]] = defaultdict(list)  # all of those, the oldest first
        self.fetch_by: date | None = None  # the deadline for fetching a reserved book
        self.apologies: set[str] = set()  # the titles for which she got an apology
        self.log: list[str] = []

    def hear(self, messages: Iterable[str]) -> None:
        """Take in the messages of one call or one text, in order."""
        warned: set[tuple[str, str]] = set()  # the titles and rooms that these very messages call closed
        for message in messages:
            self.log.append(message)
            text = _write_times_in_digits(message)
            text = re.sub(rf"({DAY})到({DAY})(?!为止)", r"\1-\2", text)  # a span of days, not the end of a series
            if match := re.search(rf"书.*留好，请在?({DAY})前领取", text):
                self.fetch_by = _read_day(match[1])
                self.understood["book"] += 1

            title = next((known_title for known_title in self.titles if known_title in text), "")
            if title:
                self._read_dates(title, text, warned)
                self._read_closures_offers_and_apologies(title, text, warned)

    def _read_dates(self, title: str, text: str, warned: set[tuple[str, str]]) -> None:
        """Update her dates of `title` from one message.

        `warned` has the titles and rooms that earlier messages of the same call or text said were closed.
        """
        known_dates = self.dates[title]
        known_starts = {occasion.starts for occasion in known_dates}
        dropped_starts = set()
        announced_dates = set()
        for name, pattern in SENTENCES.items():
            for match in re.finditer(pattern, text):
                sentence = match.groupdict(default="")
                self.understood[name] += 1
                announced_dates |= _read_announced_dates(sentence)
                dropped_starts |= _read_dropped_starts(sentence, known_starts)

        # An announced date replaces a known one that starts at the same time.
        dropped_starts |= {occasion.starts for occasion in announced_dates}
        kept_dates = {occasion for occasion in known_dates if occasion.starts not in dropped_starts}
        self.dates[title] = kept_dates | announced_dates

        # She takes a room to be open when a date is announced in it, unless she has just heard that it is closed.
        self.closed[title] -= {occasion.place for occasion in announced_dates if (title, occasion.place) not in warned}

    def _read_closures_offers_and_apologies(self, title: str, text: str, warned: set[tuple[str, str]]) -> None:
        if match := re.search(r"(?:：|原定的)(?P<room>\w+)已停用", text):
            self.closed[title].add(match["room"])
            warned.add((title, match["room"]))
            self.understood["room closed"] += 1

        if match := re.search(r"(?:：|^)(?P<room>\w+)已恢复", text):
            self.closed[title].discard(match["room"])
            self.understood["room open"] += 1
        if match := re.search(rf"轮到您.*?(?P<deadline>{ONE_DATE})前(?:答复|致电)", text):
            self.answer_by[title] = _read_date(match["deadline"], place="").starts
            self.deadlines_heard[title].append(self.answer_by[title])
            self.understood["offer"] += 1
        if "抱歉" in text:
            self.apologies.add(title)
