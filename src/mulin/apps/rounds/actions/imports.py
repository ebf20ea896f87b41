"""Storing an imported sheet as a new table, or as changes to one.

An import is no visit: it writes no contact and nothing to the roll, and its options set off nothing.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any
from uuid import uuid4

from django.db import connection, transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.corrections import delete_emptied_table_attempts
from mulin.apps.rounds.actions.doubts import flag_doubtful_answers, flag_doubtful_wording
from mulin.apps.rounds.actions.projection import refresh_stops
from mulin.apps.rounds.actions.rounds import RoundTerms, build_stop, create_rounds, require_room
from mulin.apps.rounds.models import ROUND_PERMISSION, Answer, Attempt, Channel, Round, Stop
from mulin.apps.rounds.queries.import_plan import RowChange
from mulin.apps.rounds.queries.targets import TargetList
from mulin.apps.rounds.queries.update_plan import get_target_key, load_cell_values
from mulin.apps.rounds.rules.column_types import compute_number
from mulin.apps.rounds.rules.progress import require_running
from mulin.apps.rounds.rules.questions import RoundQuestion, dump_questions, validate_questions
from mulin.core.gate import Viewer
from mulin.core.people.rules.forbidden_topics import find_topic_sign
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import require

_BATCH_ROWS = 500
_CELL_COLUMNS = ("uuid", "attempt_id", "shown_in_id", "question", "value", "number", "person_id")


def _insert_answers(rows_by_attempt: Mapping[Attempt, RowChange], keys: set[str], now: datetime) -> None:
    """Insert some columns' cells. `bulk_create` would keep SQLite's other writers waiting several times as long."""
    blank_answer = Answer(at=now)
    common_values = {
        field.column: field.get_db_prep_save(getattr(blank_answer, field.attname), connection)
        for field in Answer._meta.fields
        if not field.primary_key and field.column not in _CELL_COLUMNS
    }

    def iter_values() -> Iterator[tuple[Any, ...]]:
        for attempt, row in rows_by_attempt.items():
            for question, value, person_id, _was in row.cells:
                if value and question.key in keys:
                    cell_values = (question.key, value, compute_number(question, value), person_id)
                    yield (uuid4().hex, attempt.pk, attempt.stop_id, *cell_values, *common_values.values())

    columns = [f'"{column}"' for column in (*_CELL_COLUMNS, *common_values)]
    placeholders = ", ".join(["%s"] * len(columns))
    statement = f"INSERT INTO {Answer._meta.db_table} ({', '.join(columns)}) VALUES ({placeholders})"  # noqa: S608
    with connection.cursor() as cursor:
        cursor.executemany(statement, list(iter_values()))


def _replace_answers(rows: Sequence[RowChange]) -> None:
    """Keep the overwritten values as their rows' history."""
    stop_ids_by_key: dict[str, list[int | None]] = {}
    for row in rows:
        for cell in row.cells:
            if cell.was:
                stop_ids_by_key.setdefault(cell.question.key, []).append(row.stop_id)

    for key, stop_ids in stop_ids_by_key.items():
        Answer.objects.filter(attempt__stop__in=stop_ids, question=key).update(replaced=True, shown_in=None)


def _find_doubtful_values(rows: Sequence[RowChange]) -> set[str]:
    values = {cell.value for row in rows for cell in row.cells}
    return {value for value in values if not value.isascii() and find_topic_sign(value)}


def _write_batch(round_: Round, rows: Sequence[RowChange], by: Viewer, now: datetime) -> list[Attempt]:
    new_stops = iter(Stop.objects.bulk_create(build_stop(round_, row.target) for row in rows if row.stop_id is None))
    stop_ids = [row.stop_id or next(new_stops).pk for row in rows]
    _replace_answers(rows)

    filled_rows = {pk: row for pk, row in zip(stop_ids, rows, strict=True) if any(cell.value for cell in row.cells)}
    attempts = Attempt.objects.bulk_create(
        Attempt(
            stop_id=stop_id,
            visit=uuid4(),
            at=now,
            channel=Channel.NOTED,
            outcome=Attempt.Outcome.REACHED,
            recorded_by=by.ref,
            from_table=True,
        )
        for stop_id in filled_rows
    )
    for row in rows:
        if row.stop_id and row.stop_id not in filled_rows:
            delete_emptied_table_attempts(Stop(pk=row.stop_id))

    # Most cells have no say in a row's state. They go in afterwards, so that the projection need not load them.
    keys = {question.key for question in round_.questions}
    deciding_keys = {question.key for question in round_.questions if question.consequences or not question.optional}
    rows_by_attempt = dict(zip(attempts, filled_rows.values(), strict=True))
    _insert_answers(rows_by_attempt, deciding_keys, now)
    refresh_stops(stop_ids, now)
    _insert_answers(rows_by_attempt, keys - deciding_keys, now)
    return attempts


def _write_rows(round_: Round, rows: Sequence[RowChange], doubtful_values: set[str], by: Viewer, now: datetime) -> None:
    for start in range(0, len(rows), _BATCH_ROWS):
        batch = rows[start : start + _BATCH_ROWS]
        attempts = _write_batch(round_, batch, by, now)

        values = doubtful_values.intersection(cell.value for row in batch for cell in row.cells)
        flag_doubtful_answers(round_, Answer.objects.filter(attempt__in=attempts, value__in=values), by.ref, now)


def import_table(
    *,
    community_path: str,
    target_kind: str,
    terms: RoundTerms,
    rows: Sequence[RowChange],
    by: Viewer,
    now: datetime,
    key: str = "",
) -> Round:
    """Create a table with these rows in their order. It puts nothing on anybody's walk."""
    require_permission_at(by, ROUND_PERMISSION, community_path)
    require_room(len(rows))
    doubtful_values = _find_doubtful_values(rows)

    with transaction.atomic():
        if earlier_uuid := idempotency.claim_form_token(key, now=now):
            return lock_row_or_404(Round, uuid=earlier_uuid)

        targets = TargetList(target_kind, [], communities=[community_path])
        terms = replace(terms, way=Round.Way.NONE)
        [round_] = create_rounds(kind=Round.Kind.TABLE, terms=terms, targets=targets, by=by, now=now)
        _write_rows(round_, rows, doubtful_values, by, now)
        idempotency.store_form_token_result(key, str(round_.uuid))
    return round_


def _require_unchanged_rows(round_: Round, rows: Sequence[RowChange]) -> None:
    """Lock a table's rows, and refuse changes that were computed before somebody else's."""
    stops = {stop.pk: stop for stop in round_.stops.order_by("pk").select_for_update()}
    stored_keys = set(map(get_target_key, stops.values()))
    values = load_cell_values(round_)

    changed = _("本表刚被他人修改，请更新预览后再保存。")
    for row in rows:
        if row.stop_id is not None:
            are_cells_same = all(values[row.stop_id].get(cell.question.key, "") == cell.was for cell in row.cells)
            require(row.stop_id in stops and are_cells_same, changed)
        elif row.target.person_id or row.target.path != round_.place_path:
            require(get_target_key(row.target) not in stored_keys, changed)

    kept_count = sum(stop.deleted_at is None for stop in stops.values())
    require_room(kept_count + sum(row.stop_id is None for row in rows))


def update_table(
    *,
    round_: Round,
    questions: Sequence[RoundQuestion],
    rows: Sequence[RowChange],
    by: Viewer,
    now: datetime,
    key: str = "",
) -> None:
    """Add `questions` to a table, and write rows that were computed from `round_` as it was loaded."""
    require_permission_at(by, ROUND_PERMISSION, round_.place_path)
    doubtful_values = _find_doubtful_values(rows)

    with transaction.atomic():
        locked_round = lock_row_or_404(Round, pk=round_.pk)
        if idempotency.claim_form_token(key, now=now) is not None:
            return

        require_running(locked_round)
        require(locked_round.stored_questions == round_.stored_questions, _("本表刚被他人修改，请更新预览后再保存。"))
        _require_unchanged_rows(locked_round, rows)

        if questions:
            all_questions = [*round_.questions, *questions]
            validate_questions(all_questions)
            locked_round.stored_questions = dump_questions(all_questions)
            locked_round.save(update_fields=["stored_questions"])
            flag_doubtful_wording(locked_round, by.ref, now)
        _write_rows(locked_round, rows, doubtful_values, by, now)
