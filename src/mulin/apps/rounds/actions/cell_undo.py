"""Undoing an edit of a cell in a round's table, from snapshots of the cell's answers.

The text that the cell showed is not enough: it masks numbers, omits notes, and shows 不愿回答 in place of the roll's
value. The snapshots hold only the round's own rows; what an answer changed in the roll is undone in its journal.
"""

from __future__ import annotations

import json
from datetime import datetime
from typing import Any

from django.core import serializers
from django.db import transaction
from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.corrections import (
    delete_emptied_table_attempts,
    describe_kept_reports,
    find_roll_field,
    lock_stop,
    require_editable_cell,
)
from mulin.apps.rounds.actions.projection import refresh_stops
from mulin.apps.rounds.actions.roll_updates import RollField, is_edit_superseded, read_given_text
from mulin.apps.rounds.models import Answer, Attempt, Stop
from mulin.apps.rounds.rules.column_changes import compute_column_version
from mulin.apps.rounds.rules.questions import RoundQuestion
from mulin.core.gate import Viewer
from mulin.core.refusals import Changed

Rows = list[dict[str, Any]]  # as Django serialises them
CellSnapshot = dict[str, Rows]  # under "answers", "attempts" and "column"


def _list_answers_in_force(stop: Stop, question: RoundQuestion) -> QuerySet[Answer]:
    return Answer.objects.filter(attempt__stop=stop, question=question.key, replaced=False)


def _serialize_rows(rows: QuerySet[Any]) -> Rows:
    # Django's JSON format would cut off the microseconds, by which answers are ordered.
    as_json: Rows = json.loads(json.dumps(serializers.serialize("python", rows.order_by("pk")), default=str))
    return as_json


def _serialize_column(question: RoundQuestion) -> Rows:
    return [{"version": compute_column_version(question)}]


def _list_keys(rows: Rows) -> list[int]:
    return [row["pk"] for row in rows]


def _save_rows(rows: Rows) -> None:
    for row in serializers.deserialize("python", rows):
        row.save()


def _list_states(answers: Rows) -> list[tuple[int, str]]:
    return [(row["pk"], row["fields"]["state"]) for row in answers]


def take_cell_snapshot(stop: Stop, question: RoundQuestion) -> CellSnapshot:
    """Return what an edit of a cell may change in the round."""
    return {
        "answers": _serialize_rows(_list_answers_in_force(stop, question)),
        "attempts": _serialize_rows(Attempt.objects.filter(stop=stop)),
        "column": _serialize_column(question),
    }


def _apply_again(roll: RollField, answer: Answer) -> None:
    """Write an answer that the edit had taken back to the roll once more, as a new act."""
    if answer.edit_id and is_edit_superseded(answer.edit_id):
        raise Changed(_("相关内容此后又被修改，无法恢复原值。"))

    roll.apply(answer, read_given_text(answer))
    answer.save()


def restore_cell(
    *, stop: Stop, question: RoundQuestion, before: CellSnapshot, after: CellSnapshot, by: Viewer, now: datetime
) -> list[str]:
    """Take back the edit between two snapshots of a cell, or raise `Refusal`; return the remarks to show."""
    with transaction.atomic():
        stop = lock_stop(stop, by)
        require_editable_cell(stop, question)
        if before.get("column") != _serialize_column(question):  # the earlier value may not fit it any more
            raise Changed(_("相关内容此后又被修改，无法恢复原值。"))

        answers = _list_answers_in_force(stop, question)
        if _list_states(_serialize_rows(answers)) != _list_states(after["answers"]):
            raise Changed(_("相关内容此后又被修改，无法恢复原值。"))

        # An edit that empties a row deletes its attempt. One that a worker has withdrawn since must stay withdrawn.
        _save_rows([row for row in before["attempts"] if row["pk"] not in _list_keys(after["attempts"])])
        visits_by_attempt = dict(Attempt.objects.filter(stop=stop).values_list("pk", "visit"))
        if any(row["fields"]["attempt"] not in visits_by_attempt for row in before["answers"]):
            raise Changed(_("相关内容此后又被修改，无法恢复原值。"))

        new_answers = answers.exclude(pk__in=_list_keys(before["answers"]))
        earlier_reports = [row["fields"]["report_number"] for row in before["answers"]]
        remarks = describe_kept_reports(new_answers.exclude(report_number__in=earlier_reports))

        roll = find_roll_field(stop, question.key, by, now)
        if roll:
            remarks += [roll.undo(answer) for answer in new_answers.filter(state=Answer.State.APPLIED)]
            new_answers.delete()
        else:
            new_answers.update(replaced=True)  # they still know their reports, so that none is registered twice

        removed_rows = [row for row in before["answers"] if row["pk"] not in _list_keys(after["answers"])]
        _save_rows(removed_rows)
        if roll:
            for answer in answers.filter(pk__in=_list_keys(removed_rows), state=Answer.State.APPLIED):
                _apply_again(roll, answer)

        delete_emptied_table_attempts(stop)
        refresh_stops([stop.pk], now, set(visits_by_attempt.values()))
    return remarks
