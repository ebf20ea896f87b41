"""The times of arrival and departure on the lines of a typed paper sign-in sheet."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, time, timedelta
from typing import NamedTuple

from mulin.core import parsing

LONGEST_LINE = 200
_TO_HALF_WIDTH = str.maketrans("０１２３４５６７８９：", "0123456789:")
_CHINESE_NUMBER = "[零一二两三四五六七八九十]{1,3}"
_FULL_DATE = re.compile(r"(?<!\S)\d{4}[-/.年]\d{1,2}[-/.月]\d{1,2}日?(?!\d)")

# The ways of writing one time of day, which `_CLOCK` joins.
_COLON_TIME = r"(?<!\d)\d{1,2}:\d\d(?::\d\d|分)?"  # 18:55, 18:55:30, 18:55分
# At the start of the line, after a separator, or after the last character of a part of the day such as 下午 or 晚上.
_AT_WORD_START = r"(?<![^\s,，、;；午上晚早])"
_SPOKEN_HOUR = rf"(?:(?<!\d)\d{{1,2}}|{_AT_WORD_START}{_CHINESE_NUMBER})"  # 7 or 七
_MINUTE_NUMBER = rf"(?:\d{{1,2}}|{_CHINESE_NUMBER})"
_SPOKEN_MINUTES = rf"半|[13一三]刻|{_MINUTE_NUMBER}(?:分)?|钟|整"  # 半, 一刻, 20分, 整
_SPOKEN_TIME = rf"{_SPOKEN_HOUR}[点时](?:{_SPOKEN_MINUTES})?"  # 7点, 七点半
_NOT_IN_MOBILE = r"(?<!1[3-9]\d \d{4} )(?!(?<=1[3-9]\d )\d{4} \d{4})"  # the groups of 138 0000 1234
# Straight after a door that is complete, such as "3-201 ", "12号 " or "201室 ".
_AFTER_WHOLE_DOOR = rf"(?:(?<=\d{{3}} )|(?<=[号室] )){_NOT_IN_MOBILE}"
_DOTTED_HOUR = r"\d{1,2}\."  # the "18." of 18.55
_UNDOTTED_HOUR = r"(?!19|20[0-2])[012]\d"  # the "18" of 1855; not 1900 to 2029, which may be a year of birth
_NO_DOOR_SUFFIX = r"(?![-/幢栋室号])"  # 1855室 is a door
# 18.55 and 1855 could also be part of a door, so they count as times only if a whole door stands before them.
_BARE_TIME = rf"{_AFTER_WHOLE_DOOR}(?:{_DOTTED_HOUR}|{_UNDOTTED_HOUR})\d\d{_NO_DOOR_SUFFIX}"
_CLOCK = rf"(?:{parsing.DAY_PART_PATTERN})?(?:{_COLON_TIME}|{_SPOKEN_TIME}|{_BARE_TIME})(?: ?[ap]m)?"

# A time may have a word beside it that says whether the person arrived or left.
_LEAVING_WORDS = "走了|走|离开|离场|退场|早退|签退"
_ARRIVING_WORDS = "签到|[来到至]"

# A leaving word before its time, as in "离开20:30" or "离开 20:30".
_LEAVING_BEFORE = rf"(?P<leaving_before>(?<!\S)(?:{_LEAVING_WORDS}):? ?)"

# A leaving word with a space on each side could belong to either neighbour. In "18:55 离开 20:30" it belongs to the
# next time. In "20:30 离开 18:55到" it does not, because the next time has an arriving word of its own.
# `(?>...)` takes the whole time, so that the test for an arriving word is made at its end.
_TIME_WITHOUT_ARRIVING_WORD = rf"(?>{_CLOCK})(?! ?(?:{_ARRIVING_WORDS}))"
_WORD_FOR_NEXT_TIME = rf"(?<= )(?:{_LEAVING_WORDS}):? {_TIME_WITHOUT_ARRIVING_WORD}"

# A leaving word after its time, as in "20:30走". In "18:55 离开20:30" a digit follows the word, so it is not 18:55's.
_LEAVING_AFTER = rf"(?!{_WORD_FOR_NEXT_TIME})(?P<leaving_after>{_LEAVING_WORDS})(?!:?\d)"
_WORD_AFTER = rf"(?:{_LEAVING_AFTER}|{_ARRIVING_WORDS})"

# One time together with its word. The groups are "clock", and "leaving_before" or "leaving_after" for a departure.
_RANGE_DASH = r"[-–—~～ ]*"  # as in 18:55-20:30
_TIME = re.compile(rf"{_LEAVING_BEFORE}?(?P<clock>{_CLOCK})(?!\d) ?{_WORD_AFTER}?{_RANGE_DASH}", re.IGNORECASE)

# What is left of a time that could not be read, and a number after a door that may be a time or a year of birth.
_UNREAD_TIME = re.compile(rf"\d[:点时h]\d|\d[点时]|{_AFTER_WHOLE_DOOR}(?:\d{{4}}|\d+\.\d+)\s*$")


class _WrittenTime(NamedTuple):
    at: time
    is_departure: bool  # a leaving word marks it


@dataclass(frozen=True)
class ParsedSignInLine:
    """One line of a sign-in sheet: as `typed`, for correction, and as `text` without its times."""

    typed: str
    text: str
    arrived: time | None = None
    went: time | None = None
    is_readable: bool = True


def _extract_arrival_departure_times(line: str) -> tuple[str, list[_WrittenTime]]:
    """Return a line without its dates and times, and the times.

    For example, "王桂芳 3-201 18:55 离开20:30" leaves the name and door. Its times are 18:55 and the departure 20:30.
    """
    text = _FULL_DATE.sub(" ", line)
    times = []
    other_parts = []
    end_of_last_time = 0
    for match in _TIME.finditer(text):
        parsed_time = parsing.match_time_of_day(match["clock"].lower())
        if parsed_time is None:  # it only looks like a time, such as 25:70, and stays in the text
            continue

        has_leaving_word = bool(match["leaving_before"] or match["leaving_after"])
        times.append(_WrittenTime(parsed_time.time.replace(second=0), is_departure=has_leaving_word))
        other_parts.append(text[end_of_last_time : match.start()])
        end_of_last_time = match.end()

    other_parts.append(text[end_of_last_time:])
    return " ".join(other_parts), times


def parse_sign_in_sheet(sheet: str) -> Iterator[ParsedSignInLine]:
    r"""Parse each line of a sign-in sheet; a line without a time takes the previous line's.

    >>> [(line.text, line.arrived) for line in parse_sign_in_sheet("王桂芳 3-201 18:55\n李志强，3幢202")]
    [('王桂芳 3-201', datetime.time(18, 55)), ('李志强，3幢202', datetime.time(18, 55))]
    """
    latest_arrival: time | None = None
    for line in filter(None, map(str.strip, sheet.splitlines())):
        normalized_line = " ".join(line.translate(_TO_HALF_WIDTH).split())
        words, times = _extract_arrival_departure_times(normalized_line[:LONGEST_LINE])
        text = " ".join(words.split())
        if len(line) > LONGEST_LINE or len(times) > 2 or _UNREAD_TIME.search(text):
            yield ParsedSignInLine(typed=line, text="", is_readable=False)
            continue

        arrival = next((written.at for written in times if not written.is_departure), None)
        departure = next((written.at for written in times if written.is_departure), None)
        if departure is None and len(times) > 1:
            departure = times[1].at  # an unmarked second time is the departure
        if arrival is not None:
            latest_arrival = arrival

        yield ParsedSignInLine(typed=line, text=text, arrived=latest_arrival, went=departure)


def resolve_clock_time_near_meeting(starts_at: datetime, at: time) -> datetime:
    """Return the datetime nearest a meeting's start for a clock time: 7:05 may be evening, 0:30 the next day."""
    moment = datetime.combine(starts_at.date(), at, tzinfo=starts_at.tzinfo)
    hour_offsets = (0, 12, 24) if at.hour < 12 else (0,)
    candidates = (moment + timedelta(hours=offset) for offset in hour_offsets)
    return min(candidates, key=lambda candidate: abs(candidate - starts_at))
