"""Tasks of rounds: open stops, answers that differ from the roll, and residents' own answers.

A `TaskType` takes a name, a title, the permission needed, and a function that returns one row for each task.

These options are ORM lookups or expressions on those rows: `text` (the subject), `key` (the value passed to `url`),
`by` (who arranged it), `place`, `person` and `day`. `day` is the deadline, unless `due` is given, which then computes
the deadline from `day`.

The others are not lookups. `sensitive` is the name under which the access log records that the person was shown.
`pile_url` returns the page on which many such tasks can be done. `covers` names the stored deadline field that the
type watches, for a test that checks that none is forgotten.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable
from dataclasses import replace
from datetime import datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django.db.models import QuerySet, TextField, Value
from django.db.models.functions import Cast, Coalesce, Concat
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.rounds.models import ROUND_PERMISSION, Reply, Round, Stop
from mulin.apps.rounds.queries.stops import select_open_stops, select_stops
from mulin.core import gate
from mulin.core.access.task_assignment import find_claimed_keys, find_task_handlers, split_task_keys
from mulin.core.gate import Viewer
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


_VISIT = TaskType(
    "rounds.visit",
    _("上门任务"),
    ROUND_PERMISSION,
    lambda viewer, _now: select_open_stops(viewer).exclude(round__kind=Round.Kind.PAIRING),
    day="round__due_on",
    url=_build_door_url,
    pile_url=partial(reverse, "rounds:doors"),
    covers=("rounds.Round.due_on",),
    icon="door-open",
    **STOP_COLUMNS,
)


def _group_stops_with_one_handler(stops: QuerySet[Stop]) -> dict[str, list[int]]:
    """Group the ids of stops that must have the same handler, under the task key of the first of each group.

    These are the stops of one round in one grid, except those that somebody has claimed or was assigned.
    """
    rows = list(stops.values_list("pk", STOP_COLUMNS["key"], "round", STOP_COLUMNS["place"]))
    claimed_keys = find_claimed_keys(_VISIT, [key for _pk, key, _round_id, _path in rows])
    grids = GridMap()

    first_keys: dict[object, str] = {}
    stop_ids_by_key = defaultdict[str, list[int]](list)
    for pk, key, round_id, path in rows:
        group = key if key in claimed_keys else (round_id, get_community_path(path), grids.find_grid(path))
        stop_ids_by_key[first_keys.setdefault(group, key)].append(pk)
    return stop_ids_by_key


def _load_sample_tasks(
    select: Callable[[Viewer], QuerySet[Stop]], viewer: Viewer, now: datetime
) -> tuple[list[Task], dict[str, list[int]]]:
    """Return a task for each group of the selected stops with one handler, and the group's ids by that task's key."""
    # A round has thousands of stops, so the handler is looked up for only one of each group.
    stop_ids_by_key = _group_stops_with_one_handler(select(viewer))
    first_ids = [stop_ids[0] for stop_ids in stop_ids_by_key.values()]
    kind = replace(_VISIT, rows=lambda colleague, _now: select(colleague).filter(pk__in=first_ids))
    return list(tasks.load_tasks_of_type(kind, viewer, now)), stop_ids_by_key


def list_own_stop_ids(select: Callable[[Viewer], QuerySet[Stop]], viewer: Viewer, now: datetime) -> list[int]:
    """Return those of the selected stops whose task is the viewer's, or would be if the stop were still open."""
    sample_tasks, stop_ids_by_key = _load_sample_tasks(select, viewer, now)
    own_keys, _colleagues_keys = split_task_keys(sample_tasks, viewer, now)
    return [pk for key, stop_ids in stop_ids_by_key.items() if key in own_keys for pk in stop_ids]


def list_handler_names(rounds: list[Round], viewer: Viewer, now: datetime) -> dict[UUID, list[str]]:
    """Return the names that 待办 gives for the open stops of each of these rounds, by the round's uuid."""
    sample_tasks, _stop_ids = _load_sample_tasks(
        lambda colleague: select_open_stops(colleague).filter(round__in=rounds), viewer, now
    )

    names_by_round = defaultdict[UUID, set[str]](set)
    for key, handler in find_task_handlers(sample_tasks, viewer, now).items():
        round_uuid, _slash, _stop_uuid = key.partition("/")
        names_by_round[UUID(round_uuid)].add(handler.name)
    return {round_uuid: sorted(names) for round_uuid, names in names_by_round.items()}


def register_tasks() -> None:
    tasks.register(
        _VISIT,
        TaskType(
            "rounds.pairing",
            _("评估并安排结对"),
            ROUND_PERMISSION,
            lambda viewer, _now: select_open_stops(viewer).filter(round__kind=Round.Kind.PAIRING),
            day="round__due_on",
            url=_build_round_url,
            pile_url=partial(reverse, "rounds:list", query={"kind": Round.Kind.PAIRING.value, "state": "running"}),
            icon="hand-heart",
            **STOP_COLUMNS,
        ),
        TaskType(
            "rounds.conflict",
            _("核实上门记录"),
            ROUND_PERMISSION,
            lambda viewer, _now: select_stops(viewer).filter(has_conflict=True),
            day="noted_at",
            due=lambda day: day + timedelta(days=3),
            url=_build_door_url,
            icon="door-open",
            **STOP_COLUMNS | {"by": "noted_by"},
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
