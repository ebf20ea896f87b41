"""Tables as results: the rows that were filled in. Visits and calls are counted by the contact record."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta

from django.db.models import Count, F, Min, Q, QuerySet
from django.urls import reverse

from mulin.apps.rounds.models import Answer, Table
from mulin.apps.rounds.queries.logs import select_day_cells
from mulin.core.dates import end_of_day, start_of_day
from mulin.core.places.past_communities import list_rows_merged_after
from mulin.core.publications import results
from mulin.core.publications.results import (
    MIN_CARE_FIGURE,
    PEOPLE_PER_WEIGHT,
    Heading,
    Result,
    ResultKind,
    ResultScope,
)
from mulin.core.publications.summary_titles import quote_title
from mulin.core.publications.work_summary import join_counted_clauses


def _build_period_filter(scope: ResultScope, tables: QuerySet[Table]) -> Q:
    """Return a `Q` for some tables' answers in a period: in a log by their row's day, elsewhere by their own."""
    is_own = Q(attempt__recorded_by=scope.viewer.ref) if scope.own_work else Q()
    day_cells = select_day_cells(tables)
    days_in_period = day_cells.filter(number__range=(scope.first_day.toordinal(), scope.last_day.toordinal()))

    is_logged = Q(attempt__row__in=days_in_period.values("shown_in"))
    is_answered = Q(at__gte=start_of_day(scope.first_day), at__lt=end_of_day(scope.last_day))
    is_answered &= Q(attempt__row__table__in=tables)
    return is_own & (is_logged | (is_answered & ~Q(attempt__row__in=day_cells.values("shown_in"))))


def _build_scope_filter(scope: ResultScope) -> Q:
    """Return a `Q` for a summary's answers; a table follows a merger, but its earlier answers count where it was."""
    is_here = Q(place_path__startswith=scope.path)
    is_counted = Q()
    for merged in reversed(list_rows_merged_after(scope.first_day, Table)):
        if merged.on <= scope.last_day:
            is_counted |= _build_period_filter(replace(scope, first_day=merged.on), Table.objects.filter(is_here))
            scope = replace(scope, last_day=merged.on - timedelta(days=1))

        if merged.path.startswith(scope.path):
            is_here |= Q(pk__in=merged.keys)
        else:
            is_here &= ~Q(pk__in=merged.keys)
    return is_counted | _build_period_filter(scope, Table.objects.filter(is_here))


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if scope.public:
        return

    table = "attempt__row__table"
    answers = Answer.objects.filter(_build_scope_filter(scope), attempt__row__deleted_at=None, replaced=False)
    answers = answers.exclude(Answer.IN_DELETED_COLUMN)
    # The cells with which a table was imported are no work of that day.
    answers = answers.exclude(attempt__from_table=True, at=F(f"{table}__made_at")).exclude(state=Answer.State.REFUSED)

    # A table that is repeated, or kept in several communities, gives one line.
    totals = (
        answers.values_list(f"{table}__title", f"{table}__target")
        .annotate(
            first=Min(table),
            tables=Count(table, distinct=True),
            rows=Count("attempt__row", distinct=True),
            reports=Count("report_number", distinct=True, filter=~Q(report_number="")),
        )
        .order_by("-rows", "first")
    )
    first_tables = Table.objects.in_bulk([first_id for _title, _target, first_id, *_counts in totals])

    for title, target, first_id, table_count, row_count, report_count in totals:
        first_table = first_tables[first_id]
        is_single = table_count == 1
        sentence = f"{'' if is_single else '累计'}登记{quote_title(title)}{row_count}{Table.Target(target).label}。"
        yield Result(
            key=f"table:{first_table.uuid}",
            kind=ResultKind.RESULT,
            category=f"tables:{first_table.kind}",
            heading=Heading.SAFETY
            if first_table.kind in (Table.Kind.INSPECTION, Table.Kind.WELFARE)
            else Heading.SERVICES,
            sentences=[sentence, *join_counted_clauses((report_count, "发现的{}个问题已登记为诉求"))],
            link=reverse("rounds:round", args=[first_table.uuid]) if is_single else reverse("rounds:list"),
            source="登记表",
            place_path=first_table.place_path if is_single else "",
            weight=row_count // PEOPLE_PER_WEIGHT,
            material="" if row_count < MIN_CARE_FIGURE else None,
        )


def register_results() -> None:
    results.register("rounds", _list_results)
