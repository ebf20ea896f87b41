"""What becomes of a column's values when its type or its options change."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from dataclasses import replace
from hashlib import sha256

from mulin.apps.rounds.rules.answer_parsing import parse_answer
from mulin.apps.rounds.rules.column_types import CHOICE_TYPES, compute_number
from mulin.apps.rounds.rules.columns import DECLINED_OR_UNSURE, Column, dump_columns
from mulin.apps.rounds.rules.option_lists import SEPARATOR, find_spelled_out_options
from mulin.core.questions import MANY, NUMBER, TEXT
from mulin.core.refusals import catch_refusal

VERSION_LENGTH = 16
_PADDED = re.compile(r"0\d")


def compute_column_version(column: Column) -> str:
    """Return a digest by which a form or an undo notices that the column has been edited."""
    return sha256(dump_columns([replace(column, hidden=False)]).encode()).hexdigest()[:VERSION_LENGTH]


def convert_value(value: str, old: Column, new: Column, moves: Mapping[str, str]) -> str | None:
    """Return a stored value as the changed column holds it, or None if it cannot.

    `moves` has the option that each renamed or deleted option becomes, or "" if its cells are emptied.
    """
    if value in DECLINED_OR_UNSURE and value not in moves:
        return value
    if new.kind in CHOICE_TYPES:
        return _convert_to_options(value, old, new, moves)

    # As a number, 007 would lose its noughts and 1950.10 its month. Such a text is sorted and summed as it is.
    is_figure = compute_number(new, value) is not None
    if is_figure and old.kind == TEXT and (new.kind == NUMBER or _PADDED.match(value)):
        return value

    with catch_refusal():
        return parse_answer(new, value)
    return None


def _convert_to_options(value: str, old: Column, new: Column, moves: Mapping[str, str]) -> str | None:
    if old_options := old.list_chosen_options(value):
        options = {moves.get(option, option) for option in old_options} - {""}
    elif value in new.options:
        options = {value}
    else:
        options = set(find_spelled_out_options(value, new.options) or [value])

    is_allowed_count = new.kind == MANY or len(options) <= 1
    if not is_allowed_count or not options.issubset(new.options):
        return None
    return SEPARATOR.join(option for option in new.options if option in options)


def keeps_imported_options(old: Column, new_options: Collection[str], moves: Mapping[str, str]) -> bool:
    """Return whether a changed column still has an option that was made of cells, be it reworded."""
    return old.has_imported_options and any(moves.get(option, option) in new_options for option in old.options)


def list_former_options(old: Column, new: Column, moves: Mapping[str, str]) -> tuple[tuple[str, str], ...]:
    """Return the earlier names that an answer waiting on a phone may still use, each with its option."""
    options_by_name = {name: moves.get(option, option) for name, option in old.former_options} | dict(moves)
    return tuple(
        (name, option) for name, option in options_by_name.items() if option in new.options and name not in new.options
    )
