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
from mulin.apps.voice.queries.past_places import select_round_place
from mulin.apps.voice.rules.rates import MIN_SAMPLE_SIZE, Rate, RateKind
from mulin.apps.voice.rules.state import UNRATED_RESULTS, RoundResult
from mulin.core.db.community_paths import select_community_path

KEY = "mulin.rate-rules"
SECONDS = 60
JUDGED = (RoundResult.SOLVED, RoundResult.NOT_SOLVED, RoundResult.EXPLAINED, RoundResult.AGAIN)
PARTS = ("all", "good", "rest", "silent")
COUNTED = ("all", "good", "silent")
GROUPINGS = ("community", "unit", "category", "month")


@dataclass(frozen=True)
class RateScope:
    """The scope of the performance rates: months, and optionally a place, unit and category."""

    months: tuple[int, ...]
    place: str = ""
    unit: str = ""
    category: str = ""
    until: datetime | None = None  # the end of the scope's one month, to count as its report did; None counts as of now


class RateSet(NamedTuple):
    """The answered, solved and satisfied rates, computed over the same handling rounds of matters."""

    answered: Rate
    solved: Rate
    satisfied: Rate

    def list_rates_with_kinds(self) -> list[tuple[RateKind, Rate]]:
        """Return each rate paired with its kind."""
        return list(zip(RateKind, self, strict=True))


def get_minimum_sample_size(day: date) -> int:
    """Return the smallest number of rounds for which a percentage is shown on a day."""
    minimums: list[tuple[date, int]] | None = cache.get(KEY)
    if minimums is None:
        minimums = list(RateRule.objects.order_by("starts_on").values_list("starts_on", "least"))
        cache.set(KEY, minimums, SECONDS)

    for starts_on, minimum in reversed(minimums):
        if starts_on <= day:
            return minimum
    return MIN_SAMPLE_SIZE


def _filter_matter_rounds_for_rates(scope: RateScope, month_field: str) -> QuerySet[Round]:
    """Return the rounds of a scope.

    With `scope.until`, each is annotated with how it stood at that moment: `stood` is its result, `rated_then` the
    number of speakers who had given a rating, and `pleased_then` the number of those who were satisfied.
    """
    rounds = Round.objects.filter(**{f"{month_field}__in": scope.months})
    rounds = rounds.alias(counted_in=select_round_place(month_field))
    if scope.until:
        # A merged or withdrawn round is left out only if that had happened by then.
        rounds = rounds.exclude(result__in=UNRATED_RESULTS, ended_at__lt=scope.until)
        rounds = rounds.annotate(
            stood=as_of.select_past_round_result(scope.until),
            rated_then=as_of.select_past_rating_count(scope.until, pleased=False),
            pleased_then=as_of.select_past_rating_count(scope.until, pleased=True),
        )
    else:
        rounds = rounds.exclude(result__in=UNRATED_RESULTS)

    if scope.place:
        rounds = rounds.filter(counted_in__below=scope.place)
    if scope.unit:
        rounds = rounds.filter(unit__uuid=scope.unit)
    if scope.category:
        rounds = rounds.filter(matter__category=scope.category)
    return rounds.order_by()


def _get_month_field_for_rate(kind: RateKind) -> str:
    return "due_month" if kind is RateKind.ANSWERED else "end_month"


def _build_answered_conditions(now: datetime, until: datetime | None) -> dict[str, Q]:
    """Return the conditions of the answered rate, by part (see `build_rate_conditions`).

    A round that is neither answered nor due yet is in no part. With `until`, an answer given after that moment does
    not count, so its round is silent.
    """
    is_due = Q(answer_due__lte=until or now)
    answered = Q(answered_at__isnull=False)
    answered_in_time = Q(answered_at__lt=F("answer_due"))
    answered_late = Q(answered_at__gte=F("answer_due"))

    unanswered = Q(answered_at__isnull=True)
    if until:
        unanswered |= Q(answered_at__gte=until)
    silent = unanswered & is_due
    return {
        "all": answered | is_due,  # the denominator
        "good": answered_in_time,  # the numerator
        "silent": silent,
        "rest": answered_late | silent,  # "all" without "good"
    }


def _build_solved_conditions(result_field: str) -> dict[str, Q]:
    judged = Q((f"{result_field}__in", [str(result) for result in JUDGED]))
    solved = Q((result_field, str(RoundResult.SOLVED)))
    return {
        "all": judged,
        "good": solved,
        "rest": judged & ~solved,
        "silent": Q((result_field, str(RoundResult.UNJUDGED))),
    }


def _build_satisfied_conditions(result_field: str, until: datetime | None) -> dict[str, Q]:
    ended = ~Q((result_field, str(RoundResult.RUNNING)))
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


def build_rate_conditions(rate_kind: RateKind, now: datetime, until: datetime | None = None) -> dict[str, Q]:
    """Return a rate's query conditions for matter rounds, by part.

    The rate is "good" out of "all", and "rest" is the remainder of "all". "silent" are the rounds without a response.
    A unit's silence counts against it, so in the answered rate they are part of "rest". The speakers' silence says
    nothing about the work, so in the solved and satisfied rates they are outside "all".

    With `until` they describe that past moment, and the rows must come from `_filter_matter_rounds_for_rates`.
    """
    if rate_kind is RateKind.ANSWERED:
        return _build_answered_conditions(now, until)

    result_field = "stood" if until else "result"
    if rate_kind is RateKind.SOLVED:
        return _build_solved_conditions(result_field)
    return _build_satisfied_conditions(result_field, until)


def list_rounds_counted_in_rate(rate_kind: RateKind, part: str, narrow: RateScope, *, now: datetime) -> QuerySet[Round]:
    """Return exactly the handling rounds of matters that one part of a rate counts, latest first."""
    month_field = _get_month_field_for_rate(rate_kind)
    conditions = build_rate_conditions(rate_kind, now, narrow.until)
    rounds = _filter_matter_rounds_for_rates(narrow, month_field).filter(conditions[part])
    return rounds.select_related("matter__thread", "unit").order_by(f"-{month_field}", "-pk")


def _build_count_aggregates(kind: RateKind, now: datetime, until: datetime | None = None) -> dict[str, Count]:
    conditions = build_rate_conditions(kind, now, until)
    return {f"{kind}_{part}": Count("pk", filter=conditions[part]) for part in COUNTED}


def _build_rate_from_counts(counts: dict[str, Any], kind: RateKind, least: int) -> Rate:
    """Build one rate from the counts of all three; `least` is the smallest sample that shows a percentage."""
    good, counted, silent = (int(counts.get(f"{kind}_{part}", 0)) for part in ("good", "all", "silent"))
    return Rate(good=good, n=counted, silent=silent, least=least)


def _build_aggregates_by_month_field(now: datetime, until: datetime | None) -> dict[str, dict[str, Count]]:
    """Return the counts of all three rates, grouped by the field that gives a round its month."""
    by_due_month = _build_count_aggregates(RateKind.ANSWERED, now, until)
    by_end_month = _build_count_aggregates(RateKind.SOLVED, now, until)
    by_end_month |= _build_count_aggregates(RateKind.SATISFIED, now, until)
    return {"due_month": by_due_month, "end_month": by_end_month}


def _build_rate_set(counts: dict[str, Any], least: int) -> RateSet:
    return RateSet(*(_build_rate_from_counts(counts, kind, least) for kind in RateKind))


def _has_any_rounds(counts: dict[str, Any]) -> bool:
    return any(counts.get(f"{kind}_all") or counts.get(f"{kind}_silent") for kind in RateKind)


def compute_performance_rates(narrow: RateScope, *, now: datetime, least: int) -> RateSet:
    """Compute the answered, solved and satisfied rates for one scope, in two queries."""
    totals: dict[str, int] = {}
    for month_field, aggregates in _build_aggregates_by_month_field(now, narrow.until).items():
        totals |= _filter_matter_rounds_for_rates(narrow, month_field).aggregate(**aggregates)
    return _build_rate_set(totals, least)


def compute_rates_for_scopes(narrows: Sequence[RateScope], *, now: datetime, least: int) -> list[RateSet]:
    """Compute the answered, solved and satisfied rates for each of several scopes, in one query."""

    def build_count_query(narrow: RateScope, rate_kind: RateKind, tag: str) -> Any:
        # `Any`, because the type checker does not know the columns made here.
        rounds: Any = _filter_matter_rounds_for_rates(narrow, _get_month_field_for_rate(rate_kind))
        conditions = build_rate_conditions(rate_kind, now, narrow.until)
        counts = {f"n_{part}": Count("pk", filter=conditions[part]) for part in COUNTED}
        # Grouping by a constant gives one row for all the rounds.
        return rounds.values(tag=Value(tag)).annotate(**counts).values_list("tag", "n_good", "n_all", "n_silent")

    # Each query's row carries a tag that says which scope and rate it counts.
    queries = [
        build_count_query(scope, kind, f"{index} {kind}") for index, scope in enumerate(narrows) for kind in RateKind
    ]
    rows = queries[0].union(*queries[1:], all=True)
    rates_by_tag = {tag: Rate(good, total, silent, least) for tag, good, total, silent in rows}

    empty_rate = Rate(good=0, n=0, silent=0, least=least)
    rate_sets = []
    for index in range(len(narrows)):
        rates = [rates_by_tag.get(f"{index} {kind}", empty_rate) for kind in RateKind]
        rate_sets.append(RateSet(*rates))
    return rate_sets


def compute_rates_of_matter_rounds(rounds: QuerySet[Round], *, now: datetime, least: int) -> RateSet:
    """Compute the answered, solved and satisfied rates of a queryset of rounds, in one query."""
    counts: dict[str, Count] = {}
    for kind in RateKind:
        counts |= _build_count_aggregates(kind, now)
    totals = rounds.order_by().aggregate(**counts)
    return _build_rate_set(totals, least)


def compute_rates_by_group(by: str, narrow: RateScope, *, now: datetime, least: int) -> dict[Any, RateSet]:
    """Compute the three rates per community path, unit key, category or month, in two queries."""
    totals: dict[Any, dict[str, Any]] = {}
    for month_field, aggregates in _build_aggregates_by_month_field(now, narrow.until).items():
        keys = {
            "community": select_community_path("counted_in"),
            "unit": F("unit_id"),
            "category": F("matter__category"),
            "month": F(month_field),
        }
        rounds = _filter_matter_rounds_for_rates(narrow, month_field)
        for row in rounds.values(group=keys[by]).annotate(**aggregates):
            totals.setdefault(row["group"], {}).update(row)

    return {group: _build_rate_set(counts, least) for group, counts in totals.items() if _has_any_rounds(counts)}
