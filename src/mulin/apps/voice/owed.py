"""Tasks of matters. Waiting voices and running clocks have sections of their own on Today."""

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
from mulin.core.groups.models import Kind
from mulin.core.records import owed
from mulin.core.records.days import local_day
from mulin.core.records.models import Entry

OF_MATTER = "matter__place_path"
OF_ENTRY = "thread__matter__place_path"
RUNNING = Q(thread__matter__phase__in=[*LIVE])


def _open_promises(viewer: Viewer) -> QuerySet[Commitment]:
    here = viewer.scope("matter.open", OF_MATTER)
    return Commitment.objects.filter(here, matter__phase__in=[*LIVE], delivered_at=None, dropped_at=None)


def _due(viewer: Viewer, now: datetime) -> QuerySet[Commitment]:
    return _open_promises(viewer).filter(due_on__lte=local_day(now), matter__paused_until=None)


def _later_days(viewer: Viewer, _now: datetime) -> QuerySet[Commitment]:
    return _open_promises(viewer).exclude(wanted_on=None).exclude(owner__uuid__in=viewer.groups)


def _to_be_judged(viewer: Viewer, _now: datetime) -> QuerySet[Matter]:
    return Matter.objects.filter(viewer.scope("voice.judge"), phase__in=[*JUDGING], window_ends__isnull=False)


def _matter(number: str) -> str:
    return reverse("voice:matter_desk", args=[number])


def _of_her_unit(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    """Staff who belong to the holder have it among the tasks of their place."""
    if not viewer.groups:
        return Entry.objects.none()
    rows = urging.unanswered().filter(RUNNING, thread__matter__holder__uuid__in=viewer.groups)
    return rows.exclude(viewer.scope("matter.open", OF_ENTRY))


def _of_her_place(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    """The community hears of each; the office only of those that it holds itself."""
    hers = ~viewer.scope(STEER, OF_ENTRY) | Q(thread__matter__holder__kind=Kind.OFFICE)
    return urging.unanswered().filter(RUNNING, viewer.scope("matter.open", OF_ENTRY), hers).exclude(actor=viewer.ref)


def _in_vain(viewer: Viewer, now: datetime) -> QuerySet[Entry]:
    rows = urging.unanswered().filter(RUNNING, viewer.scope(STEER, OF_ENTRY))
    return rows.alias(day=Cast(urging.fact("due"), TextField())).filter(day__lt=local_day(now).isoformat())


def _watched(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    return urging.watches().filter(RUNNING, viewer.scope(STEER, OF_ENTRY))


def _urged(
    name: str, title: str | Promise, verb: str, rows: Callable[[Viewer, datetime], QuerySet[Entry]]
) -> owed.Kind:
    page = "voice:matter_desk" if verb else "voice:unit_matter"
    return owed.Kind(
        name=f"voice.{name}",
        title=title,
        verb=verb,
        rows=rows,
        day=urging.fact("due"),
        text=Concat("thread__title", Value(" · "), urging.fact("text"), output_field=TextField()),
        key="thread__number",
        url=lambda number: reverse(page, args=[number]),
        place=OF_ENTRY,
    )


def register() -> None:
    """Name the kinds."""
    promise = Concat("owner__name", Value(" · "), "what")
    owed.register(
        owed.Kind(
            name="voice.promise_due",
            title=_("答应的日子到了，问问办得怎样"),
            verb="matter.open",
            rows=_due,
            day="due_on",
            text=promise,
            key="matter__thread__number",
            url=_matter,
            covers=("voice.Commitment.due_on",),
            place=OF_MATTER,
        ),
        owed.Kind(
            name="voice.later_day",
            title=_("单位要改期，答复同意不同意"),
            verb="matter.open",
            rows=_later_days,
            day="due_on",
            text=promise,
            key="matter__thread__number",
            url=_matter,
            place=OF_MATTER,
        ),
        owed.Kind(
            name="voice.judgement",
            title=_("请反映的人评一评"),
            verb="voice.judge",
            rows=_to_be_judged,
            day=owed.last_moment("window_ends"),
            text="title",
            key="thread__number",
            url=lambda _number: reverse("voice:calls"),
            covers=("voice.Matter.window_ends",),
        ),
        owed.Kind(
            name="voice.call",
            title=_("单位请我们联系反映人"),
            verb="voice.record",
            rows=lambda viewer, _now: voices.calls(viewer),
            day="asked_at",
            due=lambda day: day + timedelta(days=1),
            text=Concat("unit__name", Value(" · "), "matter__title"),
            key="pk",
            url=lambda key: reverse("voice:call_done", args=[key]),
            place=OF_MATTER,
        ),
        _urged("urged_unit", _("街道催办了，请回话"), "", _of_her_unit),
        _urged("urged", _("街道催办了，请回话"), "matter.open", _of_her_place),
        _urged("urged_in_vain", _("催过了，还没有回话"), STEER, _in_vain),
        _urged("watched", _("督办的事，看看办得怎样"), STEER, _watched),
    )
