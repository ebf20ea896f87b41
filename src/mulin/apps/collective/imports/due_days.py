"""Reading the day on which rent is due, as a list of contracts words it."""

from __future__ import annotations

import re
from datetime import date

from dateutil.relativedelta import relativedelta
from django.utils.translation import gettext as _

from mulin.apps.collective.rules import rent
from mulin.core import parsing
from mulin.core.dates import add_months
from mulin.core.refusals import Refusal, require

_MONTH_END = 31  # `relativedelta` takes the last day of a shorter month
_PAYS = "(?:[以之]?前)?(?:一次性?)?(?:[交付缴结]清?|支付|缴纳|交纳)?(?:(?:当|本)(?:年度?|季度?|月|期)的?)?(?:租金)?"
_DAY_OF_YEAR = re.compile(rf"(?:每年)?(?P<month>1[0-2]|0?[1-9])月份?(?:(?P<day>[0-3]?\d)[日号]|[底末])?{_PAYS}")
_YEAR_END = re.compile(rf"(?:每年)?年?年[底末]{_PAYS}|每年[底末]{_PAYS}")
_DAY_OF_MONTH = re.compile(rf"每月(?:(?P<day>[0-3]?\d)[日号]|月?[底末]){_PAYS}")
_QUARTER_END = re.compile(rf"(?:每季|季)度?[底末]{_PAYS}")
_PERIOD_END = re.compile("期末|先[用租]后[付交]")


def _compact(text: str) -> str:
    return parsing.normalize_input(text).replace(" ", "")


def find_named_interval(text: str) -> int | None:
    """Return the months between payments that a due day implies, such as 12 for 每年12月31日前, or None."""
    intervals = ((_DAY_OF_YEAR, 12), (_YEAR_END, 12), (_QUARTER_END, 3), (_DAY_OF_MONTH, 1))
    return next((months for pattern, months in intervals if pattern.fullmatch(_compact(text))), None)


def _find_next_day(starts_on: date, months: int, *, month: int | None, day: int) -> date:
    """Return the first such day of the year, or without `month` of the month, from the lease's start on."""
    require(1 <= day <= _MONTH_END, _("请核对交租日期。"))
    named_day = relativedelta(month=month, day=day)
    candidate: date = starts_on + named_day
    return candidate if candidate >= starts_on else add_months(starts_on, months) + named_day


def parse_first_due_date(text: str, starts_on: date, ends_on: date, months: int) -> date:
    """Return the day on which the first period's rent is due: a full date, or a day that recurs within each period.

    >>> parse_first_due_date("每年12月", date(2024, 1, 1), date(2028, 12, 31), 12).isoformat()
    '2024-12-31'
    """
    words = _compact(text)
    first_period_end = rent.get_first_period_end(starts_on, ends_on, months)
    if _PERIOD_END.fullmatch(words):
        return first_period_end

    named_interval = find_named_interval(text)
    if named_interval is None:
        try:
            return parsing.parse_typed_date(text)
        except Refusal:
            message = _("无法识别交租日期。请填写如“每年12月31日前”“每月10日前”“期末”，或首期租金的应交日期。")
            raise Refusal(message) from None

    require(named_interval == months, _("交租日期与付款方式不一致，请改填首期租金的应交日期。"))
    if match := _DAY_OF_YEAR.fullmatch(words):
        return _find_next_day(starts_on, months, month=int(match["month"]), day=int(match["day"] or _MONTH_END))
    if match := _DAY_OF_MONTH.fullmatch(words):
        return _find_next_day(starts_on, months, month=None, day=int(match["day"] or _MONTH_END))

    _first_day, last_day = rent.get_accounting_period(starts_on, months)  # the end of the year or the quarter
    return last_day
