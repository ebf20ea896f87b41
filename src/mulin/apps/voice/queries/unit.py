"""The matters and promises that wait for a unit."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.core.paginator import Page, Paginator
from django.db.models import Count, F, OuterRef, Q, QuerySet, Subquery

from mulin.apps.voice.models import CallRequest, Commitment, Matter
from mulin.apps.voice.queries.counted import once
from mulin.apps.voice.queries.matters import ROWS, SHOWN, Row, in_state, told
from mulin.apps.voice.queries.paging import part
from mulin.apps.voice.rules.matter import LIVE
from mulin.core.groups.models import Group
from mulin.core.records.days import local_day

STATES = ("asked", "running", "late")
NAMED = ("title", "thread__number", "holder__name", "holder__name_en")


def units_of(uuids: frozenset[str]) -> list[Group]:
    """The units whose staff somebody is."""
    return list(Group.objects.filter(uuid__in=uuids).order_by("pk"))


def theirs(units: tuple[int, ...]) -> QuerySet[Matter]:
    """What they hold, and what they have promised somebody else's matter and not done yet."""
    owed = Commitment.objects.filter(owner__in=units, delivered_at=None, dropped_at=None).values("matter")
    return Matter.objects.filter(Q(holder__in=units) | Q(pk__in=owed), phase__in=[*LIVE])


def _owed(units: tuple[int, ...]) -> QuerySet[Commitment]:
    """What they promised of matters that others hold, and have not done yet."""
    open_ = Commitment.objects.filter(owner__in=units, delivered_at=None, dropped_at=None, matter__phase__in=[*LIVE])
    return open_.exclude(matter__holder__in=units)


def _late(units: tuple[int, ...], owed: QuerySet[Commitment], now: datetime) -> Q:
    """Late is what they hold, by its own clock, and what they promised of others' matters, by the day they promised."""
    return Q(in_state("late", now), holder__in=units) | Q(
        pk__in=owed.filter(due_on__lt=local_day(now)).values("matter")
    )


def held(units: tuple[int, ...], page: str | None, *, now: datetime) -> tuple[dict[str, int], Page[Any], list[Row]]:
    """How many matters stand how with the units, and a page of those under way, the clock that ends first on top."""
    owed = _owed(units)
    when = {name: in_state(name, now) for name in STATES} | {"late": _late(units, owed, now)}
    matters = theirs(units)
    sums = {name: Count("pk", filter=when[name]) for name in STATES}
    figures = once(lambda: matters.aggregate(**sums), STATES, units, now=now)
    shown = Paginator(range(figures["running"]), ROWS).get_page(page)
    start = (shown.number - 1) * ROWS
    by_clock = part(matters.order_by(F("due_at").asc(nulls_last=True), "pk"), start, start + ROWS)
    own_day = Subquery(owed.filter(matter=OuterRef("pk")).order_by("due_on").values("due_on")[:1])
    found = list(by_clock.values_list(*SHOWN, own_day))
    rows = zip(told((row[:-1] for row in found), now=now), (row[-1] for row in found), strict=True)
    return figures, shown, [row.due_by(day, now) if day else row for row, day in rows]


def held_by_others(*, units: tuple[int, ...], uuids: frozenset[str]) -> tuple[list[Matter], list[Matter]]:
    """In one query: what others want to hand over to them, and what they had promised and a higher level works on."""
    promised = Commitment.objects.filter(owner__in=units).values("matter")
    offered = Matter.objects.filter(handover__in=uuids).exclude(handover="").order_by("pk")[:ROWS]
    climbed = Matter.objects.filter(pk__in=promised, round__gt=1, phase__in=[*LIVE]).exclude(holder__in=units)
    both = Matter.objects.filter(Q(pk__in=offered) | Q(pk__in=climbed.order_by("-pk")[:10]))
    rows = list(both.select_related("thread", "holder").only(*NAMED, "handover").order_by("pk"))
    return [row for row in rows if row.handover in uuids], [row for row in rows[::-1] if row.handover not in uuids]


def wanted_calls(*, units: tuple[int, ...]) -> QuerySet[CallRequest, Any]:
    """The calls they asked for, latest first, and what came of each."""
    rows = CallRequest.objects.filter(unit__in=units).order_by("-asked_at")
    return rows.values("matter__title", "text", "done_at", "outcome")[:10]
