"""The part of a column's page that lets a date remind (到期提醒)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.actions.reminders import ReminderTerms
from mulin.apps.rounds.models import Reminder
from mulin.apps.rounds.rules.column_types import YES_NO
from mulin.apps.rounds.rules.columns import Column, translate_wording
from mulin.core.questions import ONE

_DAYS_BEFORE = (0, 3, 7, 15, 30, 60, 90, 180)
_USUAL_DAYS_BEFORE = 7
_SEPARATOR = " "  # between a column's key and its option


def _iter_stop_choices(columns: Sequence[Column]) -> Iterator[tuple[str, str]]:
    yield "", _("换了新日期")
    for column in columns:
        if column.kind in {ONE, YES_NO}:
            for option in column.options:
                names = {"column": column.title, "option": translate_wording(option)}
                yield f"{column.key}{_SEPARATOR}{option}", _("“%(column)s”填了“%(option)s”") % names
        else:
            yield column.key, _("“%(column)s”已填写") % {"column": column.title}


class ReminderForm(forms.Form):
    """Whether a column reminds, from when, whom, and until what is entered in one of the `other_columns`."""

    prefix = "reminder"

    reminds = forms.BooleanField(label=gettext_lazy("到期提醒"), required=False)

    def __init__(
        self,
        data: Mapping[str, Any] | None,
        *,
        reminder: Reminder,
        other_columns: Sequence[Column],
        handlers: Mapping[str, str],
    ) -> None:
        initial = {
            "reminds": reminder.pk is not None,
            "days_before": reminder.days_before if reminder.pk else _USUAL_DAYS_BEFORE,
            "handler": reminder.handler,
            "until": f"{reminder.done_column}{_SEPARATOR}{reminder.done_value}".strip(),
        }
        super().__init__(data, initial=initial)

        starts = [(days, _("提前 %(n)s 天") % {"n": days} if days else _("到期当天")) for days in _DAYS_BEFORE]
        typed_columns = [column for column in other_columns if not column.fact and not column.formula]
        self.fields["days_before"] = forms.TypedChoiceField(
            label=_("何时开始"), choices=starts, coerce=int, required=False, empty_value=None
        )
        self.fields["handler"] = forms.ChoiceField(
            label=_("提醒谁"), choices=[*handlers.items(), ("", _("不指定，由同事认领"))], required=False
        )
        self.fields["until"] = forms.ChoiceField(
            label=_("何时停"), choices=list(_iter_stop_choices(typed_columns)), required=False
        )

    def read_terms(self) -> ReminderTerms | None:
        """Return what a valid form asks for, or None if the column is not to remind."""
        values = self.cleaned_data
        if not values["reminds"]:
            return None

        done_column, _separator, done_value = values["until"].partition(_SEPARATOR)
        days_before = _USUAL_DAYS_BEFORE if values["days_before"] is None else values["days_before"]
        return ReminderTerms(days_before, values["handler"], done_column, done_value)
