"""Parsing a typed paper sign-in sheet: one line per person with name, door, arrival and departure time."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, time, timedelta
from typing import NamedTuple

from mulin.core import parsing
from mulin.core.meetings.rules.pasted_lines import extract_name_and_door
from mulin.core.places import address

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
# Straight after a door that is complete, such as "3-201 ", "12号 " or "201室 ".
_AFTER_WHOLE_DOOR = r"(?:(?<=\d{3} )|(?<=[号室] ))"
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

_DIGIT = re.compile(r"\d")
_SEPARATORS = re.compile(r"[\s,，、;；]+")
_NAME_JOINED_TO_DOOR = re.compile(r"([^\x00-\x7f]{2,}?)(\d.*)")  # 王桂芳3-201
_ONE_NAME = re.compile(r"(?:[^\W\d]|[·•.])+|[A-Za-z .'-]+")


class _WrittenTime(NamedTuple):
    at: time
    is_departure: bool  # a leaving word marks it


@dataclass(frozen=True)
class ParsedSignInLine:
    """One parsed line of a sign-in sheet; `typed` keeps the original line for correction."""

    typed: str
    who: str
    door: str = ""
    arrived: time | None = None
    went: time | None = None

    @property
    def is_one_name(self) -> bool:
        """Return whether a sign-in line's name part can be one name, not several or a name with a remark."""
        return _ONE_NAME.fullmatch(self.who) is not None


def _split_name_and_door_number(words: str) -> tuple[str, str]:
    # `extract_name_and_door` only drops the other columns: "1. 王桂芳 女 3-201" becomes "王桂芳 3-201".
    name_and_door = extract_name_and_door(words) or words
    parts = [part for part in _SEPARATORS.split(name_and_door) if part]
    if len(parts) == 1 and (joined_match := _NAME_JOINED_TO_DOOR.fullmatch(parts[0])):
        name, door = joined_match.groups()
        if address.parse_address(door):
            return name, door

    # A part with a digit is a door or a card number; if all have one, the first stands for the name.
    names = [part for part in parts if not _DIGIT.search(part)] or parts[:1]
    return " ".join(names), " ".join(part for part in parts if part not in names)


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


def _is_line_fully_parsed(door: str, times: list[_WrittenTime]) -> bool:
    """Return whether a whole line was parsed: no time is left over and no text follows a complete door number."""
    # `door` holds every word with a digit that was not read as a time. In "3-201 7.5" the first word is a whole door,
    # but the two words together are no address, so 7.5 was not understood.
    first_word, _blank, _rest = door.partition(" ")
    leading_address = address.parse_address(first_word)
    starts_with_whole_door = leading_address and leading_address.door
    if starts_with_whole_door and address.parse_address(door) is None:
        return False

    has_leftover_time = re.search(r"[:点时]\d|\d[:点时]", door) is not None
    return len(times) <= 2 and not has_leftover_time  # an arrival and a departure at most


def parse_sign_in_sheet(sheet: str) -> Iterator[ParsedSignInLine]:
    r"""Parse each line of a sign-in sheet that names somebody; a line without a time takes the previous line's.

    >>> [(line.who, line.door, line.arrived) for line in parse_sign_in_sheet("1. 王桂芳 3-201 18:55\n李志强，3幢202")]
    [('王桂芳', '3-201', datetime.time(18, 55)), ('李志强', '3幢202', datetime.time(18, 55))]
    """
    latest_arrival: time | None = None
    for line in filter(None, map(str.strip, sheet.splitlines())):
        normalized_line = " ".join(line.translate(_TO_HALF_WIDTH).split())
        words, times = _extract_arrival_departure_times(normalized_line[:LONGEST_LINE])
        name, door = _split_name_and_door_number(words)
        if not name:
            continue
        if len(line) > LONGEST_LINE or not _is_line_fully_parsed(door, times):
            # The whole line matches nobody's name, so it is returned for correction.
            yield ParsedSignInLine(typed=line, who=line[:LONGEST_LINE])
            continue

        arrival = next((written.at for written in times if not written.is_departure), None)
        departure = next((written.at for written in times if written.is_departure), None)
        if departure is None and len(times) > 1:
            departure = times[1].at  # an unmarked second time is the departure
        if arrival is not None:
            latest_arrival = arrival

        yield ParsedSignInLine(typed=line, who=name, door=door, arrived=latest_arrival, went=departure)


def resolve_clock_time_near_meeting(starts_at: datetime, at: time) -> datetime:
    """Return the datetime nearest a meeting's start for a clock time: 7:05 may be evening, 0:30 the next day."""
    moment = datetime.combine(starts_at.date(), at, tzinfo=starts_at.tzinfo)
    hour_offsets = (0, 12, 24) if at.hour < 12 else (0,)
    candidates = (moment + timedelta(hours=offset) for offset in hour_offsets)
    return min(candidates, key=lambda candidate: abs(candidate - starts_at))
