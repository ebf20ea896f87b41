"""The work summary's sentences on helpers' visits."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Q

from mulin.apps.care import erased_visits
from mulin.apps.care.models import Assessment, Pair, Visit
from mulin.apps.care.models.pairing import OPEN
from mulin.apps.care.rules.participants import get_actor_uuid
from mulin.core.people.past.erased_counts import register_count_source
from mulin.core.publications import work_summary
from mulin.core.publications.work_summary import SummaryPart, SummaryScope, SummaryTopic, join_counted_clauses


def _describe_helper_visits(scope: SummaryScope) -> SummaryPart:
    recorded_by_viewer = Q(recorder=get_actor_uuid(scope.viewer))
    scope_filter = scope.build_filter(at="began_at", path="place__path", actor=recorded_by_viewer)
    visits = Visit.objects.filter(scope_filter, state__in=erased_visits.MADE_STATES)

    def count_erased(kind: str) -> int:
        worker = get_actor_uuid(scope.viewer) if scope.own_work else ""
        return erased_visits.count_erased(kind, scope.path, scope.first_day, scope.last_day, worker)

    visit_count = visits.count() + count_erased(erased_visits.VISITS)
    resident_count = visits.values("pair__person").distinct().count() + count_erased(erased_visits.RESIDENTS)
    helper_count = visits.values("pair__helper").distinct().count() + count_erased(erased_visits.HELPERS)
    opening = "登记" if scope.own_work else ""
    sentence = f"{opening}{helper_count}名帮扶人上门走访{visit_count}次，看望居民{resident_count}人。"
    sentences = [sentence] if visit_count else []

    unconfirmed_count = visits.filter(state=Visit.State.ENDED).count()
    problems = join_counted_clauses((unconfirmed_count, "帮扶走访有{}次尚待核实"))
    return SummaryPart(SummaryTopic.VISITS, sentences, problems)


def _describe_unpaired_residents(scope: SummaryScope) -> SummaryPart:
    assessments = Assessment.objects.filter(
        ended_at=None, person__left_on=None, person__place_path__startswith=scope.path
    )
    unpaired_count = assessments.exclude(person__in=Pair.objects.filter(state__in=OPEN).values("person")).count()
    return SummaryPart(
        SummaryTopic.VISITS, problems=join_counted_clauses((unpaired_count, "目前还有{}名需要帮扶的居民尚未结对"))
    )


def _list_summary_parts(scope: SummaryScope) -> Iterator[SummaryPart]:
    yield _describe_helper_visits(scope)
    if not scope.own_work:
        yield _describe_unpaired_residents(scope)


def register_summary() -> None:
    work_summary.register("care", _list_summary_parts)
    register_count_source(erased_visits.SOURCE, erased_visits.prepare_visit_count)
