"""Reading one year of the public data set holiday-cn (github.com/NateScarlet/holiday-cn)."""

from __future__ import annotations

import json
from datetime import date
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core.records.calendar import EnteredDay
from mulin.core.refusals import Refusal, require

YEARS = range(2000, 2101)


class HolidayYear(NamedTuple):
    """The days of one year's holiday notice, and where it was published."""

    year: int
    days: list[EnteredDay]
    source: str


def parse_holiday_file(data: bytes | str) -> HolidayYear:
    """Parse a holiday-cn file such as `2027.json`."""
    invalid_message = _(
        "该文件不是 holiday-cn 年度文件：须包含 year、papers 和 days，每个日期须包含 name、date 和 isOffDay。"
    )
    try:
        document = json.loads(data)
        year = document["year"]
        source = " ".join(["holiday-cn", *document["papers"]])
        days = [(date.fromisoformat(day["date"]), day["isOffDay"], day["name"]) for day in document["days"]]
    except (ValueError, TypeError, KeyError, RecursionError) as fault:
        raise Refusal(invalid_message) from fault

    require(isinstance(year, int) and year in YEARS and source.isprintable(), invalid_message)
    for _day, is_off, holiday_name in days:
        is_name_valid = isinstance(holiday_name, str) and holiday_name.isprintable()
        require(isinstance(is_off, bool) and is_name_valid, invalid_message)
    require(days, _("文件中暂无 %(year)s 年的安排，请在通知发布后重新下载。") % {"year": year})

    entered_days = []
    for day, is_off, holiday_name in days:
        name = holiday_name if is_off else "调休上班"
        entered_days.append(EnteredDay(day, works=not is_off, name=name))
    return HolidayYear(year, entered_days, source)
