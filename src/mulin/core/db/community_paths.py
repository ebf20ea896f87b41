"""The community of a place path, in SQL."""

from __future__ import annotations

from typing import Any

from django.db.models import CharField, Func
from django.db.models.expressions import Combinable


class _CommunityPath(Func):
    """The first two segments of a path.

    The SQL reads the path four times. It is often a subquery, which nested `Substr` and `StrIndex` would resolve and
    compile as often.
    """

    arity = 1

    def as_sql(self, compiler: Any, connection: Any, *_args: Any, **_context: Any) -> Any:
        path, parameters = compiler.compile(self.get_source_expressions()[0])
        find = "STRPOS" if connection.vendor == "postgresql" else "INSTR"

        street_length = f"{find}({path}, '/')"  # with its slash; SQL counts from 1
        community_length = f"{find}(SUBSTR({path}, {street_length} + 1), '/')"
        return f"SUBSTR({path}, 1, {street_length} + {community_length})", [*parameters] * 4


def select_community_path(column: str | Combinable = "place_path") -> Any:
    """Return an expression that cuts a place path such as `BG/GH/3/201/` down to its community, `BG/GH/`."""
    return _CommunityPath(column, output_field=CharField())
