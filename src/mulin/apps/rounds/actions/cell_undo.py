"""Undoing edits of cells in a table, from snapshots of each cell's answers.

The text that the cell showed is not enough: it masks numbers, omits notes, and shows 不愿回答 in place of the roll's
value. The snapshots hold only the table's own rows; what an answer changed in the roll is undone in its journal.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from django.core import serializers
from django.db import transaction
from django.db.models import Model
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.cells import require_editable_cell
from mulin.apps.rounds.actions.corrections import delete_emptied_table_attempts, describe_kept_reports, find_roll_field
from mulin.apps.rounds.actions.locks import lock_table_rows
from mulin.apps.rounds.actions.projection import refresh_rows
from mulin.apps.rounds.actions.roll_updates import RollField, is_edit_superseded, read_given_text
from mulin.apps.rounds.models import Answer, Attempt, Row
from mulin.apps.rounds.queries.rows import load_progress
from mulin.apps.rounds.rules.column_changes import compute_column_version
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.progress import RowProgress
from mulin.core.db.labels import get_current_field_name, get_stored_field_name
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.records.locking import bulk_save_locked_rows
from mulin.core.refusals import Changed, Refusal

Rows = list[dict[str, Any]]  # as Django serialises them
CellSnapshot = dict[str, Rows]  # under "answers", "attempts" and "column"
NEW_ROW = "new_row"  # a further key, in the snapshots of an edit that added the cell's row


class EditedCell(NamedTuple):
    """A cell with its snapshots from before and after an edit."""

    row: Row
    column: Column
    before: CellSnapshot
    after: CellSnapshot


def _list_answers_in_force(progress: RowProgress, column: Column) -> list[Answer]:
    answers = (answer for answer in progress.answers if answer.column == column.key)
    return sorted(answers, key=lambda answer: answer.pk)


def _rename_fields(row: dict[str, Any], rename: Callable[[str, str], str]) -> dict[str, Any]:
    """Return a serialised row with other field names; a page keeps its snapshots while Mulin is upgraded."""
    return row | {"fields": {rename(row["model"], name): value for name, value in row["fields"].items()}}


def _serialize_rows(rows: Iterable[Model]) -> Rows:
    # Django's JSON format would cut off the microseconds, by which answers are ordered.
    as_json: Rows = json.loads(json.dumps(serializers.serialize("python", rows), default=str))
    return [_rename_fields(row, get_stored_field_name) for row in as_json]


def _serialize_column(column: Column) -> Rows:
    return [{"version": compute_column_version(column)}]


def _list_keys(rows: Rows) -> list[int]:
    return [row["pk"] for row in rows]


def _list_removed_rows(cell: EditedCell, part: str) -> Rows:
    return [row for row in cell.before[part] if "fields" in row and row["pk"] not in _list_keys(cell.after[part])]


def _deserialize_rows(rows: Rows) -> list[Any]:
    distinct_rows = list({row["pk"]: _rename_fields(row, get_current_field_name) for row in rows}.values())
    return [row.object for row in serializers.deserialize("python", distinct_rows)]


def _bring_back_answers(rows: Rows) -> None:
    """Put answers in force again.

    One that was only replaced keeps what an erasure or a merge has made of it since.
    """
    answers = _deserialize_rows(rows)
    stored_ids = set(Answer.objects.filter(pk__in=_list_keys(rows)).values_list("pk", flat=True))
    deleted_answers = [answer for answer in answers if answer.pk not in stored_ids]

    named_ids = {answer.person_id for answer in deleted_answers if answer.person_id}
    if Person.with_guests.filter(pk__in=named_ids).count() < len(named_ids):
        raise Changed(_("相关内容此后又被修改，无法恢复原值。"))

    bulk_save_locked_rows(answers, ["replaced"])


def _list_states(answers: Rows) -> list[tuple[int, str]]:
    return [(row["pk"], row["fields"]["state"]) for row in answers]


def take_cell_snapshots(cells: Sequence[tuple[Row, Column]]) -> list[CellSnapshot]:
    """Return for each cell what an edit of it may change in the table."""
    progress = load_progress(list({row for row, _column in cells}))
    snapshots = []
    for row, column in cells:
        answers = _list_answers_in_force(progress[row.pk], column)
        own_attempt_ids = {answer.attempt_id for answer in answers}
        attempts = [
            _serialize_rows([attempt])[0] if attempt.pk in own_attempt_ids else {"pk": attempt.pk}
            for attempt in progress[row.pk].attempts
        ]
        snapshots.append(
            {"answers": _serialize_rows(answers), "attempts": attempts, "column": _serialize_column(column)}
        )
    return snapshots


def _apply_again(roll: RollField, answer: Answer) -> None:
    """Write an answer that the edit had taken back to the roll once more, as a new act."""
    if answer.edit_id and is_edit_superseded(answer.edit_id):
        raise Changed(_("相关内容此后又被修改，无法恢复原值。"))

    roll.apply(answer, read_given_text(answer))
    answer.save()


def _require_restorable(cell: EditedCell, progress: RowProgress) -> None:
    require_editable_cell(progress.row, cell.column)
    is_same_column = cell.before.get("column") == _serialize_column(cell.column)  # else the value may not fit
    states = [(answer.pk, answer.state) for answer in _list_answers_in_force(progress, cell.column)]

    # An edit that empties a row deletes its attempt. One that a worker has withdrawn since must stay withdrawn.
    attempt_ids = [attempt.pk for attempt in progress.attempts] + _list_keys(_list_removed_rows(cell, "attempts"))
    is_withdrawn = any(row["fields"]["attempt"] not in attempt_ids for row in cell.before["answers"])
    if is_withdrawn or not is_same_column or states != _list_states(cell.after["answers"]):
        raise Changed(_("相关内容此后又被修改，无法恢复原值。"))


def _restore_fact(roll: RollField, new_answers: Sequence[Answer], removed_rows: Rows) -> list[str]:
    remarks = [roll.undo(answer) for answer in new_answers if answer.state == Answer.State.APPLIED]
    Answer.objects.filter(pk__in=[answer.pk for answer in new_answers]).delete()

    _bring_back_answers(removed_rows)
    for answer in Answer.objects.filter(pk__in=_list_keys(removed_rows), state=Answer.State.APPLIED):
        _apply_again(roll, answer)
    return remarks


def _restore_answers(cells: Sequence[tuple[EditedCell, RowProgress]], by: Viewer, now: datetime) -> list[list[str]]:
    attempt_rows = [row for cell, _progress in cells for row in _list_removed_rows(cell, "attempts")]
    Attempt.objects.bulk_create(_deserialize_rows(attempt_rows), ignore_conflicts=True)

    remarks = []
    replaced_ids = []
    removed_rows = []
    for cell, progress in cells:
        answers = _list_answers_in_force(progress, cell.column)
        new_answers = [answer for answer in answers if answer.pk not in _list_keys(cell.before["answers"])]
        earlier_reports = [row["fields"]["report_number"] for row in cell.before["answers"]]
        remarks.append(describe_kept_reports(new for new in new_answers if new.report_number not in earlier_reports))

        if cell.column.fact and (roll := find_roll_field(progress.row, cell.column.key, by, now)):
            remarks[-1] += _restore_fact(roll, new_answers, _list_removed_rows(cell, "answers"))
        else:
            replaced_ids += [answer.pk for answer in new_answers]
            removed_rows += _list_removed_rows(cell, "answers")

    # They still know their reports, so that none is registered twice.
    Answer.objects.filter(pk__in=replaced_ids).update(replaced=True)
    _bring_back_answers(removed_rows)
    return remarks


def restore_cells(*, cells: Sequence[EditedCell], by: Viewer, now: datetime) -> list[str | Refusal]:
    """Take back edits of different cells; return for each its remarks, or why it stays. Other refusals are raised.

    A row that the edits added goes too, unless something else was entered into it.
    """
    with transaction.atomic():
        rows = lock_table_rows((cell.row for cell in cells), by)
        progress_by_row = load_progress(list(rows.values()))

        outcomes: dict[int, str | Refusal] = {}
        restorable_cells = {}
        for position, cell in enumerate(cells):
            progress = progress_by_row[rows[cell.row.uuid].pk]
            try:
                _require_restorable(cell, progress)
                restorable_cells[position] = (cell, progress)
            except Refusal as refusal:
                outcomes[position] = refusal

        remarks = _restore_answers(list(restorable_cells.values()), by, now)
        outcomes.update(zip(restorable_cells, map("".join, remarks), strict=True))

        restored_rows = {progress.row for _cell, progress in restorable_cells.values()}
        visits = set(Attempt.objects.filter(row__in=restored_rows).values_list("visit", flat=True))
        delete_emptied_table_attempts(*restored_rows)
        added_ids = {cell.row.pk for cell, _progress in restorable_cells.values() if NEW_ROW in cell.before}
        Row.objects.filter(pk__in=added_ids, attempts=None).delete()
        refresh_rows([row.pk for row in restored_rows], now, visits)
    return [outcomes[position] for position in range(len(cells))]
