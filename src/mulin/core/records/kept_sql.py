"""The SQL of the task types, compiled once for a viewer and a day, and run anew on every visit (ADR 21).

This is the only module that runs a queryset's SQL by hand. It keeps statements and never their results.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Callable, Hashable, Sequence
from datetime import UTC, date, datetime, time, timedelta
from functools import lru_cache
from typing import Any, NamedTuple

from django.core.exceptions import EmptyResultSet
from django.db import connection
from django.db.models import QuerySet
from django.utils.translation import get_language

from mulin.core.dates import ZONE, to_local_date
from mulin.core.gate import Viewer
from mulin.core.practices.state import get_feature_switches

QueryBuilder = Callable[[Viewer, datetime], QuerySet[Any, Any]]

MAX_VIEWERS = 256
MAX_UNITED_STATEMENTS = 400  # SQLite allows 500 parts in a UNION

# A query is built for this time of its day. The microseconds tell which parameters were computed from it.
_PLACEHOLDER_TIME = time(12, 0, 0, 314159, tzinfo=ZONE)
_SQLITE_CLOCK_READING = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6}")


class Statement(NamedTuple):
    """A query that is ready to run; `sql` is empty if it can match no row."""

    sql: str
    params: Sequence[Any]


class _KeptStatement(NamedTuple):
    """A statement, and how far from `now` each parameter lies that follows the clock, by its position."""

    statement: Statement
    offsets_from_now: dict[int, timedelta]

    def bind_moment(self, now: datetime) -> Statement:
        params = list(self.statement.params)
        for position, offset in self.offsets_from_now.items():
            params[position] = connection.ops.adapt_datetimefield_value(now + offset)
        return Statement(self.statement.sql, params)


class ViewerStatements:
    """Gives a viewer's statements for one moment, and compiles those that this day has not asked for yet."""

    def __init__(self, viewer: Viewer, now: datetime) -> None:
        self.viewer = viewer.with_slips(viewer.slips)  # a copy, since a lazy viewer would keep its request alive
        self.now = now

        circumstances = (viewer.home, get_language(), get_feature_switches().seq, connection.vendor)
        self._statements = _get_kept_statements(self.viewer, to_local_date(now), circumstances)

    def prepare(self, name: Hashable | None, build_query: QueryBuilder) -> Statement:
        """Return the statement of a query, which is kept under `name` unless that is None."""
        if name is not None and name not in self._statements:
            self._statements[name] = self._compile_for_the_day(build_query)

        if kept_statement := self._statements.get(name):
            return kept_statement.bind_moment(self.now)
        return _compile_query(build_query(self.viewer, self.now))

    def _compile_for_the_day(self, build_query: QueryBuilder) -> _KeptStatement | None:
        """Return a statement that serves all day, or None if the query reads the clock itself, as some policies do."""
        placeholder = datetime.combine(to_local_date(self.now), _PLACEHOLDER_TIME).astimezone(UTC)
        sql, params = _compile_query(build_query(self.viewer, placeholder))

        offsets_from_now = {}
        for position, param in enumerate(params):
            moment = _parse_clock_reading(param)
            if moment is None:
                continue
            if moment.microsecond != placeholder.microsecond:
                return None
            offsets_from_now[position] = moment - placeholder

        if connection.vendor == "sqlite":
            # SQLite plans a statement again whenever a bare parameter of LIKE is bound, in the hope of using an index.
            sql = sql.replace(" LIKE %s ", " LIKE (%s || '') ")

        # Colleagues' statements mostly differ in their parameters alone, so they can share the text.
        return _KeptStatement(Statement(sys.intern(sql), params), offsets_from_now)


@lru_cache(MAX_VIEWERS)
def _get_kept_statements(
    _viewer: Viewer, _day: date, _circumstances: Hashable
) -> dict[Hashable, _KeptStatement | None]:
    return {}


def forget_statements() -> None:
    """Make the next visit compile its statements, as the first one of a day does."""
    _get_kept_statements.cache_clear()


def _compile_query(rows: QuerySet[Any, Any]) -> Statement:
    try:
        return Statement(*rows.query.sql_with_params())
    except EmptyResultSet:
        return Statement("", ())


def _parse_clock_reading(param: object) -> datetime | None:
    """Return the moment in a parameter if it has a fraction of a second, which a day's fixed hours do not have."""
    if isinstance(param, str) and _SQLITE_CLOCK_READING.fullmatch(param):
        return datetime.fromisoformat(param).replace(tzinfo=UTC)
    if isinstance(param, datetime) and param.microsecond:
        return param
    return None


def fetch_rows(statement: Statement) -> list[tuple[Any, ...]]:
    """Run a statement. Its values are the database driver's, without Django's conversions."""
    if not statement.sql:
        return []

    with connection.cursor() as cursor:
        cursor.execute(statement.sql, statement.params)
        return list(cursor.fetchall())


def fetch_columns_together(statements: Sequence[Statement]) -> list[set[str]]:
    """Return the texts that each of these statements of one column gives, read in a single UNION."""
    # Each row of the UNION carries the index of the statement that it comes from.
    parts = [
        Statement(f"SELECT {index}, part.* FROM ({sql}) part", params)  # noqa: S608 - compiled by Django
        for index, (sql, params) in enumerate(statements)
        if sql
    ]

    texts: list[set[str]] = [set() for _statement in statements]
    for start in range(0, len(parts), MAX_UNITED_STATEMENTS):
        batch = parts[start : start + MAX_UNITED_STATEMENTS]
        united_sql = " UNION ALL ".join(part.sql for part in batch)
        united_params = [param for part in batch for param in part.params]
        for index, text in fetch_rows(Statement(united_sql, united_params)):
            texts[index].add(text or "")
    return texts
