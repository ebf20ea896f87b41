"""Open tasks of a few types only: each type costs a query, and there are more than a hundred."""

from __future__ import annotations

from datetime import datetime

from mulin.core.gate import Viewer
from mulin.core.records import tasks


def list_tasks_starting_with(prefix: str | tuple[str, ...], viewer: Viewer, *, now: datetime) -> list[tasks.Task]:
    """Return what `list_open_tasks` gives the viewer of the types whose name has that prefix."""
    task_types = {kind.name: kind for kind in tasks.list_task_types() if kind.name.startswith(prefix)}
    assert task_types, f"no task type starts with {prefix}"

    with tasks._KINDS.override(task_types, clear=True):
        return tasks.list_open_tasks(viewer, now=now)
