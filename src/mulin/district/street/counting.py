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
# The rows, annotated with `month`; the lookup of their category; the condition of each count.
CountQuery = tuple[QuerySet[Any], str, Mapping[str, Q]]


def _annotate_month(rows: QuerySet[Any], column: str, period: Period, *, days: bool = False) -> QuerySet[Any]:
    """Limit rows to a period and annotate each with its month's number; `days` says that the column holds dates."""

    def get_month_start(month: Month) -> date:
        return month.first if days else month.start

    period_start = get_month_start(period.months[0])
    period_end = get_month_start(Month(period.months[-1].following))
    rows_in_period = rows.filter(**{f"{column}__gte": period_start, f"{column}__lt": period_end})

    # Latest month first, since a row gets the first case that it matches.
    whens = (
        When(Q(**{f"{column}__gte": get_month_start(month)}), then=month.number) for month in reversed(period.months)
    )
    annotated_rows: QuerySet[Any] = rows_in_period.annotate(month=Case(*whens, output_field=IntegerField()))
    return annotated_rows


def _list_count_queries(period: Period, now: datetime) -> Iterator[CountQuery]:
    """Yield the querysets and conditions to count, the same as on the sub-district's overview and rates pages."""
    figures = build_overview_figure_queries(to_local_date(now))
    month_numbers = [month.number for month in period.months]
    yield _annotate_month(figures["opened"].rows, "opened_at", period), "category", {"opened": ALL}
    yield _annotate_month(figures["delivered"].rows, "delivered_at", period), "matter__category", {"delivered": ALL}

    due_rows = _annotate_month(figures["due"].rows, "due_on", period, days=True)
    yield due_rows, "matter__category", {"due": ALL, "on_time": ON_TIME}

    rounds = Round.objects.exclude(result=RoundResult.MERGED)
    # Of a rate's conditions, "all" is the denominator, "good" the numerator and "silent" those left without a verdict.
    answered = rates.build_rate_conditions(RateKind.ANSWERED, now)
    solved = rates.build_rate_conditions(RateKind.SOLVED, now)
    satisfied = rates.build_rate_conditions(RateKind.SATISFIED, now)
    yield (
        rounds.filter(due_month__in=month_numbers).annotate(month=F("due_month")),
        "matter__category",
        {"answer_due": answered["all"], "answered": answered["good"]},
    )

    ended_conditions = {"judged": solved["all"], "solved": solved["good"], "unjudged": solved["silent"]}
    yield (
        rounds.filter(end_month__in=month_numbers).annotate(month=F("end_month")),
        "matter__category",
        {**ended_conditions, "rated": satisfied["all"], "satisfied": satisfied["good"]},
    )


def _count_by_month_and_category(period: Period, now: datetime) -> list[dict[str, Any]]:
    totals: dict[tuple[int, str], dict[str, int]] = defaultdict(lambda: dict.fromkeys(MONTHLY_COUNTS, 0))
    for rows, category_lookup, conditions in _list_count_queries(period, now):
        aggregates = {
            f"n_{name}": Count("pk", filter=condition or None)  # `ALL` is empty, and means no filter
            for name, condition in conditions.items()
        }
        grouped_rows = rows.order_by().values_list("month", category_lookup).annotate(**aggregates)
        for month, code, *numbers in grouped_rows:  # one number for each condition, in their order
            totals[month, code].update(zip(conditions, numbers, strict=True))

    return [
        {"month": Month(month).text, "category": code, **counts}
        for (month, code), counts in sorted(totals.items())
        if any(counts.values())
    ]


def _count_open_matters(now: datetime) -> list[dict[str, Any]]:
    states = {name: Count("pk", filter=build_state_condition(name, now)) for name in CURRENT_COUNTS}
    rows = Matter.objects.filter(phase__in=[*LIVE]).order_by().values("category").annotate(**states)
    return sorted(map(dict, rows), key=lambda row: str(row["category"]))


def compute_monthly_matter_statistics(period: Period, now: datetime) -> dict[str, Any]:
    """Count matters by month and category from the current records, along with the matters open now."""
    monthly_counts = {
        f"in_{month.number}": Count("pk", filter=build_voices_in_month_filter(month)) for month in period.months
    }
    voice_counts = Voice.objects.aggregate(**monthly_counts, waiting=Count("pk", filter=Q(state=Voice.State.WAITING)))
    return {
        "months": [month.text for month in period.months],
        "least": rates.get_minimum_sample_size(to_local_date(now)),
        "categories": [
            {"code": category.code, "name": category.name, "name_en": category.name_en}
            for category in categories.get_all_categories().values()
        ],
        "monthly": _count_by_month_and_category(period, now),
        "standing": _count_open_matters(now),
        "requests": [{"month": month.text, "heard": voice_counts[f"in_{month.number}"]} for month in period.months],
        "waiting": voice_counts["waiting"],
    }


def _serialize_indicator_sum(cell: IndicatorCell) -> dict[str, int | None]:
    return {"good": cell.good, "n": cell.n, "silent": cell.silent, "median": cell.value}


def _build_value_histogram(
    definition: indicator_definitions.IndicatorDefinition, span: MonthRange
) -> list[dict[str, int]]:
    """Count how often each value occurs, because a combined median cannot be computed from separate medians."""
    amounts: Counter[int] = Counter()
    for observation, times in Counter(definition.count(span)).items():
        amount = observation.good  # for a median, `good` holds the amount; None is not counted
        if amount is not None:
            amounts[amount] += times
    return [{"amount": amount, "n": frequency} for amount, frequency in sorted(amounts.items())]


def collect_resident_closeness_indicators(latest_month: date, now: datetime) -> dict[str, Any]:
    """Return the stored indicators of closeness to residents for the latest month up to the one requested.

    These are the indicators under the four headings in `DISTANCES`, such as "care" and "culture".
    """
    # `find_latest_indicator_month` looks only at months before that of the given day. So for March it is given the 1st
    # of April, or today if that is earlier, which leaves out a month that has not ended.
    before_day = min(shift_month(latest_month, 1), to_local_date(now))
    month = compute.find_latest_indicator_month(before_day)
    if month is None:
        return {"month": None, "figures": []}

    definitions = [
        definition
        for definition in indicator_definitions.list_indicators_in_force(month)
        if definition.heading in DISTANCES
    ]
    history = IndicatorHistory(month, definitions)
    figures = []
    for definition in definitions:
        # The stored figures cover the days `first` to `last`, and give one cell for each place's path.
        stored = history.find_current_count(definition)
        if not stored:
            continue

        subdistrict_path = history.top.path
        stored_cell = stored[subdistrict_path]  # as first stored
        recount = stored.again  # a later count of the same months, if it differed at any place
        recounted = None
        if recount and recount[subdistrict_path] != stored_cell:
            recounted = _serialize_indicator_sum(recount[subdistrict_path])

        # The amounts are counted anew, which is possible only with the definition's current version.
        has_amounts = definition.shape is Aggregation.MEDIAN and stored.version == definition.version
        amounts = _build_value_histogram(definition, MonthRange(stored.first, stored.last)) if has_amounts else []
        figures.append(
            {
                "key": definition.key,
                "version": stored.version,
                "distance": definition.heading,
                "first": stored.first.isoformat(),
                "last": stored.last.isoformat(),
                "kept": _serialize_indicator_sum(stored_cell),
                "recounted": recounted,
                "amounts": amounts,
            }
        )

    return {"month": f"{month:%Y-%m}", "figures": figures}
