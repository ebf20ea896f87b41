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
    wrong = _("该文件不是 holiday-cn 年度文件：须包含 year、papers 和 days，每个日期须包含 name、date 和 isOffDay。")
    try:
        whole = json.loads(data)
        year = whole["year"]
        source = " ".join(["holiday-cn", *whole["papers"]])
        rows = [(date.fromisoformat(day["date"]), day["isOffDay"], day["name"]) for day in whole["days"]]
    except (ValueError, TypeError, KeyError, RecursionError) as fault:
        raise Refusal(wrong) from fault
    require(isinstance(year, int) and year in YEARS and source.isprintable(), wrong)
    require(
        all(isinstance(off, bool) and isinstance(name, str) and name.isprintable() for _day, off, name in rows), wrong
    )
    require(rows, _("文件中暂无 %(year)s 年的安排，请在通知发布后重新下载。") % {"year": year})
    return HolidayYear(year, [EnteredDay(day, not off, name if off else "调休上班") for day, off, name in rows], source)
