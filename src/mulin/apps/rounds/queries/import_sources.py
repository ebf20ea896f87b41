"""Reading the file or pasted text from which a table is made or updated."""

from __future__ import annotations

import base64
import zlib
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from django.utils.translation import gettext as _

from mulin.apps.rounds.rules.cell_extras import add_extra_columns
from mulin.apps.rounds.rules.imported_cells import MOST_ROWS, require_row_count
from mulin.apps.rounds.rules.sheet_layout import flatten_sheet, join_sheets
from mulin.core import spreadsheet
from mulin.core.people.encryption import decrypt_file, encrypt_file
from mulin.core.people.matching.reader import read_lines
from mulin.core.people.matching.remarks import describe_remarks, list_line_remarks
from mulin.core.people.matching.resolver import Scope
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal, require
from mulin.core.spreadsheet import Sheet, SheetRow
from mulin.core.spreadsheet.cells import EMPTY, build_text_cell
from mulin.core.spreadsheet.data_rows import is_section_title
from mulin.core.spreadsheet.fields import get_known_headings
from mulin.core.spreadsheet.headings import build_column_names, list_filled_columns
from mulin.core.spreadsheet.reading import read_held_text, read_unheaded_sheet
from mulin.core.spreadsheet.table import NoHeadings
from mulin.core.spreadsheet.vocabulary import normalize_heading

# Where the headings are, if the reader is not to find them.
HEADING_LINES = ("1", "2", "3", "4", "5", "6")
NO_HEADINGS = "none"
ALL_SHEETS = "*"  # no sheet can have this name
_MOST_JOINED_SHEETS = 60
MOST_FILE_COLUMNS = 100  # more than a table has, so that she can leave some out
_MEGABYTE = 1024 * 1024
_MOST_PACKED_MEGABYTES = 3  # in base 64, this fits into a form
_LIST_HEADINGS = ("姓名", "门牌", "电话", "身份证号", "备注")


@dataclass(frozen=True)
class ImportSource:
    """A file, or without a `name` a pasted text. It travels with the preview's form, so the server keeps no copy."""

    name: str
    data: bytes

    def seal(self) -> str:
        """Return the source as the encrypted value of a hidden field, refusing one that is too large for that."""
        packed = zlib.compress(self.name.encode() + b"\0" + self.data, level=1)
        too_large = _("文件不能超过 %(n)s MB。请删除其中的图片和多余的工作表，或复制内容后粘贴。")
        require(len(packed) <= _MOST_PACKED_MEGABYTES * _MEGABYTE, too_large % {"n": _MOST_PACKED_MEGABYTES})
        return base64.urlsafe_b64encode(encrypt_file(packed)).decode()

    @classmethod
    def unseal(cls, sealed: str) -> ImportSource:
        """Return the source that `seal` has packed."""
        try:
            packed = decrypt_file(base64.urlsafe_b64decode(sealed))
            unpacked = zlib.decompressobj().decompress(packed, spreadsheet.MOST_BYTES + _MEGABYTE)
            name, data = unpacked.split(b"\0", 1)
            return cls(name.decode(), data)
        except (OSError, ValueError, zlib.error) as error:
            raise Refusal(_("预览已失效，请重新选择文件。")) from error

    @cached_property
    def sheet_names(self) -> tuple[str, ...]:
        """The names of the sheets among which the user can choose."""
        return spreadsheet.list_importable_sheets(self.data)

    @cached_property
    def held_text(self) -> str:
        """What the file says that it held at first, if it is a table's own export."""
        return read_held_text(self.data)

    @property
    def proposed_sheet(self) -> str:
        """All sheets if they are named after buildings or grids, else the first: others may be its older versions."""
        are_parts = sum(map(is_section_title, self.sheet_names)) > 1 and len(self.sheet_names) <= _MOST_JOINED_SHEETS
        return ALL_SHEETS if are_parts else self.sheet_names[0]


def _build_sheet(all_lines: Sequence[SheetRow], heading_number: int) -> Sheet:
    heading_lines = [line for line in all_lines if line.number == heading_number]
    lines = [line for line in all_lines if line.number > heading_number]
    used_columns = {column for line in lines for column in list_filled_columns(line)}
    head = build_column_names(heading_lines, used_columns, hidden=()) if used_columns or heading_lines else []
    padding = (EMPTY,) * len(head)
    return Sheet(tuple(head), tuple(SheetRow(line.number, (*line.cells, *padding)[: len(head)]) for line in lines))


def _is_list_of_names(text: str) -> bool:
    """Return whether a pasted text is neither a block of cells nor headed like one."""
    first_line = text.strip().partition("\n")[0]
    headings = {normalize_heading(word) for word in first_line.replace("，", ",").split(",")}
    return "\t" not in text and not headings & get_known_headings()


def _read_list_of_names(text: str, within: str) -> Sheet:
    """Read typed lines as a sheet with a row for each name."""
    written_lines = [line for line in text.splitlines() if line.strip()]
    require_row_count(len(written_lines))
    typed_lines = read_lines(written_lines, within)

    rows = []
    nameless_lines = []
    for number, (written_line, line) in enumerate(zip(written_lines, typed_lines, strict=True), start=1):
        if not line.mentions:
            nameless_lines.append(str(number))
        for mention in line.mentions:
            # A doubt arises from the whole line, so it must be read whole again when its row is matched.
            name = written_line if mention.doubt or mention.is_unregistered else mention.name or mention.card
            texts = (name, mention.address, mention.phone, mention.identity_number, mention.remark)
            rows.append(SheetRow(number, tuple(map(build_text_cell, texts))))

    used_columns = {column for row in rows for column in list_filled_columns(row)}
    head = tuple(heading if column in used_columns else "" for column, heading in enumerate(_LIST_HEADINGS))
    notices = [describe_remarks(list_line_remarks(typed_lines))]
    if nameless_lines:
        notices.append(_("第 %(line)s 行没有姓名或门牌，已跳过。") % {"line": _("、").join(nameless_lines)})
    return Sheet(head, tuple(rows), told=tuple(filter(None, notices)))


def _read_headed_sheet(source: ImportSource, sheet_name: str, scope: Scope) -> Sheet | None:
    """Read a sheet below the headings that the reader finds, or return None if it begins with data."""
    try:
        sheet = spreadsheet.read_spreadsheet(source.data, sheet=sheet_name, most_rows=MOST_ROWS, with_extras=True)
    except NoHeadings:
        return None

    has_known_heading = not get_known_headings().isdisjoint(map(normalize_heading, sheet.head))
    if not has_known_heading and scope.select_people().filter(name_key__in=map(build_name_key, sheet.head)).exists():
        return None
    return flatten_sheet(_undo_joined_cells(sheet))


def _undo_joined_cells(sheet: Sheet) -> Sheet:
    """Put back what the reader joined to the last column; a table keeps surplus cells as further columns."""
    if not sheet.overflow:
        return sheet

    notice = _("第 %(line)s 行的单元格多于列名，请核对各列是否错位。") % {"line": min(sheet.overflow)}
    return replace(sheet.split_overflow_cells(), told=(*sheet.told, notice))


def _read_sheet(source: ImportSource, sheet_name: str, headings: str, scope: Scope) -> Sheet:
    if not headings:
        pasted_text = "" if source.name else source.data.decode("utf-8-sig", "replace")
        if pasted_text and _is_list_of_names(pasted_text):
            return _read_list_of_names(pasted_text, scope.within)
        if sheet := _read_headed_sheet(source, sheet_name, scope):
            return sheet

    raw_sheet = read_unheaded_sheet(source.data, sheet=sheet_name, most_rows=MOST_ROWS + len(HEADING_LINES) + 1)
    sheet = _build_sheet(raw_sheet.lines, int(headings) if headings in HEADING_LINES else 0)
    notices = [_("所有行均按原样读取，包括合计行和隐藏的行、列。"), *raw_sheet.told]
    if not headings:
        notices.insert(0, _("未找到列名，第一行已作为内容读取。"))
    return replace(sheet, told=tuple(notices))


def _read_all_sheets(source: ImportSource, headings: str, scope: Scope) -> Sheet:
    require(len(source.sheet_names) <= _MOST_JOINED_SHEETS, _("最多合并 %(n)s 个工作表。") % {"n": _MOST_JOINED_SHEETS})
    sheets = []
    for name in source.sheet_names:
        sheets.append(replace(_read_sheet(source, name, headings, scope), name=name))
        require_row_count(sum(len(sheet.lines) for sheet in sheets))
    return join_sheets(sheets)


def read_source(source: ImportSource, scope: Scope, *, sheet_name: str, headings: str) -> Sheet:
    """Read one sheet (else the first) or `ALL_SHEETS`, or raise `Refusal` or `BadTable`. Unheaded columns are empty."""
    if len(source.sheet_names) == 1:
        sheet_name = ""  # so that the reader names the sheets that it passes over
    elif sheet_name not in {*source.sheet_names, ALL_SHEETS}:
        sheet_name = source.sheet_names[0]

    if sheet_name == ALL_SHEETS:
        sheet = _read_all_sheets(source, headings, scope)
    else:
        sheet = _read_sheet(source, sheet_name, headings, scope)

    require_row_count(len(sheet.lines))
    column_count = sum(map(bool, sheet.head))
    require(column_count, _("未读取到内容，请核对后重试。"))
    require(column_count <= MOST_FILE_COLUMNS, _("文件超过 %(n)s 列，请先删除不需要的列。") % {"n": MOST_FILE_COLUMNS})
    return add_extra_columns(sheet)
