"""The forms that open a table's next period (期) and rename one."""

from __future__ import annotations

from datetime import date
from typing import Any

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.actions.periods import PeriodTerms, list_copied_columns, propose_repeated_terms
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries.periods import find_repeat
from mulin.apps.rounds.rules.period_names import LONGEST_PERIOD_NAME, name_period, propose_next_name


class PeriodNameForm(forms.Form):
    """The name on a period's tab."""

    name = forms.CharField(label=gettext_lazy("名称"), max_length=LONGEST_PERIOD_NAME)


def _propose_terms(table: Table, today: date) -> PeriodTerms:
    if repeat := find_repeat(table):
        return propose_repeated_terms(repeat, today)

    present_name = table.period_name or name_period(today)
    return PeriodTerms(propose_next_name(present_name), table.cleared_keys.split(), present_name)


class NextPeriodForm(forms.Form):
    """The next period's name and the columns that it starts without; at first also the present period's name."""

    def __init__(self, *args: Any, table: Table, today: date) -> None:
        super().__init__(*args)
        proposal = _propose_terms(table, today)
        if not table.period_name:
            self.fields["present_name"] = forms.CharField(
                label=_("本期名称"), max_length=LONGEST_PERIOD_NAME, initial=proposal.present_name
            )
        self.fields["name"] = forms.CharField(
            label=_("下一期名称"), max_length=LONGEST_PERIOD_NAME, initial=proposal.name
        )

        if columns := list_copied_columns(table):
            hint = _("未勾选的列照原样带入。")
            if table.target == Table.Target.FREE and not find_repeat(table):
                hint = _("未勾选的列照原样带入；全部勾选，下一期就从空表开始。")
            self.fields["cleared_keys"] = forms.MultipleChoiceField(
                label=_("清空重填"),
                help_text=hint,
                choices=[(column.key, column.title) for column in columns],
                initial=proposal.cleared_keys,
                required=False,
                widget=forms.CheckboxSelectMultiple,
            )

    def read_terms(self) -> PeriodTerms:
        """Return what a valid form asks for."""
        return PeriodTerms(**self.cleaned_data)
