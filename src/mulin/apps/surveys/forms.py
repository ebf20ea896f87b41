"""Forms for preparing a survey: its plan and its questions."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.surveys.models import CountingUnit
from mulin.apps.surveys.rules import budget_results
from mulin.apps.surveys.rules.written_questions import parse_written_questions
from mulin.core.forms.dependent_fields import DependentFieldsForm, Needs
from mulin.core.forms.fields import IntegerInput, PlannedDayField, TokenForm, WholeNumberField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.parsing import amounts
from mulin.core.places.form_mixins import PlaceChoicesMixin
from mulin.core.places.models import Place
from mulin.core.questions import (
    AGREE,
    BUDGET,
    LONGEST_END,
    LONGEST_LABEL,
    MANY,
    MOST_OPTIONS,
    MULTI_SELECT_KINDS,
    NUMBER,
    ONE,
    RANK,
    SCALE,
    SHARES,
    TEXT,
    TICKS,
    Question,
    format_condition_options,
    parse_question_answer,
)
from mulin.core.refusals import Refusal, require
from mulin.core.workbench.pasting import LONGEST, PasteField

SQUARE_METRES = "m²"
# A unit of area at the end of a line, with the full stop or semicolon that may follow it.
AREA = re.compile(r"(?:平方米|平米|平方|㎡|m²|m2)[。；;]?(?=[ \t\r]*$)", re.MULTILINE)
KIND_CHOICES = (
    (ONE, _("单选")),
    (MANY, _("多选")),
    (SCALE, _("评分（1 至 5 分）")),
    (NUMBER, _("填写数字")),
    (RANK, _("排序")),
    (TEXT, _("开放题")),
    (BUDGET, _("预算分配（资金或场地有限，选优先项目）")),
    (AGREE, _("观点表态（同意或不同意）")),
)
RULE_CHOICES = (
    (TICKS, _("按票数排序：简单易懂，但可能全归多数一方")),
    (SHARES, _("等额分配：少数一方也能分到")),
)


class SurveyPlanForm(PlaceChoicesMixin, TokenForm):
    """The form for a survey's subject, dates and respondents."""

    title = PublicTextField(label=_("标题"), max_length=120)
    purpose = PublicTextField(
        label=_("调查目的"),
        widget=forms.Textarea(attrs={"rows": 3}),
        max_length=1000,
        help_text=_("作答人可见，请说明调查原因和结果用途"),
    )
    place = forms.ModelChoiceField(
        label=_("调查范围"), queryset=Place.objects.none(), empty_label=None, to_field_name="path"
    )
    youngest = WholeNumberField(label=_("年龄下限"), min_value=0, max_value=120, initial=18)
    oldest = WholeNumberField(label=_("年龄上限"), min_value=0, max_value=120, initial=120)
    opens_on = PlannedDayField(label=_("开始日期"))
    closes_on = PlannedDayField(label=_("截止日期"))
    counting = forms.ChoiceField(
        label=_("统计单位"), choices=CountingUnit.choices, initial=CountingUnit.HOUSEHOLD, widget=forms.RadioSelect
    )
    named = forms.BooleanField(label=_("实名作答（不勾选则为匿名）"), required=False)
    open_door = forms.BooleanField(label=_("允许样本外居民在网上作答（另行统计，不计入正式结果）"), required=False)


class NewSurveyForm(SurveyPlanForm):
    """The form for a new survey, which takes its questions as one text."""

    field_order = ("title", "purpose", "questions")
    questions = PasteField(
        label=_("题目"),
        required=False,
        max_length=LONGEST,
        widget=forms.Textarea(attrs={"rows": 8, "placeholder": _("1. 您最需要什么？（多选） A.食堂 B.活动室")}),
        help_text=_(
            "可整份粘贴。题目以 1. 2. 开头，选项用字母或每行一个，没有选项的为开放题。"
            "其他题型在题后注明（多选）（排序）（评分）（数字）"
        ),
    )

    def clean_questions(self) -> list[Question]:
        """Parse the questions, which the draft then shows as they were understood."""
        try:
            return parse_written_questions(self.cleaned_data["questions"])
        except Refusal as refusal:
            raise forms.ValidationError(str(refusal)) from refusal


class ExtendDeadlineForm(forms.Form):
    """The form for a survey's later closing day."""

    closes_on = PlannedDayField(label=_("新的截止日期"))


def _show_field_for_question_kinds(kinds: str) -> dict[str, str]:
    """Return the widget attributes with which CSS hides a field for all other kinds of question."""
    return {"data-only": kinds}


class QuestionForm(DependentFieldsForm):
    """The form that adds a question to a survey."""

    kind = forms.ChoiceField(label=_("题型"), choices=KIND_CHOICES)
    label = forms.CharField(label=_("题目"), max_length=LONGEST_LABEL)
    options = forms.CharField(
        label=_("选项（每行一个）"),
        widget=forms.Textarea(attrs={"rows": 5} | _show_field_for_question_kinds("one many rank budget agree")),
        required=False,
        max_length=4000,
    )
    money = forms.CharField(
        label=_("预算总额"),
        required=False,
        max_length=40,
        widget=forms.TextInput(attrs=_show_field_for_question_kinds("budget")),
        help_text=_("如 8万 或 3500平方米。请在每个选项末尾注明所需数额，如“长凳两张 4600”"),
    )
    rule = forms.ChoiceField(
        label=_("排序办法"),
        required=False,
        choices=RULE_CHOICES,
        widget=forms.Select(attrs=_show_field_for_question_kinds("budget")),
        help_text=_("随问卷公布，开始调查后不能修改"),
    )
    most = WholeNumberField(
        label=_("最多可选项数"),
        required=False,
        min_value=1,
        max_value=MOST_OPTIONS,
        widget=IntegerInput(_show_field_for_question_kinds("many budget")),
        help_text=_("留空表示不限"),
    )
    unit = forms.CharField(
        label=_("数值单位"),
        required=False,
        max_length=10,
        widget=forms.TextInput(attrs=_show_field_for_question_kinds("number")),
        help_text=_("如：次、元、顿"),
    )
    low = forms.CharField(
        label=_("1 分的含义"),
        required=False,
        max_length=LONGEST_END,
        widget=forms.TextInput(attrs=_show_field_for_question_kinds("scale")),
        help_text=_("如“很不方便”。两端均留空时，默认为“很不好”至“很好”"),
    )
    high = forms.CharField(
        label=_("5 分的含义"),
        required=False,
        max_length=LONGEST_END,
        widget=forms.TextInput(attrs=_show_field_for_question_kinds("scale")),
        help_text=_("如“很方便”"),
    )
    when = forms.ChoiceField(label=_("显示条件"), required=False)
    among = forms.CharField(
        label=_("选择以下选项时显示"), required=False, max_length=60, help_text=_("填写选项序号，可填多个，如 1、3")
    )
    field_conditions = {"among": Needs("when")}

    def __init__(self, *args: Any, earlier_questions: Sequence[Question], **kwargs: Any) -> None:
        """Offer `earlier_questions` as those on whose answer this one may depend."""
        super().__init__(*args, **kwargs)
        self.earlier_by_key = {question.key: question for question in earlier_questions}
        condition_choices = [
            (question.key, f"{number}. {question.label}")
            for number, question in enumerate(earlier_questions, 1)
            if question.kind in {"one", "many", "scale"}
        ]
        self.fields["when"].choices = [("", _("所有人都回答")), *condition_choices]  # type: ignore[attr-defined]

    def build_question(self) -> Question:
        """Return the cleaned data as a question; its key is assigned when it is added."""
        values = self.cleaned_data
        kind = values["kind"]

        options: tuple[str, ...] = ()
        if kind in {ONE, MANY, RANK, AGREE}:
            options = tuple(line.strip() for line in values["options"].splitlines() if line.strip())
        if kind == AGREE:  # statements are pasted from a numbered list, and the form numbers them again
            options = tuple(amounts.strip_line_numbers(options))

        among = []
        condition_question = self.earlier_by_key.get(values["when"])
        if condition_question:
            # The typed option numbers are parsed like an answer to a question with as many options.
            stand_in = Question(key="", kind=MANY, label="", options=("",) * condition_question.top)
            among = parse_question_answer(stand_in, values["among"])

        max_choices = values["most"] or 0  # 0 is no limit
        scale_ends = values["low"], values["high"]
        has_named_ends = kind == SCALE and any(scale_ends)
        question = Question(
            key="",
            kind=kind,
            label=values["label"].strip(),
            options=options,
            most=max_choices if kind in MULTI_SELECT_KINDS else 0,
            unit=values["unit"].strip() if kind == NUMBER else "",
            when=values["when"],
            among=tuple(among),
            ends=scale_ends if has_named_ends else (),
        )
        return self._add_budget_and_costs(question) if question.kind == BUDGET else question

    def _add_budget_and_costs(self, question: Question) -> Question:
        """Add the budget and the options' costs to a question; a total in square metres makes them all areas."""
        values = self.cleaned_data
        require(values["money"], gettext("请填写总额。"))

        total_text, area_unit_count = AREA.subn("", values["money"])
        is_area = area_unit_count > 0
        unit = SQUARE_METRES if is_area else ""
        money = amounts.parse_amount(total_text, unit)
        options_text = AREA.sub("", values["options"]) if is_area else values["options"]
        costed_options = amounts.parse_costed_options(options_text, money, unit)
        names, prices = zip(*costed_options, strict=True)
        return replace(question, options=names, costs=prices, money=money, unit=unit, rule=values["rule"])


class TypoCorrectionForm(forms.Form):
    """The form for correcting typos in one question and its options."""

    def __init__(self, data: Any = None, *, question: Question) -> None:
        super().__init__(data, auto_id=f"{question.key}_%s")
        self.question = question
        for number, text in enumerate(question.texts):  # the question itself is number 0, and its options follow
            label = gettext("第 %(n)s 项") % {"n": number} if number else gettext("题目")
            field = forms.CharField(label=label, initial=text, max_length=LONGEST_LABEL)
            self.fields[f"text{number}"] = field

    def get_corrected_texts(self) -> list[str]:
        """Return the corrected text of the question, then of its options."""
        return [self.cleaned_data[name] for name in self.fields]


def describe_question_conditions(described_question: Question, earlier_questions: Sequence[Question]) -> list[str]:
    """Return phrases on when a question is asked, how many options may be chosen, and any budget."""
    parts = []
    for number, question in enumerate(earlier_questions, 1):
        if question.key == described_question.when:
            options = format_condition_options(question, described_question.among)
            parts.append(gettext("第 %(n)s 题选%(among)s的请作答") % {"n": number, "among": options})
            break

    if described_question.kind in MULTI_SELECT_KINDS and described_question.most:
        parts.append(gettext("最多选 %(n)s 个") % {"n": described_question.most})
    if described_question.kind == BUDGET:
        parts.append(budget_results.describe_budget_rule(described_question))

    return parts


def describe_survey_questions(questions: Sequence[Question]) -> list[tuple[Question, str]]:
    """Pair each question with a summary of how it is answered, for the survey's editor."""
    kinds = dict(KIND_CHOICES)
    descriptions = []
    for index, question in enumerate(questions):
        measure = question.span if question.kind == SCALE else question.unit
        parts = [kinds[question.kind], measure, *describe_question_conditions(question, questions[:index])]
        summary = " · ".join(str(part) for part in parts if part)
        descriptions.append((question, summary))
    return descriptions
