"""Reading of HTML and XML tables saved under an Excel file name, as hotlines and registers export them."""

from __future__ import annotations

import re
from collections import Counter
from datetime import datetime
from functools import partial
from typing import Any

from django.utils.translation import gettext as _
from lxml import etree, html
from openpyxl.utils.datetime import WINDOWS_EPOCH

from mulin.core.spreadsheet import cells
from mulin.core.spreadsheet.encoding import decode_unknown_encoding
from mulin.core.spreadsheet.grid import MAX_COLUMNS, RawGrid, SheetSource
from mulin.core.spreadsheet.table import BadTable, SheetCell
from mulin.engines.workbook import Area

_HIDDEN_STYLE = re.compile(r"display\s*:\s*none", re.IGNORECASE)
_XML_DECLARATION = re.compile(r"^\s*<\?xml[^>]*\?>")
_HTML_START = re.compile(
    r"\s*(<\?xml[^>]*>\s*)?(<!--.*?-->\s*)?<(!doctype html|html|head|meta|body|table|div|style)\b",
    re.IGNORECASE | re.DOTALL,
)
_OFFICE = "{urn:schemas-microsoft-com:office:spreadsheet}"


def is_html_document(start: str) -> bool:
    """Return whether a text begins like an HTML page or fragment."""
    return bool(_HTML_START.match(start))


def strip_xml_declaration(text: str) -> str:
    """Return a decoded page without the line that names its encoding, which the parser would refuse."""
    return _XML_DECLARATION.sub("", text)


def open_html_tables(data: bytes) -> list[SheetSource]:
    """Return the tables of an HTML page as one sheet, one below the other.

    Raises
    ------
    BadTable
        There is no table in it.
    """
    root = html.document_fromstring(strip_xml_declaration(decode_unknown_encoding(data)))
    if root.find(".//table") is None:
        raise BadTable(_("该文件是网页，其中没有表格。请用 Excel 或 WPS 打开，另存为 .xlsx 后重新上传。"))
    return [SheetSource("", hidden=False, grid=lambda max_rows: _read_html_grid(root, max_rows))]


def _read_html_grid(root: Any, max_rows: int) -> RawGrid:
    grid = RawGrid()
    covered_until_row: dict[int, int] = {}  # by column, the last row that a merged cell above reaches
    hidden_surplus = Counter[int]()  # by column, how many more of its cells are hidden than shown
    rows = (row for row in root.iter("tr") if row.find(".//table") is None)  # a row that holds a table is only layout

    for row_number, row in enumerate(rows, start=1):
        line: dict[int, SheetCell] = {}
        column = 0
        for cell_element in row.iterchildren("td", "th"):
            while covered_until_row.get(column, 0) >= row_number:
                column += 1

            row_span = _read_span_attribute(cell_element, "rowspan")
            column_span = _read_span_attribute(cell_element, "colspan")
            if row_span > 1 or column_span > 1:
                last_row = row_number + row_span - 1
                last_column = column + column_span - 1
                grid.merged.append(Area(row_number, column, last_row, last_column))
                covered_until_row.update(dict.fromkeys(range(column, last_column + 1), last_row))

            line[column] = cells.build_displayed_text_cell(_extract_html_cell_text(cell_element))
            hidden_surplus[column] += 1 if _is_html_element_hidden(cell_element) else -1
            column += column_span

        grid.add_row(row_number, line, hidden=_is_html_element_hidden(row))
        if len(grid.lines) >= max_rows:
            break

    grid.hidden_columns = {column for column, surplus in hidden_surplus.items() if surplus > 0}
    _record_hidden_html_columns(grid, root)
    return grid


def _record_hidden_html_columns(grid: RawGrid, root: Any) -> None:
    """Record the columns that a <col> element hides."""
    for table in root.iter("table"):
        column = 0
        for column_element in table.xpath("col|colgroup/col"):
            span = _read_span_attribute(column_element, "span")
            if _is_html_element_hidden(column_element):
                grid.hide_columns(column, span)
            column += span


def _is_html_element_hidden(element: Any) -> bool:
    return _HIDDEN_STYLE.search(element.get("style", "")) is not None


def _read_span_attribute(cell: Any, name: str) -> int:
    text = cell.get(name, "1").strip()
    if not (text.isascii() and text.isdigit()):
        return 1

    max_span = 10_000 if name == "rowspan" else MAX_COLUMNS
    return min(int(text), max_span)


def _extract_html_cell_text(cell: Any) -> str:
    """Return an HTML cell's text; only <br>, <p> and <div> start a new line."""
    parts: list[str] = []
    for event, element in etree.iterwalk(cell, events=("start", "end")):
        if event == "start":
            if element.tag in {"br", "p", "div"} and element is not cell:
                parts.append("\n")
            if isinstance(element.tag, str):  # not a comment
                parts.append(re.sub(r"\s+", " ", element.text or ""))
        elif element is not cell:
            parts.append(re.sub(r"\s+", " ", element.tail or ""))

    return "".join(parts)


def is_excel_2003_xml(start: str) -> bool:
    """Return whether a text begins like an Excel 2003 XML workbook."""
    return start.lstrip().startswith("<?xml") and "urn:schemas-microsoft-com:office:spreadsheet" in start


def open_excel_2003_xml(data: bytes) -> list[SheetSource]:
    """Return the sheets of an Excel 2003 XML workbook."""
    root = etree.fromstring(data, etree.XMLParser(resolve_entities=False, huge_tree=True, recover=True))
    sources = []
    for sheet in root.iter(f"{_OFFICE}Worksheet"):
        name = sheet.get(f"{_OFFICE}Name", "")
        is_hidden = sheet.find(".//{*}Visible") is not None  # only hidden sheets have this element
        sources.append(SheetSource(name, is_hidden, partial(_read_xml_grid, sheet)))
    return sources


def _record_hidden_xml_columns(grid: RawGrid, sheet: Any) -> None:
    column_number = 0  # counted from 1, as in the file; the grid counts from 0
    for column_element in sheet.iter(f"{_OFFICE}Column"):
        column_number = int(column_element.get(f"{_OFFICE}Index") or column_number + 1)
        extra_columns = int(column_element.get(f"{_OFFICE}Span", 0))
        if column_element.get(f"{_OFFICE}Hidden") == "1":
            grid.hide_columns(column_number - 1, extra_columns + 1)
        column_number += extra_columns


def _read_xml_grid(sheet: Any, max_rows: int) -> RawGrid:
    grid = RawGrid(hides_formulas=sheet.find(f".//{_OFFICE}Cell[@{_OFFICE}Formula]") is not None)
    _record_hidden_xml_columns(grid, sheet)

    row_number = 0
    for row in sheet.iter(f"{_OFFICE}Row"):
        row_number = int(row.get(f"{_OFFICE}Index") or row_number + 1)  # no Index unless rows were skipped
        line: dict[int, SheetCell] = {}
        column_number = 0  # counted from 1, as in the file
        for cell in row.iterchildren(f"{_OFFICE}Cell"):
            column_number = int(cell.get(f"{_OFFICE}Index") or column_number + 1)
            column = column_number - 1  # the grid counts from 0
            merged_across = int(cell.get(f"{_OFFICE}MergeAcross", 0))
            merged_down = int(cell.get(f"{_OFFICE}MergeDown", 0))
            if merged_across or merged_down:
                grid.merged.append(Area(row_number, column, row_number + merged_down, column + merged_across))

            value_element = cell.find(f"{_OFFICE}Data")
            if value_element is not None:
                text = "".join(value_element.itertext())
                line[column] = _build_xml_cell(text, value_element.get(f"{_OFFICE}Type", "String"))
            column_number += merged_across

        grid.add_row(row_number, line, hidden=row.get(f"{_OFFICE}Hidden") == "1")
        if len(grid.lines) >= max_rows:
            break

    return grid


def _build_xml_cell(text: str, kind: str) -> SheetCell:
    if kind == "Number":
        return cells.build_number_cell(float(text), "General", WINDOWS_EPOCH)
    if kind == "DateTime":
        return cells.build_date_cell(datetime.fromisoformat(text))
    if kind == "Boolean":
        return cells.build_boolean_cell(text == "1")
    return cells.build_text_cell(text)
