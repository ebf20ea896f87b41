"""The work summary's sentences on helpers' visits."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Q

from mulin.apps.care.models import Assessment, Pair, Visit
from mulin.apps.care.models.pairing import OPEN
from mulin.apps.care.rules.participants import get_actor_uuid
from mulin.core.publications import work_summary
from mulin.core.publications.work_summary import SummaryPart, SummaryScope, SummaryTopic, join_counted_clauses


def _describe_helper_visits(scope: SummaryScope) -> SummaryPart:
    recorded_by_viewer = Q(recorder=get_actor_uuid(scope.viewer))
    chosen = scope.build_filter(at="began_at", path="pair__person__place_path", actor=recorded_by_viewer)
    visits = Visit.objects.filter(chosen, state__in=(Visit.State.ENDED, Visit.State.CONFIRMED))

    count = visits.count()
    residents = visits.values("pair__person").distinct().count()
    helpers = visits.values("pair__helper").distinct().count()
    sentence = f"{'登记' if scope.own_work else ''}{helpers}名帮扶人上门走访{count}次，看望居民{residents}人。"

    unconfirmed = visits.filter(state=Visit.State.ENDED).count()
    problems = join_counted_clauses((unconfirmed, "帮扶走访有{}次尚待核实"))
    return SummaryPart(SummaryTopic.VISITS, [sentence] if count else [], problems)


def _describe_unpaired_residents(scope: SummaryScope) -> SummaryPart:
    needing = Assessment.objects.filter(ended_at=None, person__left_on=None, person__place_path__startswith=scope.path)
    unpaired = needing.exclude(person__in=Pair.objects.filter(state__in=OPEN).values("person")).count()
    return SummaryPart(
        SummaryTopic.VISITS, problems=join_counted_clauses((unpaired, "目前还有{}名需要帮扶的居民没有结对"))
    )


def _list_summary_parts(scope: SummaryScope) -> Iterator[SummaryPart]:
    yield _describe_helper_visits(scope)
    if not scope.own_work:
        yield _describe_unpaired_residents(scope)


def register_summary() -> None:
    work_summary.register("care", _list_summary_parts)
