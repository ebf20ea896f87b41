"""Paired help as results: sums only, no names."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import timedelta

from django.db.models import Count, Q, QuerySet
from django.urls import reverse

from mulin.apps.care import erased_pairs, erased_visits
from mulin.apps.care.community_figures import count_made_visits, get_recording_worker, select_made_visits
from mulin.apps.care.figures import MIN_HOUSEHOLDS
from mulin.apps.care.models import Assessment, Pair, Visit
from mulin.core.people.past.erased_counts import register_count_source
from mulin.core.people.past.roll import PastRoll
from mulin.core.publications import news, results
from mulin.core.publications.results import (
    MIN_CARE_FIGURE,
    Heading,
    Result,
    ResultKind,
    ResultScope,
    build_total,
)

LONGEST_WAIT = timedelta(days=31)  # the rarest visits are monthly


def _select_standing_pairs(scope: ResultScope) -> QuerySet[Pair]:
    """Return the pairs that stood at the end of the period, by where the resident lived then."""
    people = PastRoll(scope.last_day).select_people_of_area(scope.path)
    pairs = erased_pairs.select_lasting_pairs().filter(person__in=people, began_at__lt=scope.end)
    return pairs.exclude(ended_at__lt=scope.end)


def _describe_pairs(scope: ResultScope) -> tuple[int, str]:
    """Return how many residents had a helper at the end of the period, and a sentence on it."""
    pairs = _select_standing_pairs(scope)
    totals = pairs.aggregate(residents=Count("person", distinct=True), helpers=Count("helper", distinct=True))
    resident_count = totals["residents"] + erased_pairs.count_erased(erased_pairs.RESIDENTS, scope.path, scope.last_day)
    helper_count = totals["helpers"] + erased_pairs.count_erased(erased_pairs.HELPERS, scope.path, scope.last_day)
    day = scope.format_day(scope.last_day)
    return resident_count, f"截至{day}，{helper_count}名帮扶人与{resident_count}名居民结对。"


def _describe_visits(scope: ResultScope) -> tuple[int, str]:
    """Return how many residents were visited, and a sentence on it."""
    worker = get_recording_worker(scope)
    totals = select_made_visits(scope).aggregate(
        residents=Count("pair__person", distinct=True),
        helpers=Count("pair__helper", distinct=True),
        unconfirmed=Count("pk", filter=Q(state=Visit.State.ENDED)),
    )

    def count_erased(kind: str) -> int:
        return erased_visits.count_erased(kind, scope.path, scope.first_day, scope.last_day, worker)

    visit_count = count_made_visits(scope).total()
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


def _describe_unvisited(scope: ResultScope) -> tuple[int, str]:
    """Return how many paired residents had no visit in the period's last month, and a sentence on it."""
    since = min(scope.end, scope.now) - LONGEST_WAIT
    visits = Visit.objects.filter(state__in=erased_visits.MADE_STATES, began_at__gte=since, began_at__lt=scope.end)
    # A pair that was entered lately may be years old, but its visits could not have been recorded.
    pairs = _select_standing_pairs(scope).filter(began_at__lt=since, made_at__lt=since)
    count = pairs.exclude(person__in=visits.values("pair__person")).values("person").distinct().count()
    return count, f"截至{scope.format_day(scope.last_day)}，{count}名已结对的居民超过一个月没有帮扶人走访记录。"


def _describe_unpaired(scope: ResultScope) -> tuple[int, str]:
    """Return how many residents waited for a helper at the end of the period, and a sentence on it."""
    roll = PastRoll(scope.last_day)
    residents = roll.select_people_of_area(scope.path).filter(roll.build_resident_filter())
    assessments = Assessment.objects.filter(person__in=residents, assessed_on__lte=scope.last_day)
    assessments = assessments.exclude(ended_at__lt=scope.end)
    pairs = Pair.objects.filter(Q(made_at__lt=scope.end) | Q(began_at__lt=scope.end)).exclude(ended_at__lt=scope.end)

    count = assessments.exclude(person__in=pairs.values("person")).values("person").distinct().count()
    when = f"截至{scope.format_day(scope.last_day)}，" if scope.is_closed else "目前"
    return count, f"{when}还有{count}名需要帮扶的居民尚未结对。"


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
        shortfalls.append(_describe_unvisited(scope))
        yield replace(_build_line("unpaired", shortfalls, scope), kind=ResultKind.PROBLEM, weight=1)
    elif visited_count >= MIN_HOUSEHOLDS:
        line = _build_line("pairs", [*figures, *shortfalls], scope)
        yield replace(line, public=True, headline=f"帮扶人上门看望{visited_count}位居民", section=news.HELP)


def register_results() -> None:
    results.register("pairs", _list_results)
    register_count_source(erased_visits.SOURCE, erased_visits.prepare_visit_count)
