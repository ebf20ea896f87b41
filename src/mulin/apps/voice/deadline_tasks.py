"""Tasks that follow from the deadlines of voices and matters, for the community and the responsible unit.

A matter that was reopened as not solved and is now held by the sub-district office is "escalated". Assigning and
following up such a matter is a task only for staff with `STEER_PERMISSION`.

A deadline such as `due_at` is often midnight, which belongs to the day after the last one. So a task takes its day from
the second before the deadline (`build_last_second_expression`): a deadline of 6 May 00:00 is due on 5 May.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime, timedelta
from functools import partial
from typing import Any

from django.db.models import Case, DateTimeField, Exists, ExpressionWrapper, F, OuterRef, QuerySet, When
from django.db.models.functions import TruncDate
from django.db.models.lookups import GreaterThan
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import Assistance, Commitment, Matter, Voice
from mulin.apps.voice.queries import task_bars, tickets, voices
from mulin.apps.voice.queries.assistance import list_open_assistance
from mulin.apps.voice.queries.dispatches import match_urgent_matters
from mulin.apps.voice.queries.urgency import UTILITY_CLASS
from mulin.apps.voice.rules.assistance import ASSISTANCE_ASKED
from mulin.apps.voice.rules.matter import LIVE, Phase
from mulin.apps.voice.rules.utilities import is_about_outage
from mulin.apps.voice.task_quotes import mask_task_quote, select_quote
from mulin.core.dates import ZONE, end_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks
from mulin.core.records.entry_times import select_last_entry_time

OPEN_MATTER_PERMISSION = "matter.open"
STEER_PERMISSION = "matter.steer"
_NO_ACTION = ""  # a task's link opens the record's page without a form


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


def _list_matters_with_task_time(now: datetime) -> QuerySet[Matter]:
    """Return the matters with `task_at`: the deadline, or for a postponed outage NULL, which a task reads as today."""
    end_of_tomorrow = end_of_day(to_local_date(now) + timedelta(days=1))
    postponed_outage = When(klass=UTILITY_CLASS, paused_until=None, due_at__gt=end_of_tomorrow, then=None)
    deadline = tasks.build_last_second_expression("due_at")
    return Matter.objects.alias(task_at=Case(postponed_outage, default=deadline, output_field=DateTimeField()))


def _list_matters_in_phase(phase: Phase, verb: str, viewer: Viewer, now: datetime) -> QuerySet[Matter]:
    """Return the matters that wait to be assigned in a phase; an urgent one has its task in `dispatch_tasks`."""
    matters = _list_matters_with_task_time(now).filter(viewer.build_scope_filter(verb), phase=phase)
    return matters.exclude(match_urgent_matters())


def _list_matters_to_assign(viewer: Viewer, now: datetime) -> QuerySet[Matter]:
    return _list_matters_in_phase(Phase.OPEN, OPEN_MATTER_PERMISSION, viewer, now).exclude(
        task_bars.match_matters_escalated_to_office()
    )


def _list_escalated_matters_to_assign(viewer: Viewer, now: datetime) -> QuerySet[Matter]:
    return _list_matters_in_phase(Phase.OPEN, STEER_PERMISSION, viewer, now).filter(
        task_bars.match_matters_escalated_to_office()
    )


def _list_open_commitments() -> QuerySet[Commitment]:
    return Commitment.objects.filter(delivered_at=None, dropped_at=None)


def _list_overdue_matters(viewer: Viewer, now: datetime) -> QuerySet[Matter]:
    """Return overdue matters, except those that already have a task for a due commitment or for assignment.

    An escalated matter is left out too, unless the viewer has `STEER_PERMISSION` at its place.
    """
    promise_due = _list_open_commitments().filter(matter=OuterRef("pk"), due_on__lte=to_local_date(now))
    overdue = _list_matters_with_task_time(now).filter(
        viewer.build_scope_filter(OPEN_MATTER_PERMISSION), ~Exists(promise_due), phase__in=[*LIVE], due_at__lte=now
    )
    overdue = overdue.filter(task_bars.match_matters_not_left_to_office(viewer))
    return overdue.exclude(phase__in=[Phase.OPEN, Phase.RETURNED])


def _list_unit_matters_in_phase(phase: Phase, viewer: Viewer, now: datetime) -> QuerySet[Matter]:
    """Return the viewer's units' matters in a phase; none for staff, who get these tasks by place instead."""
    matters = _list_matters_with_task_time(now)
    if viewer.grants or not viewer.groups:
        return matters.none()
    return matters.filter(holder__uuid__in=viewer.groups, phase=phase)


def _list_unit_milestones_due(viewer: Viewer, now: datetime) -> QuerySet[Matter]:
    return _list_unit_matters_in_phase(Phase.PLANNED, viewer, now).filter(due_at__lte=end_of_day(to_local_date(now)))


def _list_unit_commitments(viewer: Viewer, _now: datetime) -> QuerySet[Commitment]:
    """Return the open commitments of the viewer's units; none for staff."""
    if viewer.grants or not viewer.groups:
        return Commitment.objects.none()
    return _list_open_commitments().filter(owner__uuid__in=viewer.groups, matter__phase__in=[*LIVE])


def _list_unit_assistance(viewer: Viewer, _now: datetime) -> QuerySet[Assistance]:
    return list_open_assistance().filter(unit__uuid__in=viewer.groups)


def _build_due_date_expression() -> Case:
    """Build an expression for a commitment's due date, or the hotline's last day if that is earlier."""
    hotline_last_second = ExpressionWrapper(
        tasks.build_last_second_expression("matter__ticket_due_at"), output_field=DateTimeField()
    )
    hotline_last_day = TruncDate(hotline_last_second, tzinfo=ZONE)
    # Without a hotline ticket, `ticket_due_at` is NULL. The condition is then not met, and `due_on` applies.
    return Case(When(GreaterThan(F("due_on"), hotline_last_day), then=hotline_last_day), default="due_on")


def _build_task_url(page: str, action: str, number: str) -> str:
    """Return the URL of a record's page, opened at `action` if one is given."""
    query = {"do": action} if action else None
    return reverse(f"voice:{page}", args=[number], query=query)


def register_deadline_tasks() -> None:
    """Register the task types.

    `rows` returns the rows that are tasks for a viewer. It is called only for holders of the permission `verb`, or for
    everybody if that is empty, as in the types for units. The other options are:

    - `text`, `whom`, `place`: the columns with a task's description, the unit concerned and the path of its place.
    - `key`: the column whose value is passed to `url`. `pile_url` is a list on which many such tasks can be done.
    - `day`: when it is due. With `hourly`, it is overdue from that second on, and not only from the next day.
    - `grid_first`: it goes to the worker of its grid (patch of homes) even if a colleague wrote last in its thread.
    - `covers`: the deadline fields that the type watches. A test uses it to find deadlines that have no task.
    """
    matter_options: dict[str, Any] = {
        "day": "task_at",
        "hourly": True,
        "text": "title",
        "key": "thread__number",
    }
    unit_url = partial(_build_task_url, "unit_matter", _NO_ACTION)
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
            url=partial(_build_task_url, "voice_desk", "open"),
            pile_url=lambda: reverse("voice:pile"),
            covers=("voice.Voice.due_at",),
            icon="inbox",
            place=voices.PROBLEM_PLACE_PATH,
            grid_first=True,
        ),
        tasks.TaskType(
            name="voice.assign",
            title=_("派单"),
            verb=OPEN_MATTER_PERMISSION,
            rows=_list_matters_to_assign,
            url=partial(_build_task_url, "matter_desk", "ask"),
            icon="send",
            **matter_options,
        ),
        tasks.TaskType(
            name="voice.escalated",
            title=_("提级事项待派单"),
            verb=STEER_PERMISSION,
            rows=_list_escalated_matters_to_assign,
            url=partial(_build_task_url, "matter_desk", "ask"),
            icon="send",
            **matter_options,
        ),
        tasks.TaskType(
            name="voice.returned",
            title=_("退单待转派"),
            verb=STEER_PERMISSION,
            rows=partial(_list_matters_in_phase, Phase.RETURNED, STEER_PERMISSION),
            url=partial(_build_task_url, "matter_desk", "ask"),
            icon="undo-2",
            **matter_options,
        ),
        tasks.TaskType(
            name="voice.overdue",
            title=_("跟进逾期事项"),
            verb=OPEN_MATTER_PERMISSION,
            rows=_list_overdue_matters,
            url=partial(_build_task_url, "matter_desk", _NO_ACTION),
            whom="holder__name",
            covers=("voice.Matter.due_at", "voice.Matter.ticket_due_at"),
            icon="hourglass",
            **matter_options,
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
            url=partial(_build_task_url, "voice_desk", "ticket_reply"),
            pile_url=lambda: reverse("voice:tickets", query={"reply": "owed"}),
            covers=("voice.Voice.ticket_due_at",),
            icon="send",
        ),
        tasks.TaskType(
            name="voice.unit_accept",
            title=_("签收"),
            verb="",
            rows=partial(_list_unit_matters_in_phase, Phase.ASKED),
            url=unit_url,
            **matter_options,
        ),
        tasks.TaskType(
            name="voice.unit_promise",
            title=_("承诺时限"),
            verb="",
            rows=partial(_list_unit_matters_in_phase, Phase.ACCEPTED),
            url=unit_url,
            **matter_options,
        ),
        tasks.TaskType(
            name="voice.unit_milestone",
            title=_("跟进计划节点"),
            verb="",
            rows=_list_unit_milestones_due,
            url=unit_url,
            **matter_options,
        ),
        tasks.TaskType(
            name="voice.assist",
            title=_("协办并反馈"),
            verb="",
            rows=_list_unit_assistance,
            day=tasks.build_last_second_expression("matter__due_at"),
            since=select_last_entry_time(ASSISTANCE_ASKED, "matter__thread"),
            hourly=True,
            text="matter__title",
            key="matter__thread__number",
            url=partial(_build_task_url, "unit_matter", "assist_report"),
            place="matter__place_path",
            icon="users-round",
        ),
        tasks.TaskType(
            name="voice.unit_deliver",
            title=_("办理并报办结"),
            verb="",
            rows=_list_unit_commitments,
            day=_build_due_date_expression(),
            text="what",
            key="matter__thread__number",
            url=unit_url,
            place="matter__place_path",
        ),
    )
