"""The columns that were deleted from a table and can be restored.

Such a column and its answers get a key that begins with `DELETED_PREFIX`, so a later column never inherits its cells.
"""

from __future__ import annotations

import json
from collections.abc import Iterable
from typing import NamedTuple

from mulin.apps.rounds.rules.questions import RoundQuestion, dump_questions, load_questions

DELETED_PREFIX = "deleted-"


class DeletedColumn(NamedTuple):
    """A deleted column, with the key and the position that it had."""

    question: RoundQuestion
    former_key: str
    position: int


def dump_deleted_columns(columns: Iterable[DeletedColumn]) -> str:
    """Return deleted columns as the JSON that a round stores."""
    entries = [(dump_questions([question]), key, position) for question, key, position in columns]
    return json.dumps(entries, ensure_ascii=False)


def load_deleted_columns(text: str) -> list[DeletedColumn]:
    """Return the deleted columns in a round's stored JSON."""
    return [DeletedColumn(load_questions(question)[0], key, position) for question, key, position in json.loads(text)]
