"""Parsers for rents, rent increases and shares as accountants write them, built on `core.parsing`."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core import parsing
from mulin.core.refusals import Refusal, catch_refusal

TIMES_A_YEAR = {"半年": 2, "季": 4, "月": 12, "年": 1, "month": 12, "year": 1}
_PERIOD = re.compile("|".join(TIMES_A_YEAR))
# A payment interval or a calendar year is not the period that the amount covers: 年租金（按季支付）, 2026年月租金.
_NOT_THE_COVERED_PERIOD = re.compile(r"[每按]?(?:半年|[季月年])度?(?:支付|缴纳|[交付缴结])|\d{4}年(?=月)")
# A count of periods, such as 3年 or 6个月, but not an ordinal (第2年) or the end of a calendar year (2026年). "half" is
# included because `_PERIOD` would read "half a year" as a year.
_SEVERAL_PERIODS = re.compile(r"(?<![\d第])(?:[2-9]|[1-9]\d) ?(?:个?[月季]|年|months|years)|half")
MOST_RISE = 100 * 100  # 100 %, in hundredths of a percent
_NO_RISE = {"", "0", "无", "否", "不递增", "无递增", "不涨", "不变", "none"}
# Two numerals in a row are a rough figure, as in 每两三年 (every two or three years). This is searched for in the text
# as it was typed, because the normalised text no longer has Chinese numerals.
_APPROXIMATE_NUMBER = re.compile("(?<!点)[一二两三四五六七八九]{2}")
_RISE_VERB = "(?:递增|上涨|上浮|上调|增加|增长|涨|增)"
# The following parts read normalised text, in which 一 has become 1 and 三 has become 3.
# 每隔 must be followed by a number other than 1: 每隔一年 means every year to some people, every other year to others.
_EVERY = r"(?:每隔(?=\d)(?!1年)|每|逐)"
_INTERVAL_BEFORE = rf"(?P<interval_before>{_EVERY}?(?P<years_before>[1-9]\d?)?年)"  # 每年, 每3年, 3年
_LINKING_WORDS = rf"(?:1?{_RISE_VERB}(?:1次,?)?|按)"  # 递增, 1涨 (三年一涨5%), 递增1次, 按 (每年按5%递增)
_PERCENT = r"(?P<percent>百分之[\d.点]+|[\d.]+%)"
_INTERVAL_AFTER = r"(?P<interval_after>(?:/|每|every)(?P<years_after>[1-9]\d?)?(?:年|years?))"  # /年, /3年
# This matches 每3年递增5%, 5%/3年 and a bare 5%.
_RISE_BY_PERCENT = re.compile(rf"{_INTERVAL_BEFORE}?{_LINKING_WORDS}?{_PERCENT}{_RISE_VERB}?{_INTERVAL_AFTER}?")
# The first line matches 每2年递增500元, and the second 500元/2年.
_RISE_BY_SUM = re.compile(
    rf"(?:每|逐)(?P<years_first>[1-9]\d?)?年,?{_RISE_VERB}?加?(?P<sum_last>[\d.,]+[万千]?[元块]){_RISE_VERB}?"
    rf"|{_RISE_VERB}?(?P<sum_first>[\d.,]+[万千]?(?:元|yuan))(?:/|every)(?P<years_last>[1-9]\d?)?(?:年|years?)"
)


def parse_amount_in_fen(text: str, head: str = "") -> int:
    """Parse an amount, which may be zero; a bare number is in the column heading's unit, else in yuan."""
    unit = next((f"{scale}元" for scale in "亿万千" if scale in head), "元")
    return parsing.parse_money(text, unit).hundredths


def parse_yearly_rent(text: str, head: str, unit: str | None = None) -> int:
    """Parse a rent cell into fen per year; the cell's `text` or its column's heading (`head`) must name the period.

    A figure without a unit of money is in `unit`. If `unit` is None, the heading gives the unit, as in 年租金（万元）.

    >>> parse_yearly_rent("1500元/月", "租金"), parse_yearly_rent("1.8", "年租金", "万元")
    (1800000, 1800000)
    """
    figure, _slash, after_slash = parsing.normalize_for_parsing(text).partition("/")
    period_text = (after_slash or head[: parsing.LONGEST]).lower()
    is_price_per_unit = "/" in after_slash or parsing.find_area_unit(period_text)  # such as 800元/亩/年, per mu of land
    if is_price_per_unit:
        raise parsing.build_invalid_input_refusal(_("“%(text)s”可能是单价，请填写该合同的年租金总额。"), text)

    periods_per_year = _find_periods_per_year(period_text)
    if periods_per_year is None:
        message = _("无法判断“%(text)s”是年租金还是月租金。请将列名改为“年租金”，或按“1500元/月”的格式填写。")
        raise parsing.build_invalid_input_refusal(message, text)

    fen = parse_amount_in_fen(figure, head) if unit is None else parsing.parse_money(figure, unit).hundredths
    return fen * periods_per_year


def _find_periods_per_year(period_text: str) -> int | None:
    """Return how often the period that a rent covers fits into a year, such as 12 for 月租金, or None if unclear.

    The period is unclear if the text names none (租金) or two (年月租金), or has a count of periods anywhere (3年租金).
    """
    covered_period = _NOT_THE_COVERED_PERIOD.sub("", period_text)
    frequencies = {TIMES_A_YEAR[word] for word in _PERIOD.findall(covered_period)}
    if len(frequencies) != 1:
        return None
    if _SEVERAL_PERIODS.search(parsing.convert_chinese_numerals(period_text)):
        return None
    return frequencies.pop()


def _normalize_increase_text(text: str) -> str:
    """Return the text with Arabic numerals, keeping a space only between two digits."""
    with_digits = parsing.convert_chinese_numerals(parsing.normalize_for_parsing(text))
    return re.sub(r"(?<!\d) | (?!\d)", "", with_digits)


@lru_cache(maxsize=64)
def parse_percent_increase(text: str) -> tuple[int, int]:
    """Parse a rent increase into (hundredths of a percent, interval in years).

    >>> parse_percent_increase("每三年递增5%"), parse_percent_increase("2.5％"), parse_percent_increase("不递增")
    ((500, 3), (250, 1), (0, 1))
    """
    normalized = _normalize_increase_text(text)
    if normalized in _NO_RISE:
        return 0, 1

    match = _RISE_BY_PERCENT.fullmatch(normalized)
    if match is None:
        raise _build_increase_refusal(text)

    has_two_intervals = match["interval_before"] and match["interval_after"]
    if has_two_intervals or _APPROXIMATE_NUMBER.search(text):
        raise _build_increase_refusal(text)

    hundredths = _parse_exact_percent(match["percent"])
    if hundredths is None or hundredths > MOST_RISE:
        raise _build_increase_refusal(text)

    years = int(match["years_before"] or match["years_after"] or 1)
    return hundredths, years


def _parse_exact_percent(text: str) -> int | None:
    """Return a percentage in hundredths of a percent, or None if it is unreadable or would have to be rounded."""
    with catch_refusal():
        percent = parsing.parse_percent(text)
        if not percent.rounded:
            return percent.hundredths
    return None


def _build_increase_refusal(text: str) -> Refusal:
    return parsing.build_invalid_input_refusal(_("无法识别“%(text)s”，请按“每年3%%”或“每3年5%%”的格式填写。"), text)


def parse_fixed_increase(text: str) -> tuple[int, int] | None:
    """Parse a fixed rent increase into (fen, interval in years), or return None if the text is not one.

    >>> parse_fixed_increase("每两年递增500元"), parse_fixed_increase("每年3%")
    ((50000, 2), None)
    """
    match = _RISE_BY_SUM.fullmatch(_normalize_increase_text(text))
    if match is None or _APPROXIMATE_NUMBER.search(text):
        return None

    amount_text = (match["sum_first"] or match["sum_last"]).replace("yuan", "元")
    years = int(match["years_first"] or match["years_last"] or 1)
    return parse_amount_in_fen(amount_text), years


class RentIncrease(NamedTuple):
    """A rise of the rent every so many `years`, by a percentage or else by the fixed amount `fen`."""

    percent_hundredths: int
    years: int
    fen: int


def parse_rent_increase(text: str) -> RentIncrease:
    """Parse a percentage or fixed increase into a contract's `rise`, `rise_years` and `rise_fen`."""
    if fixed_increase := parse_fixed_increase(text):
        fen, years = fixed_increase
        return RentIncrease(percent_hundredths=0, years=years, fen=fen)

    percent, years = parse_percent_increase(text)
    return RentIncrease(percent_hundredths=percent, years=years, fen=0)


def parse_shares(text: str) -> int:
    """Parse a number of shares, which may be zero, into hundredths of a share."""
    with catch_refusal():
        shares = parsing.parse_counted_quantity(text, "股", "份")
        if not shares.rounded:
            return shares.hundredths
    raise parsing.build_invalid_input_refusal(_("无法识别份额“%(text)s”，请填写股数，如 10 或 7.5。"), text)
