"""What reading a spreadsheet gives."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import NamedTuple


class BadTable(ValueError):  # noqa: N818 - named by what it is
    """The file is no table that can be read."""


class WhichSheet(BadTable):
    """Several sheets of the workbook hold a list: somebody has to say which one, by its name in `names`."""

    def __init__(self, what: str, names: tuple[str, ...]) -> None:
        super().__init__(what)
        self.names = names


class Cell(NamedTuple):
    """The text of a cell, and what the program that wrote the file did to it.

    `number`: held as a number that may have lost noughts in front. `fault`: a sentence when the text cannot be what
    was meant (an error, a rounded number, a formula that was never computed). `date`: held as a date; `typed` is what
    was typed where the program made a date of it and its format proves that (3-12 became 3月12日).
    `format`: the number format, where it shows a unit or moves the point.
    `group`: the first line of the merged cell that it is a part of.
    """

    text: str
    number: bool = False
    fault: str = ""
    date: bool = False
    typed: str = ""
    format: str = ""
    group: int = 0


class Line(NamedTuple):
    """A row, and the line it stands on in the file."""

    number: int
    cells: tuple[Cell, ...]


@dataclass(frozen=True)
class Sheet:
    """Column heads and the rows below; `told` are sentences about what was left out or chosen on the way.

    `divided`: headings such as 第三组 stood between the rows. `totals`: the lines of totals that were left out.
    `partial`: these are only some rows of a list. `title`: what stands above the lowest row of heads.
    `name`: that of the sheet in its workbook.
    `notes`: the notes and headings below the heads. `returned`: the choices that a file of returned rows brings along.
    `overflow`: rows of a CSV file with more cells than heads. Their cell below `overflow_head` holds all the rest of
    the row; here is, by line, what it held without that.

    `answers` is None until the import's questions were asked (`imports/questions.py`). `texts` and `faults` are what
    follows from the answers, by line and field.
    """

    head: tuple[str, ...]
    lines: tuple[Line, ...]
    told: tuple[str, ...] = ()
    divided: bool = False
    totals: tuple[Line, ...] = ()
    partial: bool = False
    title: str = ""
    name: str = ""
    notes: tuple[str, ...] = ()
    returned: Mapping[str, str] = field(default_factory=dict)
    overflow: Mapping[int, Cell] = field(default_factory=dict)
    overflow_head: str = ""
    answers: Mapping[str, str] | None = None
    texts: Mapping[int, Mapping[str, str]] = field(default_factory=dict)
    faults: Mapping[int, Mapping[str, str]] = field(default_factory=dict)

    def part(self, start: int, end: int) -> Sheet:
        """Some of its rows, as a list of their own."""
        return replace(self, lines=self.lines[start:end], partial=self.partial or bool(start) or end < len(self.lines))
