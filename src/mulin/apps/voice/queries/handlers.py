"""Whose a matter is (经办人): the handler of its task, or else whoever will get its follow-up."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime

from django.db.models import Exists, OuterRef, Q

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.next_steps import PLACE_LOOKUP, list_viewer_steps
from mulin.apps.voice.queries.timeline import HistoryLine
from mulin.apps.voice.rules.next_steps import HANDLERS_TASKS, Act
from mulin.core.access.task_assignment import Assignee, compute_task_hash, find_task_assignees
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.records.models import Entry
from mulin.core.records.tasks import Task, TaskType, list_open_tasks, list_record_tasks, load_tasks_of_type

_HANDLING_STEPS = ("opened", "asked")
_COMING = "voice.coming_follow_up"


def _build_reader(paths: Iterable[str]) -> Viewer:
    """Return staff who are nobody in particular, so that the answer does not depend on who asks."""
    grants = tuple(Grant(verb, path) for path in sorted(paths) for verb in ("matter.open", "matter.steer"))
    return Viewer(ref=SYSTEM.ref, grants=grants)


def _list_coming_follow_ups(matters: Q, reader: Viewer, now: datetime) -> list[Task]:
    """Return the follow-ups of some matters as tasks, although they are on nobody's 待办 yet."""
    kind = TaskType(
        name=_COMING,
        title="",
        verb="matter.open",
        rows=lambda viewer, now: list_viewer_steps(viewer, now).filter(matters, act=Act.FOLLOW_UP, since__gt=now),
        day="since",
        text="",
        key="matter__thread__number",
        url=str,
        place=PLACE_LOOKUP,
        local=True,
    )
    return list(load_tasks_of_type(kind, reader, now))


def _list_handlers(tasks: Sequence[Task], reader: Viewer, now: datetime) -> list[tuple[Task, Assignee]]:
    """Return the tasks, the most telling first, each with its handler; one that is nobody's yet has a nameless one."""
    assignees = find_task_assignees(tasks, reader, to_local_date(now), now)
    type_names = (*HANDLERS_TASKS, _COMING)

    handlers = []
    for task in sorted(tasks, key=lambda task: type_names.index(task.kind.name)):
        assignee = assignees[compute_task_hash(task)]
        if assignee.is_handler:
            handlers.append((task, assignee))
        elif task.kind.name != _COMING:
            handlers.append((task, Assignee()))
    return handlers


def match_own_matters(viewer: Viewer, now: datetime) -> Q:
    """Match the matters that the viewer handles, and those without a step of staff that she opened or assigned."""
    reader = _build_reader({grant.path for grant in viewer.grants if grant.verb == "matter.open"})
    tasks = [*list_open_tasks(reader, now=now, only=HANDLERS_TASKS), *_list_coming_follow_ups(Q(), reader, now)]
    refs_by_number: dict[str, str] = {}
    for task, handler in _list_handlers(tasks, reader, now):
        refs_by_number[task.key] = refs_by_number.get(task.key) or handler.ref
    own_numbers = [number for number, ref in refs_by_number.items() if ref == viewer.ref]

    own_entries = Entry.objects.filter(thread=OuterRef("thread"), actor=viewer.ref, verb__in=_HANDLING_STEPS)
    is_left_with_viewer = Exists(own_entries) & ~Q(thread__number__in=[*refs_by_number])
    return Q(thread__number__in=own_numbers) | is_left_with_viewer


def map_handlers_by_task(matter: Matter, now: datetime) -> dict[str, Assignee]:
    """Return the handler of each of a matter's tasks, by the task's name."""
    reader = _build_reader([matter.place_path])
    tasks = list_record_tasks(matter.thread.number, HANDLERS_TASKS, reader, now)
    tasks = tasks or _list_coming_follow_ups(Q(matter=matter), reader, now)
    return {task.kind.name: handler for task, handler in _list_handlers(tasks, reader, now)}


def get_matter_handler_name(handlers: Mapping[str, Assignee], lines: Sequence[HistoryLine]) -> str:
    """Return the 经办人 for a matter's page, from the handlers of its tasks or else from its history."""
    if handlers:
        return next((handler.name for handler in handlers.values() if handler.name), "")
    return next((line.who for line in reversed(lines) if line.verb in _HANDLING_STEPS), "")
