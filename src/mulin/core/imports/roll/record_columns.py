"""The import steps that read what only a full export says: 档案记录, and the rows of guests and of own columns."""

from __future__ import annotations

import json
from collections import defaultdict
from contextlib import suppress

from django.utils.translation import gettext as _

from mulin.core.gate import SYSTEM
from mulin.core.imports.place_index import PlaceIndex
from mulin.core.imports.plan import Wrong
from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.roll import mark_records
from mulin.core.imports.roll.columns import OWNER
from mulin.core.imports.roll.departures import LATEST_DAY, MOVED_ON
from mulin.core.imports.roll.fact_columns import list_distinct_values, parse_column
from mulin.core.imports.roll.guest_rows import GUEST_WORD, read_guest_rows
from mulin.core.imports.roll.own_columns import OWN_COLUMN_WORD, read_own_column_rows
from mulin.core.imports.roll.person_records import (
    HEADING,
    TYPE_HEADING,
    describe_person_records,
    parse_person_records,
)
from mulin.core.people.models.residence import Dwelling
from mulin.core.places.models import Kind
from mulin.core.places.normalization import build_name_key
from mulin.core.spreadsheet import SheetRow

RECORDS = "person_records"
OWNED_DOORS = "owned_doors"  # the paths, as JSON


def read_record_columns(draft: ImportDraft) -> None:
    """Read a full export's own columns, before other steps can take them for remarks or addresses."""
    head = draft.sheet.head
    if mark_records.HEADING in head:
        draft.mark_columns_read(head.index(mark_records.HEADING))
    if TYPE_HEADING in head:
        _read_row_types(draft, head.index(TYPE_HEADING))
    if HEADING in head:
        _read_person_records(draft, head.index(HEADING))


def _read_row_types(draft: ImportDraft, column: int) -> None:
    words = set(list_distinct_values(draft, column))
    if words <= {GUEST_WORD, OWN_COLUMN_WORD}:  # another list may use the heading otherwise
        draft.mark_columns_read(column)

    read_guest_rows(draft, [line for line in draft.sheet.lines if line.cells[column].text == GUEST_WORD])
    if HEADING in draft.sheet.head:
        read_own_column_rows(draft, [line for line in draft.sheet.lines if line.cells[column].text == OWN_COLUMN_WORD])


def _read_person_records(draft: ImportDraft, column: int) -> None:
    records_by_text = parse_column(draft, column, parse_person_records)
    for line in draft.sheet.lines:
        text = line.cells[column].text
        if text in records_by_text:
            draft.set_text(line.number, RECORDS, text)
            draft.set_text(line.number, LATEST_DAY, str(records_by_text[text].latest_departure or ""))
            draft.set_text(line.number, MOVED_ON, str(records_by_text[text].moved_on or ""))

    descriptions = {text: describe_person_records(records) for text, records in records_by_text.items()}
    draft.add_preview_column(column, _("同意、委托和名下房屋"), descriptions.get)


def _find_door_path(draft: ImportDraft, place_index: PlaceIndex, line: SheetRow, address: str) -> str:
    """Return the path of a registered door that the user may edit, or ""."""
    name = draft.get_row_text(line, "community")
    with suppress(Wrong):
        community = place_index.get_row_community(name, draft.community)
        home = place_index.resolve_address(community, address, "door")
        if home.place.kind == Kind.DOOR:
            may_edit = draft.by.ref == SYSTEM.ref or draft.by.can("people.edit", home.path)
            return home.path if may_edit else ""
    return ""


def read_owned_doors(draft: ImportDraft) -> None:
    """Give a flat to the person whose own row lists it, since the name under 房东 may fit several people.

    That column decides all the same if it was edited, or if the door is new or has an owner already.
    """
    claims = [
        (line, address)
        for line in draft.sheet.lines
        if draft.get_row_text(line, RECORDS)
        for address in parse_person_records(draft.get_row_text(line, RECORDS)).doors
    ]
    if not claims:
        return

    place_index = PlaceIndex()
    owned_paths = set(Dwelling.objects.exclude(owner=None).values_list("door__path", flat=True))
    lines_by_door = defaultdict(list)
    for line in draft.sheet.lines:
        lines_by_door[draft.get_row_text(line, "community"), draft.get_row_text(line, "door")].append(line)

    paths_by_line = defaultdict(list)
    for line, address in claims:
        door_lines = lines_by_door[draft.get_row_text(line, "community"), address]
        listed_names = {build_name_key(draft.get_row_text(door_line, OWNER)) for door_line in door_lines}
        is_unedited = listed_names <= {"", build_name_key(draft.get_row_text(line, "name"))}
        path = _find_door_path(draft, place_index, line, address)
        if path and is_unedited and path not in owned_paths:
            owned_paths.add(path)
            paths_by_line[line.number].append(path)
            for door_line in door_lines:
                draft.set_text(door_line.number, OWNER, "")

    for line_number, paths in paths_by_line.items():
        draft.set_text(line_number, OWNED_DOORS, json.dumps(paths))
