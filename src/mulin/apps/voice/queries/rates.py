"""The answered, solved and satisfied rates counted from rounds, in total or grouped, and the rounds behind them."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any, NamedTuple

from django.core.cache import cache
from django.db.models import Count, F, Q, QuerySet, Value

from mulin.apps.voice.models import RateRule, Round
from mulin.apps.voice.queries import as_of
from mulin.apps.voice.queries.counted import community
from mulin.apps.voice.rules.rates import MIN_SAMPLE_SIZE, Rate, Which
from mulin.apps.voice.rules.state import Result

KEY, SECONDS = "mulin.rate-rules", 60
JUDGED = (Result.SOLVED, Result.NOT_SOLVED, Result.EXPLAINED, Result.AGAIN)
PARTS = ("all", "good", "rest", "silent")
COUNTED = ("all", "good", "silent")
BY = ("community", "unit", "category", "month")


@dataclass(frozen=True)
class Narrow:
    """The scope of a rate: months, and optionally a place, unit, category and cut-off time."""

    months: tuple[int, ...]
    place: str = ""
    unit: str = ""
    category: str = ""
    until: datetime | None = None  # as it stood then, for a report that is not to change


class Three(NamedTuple):
    """The answered, solved and satisfied rates of the same rounds."""

    answered: Rate
    solved: Rate
    satisfied: Rate

    def named(self) -> list[tuple[Which, Rate]]:
        """Return each rate paired with its kind."""
        return list(zip(Which, self, strict=True))


def least_on(day: date) -> int:
    """Return the smallest number of cases for which a percentage is shown on a day."""
    rows: list[tuple[date, int]] | None = cache.get(KEY)
    if rows is None:
        rows = list(RateRule.objects.order_by("starts_on").values_list("starts_on", "least"))
        cache.set(KEY, rows, SECONDS)
    return next((least for start, least in reversed(rows) if start <= day), MIN_SAMPLE_SIZE)


def _narrowed(narrow: Narrow, column: str) -> QuerySet[Round]:
    rows = Round.objects.filter(**{f"{column}__in": narrow.months})
    if narrow.until:
        rows = rows.exclude(result=Result.MERGED, ended_at__lt=narrow.until)
        rows = rows.annotate(stood=as_of.result(narrow.until))
    else:
        rows = rows.exclude(result=Result.MERGED)
    if narrow.place:
        rows = rows.filter(place_path__below=narrow.place)
    if narrow.unit:
        rows = rows.filter(unit__uuid=narrow.unit)
    if narrow.category:
        rows = rows.filter(matter__category=narrow.category)
    return rows.order_by()


def _column(which: Which) -> str:
    return "due_month" if which is Which.ANSWERED else "end_month"


def parts(which: Which, now: datetime, until: datetime | None = None) -> dict[str, Q]:
    """Return a rate's conditions for all counted rounds, the good ones, the rest, and those without a response.

    With `until` they describe that past moment, and the rows must be annotated with their result as `stood`.
    """
    result = "stood" if until else "result"
    if which is Which.ANSWERED:
        nothing = Q(answered_at__isnull=True) | Q(answered_at__gte=until) if until else Q(answered_at__isnull=True)
        over = Q(answered_at__isnull=False) | Q(answer_due__lte=until or now)
        good = Q(answered_at__lt=F("answer_due"))
        silent = nothing & Q(answer_due__lte=until or now)
        return {"all": over, "good": good, "silent": silent, "rest": Q(answered_at__gte=F("answer_due")) | silent}
    if which is Which.SOLVED:
        judged, good = Q((f"{result}__in", [*map(str, JUDGED)])), Q((result, str(Result.SOLVED)))
        return {"all": judged, "good": good, "rest": judged & ~good, "silent": Q((result, str(Result.UNJUDGED)))}
    ended = ~Q((result, str(Result.RUNNING)))
    pleased, judged = F("pleased") * 2, Q(judged__gt=0)
    return {
        "all": ended & judged,
        "good": ended & judged & Q(judged__lt=pleased),
        "rest": ended & judged & Q(judged__gte=pleased),
        "silent": ended & Q(judged=0),
    }


def rows(which: Which, part: str, narrow: Narrow, *, now: datetime) -> QuerySet[Round]:
    """Return exactly the rounds counted in one part of a rate, latest first."""
    found = _narrowed(narrow, _column(which)).filter(parts(which, now, narrow.until)[part])
    return found.select_related("matter__thread", "unit").order_by(f"-{_column(which)}", "-pk")


def _counts(which: Which, now: datetime, until: datetime | None = None) -> dict[str, Count]:
    found = parts(which, now, until)
    return {f"{which}_{part}": Count("pk", filter=found[part]) for part in COUNTED}


def _rate(found: dict[str, Any], which: Which, least: int) -> Rate:
    good, counted, silent = (int(found.get(f"{which}_{part}", 0)) for part in ("good", "all", "silent"))
    return Rate(good, counted, silent, least)


def three(narrow: Narrow, *, now: datetime, least: int) -> Three:
    """Compute the answered, solved and satisfied rates for one scope, in two queries."""
    found: dict[str, int] = {}
    for column, which in (("due_month", (Which.ANSWERED,)), ("end_month", (Which.SOLVED, Which.SATISFIED))):
        counts = {name: count for one in which for name, count in _counts(one, now, narrow.until).items()}
        found |= _narrowed(narrow, column).aggregate(**counts)
    return Three(*(_rate(found, which, least) for which in Which))


def several(narrows: Sequence[Narrow], *, now: datetime, least: int) -> list[Three]:
    """Compute the answered, solved and satisfied rates for each of several scopes, in one query."""

    def counted(narrow: Narrow, which: Which, tag: str) -> Any:
        rounds: Any = _narrowed(narrow, _column(which))  # the type checker does not know the columns made here
        counts = {f"n_{part}": Count("pk", filter=parts(which, now, narrow.until)[part]) for part in COUNTED}
        return rounds.values(tag=Value(tag)).annotate(**counts).values_list("tag", "n_good", "n_all", "n_silent")

    asked = [counted(narrow, which, f"{n} {which}") for n, narrow in enumerate(narrows) for which in Which]
    found = {tag: Rate(good, n, silent, least) for tag, good, n, silent in asked[0].union(*asked[1:], all=True)}
    none = Rate(0, 0, 0, least)
    return [Three(*(found.get(f"{n} {which}", none) for which in Which)) for n in range(len(narrows))]


def of(rounds: QuerySet[Round], *, now: datetime, least: int) -> Three:
    """Compute the answered, solved and satisfied rates of a queryset of rounds, in one query."""
    counts: dict[str, Count] = {}
    for which in Which:
        counts |= _counts(which, now)
    found = rounds.order_by().aggregate(**counts)
    return Three(*(_rate(found, which, least) for which in Which))


def table(by: str, narrow: Narrow, *, now: datetime, least: int) -> dict[Any, Three]:
    """Compute the three rates per community path, unit key, category or month, in two queries."""
    found: dict[Any, dict[str, Any]] = {}
    for column, counted in (
        ("due_month", _counts(Which.ANSWERED, now, narrow.until)),
        ("end_month", _counts(Which.SOLVED, now, narrow.until) | _counts(Which.SATISFIED, now, narrow.until)),
    ):
        keys = {"community": community(), "unit": F("unit_id"), "category": F("matter__category"), "month": F(column)}
        for row in _narrowed(narrow, column).values(group=keys[by]).annotate(**counted):
            found.setdefault(row["group"], {}).update(row)
    return {
        group: Three(*(_rate(row, which, least) for which in Which))
        for group, row in found.items()
        if any(row.get(f"{which}_{part}") for which in Which for part in ("all", "silent"))
    }
