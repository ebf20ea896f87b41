"""The empty cells of a higher office's form: one app finds them, and another asks residents for the answers."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from mulin.core.gate import Viewer
from mulin.core.registry import Registry
from mulin.core.web.pages import Request
from mulin.core.workbench import Action


@dataclass(frozen=True)
class FormGap:
    """A column that is empty for some `people`, given by primary key.

    `fact` is the fact of the roll that would fill it. One that is not `proposed`, such as 备注, is offered unticked.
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


@dataclass(frozen=True)
class GapFiller:
    """The functions of the app that has gaps asked; the last two take a form's key, a place path and the viewer.

    `load_answers` gives values by person and column. "" means that she was asked and the cell stays empty.
    """

    build_action: Callable[[Request, Callable[[], GappedForm]], Action | None]
    list_rounds: Callable[[str, str, Viewer], list[GapRound]]
    load_answers: Callable[[str, str, Viewer], dict[int, dict[str, str | bool]]]


_fillers: Registry[str, GapFiller] = Registry()


def register(filler: GapFiller) -> None:
    """Set the app that has a form's gaps asked at the doors."""
    _fillers.add("filler", filler)  # one key, because a column has one answer


def get_gap_filler() -> GapFiller:
    """Return the functions of the app that has a form's gaps asked."""
    return _fillers["filler"]
