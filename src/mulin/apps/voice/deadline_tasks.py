"""Tasks that follow from the deadlines of reports; those of matters are in `step_tasks`.

A deadline such as `due_at` is often midnight, which belongs to the day after the last one. So a task takes its day from
the second before the deadline (`build_last_second_expression`): a deadline of 6 May 00:00 is due on 5 May.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime, timedelta
from functools import partial

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries import tickets, voices
from mulin.apps.voice.rules.utilities import is_about_outage
from mulin.apps.voice.task_quotes import mask_task_quote, select_quote
from mulin.core.gate import Viewer
from mulin.core.records import tasks

OPEN_MATTER_PERMISSION = "matter.open"


def _list_voices_awaiting_triage(viewer: Viewer, _now: datetime) -> QuerySet[Voice]:
    """Return the waiting reports, except those that stand first on the list as a danger or an unheard recording."""
    unhandled = voices.list_unhandled_voices(viewer).filter(viewer.build_scope_filter(OPEN_MATTER_PERMISSION))
    return unhandled.filter(danger_since=None, unheard_since=None).exclude(
        danger_question=Voice.DangerQuestion.UNANSWERED
    )


def _refine_triage_task(task: tasks.Task, today: date) -> tasks.Task:
    """Mask a report's quote; an outage is today's work even if a holiday has postponed its reply."""
    if task.due > today + timedelta(days=1) and is_about_outage(task.text):
        task = replace(task, due=today, ends=None)
    return mask_task_quote(task, today)


def _build_voice_url(action: str, number: str) -> str:
    return reverse("voice:voice_desk", args=[number], query={"do": action})


def register_deadline_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="voice.waiting",
            title=_("受理新诉求"),
            verb=OPEN_MATTER_PERMISSION,
            rows=_list_voices_awaiting_triage,
            day=tasks.build_last_second_expression("due_at"),
            hourly=True,
            text=select_quote("words__text"),
            refine=_refine_triage_task,
            key="thread__number",
            url=partial(_build_voice_url, "open"),
            pile_url=lambda: reverse("voice:pile"),
            covers=("voice.Voice.due_at",),
            icon="inbox",
            place=voices.PROBLEM_PLACE_PATH,
            grid_first=True,
        ),
        tasks.TaskType(
            name="voice.ticket_reply",
            title=_("回复热线"),
            verb=OPEN_MATTER_PERMISSION,
            rows=lambda viewer, _now: tickets.list_unreplied_tickets(viewer),
            day=tasks.build_last_second_expression("ticket_due_at"),
            hourly=True,
            text="ticket",
            key="thread__number",
            url=partial(_build_voice_url, "ticket_reply"),
            pile_url=lambda: reverse("voice:tickets", query={"reply": "owed"}),
            covers=("voice.Voice.ticket_due_at",),
            icon="send",
        ),
    )
