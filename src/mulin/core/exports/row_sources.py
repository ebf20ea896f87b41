"""The registry of non-resident rows, such as hotline tickets, that can fill a higher office's spreadsheet.

An app registers a source in `AppConfig.ready`. `apps.sheets` proposes it for a sheet with its headings,
and handles the formatting, the preview, the download and the log.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from uuid import UUID

from django.utils.functional import Promise

from mulin.core.gate import Viewer
from mulin.core.registry import Registry

Value = str | int | bool | date | None


@dataclass(frozen=True)
class SourceColumn:
    """One column of a row source; `headings` are the Chinese names that spreadsheets use for it.

    A text is written in Chinese, a truth value as the sheet spells yes and no, and None leaves the cell empty. An
    `optional` column is not reported where it is empty. A `private` one is masked in the preview and for the wall.
    """

    key: str
    title: str | Promise
    headings: tuple[str, ...]
    optional: bool = False
    private: bool = False


@dataclass(frozen=True)
class SourceRow:
    """One row of a row source; `label` and `url` name it on the page, and `people` are the residents it concerns."""

    label: str
    url: str
    values: Mapping[str, Value]
    people: tuple[UUID, ...] = ()


@dataclass(frozen=True)
class RowQuery:
    """A request for a source's rows at a place: those with the `keys`, or else those between two days."""

    viewer: Viewer
    path: str
    first_day: date
    last_day: date
    keys: Collection[str] | None = None


@dataclass(frozen=True)
class RowSource:
    """A source of spreadsheet rows, for holders of the permission `verb`; existing rows are matched by `key`.

    `list_rows` passes the gate and returns the rows in their order. `field` names them in the access log.
    """

    name: str
    title: str | Promise
    verb: str
    columns: tuple[SourceColumn, ...]
    key: str
    list_rows: Callable[[RowQuery], Sequence[SourceRow]]
    field: str = "words"


_SOURCES: Registry[str, RowSource] = Registry()


def register(source: RowSource) -> None:
    """Register a source of spreadsheet rows."""
    _SOURCES.add(source.name, source)


def list_row_sources(viewer: Viewer) -> list[RowSource]:
    """Return the row sources that the viewer may use for at least one place."""
    return [source for source in _SOURCES.values() if viewer.can_somewhere(source.verb)]
