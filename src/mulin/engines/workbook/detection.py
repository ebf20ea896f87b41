"""Detecting which sheet of a workbook, or which table of a Word document, holds the form to fill in.

The result is a `Layout` for a table, or a `Document` for a form about one person, with labelled blanks.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from mulin.engines.workbook.book import Workbook
from mulin.engines.workbook.figure_rows import skip_row_of_figures
from mulin.engines.workbook.grid import SheetView
from mulin.engines.workbook.headers import HeadingPredicate, TableHeader, build_table_header, find_table_header
from mulin.engines.workbook.layout import Document, Layout, TableKind
from mulin.engines.workbook.package import MOST_CELLS, BadWorkbookError, OfficePackage
from mulin.engines.workbook.sheet import Sheet
from mulin.engines.workbook.single_person_forms import (
    build_single_person_form,
    is_single_person_form,
    read_single_person_sheet,
)
from mulin.engines.workbook.table_layout import RoleFinder, TableCorrections, read_table_layout
from mulin.engines.workbook.word import WordFile
from mulin.engines.workbook.word_detection import asks_for_one_name, is_table_of_rows
from mulin.engines.workbook.word_sheets import build_workbook_of_tables, list_word_sheets
from mulin.engines.workbook.word_tables import is_word_document

# The names of sheets with instructions, code lists, examples or a cover.
_AUXILIARY_SHEET_NAME = re.compile(r"说明|须知|字典|代码|编码|选项|码表|数据源|[示样范]例|样表|封面|目录")


def read_form(
    data: bytes,
    *,
    sheet: str | None = None,
    head_rows: tuple[int, int] | None = None,
    example_rows: Sequence[int] | None = None,
    kind: TableKind | None = None,
    knows: HeadingPredicate | None = None,
    label_column: int = 0,
    find_role: RoleFinder | None = None,
    reads_notes: bool = True,
) -> Layout | Document:
    """Detect the table in an XLSX or DOCX file, or the blanks of a form for one person.

    Parameters
    ----------
    data
        An XLSX or DOCX file.
    sheet, head_rows, example_rows, kind
        Somebody's answers to `Layout.doubts`; each overrides what would be found.
    knows
        Says whether a bare heading is one that the caller can fill; it helps to find the header.
    label_column
        The column that names the rows of a count table, where somebody has said so.
    find_role
        Given the texts of a row below the heads, returns "data", "note", "example" or "total", or None to have it
        detected. A note stays as it is, whereas an example is removed when the form is filled.
    reads_notes
        With False, the notes around a table and on instruction sheets are only returned. They then give no day,
        no `nothing`, no example row, and no column its format, codes, ticks or limit.

    Raises
    ------
    BadWorkbookError
        If the file is of another kind, damaged or encrypted, holds macros, or has nothing to fill.

    """
    package = OfficePackage(data, MOST_CELLS)
    corrections = TableCorrections(example_rows, kind, label_column, find_role, reads_notes)
    detect = partial(detect_sheet_layout, head_rows=head_rows, corrections=corrections, knows=knows)
    if is_word_document(package):
        return _detect_word_form(package, sheet, detect, knows, has_given_header=bool(head_rows))

    book = Workbook(package)
    try:
        return detect(book, sheet)
    except BadWorkbookError:
        raise
    except ValueError as error:  # a malformed range or width
        raise BadWorkbookError("not-xlsx") from error


def read_form_rows(data: bytes, layout: Layout) -> dict[int, list[str]]:
    """Return by number the texts of each row that has any, in the sheet or Word table of a layout."""
    package = OfficePackage(data, MOST_CELLS)
    if is_word_document(package):
        package = OfficePackage(build_workbook_of_tables(list_word_sheets(package)))

    grid = SheetView(next(sheet for sheet in Workbook(package).sheets if sheet.name == layout.sheet))
    return {row: texts for row in sorted(grid.sheet.cells) if (texts := grid.list_row_texts(row))}


def detect_sheet_layout(
    book: Workbook,
    sheet: str | None = None,
    *,
    head_rows: tuple[int, int] | None = None,
    corrections: TableCorrections | None = None,
    knows: HeadingPredicate | None = None,
) -> Layout | Document:
    """Detect the table or single-person form in a workbook; `read_form` explains the arguments."""
    corrections = corrections or TableCorrections()
    if sheet:
        worksheets = [worksheet for worksheet in book.sheets if worksheet.name == sheet]
    else:
        worksheets = [worksheet for worksheet in book.sheets if not worksheet.hidden]

    candidates = _list_sheets_with_forms(worksheets, knows, has_given_header=bool(head_rows))
    if not candidates:
        raise BadWorkbookError("no-table")

    sure_candidates = [(grid, header) for grid, header in candidates if header and header.sure]
    grid, header = (sure_candidates or candidates)[0]
    if head_rows:
        top, bottom = head_rows
        if not 1 <= top <= bottom <= grid.last:
            raise BadWorkbookError("no-table")
        header = build_table_header(grid, top, bottom)
    elif header is None or (corrections.kind is None and is_single_person_form(grid, header)):
        return read_single_person_sheet(book, grid)

    layout = read_table_layout(book, grid, header, corrections)
    layout = replace(layout, tables=tuple(view.sheet.name for view, _header in candidates))
    return replace(layout, doubts=("sheet", *layout.doubts)) if len(candidates) > 1 else layout


def _list_sheets_with_forms(
    worksheets: Sequence[Sheet], knows: HeadingPredicate | None, *, has_given_header: bool
) -> list[tuple[SheetView, TableHeader | None]]:
    """Return the sheets that may hold the form, each with its header; auxiliary sheets only as a last resort."""
    candidates = []
    for worksheet in worksheets:
        grid = SheetView(worksheet)
        header = find_table_header(grid, knows)
        header = header and skip_row_of_figures(grid, header, knows)
        if header or has_given_header or is_single_person_form(grid, header=None):
            candidates.append((grid, header))

    main_candidates = [
        (grid, header) for grid, header in candidates if not _AUXILIARY_SHEET_NAME.search(grid.sheet.name)
    ]
    return main_candidates or candidates


def _detect_word_form(
    package: OfficePackage,
    chosen_name: str | None,
    detect_corrected: Callable[[Workbook, str], Layout | Document],
    knows: HeadingPredicate | None,
    *,
    has_given_header: bool,
) -> Layout | Document:
    """Detect a list or a count table in a Word document, or else the blanks of a form for one person.

    Each table counts as a sheet. The user's corrections are for the chosen one, or else for the first that is accepted.
    """
    document = build_single_person_form(WordFile(package).fields)
    layouts: dict[str, Layout] = {}
    if word_tables := list_word_sheets(package):
        book = Workbook(build_workbook_of_tables(word_tables))
        # If the document asks for one person's name, its tables are mostly part of that person's form and not lists.
        has_own_name = asks_for_one_name(document, word_tables.values())
        # Giving the header rows of the only table says that it is a list or count table, whatever it looks like.
        is_chosen_by_header = len(word_tables) == 1 and has_given_header

        for name, word_table in word_tables.items():
            with suppress(BadWorkbookError):  # a table that cannot be read is left out
                layout = detect_sheet_layout(book, name, knows=knows)
                if not isinstance(layout, Layout):
                    continue
                if is_chosen_by_header or is_table_of_rows(layout, word_table, has_own_name=has_own_name):
                    needs_corrections = (name == chosen_name) if chosen_name else not layouts
                    corrected = detect_corrected(book, name) if needs_corrections else layout
                    layouts[name] = corrected if isinstance(corrected, Layout) else layout

    if layouts and (not chosen_name or chosen_name in layouts):
        names = tuple(layouts)
        table = layouts[chosen_name or names[0]]
        if len(layouts) > 1 and not chosen_name:
            table = replace(table, doubts=("sheet", *table.doubts))
        return replace(table, title=table.title or document.title, sheets=names, tables=names, extension="docx")
    if not document.blanks:
        raise BadWorkbookError("no-table")
    return document
