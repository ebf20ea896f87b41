"""Staff and unit tasks for calls and reminders; a matter's next steps are in `step_tasks`."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime, timedelta
from functools import partial

from django.db.models import Exists, F, OuterRef, Q, QuerySet, TextField, Value
from django.db.models.functions import Cast, Concat
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions.reminders import STEER_PERMISSION
from mulin.apps.voice.models import Matter, VoiceLink
from mulin.apps.voice.queries import reminders, task_bars, voices
from mulin.apps.voice.rules.matter import JUDGING, LIVE
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import GroupKind
from mulin.core.records import tasks
from mulin.core.records.models import Entry

MATTER_PLACE_LOOKUP = "matter__place_path"
ENTRY_PLACE_LOOKUP = "thread__matter__place_path"
SECRETARY_PERMISSION = "community.see"
RUNNING = Q(thread__matter__phase__in=[*LIVE], thread__matter__ends_at=None)  # and not held back


def _list_matters_awaiting_evaluation(viewer: Viewer, _now: datetime) -> QuerySet[Matter]:
    """Return the matters with a speaker whose evaluation the viewer may still ask for and record."""
    speakers = voices.list_voices_awaiting_evaluation(viewer).exclude(task_bars.match_voices_barred_to_caller(viewer))
    links = VoiceLink.objects.filter(matter=OuterRef("pk"), undone_at=None, voice__in=speakers.order_by().values("pk"))
    links = links.exclude(declined_at__isnull=False, rung_round=F("matter__round"))  # declined a call in this round
    return Matter.objects.filter(
        viewer.build_scope_filter("voice.judge"), Exists(links), phase__in=[*JUDGING], window_ends__isnull=False
    )


def _list_reminders_to_unit(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    """Return unanswered reminders to the viewer's units, except those already among the viewer's place tasks."""
    if not viewer.groups:
        return Entry.objects.none()
    unanswered = reminders.list_unanswered_reminders().filter(RUNNING, thread__matter__holder__uuid__in=viewer.groups)
    return unanswered.exclude(viewer.build_scope_filter("matter.open", ENTRY_PLACE_LOOKUP))


def _list_reminders_at_viewer_places(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    """Return the unanswered reminders that the viewer has to answer at the viewer's places.

    A community worker gets all of the office's. The sub-district office, which is recognised by `STEER_PERMISSION`,
    gets only those on matters for which the office itself is the responsible unit.
    """
    is_in_office = viewer.build_scope_filter(STEER_PERMISSION, ENTRY_PLACE_LOOKUP)
    is_held_by_office = Q(thread__matter__holder__kind=GroupKind.OFFICE)
    is_addressed_to_viewer = (~is_in_office & ~reminders.BY_COMMUNITY) | (is_in_office & is_held_by_office)
    return (
        reminders.list_unanswered_reminders_of_each_level()
        .filter(RUNNING, viewer.build_scope_filter("matter.open", ENTRY_PLACE_LOOKUP), is_addressed_to_viewer)
        .exclude(actor=viewer.ref)
    )


def _list_overdue_reminders(viewer: Viewer, now: datetime) -> QuerySet[Entry]:
    """Return the reminders left unanswered: the office's for the office, and a community's for its secretary."""
    in_scope = partial(viewer.build_scope_filter, column=ENTRY_PLACE_LOOKUP)
    is_for_office = in_scope(STEER_PERMISSION) & ~reminders.BY_COMMUNITY
    is_for_secretary = in_scope(SECRETARY_PERMISSION) & ~in_scope("office.see") & reminders.BY_COMMUNITY
    unanswered = reminders.list_unanswered_reminders_of_each_level().filter(RUNNING, is_for_office | is_for_secretary)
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
        refine=lambda task, _today: replace(task, text=task.text.removesuffix(" · ")),  # a reminder needs no text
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
            _build_reminder_task_type("urged_in_vain", _("催办未回复"), SECRETARY_PERMISSION, _list_overdue_reminders),
            due=lambda day: day + timedelta(days=1),  # it is listed only when the unit's day is over
        ),
        _build_reminder_task_type(
            "watched", _("检查督办事项"), verb=STEER_PERMISSION, rows=_list_active_supervision_entries
        ),
    )
