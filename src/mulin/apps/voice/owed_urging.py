"""Tasks that follow from urging and watching: the holder's word, and the office's next look."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

from django.db.models import Q, QuerySet, TextField, Value
from django.db.models.functions import Cast, Concat
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions.urging import STEER
from mulin.apps.voice.queries import urging
from mulin.apps.voice.rules.matter import LIVE
from mulin.core.gate import Viewer
from mulin.core.groups.models import Kind
from mulin.core.records import owed
from mulin.core.records.days import local_day
from mulin.core.records.models import Entry

PLACE = "thread__matter__place_path"
RUNNING = Q(thread__matter__phase__in=[*LIVE])
URGED, WATCHED = (owed.Sign(Entry, RUNNING & Q(verb=verb), PLACE) for verb in ("urged", "watched"))


def _of_her_unit(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    """Staff who belong to the holder have it among the tasks of their place."""
    if not viewer.groups:
        return Entry.objects.none()
    rows = urging.unanswered().filter(RUNNING, thread__matter__holder__uuid__in=viewer.groups)
    return rows.exclude(viewer.scope("matter.open", PLACE))


def _of_her_place(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    """The community hears of each; the office only of those that it holds itself."""
    hers = ~viewer.scope(STEER, PLACE) | Q(thread__matter__holder__kind=Kind.OFFICE)
    return urging.unanswered().filter(RUNNING, viewer.scope("matter.open", PLACE), hers).exclude(actor=viewer.ref)


def _in_vain(viewer: Viewer, now: datetime) -> QuerySet[Entry]:
    rows = urging.unanswered().filter(RUNNING, viewer.scope(STEER, PLACE))
    return rows.alias(day=Cast(urging.fact("due"), TextField())).filter(day__lt=local_day(now).isoformat())


def _watched(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    return urging.watches().filter(RUNNING, viewer.scope(STEER, PLACE))


def _kind(name: str, title: str | Promise, verb: str, rows: Callable[[Viewer, datetime], QuerySet[Entry]]) -> owed.Kind:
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
        place=PLACE,
        sign=(WATCHED if name == "watched" else URGED) if verb else None,
    )


def register() -> None:
    """Name the kinds."""
    owed.register(
        _kind("urged_unit", _("街道催办了，请回话"), "", _of_her_unit),
        _kind("urged", _("街道催办了，请回话"), "matter.open", _of_her_place),
        _kind("urged_in_vain", _("催过了，还没有回话"), STEER, _in_vain),
        _kind("watched", _("督办的事，看看办得怎样"), STEER, _watched),
    )
