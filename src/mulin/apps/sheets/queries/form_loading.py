"""Opening a form's file: finding its table and combining it with a setup, a place and a date.

A parsed form is a `Layout` if it is a table, or a `Document` if it is a form for one person. Either can come from an
Excel file or a Word file.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from decimal import Decimal
from functools import cached_property
from typing import Any, cast

from django.utils.translation import gettext_lazy

from mulin.apps.sheets.rules.labels import build_condition_vocabulary, find_skipped_title_words
from mulin.apps.sheets.rules.notes import hash_note
from mulin.apps.sheets.rules.setup import LISTS, TABLE, VISITS, FormSetup, RowMode, Slot, list_fillable_form_fields
from mulin.core.exports import row_sources
from mulin.core.exports.form_gaps import RowCounter, TableColumn, get_gap_filler
from mulin.core.gate import Viewer
from mulin.core.imports.form_outline import build_role_finder
from mulin.core.people import facts
from mulin.core.people.facts import Condition, Fact, Selection
from mulin.core.people.facts.scope import SelectionScope
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import COMMUNITIES
from mulin.core.records.attachments import BadFile
from mulin.core.spreadsheet import ALL_BYTES, BadTable, SheetRow, read_all_sheets
from mulin.core.spreadsheet.core_words import list_heading_spellings
from mulin.core.spreadsheet.libreoffice import NEW_FORMATS
from mulin.core.spreadsheet.vocabulary import normalize_heading
from mulin.engines.workbook import BadWorkbookError, Document, Layout, read_form
from mulin.engines.workbook.package import OfficePackage, detect_non_zip_format
from mulin.engines.workbook.word_sheets import list_word_sheets

FILL_PERMISSION = "people.edit"
MOBILE_DIGITS = 11
REFUSALS = {
    "xls": gettext_lazy(
        "该文件为旧版 .xls 格式。请用 Excel 或 WPS 打开，选择“文件”→“另存为”，保存为 .xlsx 后重新上传。"
    ),
    "doc": gettext_lazy(
        "该文件为旧版 Word 格式。请用 Word 或 WPS 打开，选择“文件”→“另存为”，保存为 .docx 后重新上传。"
    ),
    "macro": gettext_lazy(
        "该文件含有宏，无法填写。请另存为不含宏的 .xlsx 或 .docx 后上传；如上级要求保留宏，请手工填写。"
    ),
    "encrypted": gettext_lazy("该文件设有打开密码，请取消密码并另存后重新上传。"),
    "too-large": gettext_lazy(
        "文件过大：最多约 30 万个单元格，解压后不能超过 100 MB。请删除不需要的行、列、工作表和图片后重新上传。"
    ),
    "not-xlsx": gettext_lazy("无法打开该文件。请上传 .xlsx 表格或 .docx 文档；如文件已损坏，请另存后重试。"),
    "no-table": gettext_lazy("文件中未找到可填写的表格。表格须有一行列名，例如“姓名”“性别”“身份证号”。"),
}
# An identity number, whole or masked with stars, or a mobile number.
_PERSONAL_NUMBER = re.compile(r"(?<![\d.])(?:\d{6}(?:19|20)\d{9}[\dXx]|\d{6}\*{4,}\d{3}[\dXx]|1[3-9]\d{9})(?!\d)")
_WORD_TAG_EXCEPT_PARAGRAPH_END = re.compile("<(?!/w:p>)/?w:[^>]*>")
_ANY_TAG = re.compile("<[^>]*>")


def parse_form_file(data: bytes, setup: FormSetup, viewer: Viewer) -> Layout | Document:
    """Parse the layout of an Excel or Word form; raise `BadFile` if it cannot be filled."""
    headings = {normalize_heading(heading) for fact in facts.list_facts(viewer) for heading in fact.headings}
    for record_type in row_sources.list_row_sources(viewer):
        for column in record_type.columns:
            headings.update(column.headings)

    first_and_last_head_row = (setup.head_rows[0], max(setup.head_rows)) if setup.head_rows else None
    example_rows = None if setup.example_rows is None else tuple(setup.example_rows)
    try:
        parsed = read_form(
            data,
            sheet=setup.sheet or None,
            head_rows=first_and_last_head_row,
            example_rows=example_rows,
            label_column=setup.label_column,
            find_role=build_role_finder(setup.row_roles),
            kind=cast("Any", setup.kind or None),
            knows=lambda heading: not headings.isdisjoint(list_heading_spellings(heading)),
            reads_notes=False,
        )
    except BadWorkbookError as error:
        raise BadFile(str(REFUSALS[error.reason])) from error
    return parsed if isinstance(parsed, Layout) else replace(parsed, day=None)  # only its notes could name one


def find_old_format(data: bytes) -> str:
    """Return xls or doc for a file in one of the old Office formats, which include .et and .wps; else ""."""
    if data.startswith(b"PK"):  # a ZIP file, as all new formats are
        return ""

    file_format = detect_non_zip_format(data)
    return file_format if file_format in NEW_FORMATS else ""


def has_identity_number(text: str) -> bool:
    """Return whether a text contains an identity number."""
    return any(len(number) > MOBILE_DIGITS for number in _PERSONAL_NUMBER.findall(text))


def _has_blank_for_name(parsed: Document) -> bool:
    """Return whether a one-person form still has an empty place for that person's own name.

    A `reserved` blank is for a signature or a seal. One under several headings, such as ("代办人", "姓名"), may be for
    somebody else's name.
    """
    return any(
        re.search("姓名|申请人|户主", blank.heading) and not blank.reserved and len(blank.heads) == 1
        for blank in parsed.blanks
    )


def _strip_xml_tags(xml: str) -> str:
    """Return the text of a part of an Office file, with a space between separate texts.

    Word may split one number over several runs, as in `<w:t>138</w:t>...<w:t>00001111</w:t>`. So its tags are removed
    without a space, except for the end of a paragraph. Every other tag, such as that of an Excel cell, ends a text.
    """
    joined_runs = _WORD_TAG_EXCEPT_PARAGRAPH_END.sub("", xml)
    return _ANY_TAG.sub(" ", joined_runs)


def may_contain_personal_data(data: bytes, parsed: Layout | Document) -> bool:
    """Return whether a file may name people: in rows, on another sheet, or by a number outside its examples."""
    if _may_name_people_on_own_sheet(parsed) or _may_name_people_on_other_sheets(data, parsed):
        return True

    example_text = " ".join(parsed.notes)
    if isinstance(parsed, Layout):
        example_text += " ".join(f" {column.example} {column.hint}" for column in parsed.columns)

    parts = (xml.decode("utf-8", "ignore") for name, xml in OfficePackage(data).parts.items() if name.endswith(".xml"))
    texts = (_strip_xml_tags(part) for part in parts)
    return any(number not in example_text for text in texts for number in _PERSONAL_NUMBER.findall(text))


def _may_name_people_on_own_sheet(parsed: Layout | Document) -> bool:
    if isinstance(parsed, Layout):
        # The parser doubts whether an example row is a real person, or has seen a second table below the first.
        has_doubtful_rows = bool({"example", "second-table"} & set(parsed.doubts))
        has_filled_rows = parsed.kind == "rows"  # as opposed to a blank list or a count table
        return has_filled_rows or has_doubtful_rows
    return not _has_blank_for_name(parsed)  # the name may have been filled in already


def _may_name_people_on_other_sheets(data: bytes, parsed: Layout | Document) -> bool:
    # Each table of a Word file counts as a sheet. The other tables are not inspected, so any of them may name people.
    if isinstance(parsed, Layout) and parsed.extension == "docx":
        return len(list_word_sheets(OfficePackage(data))) > 1

    is_in_workbook = bool(parsed.sheet)  # a one-person form in a Word file has no sheet
    return is_in_workbook and _has_names_on_other_worksheets(data, parsed)


def _has_names_on_other_worksheets(data: bytes, parsed: Layout | Document) -> bool:
    """Return whether another worksheet, even a hidden one, has entries under a name heading or cannot be read."""
    try:
        sheets = read_all_sheets(data, most_bytes=ALL_BYTES)
        return any(_has_entries_under_name_heading(rows) for name, rows in sheets if name != parsed.sheet)
    except BadTable:
        return True


def _has_entries_under_name_heading(rows: list[SheetRow]) -> bool:
    name_columns: set[int] = set()
    for row in rows:
        # A formula that was never computed reads as its own text, and names nobody.
        texts = {column: cell.text for column, cell in enumerate(row.cells) if not cell.text.startswith("=")}
        if any(texts.get(column) for column in name_columns):
            return True
        name_columns |= {column for column, text in texts.items() if "".join(text.split()).endswith("姓名")}
    return False


def _has_printed_figures(count_table: Layout) -> bool:
    """Return whether a count table holds a number to the right of the columns that label its rows."""
    last_label_column = max(count_table.label_columns, default=0)
    return any(
        column_number > last_label_column and isinstance(value, int | Decimal)
        for row in count_table.rows
        for column_number, value in row.values.items()
    )


@dataclass(frozen=True)
class OpenForm:
    """A parsed form being filled by one viewer for a place and date. `answers` come from `models.Fill`."""

    data: bytes
    parsed: Layout | Document
    setup: FormSetup
    place: Place
    day: date
    viewer: Viewer
    now: datetime
    answers: Mapping[str, str] = field(default_factory=dict)
    is_other_sheet: bool = False  # one of the first sheet's `FormSetup.others`
    title_key: str = ""  # that of `RememberedForm`, once the upload is stored

    @cached_property
    def slots(self) -> list[Slot]:
        """Return the form's fillable slots: columns, labelled rows and blanks; with the chosen date patterns."""
        slots = []
        for slot in list_fillable_form_fields(self.parsed):
            pattern = self.setup.get(slot).date_pattern
            column = replace(slot.column, date_pattern=pattern) if slot.column and pattern else slot.column
            slots.append(replace(slot, column=column))
        return slots

    @cached_property
    def place_names(self) -> list[str]:
        """Return the names of the sub-district and its communities, which in a title say nothing about residents."""
        return list(Place.objects.filter(kind__in=(Kind.STREET, *COMMUNITIES)).values_list("name", flat=True))

    @cached_property
    def note_digests(self) -> dict[str, list[str]]:
        """Return the texts that Mulin does not act on, each with its digests. A title read only in part is one."""
        texts = (*self.parsed.notes, *((*self.layout.side_notes, *self.layout.sheet_notes) if self.layout else ()))
        unread = {text: text for text in texts}
        title = self.parsed.title
        is_counting = self.setup.mode == RowMode.COUNTS
        if is_counting or (self.setup.mode in LISTS and self.layout):
            unread[title] = find_skipped_title_words(title, self.place_names, counting=is_counting)

        # A blank that Mulin filled last time comes back as a text.
        blank_labels = {head for slot in self.slots if slot.blank for head in slot.heads}
        blank_labels.update(self.setup.blank_sources)
        return {text: hash_note(words, blank_labels) for text, words in unread.items()}

    @property
    def notes(self) -> list[str]:
        """Return those of the texts that say something, unlike a line for signatures."""
        return [text for text, digests in self.note_digests.items() if digests]

    @property
    def has_unconfirmed_notes(self) -> bool:
        """Return whether the notes differ from those that a worker has checked the setup against."""
        digests = {digest for digests in self.note_digests.values() for digest in digests}
        # Stored setups may also hold the digests of empty labels, each after a colon.
        confirmed = {digest for digest in self.setup.confirmed_notes if not digest.startswith(":")}
        return digests != confirmed and not self.setup.is_submission

    @cached_property
    def slots_by_key(self) -> dict[str, Slot]:
        """Return the form's slots by key, in their order."""
        return {slot.key: slot for slot in self.slots}

    @property
    def main_slots(self) -> list[Slot]:
        """Return the table's columns and named rows, or all blanks of a form without a table."""
        return [slot for slot in self.slots if not (self.layout and slot.blank)]

    @cached_property
    def vocabulary(self) -> dict[str, Condition]:
        """Return the words by which a label may name residents."""
        return build_condition_vocabulary(self.catalogue.values())

    @property
    def layout(self) -> Layout | None:
        """Return the form's table layout, or None for a one-person form."""
        return self.parsed if isinstance(self.parsed, Layout) else None

    @property
    def came_filled(self) -> bool:
        """Return whether the uploaded worksheet already held people or figures, which the setup may remove."""
        if self.layout is None:
            return False
        is_count_table = self.layout.kind == "counts"
        if is_count_table:
            return _has_printed_figures(self.layout)
        return self.layout.kind == "rows"  # a list with rows, as opposed to a blank list

    @property
    def has_rows(self) -> bool:
        """Return whether the sheet arrived with rows that are to be matched and completed."""
        came_with_rows = self.layout is not None and self.layout.kind == "rows"
        return came_with_rows and not self.setup.replace_rows and self.setup.mode not in {RowMode.ONE, RowMode.COUNTS}

    @cached_property
    def table_columns(self) -> dict[str, TableColumn]:
        """Return by source the columns of tables that can fill the form; one member's cell is not her household's."""
        if self.setup.mode in {RowMode.COUNTS, RowMode.RECORDS}:
            return {}

        is_about_households = self.setup.mode == RowMode.HOUSEHOLDS or self.setup.is_about_household
        columns = get_gap_filler().list_columns(self.place.path, self.viewer)
        return {TABLE + column.key: column for column in columns if column.of_household or not is_about_households}

    @cached_property
    def scope(self) -> SelectionScope:
        """Return the reader of conditions for the form's place."""
        return SelectionScope(self.viewer, self.now, self.place)

    @property
    def catalogue(self) -> dict[str, Fact]:
        """Return the resident data fields that the viewer may read at the form's place, by key."""
        return self.scope.catalogue

    @cached_property
    def record_types(self) -> list[row_sources.RowSource]:
        """Return what the viewer can list besides residents: other apps' records, and the rows of her tables."""
        tables = get_gap_filler().list_row_sources(self.place.path, self.viewer, self.now)
        return [*row_sources.list_row_sources(self.viewer), *tables]

    @property
    def record_type(self) -> row_sources.RowSource | None:
        """Return the form's type of record, such as hotline tickets; None for residents or without permission."""
        if self.setup.mode != RowMode.RECORDS:
            return None
        return next((record_type for record_type in self.record_types if record_type.name == self.setup.source), None)

    @property
    def listed_table(self) -> str:
        """Return the key of the table whose own rows the form lists, or ""."""
        return self.record_type.table if self.record_type else ""

    @property
    def takes_conditions(self) -> bool:
        """Return whether a selection narrows the form's rows; records that came with the file are only completed."""
        is_about_residents = self.setup.mode != RowMode.RECORDS or self.setup.source == VISITS
        return is_about_residents or bool(self.listed_table and not self.has_rows)

    def reread(self, setup: FormSetup) -> OpenForm:
        """Return the form as it is parsed with another setup's sheet, header rows and examples."""
        return replace(self, setup=setup, parsed=parse_form_file(self.data, setup, self.viewer))

    def select_residents(self, *conditions: Condition) -> Selection:
        """Return the selection of the place's residents who meet the conditions on the reference date."""
        return Selection(self.scope.home, self.day).with_conditions(*map(self.scope.keep_own_areas, conditions))

    @cached_property
    def row_counter(self) -> RowCounter | None:
        """Return the counter of the rows of the viewer's tables."""
        return get_gap_filler().open_row_counter(self.viewer, self.now)

    @cached_property
    def table_names(self) -> dict[str, str]:
        """Return by key the names of the tables whose rows can be counted."""
        return dict(self.row_counter.list_tables()) if self.row_counter else {}

    @property
    def selection(self) -> Selection | None:
        """Return the selection of residents that the form lists, or None if none is chosen yet."""
        return None if self.setup.query is None else self.select_residents(*self.conditions)

    @cached_property
    def conditions(self) -> tuple[Condition, ...]:
        """Return the conditions of the whole form, without its place and day."""
        return Selection.from_query(self.setup.query or "").conditions

    def find_column_by_source(self, *sources: str) -> Slot | None:
        """Return the first column filled from one of the given data fields, preferring those given first."""
        assignments = self.setup.slots
        columns = [slot for slot in self.slots if slot.column and slot.key in assignments]
        for source in sources:
            for slot in columns:
                if assignments[slot.key].source == source:
                    return slot
        return None


def list_columns_or_blanks(opened: OpenForm) -> list[Slot]:
    """Return the columns of a form's table; a form without one has its blanks in their place."""
    return [slot for slot in opened.slots if slot.column or not opened.layout]


def list_writable_columns(opened: OpenForm) -> list[Slot]:
    """Return those columns of a form's table, or blanks of a form without one, that take values."""
    return [slot for slot in list_columns_or_blanks(opened) if slot.writable]
