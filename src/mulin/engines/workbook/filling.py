"""Filling in a form whose layout has been detected."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence

from mulin.engines.workbook.body import is_ellipsis_cell, is_placeholder_value
from mulin.engines.workbook.book import Workbook
from mulin.engines.workbook.copies import NOT_XML
from mulin.engines.workbook.detection import (
    detect_sheet_layout,
    list_fillable_fields_outside_table,
    list_single_person_form_cells,
    read_form,
)
from mulin.engines.workbook.labels import find_fillable_form_fields, plan_edits_to_fill_form
from mulin.engines.workbook.layout import Column, Document, Filled, Layout, Problem, ReadBackError
from mulin.engines.workbook.package import MAIN, BadWorkbookError, OfficePackage
from mulin.engines.workbook.references import LAST_ROW, format_cell_reference, parse_cell_range
from mulin.engines.workbook.sheet import CellRefusedError, Value
from mulin.engines.workbook.slots import Answer, apply_text_edits
from mulin.engines.workbook.word import WordFile
from mulin.engines.workbook.writer import FormWriter

Values = Mapping[int, Value]
_PARTS_WITH_DATA_COPIES = (
    "pivotCache",
    "externalLink",
    "embeddings",
    "cellimages",
    "richData",
    "threadedComment",
    "charts/",
)


class _TableWriter(FormWriter):
    """The writer that fills in one output file of a spreadsheet form that has a table."""

    def __init__(self, data: bytes, layout: Layout) -> None:
        super().__init__(data, layout.sheet)
        self.layout = layout
        self.columns = {column.number: column for column in layout.columns}
        self.serials = [column.number for column in layout.columns if column.serial and column.writable]
        self.kept = [row.number for row in layout.rows]
        self.free = list(layout.free_rows)
        self.after = LAST_ROW
        self.added = 0
        self.renumbered = False

    def clear_existing_rows(self, *, forced: bool = False) -> None:
        """Clear the rows that the form came with; in a statistics table, clear only the figures."""
        counts = self.layout.kind == "counts"
        edge = max(self.layout.label_columns, default=0)
        codes = {one.number for one in self.layout.columns if one.serial or one.heading.endswith(("代码", "编码"))}
        for row in (*self.layout.rows, *self.layout.total_rows):
            whole = not counts and row.number in self.kept
            for column, value in self.grid.read_row(row.number).items():
                locked = self.grid.is_locked(row.number, column)
                figure = column > edge and not isinstance(value, str) and column not in codes
                if (figure or (whole and not is_placeholder_value(value))) and (
                    not locked or (forced and column not in codes)
                ):
                    self.clear(row.number, column)
        if not counts:
            others = [number for number, column in self.columns.items() if not column.serial]
            emptied = {row for row in self.kept if all(self.is_vacant(row, column) for column in others)}
            self.kept = [row for row in self.kept if row not in emptied]
            self.free = sorted({*self.free, *(row for row in emptied if not self.grid.is_hidden(row))})
            self.renumbered = True

    def clear_placeholder_zeros(self) -> None:
        """Clear a statistics table's cells whose 0 is only a placeholder, since unknown is not 0."""
        for row in self.layout.rows if self.layout.kind == "counts" else ():
            for column in row.open:
                if self.shown[row.number].get(column) == 0:
                    self.clear(row.number, column)

    def is_vacant(self, row: int, column: int) -> bool:
        """Return whether a table cell is empty or holds only a placeholder."""
        value = self.shown.get(row, {}).get(column)
        return value is None or is_placeholder_value(value)

    def remove_examples(self) -> None:
        """Make a form's example rows available for data, or clear and hide them if the row numbering forbids it."""
        layout = self.layout
        sheet = self.sheet
        fixed = any(column.serial and not column.writable for column in layout.columns)
        model = layout.free_rows[0] if layout.free_rows else self.grid.last + 1 if layout.open_ended else 0
        for row in layout.example_rows:
            if any(self.grid.is_locked(row, one.number) for one in layout.columns if one.writable):
                continue
            for column in self.grid.read_row(row):
                if not self.grid.is_locked(row, column):
                    self.clear(row, column)
            if fixed or self.kept:
                if not sheet.protected:
                    sheet.rows[row].set("hidden", "1")
                continue
            if model:
                sheet.copy_format(model, row)
            for column in list(sheet.cells[row]):
                sheet.restyle(row, column, "black")
            self.write_prefilled_values(row)
            self.free = sorted([*self.free, row])
            self.renumbered = True

    def write_prefilled_values(self, row: int) -> None:
        """Copy the text preprinted in the form's prepared rows into a new row."""
        for column in self.layout.columns:
            for panel in self.layout.panels if column.printed is not None and column.writable else ():
                self.write(row, column.number + panel, column.printed)

    def split_merges(self) -> None:
        """Unmerge cells that span several prepared rows, where the form guessed the size of a household."""
        free = set(self.free)
        areas = {one for one in self.sheet.merges if one.top in free and one.top + 1 in free and one.bottom > one.top}
        if not self.sheet.protected:
            self.sheet.unmerge({one for one in areas if any(one.left <= c <= one.right for c in self.columns)})

    def ensure_free_rows(self, count: int) -> None:
        """Add rows until `count` entries fit, if the sheet allows it."""
        layout = self.layout
        sheet = self.sheet
        writable = [column.number for column in layout.columns if column.writable]
        self.free = [row for row in self.free if not all(self.grid.is_locked(row, one) for one in writable)]
        for row in self.free[:count]:  # a row of dots stands for further rows like the prepared ones
            if any(map(is_ellipsis_cell, self.shown.get(row, {}).values())):
                self.write_prefilled_values(row)
        missing = -(-count // len(layout.panels)) - len(self.free)
        last = max([*self.kept, *self.free, *layout.example_rows, layout.head_rows[1]])
        if missing <= 0 or not writable:
            return
        if layout.open_ended:
            self.extend_open_ended_list(max(last, self.grid.last), missing, writable)
        elif not sheet.protected and not any(
            area.bottom > area.top for area in sheet.list_merges(last) if area.top in self.free
        ):
            self.insert_rows(last, missing)

    def insert_rows(self, after: int, count: int) -> None:
        self.book.insert_rows(self.sheet, after=after, count=count)
        self.shift_expected_rows(after, count)
        self.after = after
        self.added = count
        self.add_free_rows(after + 1, count)

    def add_free_rows(self, first: int, count: int) -> None:
        self.free += range(first, first + count)
        if any(column.printed is not None for column in self.layout.columns):
            for row in range(first, first + count):
                self.write_prefilled_values(row)

    def extend_open_ended_list(self, last: int, count: int, writable: list[int]) -> None:
        """Add rows below a list without ruled rows, growing any drop-downs and tables that end too soon."""
        sheet = self.sheet
        package = self.book.package
        if all(self.grid.is_locked(last + 1, column) for column in writable):
            return
        first = self.layout.head_rows[1] + 1
        areas = [area for column in writable for _, area in self.book.list_rules(sheet, first, column)]
        areas += [
            parse_cell_range(package.parse(part).get("ref"))
            for part in package.list_related(sheet.part, "table").values()
        ]
        end = min((area.bottom for area in areas if area.bottom >= last), default=LAST_ROW)
        if end < last + count and not sheet.protected:
            self.add_free_rows(last + 1, end - last)
            self.insert_rows(end, last + count - end)
            return
        if last not in {*self.kept, *self.free}:  # the heads are no model for a row
            self.add_free_rows(last + 1, 1)
            last = last + 1
            count = count - 1
        if count:
            sheet.add_copies(last, count)
            self.add_free_rows(last + 1, count)

    def write_parts(self, rows: Sequence[Values], parts: Sequence[int]) -> None:
        """Write each row into its section or panel of the table, numbering each of those from 1."""
        whole = self.layout
        free = self.free
        added = 0
        for number, part in enumerate(whole.parts):
            own = [values for values, one in zip(rows, parts, strict=True) if one == number]
            beside = any(one.panel for one in whole.parts)
            self.layout = dataclasses.replace(whole, panels=(part.panel,), example_rows=())
            self.free = self.free if beside else [row + added for row in free if part.top <= row <= part.bottom]
            self.kept = []
            self.added = 0
            self.renumbered = True
            if self.free or beside:
                self.ensure_free_rows(len(own))
            added += self.added
            if self.write_rows(own, 0) < len(own):  # a further copy of the form would repeat the other parts
                raise CellRefusedError("locked", format_cell_reference(part.top, whole.columns[0].number + part.panel))
        self.layout = whole
        self.added = added

    def write_rows(self, rows: Sequence[Values], start: int) -> int:
        """Write as many rows from index `start` as there is room for, and return how many were written."""
        panels = self.layout.panels
        columns = self.columns
        places = [(row, panel) for panel in panels for row in self.free]
        numbers = [self.shown[row].get(column) for row in self.kept for column in self.serials[:1]]
        number = max((int(str(one)) for one in numbers if str(one).isdecimal()), default=len(self.kept))
        count = min(len(places), len(rows) - start)
        renumbering = self.renumbered or bool(self.added) or (start > 0 and not self.sheet.protected)
        for position, (row, panel) in enumerate(places):
            values = rows[start + position] if position < count else {}
            for column in self.serials:
                printed = self.shown.get(row, {}).get(column + panel) is not None
                if values.get(column) is not None:
                    self.write(row, column + panel, values[column], start + position)
                elif renumbering if printed else position < count:
                    self.write(row, column + panel, number + start + position + 1)
            for column, value in values.items():
                if value is not None and column not in self.serials:
                    self.fill_table_cell(row, column + panel, columns[column], value, start + position)
        return count

    def write_cells(self, cells: Mapping[tuple[int, int], Value]) -> None:
        for (row, column), value in cells.items():
            self.fill_table_cell(
                row + self.added * (row > self.after),
                column,
                self.columns.get(column) or Column(column, ()),
                value,
                None,
            )


def fill_sheet(
    data: bytes,
    layout: Layout,
    *,
    rows: Sequence[Values] = (),
    parts: Sequence[int] = (),
    cells: Mapping[tuple[int, int], Value] | None = None,
    blanks: Mapping[str, Answer] | None = None,
    replace: bool = False,
) -> Filled:
    """Return a form with values written into it. None is unknown and leaves a cell empty.

    Parameters
    ----------
    data, layout
        The file, and what `read_form` found in it.
    rows
        New rows, each with its values by column. Rows are added for them; a protected form is copied instead.
    parts
        For each of `rows`, which of `layout.parts` it goes into.
    cells
        Values by row and column of the file as it came. A cell that holds another value keeps it.
    blanks
        Values for `layout.blanks`, by key.
    replace
        First take out the rows, or the figures, that the form came with.

    Raises
    ------
    ReadBackError
        If a saved file does not show what was written.

    """
    files: list[bytes] = []
    problems: list[Problem] = []
    uncomputed: list[str] = []
    added = done = 0
    # A protected form cannot grow, so the rows that do not fit go into further copies of the file.
    while not files or done < len(rows):
        copy = _TableWriter(data, layout)
        copy.fill_blanks(list_fillable_fields_outside_table(copy.grid, layout) if blanks else [], blanks or {})
        if replace or (files and layout.kind == "rows"):
            copy.clear_existing_rows()
        copy.clear_placeholder_zeros()
        copy.remove_examples()
        if rows:
            copy.split_merges()
        if parts:
            copy.write_parts(rows, parts)
        elif rows:
            copy.ensure_free_rows(len(rows) - done)
        count = len(rows) if parts else copy.write_rows(rows, done)
        if not files:
            copy.write_cells(cells or {})
        elif not count:
            break
        saved = copy.save()
        files.append(saved.data)
        problems = problems + copy.problems
        uncomputed = uncomputed or saved.uncomputed
        added = added + copy.added
        done += count
    problems += [
        Problem("locked", "", column, index, value)
        for index in range(done, len(rows))
        for column, value in rows[index].items()
        if value is not None
    ]
    return Filled(files, problems, uncomputed, added)


def empty_form(data: bytes, layout: Layout) -> bytes | None:
    """Return a form without the data it came with, or None if copies of that data may remain in the file."""
    copy = _TableWriter(data, layout)
    if not layout.rows:
        return None if _has_other_filled_tables(copy.book, layout) else data
    # Pivot caches, charts and embedded files can hold their own copies of the rows, which clearing cells misses.
    if any(word in name for name in copy.book.package.parts for word in _PARTS_WITH_DATA_COPIES):
        return None
    if _has_other_filled_tables(copy.book, layout):
        return None
    package = copy.book.package
    entries = set(copy.kept)
    comments = [package.parse(part) for part in package.list_related(copy.sheet.part, "comments").values()]
    for comment in (one for root in comments for one in root.iter(f"{MAIN}comment")):
        for text in comment.iter(f"{MAIN}t") if parse_cell_range(comment.get("ref")).top in entries else ():
            text.text = ""
    copy.clear_existing_rows(forced=True)
    return copy.save().data


def _has_other_filled_tables(book: Workbook, layout: Layout) -> bool:
    """Return whether a second table or another worksheet, even a hidden one, may hold people's names."""
    for sheet in book.sheets:
        try:
            other = None if sheet.name == layout.sheet else detect_sheet_layout(book, sheet.name)
        except BadWorkbookError:
            continue
        if isinstance(other, Layout) and other.kind == "rows":
            return True
    return "second-table" in layout.doubts


def fill_document(data: bytes, values: Mapping[str, Answer]) -> Filled:
    """Fill in the blanks of a form for one person with texts, dates, or the labels of boxes to tick.

    Raises
    ------
    ReadBackError
        If the saved file does not show what was written.

    """
    form = read_form(data)
    if not isinstance(form, Document):
        raise BadWorkbookError("no-table")
    if form.sheet:
        writer = FormWriter(data, form.sheet)
        writer.fill_blanks(find_fillable_form_fields(list_single_person_form_cells(writer.grid)), values)
        saved = writer.save()
        return Filled([saved.data], writer.problems, saved.uncomputed)
    file = WordFile(OfficePackage(data))
    edits, problems = plan_edits_to_fill_form(find_fillable_form_fields(file.fields), values)
    if file.protected:
        return Filled([data], [Problem("locked", key, 0, None, str(one)) for key, one in values.items() if one])
    meant = {key: apply_text_edits(passage.plain, edits.get(key, [])) for key, passage in file.passages.items()}
    for key, changes in edits.items():
        file.passages[key].edit(changes)
    filled = file.package.save()
    again = WordFile(OfficePackage(filled)).passages
    for key, text in meant.items():
        if key not in again or again[key].plain.split() != NOT_XML.sub("", text).split():
            raise ReadBackError(key)
    return Filled([filled], problems)
