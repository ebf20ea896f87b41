"""Counting the cells of a count table, from the residents who meet each of its conditions."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, replace
from functools import cache, cached_property
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries.count_changes import ChangeCounter
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.rules.labels import Measure
from mulin.core import gate
from mulin.core.people.facts import Condition, Selection, SelectionCount
from mulin.core.people.facts.households import build_household_key
from mulin.core.people.facts.scope import AREAS
from mulin.core.people.facts.selection import STATE
from mulin.core.people.models import Mark
from mulin.core.people.past.roll import Home
from mulin.core.people.rules.population import Term
from mulin.core.places import grids
from mulin.core.places.models import Kind
from mulin.core.places.queries import get_community_path, list_path_prefixes
from mulin.core.refusals import catch_refusal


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

    def __init__(self, opened: OpenForm, *states: Condition) -> None:
        self.opened = opened
        self.states = states
        self.changes = ChangeCounter(opened)
        self.get_matching_residents = cache(self._load_matching_residents)

    @cached_property
    def _counter_with_departed(self) -> ResidentCounter:
        return ResidentCounter(self.opened, Condition(STATE, ("here", "left")))

    @cached_property
    def _homes(self) -> dict[int, Home]:
        """Return the home of each resident at the place on the reference date, by id."""
        return self.opened.select_residents(*self.states).run(self.opened.viewer, self.opened.now).load_homes()

    @cached_property
    def _ids_by_area(self) -> defaultdict[str, set[int]]:
        """Return who lives in each area, by its value in a condition, so that a row for each costs no query."""
        find_grid = cache(grids.GridMap().get_filter_value)
        ids_by_area = defaultdict(set)
        for pk, home in self._homes.items():
            for area in (*list_path_prefixes(home.path), find_grid(home.path)):
                ids_by_area[area].add(pk)
        return ids_by_area

    @cached_property
    def _paths_without_door(self) -> dict[int, str]:
        return {pk: home.path for pk, home in self._homes.items() if home.kind != Kind.DOOR}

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
        if self.opened.scope.is_elsewhere(measure.conditions):
            return CountCell(blank_reason=_("不在本次填报范围内"), is_elsewhere=True)
        if measure.table:
            return self._count_table_rows(measure)

        measure = measure.settle_period()
        if measure.figure:
            return self._count_change(measure)
        includes_departed = Selection(measure.conditions).includes_departed
        return (self._counter_with_departed if includes_departed else self).count_on_day(measure)

    def count_on_day(self, measure: Measure) -> CountCell:
        """Count those who meet a measure's conditions on the reference date."""
        matches_by_condition = {
            condition: matches
            for condition in measure.conditions
            if (matches := self.get_matching_residents(condition))
        }
        if len(matches_by_condition) < len(measure.conditions):
            return CountCell(blank_reason=_("没有权限，或此项已停用"))

        area_ids = set.intersection(*[matches_by_condition[area].met for area in measure.areas] or [set(self._homes)])
        if not area_ids:
            return CountCell(blank_reason=_("档案中没有该区域的居民"))

        return self._count_within_area(measure, area_ids, matches_by_condition)

    def _count_table_rows(self, measure: Measure) -> CountCell:
        with catch_refusal() as attempt:
            if counter := self.opened.row_counter:
                conditions = self.opened.select_residents(*measure.conditions).conditions
                return CountCell(counter.count(measure.table, conditions))
        return CountCell(blank_reason=attempt.why)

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
        community_paths = set(map(get_community_path, {self._homes[pk].path for pk in area_ids}))
        community_ids = set[int]().union(*(self._ids_by_area[path] for path in community_paths))
        if self._asks_for_unrecorded_data(community_paths, community_ids, matches_by_condition):
            return CountCell(blank_reason=_("档案中尚未登记此项"))

        all_matches = matches_by_condition.values()
        definite_ids = area_ids.intersection(*(matches.met for matches in all_matches))
        # Those whom no condition rules out are sought in the whole community, because a resident without a recorded
        # door may live in any of its grids and buildings.
        possible_ids = community_ids
        for matches in all_matches:
            possible_ids = (possible_ids & matches.met) | (possible_ids & matches.unknown)
        number = len(definite_ids)
        uncounted = len(possible_ids - definite_ids)
        if measure.households:
            homes = (self._homes[pk] for pk in definite_ids)
            household_keys = [build_household_key(home.household, home.place, home.kind) for home in homes]  # or None
            number = len(set(household_keys) - {None})
            uncounted += household_keys.count(None)
            if household_keys and not number:
                return CountCell(blank_reason=_("档案中尚未登记门牌"))

        selection = self.opened.select_residents(*measure.conditions)
        url = selection.households_url if measure.households else selection.url
        return CountCell(SelectionCount(number, uncounted, url, selection.uncounted_url))

    def _asks_for_unrecorded_data(
        self, community_paths: set[str], community_ids: set[int], matches_by_condition: dict[Condition, _Matches]
    ) -> bool:
        """Return whether a condition tests something that these communities do not record, so that 0 would mislead."""
        for condition, matches in matches_by_condition.items():
            if condition.key not in AREAS and community_ids <= matches.unknown:  # unknown for every resident
                return True

        # A mark is a tag on a resident, and a condition on one has a key such as "mark.alone". If nobody in these
        # communities has any mark, a missing mark says nothing about a resident.
        tests_a_mark = any(condition.key.startswith("mark") for condition in matches_by_condition)
        return tests_a_mark and community_paths.isdisjoint(self._communities_with_marks)

    def _load_matching_residents(self, condition: Condition) -> _Matches | None:
        """Return the ids that meet a condition and those with unknown data; None if the viewer may not ask."""
        if condition.key in AREAS and self.opened.scope.check(condition):
            met_ids = set[int]().union(*(self._ids_by_area[value] for value in condition.values))
            areas = condition.values
            if condition.key == "grid":  # somebody without a door may live in any place of a grid
                areas = tuple({self._homes[pk].path for pk in met_ids})
            above = {prefix for area in areas for prefix in list_path_prefixes(area)}
            return _Matches(met_ids, {pk for pk, home in self._paths_without_door.items() if home in above})

        with catch_refusal():
            selected = self.opened.select_residents(condition, *self.states).run(self.opened.viewer, self.opened.now)
            return _Matches(
                met=set(selected.people.values_list("pk", flat=True)),
                unknown=set(selected.uncounted.values_list("pk", flat=True)),
            )

        return None  # the selection was refused
