"""Queries for the stored monthly indicators (the "four distances"), with small counts suppressed.

A "place" here is a value of `Measured.place`. It is the path of the sub-district or of one of its communities (a
village is a kind of community), a kind of housing estate from `ESTATES`, or the survey group `NEWCOMERS` or `LANDLESS`.

A figure about fewer than `MIN_SAMPLE_SIZE` (ten) people could identify them, so it is hidden. Totals are published too,
so further figures are hidden wherever a small one could be worked out by subtraction.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from functools import cached_property
from typing import NamedTuple

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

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
SURVEY_VALID_MONTHS = 15  # a survey counts as current for this long, because the next one may be a little late
ESTATES = (VILLAGE, *Estate.values)
NEWCOMERS = "newcomers"
LANDLESS = "landless"
BOUNDARY_CHANGE_DIVISOR = 5  # a place whose population changed by more than a fifth counts as another place
ADDITIVE_COLUMNS = ("good", "n", "silent", "noted", "noted_good", "rushed")
_REST = ""  # in place of a path: the part of a total that belongs to none of the named places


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
        if self.low is None or self.high is None:
            return None
        return self.low, self.high

    def compare_significantly(self, other: IndicatorCell) -> int:
        """Return 1 or -1 if this value is significantly above or below the other, otherwise 0."""
        own_interval = self.interval
        other_interval = other.interval
        if not own_interval or not other_interval:
            return 0

        own_low, own_high = own_interval
        other_low, other_high = other_interval
        if own_low > other_high:
            return 1
        if own_high < other_low:
            return -1
        return 0


@dataclass
class IndicatorCount:
    """One indicator's values at all places for one or more months.

    `first` and `last` are the first and last day that were measured, and `at` is when they were counted. `number` is
    the register number of a survey, or "". `version` is that of the indicator's definition.

    `again` is a later recount that differed. On a recount, `erased` says that somebody's data was erased in between.
    """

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


def _add_up_cells(cells: Sequence[IndicatorCell]) -> IndicatorCell:
    return IndicatorCell(**{column: sum(getattr(cell, column) for cell in cells) for column in ADDITIVE_COLUMNS})


def _sum_monthly_counts(counts: Sequence[IndicatorCount]) -> IndicatorCount:
    """Add up the counts of several months, given oldest first. `at` and `erased` describe the most recent counting."""
    cells_by_place: dict[str, list[IndicatorCell]] = defaultdict(list)
    for count in counts:
        for place, cell in count.cells.items():
            cells_by_place[place].append(cell)
    cells = {place: _add_up_cells(place_cells) for place, place_cells in cells_by_place.items()}

    last_month = counts[-1]
    last_counted = max(counts, key=lambda count: count.at)
    return IndicatorCount(
        month=last_month.month,
        version=last_month.version,
        first=counts[0].first,
        last=last_month.last,
        number="",  # surveys are never added up
        at=last_counted.at,
        erased=last_counted.erased,
        cells=cells,
    )


def _choose_parts_to_hide_as_cover(sizes: dict[str, int], hidden: set[str]) -> set[str]:
    """Return the parts of a published total that must be hidden together, so that subtraction reveals none of them.

    `sizes` gives the number of people in each part, and `hidden` has the parts that are hidden anyway, including the
    small ones. The total less the shown parts must leave at least two parts, with at least ten people together. For
    example, of 60, 25, 11 and a hidden 4, the 11 is hidden too, and subtraction gives only 15.

    The result may include `_REST` and parts of `hidden`.
    """
    # The rest is never shown. With a rest of 30 and a hidden 4, subtraction gives only 34, so no cover is needed.
    if sizes.get(_REST, 0) >= MIN_SAMPLE_SIZE:
        return set()

    # `cover_list` protects only sizes under ten. A hidden part of 25 needs protection too, so it is passed as 9.
    largest_small_size = MIN_SAMPLE_SIZE - 1
    counts = [min(size, largest_small_size) if place in hidden else size for place, size in sizes.items()]
    must_hide = cover_list(counts, MIN_SAMPLE_SIZE)
    return {place for place, hide in zip(sizes, must_hide, strict=True) if hide}


def _get_north_to_south_key(place: Place) -> tuple[bool, int, int, str]:
    is_unmapped = place.lat_e7 is None
    latitude = place.lat_e7 or 0
    longitude = place.lon_e7 or 0
    return is_unmapped, -latitude, longitude, place.path


def _count_smallest_group(indicator: IndicatorDefinition, good: int, total: int) -> int:
    """Return the number of people in the smallest group that a published figure would reveal."""
    if not total or indicator.shape is not Aggregation.ASKED:
        return total
    # In a survey, both those who said yes and the others must be enough.
    return min(part for part in (good, total - good) if part)


def _select_history_rows(
    month: date, indicators: Collection[IndicatorDefinition], *, series: bool
) -> QuerySet[Measured]:
    """Return the stored rows, up to `month`, that these indicators and the population (`RESIDENTS`) need.

    - A survey (`ASKED`) needs all its rows.
    - An indicator that adds up twelve months (`SUMMED`) needs the last 24. With `series`, so does every other one.
    - Anything else needs `month` itself and the same month a year earlier.
    """
    survey_keys = [indicator.key for indicator in indicators if indicator.shape is Aggregation.ASKED]
    two_year_keys = [indicator.key for indicator in indicators if series or indicator.shape is Aggregation.SUMMED]
    supporting_keys = [RESIDENTS, *(indicator.evidence for indicator in indicators if indicator.evidence)]
    if series:
        two_year_keys += supporting_keys
    all_keys = [*supporting_keys, *(indicator.key for indicator in indicators)]
    return Measured.objects.filter(
        Q(key__in=survey_keys)
        | Q(key__in=two_year_keys, month__gt=shift_month(month, -2 * YEAR))
        | Q(key__in=all_keys, month__in=[month, shift_month(month, -YEAR)]),
        month__lte=month,
    )


class IndicatorHistory:
    """The stored values of some indicators up to a month; without `series`, only this year's and last year's.

    `counts` holds them by indicator key and month, oldest first.
    """

    def __init__(self, month: date, indicators: Collection[IndicatorDefinition], *, series: bool = False) -> None:
        self.month = month
        rows = _select_history_rows(month, indicators, series=series)

        cells: dict[tuple[str, date, int], dict[str, IndicatorCell]] = defaultdict(dict)
        cell_rows = rows.values_list("key", "month", "turn", "place", *IndicatorCell._fields)
        for key, row_month, turn, place, *values in cell_rows:
            cells[key, row_month, turn][place] = IndicatorCell._make(values)

        # The days are the same at every place and slow to read, so they are taken from the sub-district's rows alone.
        street_rows = rows.filter(place=self.top.path).order_by("month", "turn")
        street_values = street_rows.values_list(
            "month", "version", "first", "last", "number", "counted_at", "erased", "key", "turn"
        )
        self.counts: dict[str, dict[date, IndicatorCount]] = defaultdict(dict)
        for row_month, version, first, last, number, counted_at, erased, key, turn in street_values:
            count = IndicatorCount(
                month=row_month,
                version=version,
                first=first,
                last=last,
                number=number,
                at=counted_at,
                erased=erased,
                cells=cells[key, row_month, turn],
            )
            if turn:  # a recount; the month's first count has turn 0 and was read before it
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
        return min((place for place in self._places if place.kind == Kind.STREET), key=lambda place: place.pk)

    @cached_property
    def communities(self) -> list[Place]:
        """Return the communities from north to south, never ranked by result; unmapped ones come last."""
        communities = (place for place in self._places if place.kind in COMMUNITIES)
        return sorted(communities, key=_get_north_to_south_key)

    @cached_property
    def _estate_kinds_by_community(self) -> dict[str, set[str]]:
        """Return the kinds of housing estate in each community, by the community's path."""
        estates_by_community = {place.path: set[str]() for place in self.communities}
        for place in self._places:
            if place.kind == Kind.COMPOUND:
                estates_by_community[get_community_path(place.path)].add(place.estate)

        for place in self.communities:
            if place.kind == Kind.VILLAGE:
                estates_by_community[place.path] = {VILLAGE}
        return estates_by_community

    def explain_missing_data(self, indicator: IndicatorDefinition, count: IndicatorCount, place: str) -> str:
        """Return why a place has no figure in a count, or "" if it has one."""
        cell = count[place]
        if not cell.n:
            return str(indicator.nobody or _("尚未统计。"))

        evidence = self.counts.get(indicator.evidence, {}).get(count.month)
        if cell.good or (evidence and evidence[place].n):
            return ""
        return str(indicator.unrecorded)

    def find_current_count(self, indicator: IndicatorDefinition, month: date | None = None) -> IndicatorCount | None:
        """Return an indicator's count as of a month, never adding up months of different versions."""
        month = month or self.month
        counts = self.counts[indicator.key]
        if indicator.shape is Aggregation.ASKED:
            oldest_month = shift_month(month, -SURVEY_VALID_MONTHS)
            for count_month in reversed(counts):
                if oldest_month < count_month <= month:
                    return counts[count_month]
            return None

        if indicator.shape is not Aggregation.SUMMED or month not in counts:
            return counts.get(month)

        year_counts = [
            count for count_month, count in counts.items() if shift_month(month, -YEAR) < count_month <= month
        ]
        year_counts = [count for count in year_counts if count.version == counts[month].version]
        total = _sum_monthly_counts(year_counts)
        if any(count.again for count in year_counts):  # `again` is a month's recount
            total.again = _sum_monthly_counts([count.again or count for count in year_counts])

        return total

    def find_previous_count(
        self, indicator: IndicatorDefinition, current_count: IndicatorCount | None
    ) -> IndicatorCount | None:
        """Return an indicator's count of a year earlier, or that of the previous survey."""
        if indicator.shape is not Aggregation.ASKED:
            return self.find_current_count(indicator, shift_month(self.month, -YEAR))

        # A current survey is the newest stored one, so this skips it. Without one, the newest counts as the previous.
        for count in reversed(self.counts[indicator.key].values()):
            if count is not current_count:
                return count
        return None

    def _find_population_nearest_month(self, month: date) -> IndicatorCount | None:
        counts = self.counts[RESIDENTS]
        if not counts:
            return None
        nearest_month = min(counts, key=lambda count_month: abs(count_month - month))
        return counts[nearest_month]

    def has_boundary_changed(self, place: str, count: IndicatorCount, other_count: IndicatorCount) -> bool:
        """Return whether a place's population changed so much that two counts cannot be compared."""
        population = self._find_population_nearest_month(count.month)
        other_population = self._find_population_nearest_month(other_count.month)
        if population is None or other_population is None:
            return False

        smaller, larger = sorted([population[place].n, other_population[place].n])
        return (larger - smaller) * BOUNDARY_CHANGE_DIVISOR > larger

    def compute_suppressed_places(self, indicator: IndicatorDefinition, count: IndicatorCount) -> set[str]:
        """Return the places whose values are hidden: those under ten people, and others that would reveal them.

        The sub-district's total is published with several breakdowns: by community, by kind of estate, and for each
        survey group. They are protected in turn, and each builds on the places that the earlier ones have hidden.
        """
        hidden = self._find_small_places(indicator, count)
        if self.top.path in hidden:
            return set(count.cells)

        has_total_of_villages = VILLAGE in count.cells
        if has_total_of_villages:
            hidden |= self._cover_villages_and_urban_communities(indicator, count, hidden)

        # All communities together add up to the sub-district, whether or not the villages have a total of their own.
        hidden |= self._cover_breakdown(indicator, count, list(self._estate_kinds_by_community), hidden)

        hidden |= self._cover_estates(indicator, count, hidden)

        # The sub-district less a survey group would reveal the few respondents outside that group.
        for survey_group in (NEWCOMERS, LANDLESS):
            hidden |= self._cover_breakdown(indicator, count, [survey_group], hidden)
        return hidden

    def _cover_breakdown(
        self,
        indicator: IndicatorDefinition,
        count: IndicatorCount,
        parts: Iterable[str],
        hidden: set[str],
        *,
        subtracted_first: Iterable[str] = (),
    ) -> set[str]:
        """Return the `parts` to hide, so that the sub-district's total less the shown ones reveals nobody.

        `subtracted_first` are places whose sum is published, so that a reader can take them out of that total.
        """
        sizes = self._count_smallest_group_per_place(indicator, count, parts, subtracted_first)
        return _choose_parts_to_hide_as_cover(sizes, hidden) - {_REST}

    def _cover_villages_and_urban_communities(
        self, indicator: IndicatorDefinition, count: IndicatorCount, hidden: set[str]
    ) -> set[str]:
        """Return the communities to hide because the total of all villages is published.

        That total splits the sub-district into two halves, and a reader can subtract within each of them.
        """
        villages = [place for place, kinds in self._estate_kinds_by_community.items() if VILLAGE in kinds]
        urban_communities = [place for place in self._estate_kinds_by_community if place not in villages]

        # The villages add up to their own total. No survey has such a total, so each village's smallest group is `n`.
        village_sizes = {place: count[place].n for place in villages}
        hidden_villages = _choose_parts_to_hide_as_cover(village_sizes, hidden)

        # The urban half has no total of its own. It is the sub-district less the villages, which may leave a rest.
        hidden_urban = self._cover_breakdown(indicator, count, urban_communities, hidden, subtracted_first=villages)
        return hidden_villages | hidden_urban

    def _cover_estates(self, indicator: IndicatorDefinition, count: IndicatorCount, hidden: set[str]) -> set[str]:
        """Return the kinds of estate to hide, given the communities that are `hidden`."""
        revealing_estates = {estate for estate in Estate.values if self._leaves_small_remainder(estate, count, hidden)}
        # The sub-district less the shown kinds of estate would reveal a hidden kind, or the few who live in none.
        return revealing_estates | self._cover_breakdown(indicator, count, ESTATES, hidden | revealing_estates)

    def _find_small_places(self, indicator: IndicatorDefinition, count: IndicatorCount) -> set[str]:
        """Return the places where too few people were counted, or too few live."""
        small_places = set()
        for place, cell in count.cells.items():
            if 0 < _count_smallest_group(indicator, cell.good, cell.n) < MIN_SAMPLE_SIZE:
                small_places.add(place)

        population = self._find_population_nearest_month(count.month)
        for place in (self.top.path, *self._estate_kinds_by_community):
            if population and population[place].n < MIN_SAMPLE_SIZE and count[place].n:
                small_places.add(place)
        return small_places

    def _count_smallest_group_per_place(
        self,
        indicator: IndicatorDefinition,
        count: IndicatorCount,
        places: Iterable[str],
        subtracted_first: Iterable[str],
    ) -> dict[str, int]:
        """Return the size of each place's smallest group, and as `_REST` that of the sub-district less both lists."""
        cells = {place: count[place] for place in places}
        sizes = {place: _count_smallest_group(indicator, cell.good, cell.n) for place, cell in cells.items()}

        named_cells = [*cells.values(), *(count[place] for place in subtracted_first)]
        street_cell = count[self.top.path]
        rest_good = street_cell.good - sum(cell.good for cell in named_cells)
        rest_total = street_cell.n - sum(cell.n for cell in named_cells)
        sizes[_REST] = _count_smallest_group(indicator, rest_good, rest_total)
        return sizes

    def _leaves_small_remainder(self, estate: str, count: IndicatorCount, hidden_places: set[str]) -> bool:
        """Return whether a kind of estate has just a few people more or fewer than the communities with it."""
        remainders = (
            self._count_estate_beyond_shown_communities(estate, count, hidden_places),
            self._count_communities_beyond_estate(estate, count),
        )
        return any(0 < abs(remainder) < MIN_SAMPLE_SIZE for remainder in remainders)

    def _count_estate_beyond_shown_communities(self, estate: str, count: IndicatorCount, hidden: set[str]) -> int:
        """Return the people in a kind of estate, less those in the shown communities that have no other kind.

        For example, if old estates have 54 people and those communities 50, a reader can work out the other 4.
        """
        communities = [
            place
            for place, kinds in self._estate_kinds_by_community.items()
            if kinds == {estate} and place not in hidden
        ]
        return count[estate].n - sum(count[place].n for place in communities)

    def _count_communities_beyond_estate(self, estate: str, count: IndicatorCount) -> int:
        """Return the people in all communities that have a kind of estate, less those in that kind.

        For example, if those communities have 57 people and old estates 54, a reader can work out the other 3.
        """
        communities = [place for place, kinds in self._estate_kinds_by_community.items() if estate in kinds]
        return sum(count[place].n for place in communities) - count[estate].n

    def list_monthly_counts(self, indicator: IndicatorDefinition, place: str) -> list[tuple[IndicatorCount, bool]]:
        """Return an indicator's stored months at one place, latest first, each with whether it may be shown."""
        counts = list(reversed(self.counts[indicator.key].values()))
        hidden_months: set[str] = set()
        for count in counts:
            definition = indicator_definitions.find_indicator_definition(indicator.key, count.version) or indicator
            if place in self.compute_suppressed_places(definition, count):
                hidden_months.add(str(count.month))

        if indicator.shape is Aggregation.SUMMED:
            # The sum of twelve months is published for the latest year and the year before, so a sum less its shown
            # months would reveal a hidden month. Months are therefore hidden like places, with the date as the name.
            # At most 24 months are loaded, and the latest twelve that are stored are taken as the latest year.
            latest_year_counts = counts[:YEAR]
            previous_year_counts = counts[YEAR:]
            for year_counts in (latest_year_counts, previous_year_counts):
                sizes = {str(count.month): count[place].n for count in year_counts}
                hidden_months |= _choose_parts_to_hide_as_cover(sizes, hidden_months)

        return [(count, str(count.month) not in hidden_months) for count in counts]
