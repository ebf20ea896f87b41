"""The columns that were deleted from a table and can be restored.

Such a column and its answers get a key that begins with `DELETED_PREFIX`, so a later column never inherits its cells.
"""

from __future__ import annotations

import json
from collections.abc import Iterable
from typing import NamedTuple

from mulin.apps.rounds.rules.columns import Column, dump_columns, load_columns

DELETED_PREFIX = "deleted-"
_LONGEST_KEY = 20


class DeletedColumn(NamedTuple):
    """A deleted column, with the key and the position that it had."""

    column: Column
    former_key: str
    position: int


def build_typed_key(key: str) -> str:
    """Return the former key of what had been typed into a column before it got a formula."""
    return f"typed-{key}"[:_LONGEST_KEY]


def dump_deleted_columns(columns: Iterable[DeletedColumn]) -> str:
    """Return deleted columns as the JSON that a table stores."""
    entries = [(dump_columns([column]), key, position) for column, key, position in columns]
    return json.dumps(entries, ensure_ascii=False)


def load_deleted_columns(text: str) -> list[DeletedColumn]:
    """Return the deleted columns in a table's stored JSON."""
    return [DeletedColumn(load_columns(column)[0], key, position) for column, key, position in json.loads(text)]
