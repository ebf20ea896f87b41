"""Tasks of tables: handed-out rows, answers that differ from the roll, residents' own answers, and new tables.

A `TaskType` takes a name, a title, the permission needed, and a function that returns one row for each task.

These options are ORM lookups or expressions on those rows: `text` (the subject), `key` (the value passed to `url`),
`by` (who arranged it), `place`, `person` and `day`. `day` is the deadline, unless `due` is given, which then computes
the deadline from `day`.

The others are not lookups. `sensitive` is the name under which the access log records that the person was shown.
`subject_url` folds the tasks of one table into one row of 待办. `covers` names the stored deadline field that the
type watches, for a test that checks that none is forgotten.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace
from datetime import datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django.db.models import Exists, OuterRef, QuerySet, Subquery, TextField, Value
from django.db.models.functions import Cast, Coalesce, Concat
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.rounds.models import TABLE_PERMISSION, HandOut, Reply, Row, Table
from mulin.apps.rounds.queries.circulars import build_ended_circular_filter
from mulin.apps.rounds.queries.new_tables import select_new_tables
from mulin.apps.rounds.queries.rows import (
    HANDED_OUT,
    STILL_HERE,
    WAITING,
    select_counted_rows,
    select_open_rows,
)
from mulin.core import gate
from mulin.core.access.task_assignment import (
    Assignee,
    compute_task_hash,
    find_claimed_keys,
    find_task_handlers,
)
from mulin.core.circulars.models import Circular
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import APPROVE
from mulin.core.places.grids import GridMap
from mulin.core.places.queries import get_community_path
from mulin.core.records import tasks
from mulin.core.records.tasks import Task, TaskType

_HANDLER = Coalesce("hand_out__handler", Value(""))
_LATEST_HAND_OUTS = HandOut.objects.filter(table=OuterRef("table"), ended_at=None).order_by("-pk")
# A row's task is keyed "table uuid/row uuid", because some of these tasks link to the table and others to the door.
ROW_COLUMNS: dict[str, Any] = {
    "text": "table__title",
    "key": Concat(Cast("table__uuid", TextField()), Value("/"), Cast("uuid", TextField()), output_field=TextField()),
    "by": _HANDLER,
    "place": "path",
    "person": "person__uuid",
    "sensitive": "dealings",
}
_NOTED_ROW_COLUMNS: dict[str, Any] = ROW_COLUMNS | {"by": "noted_by"}
REPLY_COLUMNS: dict[str, Any] = {
    "day": "received_at",
    "text": "table__title",
    "key": "uuid",
    "url": lambda key: reverse("rounds:reply", args=[UUID(key)]),
    "by": Coalesce("row__hand_out__handler", Subquery(_LATEST_HAND_OUTS.values("handler")[:1]), Value("")),
    "place": Coalesce("row__person__place_path", "row__place__path", "table__place_path"),
    "person": "row__person__uuid",
    "sensitive": "dealings",
    "icon": "door-open",
}


def _build_door_url(key: str) -> str:
    _table_uuid, _slash, row_uuid = key.partition("/")
    return reverse("rounds:door", args=[UUID(row_uuid)])


def _build_table_url(key: str) -> str:
    table_uuid, _slash, _row_uuid = key.partition("/")
    return reverse("rounds:round", args=[UUID(table_uuid)])


def _select_replies(viewer: Viewer, _now: datetime, *, needs_help: bool) -> QuerySet[Reply]:
    return gate.filter_visible(Reply.objects.filter(needs_help=needs_help), viewer, "list")


def _select_due_rows(viewer: Viewer, now: datetime) -> QuerySet[Row]:
    """Return the rows that are to be dealt with by a deadline."""
    # Starting from the few hand-outs that run spares reading the rows of all plain tables.
    tables = Table.objects.filter(closed_at=None).exclude(kind=Table.Kind.PAIRING)
    hand_outs = HandOut.objects.filter(
        table__in=gate.filter_visible(tables, viewer, "list"), ended_at=None, due_on__isnull=False
    )
    hand_outs = hand_outs.exclude(build_ended_circular_filter(to_local_date(now)))
    return select_counted_rows(viewer).filter(WAITING, hand_out__in=hand_outs)


def _select_empty_tables(viewer: Viewer, _now: datetime) -> QuerySet[Table]:
    """Return the tables that were handed out to be filled by a deadline, and have no row yet."""
    hand_outs = HandOut.objects.filter(table=OuterRef("pk"), ended_at=None, due_on__isnull=False).order_by("-pk")
    rows = Row.objects.filter(table=OuterRef("pk"), deleted_at=None)
    tables = Table.objects.filter(Exists(hand_outs), ~Exists(rows), closed_at=None, selection=None)
    tables = tables.exclude(Exists(Circular.objects.filter(uuid=OuterRef("series"))))  # its answer is the task
    tables = tables.alias(due_on=Subquery(hand_outs.values("due_on")[:1]))
    return gate.filter_visible(tables.alias(handler=Subquery(hand_outs.values("handler")[:1])), viewer, "list")


_VISIT = TaskType(
    "rounds.visit",
    _("登记表"),
    TABLE_PERMISSION,
    _select_due_rows,
    day="hand_out__due_on",
    url=_build_door_url,
    subject_url=lambda key, is_mine: f"{_build_table_url(key)}?state={'mine' if is_mine else 'waiting'}",
    covers=("rounds.HandOut.due_on",),
    icon="door-open",
    **ROW_COLUMNS,
)


def list_row_task_hashes(rows: QuerySet[Row], now: datetime) -> list[str]:
    """Return the hashes under which the tasks of these rows are claimed or assigned."""
    keys = rows.values_list(ROW_COLUMNS["key"], flat=True)
    return [compute_task_hash(Task(_VISIT, "", key, to_local_date(now))) for key in keys]


def load_handlers(
    rows: QuerySet[Row], viewer: Viewer, now: datetime, grids: GridMap | None = None
) -> dict[int, Assignee]:
    """Return by row whom 待办 names for it, or would if it were waiting; a row that is nobody's is left out."""
    row_values = list(
        rows.filter(HANDED_OUT).order_by().values_list("pk", ROW_COLUMNS["key"], _HANDLER, ROW_COLUMNS["place"])
    )
    claimed_keys = find_claimed_keys(_VISIT, [key for _pk, key, _handler, _path in row_values])
    grids = grids or GridMap()

    # A table has thousands of rows, so only one is looked up of each group that must have the same handler.
    sample_row_ids: list[int] = []
    kind = replace(
        _VISIT,
        rows=lambda colleague, _now: gate.filter_visible(Row.objects.filter(pk__in=sample_row_ids), colleague, "list"),
    )
    sample_tasks: dict[object, Task] = {}
    row_ids_by_group = defaultdict[object, list[int]](list)
    today = to_local_date(now)
    for pk, key, handler, path in row_values:
        grid = grids.find_grid(path)
        if not (handler or grid or key in claimed_keys):
            continue

        group = key if key in claimed_keys else (handler, get_community_path(path), grid)
        row_ids_by_group[group].append(pk)
        if group not in sample_tasks:
            sample_tasks[group] = Task(kind, "", key, today, by=handler, place=path, stored_key=key)
            sample_row_ids.append(pk)

    handlers_by_key = find_task_handlers(list(sample_tasks.values()), viewer, now, grids=grids)
    handlers: dict[int, Assignee] = {}
    for group, task in sample_tasks.items():
        if task.key in handlers_by_key:
            handlers |= dict.fromkeys(row_ids_by_group[group], handlers_by_key[task.key])
    return handlers


def list_own_row_ids(rows: QuerySet[Row], viewer: Viewer, now: datetime) -> list[int]:
    """Return those of the rows of `select_rows` whose task is the viewer's, or would be if they were waiting."""
    return [pk for pk, handler in load_handlers(rows, viewer, now).items() if handler.is_mine]


def load_handler_names(
    rows: QuerySet[Row], viewer: Viewer, now: datetime, grids: GridMap | None = None
) -> dict[int, str]:
    """Return by primary key who handles each of the rows of `select_rows`, if anybody does."""
    return {pk: handler.name for pk, handler in load_handlers(rows, viewer, now, grids).items()}


def list_handler_names(tables: list[Table], viewer: Viewer, now: datetime) -> dict[UUID, list[str]]:
    """Return the names that 待办 gives for the open rows of each of these tables, by the table's uuid."""
    rows = select_open_rows(viewer).filter(table__in=tables)
    names = load_handler_names(rows, viewer, now)

    names_by_table = defaultdict[UUID, set[str]](set)
    for pk, table_uuid in rows.values_list("pk", "table__uuid"):
        if pk in names:
            names_by_table[table_uuid].add(names[pk])
    return {table_uuid: sorted(table_names) for table_uuid, table_names in names_by_table.items()}


def register_tasks() -> None:
    tasks.register(
        _VISIT,
        TaskType(
            "rounds.table",
            _("完成登记表"),
            TABLE_PERMISSION,
            _select_empty_tables,
            day="due_on",
            text="title",
            key="uuid",
            url=_build_table_url,
            subject_url=lambda key, _is_mine: _build_table_url(key),
            by="handler",
        ),
        TaskType(
            "rounds.pairing",
            _("评估并安排结对"),
            TABLE_PERMISSION,
            lambda viewer, _now: select_open_rows(viewer).filter(
                table__kind=Table.Kind.PAIRING, hand_out__due_on__isnull=False
            ),
            day="hand_out__due_on",
            url=_build_table_url,
            subject_url=lambda key, _is_mine: _build_table_url(key),
            icon="hand-heart",
            **ROW_COLUMNS,
        ),
        TaskType(
            "rounds.conflict",
            _("核实上门记录"),
            TABLE_PERMISSION,
            lambda viewer, _now: select_counted_rows(viewer).filter(STILL_HERE, has_conflict=True),
            day="noted_at",
            due=lambda day: day + timedelta(days=3),
            url=_build_door_url,
            icon="door-open",
            suggestion=True,
            **_NOTED_ROW_COLUMNS,
        ),
        TaskType(
            "rounds.new",
            _("查看新建的登记表"),
            APPROVE,
            lambda viewer, _now: select_new_tables(viewer),
            day="made_at",
            text="title",
            key="uuid",
            url=_build_table_url,
            icon="list-checks",
            suggestion=True,
        ),
        TaskType(
            "rounds.reply",
            _("确认居民自填回答"),
            TABLE_PERMISSION,
            partial(_select_replies, needs_help=False),
            due=lambda day: day + timedelta(days=1),
            **REPLY_COLUMNS,
        ),
        TaskType(
            "rounds.help",
            _("处理居民求助"),
            TABLE_PERMISSION,
            partial(_select_replies, needs_help=True),
            urgent=True,
            **REPLY_COLUMNS,
        ),
    )
