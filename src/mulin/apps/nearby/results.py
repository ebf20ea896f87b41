"""Facilities that were opened or closed, as results."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta

from django.db.models import Q
from django.urls import reverse

from mulin.apps.nearby.queries.coverage import LISTED_AS_CLOSED
from mulin.core.places import opening_hours
from mulin.core.places.models import Facility, StepFree
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.publications import news, results
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultScope,
    build_total,
)

MAX_NAMED = 10
_NEW_FOR = timedelta(days=60)


def _describe_new_facility(facility: Facility) -> str:
    hours = ""
    if facility.hours:
        hours = f"开放时间：{opening_hours.describe_opening_hours(parse_opening_hours(facility.hours))}。"
    access_sentences = {StepFree.YES: "轮椅可以进入。", StepFree.NO: "门口有台阶，使用轮椅请提前联系。"}
    access = access_sentences.get(StepFree(facility.step_free), "")
    phone = f"电话{facility.phone}。" if facility.phone else ""
    return f"{facility.name}，{hours}{access}{phone}" if hours or access or phone else ""


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if scope.own_work:
        return

    first_day = scope.first_day + timedelta(days=1) if scope.public else scope.first_day  # the last issue had that day
    days = (first_day, scope.last_day)
    is_local = scope.match_past_place(Facility)
    facilities = Facility.objects.filter(is_local).order_by("starts_on", "pk")
    link = reverse("nearby:where")

    # The day on which a facility was listed says nothing of its age. An opening that was listed late is news then.
    is_new = Q(opened_on__range=days)
    if scope.public:
        is_new |= Q(opened_on__range=(first_day - _NEW_FOR, scope.last_day), starts_on__range=days)
    if added := list(facilities.filter(is_new).exclude(ends_on__range=days)):
        names = list(dict.fromkeys(facility.name for facility in added))  # a centre has a row for each need
        ending = "等。" if len(names) > MAX_NAMED else "。"
        sentence = f"新开放便民设施{len(names)}处：{'、'.join(names[:MAX_NAMED])}{ending}"
        yield replace(
            build_total("facilities", Heading.SERVICES, [sentence], "生活圈", link),
            public=True,
            headline=f"生活圈新添{names[0]}" + (f"等{len(names)}处设施" if len(names) > 1 else ""),
            details=list(filter(None, map(_describe_new_facility, added[:MAX_NAMED]))),
            section=news.NEARBY,
        )

    closed = facilities.filter(ends_on__range=days).exclude(LISTED_AS_CLOSED)[:MAX_NAMED]
    if scope.public and closed:
        sentences = [f"{row.name}开放至{scope.format_day(row.ends_on)}。" for row in closed if row.ends_on]
        total = build_total("closed-facilities", Heading.SERVICES, sentences, "生活圈", link)
        yield replace(total, public=True, headline=f"{closed[0].name}不再开放", section=news.NEARBY)


def register_results() -> None:
    results.register("nearby", _list_results)
