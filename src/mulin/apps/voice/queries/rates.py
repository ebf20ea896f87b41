"""The answered, solved and satisfied rates counted from rounds, in total or grouped, and the rounds behind them."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any, NamedTuple

from django.core.cache import cache
from django.db.models import Count, F, Q, QuerySet, Value
from django.db.models.lookups import GreaterThan

from mulin.apps.voice.models import RateRule, Round
from mulin.apps.voice.queries import as_of
from mulin.apps.voice.queries.cached_counts import select_community_path
from mulin.apps.voice.rules.rates import MIN_SAMPLE_SIZE, Rate, RateKind
from mulin.apps.voice.rules.state import RoundResult

KEY = "mulin.rate-rules"
SECONDS = 60
JUDGED = (RoundResult.SOLVED, RoundResult.NOT_SOLVED, RoundResult.EXPLAINED, RoundResult.AGAIN)
PARTS = ("all", "good", "rest", "silent")
COUNTED = ("all", "good", "silent")
GROUPINGS = ("community", "unit", "category", "month")


@dataclass(frozen=True)
class RateScope:
    """The scope of the performance rates: months, and optionally a place, unit, category and cut-off time."""

    months: tuple[int, ...]
    place: str = ""
    unit: str = ""
    category: str = ""
    until: datetime | None = None  # as it stood then, for a report that is not to change


class RateSet(NamedTuple):
    """The answered, solved and satisfied rates, computed over the same handling rounds of matters."""

    answered: Rate
    solved: Rate
    satisfied: Rate

    def list_rates_with_kinds(self) -> list[tuple[RateKind, Rate]]:
        """Return each rate paired with its kind."""
        return list(zip(RateKind, self, strict=True))


def get_minimum_sample_size(day: date) -> int:
    """Return the smallest number of cases for which a percentage is shown on a day."""
    rows: list[tuple[date, int]] | None = cache.get(KEY)
    if rows is None:
        rows = list(RateRule.objects.order_by("starts_on").values_list("starts_on", "least"))
        cache.set(KEY, rows, SECONDS)
    return next((least for start, least in reversed(rows) if start <= day), MIN_SAMPLE_SIZE)


def _filter_matter_rounds_for_rates(narrow: RateScope, column: str) -> QuerySet[Round]:
    rows = Round.objects.filter(**{f"{column}__in": narrow.months})
    if narrow.until:
        rows = rows.exclude(result=RoundResult.MERGED, ended_at__lt=narrow.until)
        rows = rows.annotate(
            stood=as_of.select_past_round_result(narrow.until),
            rated_then=as_of.select_past_rating_count(narrow.until, pleased=False),
            pleased_then=as_of.select_past_rating_count(narrow.until, pleased=True),
        )
    else:
        rows = rows.exclude(result=RoundResult.MERGED)
    if narrow.place:
        rows = rows.filter(place_path__below=narrow.place)
    if narrow.unit:
        rows = rows.filter(unit__uuid=narrow.unit)
    if narrow.category:
        rows = rows.filter(matter__category=narrow.category)
    return rows.order_by()


def _get_month_field_for_rate(which: RateKind) -> str:
    return "due_month" if which is RateKind.ANSWERED else "end_month"


def build_rate_conditions(which: RateKind, now: datetime, until: datetime | None = None) -> dict[str, Q]:
    """Return a rate's query conditions for matter rounds: all counted, successful, the rest, and no response.

    With `until` they describe that past moment, and the rows must come from `_filter_matter_rounds_for_rates`.
    """
    result = "stood" if until else "result"
    if which is RateKind.ANSWERED:
        nothing = Q(answered_at__isnull=True) | Q(answered_at__gte=until) if until else Q(answered_at__isnull=True)
        over = Q(answered_at__isnull=False) | Q(answer_due__lte=until or now)
        good = Q(answered_at__lt=F("answer_due"))
        silent = nothing & Q(answer_due__lte=until or now)
        return {"all": over, "good": good, "silent": silent, "rest": Q(answered_at__gte=F("answer_due")) | silent}
    if which is RateKind.SOLVED:
        judged = Q((f"{result}__in", [*map(str, JUDGED)]))
        good = Q((result, str(RoundResult.SOLVED)))
        return {"all": judged, "good": good, "rest": judged & ~good, "silent": Q((result, str(RoundResult.UNJUDGED)))}
    ended = ~Q((result, str(RoundResult.RUNNING)))
    # Whoever left the question out is neither satisfied nor dissatisfied.
    rated = F("rated_then") if until else F("judged") - F("unrated")
    pleased = F("pleased_then") if until else F("pleased")
    has_ratings = Q(GreaterThan(rated, 0))
    is_majority_pleased = Q(GreaterThan(pleased * 2, rated))
    return {
        "all": ended & has_ratings,
        "good": ended & has_ratings & is_majority_pleased,
        "rest": ended & has_ratings & ~is_majority_pleased,
        "silent": ended & ~has_ratings,
    }


def list_rounds_counted_in_rate(which: RateKind, part: str, narrow: RateScope, *, now: datetime) -> QuerySet[Round]:
    """Return exactly the handling rounds of matters that one part of a rate counts, latest first."""
    found = _filter_matter_rounds_for_rates(narrow, _get_month_field_for_rate(which)).filter(
        build_rate_conditions(which, now, narrow.until)[part]
    )
    return found.select_related("matter__thread", "unit").order_by(f"-{_get_month_field_for_rate(which)}", "-pk")


def _build_count_aggregates(which: RateKind, now: datetime, until: datetime | None = None) -> dict[str, Count]:
    found = build_rate_conditions(which, now, until)
    return {f"{which}_{part}": Count("pk", filter=found[part]) for part in COUNTED}


def _build_rate_from_counts(found: dict[str, Any], which: RateKind, least: int) -> Rate:
    good, counted, silent = (int(found.get(f"{which}_{part}", 0)) for part in ("good", "all", "silent"))
    return Rate(good, counted, silent, least)


def compute_performance_rates(narrow: RateScope, *, now: datetime, least: int) -> RateSet:
    """Compute the answered, solved and satisfied rates for one scope, in two queries."""
    found: dict[str, int] = {}
    for column, which in (("due_month", (RateKind.ANSWERED,)), ("end_month", (RateKind.SOLVED, RateKind.SATISFIED))):
        counts = {
            name: count for one in which for name, count in _build_count_aggregates(one, now, narrow.until).items()
        }
        found |= _filter_matter_rounds_for_rates(narrow, column).aggregate(**counts)
    return RateSet(*(_build_rate_from_counts(found, which, least) for which in RateKind))


def compute_rates_for_scopes(narrows: Sequence[RateScope], *, now: datetime, least: int) -> list[RateSet]:
    """Compute the answered, solved and satisfied rates for each of several scopes, in one query."""

    def build_count_query(narrow: RateScope, which: RateKind, tag: str) -> Any:
        rounds: Any = _filter_matter_rounds_for_rates(
            narrow, _get_month_field_for_rate(which)
        )  # the type checker does not know the columns made here
        counts = {
            f"n_{part}": Count("pk", filter=build_rate_conditions(which, now, narrow.until)[part]) for part in COUNTED
        }
        return rounds.values(tag=Value(tag)).annotate(**counts).values_list("tag", "n_good", "n_all", "n_silent")

    asked = [build_count_query(narrow, which, f"{n} {which}") for n, narrow in enumerate(narrows) for which in RateKind]
    found = {tag: Rate(good, n, silent, least) for tag, good, n, silent in asked[0].union(*asked[1:], all=True)}
    none = Rate(0, 0, 0, least)
    return [RateSet(*(found.get(f"{n} {which}", none) for which in RateKind)) for n in range(len(narrows))]


def compute_rates_of_matter_rounds(rounds: QuerySet[Round], *, now: datetime, least: int) -> RateSet:
    """Compute the answered, solved and satisfied rates of a queryset of rounds, in one query."""
    counts: dict[str, Count] = {}
    for which in RateKind:
        counts |= _build_count_aggregates(which, now)
    found = rounds.order_by().aggregate(**counts)
    return RateSet(*(_build_rate_from_counts(found, which, least) for which in RateKind))


def compute_rates_by_group(by: str, narrow: RateScope, *, now: datetime, least: int) -> dict[Any, RateSet]:
    """Compute the three rates per community path, unit key, category or month, in two queries."""
    found: dict[Any, dict[str, Any]] = {}
    for column, counted in (
        ("due_month", _build_count_aggregates(RateKind.ANSWERED, now, narrow.until)),
        (
            "end_month",
            _build_count_aggregates(RateKind.SOLVED, now, narrow.until)
            | _build_count_aggregates(RateKind.SATISFIED, now, narrow.until),
        ),
    ):
        keys = {
            "community": select_community_path(),
            "unit": F("unit_id"),
            "category": F("matter__category"),
            "month": F(column),
        }
        for row in _filter_matter_rounds_for_rates(narrow, column).values(group=keys[by]).annotate(**counted):
            found.setdefault(row["group"], {}).update(row)
    return {
        group: RateSet(*(_build_rate_from_counts(row, which, least) for which in RateKind))
        for group, row in found.items()
        if any(row.get(f"{which}_{part}") for which in RateKind for part in ("all", "silent"))
    }
