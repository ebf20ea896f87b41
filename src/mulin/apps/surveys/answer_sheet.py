"""The table in which many paper questionnaires are entered, one in each row."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.surveys.actions.answers import FilledForm
from mulin.apps.surveys.actions.batches import PaperAnswer, find_repeated_rows
from mulin.apps.surveys.actions.lifecycle import compute_text_sha256
from mulin.apps.surveys.answer_file import read_answer_file
from mulin.apps.surveys.answer_form import add_community_field, get_chosen_community
from mulin.apps.surveys.models import CountingUnit, Survey
from mulin.apps.surveys.queries.surveys import list_localized_questions
from mulin.apps.surveys.rules import agreement
from mulin.apps.surveys.rules import questions as rules
from mulin.apps.surveys.rules.written_answers import (
    describe_answer,
    list_answer_choices,
    parse_written_age,
    parse_written_answer,
)
from mulin.core.forms import readback
from mulin.core.places.models import Place
from mulin.core.questions import AGREE, NUMBER, ONE, TEXT, Question, Values, is_question_asked
from mulin.core.records.idempotency import is_form_token_used
from mulin.core.refusals import require
from mulin.core.spreadsheet import MOST_BYTES
from mulin.core.spreadsheet.import_field import ImportField
from mulin.core.web.submit import update_form_version
from mulin.core.workbench.paper_sheet import PaperColumn, PaperRow, PaperSheetForm

_ADULTS = Question("adults", NUMBER, "", unit="人")


def _build_reply_question() -> Question:
    return Question("reply", ONE, _("您的留言是否需要答复"), (_("需要"), _("不用")))


def _list_statements(question: Question) -> list[Question]:
    labels = tuple(agreement.list_agreement_labels())
    return [Question(f"{question.key}_{index}", ONE, text, labels) for index, text in enumerate(question.options, 1)]


def _build_question_column(question: Question, number: str = "") -> PaperColumn:
    label = f"{number} {question.label}".strip()
    # 无 may be an option, so it is not read as an empty cell.
    field = ImportField(question.key, label, (), numbered=question.kind != TEXT, may_lack=False)
    return PaperColumn(field, choices=list_answer_choices(question), max_length=rules.LONGEST_TEXT)


def _list_columns(survey: Survey, questions: Sequence[Question]) -> list[PaperColumn]:
    ages = list(map(rules.format_age_group, rules.list_age_groups(survey.youngest, survey.oldest)))
    columns = [
        PaperColumn(ImportField("code", _("问卷码"), ("问卷码",)), example=_("选填")),
        PaperColumn(ImportField("age", _("年龄"), ("年龄", "您的年龄", "年龄段"), numbered=True), choices=ages),
    ]
    if survey.counting == CountingUnit.PERSON:
        label = rules.format_household_size_question(survey.youngest, survey.oldest)
        columns.append(PaperColumn(ImportField("adults", label, ("家庭人数",), numbered=True)))
    if survey.named:
        columns.append(PaperColumn(ImportField("name", _("姓名"), ("姓名", "您的称呼"))))

    for number, question in enumerate(questions, 1):
        if question.kind == AGREE:
            statements = enumerate(_list_statements(question), 1)
            columns += [_build_question_column(statement, f"{number}.{index}") for index, statement in statements]
        else:
            columns.append(_build_question_column(question, f"{number}."))

    if any(question.kind == TEXT for question in questions):
        columns.append(_build_question_column(_build_reply_question()))
    return columns


class AnswerSheetForm(PaperSheetForm):
    """The table of questionnaires. It is valid only once it has shown how it understands `answers`."""

    checks_file = True
    shown = forms.CharField(required=False, max_length=64, widget=forms.HiddenInput)

    def __init__(self, *args: Any, survey: Survey, communities: Sequence[Place]) -> None:
        self.survey = survey
        self.communities = communities
        self.questions = list_localized_questions(survey)
        self.answers: list[PaperAnswer] = []
        self.skips_repeats: bool | None = None
        super().__init__(*args, columns=_list_columns(survey, self.questions))
        add_community_field(self, communities)

    def _read_file(self, upload: UploadedFile[bytes], *, room: int) -> list[dict[str, str]]:
        fields = [column.field for column in self.columns]
        lines, self.notices = read_answer_file(upload.read(MOST_BYTES + 1), fields)
        require(len(lines) <= room, self.too_large_message)
        return lines

    def _show_reading(self, row: PaperRow, code: str, reading: str) -> None:
        self[row.get_field_name(code)].help_text = reading
        self.fields[row.get_field_name(code)].help_text = reading

    def _read_cell(self, row: PaperRow, question: Question) -> list[int]:
        if question.key not in row.texts:
            return []

        numbers = self.parse_cell(row, question.key, partial(parse_written_answer, question)) or []
        if numbers:
            self._show_reading(row, question.key, describe_answer(question, numbers))
        return numbers

    def _read_questions(self, row: PaperRow) -> tuple[Values, dict[str, str]]:
        values: Values = {}
        words = {}
        for question in self.questions:
            if not is_question_asked(question, values):
                if row.texts[question.key]:
                    self._show_reading(row, question.key, _("按前题答案无需作答，不计入"))
            elif question.kind == TEXT:
                words[question.key] = self.parse_cell(row, question.key, rules.clean_free_text) or ""
            elif question.kind == AGREE:
                ticks = [self._read_cell(row, statement) for statement in _list_statements(question)]
                values[question.key] = [numbers[0] if numbers else 0 for numbers in ticks] if any(ticks) else []
            else:
                values[question.key] = self._read_cell(row, question)

        answered = {key: numbers for key, numbers in values.items() if numbers}
        return answered, {key: text for key, text in words.items() if text}

    def _read_row(self, row: PaperRow) -> PaperAnswer:
        for code in ("age", "adults"):
            if row.texts["code"] and row.texts.get(code) == "":
                self.add_error(row.get_field_name(code), _("有问卷码的答卷须填写此项，用于加权。"))

        age = self.parse_cell(row, "age", partial(parse_written_age, self.survey.youngest, self.survey.oldest))
        if age:
            self._show_reading(row, "age", rules.format_age_group(age))

        values, words = self._read_questions(row)
        [adults] = self._read_cell(row, _ADULTS) or [1]
        filled = FilledForm(
            age=age or "",
            values=values,
            words=words,
            name=row.texts.get("name", ""),
            adults=adults,
            community=get_chosen_community(self, self.communities),
            reply=self._read_cell(row, _build_reply_question()) == [1],
        )
        return PaperAnswer(row, row.texts["code"], filled)

    def _check_codes(self) -> None:
        seen_codes = set()
        for answer in self.answers:
            code = canon.normalize_typed_code(answer.code)
            if code and code in seen_codes:
                self.add_error(answer.row.get_field_name("code"), _("与上方的问卷码重复。"))
            seen_codes.add(code)

        lacks_community = any(not answer.code and not answer.filled.community for answer in self.answers)
        if lacks_community and "community" in self.fields:
            self.add_error("community", _("没有问卷码的答卷，请选择所属社区。"))

    def _ask_about_repeats(self, row_numbers: Sequence[int]) -> None:
        self.fields["repeats"] = forms.ChoiceField(
            label=_("有 %(n)s 行与已录入的答卷相同") % {"n": len(row_numbers)},
            choices=[("skip", _("已经录过，跳过这些行")), ("add", _("是另外的答卷，全部录入"))],
            help_text=_("如需更正已录入的答卷，请先撤销原来的一批。"),
            widget=forms.RadioSelect,
        )
        self.skips_repeats = {"skip": True, "add": False}.get(self.data.get("repeats", ""))
        for row in self.rows:
            if row.number in row_numbers:
                self._show_reading(row, "code", _("与已录入的相同"))

    def clean(self) -> None:
        """Read every cell, and return the table until its present reading has been shown."""
        super().clean()
        self.answers = [self._read_row(row) for row in self.rows]
        self._check_codes()
        if self.errors or is_form_token_used(self.cleaned_data["key"]):
            return

        repeated_rows = find_repeated_rows(self.survey, self.answers)
        if repeated_rows:
            self._ask_about_repeats(repeated_rows)

        reading = compute_text_sha256(repr(([row.texts for row in self.rows], repeated_rows)))
        if self.cleaned_data["shown"] != reading:
            update_form_version(self, reading, "shown")
            counts = {"n": len(self.answers), "uncoded": sum(not answer.code for answer in self.answers)}
            message = _("共 %(n)s 份，其中 %(uncoded)s 份没有问卷码。每格下方是识别结果，核对后请点“保存”。")
            raise forms.ValidationError(message % counts, code=readback.CODE)
