"""Turning the values of residents and records into what is written in a form's cells.

A slot is a column or a single blank of the form, and its `assignment.source` is a string that says what fills it. For
example, "fact:phone" is a fact, which is a field of the roll, the register of residents. "is:sex:female" (`IS`) is
whether the resident meets a condition, and `MARKS` is all the resident's tags.

A `Word` is a text that forms spell in different ways. It is matched with a slot's choices before it is written.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from datetime import date
from functools import cached_property

from mulin.apps.sheets.queries import gaps
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.masking import get_mask, is_private_record_column
from mulin.apps.sheets.queries.plan import FillPlan, PlannedRow
from mulin.apps.sheets.queries.row_subjects import RowSubject, get_fact_word, list_withheld_form_fields
from mulin.apps.sheets.rules import value_formats
from mulin.apps.sheets.rules.labels import find_age_band
from mulin.apps.sheets.rules.setup import DAY_PARTS, FACT, IS, MARKS, PLACE, TODAY, TYPED, Slot, SlotAssignment
from mulin.apps.sheets.rules.value_formats import FormattedValue, NotRecorded, Value, Word, WrittenValue
from mulin.core.dates import to_local_date
from mulin.core.people.facts import FactType
from mulin.core.places.parent_areas import AREA_LABELS, get_area_names


class CellFormatter:
    """A formatter of the values for one form's slots, which notes missing values and codes in the fill plan."""

    def __init__(self, opened: OpenForm, plan: FillPlan) -> None:
        self.opened = opened
        self.plan = plan
        self.withheld_slot_keys = list_withheld_form_fields(opened)
        self.nothing_symbol = opened.setup.nothing or None

        columns = opened.record_type.columns if opened.record_type else ()
        self.optional_sources = {FACT + column.key for column in columns if column.optional}
        self.has_entrance_slot = opened.setup.uses_source(FACT + "entrance")
        self.has_year_slot = any(slot.heading == "年" for slot in opened.slots)
        self.tick_slot_keys = _find_alternative_slot_keys(opened)

    def build_planned_row(self, subject: RowSubject, slots: Iterable[Slot], part: int = 0) -> PlannedRow:
        """Return the row to write for a person or record, with a formatted value for each slot."""
        return PlannedRow(subject, {slot.key: self.format_slot_value(subject, slot) for slot in slots}, part=part)

    def get_blank_values(self) -> dict[str, WrittenValue]:
        """Return the values for the blanks around a table, such as the filing date (填报日期)."""
        return {slot.key: self.get_constant_value(slot) for slot in self.opened.slots if slot.blank}

    def get_constant_value(self, slot: Slot) -> WrittenValue:
        """Return a slot's value that is the same in every row: typed text, today's date or the place name."""
        assignment = self.opened.setup.get(slot)
        if assignment.source == TYPED:
            has_boxes = slot.blank is not None and slot.blank.kind == "boxes"
            return [assignment.text] if has_boxes else value_formats.parse_typed_cell_value(assignment.text)
        if assignment.fact in AREA_LABELS:
            return get_area_names(self.opened.place)[assignment.fact]
        constants: dict[str, WrittenValue] = {TODAY: to_local_date(self.opened.now), PLACE: self.opened.place.name}
        return constants.get(assignment.source)

    def format_slot_value(self, subject: RowSubject, slot: Slot) -> WrittenValue:
        """Return a person's or record's value for a cell, or None to leave it empty, and note its gaps in the plan."""
        answer = self._find_door_answer(subject, slot)
        if answer is not None:
            return self._format_door_answer(slot, answer)
        return self.format_from_source(subject, slot, notes_gaps=True)

    def format_from_source(self, subject: RowSubject, slot: Slot, *, notes_gaps: bool = False) -> WrittenValue:
        """Return the value from the roll or the record alone, with which a filled cell can be compared."""
        assignment = self.opened.setup.get(slot)
        if slot.key in self.withheld_slot_keys:  # the viewer may not read its fact, or a public list may not show it
            return None

        reads_roll = bool(assignment.fact) or assignment.source == MARKS  # even if this row lacks the value
        has_row_value = assignment.source in subject.values  # also true of the household's serial number
        if not (reads_roll or has_row_value):
            return self.get_constant_value(slot)

        value = self._read_value(subject, slot)

        # None means that a value is unknown. `NotRecorded` means that there is none, such as the grade of disability
        # of somebody who has no disability.
        if isinstance(value, NotRecorded):
            return self.nothing_symbol
        if isinstance(value, bool) and slot.key in self.tick_slot_keys:
            return "√" if value else None
        is_date_part = slot.heading in DAY_PARTS and self.has_year_slot  # separate cells for year, month and day
        if assignment.fact == "birth_date" and value and is_date_part:
            return _extract_date_part(value, slot.heading)

        formatted = self._spell_for_slot(value, slot, assignment)
        if notes_gaps:
            self._note_code_or_gap(subject, slot, value, formatted)
        return formatted.value

    def _read_value(self, subject: RowSubject, slot: Slot) -> Value:
        """Return as much of a value as the slot is to show: masked, as an age band, or without its entrance."""
        assignment = self.opened.setup.get(slot)
        value = subject.values.get(assignment.source)
        # The fact "door" is the door number, such as 2单元301. If the form asks for the entrance (单元)
        # separately, only 301 is left.
        if assignment.fact == "door" and isinstance(value, str) and self.has_entrance_slot:
            _entrance, _separator, value = value.rpartition("单元")
        if self.opened.setup.wall:  # the list will be posted publicly
            value = get_mask(self.opened, assignment.fact)(value)
        if assignment.source == FACT + "age" and isinstance(value, int) and slot.choices:
            value = find_age_band(value, slot.choices) or value
        # A record's text is matched with the slot's choices. A private text stays plain, because the page on which a
        # worker confirms such matches shows them unmasked.
        if self.opened.record_type and isinstance(value, str) and slot.choices:
            return value if is_private_record_column(self.opened, assignment.fact) else Word(value)

        return value

    def _spell_for_slot(self, value: Value, slot: Slot, assignment: SlotAssignment) -> FormattedValue:
        """Spell a value as the form does: as one of the slot's choices or codes."""
        # Some drop-downs offer the fact's name, such as 党员 (Party member), in place of "yes". That name is
        # passed as `title`.
        fact_name = ""
        if self._is_yes_no_fact(assignment.fact):
            fact_name = get_fact_word(self.opened.catalogue[assignment.fact]).label

        return value_formats.format_value_for_form_field(
            _strip_preprinted_place_suffix(value, slot), slot, assignment, title=fact_name
        )

    def _is_yes_no_fact(self, key: str) -> bool:
        """Return whether the rows are residents and this fact of theirs is a yes or no, such as Party membership."""
        fact = self.opened.catalogue.get(key)
        return not self.opened.record_type and fact is not None and fact.type == FactType.YES_NO

    def _note_code_or_gap(self, subject: RowSubject, slot: Slot, value: Value, formatted: FormattedValue) -> None:
        """Note in the plan what the worker should check about a cell: the code used for it, or that it is empty."""
        assignment = self.opened.setup.get(slot)

        # `formatted.word` is the roll's own word, and is set only if the form needs a code in its place, such as 1 for
        # 男. The plan lists each such word once for the slot, so that the worker can confirm or change the code.
        if formatted.word:
            self.plan.codes[slot.key, formatted.word] = formatted
            self.plan.code_counts[slot.key, formatted.word] += 1
        elif value is None and self._is_yes_no_fact(assignment.fact):
            # The roll does not record that somebody lacks a tag, so the cell stays empty instead of saying 否. The
            # preview warns with the number of such cells, but only for a column that expects 是 or 否 in each row.
            expects_yes_or_no = not (slot.column and slot.column.tick) and not slot.blank
            if expects_yes_or_no:
                self.plan.unrecorded[slot.key] += 1
        elif value in {None, ""} and assignment.source not in self.optional_sources:
            self.plan.missing[slot.key].append(subject)

    @cached_property
    def _door_answers(self) -> dict[int, dict[str, str | bool]]:
        return gaps.load_door_answers(self.opened)

    def _find_door_answer(self, subject: RowSubject, slot: Slot) -> str | bool | None:
        """Return what a resident answered on a door-to-door round for a cell that the roll leaves empty."""
        answer = self._door_answers.get(subject.person.pk, {}).get(slot.key) if subject.person else None
        if answer is None or slot.key in self.withheld_slot_keys or not gaps.is_open_to_answers(self.opened, slot):
            return None
        roll_value = subject.values.get(self.opened.setup.get(slot).source)
        return answer if roll_value is None else None

    def _format_door_answer(self, slot: Slot, answer: str | bool) -> WrittenValue:  # noqa: FBT001 - a value
        """Format an answer from a door-to-door round: a bool, a text, or "" if the resident declined to answer."""
        if isinstance(answer, bool) or (answer and slot.column and slot.column.tick):
            is_yes = answer is True or answer in value_formats.YES
            return value_formats.format_value_for_form_field(is_yes, slot, self.opened.setup.get(slot)).value
        if answer in slot.choices:
            return answer
        return value_formats.parse_typed_cell_value(answer)  # "3" becomes a number, and "" an empty cell


def _find_alternative_slot_keys(opened: OpenForm) -> set[str]:
    """Return the keys of the slots that test the same fact as another slot, as the columns 男 and 女 both test sex.

    Of such alternatives, the one that applies gets a tick and the others stay empty. This holds even without
    `column.tick`, which says that the form itself wants ticks in a column.
    """
    assignments = [(slot, opened.setup.get(slot)) for slot in opened.slots]
    condition_slots = [(slot, assignment.fact) for slot, assignment in assignments if assignment.source.startswith(IS)]
    slot_counts = Counter(fact for _slot, fact in condition_slots)
    return {slot.key for slot, fact in condition_slots if slot_counts[fact] > 1 and not slot.choices}


def _extract_date_part(value: Value, heading: str) -> WrittenValue:
    """Return the year, month or day of a birth date; a date masked for public posting has only its year."""
    if isinstance(value, date):
        return int(getattr(value, DAY_PARTS[heading]))
    return str(value).removesuffix("年") if heading == "年" else None


def _strip_preprinted_place_suffix(value: Value, slot: Slot) -> Value:
    """Strip a place suffix that the form already prints: beside 社区, write 桂花新村社区 as 桂花新村."""
    if isinstance(value, Word) and slot.blank and slot.blank.heading in {"街道", "镇", "社区", "村"}:
        return Word(value.label.removesuffix(slot.blank.heading) or value.label)
    return value
