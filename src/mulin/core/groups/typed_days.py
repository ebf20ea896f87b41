"""The correctable dates of an office: the first and last day of its term."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date, timedelta
from operator import attrgetter
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.core.dates import UNKNOWN_DAY, get_precision, to_period_end
from mulin.core.groups.actions import compute_first_certain_day, require_plausible_year
from mulin.core.groups.eligibility import require_eligible_for_office
from mulin.core.groups.models import Office
from mulin.core.groups.office_holders import require_supervisor_independence
from mulin.core.records.day_corrections import (
    CorrectableDate,
    CorrectableDateSource,
    register,
)
from mulin.core.records.writing import RegisterWriter
from mulin.core.refusals import require


def _list_office_term_dates(office: Office) -> list[CorrectableDate]:
    days = [("starts_on", _("任期开始日期"), office.start), ("ends_on", _("任期结束日期"), office.end)]
    # `planned` allows a day in the future.
    return [CorrectableDate(name, label, day, planned=True, may_be_rough=True) for name, label, day in days if day]


def _save_corrected_office_term(row: Office, old_dates: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Validate and save an office's corrected dates; days added to the term are checked like a new term."""
    if "starts_on" in old_dates:
        row.start_precision = get_precision(row.starts_on)
    if "ends_on" in old_dates and row.ends_on:
        row.ends_on = None if row.ends_on == UNKNOWN_DAY else to_period_end(row.ends_on)
        row.end_precision = get_precision(row.ends_on)

    starts_on = row.starts_on
    ends_on = row.ends_on
    for day in filter(None, (starts_on, ends_on)):
        require_plausible_year(day)
    require(ends_on is None or starts_on < ends_on, _("任期结束日期须晚于开始日期。"))

    one_day = timedelta(days=1)
    added_periods: list[tuple[date, date]] = []
    certain_day = compute_first_certain_day(starts_on, ends_on, writer.now)
    if "starts_on" in old_dates:
        checked_from = compute_first_certain_day(old_dates["starts_on"], ends_on, writer.now)
        if certain_day < checked_from:
            added_periods.append((certain_day, checked_from - one_day))
    if "ends_on" in old_dates and (ends_on or date.max) > old_dates["ends_on"]:
        added_periods.append((old_dates["ends_on"] + one_day, ends_on or date.max))

    for since, until in added_periods:
        require_supervisor_independence(row.group, row.person, row.holder_name, since, until)
        require_eligible_for_office(row.group, row.person, since, until)

    row.save(update_fields=["starts_on", "ends_on", "start_precision", "end_precision"])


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
