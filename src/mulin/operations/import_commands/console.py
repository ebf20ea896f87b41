"""Command-line output of an import's questions and parsed values, and parsing of the answers."""

from __future__ import annotations

import shlex
import sys
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from mulin.core import parsing
from mulin.core.gate import Viewer
from mulin.core.imports.lists import prepare_import_draft
from mulin.core.imports.plan import list_unmapped_required_fields
from mulin.core.imports.questions import BY_HEADING, NONE, UNREAD, AnswerOrigin, AskedQuestion, ImportDraft
from mulin.core.imports.registry import ImportType
from mulin.core.imports.rejected_rows import strip_error_column
from mulin.core.imports.remembered_choices import RememberedChoices, read_as_remembered
from mulin.core.imports.shape_memory import ShapeMemory
from mulin.core.imports.steps.totals import EXAMPLE_KEY
from mulin.core.imports.value_descriptions import ParsedPreview
from mulin.core.places.models import Place
from mulin.core.publications.news import ensure_full_stop
from mulin.core.spreadsheet import ALL_BYTES, BadTable, Sheet, read_spreadsheet
from mulin.core.spreadsheet.shape import TableShape

MAX_CELL_LENGTH = 60  # characters of a cell that are printed
ORIGIN_NOTES = {
    AnswerOrigin.GIVEN: "",
    AnswerOrigin.PRESELECTED: "",
    AnswerOrigin.REMEMBERED: "沿用上次导入同类表格的选择。",
    AnswerOrigin.BORROWED: "沿用另一张表格的选择。",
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
    rows at once, so a remembered answer about whole rows or amounts has to be given again if it is not the default.
    """
    may_be_example = asked_question.question.key.startswith(EXAMPLE_KEY) and asked_question.awaits_choice
    if not asked_question.answer or may_be_example:
        return True

    default = asked_question.question.default  # "" if the question has none
    overrides_default = default not in {"", asked_question.answer}
    is_remembered = asked_question.origin in {AnswerOrigin.REMEMBERED, AnswerOrigin.BORROWED}
    return is_remembered and overrides_default and not asked_question.question.key.startswith("word:")


def validate_given_answers(draft: ImportDraft, typed_answers: Mapping[str, str], *, other_sheets: bool = False) -> None:
    """Refuse an answer that is not a valid choice or matches no question, so that typos are noticed."""
    choices_by_key = {f"column:{field.code}": [NONE, *draft.sheet.head] for field in draft.fields}
    for heading in draft.sheet.head:
        choices_by_key[f"use:{heading}"] = [NONE, BY_HEADING, *draft.targets]
        choices_by_key[f"whose:{heading}"] = [NONE, "read"]
        choices_by_key[f"dropped:{heading}"] = ["drop", "back"]

    questions = draft.asked_questions | draft.known_values
    for key, value in typed_answers.items():
        if key in questions:
            question = questions[key].question
            if not question.find_choice(value):
                raise BadTable(f"“{key}”的回答不能为“{value}”，可选：{'、'.join(dict(question.choices))}")
        elif key in choices_by_key:
            if value not in choices_by_key[key] and not other_sheets:
                raise BadTable(f"“{key}”的回答不能为“{value}”，可选：{'、'.join(choices_by_key[key])}")
        elif not (draft.open_questions or other_sheets):  # an open question or another sheet may still raise it
            question_keys = "、".join(draft.asked_questions) or "无"
            raise BadTable(f"本表没有问题“{key}”。现有问题：{question_keys}")


def _parse_map_options(kind: ImportType, head: tuple[str, ...], columns: Mapping[str, str]) -> dict[str, str]:
    """Parse `--map` options, each a heading by field code, into answers."""
    codes = sorted(field.code for field in kind.fields)
    headings = {heading.strip().lower(): heading for heading in head} | {"": NONE}
    answers = {}
    for code, name in columns.items():
        if code not in codes:
            raise BadTable(f"字段“{code}”不存在，可选：{'、'.join(codes)}")
        if name.strip().lower() not in headings:
            raise BadTable(f"未找到“{name}”列。文件中的列：{'、'.join(filter(None, head))}")
        answers[f"column:{code}"] = headings[name.strip().lower()]
    return answers


def _describe_columns(draft: ImportDraft) -> Iterator[str]:
    """Yield a line for each column whose use is remembered or only proposed."""
    for column, use in sorted(draft.uses.items()):
        heading = draft.sheet.head[column]
        label = draft.targets[use.code].label if use.code in draft.targets else "不导入"
        option = shlex.quote(f"use:{heading}={NONE if use.code == UNREAD else use.code}")
        note = ensure_full_stop(use.note)
        if use.origin is AnswerOrigin.NONE:
            yield f"请确认“{heading}”列：{note}请用 --map 指明，或加 --answer {option}（{label}）。"
        elif use.origin.is_earlier and use.code != UNREAD:
            yield f"沿用上次导入同类表格的设置：{heading} → {label}。如不沿用，请加 --afresh。"
        elif use.origin is AnswerOrigin.DEFAULT and use.code != UNREAD:
            yield f"“{heading}”列按“{label}”导入：{note}"


def read_list(data: bytes, community: Place | None, *, afresh: bool, **options: Any) -> Sheet:
    """Read a list with its remembered head and rows; a corrected file of rejects is read without its added parts."""

    def read_sheet(shape: TableShape) -> Sheet:
        return strip_error_column(read_spreadsheet(data, most_bytes=ALL_BYTES, shape=shape, **options))

    if afresh:
        return read_sheet(TableShape())
    memory = ShapeMemory(data, options.get("sheet", ""), community.path if community else "", ALL_BYTES)
    return read_as_remembered(read_sheet, memory, community)


def prepare_answered_draft(
    kind: ImportType,
    sheet: Sheet,
    *,
    by: Viewer,
    community: Place | None,
    columns: Mapping[str, str],
    answers: Sequence[str],
    units: Sequence[str] = (),
    afresh: bool,
    other_sheets: bool,
) -> ImportDraft:
    """Apply a command's options to a list and print how it is read; raise `BadTable` while anything is open."""
    typed_answers = parse_answer_options(answers)
    given = _parse_map_options(kind, sheet.head, columns) | parse_measurement_unit_options(units) | typed_answers
    remembered = None if afresh else RememberedChoices(kind, sheet.head, by, community)
    draft = prepare_import_draft(kind, sheet, by=by, community=community, given=given, remembered=remembered)

    notes = [*draft.sheet.told, *kind.remarks(draft.sheet, draft.mapped), *_describe_columns(draft)]
    if draft.unread_columns:
        notes.append(f"未读取的列：{'、'.join(draft.unread_columns)}")
    sys.stdout.writelines(f"{line}\n" for line in (*notes, *describe_import_questions(draft)))

    if labels := list_unmapped_required_fields(kind.fields, draft.mapped):
        options = " ".join(f"--map {field.code}=列名" for field in kind.fields if str(field.label) in labels)
        headings = "、".join(filter(None, sheet.head))
        raise BadTable(f"无法识别以下列：{'、'.join(labels)}。请用 {options} 指明。文件中的列：{headings}")
    validate_given_answers(draft, typed_answers, other_sheets=other_sheets)
    require_all_answered(draft)
    return draft


def describe_import_questions(draft: ImportDraft) -> Iterator[str]:
    """Yield each import question with its answer, or with the options that would answer it."""
    for key, asked in draft.asked_questions.items():
        if _needs_explicit_answer(asked):
            yield from _describe_open_question(key, asked)
        else:
            yield _describe_answered_question(key, asked)


def _describe_open_question(key: str, asked: AskedQuestion) -> Iterator[str]:
    question = asked.question
    previous_answer_note = f"上次导入同类表格时选的是“{asked.label}”。" if asked.origin.is_earlier else ""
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
    open_column_count = sum(use.origin is AnswerOrigin.NONE for use in draft.uses.values())
    if count := open_column_count + sum(map(_needs_explicit_answer, draft.asked_questions.values())):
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
