"""Tables in the work summary: the rows that were filled in. Visits and calls are counted by the contact record."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Count, F, Q
from django.utils import translation

from mulin.apps.rounds.models import Answer, Round
from mulin.core.publications import work_summary
from mulin.core.publications.work_summary import SummaryPart, SummaryScope, SummaryTopic

MOST_NAMED_TABLES = 5


def _list_summary_parts(scope: SummaryScope) -> Iterator[SummaryPart]:
    table = "attempt__stop__round"
    in_scope = scope.build_filter(at="at", path=f"{table}__place_path", actor=Q(attempt__recorded_by=scope.viewer.ref))
    answers = Answer.objects.filter(in_scope, attempt__stop__deleted_at=None, replaced=False)
    # The cells with which a table was imported are no work of that day.
    answers = answers.exclude(attempt__from_table=True, at=F(f"{table}__made_at")).exclude(state=Answer.State.REFUSED)

    tables = answers.values_list(f"{table}__title", f"{table}__target")
    counts = list(tables.annotate(rows=Count("attempt__stop", distinct=True)).order_by("-rows", f"{table}__title"))
    if not counts:
        return

    with translation.override("zh-hans"):
        clauses = [f"“{title}”{rows}{Round.Target(target).label}" for title, target, rows in counts[:MOST_NAMED_TABLES]]
    yield SummaryPart(SummaryTopic.VISITS, [f"开展登记工作{len(counts)}项，其中{'、'.join(clauses)}。"])


def register_summary() -> None:
    work_summary.register("rounds", _list_summary_parts)
