"""Reading the cells of a residents' list, for the steps that store its facts."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from contextlib import suppress

from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.roll.columns import ADDRESS_FIELDS
from mulin.core.imports.steps.dropped_values import ask_about_dropped_values
from mulin.core.imports.steps.values import choose_values
from mulin.core.people.facts import Fact
from mulin.core.people.models import SENSITIVE
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import SheetRow
from mulin.core.spreadsheet.import_field import EMPTY_WORDS


def get_viewer_for_resident_lookups(by: Viewer) -> Viewer:
    """Return the user as whom residents' details and identity numbers are read; the system may read all."""
    if by.ref != SYSTEM.ref:
        return by
    return Viewer(ref=by.ref, grants=(Grant(SENSITIVE), Grant("people.read")))


def list_distinct_values(draft: ImportDraft, column: int) -> list[str]:
    """List a column's distinct non-empty values in order of appearance."""
    return list(dict.fromkeys(filter(None, (line.cells[column].text for line in draft.sheet.lines))))


def parse_texts[Value](texts: Iterable[str], parse: Callable[[str], Value]) -> dict[str, Value]:
    """Return the value of each text that a parser does not refuse."""
    values = {}
    for text in texts:
        with suppress(Refusal):
            values[text] = parse(text)
    return values


def parse_column[Value](
    draft: ImportDraft, column: int, parse: Callable[[str], Value], blanks: Collection[str] = EMPTY_WORDS
) -> dict[str, Value]:
    """Return the value of each text of a column but the `blanks`, and ask about those that the parser refuses."""
    texts = [text for text in list_distinct_values(draft, column) if text.lower() not in blanks]
    values = parse_texts(texts, parse)
    ask_about_dropped_values(draft, column, [text for text in texts if text not in values])
    return values


def choose_fact_values(
    draft: ImportDraft, fact: Fact, column: int, words: Iterable[str], parsed: Mapping[str, str]
) -> dict[str, str]:
    """Return what the words of a fact's column stand for, as `parsed` or as the user says, and preview that."""
    labels = {word: fact.describe(value) if value else "" for word, value in parsed.items()}
    choices = [(choice.code, str(choice.label)) for choice in fact.choices]
    answers = choose_values(draft, column, {word: labels.get(word) for word in words}, choices)

    values = {word: value for word, value in {**parsed, **answers}.items() if value}
    draft.add_preview_column(
        column, str(fact.label), lambda word: fact.describe(values[word]) if word in values else ""
    )
    return values


def read_address_texts(draft: ImportDraft, line: SheetRow) -> tuple[str, ...]:
    """Return the cells that name a row's home, the door last."""
    return tuple(draft.get_row_text(line, code) for code in ADDRESS_FIELDS)
