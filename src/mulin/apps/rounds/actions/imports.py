"""Storing an imported sheet as a new table, or as changes to one.

An import is no visit: it writes no contact and nothing to the roll, and its options set off nothing.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from uuid import uuid4

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.corrections import delete_emptied_table_attempts
from mulin.apps.rounds.actions.locks import lock_running_table, lock_stop_ids, lock_table
from mulin.apps.rounds.actions.projection import refresh_stops
from mulin.apps.rounds.actions.rounds import RoundTerms, build_stop, create_rounds, require_room
from mulin.apps.rounds.models import ROUND_PERMISSION, Answer, Attempt, Channel, Round, Stop
from mulin.apps.rounds.queries.cells import NO_ROWS
from mulin.apps.rounds.queries.import_plan import CellChange, RowChange
from mulin.apps.rounds.queries.stops import GONE_HOUSEHOLD, LISTED
from mulin.apps.rounds.queries.targets import TargetList
from mulin.apps.rounds.queries.update_plan import find_last_update_time, get_target_key, load_cell_values
from mulin.apps.rounds.rules.column_types import compute_number
from mulin.apps.rounds.rules.consequences import Consequence
from mulin.apps.rounds.rules.progress import require_running
from mulin.apps.rounds.rules.questions import RoundQuestion, dump_questions, validate_questions
from mulin.core.db.bulk_insert import insert_rows
from mulin.core.gate import Viewer
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import require

_BATCH_ROWS = 500
_CELL_FIELDS = ("uuid", "attempt", "shown_in", "question", "value", "number", "person")


def _insert_answers(rows_by_attempt: Mapping[Attempt, RowChange], keys: set[str], now: datetime) -> None:
    cells = (
        (uuid4().hex, attempt.pk, attempt.stop_id, question.key, value, compute_number(question, value), person_id)
        for attempt, row in rows_by_attempt.items()
        for question, value, person_id, _was in row.cells
        if value and question.key in keys
    )
    insert_rows(Answer(at=now), _CELL_FIELDS, cells)


def _select_changed_answers(rows: Sequence[RowChange], is_wanted: Callable[[CellChange], bool]) -> QuerySet[Answer]:
    """Return the answers of some of the filled cells that these rows change."""
    stop_ids_by_key: dict[str, list[int | None]] = {}
    for row in rows:
        for cell in row.cells:
            if cell.was and is_wanted(cell):
                stop_ids_by_key.setdefault(cell.question.key, []).append(row.stop_id)

    is_changed = NO_ROWS
    for key, stop_ids in stop_ids_by_key.items():
        is_changed |= Q(attempt__stop__in=stop_ids, question=key)
    return Answer.objects.filter(is_changed)


def _withdraws_value(cell: CellChange) -> bool:
    """Return whether a cell's old value must go. Any other stays beneath the new one, and is back after an undo."""
    return not cell.value or Consequence.RECEIPT in cell.question.list_consequences(cell.was)


def _build_attempt(stop_id: int, by: Viewer, now: datetime) -> Attempt:
    uuid = uuid4()
    return Attempt(
        uuid=uuid,
        stop_id=stop_id,
        visit=uuid,
        at=now,
        channel=Channel.NOTED,
        outcome=Attempt.Outcome.REACHED,
        recorded_by=by.ref,
        from_table=True,
    )


def _create_stops(round_: Round, rows: Sequence[RowChange], now: datetime) -> list[Stop]:
    # By `changed_at`, `undo_update` knows the rows that an update has added.
    stops = [build_stop(round_, row.target, changed_at=now) for row in rows if row.stop_id is None]
    return Stop.objects.bulk_create(stops)


def _write_batch(round_: Round, rows: Sequence[RowChange], by: Viewer, now: datetime) -> list[Attempt]:
    new_stops = iter(_create_stops(round_, rows, now))
    stop_ids = [row.stop_id or next(new_stops).pk for row in rows]
    _select_changed_answers(rows, _withdraws_value).update(replaced=True, shown_in=None)

    filled_rows = {pk: row for pk, row in zip(stop_ids, rows, strict=True) if any(cell.value for cell in row.cells)}
    attempts = Attempt.objects.bulk_create(_build_attempt(stop_id, by, now) for stop_id in filled_rows)
    for row in rows:
        if row.stop_id and row.stop_id not in filled_rows:
            delete_emptied_table_attempts(Stop(pk=row.stop_id))

    # Most cells have no say in a row's state. They go in afterwards, so that the projection need not load them.
    keys = {question.key for question in round_.questions}
    deciding_keys = {question.key for question in round_.questions if question.consequences or not question.optional}
    rows_by_attempt = dict(zip(attempts, filled_rows.values(), strict=True))
    _insert_answers(rows_by_attempt, deciding_keys, now)
    refresh_stops(stop_ids, now)
    _select_changed_answers(rows, lambda cell: cell.question.key not in deciding_keys).update(shown_in=None)
    _insert_answers(rows_by_attempt, keys - deciding_keys, now)
    return attempts


def _write_rows(round_: Round, rows: Sequence[RowChange], by: Viewer, now: datetime) -> list[Attempt]:
    attempts = []
    for start in range(0, len(rows), _BATCH_ROWS):
        attempts += _write_batch(round_, rows[start : start + _BATCH_ROWS], by, now)
    return attempts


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

    with transaction.atomic():
        if earlier_uuid := idempotency.claim_form_token(key, now=now):
            return lock_row_or_404(Round, uuid=earlier_uuid)

        targets = TargetList(target_kind, [], communities=[community_path])
        terms = replace(terms, way=Round.Way.NONE)
        [round_] = create_rounds(kind=Round.Kind.TABLE, terms=terms, targets=targets, by=by, now=now)
        _write_rows(round_, rows, by, now)
        idempotency.store_form_token_result(key, str(round_.uuid))
    return round_


def _require_unchanged_rows(round_: Round, rows: Sequence[RowChange]) -> None:
    """Lock a table's rows, and refuse changes that were computed before somebody else's."""
    stops = {stop.pk: stop for stop in round_.stops.order_by("pk").select_for_update()}
    stored_keys = set(map(get_target_key, round_.stops.exclude(GONE_HOUSEHOLD)))
    values = load_cell_values(round_)

    changed = _("本表刚被他人修改，请更新预览后再保存。")
    for row in rows:
        if row.stop_id is not None:
            are_cells_same = all(values[row.stop_id].get(cell.question.key, "") == cell.was for cell in row.cells)
            require(row.stop_id in stops and are_cells_same, changed)
        elif row.target.person_id or row.target.path != round_.place_path:
            require(get_target_key(row.target) not in stored_keys, changed)

    kept_count = round_.stops.filter(LISTED).count()
    require_room(kept_count + sum(row.stop_id is None for row in rows))


def update_table(
    *,
    round_: Round,
    questions: Sequence[RoundQuestion],
    rows: Sequence[RowChange],
    by: Viewer,
    now: datetime,
    key: str = "",
) -> list[Attempt]:
    """Add `questions` to a table, and write rows that were computed from `round_` as it was loaded."""
    with transaction.atomic():
        locked_round = lock_table(round_, by)
        if idempotency.claim_form_token(key, now=now) is not None:
            return []

        require_running(locked_round)
        require(locked_round.stored_questions == round_.stored_questions, _("本表刚被他人修改，请更新预览后再保存。"))
        _require_unchanged_rows(locked_round, rows)

        if questions:
            all_questions = [*round_.questions, *questions]
            validate_questions(all_questions, of_residents=round_.visits_residents)
            locked_round.stored_questions = dump_questions(all_questions)
            locked_round.save(update_fields=["stored_questions"])
        return _write_rows(locked_round, rows, by, now)


def undo_update(*, round_: Round, updated_at: datetime, by: Viewer, now: datetime) -> None:
    """Take back the cells and rows that a table's last update wrote; what was entered since stays."""
    with transaction.atomic():
        locked_round = lock_running_table(round_, by)
        require(find_last_update_time(locked_round) == updated_at, _("该记录已被处理，请刷新页面。"))

        attempts = Attempt.objects.filter(Attempt.IMPORTED, stop__round=locked_round, at=updated_at)
        stops = locked_round.stops.filter(Q(pk__in=attempts.values("stop")) | Q(changed_at=updated_at))
        stop_ids = lock_stop_ids(stops)
        for start in range(0, len(stop_ids), _BATCH_ROWS):
            batch = stop_ids[start : start + _BATCH_ROWS]
            attempts.filter(stop__in=batch).delete()
            refresh_stops(batch, now)

        locked_round.stops.filter(changed_at=updated_at, change="", attempts=None, replies=None, hand_out=None).delete()
