"""Staff and unit tasks for commitments, follow-ups and reminders; deadline tasks are in `deadline_tasks`."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import replace
from datetime import date, datetime, timedelta

from django.db.models import Exists, F, OuterRef, Q, QuerySet, TextField, Value
from django.db.models.functions import Cast, Coalesce, Concat
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions.reminders import STEER_PERMISSION
from mulin.apps.voice.models import Commitment, Matter, VoiceLink
from mulin.apps.voice.queries import reminders, task_bars, voices
from mulin.apps.voice.rules.matter import JUDGING, LIVE
from mulin.apps.voice.rules.state import IN_THE_PLAN, Phase
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import GroupKind
from mulin.core.records import tasks
from mulin.core.records.entry_times import select_last_entry_time
from mulin.core.records.models import Entry

MATTER_PLACE_LOOKUP = "matter__place_path"
ENTRY_PLACE_LOOKUP = "thread__matter__place_path"
_MILESTONE_DAY = re.compile(rf"{IN_THE_PLAN}(\d+)年(\d+)月(\d+)日前，")  # as `rules.matter` writes it
RUNNING = Q(thread__matter__phase__in=[*LIVE])


def _list_open_commitments(viewer: Viewer) -> QuerySet[Commitment]:
    in_scope = viewer.build_scope_filter("matter.open", MATTER_PLACE_LOOKUP)
    return Commitment.objects.filter(in_scope, matter__phase__in=[*LIVE], delivered_at=None, dropped_at=None)


def _list_due_commitments(viewer: Viewer, now: datetime) -> QuerySet[Commitment]:
    commitments = _list_open_commitments(viewer).filter(task_bars.match_matters_not_left_to_office(viewer, "matter__"))
    return commitments.filter(due_on__lte=to_local_date(now), matter__paused_until=None)


def _list_milestones_under_resolutions(viewer: Viewer, _now: datetime) -> QuerySet[Matter]:
    """Return the matters whose milestone is not their deadline, and so never makes them overdue."""
    matters = Matter.objects.filter(
        viewer.build_scope_filter("matter.open"),
        task_bars.match_matters_not_left_to_office(viewer),
        phase=Phase.PROMISED,
        milestone__startswith=IN_THE_PLAN,
        paused_until=None,
    )
    return matters.annotate(reported_at=Coalesce(select_last_entry_time("progress"), "opened_at"))


def _date_milestone_task(task: tasks.Task, today: date) -> tasks.Task | None:
    """Keep a task whose milestone has come with no report since; until now it was dated by the last report."""
    match = _MILESTONE_DAY.search(task.text)
    if match is None:
        return None

    milestone_day = date(*map(int, match.groups()))
    if not task.day < milestone_day <= today:
        return None
    return replace(task, day=milestone_day, due=milestone_day, text=task.text.replace(match[0], ""))


def _list_extension_requests(viewer: Viewer, _now: datetime) -> QuerySet[Commitment]:
    requests = _list_open_commitments(viewer).exclude(wanted_on=None)  # `wanted_on` is the later day asked for
    other_units_requests = requests.exclude(owner__uuid__in=viewer.groups)
    return task_bars.exclude_own_extension_requests(other_units_requests, viewer)


def _list_matters_awaiting_evaluation(viewer: Viewer, _now: datetime) -> QuerySet[Matter]:
    """Return the matters with a speaker whose evaluation the viewer may still ask for and record."""
    speakers = voices.list_voices_awaiting_evaluation(viewer).exclude(task_bars.match_voices_barred_to_caller(viewer))
    links = VoiceLink.objects.filter(matter=OuterRef("pk"), undone_at=None, voice__in=speakers.order_by().values("pk"))
    links = links.exclude(declined_at__isnull=False, rung_round=F("matter__round"))  # declined a call in this round
    return Matter.objects.filter(
        viewer.build_scope_filter("voice.judge"), Exists(links), phase__in=[*JUDGING], window_ends__isnull=False
    )


def _build_matter_url(number: str) -> str:
    return reverse("voice:matter_desk", args=[number])


def _list_reminders_to_unit(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    """Return unanswered reminders to the viewer's units, except those already among the viewer's place tasks."""
    if not viewer.groups:
        return Entry.objects.none()
    unanswered = reminders.list_unanswered_reminders().filter(RUNNING, thread__matter__holder__uuid__in=viewer.groups)
    return unanswered.exclude(viewer.build_scope_filter("matter.open", ENTRY_PLACE_LOOKUP))


def _list_reminders_at_viewer_places(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    """Return the unanswered reminders that the viewer has to answer at the viewer's places.

    A community worker gets all of them. The sub-district office, which is recognised by `STEER_PERMISSION`, gets only
    those on matters for which the office itself is the responsible unit.
    """
    is_asked_as_worker = ~viewer.build_scope_filter(STEER_PERMISSION, ENTRY_PLACE_LOOKUP)
    is_held_by_office = Q(thread__matter__holder__kind=GroupKind.OFFICE)
    is_addressed_to_viewer = is_asked_as_worker | is_held_by_office
    return (
        reminders.list_unanswered_reminders()
        .filter(RUNNING, viewer.build_scope_filter("matter.open", ENTRY_PLACE_LOOKUP), is_addressed_to_viewer)
        .exclude(actor=viewer.ref)
    )


def _list_overdue_reminders(viewer: Viewer, now: datetime) -> QuerySet[Entry]:
    unanswered = reminders.list_unanswered_reminders().filter(
        RUNNING, viewer.build_scope_filter(STEER_PERMISSION, ENTRY_PLACE_LOOKUP)
    )
    # The day is stored as ISO text, which sorts as dates do.
    due_text = Cast(reminders.select_payload_value("due"), TextField())
    return unanswered.alias(day=due_text).filter(day__lt=to_local_date(now).isoformat())


def _list_active_supervision_entries(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    return reminders.list_active_supervisions().filter(
        RUNNING, viewer.build_scope_filter(STEER_PERMISSION, ENTRY_PLACE_LOOKUP)
    )


def _build_reminder_task_type(
    name: str, title: str | Promise, verb: str, rows: Callable[[Viewer, datetime], QuerySet[Entry]]
) -> tasks.TaskType:
    page = "voice:matter_desk" if verb else "voice:unit_matter"  # a unit's task needs no staff permission
    return tasks.TaskType(
        name=f"voice.{name}",
        title=title,
        verb=verb,
        rows=rows,
        day=reminders.select_payload_value("due"),
        text=Concat("thread__title", Value(" · "), reminders.select_payload_value("text"), output_field=TextField()),
        key="thread__number",
        url=lambda number: reverse(page, args=[number]),
        place=ENTRY_PLACE_LOOKUP,
        whom="thread__matter__holder__name",
        icon="megaphone",
    )


def register_tasks() -> None:
    """Register the task types; `day`, `text`, `whom`, `key` and `place` name columns of each type's `rows`.

    A task is due on its `day`, unless `due` computes another day from that. `covers` declares the stored due dates
    that a type watches, because a test requires every such field to be watched or exempted. `pile_url` leads to a
    list on which many of these tasks are done at once, where there is one.
    """
    tasks.register(
        tasks.TaskType(
            name="voice.promise_due",
            title=_("跟进到期承诺"),
            verb="matter.open",
            rows=_list_due_commitments,
            day="due_on",
            text="what",
            whom="owner__name",
            key="matter__thread__number",
            url=_build_matter_url,
            covers=("voice.Commitment.due_on",),
            place=MATTER_PLACE_LOOKUP,
        ),
        tasks.TaskType(
            name="voice.milestone",
            title=_("跟进计划节点"),
            verb="matter.open",
            rows=_list_milestones_under_resolutions,
            day="reported_at",
            refine=_date_milestone_task,
            text=Concat("title", Value(" · "), "milestone", output_field=TextField()),
            whom="holder__name",
            key="thread__number",
            url=_build_matter_url,
        ),
        tasks.TaskType(
            name="voice.later_day",
            title=_("审核延期"),
            verb="matter.open",
            rows=_list_extension_requests,
            day="due_on",
            since=select_last_entry_time("date_proposed", "matter__thread"),
            text="what",
            whom="owner__name",
            key="matter__thread__number",
            url=lambda number: f"{_build_matter_url(number)}?do=agree",
            place=MATTER_PLACE_LOOKUP,
            pile_url=lambda: reverse("voice:desk", query={"flag": "proposals"}),
            icon="hourglass",
        ),
        tasks.TaskType(
            name="voice.judgement",
            title=_("回访"),
            verb="voice.judge",
            rows=_list_matters_awaiting_evaluation,
            day=tasks.build_last_second_expression("window_ends"),
            text="title",
            key="thread__number",
            url=lambda _number: reverse("voice:calls"),
            covers=("voice.Matter.window_ends",),
            pile_url=lambda: reverse("voice:calls"),
            icon="phone",
        ),
        tasks.TaskType(
            name="voice.call",
            title=_("代单位联系反映人"),
            verb="voice.record",
            rows=lambda viewer, _now: voices.list_open_call_requests(viewer),
            day="asked_at",
            due=lambda day: day + timedelta(days=1),
            text="matter__title",
            whom="unit__name",
            icon="phone",
            key="pk",
            url=lambda key: reverse("voice:call_done", args=[key]),
            place=MATTER_PLACE_LOOKUP,
        ),
        _build_reminder_task_type("urged_unit", _("回复催办"), verb="", rows=_list_reminders_to_unit),
        _build_reminder_task_type("urged", _("回复催办"), verb="matter.open", rows=_list_reminders_at_viewer_places),
        replace(
            _build_reminder_task_type("urged_in_vain", _("催办未回复"), STEER_PERMISSION, _list_overdue_reminders),
            due=lambda day: day + timedelta(days=1),  # it is listed only when the unit's day is over
        ),
        _build_reminder_task_type(
            "watched", _("检查督办事项"), verb=STEER_PERMISSION, rows=_list_active_supervision_entries
        ),
    )
