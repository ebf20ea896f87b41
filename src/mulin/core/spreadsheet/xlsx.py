"""XLSX workbooks, as Excel, WPS and LibreOffice write them.

The sheets' XML is read here, because openpyxl's quick mode tells neither merged cells and hidden rows nor whether a
formula was ever computed, and takes three times as long. Nothing in a file is ever evaluated.
"""

from __future__ import annotations

import io
import posixpath
import zipfile
from collections.abc import Iterator
from datetime import datetime
from functools import partial
from typing import Any

from django.utils.translation import gettext as _
from lxml import etree
from openpyxl.utils.datetime import MAC_EPOCH, WINDOWS_EPOCH
from openpyxl.utils.escape import unescape

from mulin.core.spreadsheet import cells
from mulin.core.spreadsheet.grid import MAX_COLUMNS, MergedArea, RawGrid, SheetSource
from mulin.core.spreadsheet.table import BadTable, SheetCell, SheetRow

_REF = "{http://schemas.openxmlformats.org/officeDocument/2006/relationships}id"
_STRICT_REF = "{http://purl.oclc.org/ooxml/officeDocument/relationships}id"
_CELL_CACHE_SIZE = 20_000  # texts remembered, so that the same word in every row is kept once


class XlsxReader:
    """A streaming reader of an XLSX workbook, holding the strings and styles that its sheets share."""

    def __init__(self, data: bytes, most_unpacked: int) -> None:
        self._zip = zipfile.ZipFile(io.BytesIO(data))
        self._names = {name.replace("\\", "/").lower(): name for name in self._zip.namelist()}
        pictures = ("xl/media/", "xl\\media\\")
        # A small file may unpack to a huge size, so the declared sizes are checked before anything is read.
        if sum(one.file_size for one in self._zip.infolist() if not one.filename.startswith(pictures)) > most_unpacked:
            raise BadTable(_("该 Excel 文件解压后过大，请另存一份只含名单的文件后重新上传。"))
        self._epoch: datetime = WINDOWS_EPOCH
        self._texts: list[SheetCell] | None = None
        self._formats: list[str] = []
        self._struck: set[str] = set()  # numbers of styles, as cells name them
        self._seen: dict[str, SheetCell] = {}

    def _open_zip_member(self, name: str) -> Any:
        return self._zip.open(self._names[name.lower()])

    def _stream_elements(self, name: str, *tags: str) -> Iterator[Any]:
        """Yield the matching elements of an XML member one at a time, freeing each before the next."""
        with self._open_zip_member(name) as file:
            wanted = [f"{{*}}{tag}" for tag in tags]
            for _event, element in etree.iterparse(file, tag=wanted, resolve_entities=False, huge_tree=True):
                yield element
                element.clear()
                while element.getprevious() is not None:
                    del element.getparent()[0]

    def list_worksheets(self) -> list[SheetSource]:
        """Return the workbook's worksheets, in order."""
        targets = {
            one.get("Id"): one.get("Target")
            for one in self._stream_elements("xl/_rels/workbook.xml.rels", "Relationship")
            if one.get("Type", "").endswith("/worksheet")
        }
        found = []
        for one in self._stream_elements("xl/workbook.xml", "workbookPr", "sheet"):
            if one.tag.endswith("workbookPr"):
                self._epoch = MAC_EPOCH if one.get("date1904") in {"1", "true"} else WINDOWS_EPOCH
            elif target := targets.get(one.get(_REF) or one.get(_STRICT_REF)):
                path = target[1:] if target.startswith("/") else posixpath.normpath(f"xl/{target}")
                hidden = one.get("state", "visible") != "visible"
                found.append(SheetSource(one.get("name", ""), hidden, partial(self._read_sheet_grid, path)))
        return found

    def _load_shared_strings(self) -> list[SheetCell]:
        if self._texts is None:
            there = "xl/sharedstrings.xml" in self._names
            found = self._stream_elements("xl/sharedStrings.xml", "si") if there else ()
            self._texts = [cells.build_text_cell(_extract_rich_text(one)) for one in found]
        return self._texts

    def _load_number_formats(self) -> list[str]:
        if not self._formats and "xl/styles.xml" in self._names:
            own: dict[int, str] = {}
            struck: set[str] = set()
            for one in self._stream_elements("xl/styles.xml", "numFmts", "fonts", "cellXfs"):
                if one.tag.endswith("numFmts"):
                    own = {int(form.get("numFmtId")): form.get("formatCode", "") for form in one}
                elif one.tag.endswith("fonts"):
                    struck = {str(number) for number, font in enumerate(one) if _is_struck_through(font)}
                else:
                    self._struck = {str(number) for number, style in enumerate(one) if style.get("fontId") in struck}
                    numbers = [int(style.get("numFmtId", "0")) for style in one]
                    self._formats = [cells.resolve_number_format(number, own.get(number, "")) for number in numbers]
        return self._formats

    def _read_sheet_grid(self, path: str, most: int) -> RawGrid:
        grid = RawGrid()
        number = 0
        texts = self._load_shared_strings()
        formats = self._load_number_formats()
        for one in self._stream_elements(path, "row", "mergeCell", "col"):
            if not one.tag.endswith("row"):
                _record_sheet_layout(grid, one)
                continue
            number = int(one.get("r") or number + 1)
            row: list[SheetCell] = []
            column = -1
            for cell in one:
                column = _parse_column_index(cell.get("r")) if cell.get("r") else column + 1
                if not len(cell) or (found := self._read_cell(cell, texts, formats)) is cells.EMPTY:
                    continue
                if column >= MAX_COLUMNS:
                    grid.far = grid.far or number
                    break
                while len(row) < column:
                    row.append(cells.EMPTY)
                row.append(
                    cells.flag_struck_through(found) if self._struck and cell.get("s") in self._struck else found
                )
            if row:
                if len(grid.lines) >= most:
                    break
                grid.lines.append(SheetRow(number, tuple(row)))
                if one.get("hidden") in {"1", "true"}:
                    grid.hidden.add(number)
        return grid

    def _read_cell(self, cell: Any, texts: list[SheetCell], formats: list[str]) -> SheetCell:
        kind = cell.get("t", "n")
        (value, formula) = _read_value_and_formula(cell)
        if kind == "s":
            return texts[int(value)] if value else cells.EMPTY
        if not value:
            computed = formula is None or kind == "str"  # a formula may well give an empty text
            return cells.EMPTY if computed else cells.build_formula_cell(f"={formula}")
        if kind == "n":
            style = int(cell.get("s") or 0)
            return cells.build_number_cell(
                float(value), formats[style] if style < len(formats) else "General", self._epoch
            )
        return self._read_non_numeric_cell(kind, value)

    def _read_non_numeric_cell(self, kind: str, value: str) -> SheetCell:
        if kind == "b":
            return cells.build_boolean_cell(value == "1")
        if kind == "e":
            return cells.build_error_cell(value)
        if kind == "d":
            return cells.build_date_cell(datetime.fromisoformat(value))
        known = self._seen.get(value)
        if known is None:
            known = cells.build_text_cell(unescape(value) if "_x" in value else value)
            if len(self._seen) < _CELL_CACHE_SIZE:
                self._seen[value] = known
        return known


def _record_sheet_layout(grid: RawGrid, element: Any) -> None:
    """Record a merged range, or columns that are hidden or have zero width."""
    if element.tag.endswith("mergeCell"):
        grid.merged.append(_parse_merged_range(element.get("ref")))
    elif element.get("hidden") in {"1", "true"} or element.get("width") in {"0", "0.0"}:
        first = int(element.get("min"))
        grid.hide_columns(first - 1, int(element.get("max", first)) - first + 1)


def _is_struck_through(font: Any) -> bool:
    return any(one.get("val", "1") in {"1", "true"} for one in font.iterfind("{*}strike"))


def _read_value_and_formula(cell: Any) -> tuple[str | None, str | None]:
    """Return a cell element's raw value and formula."""
    value = formula = None
    for child in cell:
        tag = child.tag
        if tag.endswith("}v"):
            value = child.text
        elif tag.endswith("}is"):
            value = _extract_rich_text(child)
        elif tag.endswith("}f"):
            formula = child.text or ""
    return value, formula


def _extract_rich_text(element: Any) -> str:
    """Return the plain text of a rich-text string, without phonetic annotations."""
    if len(element) == 1 and element[0].tag.endswith("}t"):
        text = element[0].text or ""
    else:
        found = element.iterfind(".//{*}t")
        text = "".join(one.text or "" for one in found if not one.getparent().tag.endswith("}rPh"))
    return unescape(text) if "_x" in text else text


_COLUMNS: dict[str, int] = {}


def _parse_column_index(ref: str) -> int:
    name = ref.rstrip("0123456789")
    if name not in _COLUMNS:
        column = 0
        for sign in name.upper():
            column = column * 26 + ord(sign) - 64
        if len(name) > 3:
            raise ValueError(ref)
        _COLUMNS[name] = column - 1
    return _COLUMNS[name]


def _parse_merged_range(ref: str) -> MergedArea:
    first, _colon, last = ref.partition(":")
    last = last or first
    rows = [int(one.lstrip("ABCDEFGHIJKLMNOPQRSTUVWXYZ")) for one in (first, last)]
    return MergedArea(rows[0], _parse_column_index(first), rows[1], _parse_column_index(last))
