"""What a community's submission holds: its figures or its own rows, and a summary of what it leaves empty.

The sub-district's office sends out a `blank` form, and each community hands in its own copy (`opened`). A slot is a
part of a form that can be filled. It is either a column (`slot.column`) or, in a table of counts, a labelled row
(`slot.row_number` is its number). A slot's key is built from its headings, so it is the same in both files.
"""

from __future__ import annotations

import json
import re
from collections import Counter
from datetime import date, datetime
from decimal import Decimal
from typing import Any, NamedTuple
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.sheets.models import Collection, Fill
from mulin.apps.sheets.queries.fills import compare_with_previous_list
from mulin.apps.sheets.queries.form_loading import OpenForm, list_writable_columns, parse_form_file
from mulin.apps.sheets.queries.list_updates import find_part_of_row, read_row_cells
from mulin.apps.sheets.queries.plan import FillPlan, PlannedRow
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.rules.setup import SERIAL, FormSetup, list_count_table_rows
from mulin.apps.sheets.rules.value_formats import WrittenValue
from mulin.core.gate import Viewer
from mulin.core.people.encryption import decrypt_file, encrypt_file
from mulin.core.places.models import Place
from mulin.core.refusals import require
from mulin.engines.workbook import Layout, Row

_OPTIONAL_COLUMN_LABEL = re.compile("备注|说明")  # "remarks" or "explanation"
_NEW_ROW = 0  # the number of a planned row that is not in the file yet


class SubmissionGaps(NamedTuple):
    """What a submission lacks: its empty cells by column, and how many who meet the conditions it does not list."""

    empty: dict[str, int]
    unlisted: int = 0

    @classmethod
    def from_json(cls, text: str) -> SubmissionGaps:
        """Parse stored gaps; a submission of an earlier release has none."""
        if not text:
            return cls(empty={})
        empty, unlisted = json.loads(text)
        return cls(empty, unlisted)


def open_collected_form(collection: Collection, viewer: Viewer, now: datetime) -> OpenForm:
    """Open the blank form of a collection, for the whole sub-district."""
    data = bytes(collection.blank)
    setup = FormSetup.from_json(collection.setup)
    place = Place.objects.get(path=collection.circular.place_path)
    return OpenForm(data, parse_form_file(data, setup, viewer), setup, place, collection.day, viewer, now)


def require_same_headings(blank: OpenForm, completed: OpenForm) -> None:
    """Refuse a completed file whose columns, or rows of counts, are not those of the form that was sent."""

    def list_labels(opened: OpenForm) -> Counter[str]:
        layout = opened.layout
        if layout is None:
            return Counter()

        heads = [column.heads for column in layout.columns]
        if blank.layout and blank.layout.kind == "counts":
            heads += [row.heads for row in list_count_table_rows(layout)]
        return Counter(map("/".join, heads))

    expected_labels = list_labels(blank)
    given_labels = list_labels(completed)
    require(expected_labels & given_labels, _("该文件不是街道下发的表格，请核对。"))

    placeholders = {
        "missing": _("、").join(expected_labels - given_labels) or _("无"),
        "extra": _("、").join(given_labels - expected_labels) or _("无"),
    }
    require(
        expected_labels == given_labels,
        _("栏目与街道下发的表格不一致，无法汇总。缺少：%(missing)s；多出：%(extra)s。") % placeholders,
    )


def list_submitted_rows(blank: OpenForm, opened: OpenForm, plan: FillPlan) -> list[PlannedRow]:
    """Return a filled table as rows for the blank form, with all that the community typed.

    `blank` is the form that the office sent, and `opened` the community's copy. A row's `part` is the index of the
    section of the list in which it stands, such as "aged 90 and over".
    """
    layout = opened.layout
    if layout is None or blank.layout is None:
        return []
    if layout.kind == "counts":
        return _list_submitted_counts(blank, opened, layout, plan)

    submitted_rows = []
    for planned_row in plan.rows:
        cells = read_row_cells(opened, planned_row)
        part = find_part_of_row(layout, planned_row.row_number) if planned_row.row_number else planned_row.part
        submitted_rows.append(PlannedRow(planned_row.subject, _keep_cells_for(blank, cells, plan), part=part))
    return submitted_rows


def _read_count_cells(
    file_row: Row, planned_row: PlannedRow, column_numbers: dict[str, int]
) -> dict[str, WrittenValue]:
    """Return one row of counts by column key: what the file holds, overridden by the planned figures."""
    # By column number, a row has its typed `values`, the `results` of its formulas, and its `open` (empty) cells.
    used_columns = {*file_row.values, *file_row.results, *file_row.open}
    file_values = {**file_row.results, **file_row.values}
    cells: dict[str, WrittenValue] = {
        key: file_values.get(number) for key, number in column_numbers.items() if number in used_columns
    }
    return cells | {key: value for key, value in planned_row.cells.items() if value is not None}


def _list_submitted_counts(blank: OpenForm, opened: OpenForm, layout: Layout, plan: FillPlan) -> list[PlannedRow]:
    """Return the rows of a community's table of counts, ready to be put into the office's blank form.

    `layout` is the table in the community's copy, `opened`. There are two kinds of blank form:

    - One prints its row labels, such as "aged 60-69". Each submitted row gets the number that it has in that form.
    - The other has only column headings, and every community writes its own rows. These are submitted as new rows.
      The community's total row is left out, as it would stand among them like one more row of figures.
    """
    blank_row_numbers = {slot.key: slot.row_number for slot in blank.slots if slot.row_number}
    writes_own_rows = not blank_row_numbers
    column_numbers = {slot.key: slot.column.number for slot in opened.slots if slot.column}
    if writes_own_rows:  # their labels are handed in too, under the key that their column has in the blank form
        column_numbers = {"/".join(column.heads): column.number for column in layout.columns} | column_numbers

    # These three have one entry for each row of the table: its slot, what the file holds, and what Mulin has planned.
    row_slots = [slot for slot in opened.slots if slot.row_number]
    submitted_rows = []
    for row_slot, file_row, planned_row in zip(row_slots, list_count_table_rows(layout), plan.rows, strict=True):
        is_about_other_community = row_slot.key in plan.elsewhere_keys
        is_total = file_row in layout.total_rows
        if is_about_other_community or (is_total and writes_own_rows):
            continue

        cells = _read_count_cells(planned_row.file_row or file_row, planned_row, column_numbers)
        kept_cells = _keep_cells_for(blank, cells, plan)
        row_number = blank_row_numbers.get(row_slot.key, _NEW_ROW)
        submitted_rows.append(PlannedRow(planned_row.subject, kept_cells, row_number=row_number))
    return submitted_rows


def _keep_cells_for(blank: OpenForm, cells: dict[str, Any], plan: FillPlan) -> dict[str, WrittenValue]:
    """Keep the cells that the blank form takes, and that are about this community.

    A table of counts may have a row or a column for each community. `plan.elsewhere_keys` holds the keys of the rows
    and columns that are about the other communities.
    """
    open_keys = {slot.key for slot in blank.slots if slot.column and not (slot.column.formula or slot.column.locked)}
    serial_number_keys = {slot.key for slot in blank.slots if blank.setup.get(slot).source == SERIAL}
    kept_keys = open_keys - serial_number_keys - plan.elsewhere_keys
    return {key: value for key, value in cells.items() if key in kept_keys}


def summarize_gaps(fill: Fill, opened: OpenForm, plan: FillPlan, planned_rows: list[PlannedRow]) -> SubmissionGaps:
    """Count a submission's empty cells, and the residents who meet the office's conditions and are not listed."""
    # A list that the community typed is compared with the residents who meet the conditions today, so `changes.new`
    # are the residents whom it lacks.
    changes = compare_with_previous_list(fill, opened, plan) if opened.has_rows else None
    return SubmissionGaps(count_empty_cells(opened, planned_rows), unlisted=len(changes.new) if changes else 0)


def count_empty_cells(opened: OpenForm, planned_rows: list[PlannedRow]) -> dict[str, int]:
    """Return the number of empty cells by column label, for the columns that have any.

    In a `tick` column, "yes" is written as √ and "no" as an empty cell, so an empty cell there is not a gap. A row's
    `cells` leave out what is not to be handed in, such as a formula, so only a cell that is present and None counts.
    """
    expected_labels = {
        slot.key: slot.label
        for slot in list_writable_columns(opened)
        if slot.heads and slot.column and not slot.column.tick and not _OPTIONAL_COLUMN_LABEL.search(slot.label)
    }
    counts = Counter(key for planned_row in planned_rows for key, value in planned_row.cells.items() if value is None)
    return {label: counts[key] for key, label in expected_labels.items() if counts[key]}


def _encode_value(value: object) -> dict[str, str]:
    """Return a value that JSON cannot hold under the name of its type: {"Decimal": "1.5"}."""
    return {type(value).__name__: str(value)}


def _decode_value(stored: Any) -> WrittenValue:
    if not isinstance(stored, dict):
        return stored  # type: ignore[no-any-return]

    readers = {"Decimal": Decimal, "date": date.fromisoformat, "datetime": datetime.fromisoformat}
    ((kind, text),) = stored.items()  # the only entry, as `_encode_value` wrote it
    return readers[kind](text)  # type: ignore[operator, no-any-return]


def serialize_figures(planned_rows: list[PlannedRow]) -> str:
    """Return a count table's rows as JSON."""
    stored_rows = [[planned_row.row_number, planned_row.cells] for planned_row in planned_rows]
    return json.dumps(stored_rows, ensure_ascii=False, default=_encode_value)


def parse_figures(text: str) -> list[PlannedRow]:
    """Parse the rows of `serialize_figures`."""
    return [
        PlannedRow(RowSubject(), {key: _decode_value(value) for key, value in cells.items()}, row_number=number)
        for number, cells in json.loads(text)
    ]


def encrypt_rows(planned_rows: list[PlannedRow]) -> bytes:
    """Encrypt a list's rows with the server's key, each with the people whom it is about."""
    stored_rows = [
        [planned_row.part, [str(uuid) for uuid in planned_row.subject.people], planned_row.cells]
        for planned_row in planned_rows
    ]
    return encrypt_file(json.dumps(stored_rows, ensure_ascii=False, default=_encode_value).encode())


def decrypt_rows(data: bytes) -> list[PlannedRow] | None:
    """Decrypt the rows of `encrypt_rows`; None if they have been deleted or their key is lost."""
    try:
        stored_rows = json.loads(decrypt_file(data))
    except OSError, ValueError:
        return None

    return [
        PlannedRow(
            RowSubject(people=tuple(map(UUID, people))),
            {key: _decode_value(value) for key, value in cells.items()},
            part=part,
        )
        for part, people, cells in stored_rows
    ]
