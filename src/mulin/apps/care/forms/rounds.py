"""Forms for visiting rounds."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, cast

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.actions.rounds import LONGEST_TITLE
from mulin.core.forms.fields import DayField, TokenForm
from mulin.core.workbench.action_pages import Text


class RoundForm(TokenForm):
    """A form for a visiting round's title, deadline and assignee."""

    title = forms.CharField(
        label=_("名称"), max_length=LONGEST_TITLE, help_text=_("比如“高温探访”。不要写居民的姓名。")
    )
    due_on = DayField(label=_("完成期限"))
    handler = forms.ChoiceField(label=_("经办人"), required=False)

    def __init__(self, *args: Any, handlers: Mapping[str, str], initial: dict[str, Any]) -> None:
        super().__init__(*args)
        self.initial = initial
        cast("forms.ChoiceField", self.fields["handler"]).choices = [("", _("各网格的网格员")), *handlers.items()]


class StopOutcomeForm(forms.Form):
    """A form for entering one outcome for several stops, from the printed list."""

    outcome = forms.ChoiceField(label=_("结果"), widget=forms.RadioSelect)
    day = DayField(label=_("日期"))

    def __init__(self, *args: Any, outcomes: Mapping[str, Text], initial: dict[str, Any]) -> None:
        super().__init__(*args)
        self.initial = initial
        cast("forms.ChoiceField", self.fields["outcome"]).choices = list(outcomes.items())
