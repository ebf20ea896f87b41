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
from mulin.apps.rounds.actions.locks import lock_row_ids, lock_running_table, lock_table
from mulin.apps.rounds.actions.projection import refresh_rows
from mulin.apps.rounds.actions.tables import TableTerms, build_row, create_tables, require_room
from mulin.apps.rounds.models import TABLE_PERMISSION, Answer, Attempt, Channel, Row, Table
from mulin.apps.rounds.queries.cells import NO_ROWS
from mulin.apps.rounds.queries.import_plan import CellChange, RowChange
from mulin.apps.rounds.queries.rows import GONE_HOUSEHOLD, LISTED
from mulin.apps.rounds.queries.targets import TargetList
from mulin.apps.rounds.queries.update_plan import find_last_update_time, get_target_key, load_cell_values
from mulin.apps.rounds.rules.column_types import compute_number
from mulin.apps.rounds.rules.columns import Column, dump_columns, validate_columns
from mulin.apps.rounds.rules.progress import require_running
from mulin.apps.rounds.secret_cells import seal_cell
from mulin.core.db.bulk_insert import insert_rows
from mulin.core.gate import Viewer
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import require

_BATCH_ROWS = 500
_CELL_FIELDS = ("uuid", "attempt", "shown_in", "column", "value", "sealed", "number", "person")


def _insert_answers(rows_by_attempt: Mapping[Attempt, RowChange], keys: set[str], now: datetime) -> None:
    cells = (
        (
            uuid4().hex,
            attempt.pk,
            attempt.row_id,
            column.key,
            *seal_cell(column, value),
            compute_number(column, value),
            person_id,
        )
        for attempt, row in rows_by_attempt.items()
        for column, value, person_id, _was in row.cells
        if value and column.key in keys
    )
    insert_rows(Answer(at=now), _CELL_FIELDS, cells)


def _select_changed_answers(rows: Sequence[RowChange], is_wanted: Callable[[CellChange], bool]) -> QuerySet[Answer]:
    """Return the answers of some of the filled cells that these rows change."""
    row_ids_by_key: dict[str, list[int | None]] = {}
    for row in rows:
        for cell in row.cells:
            if cell.was and is_wanted(cell):
                row_ids_by_key.setdefault(cell.column.key, []).append(row.row_id)

    is_changed = NO_ROWS
    for key, row_ids in row_ids_by_key.items():
        is_changed |= Q(attempt__row__in=row_ids, column=key)
    return Answer.objects.filter(is_changed)


def _withdraws_value(cell: CellChange) -> bool:
    """Return whether a cell's old value must go. Any other stays beneath the new one, and is back after an undo."""
    return not cell.value


def build_import_attempt(row_id: int, by: Viewer, now: datetime) -> Attempt:
    """Return the unsaved attempt that holds what a file or a former period gave a row."""
    uuid = uuid4()
    return Attempt(
        uuid=uuid,
        row_id=row_id,
        visit=uuid,
        at=now,
        channel=Channel.NOTED,
        outcome=Attempt.Outcome.REACHED,
        recorded_by=by.ref,
        from_table=True,
    )


def _create_rows(table: Table, changes: Sequence[RowChange], now: datetime) -> list[Row]:
    # By `changed_at`, `undo_update` knows the rows that an update has added.
    rows = [build_row(table, change.target, changed_at=now) for change in changes if change.row_id is None]
    return Row.objects.bulk_create(rows)


def _write_batch(table: Table, rows: Sequence[RowChange], by: Viewer, now: datetime) -> list[Attempt]:
    new_rows = iter(_create_rows(table, rows, now))
    row_ids = [row.row_id or next(new_rows).pk for row in rows]
    _select_changed_answers(rows, _withdraws_value).update(replaced=True, shown_in=None)

    filled_rows = {pk: row for pk, row in zip(row_ids, rows, strict=True) if any(cell.value for cell in row.cells)}
    attempts = Attempt.objects.bulk_create(build_import_attempt(row_id, by, now) for row_id in filled_rows)
    for row in rows:
        if row.row_id and row.row_id not in filled_rows:
            delete_emptied_table_attempts(Row(pk=row.row_id))

    # Most cells have no say in a row's state. They go in afterwards, so that the projection need not load them.
    keys = {column.key for column in table.columns}
    deciding_keys = {column.key for column in table.columns if column.consequences}
    rows_by_attempt = dict(zip(attempts, filled_rows.values(), strict=True))
    _insert_answers(rows_by_attempt, deciding_keys, now)
    refresh_rows(row_ids, now)
    _select_changed_answers(rows, lambda cell: cell.column.key not in deciding_keys).update(shown_in=None)
    _insert_answers(rows_by_attempt, keys - deciding_keys, now)
    return attempts


def _write_rows(table: Table, rows: Sequence[RowChange], by: Viewer, now: datetime) -> list[Attempt]:
    attempts = []
    for start in range(0, len(rows), _BATCH_ROWS):
        attempts += _write_batch(table, rows[start : start + _BATCH_ROWS], by, now)
    return attempts


def import_table(
    *,
    community_path: str,
    target_kind: str,
    terms: TableTerms,
    rows: Sequence[RowChange],
    by: Viewer,
    now: datetime,
    key: str = "",
) -> Table:
    """Create a table with these rows in their order. It puts nothing on anybody's walk."""
    require_permission_at(by, TABLE_PERMISSION, community_path)
    require_room(len(rows))

    with transaction.atomic():
        if earlier_uuid := idempotency.claim_form_token(key, now=now):
            return lock_row_or_404(Table, uuid=earlier_uuid)

        targets = TargetList(target_kind, [], communities=[community_path])
        terms = replace(terms, hand_out=None)
        [table] = create_tables(kind=Table.Kind.TABLE, terms=terms, targets=targets, by=by, now=now)
        _write_rows(table, rows, by, now)
        idempotency.store_form_token_result(key, str(table.uuid))
    return table


def _require_unchanged_rows(table: Table, changes: Sequence[RowChange]) -> None:
    """Lock a table's rows, and refuse changes that were computed before somebody else's."""
    rows = {row.pk: row for row in table.rows.order_by("pk").select_for_update()}
    stored_keys = set(map(get_target_key, table.rows.exclude(GONE_HOUSEHOLD)))
    values = load_cell_values(table)

    changed = _("本表刚被他人修改，请更新预览后再保存。")
    for change in changes:
        if change.row_id is not None:
            are_cells_same = all(values[change.row_id].get(cell.column.key, "") == cell.was for cell in change.cells)
            require(change.row_id in rows and are_cells_same, changed)
        elif change.target.person_id or change.target.path != table.place_path:
            require(get_target_key(change.target) not in stored_keys, changed)

    kept_count = table.rows.filter(LISTED).count()
    require_room(kept_count + sum(change.row_id is None for change in changes))


def update_table(
    *,
    table: Table,
    columns: Sequence[Column],
    rows: Sequence[RowChange],
    by: Viewer,
    now: datetime,
    key: str = "",
) -> list[Attempt]:
    """Add `columns` to a table, and write rows that were computed from `table` as it was loaded."""
    with transaction.atomic():
        locked_table = lock_table(table, by)
        if idempotency.claim_form_token(key, now=now) is not None:
            return []

        require_running(locked_table)
        require(locked_table.stored_columns == table.stored_columns, _("本表刚被他人修改，请更新预览后再保存。"))
        _require_unchanged_rows(locked_table, rows)

        if columns:
            all_columns = [*table.columns, *columns]
            validate_columns(all_columns, of_residents=table.visits_residents)
            locked_table.columns = all_columns
            locked_table.stored_columns = dump_columns(all_columns)
            locked_table.save(update_fields=["stored_columns"])
        return _write_rows(locked_table, rows, by, now)


def undo_update(*, table: Table, updated_at: datetime, by: Viewer, now: datetime) -> None:
    """Take back the cells and rows that a table's last update wrote; what was entered since stays."""
    with transaction.atomic():
        locked_table = lock_running_table(table, by)
        require(find_last_update_time(locked_table) == updated_at, _("该记录已被处理，请刷新页面。"))

        attempts = Attempt.objects.filter(Attempt.IMPORTED, row__table=locked_table, at=updated_at)
        rows = locked_table.rows.filter(Q(pk__in=attempts.values("row")) | Q(changed_at=updated_at))
        row_ids = lock_row_ids(rows)
        for start in range(0, len(row_ids), _BATCH_ROWS):
            batch = row_ids[start : start + _BATCH_ROWS]
            attempts.filter(row__in=batch).delete()
            refresh_rows(batch, now)

        locked_table.rows.filter(
            changed_at=updated_at, change="", attempts=None, replies=None, asked_since=None
        ).delete()
