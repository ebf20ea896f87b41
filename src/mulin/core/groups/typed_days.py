"""The correctable dates of an office: the first and last day of its term."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import date, timedelta
from operator import attrgetter
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.core.groups.actions import require_plausible_year
from mulin.core.groups.eligibility import require_eligible_for_office
from mulin.core.groups.models import Office
from mulin.core.groups.office_holders import require_supervisor_independence
from mulin.core.records.day_corrections import (
    CorrectableDate,
    CorrectableDateSource,
    list_column_dates,
    register,
)
from mulin.core.records.writing import RegisterWriter
from mulin.core.refusals import require


def _list_office_term_dates(office: Office) -> list[CorrectableDate]:
    days = list_column_dates(office, starts_on=_("任期开始日期"), ends_on=_("任期结束日期"))
    return [replace(day, planned=True) for day in days]  # `planned` allows a day in the future


def _save_corrected_office_term(row: Office, old_dates: Mapping[str, Any], _writer: RegisterWriter) -> None:
    """Validate and save an office's corrected dates; days added to the term are checked like a new term."""
    starts_on = row.starts_on
    ends_on = row.ends_on
    for day in filter(None, (starts_on, ends_on)):
        require_plausible_year(day)
    require(ends_on is None or starts_on < ends_on, _("任期结束日期须晚于开始日期。"))

    one_day = timedelta(days=1)
    added_periods: list[tuple[date, date]] = []
    if "starts_on" in old_dates and starts_on < old_dates["starts_on"]:
        added_periods.append((starts_on, old_dates["starts_on"] - one_day))
    if ends_on and "ends_on" in old_dates and ends_on > old_dates["ends_on"]:
        added_periods.append((old_dates["ends_on"] + one_day, ends_on))

    for since, until in added_periods:
        require_supervisor_independence(row.group, row.person, row.holder_name, since, until)
        require_eligible_for_office(row.group, row.person, since, until)

    row.save(update_fields=["starts_on", "ends_on"])


register(
    Office,
    CorrectableDateSource(
        may_correct=lambda office, by: by.can("places.edit", office.group.place_path),
        list_days=_list_office_term_dates,
        follow=_save_corrected_office_term,
        note=_("任期信息公开，更正记录显示在该组织的页面上。"),
        shown_on=attrgetter("group"),
    ),
)
