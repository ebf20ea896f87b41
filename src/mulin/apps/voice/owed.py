"""Staff and unit tasks for commitments, follow-ups and reminders; deadline tasks are in `owed_clocks`."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime, timedelta

from django.db.models import Q, QuerySet, TextField, Value
from django.db.models.functions import Cast, Concat
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions.urging import STEER
from mulin.apps.voice.models import Commitment, Matter
from mulin.apps.voice.queries import urging, voices
from mulin.apps.voice.rules.matter import JUDGING, LIVE
from mulin.core.gate import Viewer
from mulin.core.groups.models import GroupKind
from mulin.core.records import owed
from mulin.core.records.days import to_local_date
from mulin.core.records.models import Entry

OF_MATTER = "matter__place_path"
OF_ENTRY = "thread__matter__place_path"
RUNNING = Q(thread__matter__phase__in=[*LIVE])


def _open_promises(viewer: Viewer) -> QuerySet[Commitment]:
    here = viewer.build_scope_filter("matter.open", OF_MATTER)
    return Commitment.objects.filter(here, matter__phase__in=[*LIVE], delivered_at=None, dropped_at=None)


def _due(viewer: Viewer, now: datetime) -> QuerySet[Commitment]:
    return _open_promises(viewer).filter(due_on__lte=to_local_date(now), matter__paused_until=None)


def _later_days(viewer: Viewer, _now: datetime) -> QuerySet[Commitment]:
    return _open_promises(viewer).exclude(wanted_on=None).exclude(owner__uuid__in=viewer.groups)


def _to_be_judged(viewer: Viewer, _now: datetime) -> QuerySet[Matter]:
    return Matter.objects.filter(
        viewer.build_scope_filter("voice.judge"), phase__in=[*JUDGING], window_ends__isnull=False
    )


def _matter(number: str) -> str:
    return reverse("voice:matter_desk", args=[number])


def _of_her_unit(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    """Return unanswered reminders to the viewer's units, except those already among the viewer's place tasks."""
    if not viewer.groups:
        return Entry.objects.none()
    rows = urging.unanswered().filter(RUNNING, thread__matter__holder__uuid__in=viewer.groups)
    return rows.exclude(viewer.build_scope_filter("matter.open", OF_ENTRY))


def _of_her_place(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    """Return unanswered reminders at the viewer's places; for the office, only on matters that it holds."""
    hers = ~viewer.build_scope_filter(STEER, OF_ENTRY) | Q(thread__matter__holder__kind=GroupKind.OFFICE)
    return (
        urging.unanswered()
        .filter(RUNNING, viewer.build_scope_filter("matter.open", OF_ENTRY), hers)
        .exclude(actor=viewer.ref)
    )


def _in_vain(viewer: Viewer, now: datetime) -> QuerySet[Entry]:
    rows = urging.unanswered().filter(RUNNING, viewer.build_scope_filter(STEER, OF_ENTRY))
    return rows.alias(day=Cast(urging.fact("due"), TextField())).filter(day__lt=to_local_date(now).isoformat())


def _watched(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    return urging.watches().filter(RUNNING, viewer.build_scope_filter(STEER, OF_ENTRY))


def _urged(
    name: str, title: str | Promise, verb: str, rows: Callable[[Viewer, datetime], QuerySet[Entry]]
) -> owed.TaskType:
    page = "voice:matter_desk" if verb else "voice:unit_matter"
    return owed.TaskType(
        name=f"voice.{name}",
        title=title,
        verb=verb,
        rows=rows,
        day=urging.fact("due"),
        text=Concat("thread__title", Value(" · "), urging.fact("text"), output_field=TextField()),
        key="thread__number",
        url=lambda number: reverse(page, args=[number]),
        place=OF_ENTRY,
        whom="thread__matter__holder__name",
        icon="megaphone",
    )


def register() -> None:
    owed.register(
        owed.TaskType(
            name="voice.promise_due",
            title=_("跟进到期承诺"),
            verb="matter.open",
            rows=_due,
            day="due_on",
            text="what",
            whom="owner__name",
            key="matter__thread__number",
            url=_matter,
            covers=("voice.Commitment.due_on",),
            place=OF_MATTER,
        ),
        owed.TaskType(
            name="voice.later_day",
            title=_("审核延期"),
            verb="matter.open",
            rows=_later_days,
            day="due_on",
            text="what",
            whom="owner__name",
            key="matter__thread__number",
            url=lambda number: f"{_matter(number)}?do=agree",
            place=OF_MATTER,
            pile_url=lambda: reverse("voice:desk", query={"flag": "proposals"}),
            icon="hourglass",
        ),
        owed.TaskType(
            name="voice.judgement",
            title=_("回访"),
            verb="voice.judge",
            rows=_to_be_judged,
            day=owed.build_last_second_expression("window_ends"),
            text="title",
            key="thread__number",
            url=lambda _number: reverse("voice:calls"),
            covers=("voice.Matter.window_ends",),
            pile_url=lambda: reverse("voice:calls"),
            icon="phone",
        ),
        owed.TaskType(
            name="voice.call",
            title=_("代单位联系反映人"),
            verb="voice.record",
            rows=lambda viewer, _now: voices.calls(viewer),
            day="asked_at",
            due=lambda day: day + timedelta(days=1),
            text="matter__title",
            whom="unit__name",
            icon="phone",
            key="pk",
            url=lambda key: reverse("voice:call_done", args=[key]),
            place=OF_MATTER,
        ),
        _urged("urged_unit", _("回复催办"), "", _of_her_unit),
        _urged("urged", _("回复催办"), "matter.open", _of_her_place),
        _urged("urged_in_vain", _("催办未回复"), STEER, _in_vain),
        _urged("watched", _("检查督办事项"), STEER, _watched),
    )
