"""Tasks of rounds: open stops, answers that differ from the roll, residents' own answers, and new tables.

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

from django.db.models import Case, Exists, OuterRef, Q, QuerySet, TextField, Value, When
from django.db.models.functions import Cast, Coalesce, Concat, NullIf
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.rounds.models import ROUND_PERMISSION, Reply, Round, Stop
from mulin.apps.rounds.queries.new_tables import select_new_tables
from mulin.apps.rounds.queries.stops import (
    LISTED,
    SETTLED,
    STILL_HERE,
    WAITING,
    select_counted_stops,
    select_open_stops,
)
from mulin.core import gate
from mulin.core.access.task_assignment import (
    Assignee,
    compute_task_hash,
    find_claimed_keys,
    find_task_handlers,
)
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import APPROVE
from mulin.core.places.grids import GridMap
from mulin.core.places.queries import get_community_path
from mulin.core.records import tasks
from mulin.core.records.tasks import Task, TaskType

# A stop's task is keyed "round uuid/stop uuid", because some of these tasks link to the round and others to the door.
STOP_COLUMNS: dict[str, Any] = {
    "text": "round__title",
    "key": Concat(Cast("round__uuid", TextField()), Value("/"), Cast("uuid", TextField()), output_field=TextField()),
    "by": "round__handler",
    "place": "path",
    "person": "person__uuid",
    "sensitive": "dealings",
}
_HANDLER = Coalesce(NullIf("hand_out__handler", Value("")), "round__handler")
REPLY_COLUMNS: dict[str, Any] = {
    "day": "received_at",
    "text": "round__title",
    "key": "uuid",
    "url": lambda key: reverse("rounds:reply", args=[UUID(key)]),
    "by": "round__handler",
    "place": Coalesce("stop__person__place_path", "stop__place__path", "round__place_path"),
    "person": "stop__person__uuid",
    "sensitive": "dealings",
    "icon": "door-open",
}


def _build_door_url(key: str) -> str:
    _round_uuid, _slash, stop_uuid = key.partition("/")
    return reverse("rounds:door", args=[UUID(stop_uuid)])


def _build_round_url(key: str) -> str:
    round_uuid, _slash, _stop_uuid = key.partition("/")
    return reverse("rounds:round", args=[UUID(round_uuid)])


def _select_replies(viewer: Viewer, _now: datetime, *, needs_help: bool) -> QuerySet[Reply]:
    return gate.filter_visible(Reply.objects.filter(needs_help=needs_help), viewer, "list")


def _select_due_stops(viewer: Viewer, _now: datetime) -> QuerySet[Stop]:
    """Return the rows that are to be visited or rung by a deadline."""
    # Starting from the few tables that have a deadline spares reading the rows of all the others.
    tables = Round.objects.filter(Q(due_on__isnull=False) | Q(hand_outs__due_on__isnull=False), closed_at=None)
    tables = gate.filter_visible(tables.exclude(kind=Round.Kind.PAIRING), viewer, "list")

    stops = select_counted_stops(viewer).filter(WAITING, round__in=tables)
    deadline = Coalesce("hand_out__due_on", "round__due_on")
    return stops.alias(deadline=deadline, handler=_HANDLER).filter(deadline__isnull=False)


def _select_due_tables(viewer: Viewer, _now: datetime) -> QuerySet[Round]:
    """Return the unfinished tables with a deadline in which nobody waits to be contacted; free rows never finish."""
    stops = Stop.objects.filter(LISTED, round=OuterRef("pk"), person__merged_into=None)
    is_unfinished = Q(target=Round.Target.FREE) | Exists(stops.exclude(outcome__in=SETTLED))
    tables = Round.objects.filter(closed_at=None, due_on__isnull=False).exclude(kind=Round.Kind.PAIRING)
    tables = tables.filter(is_unfinished, ~Exists(stops.filter(WAITING)))

    # A table that the office gave out is each community's to claim, and no task of its author.
    keeper = Case(When(handler="", series=None, then="made_by"), default="handler")
    return gate.filter_visible(tables.alias(keeper=keeper), viewer, "list")


_VISIT = TaskType(
    "rounds.visit",
    _("登记表"),
    ROUND_PERMISSION,
    _select_due_stops,
    day="deadline",
    url=_build_door_url,
    subject_url=lambda key, is_mine: f"{_build_round_url(key)}?state={'mine' if is_mine else 'waiting'}",
    covers=("rounds.Round.due_on", "rounds.HandOut.due_on"),
    icon="door-open",
    **STOP_COLUMNS | {"by": "handler"},
)


def list_stop_task_hashes(stops: QuerySet[Stop], now: datetime) -> list[str]:
    """Return the hashes under which the tasks of these stops are claimed or assigned."""
    keys = stops.values_list(STOP_COLUMNS["key"], flat=True)
    return [compute_task_hash(Task(_VISIT, "", key, to_local_date(now))) for key in keys]


def _load_handlers(stops: QuerySet[Stop], viewer: Viewer, now: datetime) -> dict[int, Assignee]:
    """Return by stop whom 待办 names for it, or would if it were waiting; a stop that is nobody's is left out."""
    rows = list(stops.order_by().values_list("pk", STOP_COLUMNS["key"], _HANDLER, STOP_COLUMNS["place"]))
    claimed_keys = find_claimed_keys(_VISIT, [key for _pk, key, _handler, _path in rows])
    grids = GridMap()

    # A table has thousands of rows, so only one is looked up of each group that must have the same handler.
    sample_stop_ids: list[int] = []
    kind = replace(
        _VISIT,
        rows=lambda colleague, _now: gate.filter_visible(
            Stop.objects.filter(pk__in=sample_stop_ids), colleague, "list"
        ),
    )
    sample_tasks: dict[object, Task] = {}
    stop_ids_by_group = defaultdict[object, list[int]](list)
    today = to_local_date(now)
    for pk, key, handler, path in rows:
        grid = grids.find_grid(path)
        if not (handler or grid or key in claimed_keys):
            continue

        group = key if key in claimed_keys else (handler, get_community_path(path), grid)
        stop_ids_by_group[group].append(pk)
        if group not in sample_tasks:
            sample_tasks[group] = Task(kind, "", key, today, by=handler, place=path, stored_key=key)
            sample_stop_ids.append(pk)

    handlers_by_key = find_task_handlers(list(sample_tasks.values()), viewer, now, grids=grids)
    handlers: dict[int, Assignee] = {}
    for group, task in sample_tasks.items():
        if task.key in handlers_by_key:
            handlers |= dict.fromkeys(stop_ids_by_group[group], handlers_by_key[task.key])
    return handlers


def list_own_stop_ids(stops: QuerySet[Stop], viewer: Viewer, now: datetime) -> list[int]:
    """Return those of the stops of `select_stops` whose task is the viewer's, or would be if they were waiting."""
    return [pk for pk, handler in _load_handlers(stops, viewer, now).items() if handler.is_mine]


def load_handler_names(stops: QuerySet[Stop], viewer: Viewer, now: datetime) -> dict[int, str]:
    """Return by primary key who handles each of the stops of `select_stops`, if anybody does."""
    return {pk: handler.name for pk, handler in _load_handlers(stops, viewer, now).items()}


def list_handler_names(rounds: list[Round], viewer: Viewer, now: datetime) -> dict[UUID, list[str]]:
    """Return the names that 待办 gives for the open stops of each of these rounds, by the round's uuid."""
    stops = select_open_stops(viewer).filter(round__in=rounds)
    names = load_handler_names(stops, viewer, now)

    names_by_round = defaultdict[UUID, set[str]](set)
    for pk, round_uuid in stops.values_list("pk", "round__uuid"):
        if pk in names:
            names_by_round[round_uuid].add(names[pk])
    return {round_uuid: sorted(round_names) for round_uuid, round_names in names_by_round.items()}


def register_tasks() -> None:
    tasks.register(
        _VISIT,
        TaskType(
            "rounds.table",
            _("完成登记表"),
            ROUND_PERMISSION,
            _select_due_tables,
            day="due_on",
            text="title",
            key="uuid",
            url=_build_round_url,
            subject_url=lambda key, _is_mine: _build_round_url(key),
            by="keeper",
        ),
        TaskType(
            "rounds.pairing",
            _("评估并安排结对"),
            ROUND_PERMISSION,
            lambda viewer, _now: select_open_stops(viewer).filter(round__kind=Round.Kind.PAIRING),
            day="round__due_on",
            url=_build_round_url,
            subject_url=lambda key, _is_mine: _build_round_url(key),
            icon="hand-heart",
            **STOP_COLUMNS,
        ),
        TaskType(
            "rounds.conflict",
            _("核实上门记录"),
            ROUND_PERMISSION,
            lambda viewer, _now: select_counted_stops(viewer).filter(STILL_HERE, has_conflict=True),
            day="noted_at",
            due=lambda day: day + timedelta(days=3),
            url=_build_door_url,
            icon="door-open",
            suggestion=True,
            **STOP_COLUMNS | {"by": "noted_by"},
        ),
        TaskType(
            "rounds.new",
            _("查看新建的登记表"),
            APPROVE,
            lambda viewer, _now: select_new_tables(viewer),
            day="made_at",
            text="title",
            key="uuid",
            url=_build_round_url,
            icon="list-checks",
            suggestion=True,
        ),
        TaskType(
            "rounds.reply",
            _("确认居民自填回答"),
            ROUND_PERMISSION,
            partial(_select_replies, needs_help=False),
            due=lambda day: day + timedelta(days=1),
            **REPLY_COLUMNS,
        ),
        TaskType(
            "rounds.help",
            _("处理居民求助"),
            ROUND_PERMISSION,
            partial(_select_replies, needs_help=True),
            urgent=True,
            **REPLY_COLUMNS,
        ),
    )
