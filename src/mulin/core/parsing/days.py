"""Parsing of dates, datetimes, years of birth and date ranges."""

from __future__ import annotations

import re
from collections.abc import Iterable
from contextlib import suppress
from datetime import UTC, date, datetime, time, timedelta, timezone, tzinfo
from functools import lru_cache

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.dates import MONTH, UNKNOWN_DAY, YEAR, ZONE, with_precision
from mulin.core.parsing.numerals import convert_chinese_numerals
from mulin.core.parsing.text import build_invalid_input_refusal, normalize_for_parsing
from mulin.core.parsing.times import DAY_PART_PATTERN, ROUGH_TIME, ParsedTime, build_am_pm_refusal, match_time_of_day
from mulin.core.refusals import Refusal

YEARS = range(1850, 2150)  # any other year is a typing mistake

_WEEKDAY = re.compile(r"[( ]*(?:星期|礼拜|周)([一二三四五六日天])[) ]*")
# With these words around it, a date still means that day: 截至11月3日, 11.3起, 11月3日之前.
_FROM_OR_UNTIL_WORDS = re.compile(r"^(?:自|从|截至|截止到?)|(?<=[日号\d]) ?(?:起|止|为止)$|(?<=[日号])[之以]?前$")
_LETTER_O_AS_ZERO = re.compile("(?<=[一二九])o|o(?=[一二三四五六七八九年])")  # the letter, where 〇 is hard to type
# Two Chinese digits in a row are an estimate. 一二月 means "January or February", and must not become month 12.
_ROUGH_DAY = re.compile("[年月][一二两三四五六七八九]{2}")
_DAY_ENDS = r"(?:(?!\d)|(?<=\d\d)(?=\d\d:))"  # some exports leave no blank before the time
_DATE_FORMS = (
    re.compile(r"(?P<year>\d{4})(?P<month>\d\d)(?P<day>\d\d)"),  # 20261103
    re.compile(  # 2026-11-03, with the same mark twice; the day may be missing
        r"(?P<year>\d{4}) ?(?P<mark>[-./\\,、。 ]) ?(?P<month>\d{1,2})(?!\d)"
        rf"(?: ?(?P=mark) ?(?P<day>\d{{1,2}}){_DAY_ENDS}[日号]?)?"
    ),
    # 2026年11月3日; the day may be missing
    re.compile(r"(?P<year>\d{4}) ?年 ?(?P<month>\d{1,2}) ?月(?: ?(?P<day>\d{1,2})(?![\d:点时]) ?[日号]?)?"),
    re.compile(r"(?P<year>\d{4}) ?年 ?(?P<month>\d{1,2})\.(?P<day>\d{1,2})(?![\d:点时])[日号]?"),  # 2026年11.3
)
_MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
_MONTH = rf"(?P<month>{'|'.join(_MONTHS)})(?:r?uary|ch|il|e|y|ust|t|tember|[eo]m?ber)?"
_ENGLISH_DATE_FORMS = (
    re.compile(rf"(?P<day>\d\d?)[ -]{_MONTH}[ -](?P<year>\d{{4}})(?P<time> .*)?"),  # 3 nov 2026
    re.compile(rf"{_MONTH} (?P<day>\d\d?),? (?P<year>\d{{4}})(?P<time> .*)?"),  # november 3, 2026
    re.compile(rf"[a-z]{{3}} {_MONTH} (?P<day>\d\d)(?P<time> [\d:]{{8}}) cst (?P<year>\d{{4}})"),  # as Java exports it
)
_YEAR_LAST = re.compile(r"\d{1,2} ?[-./ ] ?\d{1,2} ?[-./ ] ?\d{4}(?!\d).*")  # 3/11/2026
_YEAR_SHORT = re.compile(r"\d\d(?: ?[-./] ?\d{1,2} ?[-./] ?\d{1,2}| ?年.*)")  # 26-11-3
_YEAR_MISSING = re.compile(r"\d{1,2} ?[-./月] ?\d{1,2} ?[日号]?(?: .*)?")  # 11月3日
_MONTH_AND_DAY = re.compile(r"(0?[1-9]|1[0-2]) ?[-./月] ?(\d\d?) ?[日号]?(?: ?\(?(?:周|星期)[一二三四五六日天]\)?)?")

# Such as 08:05, 8点许 or t08:05:00+08:00.
_TIME_WITH_ZONE = re.compile(r"(?P<iso>t)?(?P<clock>.*?)(?: ?(?P<zone>z|utc|[+-]\d\d:?\d\d)|许)?")
_REPUBLIC_YEAR = re.compile(r"民国 ?([1-9]|[12]\d|3[0-8]) ?年")  # as old household registers count: its year 1 is 1912
_YEAR_AND_OPTIONAL_MONTH = re.compile(r"(?P<year>\d{4})(?: ?年| ?[-./年] ?(?:0?[1-9]|1[0-2]) ?月?|(?:0[1-9]|1[0-2]))?")
# Such as 1944年3月初5, which is reduced to its year. A later lunar month may lie in the next year.
_LUNAR_DATE = re.compile(r"(\d{4})年(?:农历)?(?:[1-9正]|10)月初\d\d?")
_YEAR_OR_MONTH = re.compile(r"(?P<year>\d{4})(?: ?年|(?: ?[-./年] ?|(?=\d\d$))(?P<month>0?[1-9]|1[0-2]) ?(?:月份?)?)?")
_YEAR_AS_AMOUNT = re.compile(r"\d,?\d{3}(?:\.0+)?")
_START_OF_FULL_DATE = re.compile(r"\d{8}(?!\d)|\d{4}\D")
_MALFORMED_DATE = re.compile(r"\d[-./年月]\d+[-./年月]|^\d{5,7}$")
_RANGE_SEPARATOR = re.compile(r"起? ?(?:至|到|[-~〜]+|to) ?|起,?| ")

_MESSAGES_FOR_NEAR_MISSES = (
    (_YEAR_LAST, gettext_lazy("无法区分“%(text)s”的月和日。请将年份写在前面，例如 2026-11-03。")),
    (_YEAR_SHORT, gettext_lazy("“%(text)s”的年份须为四位数字，例如 2026-11-03。")),
    (_YEAR_MISSING, gettext_lazy("“%(text)s”缺少年份，请按 2026-11-03 的格式填写。")),
)


def _find_first_match(matches: Iterable[re.Match[str] | None]) -> re.Match[str] | None:
    return next(filter(None, matches), None)


def _normalize_english_date(text: str) -> str:
    """Rewrite a date with an English month name as 2026-11-03, leaving other text unchanged."""
    match = _find_first_match(pattern.fullmatch(text) for pattern in _ENGLISH_DATE_FORMS)
    if match is None:
        return text

    month = _MONTHS.index(match["month"]) + 1
    return f"{match['year']}-{month}-{match['day']}{match['time'] or ''}"


def _rewrite_date_in_digits(normalized_text: str) -> str:
    """Return a date in digits, without its weekday and words such as 截至; "" if it is only an estimate."""
    bare_text = _WEEKDAY.sub(" ", normalized_text).strip()
    bare_text = _LETTER_O_AS_ZERO.sub("〇", bare_text)
    bare_text = _FROM_OR_UNTIL_WORDS.sub("", bare_text).replace("年元月", "年1月")
    if _ROUGH_DAY.search(bare_text) or ROUGH_TIME.search(bare_text):
        return ""
    return convert_chinese_numerals(bare_text).strip()


def _build_unrecognised_date_refusal(date_text: str, typed_text: str) -> Refusal:
    for pattern, message in _MESSAGES_FOR_NEAR_MISSES:
        if pattern.fullmatch(date_text):
            return build_invalid_input_refusal(message, typed_text)
    return build_invalid_input_refusal(_("无法识别日期“%(text)s”，请按 2026-11-03 的格式填写。"), typed_text)


def _parse_leading_date(text: str) -> tuple[date, str]:
    """Return the date that a text begins with, and the rest of the text."""
    normalized_text = _normalize_english_date(normalize_for_parsing(text))
    if not normalized_text:
        raise Refusal(_("请填写此项"))

    date_text = _rewrite_date_in_digits(normalized_text)
    match = _find_first_match(pattern.match(date_text) for pattern in _DATE_FORMS)
    if match is None:
        raise _build_unrecognised_date_refusal(date_text, text)
    if match["day"] is None:
        raise build_invalid_input_refusal(_("“%(text)s”缺少具体日期，请按 2026-11-03 的格式填写。"), text)

    try:
        parsed_date = date(int(match["year"]), int(match["month"]), int(match["day"]))
    except ValueError as error:
        raise build_invalid_input_refusal(_("日期“%(text)s”不存在，请核对。"), text) from error

    if parsed_date.year not in YEARS:
        raise build_invalid_input_refusal(_("请核对“%(text)s”的年份。"), text)
    if weekday_match := _WEEKDAY.search(normalized_text):
        named_weekday = "一二三四五六日".index(weekday_match[1].replace("天", "日"))
        if named_weekday != parsed_date.weekday():
            raise build_invalid_input_refusal(_("“%(text)s”的日期与星期不符，请核对。"), text)

    return parsed_date, date_text[match.end() :].strip()


def _parse_time_and_zone(text: str) -> tuple[ParsedTime, tzinfo] | None:
    """Return the time of day and its time zone, or None if the text is no time."""
    match = _TIME_WITH_ZONE.fullmatch(text)
    parsed_time = match_time_of_day(match["clock"]) if match else None
    if match is None or parsed_time is None:
        return None

    zone = match["zone"]
    if not zone:
        return parsed_time, ZONE
    if zone in {"z", "utc"}:
        return parsed_time, UTC

    is_negative = zone.startswith("-")
    is_machine_written = match["iso"] or match["clock"].count(":") == 2
    if is_negative and not is_machine_written:  # 9:00-10:00 is not a time in Hawaii
        return None

    offset = timedelta(hours=int(zone[1:3]), minutes=int(zone[-2:]))  # +08:00 or +0800
    if offset >= timedelta(days=1):
        return None
    if is_negative:
        offset = -offset
    return parsed_time, timezone(offset)


def parse_typed_datetime(text: str, *, twenty_four: bool = False) -> datetime:
    """Parse a date and time; a date alone means its midnight, and the default zone is Shanghai.

    A time like 3:05 may mean the afternoon, so it is refused, unless the text is known to come from a `twenty_four`
    hour clock. That does not hold for a spoken form, one with 点 or 时: a person wrote 两点, and may have meant 14:00.

    Examples
    --------
    >>> parse_typed_datetime("2026年11月3日 下午8时5分").isoformat(), parse_typed_datetime("20261103 0805").isoformat()
    ('2026-11-03T20:05:00+08:00', '2026-11-03T08:05:00+08:00')
    """
    day, rest = _parse_leading_date(text)
    time_and_zone = _parse_time_and_zone(rest) if rest else (ParsedTime(timedelta(), is_half_of_day_known=True), ZONE)
    if time_and_zone is None:
        raise build_invalid_input_refusal(_("无法识别时间“%(text)s”，请按 2026-11-03 08:05 的格式填写。"), text)

    parsed_time, zone = time_and_zone
    is_known_24_hour = twenty_four and not parsed_time.is_spoken_form
    if parsed_time.may_mean_pm and not is_known_24_hour:
        raise build_am_pm_refusal(parsed_time, text)

    return (datetime.combine(day, time(), tzinfo=zone) + parsed_time.after_midnight).astimezone(ZONE)


def parse_typed_date(text: str) -> date:
    """Parse a typed date; a time after it is ignored, unless its time zone changes the date.

    Examples
    --------
    >>> parse_typed_date("2024.3.5").isoformat()
    '2024-03-05'
    >>> parse_typed_date("20240305").isoformat()
    '2024-03-05'
    >>> parse_typed_date("2024年3月5日 星期二").isoformat()
    '2024-03-05'
    >>> parse_typed_date("二〇二四年三月五日").isoformat()
    '2024-03-05'
    """
    day, rest = _parse_leading_date(text)
    if not rest:
        return day

    time_and_zone = _parse_time_and_zone(rest)
    if time_and_zone is None:
        if not re.fullmatch(DAY_PART_PATTERN, rest):
            raise build_invalid_input_refusal(_("无法识别日期“%(text)s”，请按 2026-11-03 的格式填写。"), text)
        return day

    _parsed_time, zone = time_and_zone
    return day if zone is ZONE else parse_typed_datetime(text).date()


def parse_month_and_day(text: str) -> tuple[int, int] | None:
    """Return the two figures of a text such as 1月5日 or 1/5, or None."""
    match = _MONTH_AND_DAY.fullmatch(normalize_for_parsing(text, longest=len(text)))
    return (int(match[1]), int(match[2])) if match else None


def parse_past_date(text: str, today: date) -> date:
    """Parse a date that has come; one without its year lies in the last twelve months.

    >>> [str(parse_past_date(text, date(2027, 3, 5))) for text in ("3月5日", "3/6 周五", "2024.3.5")]
    ['2027-03-05', '2026-03-06', '2024-03-05']
    """
    month_and_day = parse_month_and_day(text)
    if month_and_day is None:
        return parse_typed_date(text)

    year = today.year if month_and_day <= (today.month, today.day) else today.year - 1
    month, day = month_and_day
    weekday = _WEEKDAY.search(text)
    return parse_typed_date(f"{year}年{month}月{day}日{weekday[0] if weekday else ''}")


def parse_rough_date(text: str) -> date:
    """Parse a day, a month or a year; nothing, or 不详 as pages show it, is `UNKNOWN_DAY`."""
    normalized_text = normalize_for_parsing(text).removesuffix("至今").strip(" -—/?")
    if normalized_text in {"", "不详", "unknown"}:
        return UNKNOWN_DAY

    date_text = _rewrite_date_in_digits(normalized_text)
    if not re.search(r"\d", date_text):
        raise build_invalid_input_refusal(_("无法识别日期“%(text)s”。可写 2021年3月 或 2021年，不详请留空。"), text)

    match = _YEAR_OR_MONTH.fullmatch(date_text)
    if match is None:
        return parse_typed_date(text.removesuffix("至今"))

    year = int(match["year"])
    if year not in YEARS:
        raise build_invalid_input_refusal(_("请核对“%(text)s”的年份。"), text)
    if date_text.endswith(".1"):  # a spreadsheet makes this of 2021.10
        raise build_invalid_input_refusal(_("无法区分“%(text)s”是1月还是10月，请按 2021年10月 的格式填写。"), text)
    return with_precision(date(year, int(match["month"] or 1), 1), MONTH if match["month"] else YEAR)


@lru_cache(maxsize=1000)  # a sub-district's roll holds only a few hundred different values
def parse_birth_year(text: str) -> int:
    """Parse a year of birth, also from a full date or month of birth.

    Examples
    --------
    >>> [parse_birth_year(text) for text in ("1944", "1944.3", "1944年3月生", "19440305", "一九四四年", "1,944.00")]
    [1944, 1944, 1944, 1944, 1944, 1944]
    """
    normalized_text = convert_chinese_numerals(normalize_for_parsing(text))
    normalized_text = re.sub(r" ?(?:出生|生人|生)$", "", normalized_text)

    republic_match = _REPUBLIC_YEAR.fullmatch(normalized_text)
    if republic_match:
        return 1911 + int(republic_match[1])

    normalized_text = _LUNAR_DATE.sub(r"\1", normalized_text)
    if _YEAR_AS_AMOUNT.fullmatch(normalized_text):  # a spreadsheet took it for an amount: 1,944 or 1944.00
        whole_number, _point, _decimals = normalized_text.partition(".")
        normalized_text = whole_number.replace(",", "")

    if match := _YEAR_AND_OPTIONAL_MONTH.fullmatch(normalized_text):
        year = int(match["year"])
    elif _START_OF_FULL_DATE.match(normalized_text):
        year = parse_typed_date(normalized_text).year
    elif _MALFORMED_DATE.search(normalized_text):
        raise build_invalid_input_refusal(_("无法识别出生日期“%(text)s”，请按 1944-03-05 的格式填写。"), text)
    else:
        year = 0  # refused below

    if year not in YEARS:
        raise build_invalid_input_refusal(
            _("无法识别出生年份“%(text)s”。请填写四位数的年份（如 1944），不要填年龄。"), text
        )

    return year


def parse_date_range(text: str) -> tuple[date, date]:
    """Parse the first and last day of a period from one text, in which both dates are written in full.

    Examples
    --------
    >>> [day.isoformat() for day in parse_date_range("2024.1.1-2028.12.31")]
    ['2024-01-01', '2028-12-31']
    """
    normalized_text = normalize_for_parsing(text)
    readings = set()
    # A dash also stands inside a day, so every one is tried.
    for separator in _RANGE_SEPARATOR.finditer(normalized_text):
        with suppress(Refusal):
            start_text = normalized_text[: separator.start()]
            end_text = normalized_text[separator.end() :]
            readings.add((parse_typed_date(start_text), parse_typed_date(end_text)))

    if len(readings) != 1:
        raise build_invalid_input_refusal(
            _("无法识别期限“%(text)s”。请填写完整的起止日期，例如 2024-01-01至2028-12-31。"), text
        )

    first_day, last_day = readings.pop()
    if last_day < first_day:
        raise build_invalid_input_refusal(_("“%(text)s”的结束日期早于开始日期，请核对。"), text)

    return first_day, last_day
