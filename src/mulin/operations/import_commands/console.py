"""Command-line output of an import's questions and parsed values, and parsing of the answers."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping, Sequence

from mulin.core import parsing
from mulin.core.imports.questions import AnswerOrigin, AskedQuestion, ImportDraft
from mulin.core.imports.remembered_choices import RememberedChoices
from mulin.core.imports.value_descriptions import ParsedPreview
from mulin.core.spreadsheet import BadTable

MAX_CELL_LENGTH = 60  # characters of a cell that are printed
ORIGIN_NOTES = {
    AnswerOrigin.GIVEN: "",
    AnswerOrigin.PRESELECTED: "",
    AnswerOrigin.REMEMBERED: "沿用上次导入同类表格的选择。",
    AnswerOrigin.RETURNED: "沿用这些行退回前的选择。",
    AnswerOrigin.DEFAULT: "",
}


def parse_answer_options(options: Sequence[str]) -> dict[str, str]:
    """Parse `--answer KEY=VALUE` options into a dict."""
    answers = {}
    for option in options:
        key, equals, value = option.rpartition("=")
        if not equals:
            raise BadTable(f"--answer 的格式应为“问题=回答”，当前为“{option}”。")
        answers[key] = value
    return answers


def parse_measurement_unit_options(units: Sequence[str]) -> dict[str, str]:
    """Parse `--unit` options (units of measurement) into answers, keyed by the alias of each one's question."""
    answers = {}
    for unit in units:
        measure = "money" if unit in parsing.MONEY_UNITS else "area"
        answers[f"unit:{measure}"] = unit
    return answers


def _needs_explicit_answer(asked_question: AskedQuestion) -> bool:
    """Return whether a question must be answered with `--answer` before the import can go on.

    In the browser, the user sees a remembered answer in a preview before anything is stored. The command stores the
    rows at once, so a remembered answer that differs from the question's default has to be given again.
    """
    if not asked_question.answer:
        return True

    default = asked_question.question.default  # "" if the question has none
    overrides_default = default not in {"", asked_question.answer}
    return asked_question.origin is AnswerOrigin.REMEMBERED and overrides_default


def validate_given_answers(draft: ImportDraft, typed_answers: Mapping[str, str], *, other_sheets: bool = False) -> None:
    """Refuse an answer that is not a valid choice or matches no question, so that typos are noticed."""
    for key, value in typed_answers.items():
        if key in draft.asked_questions:
            question = draft.asked_questions[key].question
            if not question.find_choice(value):
                raise BadTable(f"“{key}”的回答不能为“{value}”，可选：{'、'.join(dict(question.choices))}")
        elif not (draft.open_questions or other_sheets):  # an open question or another sheet may still raise it
            question_keys = "、".join(draft.asked_questions) or "无"
            raise BadTable(f"本表没有问题“{key}”。现有问题：{question_keys}")


def describe_remembered_columns(last: RememberedChoices, head: tuple[str, ...]) -> Iterator[str]:
    """Yield a line naming the column choices reused from an earlier import, if there are any."""
    if not last.columns:
        return

    choices = []
    for field_code, index in last.columns.items():
        heading = "不读" if index is None else head[index]
        choices.append(f"{field_code}={heading}")
    yield f"沿用上次导入同类表格的设置：{'，'.join(choices)}。如不沿用，请加 --afresh。"


def describe_import_questions(draft: ImportDraft) -> Iterator[str]:
    """Yield each import question with its answer, or with the options that would answer it."""
    for key, asked in draft.asked_questions.items():
        if _needs_explicit_answer(asked):
            yield from _describe_open_question(key, asked)
        else:
            yield _describe_answered_question(key, asked)


def _describe_open_question(key: str, asked: AskedQuestion) -> Iterator[str]:
    question = asked.question
    previous_answer_note = f"上次导入同类表格时选的是“{asked.label}”。" if asked.answer else ""
    yield f"请回答：{question.text}{question.evidence}{previous_answer_note}"
    for value, label in question.choices:
        option = shlex.quote(f"{key}={value}")
        yield f"  --answer {option}  {label}"


def _describe_answered_question(key: str, asked: AskedQuestion) -> str:
    question = asked.question
    change_hint = ""
    if asked.origin is not AnswerOrigin.GIVEN:
        option = shlex.quote(f"{key}=…")
        other_choices = "、".join(value for value, _label in question.choices if value != asked.answer)
        change_hint = f"如需修改：--answer {option}（{other_choices}）"
    return f"{question.text}{question.evidence} → {asked.label}。{ORIGIN_NOTES[asked.origin]}{change_hint}"


def require_all_answered(draft: ImportDraft) -> None:
    """Refuse an import while any of its questions is unanswered."""
    if count := sum(map(_needs_explicit_answer, draft.asked_questions.values())):
        raise BadTable(f"有 {count} 个问题需先回答，未导入任何数据。")


def describe_parsed_values(readings: ParsedPreview) -> Iterator[str]:
    """Yield how the first rows' cells were interpreted, and each numeric column's total, minimum and maximum."""
    for number, cells in readings.rows:
        cell_texts = []
        for cell in cells:
            if cell.value:
                typed_text = " ".join(cell.text[:MAX_CELL_LENGTH].split())
                cell_texts.append(f"{cell.label} {typed_text} → {cell.value}")
        if cell_texts:
            yield f"第 {number} 行识别为：{'；'.join(cell_texts)}"

    for figure in readings.figures:
        total = f"合计 {figure.total}，" if figure.total else ""
        yield (
            f"{figure.label}：{total}最小 {figure.least}（第 {figure.least_line} 行），"
            f"最大 {figure.greatest}（第 {figure.greatest_line} 行）"
        )
