"""The form for answering a survey: with choices for residents, with typed numbers for staff."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.surveys.actions.answers import MOST_ADULTS, FilledForm
from mulin.apps.surveys.forms import describe_question_conditions
from mulin.apps.surveys.models import CountingUnit, Survey, SurveyAnswer
from mulin.apps.surveys.rules import agreement
from mulin.apps.surveys.rules import questions as rules
from mulin.apps.voice.forms.fields import NameField, WordsField
from mulin.core.forms.fields import TokenForm
from mulin.core.places.models import Place
from mulin.core.questions import (
    AGREE,
    MULTI_SELECT_KINDS,
    NUMBER,
    ONE,
    RANK,
    SCALE,
    TEXT,
    Question,
    parse_natural_number,
    parse_question_answer,
)
from mulin.core.web.submit import refusal_as_form_error

MAX_RANKS_SHOWN = 5  # places one is asked for on a screen, however many options there are


def _build_question_hint(question: Question, earlier_questions: Sequence[Question]) -> str:
    parts = describe_question_conditions(question, earlier_questions)
    if question.kind == NUMBER and question.unit:
        parts.append(gettext("请填整数，单位：%(unit)s") % {"unit": question.unit})
    elif question.kind == NUMBER:
        parts.append(gettext("请填整数"))

    if question.kind == AGREE:
        statement_count = len(question.options)
        legend = gettext("共 %(n)s 句，每句一个数字，连续输入：1 同意，2 不同意，3 说不好，0 未答")
        parts.append(legend % {"n": statement_count})

    if question.kind == RANK:
        parts.append(gettext("请把最重要的排在最前面"))

    return " · ".join(parts)


class RankWidget(forms.MultiWidget):
    """A widget with one drop-down list for each rank."""

    def decompress(self, value: Any) -> list[Any]:
        """Return the selected options as a list, empty at first."""
        return list(value or [])


class RankField(forms.MultiValueField):
    """A form field for ranking options, with one drop-down list for each rank."""

    def __init__(self, choices: Sequence[tuple[str, str]], **kwargs: Any) -> None:
        ranks = range(1, min(len(choices), MAX_RANKS_SHOWN) + 1)
        names = [gettext("第 %(n)s 位") % {"n": rank} for rank in ranks]
        choices_by_rank = [[("", name), *choices] for name in names]
        selects = [
            forms.Select(choices=rank_choices, attrs={"aria-label": f"{kwargs['label']} {name}"})
            for rank_choices, name in zip(choices_by_rank, names, strict=True)
        ]
        fields = [forms.ChoiceField(choices=rank_choices, required=False) for rank_choices in choices_by_rank]
        super().__init__(fields, widget=RankWidget(selects), required=False, require_all_fields=False, **kwargs)

    def compress(self, data_list: list[str]) -> list[str]:
        """Return the chosen option numbers in rank order, skipping empty ranks."""
        return [number for number in data_list if number]


def _build_number_input() -> forms.TextInput:
    return forms.TextInput(attrs={"autocomplete": "off", "inputmode": "numeric"})


def _build_typist_help_text(question: Question, choices: Sequence[tuple[str, str]], hint: str) -> str:
    """Return the legend that tells staff which numbers to type for a question, or else its hint."""
    if question.kind == SCALE:
        scale_ends = question.span  # such as "1 很不方便 … 5 很方便"
        return " · ".join(part for part in (hint, scale_ends) if part)
    if question.kind == AGREE or not choices:
        return hint
    return " · ".join(f"{number} {option}" for number, option in choices)


def _build_question_field(question: Question, label: str, hint: str, *, typed: bool) -> forms.Field:
    # `offered` are the question's `options` as respondents read them: those of a budget question show their costs.
    choices = [(str(number), option) for number, option in enumerate(question.offered, 1)]
    if question.kind == TEXT:
        text_widget = forms.TextInput() if typed else forms.Textarea(attrs={"rows": 3})
        return WordsField(label=label, help_text=hint, required=False, widget=text_widget, fit=rules.clean_free_text)

    if typed:
        help_text = _build_typist_help_text(question, choices, hint)
        return forms.CharField(
            label=label, help_text=help_text, required=False, widget=_build_number_input(), max_length=100
        )

    if question.kind in MULTI_SELECT_KINDS:
        checkboxes = forms.CheckboxSelectMultiple
        return forms.MultipleChoiceField(
            label=label, help_text=hint, required=False, choices=choices, widget=checkboxes
        )
    if question.kind == RANK:
        return RankField(choices, label=label, help_text=hint)

    if question.kind in {ONE, SCALE}:
        scale_choices = [(str(step), words) for step, words in enumerate(question.steps, 1)]  # a scale has no options
        return forms.ChoiceField(
            label=label, help_text=hint, required=False, choices=choices or scale_choices, widget=forms.RadioSelect
        )

    return forms.CharField(label=label, help_text=hint, required=False, widget=_build_number_input(), max_length=100)


def _build_question_fields(
    question: Question, earlier_questions: Sequence[Question], *, typed: bool
) -> dict[str, forms.Field]:
    """Build a question's form field, or one field per statement for an on-screen agreement question."""
    number = len(earlier_questions) + 1
    if question.kind == AGREE and not typed:
        return {
            f"{question.key}_{position}": forms.ChoiceField(
                label=f"{number}.{position} {text}",
                help_text=question.label if position == 1 else "",
                required=False,
                choices=list(enumerate(agreement.list_agreement_labels(), 1)),
                widget=forms.RadioSelect,
            )
            for position, text in enumerate(question.options, 1)
        }

    hint = _build_question_hint(question, earlier_questions)
    field = _build_question_field(question, f"{number}. {question.label}", hint, typed=typed)
    if question.when and not typed:
        # It is asked only if the earlier question `when` was answered with one of the options `among`.
        field.widget.attrs |= {"data-when": question.when, "data-among": " ".join(map(str, question.among))}

    return {question.key: field}


def add_community_field(form: forms.Form, communities: Sequence[Place]) -> None:
    """Ask a worker of several communities where the questionnaires without a code come from."""
    if len(communities) > 1:
        choices = [("", gettext("请选择")), *((place.path, place.title) for place in communities)]
        form.fields["community"] = forms.ChoiceField(label=_("无问卷码答卷所属社区"), choices=choices, required=False)


def get_chosen_community(form: forms.Form, communities: Sequence[Place]) -> Place | None:
    """Return the answer to `add_community_field`, or the worker's only community."""
    if len(communities) == 1:
        return communities[0]
    return next((place for place in communities if place.path == form.cleaned_data.get("community")), None)


class AnswerForm(TokenForm):
    """The form with a survey's questions.

    `typed` is for staff who enter paper forms by keyboard alone. `coded` asks for the code on a household's invitation;
    without it, the respondent chooses one of `communities`. Staff may leave the code empty.
    """

    def __init__(
        self,
        *args: Any,
        survey: Survey,
        questions: Sequence[Question],
        typed: bool = False,
        coded: bool = True,
        communities: Any = (),
        **kwargs: Any,
    ) -> None:
        super().__init__(*args, **kwargs)
        self.survey = survey
        self.questions = questions
        self.typed = typed
        self.communities = communities
        self.groups = rules.list_age_groups(survey.youngest, survey.oldest)
        if coded:
            self._add_code_field()
        else:
            self.fields["community"] = forms.ModelChoiceField(
                label=_("您住在哪个社区"), queryset=communities, empty_label=_("请选择"), to_field_name="path"
            )

        if typed:
            self._add_channel_field()
            add_community_field(self, communities)
        self._add_age_field()
        if coded and survey.counting == CountingUnit.PERSON:
            self._add_household_size_field()
        if survey.named:
            self.fields["name"] = NameField(label=_("您的称呼"), required=False, max_length=120)

        for index, question in enumerate(questions):
            self.fields |= _build_question_fields(question, earlier_questions=questions[:index], typed=typed)
        if any(question.kind == TEXT for question in questions):
            self._add_reply_checkbox()

        if typed:
            if self.data.get("instead"):  # the checkbox was shown and has been ticked
                self.add_replace_checkbox()
            question_keys = [question.key for question in questions]
            self.order_fields(["door", "community", "code", "instead", "name", "age", "adults", *question_keys])

    def _add_code_field(self) -> None:
        attrs: dict[str, str | bool] = {"autocomplete": "off", "autocapitalize": "characters"}
        help_text = _("纸上的八位字符，不区分大小写。每户一个，限用一次")
        if self.typed:
            help_text = _("没有的留空，答卷另行统计")
            attrs["autofocus"] = True
        self.fields["code"] = forms.CharField(
            label=_("问卷码"),
            max_length=20,
            required=not self.typed,
            help_text=help_text,
            widget=forms.TextInput(attrs=attrs),
        )

    def _add_channel_field(self) -> None:
        """Add the field `door`, which says how the answer reached the office."""
        channels = (SurveyAnswer.Door.PAPER, SurveyAnswer.Door.COUNTER, SurveyAnswer.Door.PHONE)
        choices = [(channel.value, channel.label) for channel in channels]
        self.fields["door"] = forms.ChoiceField(label=_("来源"), choices=choices)

    def _add_age_field(self) -> None:
        """Add the field for the number of the respondent's age group, counted from 1."""
        choices = [(str(number), rules.format_age_group(group)) for number, group in enumerate(self.groups, 1)]
        if self.typed:
            legend = " · ".join(f"{number} {label}" for number, label in choices)
            self.fields["age"] = forms.CharField(
                label=_("年龄"), help_text=legend, widget=_build_number_input(), max_length=10
            )
        else:
            self.fields["age"] = forms.ChoiceField(label=_("您的年龄"), choices=choices, widget=forms.RadioSelect)

    def _add_household_size_field(self) -> None:
        survey = self.survey
        who_should_answer = rules.describe_who_should_answer(survey.youngest, survey.oldest)
        self.fields["adults"] = forms.CharField(
            label=rules.format_household_size_question(survey.youngest, survey.oldest),
            help_text=gettext("包括作答人本人。%(who)s") % {"who": who_should_answer},
            widget=_build_number_input(),
            max_length=10,
        )

    def _add_reply_checkbox(self) -> None:
        label = (
            _("纸质问卷上已勾选：留言需要答复")
            if self.typed
            else _("请答复我的留言（社区会登记办理，并给您编号和回执）")
        )
        self.fields["reply"] = forms.BooleanField(label=label, required=False)

    def add_replace_checkbox(self) -> None:
        """Add the checkbox with which a respondent replaces the answer given earlier under the same code."""
        self.fields["instead"] = forms.BooleanField(label=_("本人要求修改：替换原答卷"), required=False)
        self.order_fields(["door", "community", "code", "instead"])

    def clean(self) -> dict[str, Any]:
        """Parse each answer according to its question, reporting errors on the answer's own field."""
        values: dict[str, Any] = super().clean() or {}
        if self.typed and "age" in values:
            age = parse_natural_number(re.sub(r"\s", "", values["age"]))
            if age is None or not 1 <= age <= len(self.groups):
                self.add_error("age", gettext("年龄请填 1 至 %(n)s。") % {"n": len(self.groups)})
            else:
                values["age"] = str(age)

        if "adults" in values:
            adults_text = values["adults"].strip().removesuffix("位").removesuffix("人").removesuffix("个")
            adults = parse_natural_number(adults_text)
            if adults is None or not 1 <= adults <= MOST_ADULTS:
                self.add_error("adults", gettext("家庭人数请填 1 至 %(n)s。") % {"n": MOST_ADULTS})
            else:
                values["adults"] = adults

        for question in self.questions:
            if question.kind == AGREE and not self.typed:
                # Collect the fields of its statements; "0" stands for no answer.
                statement_count = len(question.options)
                statement_names = [f"{question.key}_{position}" for position in range(1, statement_count + 1)]
                values[question.key] = [values.get(name) or "0" for name in statement_names]
            if question.key not in values or question.kind == TEXT:
                continue
            with refusal_as_form_error(self, question.key):
                values[question.key] = parse_question_answer(question, values[question.key])

        return values

    def to_filled_form(self) -> FilledForm:
        """Return the cleaned data as a `FilledForm` for recording."""
        values = self.cleaned_data
        text_keys = {question.key for question in self.questions if question.kind == TEXT}
        return FilledForm(
            age=self.groups[int(values["age"]) - 1],
            values={question.key: values[question.key] for question in self.questions if question.key not in text_keys},
            words={key: values[key] for key in text_keys},
            name=values.get("name", ""),
            adults=values.get("adults", 1),
            community=get_chosen_community(self, self.communities) if self.typed else values.get("community"),
            reply=values.get("reply", False),
        )
