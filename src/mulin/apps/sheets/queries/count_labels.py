"""Reading whom each label of a count table counts.

A label is parsed into a `Measure`, the conditions that those residents meet. The empty `Measure()` counts
everybody, and None stands for a label that is not understood.

A `Slot` is a row, a column or a single blank of the form. Its `heads` are its headings, outermost first, such as
("老年人", "女"). A label with 其中 ("of which") counts a part of an earlier row or column, which is its "whole".
Rows or columns below one heading are a group, and what a worker has chosen for it replaces that heading's words.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from functools import cached_property

from mulin.apps.sheets.queries.count_areas import Areas
from mulin.apps.sheets.queries.count_changes import find_first_counted_day
from mulin.apps.sheets.queries.count_titles import EVERYBODY, GRAND_TOTAL
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.rules import labels
from mulin.apps.sheets.rules.labels import Measure
from mulin.apps.sheets.rules.parts import Whole, find_wholes
from mulin.apps.sheets.rules.population_words import DECREASE
from mulin.apps.sheets.rules.setup import AS_LABELLED, COUNT, FACT, GROUP, SERIAL, Slot
from mulin.core.parsing import normalize_input
from mulin.core.people.facts import Condition
from mulin.core.people.facts.marks import DISABILITY_GRADE, DISABILITY_GRADES
from mulin.core.people.models import Person
from mulin.core.people.rules.population import Term

REGISTERED_HERE = Condition("hukou", ("local", "away"))
LIVING_HERE = Condition("hukou", ("living",))
_GRADES = re.compile("(?:[一二三四]、?){1,4}级")  # 二级, 一、二级
_AREA_NAME = re.compile(".+(?:社区|村|居委会|村委会|网格)|网格.+")
_ASKS_FOR_FIGURE = re.compile("[数计总全]|[居村]民|常住|实有")  # unlike 性别 or 其中 alone
_UNIT_HINT = re.compile(r"(?!.*必填)[(（]?(?:单位[:：])?(?P<unit>\D{1,2}?)[)）]?")  # such as （户） or 单位：人
_COUNTS_HOUSEHOLDS_BY_UNIT = {"": None, "人": False, "名": False, "户": True}  # None leaves it to the label's words


def build_form_vocabulary(opened: OpenForm, text: str) -> dict[str, Condition]:
    """Return the words by which a text of a form may name residents, with those for several kinds of registration."""
    vocabulary = opened.vocabulary | dict.fromkeys(("本地户籍", "本地户口", "户籍"), REGISTERED_HERE)
    vocabulary["人户分离"] = Condition("hukou", ("separated", "away"))

    # Without anybody who is only registered here, 常住人口 is everybody, which also counts deleted records.
    words = re.findall("常住|实有", text)
    if words and Person.objects.filter(place_path__startswith=opened.place.path, hukou_kind="away").exists():
        vocabulary |= dict.fromkeys(words, LIVING_HERE)
    return vocabulary


class LabelReader:
    """A reader of the labels of one form's rows, columns and sections."""

    def __init__(self, opened: OpenForm) -> None:
        self.opened = opened
        self.vocabulary = build_form_vocabulary(opened, " ".join(slot.printed for slot in opened.slots))
        self.vocabulary |= labels.define_age_words(opened.parsed.title, opened.conditions)
        self.areas = Areas(opened.place, find_first_counted_day(opened))

    @cached_property
    def wholes(self) -> dict[str, Whole]:
        """Return, by key, the row or column of which each 其中 counts a part."""
        rows = [slot for slot in self.opened.slots if slot.row_number]
        columns = [slot for slot in self.opened.slots if slot.column]
        blanks = [slot for slot in self.opened.slots if slot.blank]
        return find_wholes(rows) | find_wholes(columns) | find_wholes(blanks)

    def find_chosen_group(self, slot: Slot) -> tuple[Measure, int]:
        """Return what was chosen for the groups that a slot is in, and for how many of its headings that stands."""
        measure = Measure()
        depth = 0
        for group in list_groups(slot):
            source = self.opened.setup.get(group).source
            if source.startswith(COUNT):
                measure = measure.combine_with(Measure.from_source(source))
                depth = len(group.heads)
        return measure, depth

    def parse_axis_measures(self, slots: Sequence[Slot]) -> list[Measure | None]:
        """Return whom each label of one axis (all rows, or all columns) counts.

        What a "total" (合计) means depends on the labels beside it, but what a worker has chosen stays as it is.
        """
        own_measures = [self.parse_slot_measure(slot) for slot in slots]
        settled_measures = self._settle_beside_neighbours(slots, own_measures)
        return [
            own if self.opened.setup.get(slot).source.startswith(COUNT) else settled
            for slot, own, settled in zip(slots, own_measures, settled_measures, strict=True)
        ]

    def _settle_beside_neighbours(self, slots: Sequence[Slot], measures: list[Measure | None]) -> list[Measure | None]:
        measures = labels.trim_overlapping_age_bands(measures)
        measures = self._interpret_exits(slots, measures)
        areas = [measure.areas[-1] for measure in measures if measure and measure.areas]  # each label's innermost
        if areas:
            # In the rows 一网格, 二网格, 合计, the total counts those two grids. With several totals, or with both
            # communities and grids, it is unclear which areas each one adds up, so none is understood.
            bare_total = Measure()  # what a label without conditions, such as 合计, parses to
            own_areas = tuple(
                dict.fromkeys(value for area in areas for value in self.opened.scope.keep_own_areas(area).values)
            )
            is_clear = own_areas and measures.count(bare_total) == 1 and len({area.key for area in areas}) == 1
            total = Measure((Condition(areas[0].key, own_areas),)) if is_clear else None
            return [total if measure == bare_total else measure for measure in measures]

        # If labels look like communities or grids but none is known here, a total is left to count everybody.
        has_unknown_areas = any(_AREA_NAME.fullmatch(slot.heading) for slot in slots)
        return measures if has_unknown_areas else _interpret_total_labels(slots, measures)

    def _interpret_exits(self, slots: Sequence[Slot], measures: list[Measure | None]) -> list[Measure | None]:
        """Let 退出 count all who left the group, unless deaths or moves have labels of their own beside it."""
        other_figures = {
            measure.figure
            for slot, measure in zip(slots, measures, strict=True)
            if measure and slot.key not in self.wholes and "退出" not in slot.label
        }
        if other_figures & {Term.DIED, Term.MOVED_OUT, DECREASE}:
            return measures
        return [
            replace(measure, figure=DECREASE) if measure and measure.figure == Term.LOST else measure
            for measure in measures
        ]

    def parse_slot_measure(self, slot: Slot) -> Measure | None:
        """Return the residents that a row or column counts; None if it stays empty or is not understood."""
        source = self.opened.setup.get(slot).source
        is_section = slot.row_number and slot.heading.endswith("情况")  # a heading between the rows
        if source.startswith(COUNT):  # a worker has chosen whom it counts
            group, _depth = self.find_chosen_group(slot)
            return group.combine_with(Measure.from_source(source))
        if is_section or not (source == AS_LABELLED or slot.key.startswith(GROUP)):
            return None

        measure = self.parse_label(slot)
        return replace(measure, ignores_title=True) if measure and EVERYBODY.search(slot.label) else measure

    def parse_section_label(self, label: str) -> Measure | None:
        """Parse the label of a list's section into the residents that it denotes; None if not understood."""
        area = self.areas.parse_label(label, self.opened.place.path)
        return Measure((area,)) if area else labels.parse_count_table_label(label, self.vocabulary, title=True)

    def parse_label(self, slot: Slot) -> Measure | None:
        """Return whom a label's words describe, or None if any of them is not understood.

        A label narrows its whole, or everybody if it has none. For example, after a column 老年人 (the elderly),
        其中：女性 (of which women) counts the elderly women.
        """
        whole = self.wholes.get(slot.key)
        unit_hint = _UNIT_HINT.fullmatch(slot.hint)
        unit = slot.unit or (unit_hint["unit"] if unit_hint else "")
        is_named_by_unit = slot.row_number and slot.label in _COUNTS_HOUSEHOLDS_BY_UNIT
        if not slot.heads or is_named_by_unit or unit not in _COUNTS_HOUSEHOLDS_BY_UNIT:
            return None

        base_measure = self._parse_whole(whole) if whole else Measure()
        if base_measure is None:
            return None

        group, chosen_depth = self.find_chosen_group(slot)
        base_measure = group.combine_with(base_measure)
        shared_head_count = max(chosen_depth, whole.shared_head_count if whole else 0)
        texts = _list_label_texts(self.opened, slot, shared_head_count)
        measure = self._narrow_by_texts(base_measure, texts) or self._narrow_by_grade(base_measure, slot, texts)
        if measure is None:
            return None

        # Below 低保情况, 总户数 may count everybody or only that group, so a worker has to say which.
        is_total = EVERYBODY.search(slot.heading) or GRAND_TOTAL.search(slot.heading)
        above = self._narrow_by_texts(Measure(), slot.heads[:-1]) if is_total and not (whole or chosen_depth) else None
        if above and above.conditions != above.areas:
            return None

        # The total of 特殊群体 (special groups) is not everybody.
        has_caption = any(map(labels.CAPTION.fullmatch, slot.heads[shared_head_count:]))
        says_nothing = measure == Measure() and not _ASKS_FOR_FIGURE.search(slot.heading)
        if says_nothing or (has_caption and measure.conditions == measure.areas):
            return None
        return measure.combine_with(Measure(households=_COUNTS_HOUSEHOLDS_BY_UNIT[unit]))

    def _narrow_by_grade(self, measure: Measure, slot: Slot, texts: Sequence[str]) -> Measure | None:
        """Read a label that names grades of disability."""
        named_grades = "".join(_GRADES.findall(slot.printed))
        is_about_disability = "残疾" in self.opened.parsed.title + slot.label
        if not named_grades or not (is_about_disability or self.vocabulary.get("残疾") in measure.conditions):
            return None

        grades = Condition(DISABILITY_GRADE, tuple(grade for grade in DISABILITY_GRADES if grade[0] in named_grades))
        other_texts = [remainder for text in texts if (remainder := _GRADES.sub("", text))]
        ungraded = self._narrow_by_texts(measure, other_texts)
        return ungraded.combine_with(Measure((grades,))) if ungraded else None

    def _parse_whole(self, whole: Whole) -> Measure | None:
        """Return whom a whole counts, so that its parts can narrow it, even if its own cells are not counted."""
        # A whole can also be guessed without 其中. If a table's only 女 (women) column follows 党员 (party members),
        # it may mean the women among them or all women. Nothing is counted on such a guess.
        if not whole.is_certain:
            return None

        slot = whole.slot
        source = self.opened.setup.get(slot).source
        if source.startswith(COUNT):  # a worker has chosen whom it counts
            return self.parse_slot_measure(slot)

        # In a count table, a FACT column holds the name of the row's community or grid, and a SERIAL column the
        # row's number. Neither names a group of residents, so a part that follows one is a part of everybody.
        holds_name_or_number = source.startswith((FACT, SERIAL))
        return Measure() if holds_name_or_number else self.parse_label(slot)

    def _narrow_by_texts(self, measure: Measure, texts: Sequence[str]) -> Measure | None:
        """Add the conditions of each text to a measure; return None if a text is not understood."""
        # Grids and buildings share names. Once a text has named a community or an estate, they are looked up there.
        search_path = self.opened.place.path
        for text in texts:
            if area := self.areas.parse_label(text, search_path):
                text_measure: Measure | None = Measure((area,))
                if area.key != "grid":
                    search_path = area.values[0]
            elif labels.TOTAL.fullmatch(text):
                text_measure = Measure()
            else:
                text_measure = labels.parse_count_table_label(text, self.vocabulary, changes=True)

            if text_measure is None:
                return None
            measure = measure.combine_with(text_measure)
        return measure


def _interpret_total_labels(slots: Sequence[Slot], measures: list[Measure | None]) -> list[Measure | None]:
    """Return the measures of an axis, with that of each bare "total" (合计) replaced by whom it counts there."""
    total_flags = [
        measure == Measure() and bool(re.fullmatch("[合总小]计", slot.label))
        for slot, measure in zip(slots, measures, strict=True)
    ]
    other_measures = [measure for measure, is_total in zip(measures, total_flags, strict=True) if not is_total]
    total = _find_total_measure(other_measures)
    return [total if is_total else measure for measure, is_total in zip(measures, total_flags, strict=True)]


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

    # Alone, or beside labels that divide the title's people by sex, age or grade of disability, it counts them all.
    if not other_measures or attributes & {"sex", "age"} or attributes == {DISABILITY_GRADE}:
        return Measure()

    # Beside groups such as 党员 (party members) and 残疾人 (the disabled), it could mean their sum or everybody.
    return None


def list_groups(slot: Slot) -> list[Slot]:
    """Return a slot for each heading above a slot's own, the outermost first."""
    axis = "row:" if slot.row_number or slot.key.startswith(f"{GROUP}row:") else ""
    paths = (slot.heads[:depth] for depth in range(1, len(slot.heads)))
    return [Slot(GROUP + axis + "/".join(heads), heads, " / ".join(heads)) for heads in paths]


def _list_label_texts(opened: OpenForm, slot: Slot, shared_head_count: int) -> list[str]:
    """Return every word of a label: its headings, brackets and hints, but no caption such as 特殊群体 (special groups).

    The first `shared_head_count` headings are those of the slot's whole or group, and are skipped with their brackets.
    """
    heads = [head for head in slot.heads[shared_head_count:-1] if not labels.CAPTION.fullmatch(head)]
    is_about_age = re.search("年龄|老年人|老人|高龄", "".join((opened.parsed.title, *slot.heads)))
    heads.append(labels.add_age_unit(slot.heading) if is_about_age else slot.heading)

    *upper_cells, own_cell = normalize_input(slot.printed).split(" / ")
    own_cells = [cell for cell in upper_cells if not cell.startswith(slot.heads[:shared_head_count])]
    hints = [f"({hint.strip('()')})" for hint in normalize_input(slot.hint).split()]
    unprinted_hints = [hint for hint in hints if hint[1:-1] not in normalize_input(slot.printed)]
    return [*heads, *labels.list_bracketed_qualifiers("".join((*own_cells, own_cell, *unprinted_hints)), slot.heads)]
