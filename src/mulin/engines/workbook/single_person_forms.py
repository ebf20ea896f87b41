"""Recognising and reading a form for one person, which has labelled blanks instead of a table."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from mulin.engines.workbook import hints
from mulin.engines.workbook.book import Workbook
from mulin.engines.workbook.grid import SheetView
from mulin.engines.workbook.headers import MAX_HEADER_ROW, TableHeader
from mulin.engines.workbook.labels import BlankLocation, FormCell, find_fillable_form_fields, list_labelled_texts
from mulin.engines.workbook.layout import Document
from mulin.engines.workbook.references import Area
from mulin.engines.workbook.titles import find_form_title

LONGEST_DOCUMENT = 200  # rows of a sheet for one person
_PERSONAL_DETAIL_LABEL = re.compile(r"姓名|性别|民族|出生.*|身份证.*|.*住址")


class _AnswerCell(NamedTuple):
    label: str
    area: Area


def build_single_person_form(cells: Sequence[FormCell], sheet_name: str = "") -> Document:
    """Build a form for one person from its cells; a Word document has no `sheet_name`."""
    blanks = tuple(location.blank for location in find_fillable_form_fields(cells))
    title = find_form_title(cells)
    notes = tuple(cell.text.strip() for cell in cells if "。" in cell.text)
    return Document(
        title=title,
        blanks=blanks,
        notes=notes,
        day=hints.find_form_as_of_date(notes),
        sheet=sheet_name,
        entries=tuple(list_labelled_texts(cells)),
    )


def list_single_person_form_cells(grid: SheetView) -> list[FormCell]:
    """Return the cells of a sheet that is a form for one person rather than a table."""
    return grid.list_fields(range(1, min(grid.last, LONGEST_DOCUMENT) + 1))


def read_single_person_sheet(book: Workbook, grid: SheetView) -> Document:
    """Read a sheet that is a form for one person, with the drop-down of each of its blanks."""
    cells = list_single_person_form_cells(grid)
    blanks = []
    for location in find_fillable_form_fields(cells):
        blank = location.blank
        cell = location.fields[0]
        is_empty = not cell.text.strip()
        if is_empty and (choices := book.list_choices(grid.sheet, cell.area.top, cell.area.left)):
            blank = replace(blank, choices=tuple(choices))
        blanks.append(blank)
    return replace(build_single_person_form(cells, grid.sheet.name), blanks=tuple(blanks))


def is_single_person_form(grid: SheetView, header: TableHeader | None) -> bool:
    """Return whether a sheet is a form for one person: labels such as 姓名, each beside an empty cell.

    `header` is what was taken for a table's header, if anything. A row of labels is easily mistaken for one.
    """
    locations = find_fillable_form_fields(grid.list_fields(range(1, min(grid.last, MAX_HEADER_ROW) + 1)))
    if header is None:
        return len(locations) > 1

    answer_cells = _list_simple_answer_cells(locations)
    if _is_header_row_of_labels(grid, header, answer_cells):
        return True
    return _asks_for_details_downwards(grid, header, answer_cells)


def _list_simple_answer_cells(locations: Sequence[BlankLocation]) -> list[_AnswerCell]:
    """Return each bordered cell that is the answer to a single label."""
    answer_cells: list[_AnswerCell] = []
    for location in locations:
        blank = location.blank
        cell = location.fields[0]  # a blank may be spread over several cells
        is_in_inner_table = bool(blank.line)  # it has a row number in a small table, such as that of the family
        has_single_label = len(blank.heads) == 1  # unlike 姓名 under 代办人
        if not is_in_inner_table and cell.framed and has_single_label:
            answer_cells.append(_AnswerCell(blank.heading, cell.area))
    return answer_cells


def _is_header_row_of_labels(grid: SheetView, header: TableHeader, answer_cells: Sequence[_AnswerCell]) -> bool:
    """Return whether each text of the supposed header has an answer cell, and another row has some too.

    | 姓名 | __ | 性别 | __ |    <- taken for the header
    | 电话 | __ | 住址 | __ |
    """
    answer_rows = [cell.area.top for cell in answer_cells]
    count_in_header_row = answer_rows.count(header.top)
    has_blank_for_each_heading = count_in_header_row == len(grid.list_texts(header.top))
    return has_blank_for_each_heading and count_in_header_row > 1 and len(set(answer_rows)) > 1


def _asks_for_details_downwards(grid: SheetView, header: TableHeader, answer_cells: Sequence[_AnswerCell]) -> bool:
    """Return whether several rows ask for a personal detail, each with its label on the left of the answer cell.

    | 姓名 | __ |
    | 住址 | __ |
    """
    detail_rows = [
        area.top
        for label, area in answer_cells
        if _PERSONAL_DETAIL_LABEL.fullmatch(label) and area.left > 1 and grid.read_text(area.top, area.left - 1)
    ]
    # If the details begin further down, there is room for a table's body above them, and the header is believed.
    first_body_row = header.bottom + 1
    return len(set(detail_rows)) > 1 and detail_rows[0] <= first_body_row
