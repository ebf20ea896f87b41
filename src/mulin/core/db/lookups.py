"""Lookups that are written so that SQLite finds a good plan."""

from __future__ import annotations

from typing import Any

from django.db.models import BooleanField, CharField
from django.db.models.lookups import Exact, Lookup, StartsWith


@CharField.register_lookup
class Below(Lookup):
    """The lookup `place_path__below="BG/GH/"`, which finds rows at or below a place by the path's index.

    SQLite uses no index for `LIKE`, so there a path below the street becomes a range of its bytes. A street's own path
    holds nearly every row: a range would only lead through the index to all of them.
    """

    lookup_name = "below"

    def as_sql(self, compiler: Any, connection: Any) -> tuple[str, Any]:
        """Compile the path-prefix lookup to SQL: a byte range on SQLite below the street level, otherwise LIKE."""
        path = self.rhs
        is_below_street = isinstance(path, str) and path.count("/") >= 2 and path.endswith("/")  # a street's is "BG/"
        if connection.vendor != "sqlite" or not is_below_street:
            return StartsWith(self.lhs, path).as_sql(compiler, connection)

        column, parameters = self.process_lhs(compiler, connection)
        upper_bound = path[:-1] + chr(ord("/") + 1)  # the first text that sorts after every path with this prefix
        return f"({column} >= %s AND {column} < %s)", (*parameters, path, *parameters, upper_bound)


@BooleanField.register_lookup
class BareCondition(Exact):
    """The lookup `public=True`, written as `public` on SQLite too.

    Django would write `public = 1`. SQLite then expects few rows and begins a join with them, though most threads are
    public. It also refuses a full-text MATCH that is compared with 1.
    """

    def as_sqlite(self, compiler: Any, connection: Any) -> tuple[str, Any]:
        """Compile a comparison with True or False to the condition itself or its negation."""
        if not isinstance(self.rhs, bool):
            return self.as_sql(compiler, connection)

        condition, parameters = self.process_lhs(compiler, connection)
        return (condition if self.rhs else f"NOT {condition}"), parameters
