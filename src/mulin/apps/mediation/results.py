"""The summary's count of mediations. A case is confidential, so nothing else is told of it."""

from __future__ import annotations

from collections.abc import Iterator

from django.urls import reverse

from mulin.apps.mediation.community_figures import count_opened_cases
from mulin.apps.mediation.rules import compute_mediation_state
from mulin.core.publications import results
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultScope,
    build_total,
)
from mulin.core.publications.work_summary import join_counted_clauses
from mulin.core.records.models import Entry
from mulin.core.records.writing import group_entries_by_thread


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if scope.public:
        return

    entries = Entry.objects.filter(
        thread__kind="mediation", thread__place_path__below=scope.path, thread__changed_at__gte=scope.start
    )
    agreed_count = 0
    for _thread_id, history in group_entries_by_thread(entries):
        opening = history[0]
        if not scope.own_work or opening.actor == scope.viewer.ref:
            agreed_count += scope.has_day(compute_mediation_state(history).signed_on)

    opened_count = count_opened_cases(scope).total()
    sentences = join_counted_clauses((opened_count, "受理纠纷调解{}起"), (agreed_count, "达成调解协议{}起"))
    yield build_total("mediation", Heading.SAFETY, sentences, "纠纷调解", reverse("mediation:cases"))


def register_results() -> None:
    results.register("mediation", _list_results)
