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
from functools import cached_property, lru_cache, partial
from typing import Any

from django.utils.translation import gettext as _
from lxml import etree
from openpyxl.utils.datetime import MAC_EPOCH, WINDOWS_EPOCH

from mulin.core.spreadsheet import cells, looks
from mulin.core.spreadsheet.grid import MAX_COLUMNS, RawGrid, SheetSource
from mulin.core.spreadsheet.table import NO_EXTRAS, BadTable, CellExtras, SheetCell
from mulin.engines.workbook import Area
from mulin.engines.workbook.copies import unescape_cell_text
from mulin.engines.workbook.references import copy_formula, parse_cell_range, parse_column_letters
from mulin.engines.workbook.trimming import estimate_cell_count, trim_empty_formatting

_REF = "{http://schemas.openxmlformats.org/officeDocument/2006/relationships}id"
_STRICT_REF = "{http://purl.oclc.org/ooxml/officeDocument/relationships}id"
_MOST_IN_MEMORY = 100 * 2**20
_CELLS_PER_MEGABYTE = 10_000  # of the size allowed: a million cells for an upload
_THEME = "xl/theme/theme1.xml"
_LONGEST_FORMULA = 1000  # of those that are copied to other cells
_CELL_CACHE_SIZE = 20_000  # texts remembered, so that the same word in every row is kept once


class XlsxReader:
    """A streaming reader of an XLSX workbook, holding the strings and styles that its sheets share."""

    def __init__(self, data: bytes, most_unpacked: int) -> None:
        self._zip = zipfile.ZipFile(io.BytesIO(data))
        self._member_names = {name.replace("\\", "/").lower(): name for name in self._zip.namelist()}
        picture_folders = ("xl/media/", "xl\\media\\")
        # A small file may unpack to a huge size, so the declared sizes are checked before anything is read.
        members = [member for member in self._zip.infolist() if not member.filename.startswith(picture_folders)]
        if sum(member.file_size for member in members) > most_unpacked:
            raise BadTable(_("该 Excel 文件解压后过大，请另存一份只含名单的文件后重新上传。"))

        self._most_cells = most_unpacked * _CELLS_PER_MEGABYTE // 2**20
        self._epoch: datetime = WINDOWS_EPOCH  # `list_worksheets` reads the workbook's own
        self._formats: list[str] = []  # the number format of each style
        self._struck_styles: set[str] = set()  # the numbers of the struck-through styles, as cells name them
        self._style_extras: dict[str, CellExtras] = {}  # likewise by number, of the styles that have any
        self._build_text_cell = lru_cache(_CELL_CACHE_SIZE)(cells.build_text_cell)

    def _open_zip_member(self, name: str) -> Any:
        member = self._zip.getinfo(self._member_names[name.lower()])
        if member.file_size > _MOST_IN_MEMORY:  # only the command accepts so much
            return self._zip.open(member)

        xml = trim_empty_formatting(self._zip.read(member))
        if estimate_cell_count(xml) > self._most_cells:
            message = _("工作表超过 %(most)s 个单元格。请删除不需要的行、列和合并单元格，或拆分为多个文件。")
            raise BadTable(message % {"most": self._most_cells})
        return io.BytesIO(xml)

    def _stream_elements(self, name: str, *tags: str) -> Iterator[Any]:
        """Yield the matching elements of an XML member one at a time, freeing each before the next."""
        with self._open_zip_member(name) as file:
            tag_patterns = [f"{{*}}{tag}" for tag in tags]
            for _event, element in etree.iterparse(file, tag=tag_patterns, resolve_entities=False, huge_tree=True):
                yield element
                element.clear()
                while element.getprevious() is not None:
                    del element.getparent()[0]

    def list_worksheets(self) -> list[SheetSource]:
        """Return the workbook's worksheets, in order."""
        targets = {
            relationship.get("Id"): relationship.get("Target")
            for relationship in self._stream_elements("xl/_rels/workbook.xml.rels", "Relationship")
            if relationship.get("Type", "").endswith("/worksheet")
        }

        sources = []
        for element in self._stream_elements("xl/workbook.xml", "workbookPr", "sheet"):
            if element.tag.endswith("workbookPr"):
                self._epoch = MAC_EPOCH if element.get("date1904") in {"1", "true"} else WINDOWS_EPOCH
                continue

            relationship_id = element.get(_REF) or element.get(_STRICT_REF)
            if target := targets.get(relationship_id):
                path = target.removeprefix("/") if target.startswith("/") else posixpath.normpath(f"xl/{target}")
                is_hidden = element.get("state", "visible") != "visible"
                sources.append(SheetSource(element.get("name", ""), is_hidden, partial(self._read_sheet_grid, path)))

        return sources

    @cached_property
    def _shared_strings(self) -> list[SheetCell]:
        has_shared_strings = "xl/sharedstrings.xml" in self._member_names
        elements = self._stream_elements("xl/sharedStrings.xml", "si") if has_shared_strings else ()
        return [cells.build_text_cell(_extract_rich_text(element)) for element in elements]

    def _load_styles(self) -> None:
        """Fill `_formats`, `_struck_styles` and `_style_extras` from the workbook's styles, unless that is done."""
        if self._formats or "xl/styles.xml" not in self._member_names:
            return

        own_formats: dict[int, str] = {}
        struck_font_ids: set[str] = set()
        fills: dict[str, looks.RGB | None] = {}
        inks: dict[str, looks.RGB | None] = {}
        for element in self._stream_elements("xl/styles.xml", "numFmts", "fonts", "fills", "cellXfs"):
            if element.tag.endswith("numFmts"):
                own_formats = {
                    int(number_format.get("numFmtId")): number_format.get("formatCode", "") for number_format in element
                }
            elif element.tag.endswith("fonts"):
                struck_font_ids = {str(number) for number, font in enumerate(element) if _is_struck_through(font)}
                inks = self._read_colours(element, "{*}color")
            elif element.tag.endswith("fills"):
                fills = self._read_colours(element, "{*}patternFill[@patternType='solid']/{*}fgColor")
            else:  # cellXfs: the styles, each of which names a font and a number format from above
                self._struck_styles = {
                    str(number) for number, style in enumerate(element) if style.get("fontId") in struck_font_ids
                }
                format_ids = [int(style.get("numFmtId", "0")) for style in element]
                self._formats = [
                    cells.resolve_number_format(format_id, own_formats.get(format_id, "")) for format_id in format_ids
                ]
                for number, (style, number_format) in enumerate(zip(element, self._formats, strict=True)):
                    colours = fills.get(style.get("fillId")), inks.get(style.get("fontId"))
                    if (extras := looks.build_style_extras(number_format, *colours)) != NO_EXTRAS:
                        self._style_extras[str(number)] = extras

    @cached_property
    def _theme(self) -> list[str]:
        schemes = self._stream_elements(_THEME, "clrScheme") if _THEME in self._member_names else ()
        return next(map(looks.list_theme_colours, schemes), [])

    def _read_colours(self, elements: Any, path: str) -> dict[str, looks.RGB | None]:
        """Return the colour of each font or fill, by the number that styles give it."""
        return {
            str(number): looks.read_colour(element.find(path), self._theme) for number, element in enumerate(elements)
        }

    def _record_notes(self, grid: RawGrid, path: str) -> None:
        folder, name = posixpath.split(path)
        relationships = f"{folder}/_rels/{name}.rels"
        if relationships.lower() not in self._member_names:
            return

        targets = [
            posixpath.normpath(posixpath.join("/", folder, relationship.get("Target", ""))).lstrip("/")
            for relationship in self._stream_elements(relationships, "Relationship")
            if relationship.get("Type", "").endswith("/comments")
        ]
        for target in filter(lambda target: target.lower() in self._member_names, targets):
            authors = []
            for element in self._stream_elements(target, "author", "comment"):
                if element.tag.endswith("author"):
                    authors.append(f"{element.text}:")
                    continue

                note = _extract_rich_text(element)
                signature = next(filter(note.startswith, authors), "")  # Excel begins each note with its author
                area = parse_cell_range(element.get("ref"))
                grid.add_note(area.top, area.left - 1, note.removeprefix(signature))

    def _read_sheet_grid(self, path: str, max_rows: int) -> RawGrid:
        grid = RawGrid()
        row_number = 0
        shared_formulas: dict[str, CellExtras] = {}
        self._load_styles()

        for element in self._stream_elements(path, "row", "mergeCell", "col"):
            if not element.tag.endswith("row"):
                _record_sheet_layout(grid, element)
                continue

            # "r" is a row's number or a cell's reference, such as B7; without it, each follows the one before.
            row_number = int(element.get("r") or row_number + 1)
            row: dict[int, SheetCell] = {}
            column = -1
            for cell in element:
                column = _parse_column_index(cell.get("r")) if cell.get("r") else column + 1
                if column < MAX_COLUMNS and (extras := self._style_extras.get(cell.get("s"))):
                    grid.extras[row_number, column] = extras
                if len(cell):
                    if cell[0].tag.endswith("}f"):
                        _record_formula(grid, cell[0], row_number, column, shared_formulas)
                    sheet_cell = self._read_cell(cell)
                    is_struck = self._struck_styles and cell.get("s") in self._struck_styles  # "s" is its style
                    row[column] = cells.flag_struck_through(sheet_cell) if is_struck else sheet_cell

            grid.add_row(row_number, row, hidden=element.get("hidden") in {"1", "true"})
            if len(grid.lines) >= max_rows:
                break

        self._record_notes(grid, path)
        return grid

    def _read_cell(self, cell: Any) -> SheetCell:
        kind = cell.get("t", "n")  # n is a number, s a shared string, str a formula's text
        value, formula = _read_value_and_formula(cell)
        if kind == "s":
            return self._shared_strings[int(value)] if value else cells.EMPTY
        if not value:
            is_computed = formula is None or kind == "str"  # a formula may well give an empty text
            return cells.EMPTY if is_computed else cells.build_formula_cell(f"={formula}")

        if kind == "n":
            style_index = int(cell.get("s") or 0)
            number_format = self._formats[style_index] if style_index < len(self._formats) else "General"
            return cells.build_number_cell(float(value), number_format, self._epoch)

        return self._read_non_numeric_cell(kind, value)

    def _read_non_numeric_cell(self, kind: str, value: str) -> SheetCell:
        if kind == "b":
            return cells.build_boolean_cell(value == "1")
        if kind == "e":
            return cells.build_error_cell(value)
        if kind == "d":
            return cells.build_date_cell(datetime.fromisoformat(value))

        return self._build_text_cell(unescape_cell_text(value))  # _x000D_ is a control character


def _record_sheet_layout(grid: RawGrid, element: Any) -> None:
    """Record a merged range, or columns that are hidden or have zero width."""
    if element.tag.endswith("mergeCell"):
        top, left, bottom, right = parse_cell_range(element.get("ref"))
        grid.merged.append(Area(top, left - 1, bottom, right - 1))
    elif element.get("hidden") in {"1", "true"} or element.get("width") in {"0", "0.0"}:
        first_column = int(element.get("min"))
        last_column = int(element.get("max", first_column))
        grid.hide_columns(first_column - 1, last_column - first_column + 1)


def _record_formula(grid: RawGrid, element: Any, row: int, column: int, shared: dict[str, CellExtras]) -> None:
    """Record a cell's formula. Of one that was filled down, the file has the text only in the first cell."""
    formula = element.text or ""
    if not formula and (first := shared.get(element.get("si"))):
        formula = copy_formula(first.formula[:_LONGEST_FORMULA], row - first.row, column + 1 - first.column)

    extras = grid.extras.get((row, column), NO_EXTRAS)._replace(formula=formula, row=row, column=column + 1)
    grid.extras[row, column] = extras
    if element.text and element.get("t") == "shared":
        shared[element.get("si")] = extras


def _is_struck_through(font: Any) -> bool:
    return any(strike.get("val", "1") in {"1", "true"} for strike in font.iterfind("{*}strike"))


def _read_value_and_formula(cell: Any) -> tuple[str | None, str | None]:
    """Return a cell element's raw value and formula."""
    value = formula = None
    for child in cell:
        tag = child.tag
        if tag.endswith("}v"):
            value = child.text
        elif tag.endswith("}is"):  # an inline string
            value = _extract_rich_text(child)
        elif tag.endswith("}f"):
            formula = child.text or ""

    return value, formula


def _extract_rich_text(element: Any) -> str:
    """Return the plain text of a rich-text string, without phonetic annotations."""
    if len(element) == 1 and element[0].tag.endswith("}t"):
        text = element[0].text or ""
    else:
        runs = element.iterfind(".//{*}t")
        text = "".join(run.text or "" for run in runs if not run.getparent().tag.endswith("}rPh"))
    return unescape_cell_text(text)


def _parse_column_index(ref: str) -> int:
    """Return the column of a cell reference, counted from 0: "B7" gives 1."""
    letters = ref.rstrip("0123456789")
    if len(letters) > 3:
        raise ValueError(ref)
    return parse_column_letters(letters.upper()) - 1
