"""Paired help as results: sums only, no names."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from django.db.models import Count, Q
from django.urls import reverse

from mulin.apps.care import erased_visits
from mulin.apps.care.figures import MIN_HOUSEHOLDS
from mulin.apps.care.models import Assessment, Pair, Visit
from mulin.apps.care.models.pairing import OPEN
from mulin.apps.care.rules.participants import get_actor_uuid
from mulin.core.people.past.erased_counts import register_count_source
from mulin.core.publications import news, results
from mulin.core.publications.results import (
    MIN_CARE_FIGURE,
    Heading,
    Result,
    ResultKind,
    ResultScope,
    build_total,
)


def _describe_pairs(scope: ResultScope) -> tuple[int, str]:
    """Return how many residents had a helper at the end of the period, and a sentence on it."""
    pairs = Pair.objects.filter(person__place_path__below=scope.path, began_at__lt=scope.end, covers=None)
    pairs = pairs.exclude(ended_at__lt=scope.end).exclude(end=Pair.End.ONCE)
    totals = pairs.aggregate(residents=Count("person", distinct=True), helpers=Count("helper", distinct=True))
    day = scope.format_day(scope.last_day)
    return totals["residents"], f"截至{day}，{totals['helpers']}名帮扶人与{totals['residents']}名居民结对。"


def _describe_visits(scope: ResultScope) -> tuple[int, str]:
    """Return how many residents were visited, and a sentence on it."""
    worker = get_actor_uuid(scope.viewer) if scope.own_work else ""
    in_scope = scope.build_filter(at="began_at", path="place__path", actor=Q(recorder=worker))
    totals = Visit.objects.filter(in_scope, state__in=erased_visits.MADE_STATES).aggregate(
        visits=Count("pk"),
        residents=Count("pair__person", distinct=True),
        helpers=Count("pair__helper", distinct=True),
        unconfirmed=Count("pk", filter=Q(state=Visit.State.ENDED)),
    )

    def count_erased(kind: str) -> int:
        return erased_visits.count_erased(kind, scope.path, scope.first_day, scope.last_day, worker)

    visit_count = totals["visits"] + count_erased(erased_visits.VISITS)
    resident_count = totals["residents"] + count_erased(erased_visits.RESIDENTS)
    helper_count = totals["helpers"] + count_erased(erased_visits.HELPERS)
    opening = "先后有" if helper_count > 1 else ""  # they may be more than are still paired
    if scope.own_work:
        opening = "登记"
    caveat = f"，其中{totals['unconfirmed']}次尚待核实" if scope.public and totals["unconfirmed"] else ""
    return (
        resident_count,
        f"{opening}{helper_count}名帮扶人上门走访{visit_count}次，看望居民{resident_count}人{caveat}。",
    )


def _describe_unpaired(scope: ResultScope) -> tuple[int, str]:
    """Return how many residents still wait for a helper, and a sentence on it."""
    assessments = Assessment.objects.filter(ended_at=None, person__left_on=None, person__place_path__below=scope.path)
    count = assessments.exclude(person__in=Pair.objects.filter(state__in=OPEN).values("person")).count()
    return count, f"目前还有{count}名需要帮扶的居民尚未结对。"


def _build_line(key: str, figures: Sequence[tuple[int, str]], scope: ResultScope) -> Result:
    fewest_residents = MIN_HOUSEHOLDS if scope.public else 1
    sentences = [sentence for count, sentence in figures if count >= fewest_residents]
    material = "".join(sentence for count, sentence in figures if count >= MIN_CARE_FIGURE)
    link = "" if scope.public else reverse("care:desk")
    return replace(build_total(key, Heading.SERVICES, sentences, "结对帮扶", link), material=material)


def _list_results(scope: ResultScope) -> Iterator[Result]:
    visits = _describe_visits(scope)
    if scope.own_work:
        yield _build_line("pairs", [visits], scope)
        return

    figures = [_describe_pairs(scope), visits]
    shortfalls = [] if scope.past else [_describe_unpaired(scope)]
    visited_count, _sentence = visits
    if not scope.public:
        yield _build_line("pairs", figures, scope)
        yield replace(_build_line("unpaired", shortfalls, scope), kind=ResultKind.PROBLEM, weight=1)
    elif visited_count >= MIN_HOUSEHOLDS:
        line = _build_line("pairs", [*figures, *shortfalls], scope)
        yield replace(line, public=True, headline=f"帮扶人上门看望{visited_count}位居民", section=news.HELP)


def register_results() -> None:
    results.register("pairs", _list_results)
    register_count_source(erased_visits.SOURCE, erased_visits.prepare_visit_count)
