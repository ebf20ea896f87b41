"""The one type of task for matters: their stored next steps, each under the name of what is to be done."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import date, datetime, timedelta
from functools import partial
from typing import Any

from django.db.models import Case, CharField, DateTimeField, F, OuterRef, Q, QuerySet, Subquery, TextField, Value, When
from django.db.models.functions import Coalesce, Concat, Right
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import NextStep, ProblemKind
from mulin.apps.voice.queries.next_steps import PLACE_LOOKUP, list_viewer_steps
from mulin.apps.voice.queries.urgency import UTILITY_CLASS
from mulin.apps.voice.rules.matter import UNANSWERED
from mulin.apps.voice.rules.next_steps import Act, Party, StepTask
from mulin.apps.voice.rules.state import IN_THE_PLAN
from mulin.apps.voice.rules.titles import HOUSEHOLD_SUBJECT
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks

_MILESTONE_DAY = re.compile(rf"{IN_THE_PLAN}\d+年\d+月\d+日前，")  # as `rules.matter` writes it
_FIRST_ANSWERS = (Act.ASSIGN, Act.REASSIGN, Act.HANDLE, Act.ACCEPT, Act.PROMISE)
_KIND_NAME = Subquery(ProblemKind.objects.filter(code=OuterRef("matter__problem_kind")).values("name"))
_SERIAL = Right("matter__thread__number", len("000123-7"))
# Several matters may have the same standard title, and that of a household says nothing of the work.
_TITLE = Case(
    When(matter__has_standard_title=False, then="matter__title"),
    When(
        Q(matter__title__endswith=HOUSEHOLD_SUBJECT) & ~Q(matter__problem_kind=""),
        then=Concat("matter__title", Value(" · "), _KIND_NAME, Value(" · "), _SERIAL),
    ),
    default=Concat("matter__title", Value(" · "), _SERIAL),
    output_field=CharField(),
)


def _list_steps_with_day(viewer: Viewer, now: datetime) -> QuerySet[NextStep]:
    """Return the viewer's present steps with `day`, which is NULL, meaning today, for an outage put off by holidays."""
    is_postponed_outage = Q(
        act__in=_FIRST_ANSWERS,
        due_at__gt=end_of_day(to_local_date(now) + timedelta(days=1)),
        matter__klass=UTILITY_CLASS,
        matter__phase__in=sorted(UNANSWERED),
        matter__paused_until=None,
    )
    last_second = tasks.build_last_second_expression("due_at")
    day = Case(When(is_postponed_outage, then=None), default=last_second, output_field=DateTimeField())
    has_begun = Q(since=None) | Q(since__lte=now)
    return list_viewer_steps(viewer, now).filter(has_begun).alias(day=day)


def _drop_milestone_day(task: tasks.Task, _today: date) -> tasks.Task:
    return replace(task, text=_MILESTONE_DAY.sub("", task.text))


def _build_matter_url(page: str, action: str, number: str) -> str:
    return reverse(f"voice:{page}", args=[number], query={"do": action} if action else None)


_STEPS = tasks.TaskType(
    name="voice.step",
    title=_("下一步"),
    verb="matter.open",
    rows=_list_steps_with_day,
    variant="task",
    day="day",
    hourly=True,
    text=Case(
        When(task=StepTask.MILESTONE, then=Concat(_TITLE, Value(" · "), "matter__milestone")),
        When(
            party__in=[Party.COMMUNITY, Party.OFFICE],
            commitment__isnull=False,
            then=Concat(_TITLE, Value(" · "), "commitment__what"),
        ),
        default=Coalesce("commitment__what", _TITLE, output_field=TextField()),
        output_field=TextField(),
    ),
    whom=Case(When(party=Party.UNIT, then=Value("")), default=F("unit__name"), output_field=TextField()),
    key="matter__thread__number",
    url=partial(_build_matter_url, "matter_desk", ""),
    place=PLACE_LOOKUP,
    covers=(
        "voice.NextStep.due_at",
        "voice.Matter.due_at",
        "voice.Matter.ends_at",
        "voice.Matter.ticket_due_at",
        "voice.Commitment.due_on",
    ),
)


def _for_staff(task: StepTask, title: str | Promise, action: str = "", **options: Any) -> tasks.TaskType:
    url = partial(_build_matter_url, "matter_desk", action)
    return tasks.build_task_variant(_STEPS, name=task.value, title=title, url=url, **options)


def _for_unit(task: StepTask, title: str | Promise, action: str = "", **options: Any) -> tasks.TaskType:
    url = partial(_build_matter_url, "unit_matter", action)
    return tasks.build_task_variant(_STEPS, name=task.value, title=title, url=url, verb="", **options)


def register_step_tasks() -> None:
    """Register each step's heading and page; `rules/next_steps.py` decides who has which step, and when."""
    extensions_url = partial(reverse, "voice:desk", query={"flag": "proposals"})
    tasks.register(
        _for_staff(StepTask.WITHDRAWN, _("反映人已撤回，确认是否继续"), "end_withdrawn", icon="undo-2", local=True),
        _for_staff(StepTask.ASSIGN, _("派单"), "ask", icon="send"),
        _for_staff(StepTask.ESCALATED, _("提级事项待派单"), "ask", icon="send"),
        _for_staff(StepTask.RETURNED, _("退单待改派"), "ask", icon="undo-2"),
        _for_staff(StepTask.URGENT, _("通知承办单位"), urgent=True),
        _for_staff(StepTask.CALL, _("致电承办单位"), icon="phone"),
        _for_staff(StepTask.FAILED, _("派单发送失败"), icon="phone"),
        _for_staff(StepTask.ARRANGE, _("安排单位上门"), "arrange", icon="door-open", local=True),
        _for_staff(StepTask.REVIEW, _("审核延期"), "agree", icon="hourglass", pile_url=extensions_url),
        _for_staff(StepTask.HANDLE, _("办理社区事项"), local=True),
        _for_staff(StepTask.OFFICE_HANDLE, _("办理街道事项")),
        _for_staff(StepTask.PROMISE_DUE, _("跟进到期承诺"), local=True),
        _for_staff(StepTask.MILESTONE, _("跟进计划节点"), refine=_drop_milestone_day, local=True),
        _for_staff(StepTask.OVERDUE, _("跟进逾期事项"), icon="hourglass", local=True),
        _for_staff(StepTask.NUDGED, _("跟进居民催办"), icon="megaphone", local=True),
        _for_staff(StepTask.SUPERVISE, _("督促逾期事项"), icon="hourglass", verb="matter.steer"),
        _for_unit(StepTask.UNIT_ACCEPT, _("签收")),
        _for_unit(StepTask.UNIT_PROMISE, _("承诺时限")),
        _for_unit(StepTask.UNIT_DELIVER, _("办理并报办结")),
        _for_unit(StepTask.UNIT_MILESTONE, _("跟进计划节点")),
        _for_unit(StepTask.UNIT_ASSIST, _("协办并反馈"), "assist_report", icon="users-round"),
    )
