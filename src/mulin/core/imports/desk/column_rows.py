"""An import's columns and values as the rows of the preview's table, and the choices posted from them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.core.imports.column_preview import Options, PreviewColumn, PreviewValue, list_samples
from mulin.core.imports.plan import RowProblem, list_unmapped_required_fields
from mulin.core.imports.questions import BY_HEADING, NONE, UNREAD, AskedQuestion, ImportDraft
from mulin.core.imports.steps.values import AS_READ
from mulin.core.spreadsheet.grid import format_column_letters


def _list_options(draft: ImportDraft, column: int) -> Options:
    groups = defaultdict(list, {"": [(NONE, pgettext("preview", "不导入"))]})
    use = draft.uses[column]
    if use.code == BY_HEADING or (use.code != UNREAD and use.origin.is_chosen):
        groups[""].append((BY_HEADING, _("按表头识别")))
    for code, target in draft.targets.items():
        groups[target.group].append((code, target.label))
    return list(groups.items())


def _build_value(asked: AskedQuestion, faulty_lines: Collection[int]) -> PreviewValue:
    question = asked.question
    is_refused = asked.answer == AS_READ and all(line in faulty_lines for line in question.lines)
    prompt = [("", _("请选择"))] if asked.awaits_choice else []
    return PreviewValue(
        name=question.field_name,
        text=question.word,
        count=len(question.lines),
        options=[("", [*prompt, *question.choices])],
        choice="" if prompt else asked.answer,
        is_sure=asked.origin.is_sure and not is_refused,
    )


def build_column_rows(draft: ImportDraft, problems: Sequence[RowProblem] = ()) -> list[PreviewColumn]:
    """Build a row for each column, with the questions about its values."""
    questions = (draft.asked_questions | draft.known_values).values()
    unread_headings = set() if list_unmapped_required_fields(draft.fields, draft.mapped) else set(draft.unread_columns)
    rows = []
    for column, use in sorted(draft.uses.items()):
        heading = draft.source_head[column]
        label = draft.targets[use.code].label if use.code in draft.targets else heading
        faulty_lines = {problem.line for problem in problems if problem.column in {heading, label}}
        values = [_build_value(asked, faulty_lines) for asked in questions if asked.question.heading == heading]

        note = _("沿用上次的选择") if use.origin.is_earlier else ""
        if not all(value.is_sure for value in values):
            note = _("请确认下方标出的内容")
        elif use.code in draft.targets and heading in unread_headings:
            note = _("本次没有可导入的内容")
        row = PreviewColumn(
            name=f"column_{column}",
            letter=format_column_letters(column),
            heading=heading,
            samples=list_samples(draft.list_texts(column)),
            options=_list_options(draft, column),
            choice=NONE if use.code == UNREAD else use.code,
            is_sure=use.origin.is_sure,
            note=use.note or note,
            values=values,
        )
        rows.append(row)
    return rows


def read_changed_columns(posted: Mapping[str, Any], draft: ImportDraft, answers: Mapping[str, str]) -> dict[str, str]:
    """Return the answers with the columns that the user changed. A fact leaves the column that had it before."""
    new_answers = dict(answers)
    for row in build_column_rows(draft):
        code = posted.get(row.name, "")
        if code == row.choice or not row.offers(code):
            continue

        if code in draft.targets and not draft.targets[code].several:
            new_answers = {
                key: answer for key, answer in new_answers.items() if answer != code or not key.startswith("use:")
            }
        new_answers[f"use:{row.heading}"] = code
    return new_answers


def read_changed_answers(posted: Mapping[str, Any], draft: ImportDraft) -> dict[str, str]:
    """Return the posted answers that say something new, by question key."""
    answers = {}
    for key, asked in (draft.asked_questions | draft.known_values).items():
        choice = asked.question.find_choice(posted.get(asked.question.field_name, ""))
        if choice and (choice != asked.answer or asked.awaits_choice):
            answers[key] = choice
    return answers
