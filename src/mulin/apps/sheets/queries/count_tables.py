"""Filling count tables: each label denotes a set of residents, and a cell counts the row-column overlap.

A label is parsed into a `Measure`, the conditions that those residents meet. The empty `Measure()` counts
everybody, and None stands for a label that is not understood.

A `Slot` is a row, a column or a single blank of the form. Its `heads` are its headings, outermost first, such as
("老年人", "女"), and `label` joins them. `printed` is the label with its brackets, and `hint` is the form's instruction
for filling it in. A label with 其中 ("of which") counts a part of an earlier row or column, which is its "whole".
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from django.http import QueryDict
from django.utils.translation import gettext as _

from mulin.apps.sheets.queries.form_loading import OpenForm, list_columns_or_blanks
from mulin.apps.sheets.rules import labels
from mulin.apps.sheets.rules.labels import Measure
from mulin.apps.sheets.rules.parts import Whole, find_wholes
from mulin.apps.sheets.rules.setup import AS_LABELLED, COUNT, FACT, SERIAL, Slot
from mulin.apps.sheets.rules.value_formats import Word, find_matching_choice
from mulin.core import gate
from mulin.core.people.facts import Condition, Selection, SelectionCount
from mulin.core.people.facts.households import build_household_key
from mulin.core.people.models import Mark
from mulin.core.places import grids
from mulin.core.places.models import Grid, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path, list_communities
from mulin.core.refusals import catch_refusal

HOUSEHOLDS = "households"  # in the query of a count
AREAS = ("community", "grid")
_AREA_NAME = re.compile(".+(?:社区|村|居委会|村委会|网格)|网格.+")
# "Total population" and the like: such a label means all residents, whatever the title says.
EVERYBODY = re.compile("总人口|实有人口|常住人口")
# "Total number of people" and the like: such a label may mean all residents, or all whom the title names.
_GRAND_TOTAL_LABEL = re.compile("总[人户]数|(?:人口|居民)总数")
_NARROWING_HINT = re.compile("[仅只指限岁级]|不含|不包括|除外")
_UNIT_HINT = re.compile(r"[(（]?(?:单位[:：])?(?P<unit>.{1,2}?)[)）]?")  # such as （户） or 单位：人
_COUNTS_HOUSEHOLDS_BY_UNIT = {"": None, "人": False, "名": False, "户": True}  # None leaves it to the label's words


class _Home(NamedTuple):
    """Where a resident lives: the community's path, the grid's filter value, and the household's key or None."""

    community: str
    grid: str
    household: object


class AreaRow(NamedTuple):
    """A community or grid as a row of a count table; a community's row has no `grid_name`."""

    measure: Measure
    community_name: str
    grid_name: str = ""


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


def list_community_and_grid_conditions(measure: Measure | None) -> list[Condition]:
    """Return those conditions of a table label that restrict residents to a community or grid."""
    if not measure:
        return []
    return [condition for condition in measure.conditions if condition.key in AREAS]


def _find_total_measure(other_measures: Sequence[Measure | None]) -> Measure | None:
    """Return whom a bare "total" (合计) counts, judging by the other labels of its axis."""
    understood_measures = [measure for measure in other_measures if measure is not None]
    conditions = [condition for measure in understood_measures for condition in measure.conditions]
    attributes = {condition.key for condition in conditions}

    # Beside nothing but age bands, it is their sum: with 60-69岁 and 70-79岁 it counts those aged 60 to 79.
    are_age_bands = attributes == {"age"} and all(len(measure.conditions) == 1 for measure in understood_measures)
    if are_age_bands:
        age_bands = tuple(dict.fromkeys(condition.values[0] for condition in conditions))
        return Measure((Condition("age", age_bands),))

    # Alone, or beside labels that divide people by sex or age in some other way, it counts everybody.
    if not other_measures or attributes & {"sex", "age"}:
        return Measure()

    # Beside groups such as 党员 (party members) and 残疾人 (the disabled), it could mean their sum or everybody.
    return None


def _interpret_total_labels(slots: Sequence[Slot], measures: list[Measure | None]) -> list[Measure | None]:
    """Return the measures of an axis, with that of each bare "total" (合计) replaced by whom it counts there."""
    total_flags = [
        measure == Measure() and bool(re.fullmatch("[合总小]计", slot.label))
        for slot, measure in zip(slots, measures, strict=True)
    ]
    other_measures = [measure for measure, is_total in zip(measures, total_flags, strict=True) if not is_total]
    total = _find_total_measure(other_measures)
    return [total if is_total else measure for measure, is_total in zip(measures, total_flags, strict=True)]


def _find_unit(slot: Slot) -> str:
    """Return the unit of a label: its own, or else a hint of one or two characters that can be one."""
    if slot.unit:
        return slot.unit

    match = _UNIT_HINT.fullmatch(slot.hint)
    if not match or re.search(r"\d|必填", match["unit"]):
        return ""
    return match["unit"]


def _list_narrowing_heads(slot: Slot, shared_head_count: int) -> list[str]:
    """Return a slot's headings without the shared ones, and without captions such as 特殊群体 (special groups)."""
    *upper_heads, last_head = slot.heads
    return [head for head in upper_heads[shared_head_count:] if not labels.GROUP.fullmatch(head)] + [last_head]


def _find_definite_ids(area_ids: set[int], all_matches: Iterable[_Matches]) -> set[int]:
    """Return the residents of an area who are known to meet every condition."""
    return area_ids.intersection(*(matches.met for matches in all_matches))


def _find_possible_ids(community_ids: set[int], all_matches: Iterable[_Matches]) -> set[int]:
    """Return the residents whom no condition rules out.

    They are sought in the whole community, because a resident without a recorded door may live in any of its grids.
    """
    return community_ids.intersection(*(matches.met | matches.unknown for matches in all_matches))


class ResidentCounter:
    """A counter of residents for one form's table, which queries the roll once per distinct condition."""

    def __init__(self, opened: OpenForm) -> None:
        self.opened = opened
        self.vocabulary = labels.build_condition_vocabulary(opened.catalogue.values())
        self.communities: list[Place] = list(list_communities())
        self.grids: list[Grid] = grids.sort_grids(Grid.objects.all())
        self._matches_cache: dict[Condition, _Matches | None] = {}

    @cached_property
    def residents(self) -> dict[int, _Home]:
        """Return the community, grid and household of each resident at the place on the reference date."""
        people = self.opened.select_residents().run(self.opened.viewer, self.opened.now).people
        grid_map = grids.GridMap()
        rows = people.values_list("pk", "place_path", "household", "place", "place__kind")
        return {
            pk: _Home(
                get_community_path(path), grid_map.get_filter_value(path), build_household_key(household, place, kind)
            )
            for pk, path, household, place, kind in rows
        }

    @cached_property
    def homes_with_marks(self) -> set[str]:
        """Return the paths of the communities in which some resident has a mark, a tag such as 独居 (lives alone)."""
        marks = gate.filter_visible(Mark.objects.all(), self.opened.viewer, "list")
        paths = marks.values_list("person__place_path", flat=True)
        return {get_community_path(path) for path in paths.order_by().distinct()}

    def _parse_area_label(self, text: str, place_path: str) -> Condition | None:
        """Return the condition for the community that a text names, or else for the one grid that it names."""
        path_by_name = {community.name: community.path for community in self.communities}
        if name := find_matching_choice(Word(text), list(path_by_name)):
            return Condition("community", (path_by_name[name],))

        matching_grids = self._list_grids_named(text, place_path)
        if len(matching_grids) != 1:
            return None
        return Condition("grid", (str(matching_grids[0].uuid),))

    def _list_grids_named(self, text: str, place_path: str) -> list[Grid]:
        """Return the grids of a place that a text names, with or without their community's name in front."""
        name_key_by_path = {
            community.path: community.name_key
            for community in self.communities
            if community.path.startswith(place_path)
        }
        matching_grids = []
        for grid in self.grids:
            may_name_grid = "网格" in text or text == grid.name
            if may_name_grid and grid.place_path in name_key_by_path:
                without_community = build_name_key(text).removeprefix(name_key_by_path[grid.place_path])
                if grid.name_key == grids.normalize_grid_name(without_community):
                    matching_grids.append(grid)
        return matching_grids

    @cached_property
    def wholes(self) -> dict[str, Whole]:
        """Return, by key, the row or column of which each 其中 counts a part."""
        rows = [slot for slot in self.opened.slots if slot.row_number]
        return find_wholes(list_columns_or_blanks(self.opened)) | find_wholes(rows)

    @cached_property
    def _labels(self) -> list[str]:
        """Return the labels of what is counted.

        In a form with a table (a `layout`), the blanks only hold things such as the sender and the date, so they
        are left out. In a form without a table, the blanks take the counts.
        """
        has_table = self.opened.layout is not None
        return [slot.label for slot in self.opened.slots if not (has_table and slot.blank)]

    def parse_slot_measure(self, slot: Slot) -> Measure | None:
        """Return the residents that a row or column counts; None if it stays empty or is not understood.

        A slot's `source` is the setting that says what fills it. `AS_LABELLED` means those whom its label describes.
        `COUNT` is a prefix, followed by the query string of a filter that a worker chose, as in "count:age=60..".
        """
        source = self.opened.setup.get(slot).source
        if source.startswith(COUNT):
            query = QueryDict(source.removeprefix(COUNT))
            counts_households = True if HOUSEHOLDS in query else None
            return Measure(Selection.from_query(query).conditions, households=counts_households)

        is_section = slot.row_number and slot.heads and slot.heads[-1].endswith("情况")  # a heading between the rows
        if source != AS_LABELLED or is_section:
            return None
        return self._parse_label(slot)

    def _parse_whole(self, slot: Slot) -> Measure | None:
        """Return whom a whole counts, so that its parts can narrow it, even if its own cells are not counted."""
        source = self.opened.setup.get(slot).source
        if source.startswith(COUNT):  # a worker has chosen whom it counts
            return self.parse_slot_measure(slot)

        # In a count table, a FACT column holds the name of the row's community or grid, and a SERIAL column the
        # row's number. Neither names a group of residents, so a part that follows one is a part of everybody.
        holds_name_or_number = source.startswith((FACT, SERIAL))
        return Measure() if holds_name_or_number else self._parse_label(slot)

    def _parse_label(self, slot: Slot) -> Measure | None:
        """Return whom a label's words describe, or None if any of them is not understood.

        A label narrows its whole, or everybody if it has none. For example, after a column 老年人 (the elderly),
        其中：女性 (of which women) counts the elderly women.
        """
        whole = self.wholes.get(slot.key)
        unit = _find_unit(slot)
        if not slot.heads or unit not in _COUNTS_HOUSEHOLDS_BY_UNIT:
            return None

        base_measure = self._find_base_measure(whole)
        if base_measure is None:
            return None

        texts = self._list_label_texts(slot, shared_head_count=whole.shared_head_count if whole else 0)
        measure = self._narrow_by_texts(base_measure, texts)
        if measure is None:
            return None
        return measure.combine_with(Measure(households=_COUNTS_HOUSEHOLDS_BY_UNIT[unit]))

    def _find_base_measure(self, whole: Whole | None) -> Measure | None:
        """Return the residents among whom a label counts, or None if that is unclear."""
        if whole is None:
            return Measure()

        # A whole can also be guessed without 其中. If a table's only 女 (women) column follows 党员 (party members),
        # it may mean the women among them or all women. Nothing is counted on such a guess.
        if not whole.is_certain:
            return None
        return self._parse_whole(whole.slot)

    def _narrow_by_texts(self, measure: Measure, texts: Sequence[str]) -> Measure | None:
        """Add the conditions of each text to a measure; return None if a text is not understood."""
        # Grids of different communities may share a name. Once a text has named a community, the grids in the
        # following texts are looked up in that community only.
        grid_search_path = self.opened.place.path
        for text in texts:
            if area := self._parse_area_label(text, grid_search_path):
                text_measure: Measure | None = Measure((area,))
                if area.key == "community":
                    grid_search_path = area.values[0]
            elif labels.TOTAL.fullmatch(text):
                text_measure = Measure()
            else:
                text_measure = labels.parse_count_table_label(text, self.vocabulary)

            if text_measure is None:
                return None
            measure = measure.combine_with(text_measure)
        return measure

    def _list_label_texts(self, slot: Slot, shared_head_count: int) -> list[str]:
        """Return all that narrows a label: its headings, brackets and hints, and its definition in the notes.

        The first `shared_head_count` headings only repeat those of the slot's whole, and are skipped.
        """
        parsed = self.opened.parsed
        heads = _list_narrowing_heads(slot, shared_head_count)
        is_about_age = re.search("年龄|老年人|老人|高龄", "".join((parsed.title, *slot.heads)))
        if is_about_age:
            heads[-1] = labels.add_age_unit(heads[-1])

        # A hint such as 不含低保 (excluding welfare recipients) is read like a bracket in the label: 老年人(不含低保).
        bracketed_hint = f"({slot.hint})" if _NARROWING_HINT.search(slot.hint) else ""
        qualifiers = labels.list_bracketed_qualifiers(slot.printed + bracketed_hint, slot.heads)
        definitions = [text for head in heads for text in labels.find_definitions(head, parsed.notes)]
        return [*heads, *qualifiers, *definitions]

    def is_elsewhere(self, measure: Measure | None) -> bool:
        """Return whether a label names a community or grid outside the place that the form is filled for."""
        areas = list_community_and_grid_conditions(measure)
        return any(not self.is_within_place(area.key, value) for area in areas for value in area.values)

    def parse_axis_measures(self, slots: Sequence[Slot]) -> list[Measure | None]:
        """Return whom each label of one axis (all rows, or all columns) counts.

        What a "total" (合计) means depends on the labels beside it, so totals are settled last.
        """
        measures = labels.trim_overlapping_age_bands([self.parse_slot_measure(slot) for slot in slots])
        areas_by_label = map(list_community_and_grid_conditions, measures)
        areas = [label_areas[-1] for label_areas in areas_by_label if label_areas]  # each label's innermost area
        if areas:
            return self._interpret_area_totals(measures, areas)

        # If labels look like communities or grids but none is known here, a total is left to count everybody.
        has_unknown_areas = any(slot.heads and _AREA_NAME.fullmatch(slot.heads[-1]) for slot in slots)
        if has_unknown_areas:
            return measures
        return _interpret_total_labels(slots, measures)

    def _interpret_area_totals(
        self, measures: list[Measure | None], areas: Sequence[Condition]
    ) -> list[Measure | None]:
        """Return the measures of an axis that lists communities or grids, with its totals settled.

        In the rows 一网格, 二网格, 合计, the total counts those two grids. With several totals, it is unclear
        which areas each one adds up, so none is understood.
        """
        sum_of_areas = self._sum_areas(areas)
        bare_total = Measure()  # what a label without conditions, such as 合计, parses to
        total = sum_of_areas if measures.count(bare_total) == 1 else None
        return [total if measure == bare_total else measure for measure in measures]

    def _sum_areas(self, areas: Sequence[Condition]) -> Measure | None:
        """Return one measure for those areas that lie in the form's place; None if none does, or if kinds are mixed."""
        own_areas: list[str] = []
        for area in areas:
            own_areas += [value for value in area.values if self.is_within_place(area.key, value)]

        has_one_kind_of_area = len({area.key for area in areas}) == 1
        if not has_one_kind_of_area or not own_areas:
            return None
        return Measure((Condition(areas[0].key, tuple(dict.fromkeys(own_areas))),))

    def is_within_place(self, key: str, value: str) -> bool:
        """Return whether a community or grid lies in the place that the form is filled for."""
        if key == "community":
            path = value
        else:
            path = next((grid.place_path for grid in self.grids if str(grid.uuid) == value), "")
        return path.startswith(self.opened.place.path)

    def _load_matching_residents(self, condition: Condition) -> _Matches | None:
        """Return the ids that meet a condition and those with unknown data; None if the viewer may not ask."""
        if condition.key in AREAS:
            met_ids = {pk for pk, home in self.residents.items() if getattr(home, condition.key) in condition.values}
            if condition.key == "community":
                return _Matches(met_ids, unknown=set())

            # A resident has no `household` key if neither a household nor a door is recorded. If such a resident is
            # in no grid, they could live in any grid of their community, so they count as unknown.
            communities = {self.residents[pk].community for pk in met_ids}
            unknown_ids = {
                pk
                for pk, home in self.residents.items()
                if home.community in communities and home.grid == grids.NO_GRID and not home.household
            }
            return _Matches(met_ids, unknown_ids)

        with catch_refusal():
            selected = self.opened.select_residents(condition).run(self.opened.viewer, self.opened.now)
            return _Matches(
                met=set(selected.people.values_list("pk", flat=True)),
                unknown=set(selected.uncounted.values_list("pk", flat=True)),
            )

        return None  # the selection was refused

    def _get_matching_residents(self, condition: Condition) -> _Matches | None:
        if condition not in self._matches_cache:
            self._matches_cache[condition] = self._load_matching_residents(condition)
        return self._matches_cache[condition]

    def count_cell(self, measure: Measure | None) -> CountCell:
        """Count the residents for one table cell; unknown, not 0, if its area has no residents or no such data."""
        if measure is None:
            return CountCell(blank_reason=_("无法识别统计内容，或档案中没有此项"))

        areas = list_community_and_grid_conditions(measure)
        if self.is_elsewhere(measure):
            return CountCell(blank_reason=_("不在本次填报范围内"), is_elsewhere=True)

        matches_by_condition = {
            condition: matches
            for condition in measure.conditions
            if (matches := self._get_matching_residents(condition))
        }
        if len(matches_by_condition) < len(measure.conditions):
            return CountCell(blank_reason=_("没有权限，或此项已停用"))

        area_ids = set(self.residents).intersection(*(matches_by_condition[area].met for area in areas))
        if not area_ids:
            return CountCell(blank_reason=_("档案中没有该区域的居民"))

        return self._count_within_area(measure, area_ids, matches_by_condition)

    def _count_within_area(
        self, measure: Measure, area_ids: set[int], matches_by_condition: dict[Condition, _Matches]
    ) -> CountCell:
        """Count the residents of the cell's area (`area_ids`) who meet every condition, or count their households.

        Residents who might belong in the cell, but for whom the roll cannot tell, are reported as `uncounted`.
        """
        community_paths = frozenset(self.residents[pk].community for pk in area_ids)
        if self._asks_for_unrecorded_data(community_paths, matches_by_condition):
            return CountCell(blank_reason=_("档案中尚未登记此项"))

        definite_ids = _find_definite_ids(area_ids, matches_by_condition.values())
        community_ids = self._list_community_residents(community_paths)
        possible_ids = _find_possible_ids(community_ids, matches_by_condition.values())
        number = len(definite_ids)
        uncounted = len(possible_ids - definite_ids)
        if measure.households:
            household_keys = [self.residents[pk].household for pk in definite_ids]  # None for an unknown household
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
        community_ids = self._list_community_residents(community_paths)
        for condition, matches in matches_by_condition.items():
            if condition.key not in AREAS and community_ids <= matches.unknown:  # unknown for every resident
                return True

        # A mark is a tag on a resident, and a condition on one has a key such as "mark.alone". If nobody in these
        # communities has any mark, a missing mark says nothing about a resident.
        tests_a_mark = any(condition.key.startswith("mark") for condition in matches_by_condition)
        return tests_a_mark and community_paths.isdisjoint(self.homes_with_marks)

    def _list_community_residents(self, community_paths: frozenset[str]) -> set[int]:
        matches = self._get_matching_residents(Condition("community", tuple(sorted(community_paths))))
        return matches.met if matches else set()

    def get_title_measure(self, measures: Sequence[Measure | None]) -> Measure:
        """Return the title's conditions that apply to the table's cells; `measures` are those of all its labels.

        Normally the title narrows every cell: under a title about people over 60, 女性 counts the women over 60.
        Some labels show that the table covers more people than that, and conditions are then dropped.
        """
        # `setup.query` is a query string such as "age=60..". It is proposed from the title, and a worker may change it.
        title_conditions = Selection.from_query(self.opened.setup.query or "").conditions
        label_measures = [measure for measure in measures if measure]

        # In the columns 总人数 | 60岁以上人数 (total | over 60), a title "over 60" describes only the second.
        has_grand_total = any(map(_GRAND_TOTAL_LABEL.fullmatch, self._labels))
        label_repeats_title = any(measure.conditions == title_conditions for measure in label_measures)
        if has_grand_total and label_repeats_title:
            return Measure()

        if not self._has_label_for_everybody():
            return Measure(tuple(title_conditions))

        # In the columns 总人口 | 80岁以上 (population | over 80), the title's age must not narrow 总人口. An attribute
        # that any label tests is therefore dropped from the title for all cells, not only for that label's.
        label_keys = {condition.key for measure in label_measures for condition in measure.conditions}
        return Measure(tuple(condition for condition in title_conditions if condition.key not in label_keys))

    def _has_label_for_everybody(self) -> bool:
        return any(map(EVERYBODY.search, self._labels))

    def depends_on_title(self, across: Sequence[Measure | None], down: Sequence[Measure | None]) -> bool:
        """Return whether only the title can say who is counted in some cell.

        A label is generic if it names nothing but a place, sex or age. The cell in the generic column 女 (women) and
        the generic row 一网格 (grid 1) could count all women there, or only those of the group that the title names.
        `across` are the columns' measures. `down` are the rows', and is empty if the table has no row labels.
        """

        def has_generic_label(measures: Sequence[Measure | None]) -> bool:
            return any(
                measure and all(condition.key in {*AREAS, "sex", "age"} for condition in measure.conditions)
                for measure in measures
            )

        if self._has_label_for_everybody():
            return False
        return has_generic_label(across) and (not down or has_generic_label(down))

    def parse_section_label(self, label: str) -> Measure | None:
        """Parse the label of a list's section into the residents that it denotes; None if not understood."""
        area = self._parse_area_label(label, self.opened.place.path)
        return Measure((area,)) if area else labels.parse_count_table_label(label, self.vocabulary, title=True)

    def find_matching_resident_ids(self, measure: Measure | None) -> set[int] | None:
        """Return the ids of the residents who meet a label's conditions; None if it has none or one is forbidden."""
        if not measure or not measure.conditions:
            return None

        all_matches = [self._get_matching_residents(condition) for condition in measure.conditions]
        met_sets = [matches.met for matches in all_matches if matches]
        if len(met_sets) < len(all_matches):
            return None
        return set.intersection(*met_sets)

    def list_area_rows(self, *, by_grid: bool) -> list[AreaRow]:
        """Return a row for each community or grid, for a table without row labels."""
        name_by_path = {
            community.path: community.name
            for community in self.communities
            if community.path.startswith(self.opened.place.path)
        }
        if not by_grid:
            return [AreaRow(Measure((Condition("community", (path,)),)), name) for path, name in name_by_path.items()]

        local_grids = (grid for grid in self.grids if grid.place_path in name_by_path)
        return [
            AreaRow(Measure((Condition("grid", (str(grid.uuid),)),)), name_by_path[grid.place_path], grid.name)
            for grid in local_grids
        ]

    def describe_measure(self, measure: Measure | None) -> str:
        """Describe in words the residents that a label was interpreted as."""
        if measure is None:
            return ""
        with catch_refusal():
            description = Selection(measure.conditions).run(self.opened.viewer, self.opened.now).describe()
            return _("%(who)s（按户统计）") % {"who": description} if measure.households else description
        return _("不在本次填报范围内")  # the selection was refused


def build_cell_counting_criteria(
    title_measure: Measure, row_measure: Measure | None, column_measure: Measure | None
) -> Measure | None:
    """Combine title, row and column into the criteria for whom a cell counts; labels override the title."""
    if row_measure is None or column_measure is None:
        return None

    label_conditions = (*row_measure.conditions, *column_measure.conditions)
    label_keys = {condition.key for condition in label_conditions}
    title_conditions = (condition for condition in title_measure.conditions if condition.key not in label_keys)
    conditions = tuple(dict.fromkeys((*title_conditions, *label_conditions)))
    return Measure(conditions, households=bool(row_measure.households or column_measure.households))
