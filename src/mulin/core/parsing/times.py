"""Parsing a time of day: alone, after a date, in opening hours or on a sign-in sheet."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import datetime, time, timedelta

from django.utils.translation import gettext as _

from mulin.core.parsing.numerals import convert_chinese_numerals
from mulin.core.parsing.text import build_invalid_input_refusal, normalize_for_parsing
from mulin.core.refusals import Refusal

HALF_DAY = timedelta(hours=12)
WHOLE_DAY = timedelta(days=1)
DAY_PART_HOURS = {  # the hours that each word covers
    "凌晨": range(7),
    **dict.fromkeys(("清晨", "早晨", "早上", "上午", "早", "am"), range(12)),
    "中午": range(11, 15),
    **dict.fromkeys(("下午", "午后", "pm"), range(12, 24)),
    "傍晚": range(16, 24),
    **dict.fromkeys(("晚上", "晚间", "晚"), range(17, 25)),
    **dict.fromkeys(("夜里", "夜间", "深夜"), range(19, 25)),
}
DAY_PART_PATTERN = "|".join(DAY_PART_HOURS)
# An early hour without a part of the day may mean twelve hours later: 2:30 is as likely 14:30. These are the last hours
# of which that holds. A written 7:30 is mostly the morning, whereas a spoken 七点半 is as often the evening.
LAST_DOUBTFUL_WRITTEN = 6
LAST_DOUBTFUL_SPOKEN = 7

_QUARTERS = {"半": 30, "1刻": 15, "3刻": 45}
# Each form may have a part of the day before it (下午) or am/pm after it. `spoken` marks the forms with 点 or 时.
_TIME_FORMS = tuple(
    re.compile(rf"(?P<day_part>{DAY_PART_PATTERN})?{form}(?P<am_pm>am|pm)?")
    for form in (
        # 8:05, 8:05:30.25
        r"(?P<hour>\d{1,2})[:.;h](?P<minute>\d\d)(?:[:.](?P<second>\d\d)(?:\.(?P<fraction>\d{1,6})\d*)?|分)?",
        # 8点, 8点半, 8时5分30秒
        r"(?P<hour>\d{1,2})(?P<spoken>[点时])(?:(?P<minute>半|[13]刻|\d\d|\d(?=分))(?:分(?:(?P<second>\d\d?)秒)?)?)?[钟整]?",
        # 差5分8点
        r"差(?P<minutes_before>1刻|\d{1,2}(?=分))分?(?P<hour>\d{1,2})(?P<spoken>点)",
        # 8点差5分
        r"(?P<hour>\d{1,2})(?P<spoken>点)差(?P<minutes_before>1刻|\d{1,2}(?=分))分?",
        # 0805, 080530
        r"(?P<hour>\d\d)(?P<minute>\d\d)(?P<second>\d\d)?",
        # 8pm
        r"(?P<hour>\d{1,2})(?=am|pm)",
    )
)
ROUGH_TIME = re.compile("[一二两三四五六七八九]{2}[点时]|点[一二两三四五六七八九]{2}")  # 一两点 is no 12点
_DIGITS_APART = re.compile(r"\d \d")


@dataclass(frozen=True, slots=True)
class ParsedTime:
    """A parsed time of day, as a duration since midnight of up to a whole day.

    `is_half_of_day_known`: it names its half of the day, or only a 24-hour clock writes it so (02:00, 14:00).
    `may_mean_pm`: read literally it is at night or dawn, but twelve hours later is as likely meant (两点, 2:30).
    `is_spoken_form`: it is written with 点 or 时.
    """

    after_midnight: timedelta
    is_half_of_day_known: bool
    may_mean_pm: bool = False
    is_spoken_form: bool = False

    @property
    def time(self) -> time:
        """Return the parsed time as a `datetime.time`."""
        return (datetime.min + self.after_midnight).time()  # noqa: DTZ901 - only the time is used


def _parse_minutes(text: str) -> int:
    """Parse minutes written in digits or as 半, 1刻 or 3刻; no text means zero."""
    if text in _QUARTERS:
        return _QUARTERS[text]
    return int(text) if text else 0


def _match_time_parts(text: str) -> dict[str, str] | None:
    """Return the non-empty groups of the first of `_TIME_FORMS` that matches a whole text, or None."""
    for pattern in _TIME_FORMS:
        if match := pattern.fullmatch(text):
            return {name: part for name, part in match.groupdict().items() if part}
    return None


def match_time_of_day(written: str) -> ParsedTime | None:
    """Parse a whole normalised, lower-case text as a time of day, or return None.

    >>> match_time_of_day("晚上七点半").time.isoformat(), match_time_of_day("两点").may_mean_pm
    ('19:30:00', True)
    >>> match_time_of_day("8 30") is None
    True
    """
    in_digits = convert_chinese_numerals(written)
    if ROUGH_TIME.search(written) or _DIGITS_APART.search(in_digits):
        return None

    parts = _match_time_parts(in_digits.replace(" ", ""))
    if parts is None:
        return None

    minute = _parse_minutes(parts.get("minute", ""))
    minutes_before = _parse_minutes(parts.get("minutes_before", ""))
    second = int(parts.get("second", 0))
    microsecond = int(parts.get("fraction", "").ljust(6, "0"))
    hour = _to_24_hour(parts)
    if hour is None or max(minute, minutes_before, second) > 59:
        return None

    after_midnight = timedelta(hours=hour, minutes=minute - minutes_before, seconds=second, microseconds=microsecond)
    if not timedelta() <= after_midnight <= WHOLE_DAY:
        return None

    has_day_part_or_seconds = "day_part" in parts or "am_pm" in parts or "second" in parts
    has_leading_zero = parts["hour"].startswith("0")
    is_certain = has_day_part_or_seconds or has_leading_zero or hour > 12
    is_spoken = "spoken" in parts
    last_doubtful_hour = LAST_DOUBTFUL_SPOKEN if is_spoken else LAST_DOUBTFUL_WRITTEN
    is_doubtful = not is_certain and hour <= last_doubtful_hour
    return ParsedTime(after_midnight, is_certain, is_doubtful, is_spoken)


def _to_24_hour(parts: dict[str, str]) -> int | None:
    """Return the hour on a 24-hour clock, or None if the named part of the day has no such hour."""
    hour = int(parts["hour"])
    day_parts = [parts[name] for name in ("day_part", "am_pm") if name in parts]
    is_program_morning = "am" in day_parts or ("上午" in day_parts and "second" in parts)
    if hour == 12 and is_program_morning:  # programs write midnight as 12 am or 上午 12:00:00
        return 0

    # Of the hour as written and twelve hours later, take the first that lies in every named part of the day. Hours 1
    # to 12 may always be on a 12-hour clock. Hour 0 may be noon only with 下午 or pm, as in 下午0:30.
    may_be_12_hour_clock = 0 < hour <= 12 or "pm" in day_parts or "下午" in day_parts
    candidates = (hour, hour + 12) if may_be_12_hour_clock else (hour,)
    for candidate in candidates:
        if all(candidate in DAY_PART_HOURS[day_part] for day_part in day_parts):
            return candidate
    return None


def build_am_pm_refusal(parsed_time: ParsedTime, text: str) -> Refusal:
    """Build the refusal that asks whether an ambiguous time is morning or afternoon."""
    early_time = parsed_time.time
    late_time = ParsedTime(parsed_time.after_midnight + HALF_DAY, is_half_of_day_known=True).time
    message = _("无法确定“%(text)s”是 %(early)s 还是 %(late)s，请按 24 小时制填写。")
    return Refusal(message % {"text": text.strip()[:40], "early": f"{early_time:%H:%M}", "late": f"{late_time:%H:%M}"})


def parse_time_of_day(text: str, *, twenty_four: bool = False) -> time:
    """Parse a time of day such as 8:05, 0805, 8点半 or 下午3点.

    两点 is refused as ambiguous, and so is 2:30 unless the text is known to use a `twenty_four` hour clock.
    """
    parsed_time = match_time_of_day(normalize_for_parsing(text))
    if parsed_time is None:
        raise build_invalid_input_refusal(_("无法识别时间“%(text)s”，请按 08:05 的格式填写。"), text)
    if parsed_time.after_midnight == WHOLE_DAY:
        raise build_invalid_input_refusal(_("“%(text)s”即次日零点，请填写 00:00。"), text)

    is_known_24_hour = twenty_four and not parsed_time.is_spoken_form
    if parsed_time.may_mean_pm and not is_known_24_hour:
        raise build_am_pm_refusal(parsed_time, text)
    return parsed_time.time
