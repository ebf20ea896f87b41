"""The suggestions (系统建议) below the to-do table, which are queried only when a worker unfolds them."""

from __future__ import annotations

from collections import defaultdict
from datetime import datetime
from typing import NamedTuple

from django.urls import reverse

from mulin.core.access.actor_names import parse_ref_uuids
from mulin.core.access.models import Login
from mulin.core.gate import Viewer
from mulin.core.records.tasks import Task, TaskType, list_open_tasks, list_task_types


class SuggestionLine(NamedTuple):
    """All suggestions of one type, and the page on which they are done."""

    kind: TaskType
    size: int
    href: str


class Suggestions(NamedTuple):
    """A viewer's suggestions, and the types that she chose not to see."""

    lines: list[SuggestionLine]
    muted_types: list[TaskType]


def _build_line(tasks: list[Task]) -> SuggestionLine:
    kind = tasks[0].kind
    if len(tasks) == 1:
        return SuggestionLine(kind, 1, tasks[0].url)

    href = kind.pile_url() if kind.pile_url else reverse("tasks", query={"kind": kind.name})
    return SuggestionLine(kind, len(tasks), href)


def load_suggestions(viewer: Viewer, now: datetime) -> Suggestions:
    """Load the viewer's suggestions, a line for each type."""
    login = Login.objects.filter(uuid__in=parse_ref_uuids([viewer.ref], "login:")).first()
    muted_names = login.muted_suggestions.split() if login else []
    kinds = [kind for kind in list_task_types() if kind.suggestion]
    wanted_names = tuple(kind.name for kind in kinds if kind.name not in muted_names)

    tasks_by_type = defaultdict[str, list[Task]](list)
    if wanted_names:  # an empty `only` would ask for every type
        for task in list_open_tasks(viewer, now=now, only=wanted_names):
            tasks_by_type[task.kind.name].append(task)

    lines = [_build_line(tasks) for tasks in tasks_by_type.values()]
    return Suggestions(lines, muted_types=[kind for kind in kinds if kind.name in muted_names])
