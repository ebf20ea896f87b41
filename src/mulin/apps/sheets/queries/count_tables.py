"""Counting the residents for the cells of a count table.

A `Measure` holds the conditions on the residents whom a cell counts; None stands for a label that is not understood.
The roll is the register of residents.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cache, cached_property
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries.count_areas import Areas
from mulin.apps.sheets.queries.count_changes import ChangeCounter
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.rules.labels import AREAS, Measure
from mulin.core import gate
from mulin.core.people.facts import Condition, SelectionCount
from mulin.core.people.facts.households import build_household_key
from mulin.core.people.models import Mark
from mulin.core.people.rules.population import Term
from mulin.core.places import grids
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import catch_refusal


class _Home(NamedTuple):
    """Where a resident lives: the community's path, the grid's filter value, and the household's key or None."""

    community: str
    grid: str
    household: object


class _Matches(NamedTuple):
    """The ids of the residents who meet a condition, and of those for whom the roll cannot tell."""

    met: set[int]
    unknown: set[int]


@dataclass(frozen=True)
class CountCell:
    """One cell in a table of resident counts; if it cannot be counted, it stays empty and holds the reason."""

    count: SelectionCount | None = None
    blank_reason: str = ""
    is_elsewhere: bool = False


class ResidentCounter:
    """A counter of residents for one form's table, which queries the roll once per distinct condition."""

    def __init__(self, opened: OpenForm, areas: Areas) -> None:
        self.opened = opened
        self.areas = areas
        self.changes = ChangeCounter(opened)
        self.get_matching_residents = cache(self._load_matching_residents)
        self._match_communities = cache(self._list_community_residents)

    @cached_property
    def _homes(self) -> dict[int, _Home]:
        """Return the community, grid and household of each resident at the place on the reference date, by id."""
        homes = self.opened.select_residents().run(self.opened.viewer, self.opened.now).load_homes()
        grid_map = grids.GridMap()
        return {
            pk: _Home(
                get_community_path(path), grid_map.get_filter_value(path), build_household_key(household, place, kind)
            )
            for pk, (path, place, kind, household) in homes.items()
        }

    @cached_property
    def _communities_with_marks(self) -> set[str]:
        """Return the paths of the communities in which some resident has a mark, a tag such as 独居 (lives alone)."""
        marks = gate.filter_visible(Mark.objects.all(), self.opened.viewer, "list")
        paths = marks.values_list("person__place_path", flat=True)
        return {get_community_path(path) for path in paths.order_by().distinct()}

    def count_cell(self, measure: Measure | None) -> CountCell:
        """Count the residents for one table cell; unknown, not 0, if its area has no residents or no such data."""
        if measure is None:
            return CountCell(blank_reason=_("无法识别统计内容，或档案中没有此项"))
        measure = measure.settle_period()
        if measure.figure:
            return self._count_change(measure)

        if self.areas.is_elsewhere(measure):
            return CountCell(blank_reason=_("不在本次填报范围内"), is_elsewhere=True)

        matches_by_condition = {
            condition: matches
            for condition in measure.conditions
            if (matches := self.get_matching_residents(condition))
        }
        if len(matches_by_condition) < len(measure.conditions):
            return CountCell(blank_reason=_("没有权限，或此项已停用"))

        area_ids = set(self._homes).intersection(*(matches_by_condition[area].met for area in measure.areas))
        if not area_ids:
            return CountCell(blank_reason=_("档案中没有该区域的居民"))

        return self._count_within_area(measure, area_ids, matches_by_condition)

    def _count_change(self, measure: Measure) -> CountCell:
        """Count a figure of population change, unless these residents cannot be counted at all."""
        residents = self.count_cell(replace(measure, figure="", unit="", is_previous=False))
        if residents.count is None:
            return residents

        with catch_refusal() as attempt:
            return CountCell(self.changes.count(measure))
        if (
            measure.figure == Term.CLOSING
            and self.opened.day <= self.changes.population.today
            and residents.count.number
        ):
            return residents  # a group without a history, such as Party members, is still known on the day
        return CountCell(blank_reason=attempt.why.removesuffix("。"))

    def _count_within_area(
        self, measure: Measure, area_ids: set[int], matches_by_condition: dict[Condition, _Matches]
    ) -> CountCell:
        """Count the residents of the cell's area (`area_ids`) who meet every condition, or count their households.

        Residents who might belong in the cell, but for whom the roll cannot tell, are reported as `uncounted`.
        """
        community_paths = frozenset(self._homes[pk].community for pk in area_ids)
        community_ids = self._match_communities(community_paths)
        if self._asks_for_unrecorded_data(community_paths, matches_by_condition):
            return CountCell(blank_reason=_("档案中尚未登记此项"))

        all_matches = matches_by_condition.values()
        definite_ids = area_ids.intersection(*(matches.met for matches in all_matches))
        # Those whom no condition rules out are sought in the whole community, because a resident without a recorded
        # door may live in any of its grids.
        possible_ids = community_ids.intersection(*(matches.met | matches.unknown for matches in all_matches))
        number = len(definite_ids)
        uncounted = len(possible_ids - definite_ids)
        if measure.households:
            household_keys = [self._homes[pk].household for pk in definite_ids]  # None for an unknown household
            number = len(set(household_keys) - {None})
            uncounted += household_keys.count(None)
            if household_keys and not number:
                return CountCell(blank_reason=_("档案中尚未登记门牌"))

        selection = self.opened.select_residents(*measure.conditions)
        return CountCell(SelectionCount(number, uncounted, selection.url, selection.uncounted_url))

    def _asks_for_unrecorded_data(
        self, community_paths: frozenset[str], matches_by_condition: dict[Condition, _Matches]
    ) -> bool:
        """Return whether a condition tests something that these communities do not record, so that 0 would mislead."""
        community_ids = self._match_communities(community_paths)
        for condition, matches in matches_by_condition.items():
            if condition.key not in AREAS and community_ids <= matches.unknown:  # unknown for every resident
                return True

        # A mark is a tag on a resident, and a condition on one has a key such as "mark.alone". If nobody in these
        # communities has any mark, a missing mark says nothing about a resident.
        tests_a_mark = any(condition.key.startswith("mark") for condition in matches_by_condition)
        return tests_a_mark and community_paths.isdisjoint(self._communities_with_marks)

    def _list_community_residents(self, paths: frozenset[str]) -> set[int]:
        return {pk for pk, home in self._homes.items() if home.community in paths}

    def _load_matching_residents(self, condition: Condition) -> _Matches | None:
        """Return the ids that meet a condition and those with unknown data; None if the viewer may not ask."""
        if condition.key == "community":
            return _Matches(self._match_communities(frozenset(condition.values)), unknown=set())
        if condition.key == "grid":
            return self._match_grids(condition.values)

        with catch_refusal():
            selected = self.opened.select_residents(condition).run(self.opened.viewer, self.opened.now)
            return _Matches(
                met=set(selected.people.values_list("pk", flat=True)),
                unknown=set(selected.uncounted.values_list("pk", flat=True)),
            )

        return None  # the selection was refused

    def _match_grids(self, grid_values: Sequence[str]) -> _Matches:
        """Return the ids of those who live in one of the grids, and of those who might."""
        met_ids = {pk for pk, home in self._homes.items() if home.grid in grid_values}

        # A resident has no `household` key if neither a household nor a door is recorded. If such a resident is
        # in no grid, they could live in any grid of their community, so they count as unknown.
        communities = {self._homes[pk].community for pk in met_ids}
        unknown_ids = {
            pk
            for pk, home in self._homes.items()
            if home.community in communities and home.grid == grids.NO_GRID and not home.household
        }
        return _Matches(met_ids, unknown_ids)
