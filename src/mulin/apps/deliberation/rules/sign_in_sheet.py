"""Parsing a typed paper sign-in sheet: one line per person with name, door, arrival and departure time."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, time, timedelta

from mulin.core import parsing
from mulin.core.meetings.rules.pasted_lines import extract_name_and_door
from mulin.core.places import address

LONGEST_LINE = 200
_TO_HALF_WIDTH = str.maketrans("０１２３４５６７８９：", "0123456789:")
_CHINESE_NUMBER = "[零一二两三四五六七八九十]{1,3}"
_LEAVING_WORDS = "走了|走|离开|离场|退场|早退|签退"
_FULL_DATE = re.compile(r"(?<!\S)\d{4}[-/.年]\d{1,2}[-/.月]\d{1,2}日?(?!\d)")
_COLON_TIME = r"(?<!\d)\d{1,2}:\d\d(?::\d\d|分)?"  # 18:55, 18:55:30, 18:55分
# 7 or 七; a Chinese number must begin a word or follow a part of the day, as in 晚上七
_SPOKEN_HOUR = rf"(?:(?<!\d)\d{{1,2}}|(?<![^\s,，、;；午上晚早]){_CHINESE_NUMBER})"
_MINUTE_NUMBER = rf"(?:\d{{1,2}}|{_CHINESE_NUMBER})"
_SPOKEN_MINUTES = rf"半|[13一三]刻|{_MINUTE_NUMBER}(?:分)?|钟|整"  # 半, 一刻, 20分, 整
_SPOKEN_TIME = rf"{_SPOKEN_HOUR}[点时](?:{_SPOKEN_MINUTES})?"  # 7点, 七点半
# Straight after a door that is complete, such as "3-201 ", "12号 " or "201室 ".
_AFTER_WHOLE_DOOR = r"(?:(?<=\d{3} )|(?<=[号室] ))"
# 18.55 and 1855 are times only in that position, since elsewhere they may be part of a door. Four digits from 1900 to
# 2029 are never a time, since they may be a year of birth.
_BARE_TIME = rf"{_AFTER_WHOLE_DOOR}(?:\d{{1,2}}\.|(?!19|20[0-2])[012]\d)\d\d(?![-/幢栋室号])"
_CLOCK = rf"(?:{parsing.DAY_PART_PATTERN})?(?:{_COLON_TIME}|{_SPOKEN_TIME}|{_BARE_TIME})(?: ?[ap]m)?"
_ARRIVING_WORDS = "签到|[来到至]"
# A leaving word that starts a word marks the time after it: in "18:55 离开20:30" and "18:55 离开 20:30" it marks 20:30.
_LEAVING_BEFORE = rf"(?P<leaving_before>(?<!\S)(?:{_LEAVING_WORDS}):? ?)"
_MARKED_DEPARTURE = rf"(?<= )(?:{_LEAVING_WORDS}):? (?>{_CLOCK})(?! ?(?:{_ARRIVING_WORDS}))"  # 离开 20:30
# Otherwise it marks the time before it, as in "20:30走", "20:30 离开" or "20:30 离开 18:55到".
_LEAVING_AFTER = rf"(?!{_MARKED_DEPARTURE})(?P<leaving_after>{_LEAVING_WORDS})(?!:?\d)"
_RANGE_DASH = r"[-–—~～ ]*"  # as in 18:55-20:30
# Finds a possible time and the words around it; `parsing` reads the time.
_TIME = re.compile(
    rf"{_LEAVING_BEFORE}?(?P<clock>{_CLOCK})(?!\d) ?(?:{_LEAVING_AFTER}|{_ARRIVING_WORDS})?{_RANGE_DASH}",
    re.IGNORECASE,
)
_DIGIT = re.compile(r"\d")
_SEPARATORS = re.compile(r"[\s,，、;；]+")
_NAME_JOINED_TO_DOOR = re.compile(r"([^\x00-\x7f]{2,}?)(\d.*)")  # 王桂芳3-201
_ONE_NAME = re.compile(r"(?:[^\W\d]|[·•.])+|[A-Za-z .'-]+")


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
    parts = [part for part in _SEPARATORS.split(extract_name_and_door(words) or words) if part]
    if len(parts) == 1 and (joined_match := _NAME_JOINED_TO_DOOR.fullmatch(parts[0])):
        name, door = joined_match.groups()
        if address.parse_address(door):
            return name, door

    # A part with a digit is a door or a card number; if all have one, the first stands for the name.
    names = [part for part in parts if not _DIGIT.search(part)] or parts[:1]
    return " ".join(names), " ".join(part for part in parts if part not in names)


def _extract_arrival_departure_times(line: str) -> tuple[str, list[tuple[time, bool]]]:
    """Return a line without its times, and each time with whether it is marked as a departure.

    For example, "王桂芳 3-201 18:55 离开20:30" leaves the name and door, and gives (18:55, False) and (20:30, True).
    """
    times = []

    def collect_matched_clock_time(match: re.Match[str]) -> str:
        parsed_time = parsing.match_time_of_day(match["clock"].lower())
        if parsed_time is None:
            return match[0]
        is_departure = bool(match["leaving_before"] or match["leaving_after"])
        times.append((parsed_time.time.replace(second=0), is_departure))
        return " "

    line_without_dates = _FULL_DATE.sub(" ", line)
    words = _TIME.sub(collect_matched_clock_time, line_without_dates)  # also fills `times`
    return words, times


def _is_line_fully_parsed(door: str, times: list[tuple[time, bool]]) -> bool:
    """Return whether a whole line was parsed: no time is left over and no text follows a complete door number."""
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

        arrival = next((at for at, is_departure in times if not is_departure), None)
        departure = next((at for at, is_departure in times if is_departure), None)
        if departure is None and len(times) > 1:
            departure, _is_departure = times[1]  # an unmarked second time is the departure
        if arrival is not None:
            latest_arrival = arrival

        yield ParsedSignInLine(typed=line, who=name, door=door, arrived=latest_arrival, went=departure)


def resolve_clock_time_near_meeting(starts_at: datetime, at: time) -> datetime:
    """Return the datetime nearest a meeting's start for a clock time: 7:05 may be evening, 0:30 the next day."""
    moment = datetime.combine(starts_at.date(), at, tzinfo=starts_at.tzinfo)
    hour_offsets = (0, 12, 24) if at.hour < 12 else (0,)
    candidates = (moment + timedelta(hours=offset) for offset in hour_offsets)
    return min(candidates, key=lambda candidate: abs(candidate - starts_at))
