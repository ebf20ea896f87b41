"""The date correction action (更正日期): one form that corrects the typed dates of any record."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any

from django import forms
from django.db.models import Model
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.dates import UNKNOWN_DAY
from mulin.core.forms.fields import DayField, MomentField, RoughDayField
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_full_moment
from mulin.core.records import day_corrections
from mulin.core.records.day_corrections import CorrectableDate
from mulin.core.workbench.action_pages import VERSION, Action

CORRECT_DAY = "correct_day"
CORRECT = "correct"  # a record with this action links to the correction of its days from there


class DateCorrectionForm(forms.Form):
    """A form with every correctable date of a record; a field left empty keeps its date."""

    # The field that `VERSION` names. It holds a hash of the dates as they were when the form was opened, so that a
    # correction is refused if somebody else has changed them since.
    based_on = forms.CharField(required=False, max_length=16, widget=forms.HiddenInput)

    def __init__(self, *args: Any, days: list[CorrectableDate]) -> None:
        super().__init__(*args)
        self.initial = {VERSION: day_corrections.compute_dates_version(days), **{day.name: day.value for day in days}}
        for day in days:
            day_class = RoughDayField if day.may_be_rough else DayField
            field_class = MomentField if isinstance(day.value, datetime) else day_class
            help_text = _("当前为 %(day)s") % {"day": format_full_moment(day.value)}
            self.fields[day.name] = field_class(label=day.label, required=False, help_text=help_text)

    @property
    def days(self) -> dict[str, date]:
        """Return the submitted dates by name."""
        filled_names = [name for name in self.cleaned_data if name != VERSION and (self[name].data or "").strip()]
        return {name: self.cleaned_data[name] or UNKNOWN_DAY for name in filled_names}


def build_date_correction_action(row: Model, viewer: Viewer) -> Action | None:
    """Return the action that corrects a row's dates, or None if the viewer may not correct them."""
    source = day_corrections.find_correctable_date_source(row)
    if source is None or not source.may_correct(row, viewer):
        return None
    days = list(source.list_days(row))

    def correct_dates_from_form(form: DateCorrectionForm) -> None:
        based_on = form.cleaned_data[VERSION]
        day_corrections.correct_record_dates(row=row, days=form.days, based_on=based_on, by=viewer, now=timezone.now())

    return Action(
        _("更正日期"),
        correct_dates_from_form,
        lambda *args: DateCorrectionForm(*args, days=days),
        offered=bool(days),
        note=_("日期可提前或推后，更正前后的记录均会保留。%(follows)s") % {"follows": source.note},
        success=_("日期已更正。"),
        button=_("更正"),
        icon="calendar-days",
        edits=True,
    )
