"""Queries for the stored monthly indicators (the "four distances"), with small counts suppressed."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from functools import cached_property
from typing import NamedTuple

from django.db.models import Q

from mulin.core.dates import shift_month
from mulin.core.indicators.compute import RESIDENTS, VILLAGE
from mulin.core.places.models import Estate, Kind, Place
from mulin.core.places.queries import COMMUNITIES, get_community_path
from mulin.core.records import indicator_definitions
from mulin.core.records.indicator_definitions import Aggregation, IndicatorDefinition
from mulin.core.records.models import Measured
from mulin.core.records.rates import MIN_SAMPLE_SIZE, Rate
from mulin.engines.sample import cover_list

YEAR = 12
SURVEY_VALID_MONTHS = 15  # months for which a survey stands as this year's: the next one may be a little late
ESTATES = (VILLAGE, *Estate.values)
NEWCOMERS = "newcomers"
LANDLESS = "landless"
BOUNDARY_CHANGE_DIVISOR = 5  # a place whose residents changed by more than one in so many is another place
ADDITIVE_COLUMNS = ("good", "n", "silent", "noted", "noted_good", "rushed")


class IndicatorCell(NamedTuple):
    """One indicator's values for one place: the columns of `Measured`."""

    good: int = 0
    n: int = 0
    silent: int = 0
    noted: int = 0
    noted_good: int = 0
    rushed: int = 0
    value: int | None = None
    low: int | None = None
    high: int | None = None

    @property
    def figure(self) -> int:
        """Return the indicator's value: a percentage or a median."""
        return Rate(self.good, self.n).percent if self.value is None else self.value

    @property
    def interval(self) -> tuple[int, int] | None:
        """Return the confidence interval, or None if the sample is too small."""
        if self.value is None:
            return Rate(self.good, self.n).interval
        return None if self.low is None or self.high is None else (self.low, self.high)

    def compare_significantly(self, other: IndicatorCell) -> int:
        """Return 1 or -1 if this value is significantly above or below the other, otherwise 0."""
        mine = self.interval
        theirs = other.interval
        return (mine[0] > theirs[1]) - (mine[1] < theirs[0]) if mine and theirs else 0


@dataclass
class IndicatorCount:
    """One indicator's values at all places for one or more months; `again` is a later recount that differed."""

    month: date
    version: int
    first: date
    last: date
    number: str
    at: datetime
    erased: bool
    cells: dict[str, IndicatorCell] = field(default_factory=dict)
    again: IndicatorCount | None = None

    def __getitem__(self, place: str) -> IndicatorCell:
        return self.cells.get(place) or IndicatorCell()


def _sum_monthly_counts(counts: Sequence[IndicatorCount]) -> IndicatorCount:
    parts: dict[str, list[IndicatorCell]] = defaultdict(list)
    for one in counts:
        for place, cell in one.cells.items():
            parts[place].append(cell)
    cells = {
        place: IndicatorCell(*map(sum, [*zip(*some, strict=True)][: len(ADDITIVE_COLUMNS)]))
        for place, some in parts.items()
    }
    last = counts[-1]
    latest = max(counts, key=lambda one: one.at)
    return IndicatorCount(last.month, last.version, counts[0].first, last.last, "", latest.at, latest.erased, cells)


def _find_extra_places_to_hide(sizes: dict[str, int], hidden: set[str]) -> set[str]:
    """Return further places to hide, so that subtracting from a total cannot reveal a suppressed small count."""
    if sizes.get("", 0) >= MIN_SAMPLE_SIZE:  # what is left of the whole is never told, and covers them
        return set()
    counts = [min(size, MIN_SAMPLE_SIZE - 1) if place in hidden else size for place, size in sizes.items()]
    return {place for place, hide in zip(sizes, cover_list(counts, MIN_SAMPLE_SIZE), strict=True) if hide}


class IndicatorHistory:
    """The stored values of some indicators up to a month; without `series`, only this year's and last year's."""

    def __init__(self, month: date, wanted: Collection[IndicatorDefinition], *, series: bool = False) -> None:
        self.month = month
        every = [one.key for one in wanted if one.shape is Aggregation.ASKED]
        long = [one.key for one in wanted if series or one.shape is Aggregation.SUMMED]
        rows = Measured.objects.filter(
            Q(key__in=every)
            | Q(key__in=long + [RESIDENTS] * series, month__gt=shift_month(month, -2 * YEAR))
            | Q(key__in=[RESIDENTS, *(one.key for one in wanted)], month__in=[month, shift_month(month, -YEAR)]),
            month__lte=month,
        )
        cells: dict[tuple[str, date, int], dict[str, IndicatorCell]] = defaultdict(dict)
        for row in rows.values_list("key", "month", "turn", "place", *IndicatorCell._fields):
            cells[row[:3]][row[3]] = IndicatorCell._make(row[4:])
        # The days are the same at every place, and reading them is what takes time.
        heads = rows.filter(place=self.top.path).order_by("month", "turn")
        self.counts: dict[str, dict[date, IndicatorCount]] = defaultdict(dict)
        for head in heads.values_list(
            "month", "version", "first", "last", "number", "counted_at", "erased", "key", "turn"
        ):
            key, turn = head[7:]
            count = IndicatorCount(*head[:7], cells[key, head[0], turn])
            if turn:
                self.counts[key][count.month].again = count
            else:
                self.counts[key][count.month] = count

    @cached_property
    def _places(self) -> list[Place]:
        """Return the sub-district, its communities and their residential compounds."""
        return list(Place.objects.filter(kind__in=[Kind.STREET, *COMMUNITIES, Kind.COMPOUND]).defer("shape"))

    @cached_property
    def top(self) -> Place:
        """Return the sub-district, the root of the place tree."""
        return min((one for one in self._places if one.kind == Kind.STREET), key=lambda one: one.pk)

    @cached_property
    def communities(self) -> list[Place]:
        """Return the communities from north to south, never ranked by result; unmapped ones come last."""
        found = (one for one in self._places if one.kind in COMMUNITIES)
        return sorted(found, key=lambda one: (one.lat_e7 is None, -(one.lat_e7 or 0), one.lon_e7 or 0, one.path))

    @cached_property
    def _estates(self) -> dict[str, set[str]]:
        """Return the kinds of housing estate in each community."""
        found = {one.path: set[str]() for one in self.communities}
        for one in self._places:
            if one.kind == Kind.COMPOUND:
                found[get_community_path(one.path)].add(one.estate)
        return found | {one.path: {VILLAGE} for one in self.communities if one.kind == Kind.VILLAGE}

    def find_current_count(self, one: IndicatorDefinition, month: date | None = None) -> IndicatorCount | None:
        """Return an indicator's count as of a month, never adding up months of different versions."""
        month = month or self.month
        counts = self.counts[one.key]
        if one.shape is Aggregation.ASKED:
            return next(
                (counts[at] for at in reversed(counts) if shift_month(month, -SURVEY_VALID_MONTHS) < at <= month), None
            )
        if one.shape is not Aggregation.SUMMED or month not in counts:
            return counts.get(month)
        year = [it for at, it in counts.items() if shift_month(month, -YEAR) < at <= month]
        year = [it for it in year if it.version == counts[month].version]
        found = _sum_monthly_counts(year)
        if any(it.again for it in year):
            found.again = _sum_monthly_counts([it.again or it for it in year])
        return found

    def find_previous_count(self, one: IndicatorDefinition, now: IndicatorCount | None) -> IndicatorCount | None:
        """Return an indicator's count of a year earlier, or that of the previous survey."""
        if one.shape is not Aggregation.ASKED:
            return self.find_current_count(one, shift_month(self.month, -YEAR))
        return next((it for it in reversed(self.counts[one.key].values()) if it is not now), None)

    def _find_population_nearest_month(self, month: date) -> IndicatorCount | None:
        counts = self.counts[RESIDENTS]
        return counts[min(counts, key=lambda at: abs(at - month))] if counts else None

    def has_boundary_changed(self, place: str, one: IndicatorCount, other: IndicatorCount) -> bool:
        """Return whether a place's population changed so much that two counts cannot be compared."""
        sizes = sorted(
            living[place].n for it in (one, other) if (living := self._find_population_nearest_month(it.month))
        )
        return bool(sizes) and (sizes[1] - sizes[0]) * BOUNDARY_CHANGE_DIVISOR > sizes[1]

    def compute_suppressed_places(self, one: IndicatorDefinition, count: IndicatorCount) -> set[str]:
        """Return the places whose values are hidden: those under ten people, and others that would reveal them."""
        top = self.top.path
        living = self._find_population_nearest_month(count.month)

        def count_smallest_respondent_group(good: int, n: int) -> int:
            # Of a survey neither those who said yes nor the others may be few.
            return min(part for part in (good, n - good) if part) if n and one.shape is Aggregation.ASKED else n

        def count_smallest_group_per_place(places: Iterable[str], beside: Iterable[str] = ()) -> dict[str, int]:
            """Return the size of each place's smallest counted group of people; key "" is the rest of the total."""
            cells = {place: count[place] for place in places}
            named = [*cells.values(), *(count[place] for place in beside)]
            rest = count_smallest_respondent_group(
                count[top].good - sum(it.good for it in named), count[top].n - sum(it.n for it in named)
            )
            return {place: count_smallest_respondent_group(it.good, it.n) for place, it in cells.items()} | {"": rest}

        found = {
            place
            for place, it in count.cells.items()
            if 0 < count_smallest_respondent_group(it.good, it.n) < MIN_SAMPLE_SIZE
        }
        found |= {
            place for place in (top, *self._estates) if living and living[place].n < MIN_SAMPLE_SIZE and count[place].n
        }
        if top in found:
            return set(count.cells)
        if VILLAGE in count.cells:
            villages = [place for place, kinds in self._estates.items() if VILLAGE in kinds]
            found |= _find_extra_places_to_hide({place: count[place].n for place in villages}, found)
            found |= _find_extra_places_to_hide(
                count_smallest_group_per_place((it for it in self._estates if it not in villages), villages), found
            )
        found |= _find_extra_places_to_hide(count_smallest_group_per_place(self._estates), found - {""})
        for estate in Estate.values:
            inside = [place for place, kinds in self._estates.items() if kinds == {estate} and place not in found]
            touching = [place for place, kinds in self._estates.items() if estate in kinds]
            rests = [abs(count[estate].n - sum(count[place].n for place in some)) for some in (inside, touching)]
            found |= {estate} if any(0 < rest < MIN_SAMPLE_SIZE for rest in rests) else set()
        for places in (ESTATES, [NEWCOMERS], [LANDLESS]):
            found |= _find_extra_places_to_hide(count_smallest_group_per_place(places), found - {""})
        return found - {""}

    def list_monthly_counts(self, one: IndicatorDefinition, place: str) -> list[tuple[IndicatorCount, bool]]:
        """Return an indicator's months, latest first, and whether each may be shown; summed ones hide each other."""
        counts = list(reversed(self.counts[one.key].values()))
        found = {
            str(it.month)
            for it in counts
            if place
            in self.compute_suppressed_places(
                indicator_definitions.find_indicator_definition(one.key, it.version) or one, it
            )
        }
        if one.shape is Aggregation.SUMMED:
            for year in (counts[:YEAR], counts[YEAR:]):
                found |= _find_extra_places_to_hide({str(it.month): it[place].n for it in year}, found)
        return [(it, str(it.month) not in found) for it in counts]
