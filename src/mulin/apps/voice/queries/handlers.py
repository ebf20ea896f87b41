"""Whose a matter is: the handler of its task on 待办, or without one, whoever opened or assigned it."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import Exists, OuterRef, Q

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.timeline import HistoryLine
from mulin.apps.voice.rules.matter import LIVE
from mulin.core.access.task_assignment import find_task_handlers, split_task_keys
from mulin.core.gate import Viewer
from mulin.core.records.models import Entry
from mulin.core.records.tasks import list_open_tasks, list_record_tasks

# The tasks of whoever handles a matter, keyed by its number. Supervising it and calling back are for others.
_HANDLING_TASKS = (
    "voice.assign",
    "voice.escalated",
    "voice.returned",
    "voice.overdue",
    "voice.promise_due",
    "voice.later_day",
    "voice.urged",
)
_HANDLING_STEPS = ("opened", "asked")


def match_own_matters(viewer: Viewer, now: datetime) -> Q:
    """Match the matters whose task the viewer handles, and those without a handler that she opened or assigned."""
    tasks = list_open_tasks(viewer, now=now, only=_HANDLING_TASKS)
    own_numbers, colleagues_numbers = split_task_keys(tasks, viewer, now)

    own_entries = Entry.objects.filter(thread=OuterRef("thread"), actor=viewer.ref, verb__in=_HANDLING_STEPS)
    is_left_with_viewer = Exists(own_entries) & ~Q(thread__number__in=colleagues_numbers)
    return Q(thread__number__in=own_numbers) | is_left_with_viewer


def get_matter_handler_name(matter: Matter, lines: Sequence[HistoryLine], viewer: Viewer, now: datetime) -> str:
    """Return the 经办人 for a matter's page; `lines` is its history."""
    if matter.phase in LIVE:
        number = matter.thread.number
        tasks = list_record_tasks(number, _HANDLING_TASKS, viewer, now)
        if handler := find_task_handlers(tasks, viewer, now).get(number):
            return handler.name

    return next((line.who for line in reversed(lines) if line.verb in _HANDLING_STEPS), "")
