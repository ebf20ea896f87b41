"""Tables in the work summary: the rows that were filled in. Visits and calls are counted by the contact record."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta

from django.db.models import Count, F, Q, QuerySet
from django.utils import translation

from mulin.apps.rounds.models import Answer, Round
from mulin.apps.rounds.queries.logs import select_day_cells
from mulin.core.places.past_communities import list_rows_merged_after
from mulin.core.publications import work_summary
from mulin.core.publications.summary_titles import quote_title
from mulin.core.publications.work_summary import SummaryPart, SummaryScope, SummaryTopic

MOST_NAMED_TABLES = 5


def _build_period_filter(scope: SummaryScope, tables: QuerySet[Round]) -> Q:
    """Return a `Q` for some tables' answers in a period: in a log by their row's day, elsewhere by their own."""
    is_own = Q(attempt__recorded_by=scope.viewer.ref)
    day_cells = select_day_cells(tables)
    days_in_period = day_cells.filter(number__range=(scope.first_day.toordinal(), scope.last_day.toordinal()))

    is_logged = Q(attempt__stop__in=days_in_period.values("shown_in"))
    if scope.own_work:
        is_logged &= is_own

    is_answered = replace(scope, path="").build_filter(at="at", path="attempt__stop__round__place_path", actor=is_own)
    is_answered &= Q(attempt__stop__round__in=tables)
    return is_logged | (is_answered & ~Q(attempt__stop__in=day_cells.values("shown_in")))


def _build_scope_filter(scope: SummaryScope) -> Q:
    """Return a `Q` for a summary's answers; a table follows a merger, but its earlier answers count where it was."""
    is_here = Q(place_path__startswith=scope.path)
    is_counted = Q()
    for merged in reversed(list_rows_merged_after(scope.first_day, Round)):
        if merged.on <= scope.last_day:
            is_counted |= _build_period_filter(replace(scope, first_day=merged.on), Round.objects.filter(is_here))
            scope = replace(scope, last_day=merged.on - timedelta(days=1))

        if merged.path.startswith(scope.path):
            is_here |= Q(pk__in=merged.keys)
        else:
            is_here &= ~Q(pk__in=merged.keys)
    return is_counted | _build_period_filter(scope, Round.objects.filter(is_here))


def _list_summary_parts(scope: SummaryScope) -> Iterator[SummaryPart]:
    table = "attempt__stop__round"
    answers = Answer.objects.filter(_build_scope_filter(scope), attempt__stop__deleted_at=None, replaced=False)
    answers = answers.exclude(Answer.IN_DELETED_COLUMN)
    # The cells with which a table was imported are no work of that day.
    answers = answers.exclude(attempt__from_table=True, at=F(f"{table}__made_at")).exclude(state=Answer.State.REFUSED)

    tables = answers.values_list(f"{table}__title", f"{table}__target")
    counts = list(tables.annotate(rows=Count("attempt__stop", distinct=True)).order_by("-rows", f"{table}__title"))
    if not counts:
        return

    with translation.override("zh-hans"):
        clauses = [
            f"{quote_title(title)}{rows}{Round.Target(target).label}"
            for title, target, rows in counts[:MOST_NAMED_TABLES]
        ]
    yield SummaryPart(SummaryTopic.VISITS, [f"开展登记工作{len(counts)}项，其中{'、'.join(clauses)}。"])


def register_summary() -> None:
    work_summary.register("rounds", _list_summary_parts)
