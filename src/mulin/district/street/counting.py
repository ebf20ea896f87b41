"""A sub-district's counts for its district: summable integers, including private matters but no text."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping
from datetime import date, datetime
from typing import Any, NamedTuple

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
from mulin.apps.voice.rules.state import UNRATED_RESULTS
from mulin.core.dates import shift_month, to_local_date
from mulin.core.indicators import compute
from mulin.core.indicators.queries import IndicatorCell, IndicatorCount, IndicatorHistory
from mulin.core.places.drawn_map import is_estimated
from mulin.core.records import indicator_definitions
from mulin.core.records.indicator_definitions import DISTANCES, Aggregation, MonthRange
from mulin.district.api_schemas import CURRENT_COUNTS, MONTHLY_COUNTS

ALL = Q()


class CountQuery(NamedTuple):
    """Rows to be counted by month and category, with the condition of each count by its name."""

    rows: QuerySet[Any]  # annotated with `month`
    category_lookup: str
    conditions: Mapping[str, Q]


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
    opened_matters = _annotate_month(figures["opened"].rows, "opened_at", period)
    yield CountQuery(opened_matters, "category", {"opened": ALL})

    # A commitment is a unit's promise to do something about a matter by a day. It is "due" once it has been delivered
    # or that day has passed.
    delivered_commitments = _annotate_month(figures["delivered"].rows, "delivered_at", period)
    yield CountQuery(delivered_commitments, "matter__category", {"delivered": ALL})
    due_commitments = _annotate_month(figures["due"].rows, "due_on", period, days=True)
    yield CountQuery(due_commitments, "matter__category", {"due": ALL, "on_time": ON_TIME})

    # A round is one cycle in which a matter is answered and then evaluated; reopening the matter starts another.
    rounds = Round.objects.exclude(result__in=UNRATED_RESULTS)
    # Of a rate's conditions, "all" is the denominator, "good" the numerator and "silent" those left without a verdict.
    answered = rates.build_rate_conditions(RateKind.ANSWERED, now)
    solved = rates.build_rate_conditions(RateKind.SOLVED, now)
    satisfied = rates.build_rate_conditions(RateKind.SATISFIED, now)

    rounds_by_deadline = rounds.filter(due_month__in=month_numbers).annotate(month=F("due_month"))
    answer_conditions = {
        "answer_due": answered["all"],  # answered, or past the deadline for an answer
        "answered": answered["good"],  # answered in time
    }
    yield CountQuery(rounds_by_deadline, "matter__category", answer_conditions)

    rounds_by_end = rounds.filter(end_month__in=month_numbers).annotate(month=F("end_month"))
    evaluation_conditions = {
        "judged": solved["all"],  # the residents said whether it was solved
        "solved": solved["good"],
        "unjudged": solved["silent"],
        "rated": satisfied["all"],  # the residents also said how satisfied they were
        "satisfied": satisfied["good"],
    }
    yield CountQuery(rounds_by_end, "matter__category", evaluation_conditions)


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
    # `definition.count` returns the measured items (observations), either one by one or already as a `Counter` of equal
    # ones. Wrapping the result in a `Counter` handles both.
    observations = Counter(definition.count(span))
    amounts: Counter[int] = Counter()
    for observation, times in observations.items():
        amount = observation.good  # a rate has 1 or 0 in `good`, but a median has the measured amount, or None
        if amount is not None:
            amounts[amount] += times
    return [{"amount": amount, "n": frequency} for amount, frequency in sorted(amounts.items())]


def _serialize_stored_indicator(
    definition: indicator_definitions.IndicatorDefinition, stored: IndicatorCount, place_path: str
) -> dict[str, Any]:
    """Return one indicator's figures for a place; `stored` covers the days `first` to `last` at every place."""
    kept_cell = stored[place_path]  # as first stored
    recount = stored.again  # a later count of the same months, if it differed at any place
    recounted = None
    if recount and recount[place_path] != kept_cell:
        recounted = _serialize_indicator_sum(recount[place_path])

    # The amounts are counted anew, which is possible only with the definition's current version.
    has_amounts = definition.shape is Aggregation.MEDIAN and stored.version == definition.version
    amounts = _build_value_histogram(definition, MonthRange(stored.first, stored.last)) if has_amounts else []
    estimate = {"estimated": True} if definition.estimate and is_estimated() else {}
    return {
        **estimate,
        "key": definition.key,
        "version": stored.version,
        "distance": definition.heading,
        "first": stored.first.isoformat(),
        "last": stored.last.isoformat(),
        "kept": _serialize_indicator_sum(kept_cell),
        "recounted": recounted,
        "amounts": amounts,
    }


def collect_resident_closeness_indicators(latest_month: date, now: datetime) -> dict[str, Any]:
    """Return the stored indicators of closeness to residents for the latest month up to the one requested.

    Closeness is measured in four areas, the `DISTANCES`, such as "care". An indicator's `heading` is its area.
    """
    # `find_latest_indicator_month` looks only at months that ended before the given day. For example, if March is
    # requested, that day is 1 April. It is never later than today, so the running month is left out.
    cutoff_day = min(shift_month(latest_month, 1), to_local_date(now))
    month = compute.find_latest_indicator_month(cutoff_day)
    if month is None:
        return {"month": None, "figures": []}

    definitions = [
        definition
        for definition in indicator_definitions.list_indicators_in_force(month)
        if definition.heading in DISTANCES
    ]
    history = IndicatorHistory(month, definitions)
    figures = [
        _serialize_stored_indicator(definition, stored, history.top.path)
        for definition in definitions
        if (stored := history.find_current_count(definition))
    ]
    return {"month": f"{month:%Y-%m}", "figures": figures}
