"""The empty cells of a higher office's form: one app finds them, and another asks residents for the answers.

`apps.sheets` fills the form from the roll, which is the register of residents. For the cells that stay empty,
`apps.rounds` starts a table, with which workers go from door to door and ask.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from decimal import Decimal
from typing import Protocol
from uuid import UUID

from django.db.models import Model

from mulin.core.exports.row_sources import RowSource
from mulin.core.gate import Viewer
from mulin.core.people.facts import Condition, SelectionCount
from mulin.core.people.models import Person
from mulin.core.registry import Registry
from mulin.core.spreadsheet import SheetCell
from mulin.core.web.pages import Request
from mulin.core.workbench import Action

TableValue = str | bool | Decimal | date


@dataclass(frozen=True)
class FormGap:
    """A column that is empty for some `people`, given by primary key.

    `fact` is the key of the resident's detail on the roll that would fill the column, or "" if the roll has no such
    detail. A gap that is not `proposed`, such as 备注 (remarks), is offered to the user unticked.
    """

    column: str
    label: str
    people: frozenset[int]
    options: tuple[str, ...] = ()
    fact: str = ""
    proposed: bool = True


@dataclass(frozen=True, kw_only=True)
class GappedForm:
    """A filled list with its gaps. `key` is the same whenever this form is uploaded, and `url` shows its file.

    `people` has the place path of everybody on it, and `selection` the query that chose them. `keep` holds the file
    until a day.
    """

    key: str
    url: str
    title: str
    file_name: str
    column_count: int
    people: Mapping[int, str]
    selection: str
    gaps: Sequence[FormGap]
    keep: Callable[[date], None]


@dataclass(frozen=True)
class GapRound:
    """A round that asks for a form's gaps, and how far it has come."""

    title: str
    url: str
    done: int
    total: int
    is_running: bool


@dataclass(frozen=True, kw_only=True)
class TableColumn:
    """A column of a community's own table that can fill a form; `load_values` returns its cells by resident."""

    key: str
    label: str
    options: tuple[str, ...]
    of_household: bool
    load_values: Callable[[Sequence[Person]], Mapping[int, TableValue | None]]
    list_named_people: Callable[[Sequence[Person]], set[UUID]]  # whom those cells name, for the access log


class ColumnWriter(Protocol):
    """A column of a running table, which an import of residents can fill."""

    label: str
    options: tuple[str, ...]

    def read_cells(self, cells: Mapping[int, SheetCell]) -> tuple[dict[int, str | None], dict[str, list[int]]]:
        """Return by line each value, or None if it does not fit; and warnings with their lines."""

    def plan_cell(self, person_id: int | None, path: str, household: str | None, value: str) -> str:
        """Return what a resident's cell holds now, or refuse; `household` is the list's, and None without a door."""

    def write_cells(self, values: Mapping[int, str], now: datetime) -> tuple[list[Model], list[Model]]:
        """Store values by resident; return the table's new rows, and the entries that hold the cells."""


class RowCounter(Protocol):
    """A counter of the rows of a viewer's tables, for a form that asks how many shops there are."""

    def list_tables(self) -> list[tuple[str, str]]:
        """Return the key and the name of each table."""

    def count(self, key: str, conditions: Sequence[Condition]) -> SelectionCount:
        """Count a table's rows that meet conditions on area and answers; refuse any other condition."""


@dataclass(frozen=True)
class GapFiller:
    """The functions through which `apps.sheets` uses the app that asks residents.

    `build_action` returns the button that starts a round, or None if the user may not start one. `list_rounds` and
    `load_answers` take a form's key, a place path and the viewer; `list_columns` takes the last two.
    `list_row_sources` returns the tables at a place that are not about residents, whose rows a form can list.

    `load_answers` returns the answers by the person's primary key and then by column. A bool answers a yes-or-no
    question. "" means that the resident was asked and the cell is to stay empty.

    A form that the office has sent is completed in a plain table. `count_unfilled` says how many of its rows would be
    empty, or None if there can be no such table. `open_table` makes it, or adds who is new, and takes the deadline. It
    returns the addresses of the table and of handing its empty rows out.
    """

    build_action: Callable[[Request, Callable[[], GappedForm]], Action | None]
    list_rounds: Callable[[str, str, Viewer], list[GapRound]]
    load_answers: Callable[[str, str, Viewer], dict[int, dict[str, str | bool]]]
    list_columns: Callable[[str, Viewer], list[TableColumn]] = lambda _path, _viewer: []
    open_writers: Callable[[str, Viewer], Mapping[str, ColumnWriter]] = lambda _path, _viewer: {}
    count_unfilled: Callable[[GappedForm, Viewer], int | None] = lambda _form, _viewer: None
    open_table: Callable[[GappedForm, date, Viewer, datetime], tuple[str, str]] = lambda *_arguments: ("", "")
    open_row_counter: Callable[[Viewer, datetime], RowCounter | None] = lambda _viewer, _now: None
    list_row_sources: Callable[[str, Viewer, datetime], list[RowSource]] = lambda _path, _viewer, _now: []


_fillers: Registry[str, GapFiller] = Registry()


def register(filler: GapFiller) -> None:
    """Register the functions of the app that asks residents for a form's missing values."""
    _fillers.add("filler", filler)  # one key, because a column has one answer


def get_gap_filler() -> GapFiller:
    """Return the functions of the app that asks residents for a form's missing values."""
    return _fillers["filler"]
