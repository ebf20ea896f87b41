"""Reading the cells of a residents' list, for the steps that store its facts."""

from __future__ import annotations

from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.roll.columns import ADDRESS_FIELDS
from mulin.core.people.models import SENSITIVE
from mulin.core.spreadsheet import SheetRow


def get_viewer_for_resident_lookups(by: Viewer) -> Viewer:
    """Return the user as whom residents' details and identity numbers are read; the system may read all."""
    if by.ref != SYSTEM.ref:
        return by
    return Viewer(ref=by.ref, grants=(Grant(SENSITIVE), Grant("people.read")))


def list_distinct_values(draft: ImportDraft, column: int) -> list[str]:
    """List a column's distinct non-empty values in order of appearance."""
    return list(dict.fromkeys(filter(None, (line.cells[column].text for line in draft.sheet.lines))))


def read_address_texts(draft: ImportDraft, line: SheetRow) -> tuple[str, ...]:
    """Return the cells that name a row's home, the door last."""
    return tuple(draft.get_row_text(line, code) for code in ADDRESS_FIELDS)
