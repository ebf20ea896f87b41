"""Undoing an import row by row; rows that cannot be reverted stay and are reported with a reason.

Changed rows get their old values back first; then created rows are removed, newest first. Each `undo_next_batch`
is small and safe to interrupt: a reverted row is removed from the import's record.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from datetime import datetime
from itertools import groupby
from typing import Any, NamedTuple

from django.apps import apps
from django.db import transaction
from django.db.models import Model
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.imports.journal import Values, compute_row_checksum, list_tracked_columns, to_json_value
from mulin.core.imports.models import Changed, Import, Made
from mulin.core.imports.undo.handlers import describe_row_in_use, get_undo_handler
from mulin.core.people.models import Person
from mulin.core.records import vacuum
from mulin.core.refusals import Refusal

CHUNK = 500
MAX_REASON_LENGTH = 200
UNDOABLE_STATES = (Import.State.DONE, Import.State.PARTLY)
# columns that say one thing: when one of them was changed since, none goes back
LINKED_COLUMNS = (
    {"name", "name_key"},
    {"birth_year", "birth_date"},
    {"place_id", "place_path", "household_id"},
    {"lat_e7", "lon_e7", "shape"},
)


class UnrevertedRow(NamedTuple):
    """A row that an undo could not revert, and the reason."""

    who: str
    why: str


def begin_import_undo(source: Import, *, by: Viewer, now: datetime) -> bool:
    """Mark an import as being undone; return False if that has already begun or finished."""
    if by.ref != SYSTEM.ref:
        gate.require_permission(by, "undo", source)
    with transaction.atomic():
        row = Import.objects.select_for_update().get(pk=source.pk)
        if row.state == Import.State.WRITING:
            raise Refusal(_("该名单正在导入，请在完成后撤销。"))
        if row.state not in UNDOABLE_STATES:
            return False
        row.state = Import.State.UNDOING
        row.undone_by = by.ref
        row.undone_at = now
        row.save(update_fields=["state", "undone_by", "undone_at"])
        row.made.update(tried=False)
        row.changes.update(why="")
    return True


def undo_next_batch(source: Import, *, by: Viewer, now: datetime) -> bool:
    """Revert the next batch of an import's rows; when none is left, set the final state and return False."""
    with transaction.atomic():
        row = Import.objects.select_for_update().get(pk=source.pk)
        if row.state != Import.State.UNDOING:
            return False
        changes = list(row.changes.filter(why="").order_by("-pk")[:CHUNK])
        if changes:
            _revert_changed_rows(changes, by, now)
            return True
        made = row.made.filter(tried=False).order_by("-pk").first()
        if made is not None:
            _remove_batch_of_imported_rows(made, by, now)
            return True
        left = row.made.exists() or row.changes.exists()
        row.state = Import.State.PARTLY if left else Import.State.UNDONE
        row.save(update_fields=["state"])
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
    for label, some in groupby(changes, key=lambda one: one.model):
        mine = list(some)
        model = apps.get_model(label)
        rows = model._base_manager.select_for_update().in_bulk([one.key for one in mine])  # noqa: SLF001
        for one in mine:
            row = rows.get(one.key)
            why = _revert_changed_row(row, one, by, now) if row is not None else ""
            if why:
                one.why = why[:MAX_REASON_LENGTH]
                one.save(update_fields=["why"])
            else:
                one.delete()


def _revert_changed_row(row: Model, one: Changed, by: Viewer, now: datetime) -> str:
    """Restore a row's old values where the imported ones still stand; return the reason if any remain."""
    old = json.loads(one.old)
    new = json.loads(one.new)
    # A column that somebody changed after the import keeps its newer value.
    since = {name for name in new if to_json_value(getattr(row, name)) != new[name]}
    for group in LINKED_COLUMNS:
        since |= group & new.keys() if group & since else set()
    back: Values = {
        name: row._meta.get_field(name).to_python(old[name])  # type: ignore[union-attr]  # noqa: SLF001
        for name in old
        if name not in since
    }
    try:
        if back:
            with transaction.atomic():
                get_undo_handler(one.model).restore(row, back, by, now)
    except Http404:
        return _("您没有此处的登记权限")
    except Refusal as refusal:
        return str(refusal)
    return _("导入后已被修改") if since else ""


def _remove_batch_of_imported_rows(made: Made, by: Viewer, now: datetime) -> None:
    listed: dict[int, list[str]] = {int(key): said for key, said in json.loads(made.rows).items()}
    model = apps.get_model(made.model)
    rows = model._base_manager.in_bulk(list(listed))  # noqa: SLF001
    stay = {} if get_undo_handler(made.model).checks_itself else _find_rows_edited_since_import(rows, listed)
    free = [row for key, row in rows.items() if key not in stay]
    stay |= _remove_permitted_rows(made.model, free, by, now)
    if (made.model, made.source.kind) == DOORS_OF_RESIDENT_IMPORT:
        stay = {key: why for key, why in stay.items() if rows[key].kind != "door"}
    if not stay:
        made.delete()
        return
    made.rows = json.dumps(
        {key: [listed[key][0], why[:MAX_REASON_LENGTH]] for key, why in stay.items()}, ensure_ascii=False
    )
    made.tried = True
    made.save(update_fields=["rows", "tried"])


DOORS_OF_RESIDENT_IMPORT = (
    "places.Place",
    "people",
)  # made on the way for residents; a resident who stays keeps the door


def _find_rows_edited_since_import(rows: dict[int, Any], listed: dict[int, list[str]]) -> dict[int, str]:
    """Return the created rows that somebody has changed since the import, each with a message."""
    return {key: _("导入后已被修改") for key, row in rows.items() if listed[key][0] not in _list_row_checksums(row)}


# The columns that the check of a person covered before the roll had more. Such imports can still be undone.
_FIRST_COLUMNS = (
    "name", "name_key", "household_id", "place_id", "place_path", "phone", "birth_year", "source_key", "source_list",
    "added_at", "left_on", "left_noted_at", "merged_into_id",
)  # fmt: skip


def _list_row_checksums(row: Model) -> Iterator[str]:
    names = list_tracked_columns(type(row))
    yield compute_row_checksum(getattr(row, name) for name in names)
    if isinstance(row, Person) and not (row.hukou_kind and row.hukou_area):
        # Rural or urban was a value of `hukou_kind` before it had a column of its own.
        values = {name: getattr(row, name) for name in names if name != "hukou_area"}
        yield compute_row_checksum((values | {"hukou_kind": row.hukou_kind or row.hukou_area}).values())
    if isinstance(row, Person) and not any(getattr(row, name) for name in names if name not in _FIRST_COLUMNS):
        yield compute_row_checksum(getattr(row, name) for name in _FIRST_COLUMNS)


def _remove_permitted_rows(label: str, rows: list[Any], by: Viewer, now: datetime) -> dict[int, str]:
    """Remove rows, halving the batch to isolate those the user may not remove; return the rows that stay."""
    if not rows:
        return {}
    try:
        with transaction.atomic():
            stay = get_undo_handler(label).remove(rows, by, now)
    except Http404:
        if len(rows) == 1:
            return {rows[0].pk: _("您没有此处的登记权限")}
        half = len(rows) // 2
        return _remove_permitted_rows(label, rows[:half], by, now) | _remove_permitted_rows(label, rows[half:], by, now)
    return {key: describe_row_in_use(why) for key, why in stay.items()}


def list_unreverted_rows(source: Import, most: int = 100) -> Iterator[UnrevertedRow]:
    """Yield the rows that an undo could not revert, under their current names, with the reasons."""
    found: dict[str, dict[int, str]] = {}
    for made in source.made.filter(tried=True).order_by("pk")[:most]:
        found.setdefault(made.model, {}).update({int(key): why for key, (_check, why) in json.loads(made.rows).items()})
    for one in source.changes.exclude(why="").order_by("pk")[:most]:
        found.setdefault(one.model, {})[one.key] = one.why
    left = most
    for label, whys in found.items():
        keys = list(whys)[:left]
        left -= len(keys)
        for key, row in apps.get_model(label)._base_manager.in_bulk(keys).items():  # noqa: SLF001
            yield UnrevertedRow(str(getattr(row, "person", None) or getattr(row, "login", row)), whys[key])
