"""A sub-district's counts for its district: summable integers, including private matters but no text."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping
from datetime import date, datetime
from typing import Any

from django.db.models import Case, Count, F, IntegerField, Q, QuerySet, When

from mulin.apps.reports.queries.figures import ON_TIME, build_overview_figure_queries
from mulin.apps.reports.queries.month import build_voices_in_month_filter
from mulin.apps.reports.queries.overview import Period
from mulin.apps.voice.models import Matter, Round, Voice
from mulin.apps.voice.queries import categories, rates
from mulin.apps.voice.queries.matters import build_state_condition
from mulin.apps.voice.rules.matter import LIVE
from mulin.apps.voice.rules.month import Month
from mulin.apps.voice.rules.rates import RateKind
from mulin.apps.voice.rules.state import RoundResult
from mulin.core.dates import shift_month, to_local_date
from mulin.core.indicators import compute
from mulin.core.indicators.queries import IndicatorCell, IndicatorHistory
from mulin.core.records import indicator_definitions
from mulin.core.records.indicator_definitions import DISTANCES, Aggregation, MonthRange
from mulin.district.api_schemas import CURRENT_COUNTS, MONTHLY_COUNTS

ALL = Q()
CountQuery = tuple[
    QuerySet[Any], str, Mapping[str, Q]
]  # rows with their `month`, the lookup of their category, the counts


def _annotate_month(rows: QuerySet[Any], column: str, period: Period, *, days: bool = False) -> QuerySet[Any]:
    edges = [*period.months, Month(period.months[-1].following)]
    starts = {month.number: month.first if days else month.start for month in edges}
    whens = (When(Q(**{f"{column}__gte": starts[one.number]}), then=one.number) for one in reversed(period.months))
    within = {f"{column}__gte": starts[edges[0].number], f"{column}__lt": starts[edges[-1].number]}
    found: QuerySet[Any] = rows.filter(**within).annotate(month=Case(*whens, output_field=IntegerField()))
    return found


def _list_count_queries(period: Period, now: datetime) -> Iterator[CountQuery]:
    """Yield the querysets and conditions to count, the same as on the sub-district's overview and rates pages."""
    figures = build_overview_figure_queries(to_local_date(now))
    numbers = [month.number for month in period.months]
    yield _annotate_month(figures["opened"].rows, "opened_at", period), "category", {"opened": ALL}
    yield _annotate_month(figures["delivered"].rows, "delivered_at", period), "matter__category", {"delivered": ALL}
    due = _annotate_month(figures["due"].rows, "due_on", period, days=True)
    yield due, "matter__category", {"due": ALL, "on_time": ON_TIME}
    rounds = Round.objects.exclude(result=RoundResult.MERGED)
    answered, solved, satisfied = (
        rates.build_rate_conditions(which, now) for which in (RateKind.ANSWERED, RateKind.SOLVED, RateKind.SATISFIED)
    )
    yield (
        rounds.filter(due_month__in=numbers).annotate(month=F("due_month")),
        "matter__category",
        {"answer_due": answered["all"], "answered": answered["good"]},
    )
    ended = {"judged": solved["all"], "solved": solved["good"], "unjudged": solved["silent"]}
    yield (
        rounds.filter(end_month__in=numbers).annotate(month=F("end_month")),
        "matter__category",
        {**ended, "rated": satisfied["all"], "satisfied": satisfied["good"]},
    )


def _count_by_month_and_category(period: Period, now: datetime) -> list[dict[str, Any]]:
    found: dict[tuple[int, str], dict[str, int]] = defaultdict(lambda: dict.fromkeys(MONTHLY_COUNTS, 0))
    for rows, category, conditions in _list_count_queries(period, now):
        counts = {f"n_{name}": Count("pk", filter=condition or None) for name, condition in conditions.items()}
        for month, code, *numbers in rows.order_by().values_list("month", category).annotate(**counts):
            found[month, code].update(zip(conditions, numbers, strict=True))
    return [
        {"month": Month(month).text, "category": code, **counts}
        for (month, code), counts in sorted(found.items())
        if any(counts.values())
    ]


def _count_open_matters(now: datetime) -> list[dict[str, Any]]:
    states = {name: Count("pk", filter=build_state_condition(name, now)) for name in CURRENT_COUNTS}
    rows = Matter.objects.filter(phase__in=[*LIVE]).order_by().values("category").annotate(**states)
    return sorted(map(dict, rows), key=lambda row: str(row["category"]))


def compute_monthly_case_statistics(period: Period, now: datetime) -> dict[str, Any]:
    """Count cases by month and category from the current records, along with the cases open now."""
    heard = {f"in_{month.number}": Count("pk", filter=build_voices_in_month_filter(month)) for month in period.months}
    requests = Voice.objects.aggregate(**heard, waiting=Count("pk", filter=Q(state=Voice.State.WAITING)))
    return {
        "months": [month.text for month in period.months],
        "least": rates.get_minimum_sample_size(to_local_date(now)),
        "categories": [
            {"code": one.code, "name": one.name, "name_en": one.name_en}
            for one in categories.get_all_categories().values()
        ],
        "monthly": _count_by_month_and_category(period, now),
        "standing": _count_open_matters(now),
        "requests": [{"month": month.text, "heard": requests[f"in_{month.number}"]} for month in period.months],
        "waiting": requests["waiting"],
    }


def _serialize_indicator_sum(cell: IndicatorCell) -> dict[str, int | None]:
    return {"good": cell.good, "n": cell.n, "silent": cell.silent, "median": cell.value}


def _build_value_histogram(one: indicator_definitions.IndicatorDefinition, span: MonthRange) -> list[dict[str, int]]:
    """Count how often each value occurs, because a combined median cannot be computed from separate medians."""
    amounts: Counter[int] = Counter()
    for case, times in Counter(one.count(span)).items():
        if case.good is not None:
            amounts[case.good] += times
    return [{"amount": amount, "n": n} for amount, n in sorted(amounts.items())]


def collect_resident_closeness_indicators(wanted: date, now: datetime) -> dict[str, Any]:
    """Return the stored indicators of closeness to residents for the latest month up to the one requested."""
    month = compute.find_latest_indicator_month(min(shift_month(wanted, 1), to_local_date(now)))
    if month is None:
        return {"month": None, "figures": []}
    counted = [one for one in indicator_definitions.list_indicators_in_force(month) if one.heading in DISTANCES]
    book = IndicatorHistory(month, counted)
    figures = []
    for one in counted:
        if count := book.find_current_count(one):
            top = book.top.path
            has_amounts = one.shape is Aggregation.MEDIAN and count.version == one.version
            again = count.again[top] if count.again and count.again[top] != count[top] else None
            figures.append(
                {
                    "key": one.key,
                    "version": count.version,
                    "distance": one.heading,
                    "first": count.first.isoformat(),
                    "last": count.last.isoformat(),
                    "kept": _serialize_indicator_sum(count[top]),
                    "recounted": again and _serialize_indicator_sum(again),
                    "amounts": _build_value_histogram(one, MonthRange(count.first, count.last)) if has_amounts else [],
                }
            )
    return {"month": f"{month:%Y-%m}", "figures": figures}
