"""The form that hands rows out, or changes the terms on which they were."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from django import forms
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.hand_outs import HandOutTerms
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.repeats import REPEATS
from mulin.core.forms.fields import PlannedDayField, TokenForm
from mulin.core.workbench.action_pages import Text

WAYS: dict[str, Text] = {way.value: way.label for way in (Table.Way.VISIT, Table.Way.CALL)}


def build_hand_out_fields(handlers: Mapping[str, str], ways: Mapping[str, Text]) -> dict[str, forms.Field]:
    """Return the fields that say who deals with the rows, how and by when."""
    return {
        "handler": forms.ChoiceField(
            label=_("谁来做"), choices=[("", _("各自的网格员")), *handlers.items()], required=False
        ),
        "way": forms.ChoiceField(label=_("怎么做"), choices=list(ways.items()), widget=forms.RadioSelect),
        "due_on": PlannedDayField(label=_("截止日期")),
        "checks_safety": forms.BooleanField(label=_("必须联系上本人，联系不上就预警"), required=False),
    }


class HandOutForm(TokenForm):
    """A hand-out's terms; `columns` are offered in the order of asking.

    The form of an earlier release posts only the way, handler and deadline. What it lacks keeps its initial value.
    """

    has_asked = forms.BooleanField(required=False, initial=True, widget=forms.HiddenInput)

    def __init__(
        self,
        data: Any = None,
        files: Any = None,
        *,
        table: Table,
        columns: Sequence[Column],
        handlers: Mapping[str, str],
        initial: dict[str, Any],
    ) -> None:
        super().__init__(data, files, initial=initial)
        self.is_free = table.target == Table.Target.FREE
        self.columns = columns

        # A table that earlier versions only opened to residents has neither visits nor calls.
        ways = WAYS | ({Table.Way.NONE: Table.Way.NONE.label} if initial["way"] == Table.Way.NONE else {})
        self.fields |= build_hand_out_fields(handlers, ways)
        self.fields["asked"] = forms.MultipleChoiceField(
            label=_("要填的列"),
            choices=[(column.key, column.title) for column in columns],
            required=False,
            widget=forms.CheckboxSelectMultiple,
            help_text=_("勾选的第一列登记一次就算完成，结果没变也算。"),
        )
        if table.can_have_periods and not table.is_former_period:
            self.fields["repeat_months"] = forms.TypedChoiceField(
                label=_("重复"),
                help_text=_("重复的，每期清空要填的列，其余照旧。"),
                choices=list(REPEATS.items()),
                coerce=int,
            )
            self.initial.setdefault("repeat_months", 0)
            self.fields["repeat_months"].disabled = data is not None and "repeat_months" not in data
        self.fields["due_on"].required = initial["due_on"] is not None

        self.fields["way"].disabled = self.is_free or (data is not None and "way" not in data)
        for name in ("asked", "checks_safety"):
            self.fields[name].disabled = data is not None and "has_asked" not in data
        if self.is_free:  # its rows lie in no grid
            self.fields["handler"] = forms.ChoiceField(label=_("谁来做"), choices=list(handlers.items()))
        if not table.visits_residents:
            del self.fields["checks_safety"]

    def read_terms(self) -> HandOutTerms:
        """Return the terms of a valid form."""
        values = self.cleaned_data
        asked_keys = [column.key for column in self.columns if column.key in values["asked"]]
        checks_safety = values.get("checks_safety", False)
        repeat_months = values.get("repeat_months", 0)
        return HandOutTerms(
            values["way"], values["due_on"], values["handler"], asked_keys, checks_safety, repeat_months
        )
