"""Printed lists and statements (名单与明细): a table over several pages, with its header repeated."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import ClassVar, Literal

from mulin.engines.typeset import document
from mulin.engines.typeset.dates import format_chinese_date, format_english_date
from mulin.engines.typeset.document import BadSheet, NarrowText, TemplateData, join_lines_with_spaces, split_paragraphs
from mulin.engines.typeset.qr import draw_qr_code

PRINTABLE_MM = {False: 174, True: 261}  # the page's usable width, by whether it is landscape
NUMBER_MM = 12
EM_MM = 3.7  # the table's text size, 10.5 pt
CELL_INSET_MM = 4


@dataclass(frozen=True)
class Column:
    """A table column: its heading, its share of the width, and its text alignment."""

    title: str
    share: int = 1
    align: Literal["left", "center", "right"] = "left"


def validate_table_columns_and_rows(columns: Sequence[Column], rows: Sequence[Sequence[str]]) -> None:
    """Validate a table's columns, and that every row has one cell per column.

    Raises
    ------
    BadSheet
        Too many columns or none, a head without words, a row with too few or too many cells.

    """
    if not 1 <= len(columns) <= 12:
        raise BadSheet("列", "须为 1 至 12 列")

    for column in columns:
        document.validate_text("列名", column.title, most=40)
        document.validate_choice("列对齐方式", column.align, ("left", "center", "right"))
        if not 1 <= column.share <= 100:
            raise BadSheet("列宽", "须为 1 至 100 份")

    for row in rows:
        document.validate_text_list("行", row, most=2_000)
        if len(row) != len(columns):
            raise BadSheet("行", f"应为 {len(columns)} 列，当前为 {len(row)} 列")


@dataclass(frozen=True, kw_only=True)
class ListSheet:
    """A table printed on A4, such as a call list, a sign-in sheet or a statement.

    Attributes
    ----------
    title, community, phone, day
        Head and foot.
    columns
        One to twelve.
    rows
        Each as long as `columns`; numbered from 1.
    intro
        Lines above the table.
    blank_rows
        Empty numbered rows at the end, for writing in by hand.
    total
        A last row in bold without a number; empty or as long as `columns`.
    row_mm
        Least height of a row; 12 or more to write in by hand.
    lying
        Landscape.
    link, scan
        QR code at the head, and what it is for; may be empty.
    english
        Whether the words round the table are English.
    number_head
        Heads the column of numbers, where "No." would be taken to count what the rows hold.

    """

    template: ClassVar[str] = "list_sheet"
    room: ClassVar[int] = 24  # the longest unbroken run that fits a line, in full-width characters

    title: str
    community: str
    phone: str
    day: date
    columns: Sequence[Column]
    rows: Sequence[Sequence[str]]
    intro: Sequence[str] = ()
    blank_rows: int = 0
    total: Sequence[str] = ()
    row_mm: int = 8
    lying: bool = False
    link: str = ""
    scan: str = ""
    english: bool = False
    number_head: str = ""

    def __post_init__(self) -> None:
        document.validate_text("标题", self.title)
        document.validate_text("社区", self.community)
        document.validate_phone(self.phone)
        document.validate_text_list("说明", self.intro, most=1_000, at_most=20)  # 20 lines of 1,000 characters

        total_rows = [self.total] if self.total else []
        validate_table_columns_and_rows(self.columns, [*self.rows, *total_rows])
        if len(self.rows) > 20_000 or not 0 <= self.blank_rows <= 1_000:
            raise BadSheet("行", "内容过多，请分批打印")
        if not self.rows and not self.blank_rows:
            raise BadSheet("行", "至少需要一行")
        if self.link:
            document.validate_url_for_qr_code(self.link)

        document.validate_text("扫码", self.scan, most=60, needed=False)
        document.validate_text("序号", self.number_head, most=4, needed=False)
        if not 6 <= self.row_mm <= 60:
            raise BadSheet("行高", "须在 6 至 60 毫米之间")

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return join_lines_with_spaces(self.title)

    def widths_mm(self) -> list[float]:
        """Return each column's width in millimetres; together they fill the page beside the row numbers."""
        total_share = sum(column.share for column in self.columns)
        return [(PRINTABLE_MM[self.lying] - NUMBER_MM) * column.share / total_share for column in self.columns]

    def content(self) -> TemplateData:
        """Return the list's data for the typst template."""
        widths = self.widths_mm()
        widths_in_chars = [max(1, int((width_mm - CELL_INSET_MM) / EM_MM)) for width_mm in widths]

        def serialize_row_cells(row: Sequence[str]) -> list[NarrowText]:
            return [
                NarrowText(join_lines_with_spaces(text), width)
                for text, width in zip(row, widths_in_chars, strict=True)
            ]

        headings = serialize_row_cells([column.title for column in self.columns])
        columns = [
            {"title": title, "mm": width_mm, "align": column.align}
            for title, width_mm, column in zip(headings, widths, self.columns, strict=True)
        ]
        default_number_head = "No." if self.english else "序号"
        return {
            "title": join_lines_with_spaces(self.title),
            "community": join_lines_with_spaces(self.community),
            "phone": self.phone,
            "day": format_english_date(self.day) if self.english else format_chinese_date(self.day),
            "intro": split_paragraphs(self.intro),
            "number_mm": NUMBER_MM,
            "columns": columns,
            "rows": [serialize_row_cells(row) for row in self.rows],
            "blank_rows": self.blank_rows,
            "total": serialize_row_cells(self.total) if self.total else [],
            "row_mm": self.row_mm,
            "lying": self.lying,
            "qr": draw_qr_code(self.link) if self.link else None,
            "scan": join_lines_with_spaces(self.scan),
            "english": self.english,
            "number_head": join_lines_with_spaces(self.number_head) or default_number_head,
        }
