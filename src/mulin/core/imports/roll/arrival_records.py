"""The column 入住记录 of a full export: whether a resident was born here or moved in, and on which day."""

from __future__ import annotations

from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.core.imports.plan import ImportRow, Wrong
from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.roll.fact_columns import list_distinct_values
from mulin.core.imports.steps.dropped_values import ask_about_dropped_values
from mulin.core.people.actions.registration import clean_arrival_day
from mulin.core.people.models import Person
from mulin.core.people.rules.choices import Arrival
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.refusals import Refusal

HEADING = "入住记录"
_ROW_TEXT = "arrival_record"
_WORDS = {Arrival.BORN.value: "出生", Arrival.MOVED_IN.value: "迁入"}
_ARRIVALS = {word: arrival for arrival, word in _WORDS.items()}


def format_arrival_cell(person: Person) -> str:
    """Return a resident's cell, such as 迁入 2025-03-01; "" if the arrival was not recorded."""
    return f"{_WORDS[person.arrival]} {person.arrived_on}" if person.arrival and person.arrived_on else ""


def _is_arrival_cell(text: str) -> bool:
    word, _space, day = collapse_whitespace(text).partition(" ")
    return word in _ARRIVALS and bool(day)


def read_arrival_column(draft: ImportDraft) -> None:
    """Give each row its cell, if any begins as an export writes it; another list may use the heading otherwise."""
    if HEADING not in draft.sheet.head:
        return

    column = draft.sheet.head.index(HEADING)
    texts = list_distinct_values(draft, column)
    cells = {text: collapse_whitespace(text) for text in texts if _is_arrival_cell(text)}
    if cells:
        draft.mark_columns_read(column)
        ask_about_dropped_values(draft, column, [text for text in texts if text not in cells])
        draft.set_column_texts(column, _ROW_TEXT, cells)


def parse_arrival(row: ImportRow, birth_year: int | None, now: datetime) -> tuple[tuple[str, str | date], ...]:
    """Return the columns of a new resident that a row's cell fills, with their values."""
    if not row.text(_ROW_TEXT):
        return ()

    word, _space, day_text = row.text(_ROW_TEXT).partition(" ")
    arrival = _ARRIVALS[word]
    try:
        day = date.fromisoformat(day_text)
        clean_arrival_day(arrival, day, birth_year, now)
    except (ValueError, Refusal) as error:
        raise Wrong("name", _("“入住记录”的日期有误，请核对。")) from error
    return ("arrival", arrival), ("arrived_on", day)
