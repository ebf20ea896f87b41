"""Reading the file or pasted text from which a table is made or updated."""

from __future__ import annotations

import base64
import zlib
from dataclasses import dataclass, replace
from functools import cached_property

from django.utils.translation import gettext as _

from mulin.apps.rounds.rules.cell_extras import add_extra_columns
from mulin.apps.rounds.rules.imported_cells import MOST_ROWS, require_row_count
from mulin.apps.rounds.rules.sheet_layout import FEWEST_JOINED_LINES, flatten_sheet, join_sheets
from mulin.core import spreadsheet
from mulin.core.people.encryption import decrypt_file, encrypt_file
from mulin.core.people.matching.reader import read_lines
from mulin.core.people.matching.remarks import describe_remarks, list_line_remarks
from mulin.core.people.matching.resolver import Scope
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal, require
from mulin.core.spreadsheet import Sheet, SheetRow
from mulin.core.spreadsheet.cells import EMPTY, build_text_cell
from mulin.core.spreadsheet.data_rows import is_section_title, skip_chosen_rows
from mulin.core.spreadsheet.fields import get_known_headings
from mulin.core.spreadsheet.headings import build_column_names, list_filled_columns
from mulin.core.spreadsheet.reading import EXTRA_ROWS_ALLOWED, read_held_text, read_unheaded_sheet
from mulin.core.spreadsheet.shape import NO_HEAD, FileOutline, OutlineRow, RowRole, TableShape
from mulin.core.spreadsheet.table import NoHeadings
from mulin.core.spreadsheet.vocabulary import normalize_heading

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


def _name_columns_by_letter(raw_sheet: Sheet) -> Sheet:
    lines = [line for line in raw_sheet.lines if line.number]  # without the titles of a sheet that was turned
    head = build_column_names([], {column for line in lines for column in list_filled_columns(line)}, hidden=())
    padding = (EMPTY,) * len(head)
    padded_lines = tuple(SheetRow(line.number, (*line.cells, *padding)[: len(head)]) for line in lines)
    return replace(raw_sheet, head=tuple(head), lines=padded_lines)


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


def _read_headed_sheet(source: ImportSource, sheet_name: str, shape: TableShape, scope: Scope) -> Sheet | None:
    """Read a sheet below its headings, or return None if the reader finds that it begins with data."""
    try:
        sheet = spreadsheet.read_spreadsheet(
            source.data, sheet=sheet_name, shape=shape, most_rows=MOST_ROWS, with_extras=True
        )
    except NoHeadings:
        return None

    is_headed = shape.head_rows or not get_known_headings().isdisjoint(map(normalize_heading, sheet.head))
    if not is_headed and scope.select_people().filter(name_key__in=map(build_name_key, sheet.head)).exists():
        return None
    return flatten_sheet(_undo_joined_cells(sheet))


def _undo_joined_cells(sheet: Sheet) -> Sheet:
    """Put back what the reader joined to the last column; a table keeps surplus cells as further columns."""
    if not sheet.overflow:
        return sheet

    notice = _("第 %(line)s 行的单元格多于列名，请核对各列是否错位。") % {"line": min(sheet.overflow)}
    return replace(sheet.split_overflow_cells(), told=(*sheet.told, notice))


def _read_sheet(source: ImportSource, sheet_name: str, shape: TableShape, scope: Scope) -> Sheet:
    pasted_text = "" if source.name else source.data.decode("utf-8-sig", "replace")
    if pasted_text and not shape.head_rows and _is_list_of_names(pasted_text):
        sheet = _read_list_of_names(pasted_text, scope.within)
        lines = enumerate((line for line in pasted_text.splitlines() if line.strip()), start=1)
        rows = [OutlineRow(number, [text], RowRole.DATA) for number, text in lines]
        return skip_chosen_rows(replace(sheet, outline=FileOutline(rows, shape)))
    if shape.head_rows != NO_HEAD and (headed_sheet := _read_headed_sheet(source, sheet_name, shape, scope)):
        return headed_sheet

    raw_sheet = read_unheaded_sheet(
        source.data, sheet=sheet_name, most_rows=MOST_ROWS + EXTRA_ROWS_ALLOWED, shape=shape
    )
    notices = [_("所有行均按原样读取，包括合计行和隐藏的行、列。"), *raw_sheet.told]
    if not shape.head_rows:
        notices.insert(0, _("未找到列名，第一行已作为内容读取。"))
    return skip_chosen_rows(replace(_name_columns_by_letter(raw_sheet), told=tuple(notices)))


def _read_all_sheets(source: ImportSource, shape: TableShape, scope: Scope) -> Sheet:
    """Join the sheets. The head and the labels hold for each of them, and the roles for the joined rows."""
    require(len(source.sheet_names) <= _MOST_JOINED_SHEETS, _("最多合并 %(n)s 个工作表。") % {"n": _MOST_JOINED_SHEETS})
    first_row, last_row = shape.head_rows or NO_HEAD
    head_rows = (first_row % FEWEST_JOINED_LINES, last_row % FEWEST_JOINED_LINES) if shape.head_rows else None

    sheets = []
    for name in source.sheet_names:
        sheets.append(replace(_read_sheet(source, name, TableShape(head_rows, shape.label_column), scope), name=name))
        require_row_count(sum(len(sheet.lines) for sheet in sheets))

    sheet = join_sheets(sheets)
    return skip_chosen_rows(replace(sheet, outline=replace(sheet.outline, shape=shape)))


def read_source(source: ImportSource, scope: Scope, *, sheet_name: str, shape: TableShape) -> Sheet:
    """Read one sheet (else the first) or `ALL_SHEETS`, or raise `Refusal` or `BadTable`. Unheaded columns are empty."""
    if len(source.sheet_names) == 1:
        sheet_name = ""  # so that the reader names the sheets that it passes over
    elif sheet_name not in {*source.sheet_names, ALL_SHEETS}:
        sheet_name = source.sheet_names[0]

    if sheet_name == ALL_SHEETS:
        sheet = _read_all_sheets(source, shape, scope)
    else:
        sheet = _read_sheet(source, sheet_name, shape, scope)

    require_row_count(len(sheet.lines))
    column_count = sum(map(bool, sheet.head))
    require(column_count, _("未读取到内容，请核对后重试。"))
    require(column_count <= MOST_FILE_COLUMNS, _("文件超过 %(n)s 列，请先删除不需要的列。") % {"n": MOST_FILE_COLUMNS})
    return add_extra_columns(sheet)
