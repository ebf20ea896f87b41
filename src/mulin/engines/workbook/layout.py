"""A form's detected layout, as plain values that give positions but not the meaning of headings."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import Literal

from mulin.engines.workbook.references import format_column_letters
from mulin.engines.workbook.sheet import Value

TableKind = Literal["blank", "rows", "counts"]
RowRole = Literal["data", "note", "example", "total"]  # what somebody says that a row below the heads is
LayoutDoubt = Literal[
    "sheet",  # another visible sheet holds a table too
    "heads",  # nothing but the order of the rows says which are the heads
    "example",  # a row was taken for an example that may be somebody, or the other way round
    "second-table",  # more heads stand below the list; only the first table is filled
]
ProblemReason = Literal["formula", "locked", "merged", "too-long", "not-a-choice", "differs", "picture"]


@dataclass(frozen=True)
class Column:
    """A column of a form's table; `heads` lists its cleaned headings from the top: ("紧急联系人", "姓名")."""

    number: int
    heads: tuple[str, ...]
    label: str = ""  # the heads as they are printed, for the page
    hint: str = ""  # brackets, comments, the drop-down's prompt and a row of explanations
    required: bool = False
    choices: tuple[str, ...] = ()  # from the drop-down, a code list or the heading
    formula: bool = False
    locked: bool = False
    hidden: bool = False
    reserved: bool = False  # for signatures, seals or photographs
    serial: bool = False  # 序号: numbered by `fill_sheet` unless a value is given
    tick: bool = False  # wants √; True is written so, and False stays empty
    longest: int | None = None  # characters
    date_format: bool = False  # the cells show days
    date_pattern: str = ""  # such as YYYY.MM; a day is then written as that text
    example: Value = None
    codes: Mapping[str, str] = field(default_factory=dict)  # 1.男 2.女 in the heading: the choice 男 is written as 1
    printed: Value = None  # what every prepared row already says, such as □是 □否
    has_dropdown: bool = False  # the cells refuse anything but `choices`

    @property
    def letter(self) -> str:
        """Return the column's spreadsheet letters, such as AB."""
        return format_column_letters(self.number)

    @property
    def heading(self) -> str:
        """Return the column's heading from the lowest row of the table's header."""
        return self.heads[-1] if self.heads else ""

    @property
    def writable(self) -> bool:
        """Return whether values may be written into the column's cells."""
        return not (self.formula or self.locked or self.reserved)


@dataclass(frozen=True)
class Row:
    """A table row that already had content; in a statistics table `heads` holds its labels, outermost first."""

    number: int
    values: Mapping[int, Value]  # by column; a merged cell counts in each of its rows; no formulas
    open: tuple[int, ...]  # the columns whose cells are empty and take a value
    heads: tuple[str, ...] = ()
    unit: str = ""  # 户 or 人, from a column 单位 or from brackets
    label: str = ""  # the heads as they are printed, with their brackets
    results: Mapping[int, Value] = field(default_factory=dict)  # of its formulas, by column, as last computed
    continued: tuple[int, ...] = ()  # the columns whose value stands in a merged cell that begins further up


@dataclass(frozen=True)
class Part:
    """One section of a form's table, such as 90周岁以上: rows under a banner, or a panel with its own heading."""

    label: str
    top: int
    bottom: int
    panel: int = 0


@dataclass(frozen=True)
class Blank:
    """A blank for one value in a form: beside a label, after a colon, on a line, or boxes to tick."""

    key: str
    heads: tuple[str, ...]  # ("代办人", "姓名")
    kind: Literal["text", "date", "boxes"] = "text"
    choices: tuple[str, ...] = ()  # the words of the boxes, or of a drop-down
    hint: str = ""
    reserved: bool = False  # for a signature, a seal, a photograph or an opinion, or locked; never written
    line: int = 0  # from 1, in a small table such as that of the family
    date_pattern: str = ""
    in_table: bool = True
    unit: str = ""  # printed after the blank, such as 户 or 人
    printed: int | None = None  # what a figure above a list already holds; a value is written over it

    @property
    def heading(self) -> str:
        """Return the label nearest to the field that is to be filled in."""
        return self.heads[-1]


@dataclass(frozen=True)
class Layout:
    """The detected layout of one sheet's table, with rows numbered as in the original file."""

    sheet: str
    sheets: tuple[str, ...]  # the visible ones
    kind: TableKind  # a list without rows, a list with rows, or a count table with named rows
    title: str = ""
    head_rows: tuple[int, int] = (0, 0)  # first and last, with a row of column numbers or explanations
    columns: tuple[Column, ...] = ()
    rows: tuple[Row, ...] = ()
    free_rows: tuple[int, ...] = ()  # prepared and empty, but for printed numbers and formulas
    example_rows: tuple[int, ...] = ()
    total_rows: tuple[Row, ...] = ()  # 合计 and 小计; `open` is empty where formulas add up
    label_columns: tuple[int, ...] = ()  # of a count table: they name the rows
    notes: tuple[str, ...] = ()  # the texts above and below the table
    blanks: tuple[Blank, ...] = ()  # 填报单位：, 填报日期：
    day: date | None = None  # the day to count to, if the form names one
    nothing: str = ""  # what the notes want for "there is none", such as /
    protected: bool = False
    open_ended: bool = False  # no ruled rows and nothing below: the list simply goes on
    panels: tuple[int, ...] = (0,)  # the same columns again to the right, by their distance from the first
    parts: tuple[Part, ...] = ()  # none, or several; the caller says into which each row goes
    doubts: tuple[LayoutDoubt, ...] = ()
    extension: Literal["xlsx", "docx"] = "xlsx"  # in a Word file each table counts as a sheet: 表1, 表2
    tables: tuple[str, ...] = ()  # the sheets that hold a table, this one among them
    figures: tuple[Blank, ...] = ()  # written in the texts and totals of a list with rows; filled as `blanks` are
    sheet_notes: tuple[str, ...] = ()  # the rows of the workbook's instruction sheets
    side_notes: tuple[str, ...] = ()  # the texts beside the table, and among the figures of a count table


@dataclass(frozen=True)
class Document:
    """A form for one person: a Word document, or a sheet with labels and an empty cell beside each."""

    title: str
    blanks: tuple[Blank, ...]
    notes: tuple[str, ...] = ()
    day: date | None = None
    sheet: str = ""
    entries: tuple[tuple[str, str], ...] = ()  # each label with the text that already stands beside it

    @property
    def extension(self) -> str:
        """Return the form's file extension: xlsx or docx."""
        return "xlsx" if self.sheet else "docx"


@dataclass(frozen=True)
class ListUpdate:
    """Changes to what a form came with, by the rows and columns of the file as it came."""

    removed: frozenset[int] = frozenset()
    changed: Mapping[tuple[int, int], Value] = field(default_factory=dict)  # written over what the cell holds
    title: str = ""  # in place of `Layout.title`
    below: Mapping[int, int] = field(default_factory=dict)  # by a new row's index, the row that it is to follow
    days: Mapping[date, date] = field(default_factory=dict)  # replaced above and below the table


@dataclass(frozen=True)
class Problem:
    """A value that was not written into a form, or (`not-a-choice`) was written though its drop-down lacks it."""

    reason: ProblemReason
    cell: str  # such as G5, in the filled file; or the key of a blank
    column: int
    index: int | None  # in the `rows` given; None for one of `cells`
    wanted: Value
    found: Value = None  # `differs`: what the cell holds and keeps


@dataclass(frozen=True)
class Filled:
    """The result of filling a form: one file, or several copies if a protected form ran out of rows."""

    files: list[bytes]
    problems: list[Problem] = field(default_factory=list)
    uncomputed: list[str] = field(default_factory=list)  # formulas without a result until a spreadsheet opens the file
    added_rows: int = 0


class ReadBackError(RuntimeError):
    """The error for a filled file that, read again, lacks what was written; it must not be handed out."""
