"""Whose a matter is: the handler of its task, on whoever's 待办 that is; without a task, who opened or assigned it."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime

from django.db.models import Exists, OuterRef, Q

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.timeline import HistoryLine
from mulin.apps.voice.rules.matter import LIVE
from mulin.core.access.task_assignment import Assignee, find_task_handlers
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.records.models import Entry
from mulin.core.records.tasks import Task, list_open_tasks, list_record_tasks

# The tasks of whoever handles a matter, keyed by its number. Supervising it and calling back are for others.
# The office's list has all of the first kind, and only a community worker's has all of the second.
_TASKS_OF_OFFICE = (
    "voice.assign",
    "voice.escalated",
    "voice.returned",
    "voice.overdue",
    "voice.promise_due",
    "voice.later_day",
    "voice.dispatch_urgent",
    "voice.dispatch_call",
    "voice.dispatch_failed",
)
_TASKS_OF_WORKER = ("voice.urged",)
_HANDLING_STEPS = ("opened", "asked")


def _find_handlers(
    paths: set[str], list_tasks: Callable[[tuple[str, ...], Viewer], list[Task]], now: datetime
) -> dict[str, Assignee]:
    """Return the handler of each matter with a task at these places, by number; a nameless one if it has none yet.

    The tasks are read as by staff who are nobody in particular, so the answer does not depend on who asks.
    """
    worker = Viewer(ref=SYSTEM.ref, grants=tuple(Grant("matter.open", path) for path in paths))
    office = Viewer(ref=SYSTEM.ref, grants=(*worker.grants, *(Grant("matter.steer", path) for path in paths)))
    tasks = [*list_tasks(_TASKS_OF_OFFICE, office), *list_tasks(_TASKS_OF_WORKER, worker)]
    return {task.key: Assignee() for task in tasks} | find_task_handlers(tasks, office, now)


def match_own_matters(viewer: Viewer, now: datetime) -> Q:
    """Match the matters whose task the viewer handles, and those without a task that she opened or assigned."""
    paths = {grant.path for grant in viewer.grants if grant.verb == "matter.open"}
    handlers = _find_handlers(paths, lambda types, reader: list_open_tasks(reader, now=now, only=types), now)
    own_numbers = [number for number, handler in handlers.items() if handler.ref == viewer.ref]

    own_entries = Entry.objects.filter(thread=OuterRef("thread"), actor=viewer.ref, verb__in=_HANDLING_STEPS)
    is_left_with_viewer = Exists(own_entries) & ~Q(thread__number__in=[*handlers])
    return Q(thread__number__in=own_numbers) | is_left_with_viewer


def get_matter_handler_name(matter: Matter, lines: Sequence[HistoryLine], now: datetime) -> str:
    """Return the 经办人 for a matter's page; `lines` is its history."""
    if matter.phase in LIVE:
        number = matter.thread.number
        handlers = _find_handlers(
            {matter.place_path}, lambda types, reader: list_record_tasks(number, types, reader, now), now
        )
        if number in handlers:
            return handlers[number].name

    return next((line.who for line in reversed(lines) if line.verb in _HANDLING_STEPS), "")
