"""Correcting a proposal by what the community has said about its headings, and by the values in the file."""

from __future__ import annotations

from dataclasses import replace

from mulin.apps.sheets.queries.form_loading import OpenForm, list_writable_columns
from mulin.apps.sheets.rules.headings.people_words import is_about_third_party
from mulin.apps.sheets.rules.setup import EMPTY, FACT, MARKS, TABLE, FormSetup, RowMode, Slot, SlotAssignment
from mulin.core.imports.choice_memory import ChoiceMemory
from mulin.core.parsing.masks import is_masked
from mulin.core.people.facts import FactType, find_fact_by_heading
from mulin.core.spreadsheet import recognition

_VALUE_TESTS = {FACT + "id_number": recognition.is_identity_number, FACT + "phone": recognition.is_telephone}


def open_choice_memory(opened: OpenForm) -> ChoiceMemory | None:
    """Return what the place has chosen for headings about residents; other forms are remembered only as a whole."""
    if opened.setup.mode in {RowMode.COUNTS, RowMode.RECORDS}:
        return None
    return ChoiceMemory("form", opened.place.path, sorted(slot.key for slot in list_writable_columns(opened)))


def recall_columns(opened: OpenForm) -> FormSetup:
    """Return the setup with the sources that the place has confirmed for its headings."""
    memory = open_choice_memory(opened)
    if memory is None:
        return opened.setup

    slots = dict(opened.setup.slots)
    for slot in list_writable_columns(opened):
        proposed = opened.setup.get(slot)
        source = memory.recall(slot.key, same_layout=True)
        if source is None and proposed.guessed:
            source = _recall_from_other_forms(opened, memory, slot)
        if source is not None and (not source.startswith(TABLE) or source in opened.table_columns):
            slots[slot.key] = replace(proposed, guessed=False) if source == proposed.source else SlotAssignment(source)
    return replace(opened.setup, slots=slots)


def _recall_from_other_forms(opened: OpenForm, memory: ChoiceMemory, slot: Slot) -> str | None:
    source = memory.recall(slot.key)
    # Whose a plain 电话 is depends on the columns beside it.
    if source is None or slot.line or not slot.heads or find_fact_by_heading(slot.heading, opened.catalogue.values()):
        return None
    fits_any_form = source in {EMPTY, MARKS} or source.startswith(TABLE) or SlotAssignment(source).fact
    return source if fits_any_form else None


def check_uploaded_values(opened: OpenForm) -> FormSetup:
    """Return the setup with proposals for unknown columns of numbers, and doubts where values do not fit a heading."""
    if not (opened.layout and opened.has_rows) or opened.record_type:
        return opened.setup

    slots = dict(opened.setup.slots)
    for slot in list_writable_columns(opened):
        assignment = opened.setup.get(slot)
        cells = (str(row.values.get(slot.column.number) or "") for row in opened.layout.rows if slot.column)
        texts = [text for text in cells if not is_masked(text) and text not in assignment.codes.values()]
        fact = opened.catalogue.get(assignment.fact)
        if assignment == SlotAssignment(guessed=True) and (source := recognition.recognize_values(texts, _VALUE_TESTS)):
            is_taken = any(other.source == source for other in slots.values())
            if (
                not is_taken
                and not is_about_third_party(slot)
                and not find_fact_by_heading(slot.heading, opened.catalogue.values())
            ):
                slots[slot.key] = SlotAssignment(source, guessed=True)
        elif fact and assignment.source.startswith(FACT) and fact.type != FactType.DAY and not slot.choices:
            fits = recognition.build_parser_test(fact.parse)
            if not recognition.is_sure_reading(slot.heading, (), texts, fits, remembered=True):
                slots[slot.key] = replace(assignment, guessed=True)
    return replace(opened.setup, slots=slots)
