"""The forms that start and change a round, and note a result for several of its stops."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, cast
from uuid import uuid4

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.actions.rounds import LONGEST_PURPOSE, LONGEST_TITLE, RoundTerms
from mulin.apps.rounds.rules.kinds import PERIODS
from mulin.apps.rounds.rules.option_lists import split_options
from mulin.apps.rounds.rules.questions import RoundQuestion, translate_wording
from mulin.core.forms.fields import DayField, TokenForm
from mulin.core.people.changes.fact_editing import is_editable_fact, list_fact_choices
from mulin.core.people.facts import Fact, find_fact_by_heading
from mulin.core.people.forms.person_field import PersonField
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.questions import LONGEST_LABEL, MANY, NUMBER, ONE, TEXT
from mulin.core.workbench.action_pages import Text

BLANK_ROWS = 3
_MOST_LISTED_CHOICES = 4  # of a fact; with more, the form only says that the roll is updated
OPTION_SEPARATOR = " / "
KINDS = {
    ONE: gettext_lazy("单选"),
    MANY: gettext_lazy("多选"),
    NUMBER: gettext_lazy("数字"),
    TEXT: gettext_lazy("文字"),
}


@dataclass(frozen=True)
class OfferedQuestion:
    """A question on the form; one with a `refusal` is only listed, and `remark` says what the roll has of it."""

    question: RoundQuestion
    ticked: bool = True
    remark: str = ""
    refusal: str = ""


@dataclass(frozen=True)
class QuestionRow:
    """A question with its fields, for the template; a fact of the roll has none to edit."""

    offer: OfferedQuestion
    answers: str
    tick: forms.BoundField | None
    edits: list[forms.BoundField]


@dataclass(frozen=True, kw_only=True)
class RoundChoices:
    """What a round's form offers. Without `offers` the round has no questions, and without `targets` they are fixed."""

    handlers: Mapping[str, str]
    offers: Sequence[OfferedQuestion] | None = None
    facts: Sequence[Fact] = ()
    targets: Sequence[tuple[str, Text]] = ()
    areas: Sequence[tuple[str, Text]] = ()


def _fit_kind_to_options(kind: str, options: Sequence[str]) -> str:
    """Return a question's kind, changed if it contradicts the options.

    A number or text with options becomes a single choice, and a choice without options becomes a text.
    """
    if kind in {NUMBER, TEXT} and options:
        return ONE
    if kind in {ONE, MANY} and not options:
        return TEXT
    return kind


class RoundForm(TokenForm):
    """A round's terms, targets and questions.

    An earlier release's form had only `title`, `due_on` and `handler`. A page that was loaded before an upgrade may
    still post just those. The other terms then keep their initial values, and the questions ticked by default are used.
    """

    title = forms.CharField(label=gettext_lazy("任务名称"), max_length=LONGEST_TITLE)
    targets = forms.ChoiceField(label=gettext_lazy("对象"))
    due_on = DayField(label=gettext_lazy("完成期限"))
    areas = forms.MultipleChoiceField(
        label=gettext_lazy("限定范围"), required=False, widget=forms.CheckboxSelectMultiple
    )
    handler = forms.ChoiceField(label=gettext_lazy("经办人"), required=False)
    purpose = forms.CharField(
        label=gettext_lazy("用途"), max_length=LONGEST_PURPOSE, help_text=gettext_lazy("上门时须告知居民。")
    )
    keep_months = forms.TypedChoiceField(
        label=gettext_lazy("保存期限"),
        choices=list(PERIODS.items()),
        coerce=int,
        help_text=gettext_lazy("从任务的完成期限开始计算，到期后自动删除名单和回答。"),
    )
    # False in a post from the earlier release's form, which lacks this field and all question fields.
    has_questions = forms.BooleanField(required=False, initial=True, widget=forms.HiddenInput)

    def __init__(self, data: Any = None, files: Any = None, *, choices: RoundChoices, initial: dict[str, Any]) -> None:
        super().__init__(data, files, initial=dict(initial))
        self.choices = choices
        self.offers = choices.offers or ()

        self._set_choices("handler", [("", _("各网格的网格员")), *choices.handlers.items()])
        self._set_choices("targets", choices.targets)
        self._set_choices("areas", choices.areas)

        # These are the required fields that the earlier release's form lacks. Disabled, they use their initial values.
        for name in ("targets", "purpose", "keep_months"):
            is_left_out = data is not None and name not in data
            if is_left_out and name in self.fields:
                self.fields[name].disabled = True

        for offer in self.offers:
            if not offer.refusal:
                self._add_offer_fields(offer)
        for question in self.blank_questions:
            self._add_question_fields(question)

    def _add_offer_fields(self, offer: OfferedQuestion) -> None:
        """Add an offered question's checkbox and, unless it asks for a fact of the roll, the fields that edit it."""
        self.fields[f"ask_{offer.question.key}"] = forms.BooleanField(
            label=offer.question.title, required=False, initial=offer.ticked
        )
        if not offer.question.fact:
            self._add_question_fields(offer.question)

    def _set_choices(self, name: str, choices: Sequence[tuple[str, Text]]) -> None:
        """Give a field its choices, or remove the field if there are none."""
        if choices:
            cast("forms.ChoiceField", self.fields[name]).choices = list(choices)
        else:
            del self.fields[name]

    @property
    def blank_questions(self) -> list[RoundQuestion]:
        """The rows in which further questions are typed."""
        row_count = 0 if self.choices.offers is None else BLANK_ROWS
        return [RoundQuestion(f"new{number}", kind=ONE, label="") for number in range(1, row_count + 1)]

    def _add_question_fields(self, question: RoundQuestion) -> None:
        key = question.key
        self.fields[f"label_{key}"] = forms.CharField(
            label=_("问题"), required=False, max_length=LONGEST_LABEL, initial=question.label
        )
        self.fields[f"kind_{key}"] = forms.ChoiceField(
            label=_("题型"), required=False, choices=list(KINDS.items()), initial=question.kind
        )
        self.fields[f"options_{key}"] = forms.CharField(
            label=_("选项"),
            required=False,
            max_length=2000,
            initial=OPTION_SEPARATOR.join(question.options),
            widget=forms.TextInput({"placeholder": _("已装 / 未装")}),
        )

    def _list_edit_fields(self, question: RoundQuestion) -> list[forms.BoundField]:
        names = (f"{part}_{question.key}" for part in ("label", "kind", "options"))
        return [self[name] for name in names if name in self.fields]

    def _describe_answers(self, question: RoundQuestion) -> str:
        fact = next((fact for fact in self.choices.facts if fact.key == question.fact), None)
        if fact:
            labels = [str(label) for _text, label in list_fact_choices(fact)]
            if 0 < len(labels) <= _MOST_LISTED_CHOICES:
                return OPTION_SEPARATOR.join(labels)
            return _("更新档案")
        return OPTION_SEPARATOR.join(map(translate_wording, question.options)) or str(KINDS[question.kind])

    @property
    def question_rows(self) -> list[QuestionRow]:
        """The offered questions."""
        rows = []
        for offer in self.offers:
            answers = offer.refusal or self._describe_answers(offer.question)
            tick = None if offer.refusal else self[f"ask_{offer.question.key}"]
            rows.append(QuestionRow(offer, answers, tick, edits=self._list_edit_fields(offer.question)))
        return rows

    @property
    def blank_rows(self) -> list[list[forms.BoundField]]:
        """The fields of the questions that can be added."""
        return [self._list_edit_fields(question) for question in self.blank_questions]

    @property
    def terms_summary(self) -> str:
        """The purpose and the period in a few words."""
        periods = {str(months): label for months, label in PERIODS.items()}
        period = _("保存 %(period)s") % {"period": periods.get(str(self["keep_months"].value()), "")}
        return f"{translate_wording(self['purpose'].value() or '')} · {period}"

    def _read_question(self, question: RoundQuestion) -> RoundQuestion:
        """Return a question as it was edited.

        The kind and the options may contradict each other. If the options were edited, they decide: typing options for
        a text question makes it a single choice, and clearing them makes a choice a text. If they were not, the kind
        decides: changing a choice to a number drops its options.
        """
        if question.fact:
            return question

        edit_fields = self._list_edit_fields(question)
        label, submitted_kind, typed_options = (self.cleaned_data[field.name] for field in edit_fields)
        kind = submitted_kind or question.kind

        were_options_edited = typed_options != OPTION_SEPARATOR.join(question.options)
        if were_options_edited:
            options = split_options(typed_options)
        elif kind in {NUMBER, TEXT}:
            options = ()
        else:
            options = question.options

        return replace(
            question, label=collapse_whitespace(label), kind=_fit_kind_to_options(kind, options), options=options
        )

    def _read_added_question(self, blank: RoundQuestion) -> RoundQuestion:
        """Return a typed question under a key of its own; one that names a fact of the roll asks for that fact."""
        question = replace(self._read_question(blank), key=f"q{uuid4().hex[:6]}")
        editable_facts = filter(is_editable_fact, self.choices.facts)
        fact = find_fact_by_heading(question.label.rstrip("？?"), editable_facts)
        if fact and not question.options:
            # The fact's own type decides which answers are valid, so the question is stored as a plain TEXT one.
            return replace(question, kind=TEXT, fact=fact.key)
        return question

    def _read_questions(self) -> list[RoundQuestion]:
        if not self.cleaned_data["has_questions"]:
            return [offer.question for offer in self.offers if offer.ticked and not offer.refusal]

        ticked_questions = [
            offer.question for offer in self.offers if self.cleaned_data.get(f"ask_{offer.question.key}")
        ]
        filled_blanks = [
            blank
            for blank in self.blank_questions
            if self.cleaned_data[f"label_{blank.key}"] or self.cleaned_data[f"options_{blank.key}"]
        ]
        return [*map(self._read_question, ticked_questions), *map(self._read_added_question, filled_blanks)]

    def read_terms(self) -> RoundTerms:
        """Return the terms of a valid form."""
        names = ("title", "due_on", "purpose", "keep_months", "handler")
        return RoundTerms(questions=self._read_questions(), **{name: self.cleaned_data[name] for name in names})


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
