"""The forms that start and change a table, and note a result for several of its rows."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, cast

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.actions.hand_outs import HandOutTerms
from mulin.apps.rounds.actions.tables import TableTerms
from mulin.apps.rounds.forms.first_columns import ColumnFields, OfferedColumn
from mulin.apps.rounds.forms.hand_outs import WAYS, build_hand_out_fields
from mulin.apps.rounds.forms.row_rules import PreviewedForm, RowChoices, RowFields
from mulin.apps.rounds.forms.terms import TermsForm
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.rules.columns import translate_wording
from mulin.core.forms.fields import DayField, TokenForm
from mulin.core.people.facts import Fact
from mulin.core.people.forms.person_field import PersonField
from mulin.core.workbench.action_pages import Text


@dataclass(frozen=True, kw_only=True)
class TableChoices:
    """What a table's form offers. Without `offers` its columns are fixed, and without `rows` its rows.

    With `handlers`, a new table can be handed out at once.
    """

    handlers: Mapping[str, str] | None = None
    offers: Sequence[OfferedColumn] | None = None
    facts: Sequence[Fact] = ()
    rows: RowChoices | None = None


class TableForm(PreviewedForm, TermsForm):
    """A table's terms, rows and columns, and the hand-out with which a new one may start.

    A page that was loaded before an upgrade may post as little as `title`, `due_on` and `handler`. What it lacks keeps
    its initial value.
    """

    targets = forms.CharField(required=False, max_length=2000, widget=forms.HiddenInput)  # only the earlier form has it

    def __init__(self, data: Any = None, files: Any = None, *, choices: TableChoices, initial: dict[str, Any]) -> None:
        super().__init__(data, files, initial=dict(initial))
        # A ready-made purpose is shown in the worker's language, and stored so that residents read it in theirs.
        self.stored_purpose: str = initial["purpose"]
        self.initial["purpose"] = translate_wording(self.stored_purpose)

        if choices.handlers is not None:
            self.fields |= build_hand_out_fields(choices.handlers, ways={**WAYS, Table.Way.NONE: _("暂不分派")})
            self.fields["due_on"] = DayField(label=_("截止日期"), required=False)  # a cold wave knows no holiday
            self.fields["checks_safety"].disabled = data is not None and "way" not in data
        for name in self.fields.keys() & {"purpose", "keep_months", "way"}:
            self.fields[name].disabled = data is not None and name not in data

        self.rows = RowFields(self, choices.rows) if choices.rows else None
        self.columns = None if choices.offers is None else ColumnFields(self, choices.offers, choices.facts)

    def clean_purpose(self) -> str:
        purpose: str = self.cleaned_data["purpose"]
        return self.stored_purpose if purpose == self.initial["purpose"] else purpose

    def _read_hand_out(self) -> HandOutTerms | None:
        values = self.cleaned_data
        if "way" not in values:
            return None

        # Free rows have no way, so a deadline says that they are handed out.
        is_free = values.get("target") == Table.Target.FREE
        is_plain = values["due_on"] is None if is_free else values["way"] == Table.Way.NONE
        if is_plain:
            return None
        return HandOutTerms(values["way"], values["due_on"], values["handler"], checks_safety=values["checks_safety"])

    def read_terms(self) -> TableTerms:
        """Return the terms of a valid form."""
        columns = self.columns.read_columns() if self.columns else ()
        return replace(super().read_terms(), columns=columns, hand_out=self._read_hand_out())


class RowOutcomeForm(forms.Form):
    """A form for entering one outcome for several rows, from the printed list."""

    outcome = forms.ChoiceField(label=gettext_lazy("结果"), widget=forms.RadioSelect)
    day = DayField(label=gettext_lazy("日期"))

    def __init__(self, *args: Any, outcomes: Mapping[str, Text], initial: dict[str, Any]) -> None:
        super().__init__(*args)
        self.initial = initial
        cast("forms.ChoiceField", self.fields["outcome"]).choices = list(outcomes.items())


class TargetForm(forms.Form):
    """A form that names one more target: a resident, or for a table of places an address."""

    target = PersonField(label=gettext_lazy("居民"), help_text=gettext_lazy("填写姓名；如有同名，请加上门牌。"))

    def __init__(self, *args: Any, is_place: bool, typed: str = "") -> None:
        super().__init__(*args)
        self.initial = {"target": typed}
        if is_place:
            self.fields["target"] = forms.CharField(label=_("门牌或楼栋"), max_length=120, help_text=_("如 3-201。"))


class SenderForm(TokenForm):
    """Who answers through the link for the group."""

    name = forms.CharField(
        label=gettext_lazy("姓名"), max_length=60, help_text=gettext_lazy("如代家人填写，请填家人的姓名。")
    )
    door = forms.CharField(label=gettext_lazy("门牌"), max_length=60, help_text=gettext_lazy("如 3-201。"))
