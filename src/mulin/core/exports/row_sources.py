"""The registry of non-resident rows, such as hotline tickets, that can fill a higher office's spreadsheet.

An app registers a source in `AppConfig.ready`. `apps.sheets` proposes it for a sheet with its headings,
and handles the formatting, the preview, the download and the log.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from uuid import UUID

from django.utils.functional import Promise

from mulin.core.gate import Viewer
from mulin.core.people.facts import Condition
from mulin.core.registry import Registry

Value = str | int | Decimal | bool | date | None


@dataclass(frozen=True)
class SourceColumn:
    """One column of the data an app offers for spreadsheets; `headings` are its Chinese column titles.

    A text is written in Chinese, a truth value as the sheet spells yes and no, and None leaves the cell empty. An
    `optional` column is not reported where it is empty. A `private` one is masked in the preview, and in a copy that
    is made for posting in public.
    """

    key: str
    title: str | Promise
    headings: tuple[str, ...]
    optional: bool = False
    private: bool = False


@dataclass(frozen=True)
class SourceRow:
    """One row an app offers for spreadsheets, with its label and URL and the residents whom it concerns."""

    label: str
    url: str
    values: Mapping[str, Value]
    people: tuple[UUID, ...] = ()


@dataclass(frozen=True)
class RowQuery:
    """A query for an app's spreadsheet rows at a place, either by their keys or between two dates.

    The rows of a table have no date, and are narrowed by `conditions` instead.
    """

    viewer: Viewer
    path: str
    first_day: date
    last_day: date
    keys: Collection[str] | None = None
    conditions: Sequence[Condition] = ()


@dataclass(frozen=True)
class RowSource:
    """An app's provider of spreadsheet rows, open to users with the permission `verb`.

    `key` is the key of the column that identifies a row, such as a ticket's number. If an uploaded sheet has rows
    already, its values in that column are passed as `RowQuery.keys`, and each row is completed from its match.

    `list_rows` must return only the rows that the query's viewer may read, in the order in which they are written.
    `field` is the kind of personal data that the access log records as read; "words" is what a resident said.
    `table` is the key of the community's own table whose rows these are, if they are a table's.
    """

    name: str
    title: str | Promise
    verb: str
    columns: tuple[SourceColumn, ...]
    key: str
    list_rows: Callable[[RowQuery], Sequence[SourceRow]]
    field: str = "words"
    table: str = ""


_SOURCES: Registry[str, RowSource] = Registry()


def register(source: RowSource) -> None:
    """Register a source of spreadsheet rows."""
    _SOURCES.add(source.name, source)


def list_row_sources(viewer: Viewer) -> list[RowSource]:
    """Return the providers of spreadsheet rows that the viewer may use for at least one place."""
    return [source for source in _SOURCES.values() if viewer.can_somewhere(source.verb)]
