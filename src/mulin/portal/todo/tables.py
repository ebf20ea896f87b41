"""What the to-do page (待办) shows of tables (登记表): how far they are, and those to which rows are added daily."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from django.db.models import Count, Max, Q, QuerySet

from mulin.apps.rounds.models import TABLE_PERMISSION, Row, Table
from mulin.apps.rounds.policies import RESULTS
from mulin.apps.rounds.queries.periods import select_latest_periods
from mulin.apps.rounds.queries.rows import COUNTED, HANDED_OUT, SETTLED, STILL_HERE
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.practices.state import get_feature_switches
from mulin.core.records.kept_sql import ViewerStatements, fetch_rows
from mulin.portal.todo.rows import TaskItem

MOST_LISTED_TABLES = 3


def add_progress_to_tasks(items: Sequence[TaskItem], viewer: Viewer, now: datetime) -> None:
    """Add to each task about a table how many of its handed-out rows are done."""
    items_by_table = {}
    for item in items:
        if item.task.kind.name == "rounds.visit":
            table_uuid, _slash, _row_uuid = item.task.key.partition("/")
            items_by_table[UUID(table_uuid)] = item
    if not items_by_table:
        return

    uuids = tuple(sorted(items_by_table))
    statement = ViewerStatements(viewer, now).prepare(("table progress", uuids), partial(_select_progress, uuids))
    for uuid, done, total in fetch_rows(statement):
        items_by_table[UUID(str(uuid))].progress = (done, total)


def _select_progress(uuids: Sequence[UUID], viewer: Viewer, _now: datetime) -> QuerySet[Any, Any]:
    is_done = Q(turn_outcome__in=SETTLED)
    rows = Row.objects.filter(
        HANDED_OUT, COUNTED, is_done | STILL_HERE, table__uuid__in=uuids, person__merged_into=None
    )
    by_table = gate.filter_visible(rows, viewer, RESULTS).order_by().values_list("table__uuid")
    return by_table.annotate(done=Count("pk", filter=is_done), total=Count("pk"))


def list_everyday_tables(viewer: Viewer, now: datetime) -> list[tuple[UUID, str]]:
    """List the uuid and title of the open tables of free rows, that with the newest row first."""
    if not (viewer.can_somewhere(TABLE_PERMISSION) and get_feature_switches().is_enabled_for("rounds:list", viewer)):
        return []

    statement = ViewerStatements(viewer, now).prepare("everyday tables", _select_everyday_tables)
    return [(UUID(str(uuid)), title) for uuid, title in fetch_rows(statement)]


def _select_everyday_tables(viewer: Viewer, _now: datetime) -> QuerySet[Any, Any]:
    tables = gate.filter_visible(Table.objects.filter(target=Table.Target.FREE, closed_at=None), viewer, "list")
    tables = select_latest_periods(tables).alias(newest_row=Max("rows__pk", default=0)).order_by("-newest_row", "-pk")
    return tables.values_list("uuid", "title")[:MOST_LISTED_TABLES]
