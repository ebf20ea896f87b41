"""The form for a sheet of hours, on which every row has its own helper and times."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from datetime import date, datetime, time, timedelta
from functools import partial
from typing import Any

from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.apps.timebank.models import Service
from mulin.apps.timebank.models.helps import MAX_WORK_LENGTH
from mulin.apps.timebank.rules.durations import OTHER_UNITS, parse_duration
from mulin.core import parsing
from mulin.core.access.participants import ParticipantQuestions
from mulin.core.dates import ZONE, start_of_day
from mulin.core.gate import Viewer
from mulin.core.parsing.days import parse_month_and_day, parse_past_date
from mulin.core.people.matching.name_lists import NameQuestions, match_name_list
from mulin.core.refusals import catch_refusal, require
from mulin.core.spreadsheet import vocabulary
from mulin.core.spreadsheet.import_field import ImportField
from mulin.core.workbench.paper_sheet import PaperColumn, PaperRow, PaperSheetForm, build_choice_column

_MOST_HOURS = 12
_HELPER = ImportField("helper", gettext_lazy("志愿者"), ("志愿者姓名", "义工", "义工姓名", "姓名"), required=True)
_DOOR = ImportField("door", gettext_lazy("门牌"), tuple(vocabulary.ADDRESS), numbered=True)
_DAY = ImportField("day", gettext_lazy("日期"), ("服务日期", "活动日期"), required=True)
_BEGAN = ImportField("began", gettext_lazy("开始时间"), ("签到时间", "服务时间", "起止时间"))
_ENDED = ImportField("ended", gettext_lazy("结束时间"), ("签退时间",))
_HOURS = ImportField("hours", gettext_lazy("小时数"), ("时长", "服务时长"))
_SERVICE = ImportField("service", gettext_lazy("服务项目"), ("服务内容",))
_RECIPIENT = ImportField("recipient", pgettext_lazy("help", "服务对象"), ())


@dataclass(frozen=True)
class HoursLine:
    """A row as it was understood; its questions give the people once the form is valid."""

    row: PaperRow
    helpers: ParticipantQuestions
    recipients: NameQuestions
    service: str
    work: str
    began: datetime
    ended: datetime


def _build_service_column() -> PaperColumn:
    """Return the column whose value is a kind of service and the work's name; other words name other work."""
    column = build_choice_column(_SERVICE, Service, example=str(Service.ACTIVITY.label))

    def parse_service(text: str) -> tuple[object, str]:
        if column.parse:
            with catch_refusal():
                return column.parse(text), ""

        message = _("“%(part)s”不能超过 %(most)s 字。") % {"part": _SERVICE.label, "most": MAX_WORK_LENGTH}
        require(len(text) <= MAX_WORK_LENGTH, message)
        return Service.OTHER, text

    return replace(column, parse=parse_service)


def _list_columns() -> list[PaperColumn]:
    return [
        PaperColumn(_HELPER),
        PaperColumn(_DOOR, example=_("选填")),
        PaperColumn(_DAY, example=timezone.localdate().isoformat(), repeats=True),
        PaperColumn(_BEGAN, example="09:00", repeats=True),
        PaperColumn(_ENDED),
        PaperColumn(_HOURS, other_units=OTHER_UNITS),
        _build_service_column(),
        PaperColumn(_RECIPIENT, example=_("选填")),
    ]


def _parse_day(text: str) -> date:
    return parse_past_date(text, timezone.localdate())


def _parse_hours(text: str) -> timedelta:
    minutes = 0
    with catch_refusal():  # its message names the limit of a balance
        minutes = parse_duration(text)
    require(0 < minutes <= _MOST_HOURS * 60, _("请填写不超过 12 的小时数，如 1.5。"))
    return timedelta(minutes=minutes)


def _parse_start_and_end(text: str) -> tuple[time | None, time | None]:
    """Parse a start, which a sheet may give together with its end, as in 9:00-11:00."""
    if text.lower() in {"不详", "unknown"}:  # an empty cell would repeat the start above
        return None, None

    span = re.fullmatch("(.+?)[-—－–~～至到]+(.+)", text)
    if span is None:
        return parsing.parse_time_of_day(text), None

    start, end = span.groups()
    if start.startswith(("下午", "晚上")) and end.lstrip()[:1].isdecimal():
        end = start[:2] + end
    return parsing.parse_time_of_day(start), parsing.parse_time_of_day(end)


class HoursSheetForm(PaperSheetForm):
    """The form for a sheet of hours; once it is valid, `lines` holds its rows."""

    def __init__(self, *args: Any, viewer: Viewer) -> None:
        super().__init__(*args, columns=_list_columns())
        self.lines: list[HoursLine] = []
        self.added_years: set[int] = set()
        self._people: dict[int, tuple[ParticipantQuestions, NameQuestions]] = {}
        self._name_faults: dict[int, str] = {}

        # Questions about names are fields, so they must exist before the form is validated.
        for row in self.rows:
            with catch_refusal() as reading:
                self._people[row.number] = self._ask_about_people(row, viewer)
            self._name_faults[row.number] = reading.why

    def _ask_about_people(self, row: PaperRow, viewer: Viewer) -> tuple[ParticipantQuestions, NameQuestions]:
        day: date | None = None
        with catch_refusal():  # `clean` reports it
            day = _parse_day(row.texts["day"])

        match_names = partial(match_name_list, viewer=viewer, within="", on=day, with_moved=True)
        helpers = match_names(f"{row.texts['helper']} {row.texts['door']}", with_guests=True)
        names_people = helpers and not any(entry.is_unit for entry in helpers)
        require(names_people or not row.texts["helper"], _("请填写志愿者姓名。"))

        recipients = []
        if row.texts["recipient"]:
            recipients = match_names(row.texts["recipient"])
            names_one_resident = len(recipients) == 1 and recipients[0].candidates
            require(names_one_resident, _("本行的服务对象须是一位在册居民，为社区服务的请留空。"))

        return (
            ParticipantQuestions(self, helpers, viewer, prefix=f"who{row.number}"),
            NameQuestions(self, recipients, prefix=f"whom{row.number}", residents_only=True),
        )

    def _read_day(self, row: PaperRow) -> date | None:
        day = self.parse_cell(row, "day", _parse_day)
        if day and parse_month_and_day(row.texts["day"]):
            self.fields[row.get_field_name("day")].help_text = day.isoformat()
            self.added_years.add(day.year)
        return day

    def _read_times(self, row: PaperRow) -> tuple[datetime, datetime] | None:
        day = self._read_day(row)
        start, span_end = self.parse_cell(row, "began", _parse_start_and_end) or (None, None)
        end = self.parse_cell(row, "ended", parsing.parse_time_of_day) or span_end
        length = self.parse_cell(row, "hours", _parse_hours)
        if not (span_end or row.texts["ended"] or row.texts["hours"]):
            self.add_error(row.get_field_name("hours"), _("请填写结束时间或小时数。"))
        elif start is None and not row.texts["hours"] and not self.has_error(row.get_field_name("began")):
            self.add_error(row.get_field_name("hours"), _("请填写开始时间或小时数。"))
        if day is None:
            return None

        # Midnight stands for a time that was not recorded.
        began = start_of_day(day) if start is None else datetime.combine(day, start, ZONE)
        if end is None:
            return None if length is None else (began, began + length)

        ended = datetime.combine(day, end, ZONE)
        if start is None and length is not None:
            began = max(began, ended - length)
        if length is not None and ended - began != length:
            self.add_error(row.get_field_name("hours"), _("与开始、结束时间不符，请核对。"))
        return began, ended

    def clean(self) -> None:
        """Read every row, and mark every cell that cannot be read."""
        super().clean()
        for row in self.rows:
            times = self._read_times(row)
            service, work = row.values["service"] or (Service.ACTIVITY, "")
            if fault := self._name_faults[row.number]:
                self.add_error(row.get_field_name("helper"), fault)
            elif times:
                self.lines.append(HoursLine(row, *self._people[row.number], service, work, *times))
