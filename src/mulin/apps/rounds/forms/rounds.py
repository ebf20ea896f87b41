"""The forms that start and change a round, and note a result for several of its stops."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, cast

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.actions.rounds import LONGEST_TITLE, RoundTerms
from mulin.apps.rounds.forms.first_columns import ColumnFields, OfferedQuestion
from mulin.apps.rounds.forms.row_rules import PreviewedForm, RowChoices, RowFields
from mulin.apps.rounds.forms.terms import TermsForm
from mulin.apps.rounds.models import Round
from mulin.apps.rounds.rules.questions import translate_wording
from mulin.core.forms.fields import DayField, TokenForm
from mulin.core.people.facts import Fact
from mulin.core.people.forms.person_field import PersonField
from mulin.core.workbench.action_pages import Text


@dataclass(frozen=True, kw_only=True)
class RoundChoices:
    """What a round's form offers. Without `offers` its columns are fixed, and without `rows` its rows."""

    handlers: Mapping[str, str]
    offers: Sequence[OfferedQuestion] | None = None
    facts: Sequence[Fact] = ()
    rows: RowChoices | None = None
    arranges_contact: bool = True


class RoundForm(PreviewedForm, TermsForm):
    """A round's terms, rows and columns.

    A page that was loaded before an upgrade may post as little as `title`, `due_on` and `handler`. What it lacks keeps
    its initial value.
    """

    way = forms.ChoiceField(
        label=gettext_lazy("安排联系"),
        choices=Round.Way.choices,
        widget=forms.RadioSelect,
    )
    checks_safety = forms.BooleanField(label=gettext_lazy("联系不上时预警"), required=False)
    handler = forms.ChoiceField(label=gettext_lazy("经办人"), required=False)
    targets = forms.CharField(required=False, max_length=2000, widget=forms.HiddenInput)  # only the earlier form has it

    def __init__(self, data: Any = None, files: Any = None, *, choices: RoundChoices, initial: dict[str, Any]) -> None:
        super().__init__(data, files, initial=dict(initial))
        # A ready-made purpose is shown in the worker's language, and stored so that residents read it in theirs.
        self.stored_purpose: str = initial["purpose"]
        self.initial["purpose"] = translate_wording(self.stored_purpose)

        handlers = [("", _("各网格的网格员")), *choices.handlers.items()]
        cast("forms.ChoiceField", self.fields["handler"]).choices = handlers

        for name in ("purpose", "keep_months", "way"):
            self.fields[name].disabled = data is not None and name not in data
        self.fields["checks_safety"].disabled = self.fields["way"].disabled
        if not choices.arranges_contact:
            del self.fields["way"], self.fields["checks_safety"]

        self.rows = RowFields(self, choices.rows) if choices.rows else None
        self.columns = None if choices.offers is None else ColumnFields(self, choices.offers, choices.facts)

    def clean_purpose(self) -> str:
        purpose: str = self.cleaned_data["purpose"]
        return self.stored_purpose if purpose == self.initial["purpose"] else purpose

    def read_terms(self) -> RoundTerms:
        """Return the terms of a valid form."""
        return replace(
            super().read_terms(),
            handler=self.cleaned_data["handler"],
            way=self.cleaned_data.get("way", ""),
            checks_safety=self.cleaned_data.get("checks_safety"),
            questions=self.columns.read_questions() if self.columns else (),
        )


class TemplateForm(forms.Form):
    """The name of a saved template, and who may use it."""

    title = forms.CharField(label=gettext_lazy("名称"), max_length=LONGEST_TITLE)
    is_shared = forms.BooleanField(
        label=gettext_lazy("共享给全街道"),
        required=False,
        help_text=gettext_lazy(
            "其他社区可以看到并使用模板的列名、选项、条件和用途。选项来自导入文件或已填内容的列，将在模板中改为文字列。"
        ),
    )


class StopOutcomeForm(forms.Form):
    """A form for entering one outcome for several stops, from the printed list."""

    outcome = forms.ChoiceField(label=gettext_lazy("结果"), widget=forms.RadioSelect)
    day = DayField(label=gettext_lazy("日期"))

    def __init__(self, *args: Any, outcomes: Mapping[str, Text], initial: dict[str, Any]) -> None:
        super().__init__(*args)
        self.initial = initial
        cast("forms.ChoiceField", self.fields["outcome"]).choices = list(outcomes.items())


class TargetForm(forms.Form):
    """A form that names one more target: a resident, or for a round of places an address."""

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
