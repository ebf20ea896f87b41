"""Undoing an import row by row; rows that cannot be reverted stay and are reported with a reason.

Changed rows get their old values back first; then created rows are removed, newest first. Each `undo_next_batch`
is small and safe to interrupt: a reverted row is removed from the import's record.

An import's `changes` are the rows it changed; `why` says why one could not be reverted, and is empty until it is tried.
Its `made` are batches of the rows it created; a batch that is `tried` holds only the rows that could not be removed.
What it changed in residents' records and flats is in the roll's journal, whose lines are among the rows it created.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from datetime import datetime
from itertools import groupby
from typing import Any, NamedTuple

from django.db import transaction
from django.db.models import Model
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.db.labels import get_model_by_stored_label
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.imports.journal import Values, compute_row_checksum, list_tracked_columns, to_json_value
from mulin.core.imports.models import Changed, Import, Made
from mulin.core.imports.undo.handlers import describe_row_in_use, get_undo_handler
from mulin.core.imports.undo.undo_values import get_undo_period_days
from mulin.core.people.models import Person
from mulin.core.records import vacuum
from mulin.core.refusals import Refusal

CHUNK = 500
MAX_REASON_LENGTH = 200
UNDOABLE_STATES = (Import.State.DONE, Import.State.PARTLY)
# Columns that belong together: if one was edited after the import, none of them is restored.
LINKED_COLUMNS = (
    {"name", "name_key"},
    {"place_id", "place_path"},
    {"lat_e7", "lon_e7", "shape"},
)


class UnrevertedRow(NamedTuple):
    """A row that an undo could not revert, and the reason."""

    who: str
    why: str


def has_rows_to_revert(source: Import) -> bool:
    """Return whether an import's record still holds rows that it created or changed."""
    return source.made.exists() or source.changes.exists()


def require_undo_period_running(source: Import, now: datetime) -> None:
    """Refuse to undo an import once retention has deleted the record of what it wrote."""
    wrote_rows = source.new or source.changed
    if wrote_rows and not has_rows_to_revert(source):
        raise Refusal(_("已超过 %(days)s 天，无法撤销。") % {"days": get_undo_period_days(now)})


def begin_import_undo(source: Import, *, by: Viewer, now: datetime) -> bool:
    """Mark an import as being undone; return False if that has already begun or finished."""
    if by.ref != SYSTEM.ref:
        gate.require_permission(by, "undo", source)

    with transaction.atomic():
        locked_import = Import.objects.select_for_update().get(pk=source.pk)
        if locked_import.state == Import.State.WRITING:
            raise Refusal(_("该名单正在导入，请在完成后撤销。"))
        if locked_import.state not in UNDOABLE_STATES:
            return False

        require_undo_period_running(locked_import, now)

        locked_import.layouts.all().delete()  # its choices may be why it is undone
        locked_import.state = Import.State.UNDOING
        locked_import.undone_by = by.ref
        locked_import.undone_at = now
        locked_import.save(update_fields=["state", "undone_by", "undone_at"])
        # Try again whatever an earlier undo had to leave.
        locked_import.made.update(tried=False)
        locked_import.changes.update(why="")

    return True


def undo_next_batch(source: Import, *, by: Viewer, now: datetime) -> bool:
    """Revert the next batch of an import's rows; when none is left, set the final state and return False."""
    with transaction.atomic():
        locked_import = Import.objects.select_for_update().get(pk=source.pk)
        if locked_import.state != Import.State.UNDOING:
            return False

        changes = list(locked_import.changes.filter(why="").order_by("-pk")[:CHUNK])
        if changes:
            _revert_changed_rows(changes, by, now)
            return True

        created_batch = locked_import.made.filter(tried=False).order_by("-pk").first()
        if created_batch is not None:
            _remove_batch_of_imported_rows(created_batch, by, now)
            return True

        locked_import.state = Import.State.PARTLY if has_rows_to_revert(locked_import) else Import.State.UNDONE
        locked_import.save(update_fields=["state"])
        vacuum.optimize_fts_tables()
        transaction.on_commit(vacuum.checkpoint_database_wal, robust=True)

    return False


def undo_whole_import(source: Import, *, by: Viewer, now: datetime) -> Import:
    """Undo an import completely, without a background job."""
    if begin_import_undo(source, by=by, now=now):
        while undo_next_batch(source, by=by, now=now):
            pass
    source.refresh_from_db()
    return source


def _revert_changed_rows(changes: Sequence[Changed], by: Viewer, now: datetime) -> None:
    for label, group in groupby(changes, key=lambda change: change.model):
        model_changes = list(group)
        model = get_model_by_stored_label(label)
        rows = model._base_manager.select_for_update().in_bulk([change.key for change in model_changes])
        for change in model_changes:
            row = rows.get(change.key)
            # With no reason the change is settled: its row was reverted, or no longer exists.
            reason = _revert_changed_row(row, change, by, now) if row is not None else ""
            if reason:
                change.why = reason[:MAX_REASON_LENGTH]
                change.save(update_fields=["why"])
            else:
                change.delete()


def _revert_changed_row(row: Model, change: Changed, by: Viewer, now: datetime) -> str:
    """Restore a row's old values where the imported ones still stand; return the reason if any remain."""
    old = json.loads(change.old)
    new = json.loads(change.new)
    # A column that somebody changed after the import keeps its newer value.
    edited_columns = {name for name in new if to_json_value(getattr(row, name)) != new[name]}
    for linked_columns in LINKED_COLUMNS:
        if linked_columns & edited_columns:
            edited_columns |= linked_columns & new.keys()

    old_values: Values = {
        name: row._meta.get_field(name).to_python(old[name])  # type: ignore[union-attr]
        for name in old
        if name not in edited_columns
    }
    try:
        if old_values:
            with transaction.atomic():
                get_undo_handler(row._meta.label).restore(row, old_values, by, now)
    except Http404:
        return _("您没有此处的登记权限")
    except Refusal as refusal:
        return str(refusal)

    return _("导入后已被修改") if edited_columns else ""


def _remove_batch_of_imported_rows(batch: Made, by: Viewer, now: datetime) -> None:
    # By key, a row's checksum and the reason why it could not be removed.
    recorded_rows = json.loads(batch.rows)
    checksums_by_pk: dict[int, str] = {int(pk): checksum for pk, (checksum, _reason) in recorded_rows.items()}
    model = get_model_by_stored_label(batch.model)
    rows: dict[int, Any] = model._base_manager.in_bulk(list(checksums_by_pk))

    handler = get_undo_handler(model._meta.label)
    reasons_by_pk: dict[int, str] = {}
    if not handler.checks_itself:  # such a handler decides about edited rows by itself
        reasons_by_pk = _find_rows_edited_since_import(rows, checksums_by_pk)
    removable_rows = [row for pk, row in rows.items() if pk not in reasons_by_pk]
    reasons_by_pk |= _remove_permitted_rows(model._meta.label, removable_rows, by, now)
    if (batch.model, batch.source.kind) == DOORS_OF_RESIDENT_IMPORT:
        # A door that has to stay is not reported: it belongs to a resident who stays.
        reasons_by_pk = {pk: reason for pk, reason in reasons_by_pk.items() if rows[pk].kind != "door"}

    if not reasons_by_pk:
        batch.delete()
        return

    if handler.keep:
        handler.keep([rows[pk] for pk in reasons_by_pk], by, now)

    remaining_rows = {pk: [checksums_by_pk[pk], reason[:MAX_REASON_LENGTH]] for pk, reason in reasons_by_pk.items()}
    batch.rows = json.dumps(remaining_rows, ensure_ascii=False)
    batch.tried = True
    batch.save(update_fields=["rows", "tried"])


# The model and type of import for doors created along with residents; a resident who stays keeps the door.
DOORS_OF_RESIDENT_IMPORT = ("places.Place", "people")


def _find_rows_edited_since_import(rows: dict[int, Any], checksums_by_pk: dict[int, str]) -> dict[int, str]:
    """Return the created rows that somebody has changed since the import, each with a message."""
    return {pk: _("导入后已被修改") for pk, row in rows.items() if checksums_by_pk[pk] not in _list_row_checksums(row)}


# The columns that a person's checksum covered in the first layout of `Person`.
_FIRST_COLUMNS = (
    "name", "name_key", "household_id", "place_id", "place_path", "phone", "birth_year", "source_key", "source_list",
    "added_at", "left_on", "left_noted_at", "merged_into_id",
)  # fmt: skip


def _list_row_checksums(row: Model) -> Iterator[str]:
    """Yield a row's checksum, and for a person also those that earlier releases would have computed.

    An import stores each row's checksum over the columns that exist at the time. `Person` has had two earlier
    layouts, and imports made under them can still be undone. An earlier layout is tried only if it can hold all of the
    person's current values; otherwise an edit to a newer column would go unnoticed.
    """
    names = list_tracked_columns(type(row))
    yield compute_row_checksum(getattr(row, name) for name in names)
    if not isinstance(row, Person):
        return

    # The second layout had no `hukou_area`: its values (rural, urban) were choices of `hukou_kind`. That one column
    # could hold a kind or an area, but not both.
    fits_one_hukou_column = not (row.hukou_kind and row.hukou_area)
    if fits_one_hukou_column:
        values = {name: getattr(row, name) for name in names if name != "hukou_area"}
        values["hukou_kind"] = row.hukou_kind or row.hukou_area
        yield compute_row_checksum(values.values())

    uses_newer_columns = any(getattr(row, name) for name in names if name not in _FIRST_COLUMNS)
    if not uses_newer_columns:
        yield compute_row_checksum(getattr(row, name) for name in _FIRST_COLUMNS)


def _remove_permitted_rows(label: str, rows: list[Any], by: Viewer, now: datetime) -> dict[int, str]:
    """Remove rows, halving the batch to isolate those the user may not remove; return the rows that stay."""
    if not rows:
        return {}

    try:
        with transaction.atomic():
            reasons_by_pk = get_undo_handler(label).remove(rows, by, now)
    except Http404:
        if len(rows) == 1:
            return {rows[0].pk: _("您没有此处的登记权限")}
        half = len(rows) // 2
        return _remove_permitted_rows(label, rows[:half], by, now) | _remove_permitted_rows(label, rows[half:], by, now)

    return {pk: describe_row_in_use(reason) for pk, reason in reasons_by_pk.items()}


def list_unreverted_rows(source: Import, most: int = 100) -> Iterator[UnrevertedRow]:
    """Yield the rows that an undo could not revert, under their current names, with the reasons."""
    reasons_by_model: dict[str, dict[int, str]] = {}
    for batch in source.made.filter(tried=True).order_by("pk")[:most]:
        batch_reasons = {int(pk): reason for pk, (_checksum, reason) in json.loads(batch.rows).items()}
        reasons_by_model.setdefault(batch.model, {}).update(batch_reasons)

    for change in source.changes.exclude(why="").order_by("pk")[:most]:
        reasons_by_model.setdefault(change.model, {})[change.key] = change.why

    remaining_count = most
    listed = set[tuple[Model, str]]()  # a resident may have several changes that stay for one reason
    for label, reasons_by_pk in reasons_by_model.items():
        pks = list(reasons_by_pk)[:remaining_count]
        remaining_count -= len(pks)
        model = get_model_by_stored_label(label)
        relations = {field.name for field in model._meta.get_fields() if field.is_relation}
        rows: Any = model._base_manager.prefetch_related(*relations & {"person", "login"})
        for pk, row in rows.in_bulk(pks).items():
            # A row that belongs to a person or an account is shown under that name.
            subject: Model = getattr(row, "person", None) or getattr(row, "login", row)
            if (subject, reasons_by_pk[pk]) not in listed:
                listed.add((subject, reasons_by_pk[pk]))
                yield UnrevertedRow(str(subject), reasons_by_pk[pk])
