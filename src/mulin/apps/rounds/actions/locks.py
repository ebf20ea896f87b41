"""Locking tables and their rows for whoever may change them, inside the caller's transaction."""

from __future__ import annotations

from collections.abc import Iterable
from uuid import UUID

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import TABLE_PERMISSION, Row, Table
from mulin.apps.rounds.queries.rows import RELATED, find_kept_row
from mulin.apps.rounds.rules.progress import require_running
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.places.permission import require_permission_at
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import require


def lock_table(table: Table, viewer: Viewer) -> Table:
    """Lock and reload a table."""
    require_permission_at(viewer, TABLE_PERMISSION, table.place_path)
    return lock_row_or_404(Table, pk=table.pk)


def lock_running_table(table: Table, viewer: Viewer) -> Table:
    """Lock and reload a table, refusing one that has ended."""
    locked_table = lock_table(table, viewer)
    require_running(locked_table)
    return locked_table


def lock_row_ids(rows: QuerySet[Row]) -> list[int]:
    """Lock rows in a fixed order, and return their keys."""
    return list(rows.order_by("pk").select_for_update().values_list("pk", flat=True))


def lock_people_at(rows: QuerySet[Row]) -> None:
    """Lock the people of some rows. As in a merge they come before the rows, so that the two cannot deadlock."""
    people = Person.records.filter(pk__in=rows.values("person"))
    kept_people = Person.records.filter(pk__in=people.values("merged_into"))
    list((people | kept_people).order_by("pk").select_for_update(no_key=True).values_list("pk"))


def load_locked_rows(row_ids: Iterable[int], *joins: str) -> list[Row]:
    """Lock rows and only then read them, since their table's columns may change during the wait."""
    locked_ids = lock_row_ids(Row.objects.filter(pk__in=list(row_ids)))
    rows = list(Row.objects.filter(pk__in=locked_ids).select_related("table", *joins))

    tables = {row.table_id: row.table for row in rows}
    for row in rows:
        row.table = tables[row.table_id]  # so that its columns are parsed once
    return rows


def lock_rows(row_uuids: Iterable[UUID], viewer: Viewer) -> dict[UUID, Row]:
    """Lock rows with their people, and return the row to write to for each uuid that still has one.

    When two records of one person are merged, one of them is kept. If both had a row in the table, the uuid of the
    other's row leads to that of the kept record.
    """
    rows = Row.objects.filter(uuid__in=list(row_uuids))
    lock_people_at(rows)
    kept_ids = {row.uuid: find_kept_row(row).pk for row in rows.select_related("person")}
    locked_rows = {row.pk: row for row in load_locked_rows(kept_ids.values(), *RELATED)}

    for row in locked_rows.values():
        require_permission_at(viewer, TABLE_PERMISSION, row.table.place_path)
    return {uuid: locked_rows[pk] for uuid, pk in kept_ids.items() if pk in locked_rows}


def lock_table_rows(rows: Iterable[Row], by: Viewer) -> dict[UUID, Row]:
    """Lock and reload rows at which the viewer may record answers."""
    uuids = {row.uuid for row in rows}
    locked_rows = lock_rows(uuids, by)
    require(len(locked_rows) == len(uuids), _("该行已删除。"))
    return locked_rows


def lock_row(row: Row, by: Viewer) -> Row:
    """Lock and reload one such row."""
    return lock_table_rows([row], by)[row.uuid]
