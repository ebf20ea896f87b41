"""A table's rows as a workbook that looks like the paper, computes as the table does, and can be imported again."""

from __future__ import annotations

import io
from collections.abc import Sequence
from datetime import date
from decimal import Decimal
from functools import cached_property
from math import ceil
from typing import TYPE_CHECKING

from django.http import HttpResponse
from django.utils.translation import gettext as _

from mulin.apps.rounds.desk.paper_layout import PaperColumn, PaperGroup, PaperLayout
from mulin.apps.rounds.desk.shown_rows import ROW_EXPORT
from mulin.apps.rounds.queries.held_cells import seal_held_cells
from mulin.apps.rounds.queries.numbers import load_input_rows
from mulin.apps.rounds.rules.excel_formulas import build_excel_formula
from mulin.apps.rounds.rules.formula_results import FAILED
from mulin.apps.rounds.rules.formulas import PREVIOUS, is_running
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import mark_as_download
from mulin.core.exports.list_download import FILE_FORMATS
from mulin.core.exports.spreadsheets import add_held_sheet, compute_display_width
from mulin.core.workbench import Cell
from mulin.core.workbench.list_export import get_export_disclosure
from mulin.engines import workbook
from mulin.engines.workbook import format_cell_reference

if TYPE_CHECKING:
    from openpyxl import Workbook
    from openpyxl.worksheet.worksheet import Worksheet

# Widths are in characters, and heights in points.
_NARROWEST = 6
_WIDEST = 40
_SIGNATURE_WIDTH = 18
_PAGE_WIDTH = 84  # to which a narrow table is widened
_LINE_HEIGHT = 15
_ROW_HEIGHT = 21
_SIGNED_ROW_HEIGHT = 32
_TITLE_HEIGHT = 36
_NUMBER_FORMATS = {"text": "@", "number": "General", "money": "#,##0.00", "date": "yyyy-mm-dd"}
_ALIGNMENTS = ("left", "center", "right")


class _Formula(str):
    """A formula that Mulin has built. Any other text is written as text, whatever it begins with."""

    __slots__ = ()


def _add_styles(book: Workbook) -> None:
    """Name the styles once, which is far quicker than styling each cell."""
    from openpyxl.styles import Alignment, Border, Font, NamedStyle, Side  # slow to load

    font = Font(name="宋体", size=11)
    ruled = Border(*[Side(style="thin")] * 4)
    for side in _ALIGNMENTS:
        alignment = Alignment(horizontal=side, vertical="center", wrap_text=True)
        book.add_named_style(NamedStyle(f"line {side}", font, alignment=alignment, number_format="@"))
        for kind, number_format in _NUMBER_FORMATS.items():
            style = NamedStyle(f"{kind} {side}", font, border=ruled, alignment=alignment, number_format=number_format)
            book.add_named_style(style)

    centred = Alignment(horizontal="center", vertical="center", wrap_text=True)
    book.add_named_style(NamedStyle("table title", Font(name="宋体", size=18, bold=True), alignment=centred))
    book.add_named_style(NamedStyle("table head", Font(name="黑体", size=11), border=ruled, alignment=centred))


def _choose_style(column: PaperColumn, value: object) -> str:
    if isinstance(value, date):
        kind = "date"
    elif column.is_money:
        kind = "money"
    else:
        kind = "number" if column.is_numeric or isinstance(value, int) else "text"
    return f"{kind} {column.alignment}"


def _measure_column(column: PaperColumn) -> int:
    texts = [column.label, f"{column.total or 0:,}", *(str(cell.exported) for cell in column.cells)]
    room = 5 if column.is_money else 3  # an amount gets separators
    return min(max(max(map(compute_display_width, texts)) + room, _NARROWEST), _WIDEST)


class _SheetWriter:
    """Writes a sheet from top to bottom; `row` is the line that is being written."""

    def __init__(self, sheet: Worksheet, widths: Sequence[int]) -> None:
        from openpyxl.cell.cell import ILLEGAL_CHARACTERS_RE  # slow to load
        from openpyxl.utils import get_column_letter

        self.sheet = sheet
        self.row = 0
        self.widths = [width * max(_PAGE_WIDTH / sum(widths), 1) for width in widths]
        self._illegal_characters = ILLEGAL_CHARACTERS_RE
        for number, width in enumerate(self.widths, start=1):
            sheet.column_dimensions[get_column_letter(number)].width = width

    def begin_row(self, height: int = _ROW_HEIGHT) -> None:
        self.row += 1
        self.sheet.row_dimensions[self.row].height = height

    def write(self, position: int, value: object, style: str, *, span: int = 1) -> None:
        """Write the cell at a position that counts from 0, and make its row as high as its text needs."""
        cell = self.sheet.cell(self.row, position + 1)
        cell.style = style
        if isinstance(value, _Formula):
            cell.value = f"={value}"
        elif isinstance(value, int | Decimal | date):
            cell.value = value
        elif text := self._illegal_characters.sub("", str(value)):
            cell.value = text
            cell.data_type = "s"
            line_count = ceil(compute_display_width(text) / (sum(self.widths[position : position + span]) - 1))
            dimension = self.sheet.row_dimensions[self.row]
            dimension.height = max(dimension.height or 0, line_count * _LINE_HEIGHT + 4)

        if span > 1:
            self.sheet.merge_cells(
                start_row=self.row, end_row=self.row, start_column=position + 1, end_column=position + span
            )

    def write_line(self, text: str, style: str = "line left", height: int = _ROW_HEIGHT) -> None:
        """Write a text across the sheet."""
        self.begin_row(height)
        self.write(0, text, style, span=len(self.widths))

    def write_headings(self, labels: Sequence[str]) -> None:
        """Write the headings, which stay in view and are repeated on each printed page."""
        self.begin_row()
        for position, label in enumerate(labels):
            self.write(position, label, "table head")
        self.sheet.freeze_panes = f"A{self.row + 1}"
        self.sheet.print_title_rows = f"{self.row}:{self.row}"

    def set_up_page(self, *, is_wide: bool) -> None:
        """Fit the columns on the width of A4, and number the pages."""
        from openpyxl.worksheet.properties import PageSetupProperties  # slow to load

        sheet = self.sheet
        sheet.sheet_properties.pageSetUpPr = PageSetupProperties(fitToPage=True)
        sheet.page_setup.paperSize = sheet.PAPERSIZE_A4
        sheet.page_setup.orientation = "landscape" if is_wide else "portrait"
        sheet.page_setup.fitToHeight = 0
        sheet.print_options.horizontalCentered = True
        sheet.page_margins.left = sheet.page_margins.right = 0.6  # inches
        sheet.oddFooter.right.text = "第 &P 页，共 &N 页"


class _RowsSheet:
    """The first sheet: the rows, their totals and the signatures."""

    def __init__(self, layout: PaperLayout, sheet: Worksheet) -> None:
        self.layout = layout
        self.columns = list(layout.columns)
        if any(shown_row.departure for shown_row in layout.shown_rows):
            # The mark has a column of its own, so that the names can be read again.
            marks = [Cell(shown_row.departure) for shown_row in layout.shown_rows]
            self.columns.append(PaperColumn(_("迁出或去世"), marks))
        widths = list(map(_measure_column, self.columns))

        if layout.has_signature:
            self.columns.append(PaperColumn(_("签名"), [Cell()] * len(layout.shown_rows)))
            widths.append(_SIGNATURE_WIDTH)
        self.writer = _SheetWriter(sheet, widths)
        self._positions = {column.column.key: position for position, column in enumerate(self.columns) if column.column}

    @cached_property
    def _has_all_rows_in_order(self) -> bool:
        """Whether the line above each row is what 上一行 means."""
        table_query = self.layout.table_query
        shown_ids = [shown_row.row.pk for shown_row in self.layout.shown_rows]
        return not table_query.is_joined and list(load_input_rows(table_query.table, ())) == shown_ids

    @cached_property
    def _live_keys(self) -> set[str]:
        """The formula columns that a spreadsheet computes alike. A balance needs every row above it."""
        keys = set()
        for paper_column in self.columns:
            column = paper_column.column
            if column is None or not column.formula:
                continue
            has_failure = any(cell.text == FAILED for cell in paper_column.cells)
            if not is_running(column) or (self._has_all_rows_in_order and not has_failure):
                keys.add(column.key)
        return keys

    def _build_value(self, position: int, index: int) -> object:
        paper_column = self.columns[position]
        column = paper_column.column
        cell = paper_column.cells[index]
        if column is None or column.key not in self._live_keys or cell.text == FAILED:
            return cell.exported

        row = self.writer.row
        references = {key: format_cell_reference(row, other + 1) for key, other in self._positions.items()}
        if index:
            references[PREVIOUS] = format_cell_reference(row - 1, position + 1)
        formula = build_excel_formula(column, self.layout.table_query.columns, references)
        return _Formula(formula) if formula else cell.exported

    def _write_head(self) -> None:
        layout = self.layout
        writer = self.writer
        writer.write_line(layout.title or _("登记表"), "table title", _TITLE_HEIGHT)

        writer.begin_row()
        money_span = len(self.columns) // 2 if layout.money_unit else 0
        writer.write(0, layout.unit, "line left", span=len(self.columns) - money_span)
        if money_span:
            writer.write(len(self.columns) - money_span, layout.money_unit, "line right", span=money_span)
        if layout.selection:
            writer.write_line(layout.selection)
        writer.write_headings([column.label for column in self.columns])

    def _write_rows(self) -> None:
        for index in range(len(self.layout.shown_rows)):
            self.writer.begin_row(_SIGNED_ROW_HEIGHT if self.layout.has_signature else _ROW_HEIGHT)
            for position, column in enumerate(self.columns):
                value = self._build_value(position, index)
                self.writer.write(position, value, _choose_style(column, value))

    def _build_total(self, position: int) -> object:
        paper_column = self.columns[position]
        if paper_column.total is None or paper_column.column is None:
            return ""
        if is_running(paper_column.column) and not self._has_all_rows_in_order:
            return paper_column.total

        first_cell = format_cell_reference(self.writer.row - len(paper_column.cells), position + 1)
        last_cell = format_cell_reference(self.writer.row - 1, position + 1)
        if not is_running(paper_column.column):
            return _Formula(f"SUM({first_cell}:{last_cell})")
        return _Formula(f"N({last_cell})") if paper_column.column.key in self._live_keys else paper_column.total

    def _build_capitals(self) -> str:
        """Return the amount in capitals, which goes blank if somebody changes the total in the file."""
        signed_column = self.layout.signed_column
        if signed_column is None or signed_column.column is None:
            return ""
        total_cell = format_cell_reference(self.writer.row, self._positions[signed_column.column.key] + 1)
        return _Formula(f'IF(ROUND({total_cell},2)={signed_column.total},"{self.layout.capitals}","")')

    def _write_foot(self) -> None:
        layout = self.layout
        writer = self.writer
        span = layout.total_span
        writer.begin_row(_SIGNED_ROW_HEIGHT if layout.has_signature else _ROW_HEIGHT)
        writer.write(0, layout.total_label, "table head", span=span.start)
        for position in span:
            writer.write(position, self._build_total(position), _choose_style(self.columns[position], None))
        if rest := len(self.columns) - span.stop:
            writer.write(span.stop, self._build_capitals(), "table head", span=rest)

        if layout.note:
            writer.write_line(_("注：%(note)s") % {"note": layout.note})
        writer.write_line(("\u3000" * 10).join(layout.signatures), height=_TITLE_HEIGHT)

    def write(self) -> None:
        self._write_head()
        self._write_rows()
        self._write_foot()
        self.writer.set_up_page(is_wide=self.layout.is_wide)


def _write_groups(layout: PaperLayout, sheet: Worksheet) -> None:
    """Write the groups. Below the rows, an import would take them for a second list."""
    summed_columns = layout.summed_columns
    writer = _SheetWriter(sheet, [_WIDEST // 2, _NARROWEST, *map(_measure_column, summed_columns)])
    writer.write_line(layout.groups_title, "table title", _TITLE_HEIGHT)
    writer.write_headings([layout.groups_label, _("行数"), *(column.label for column in summed_columns)])

    totals = PaperGroup(_("合计"), len(layout.shown_rows), [column.total or Decimal(0) for column in summed_columns])
    for label, row_count, sums in (*layout.groups, totals):
        writer.begin_row()
        writer.write(0, label, "text center")
        writer.write(1, row_count, "number right")
        for position, (column, total) in enumerate(zip(summed_columns, sums, strict=True), start=2):
            writer.write(position, total, _choose_style(column, total))

    writer.write_line(_("注：%(note)s") % {"note": _("本页是导出时的数字，修改明细后不会更新。")})
    writer.set_up_page(is_wide=layout.is_wide)


def render_workbook(layout: PaperLayout) -> HttpResponse:
    """Return the workbook as a download. The caller has Chinese active, as for every export."""
    from openpyxl import Workbook  # slow to load

    book = Workbook()
    _add_styles(book)
    sheet = book.worksheets[0]
    sheet.title = _("明细")
    _RowsSheet(layout, sheet).write()
    if layout.groups:
        _write_groups(layout, book.create_sheet(_("汇总")))
    add_held_sheet(book, seal_held_cells(layout.rows))

    buffer = io.BytesIO()
    book.save(buffer)
    # openpyxl stores no results, without which a preview in WeChat and an import see empty cells.
    data = workbook.Workbook(buffer.getvalue()).save().data

    table_query = layout.table_query
    content_type, _build_file = FILE_FORMATS["xlsx"]
    file_name = f"{layout.title or _('登记表')}-{to_local_date(table_query.now)}.xlsx"
    disclosure = get_export_disclosure(ROW_EXPORT, layout.rows)
    return mark_as_download(HttpResponse(data, content_type=content_type), file_name, discloses=disclosure)
