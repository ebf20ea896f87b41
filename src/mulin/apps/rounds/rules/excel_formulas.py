"""A column's formula as a spreadsheet writes it, in both directions."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise

from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.formula_results import get_decimal_places
from mulin.apps.rounds.rules.formulas import (
    EMPTY_TEXT,
    FUNCTIONS,
    PREVIOUS,
    build_reference,
    find_enclosing_call,
    is_listed_argument,
    is_running,
    join_formula,
    list_input_keys,
    read_key,
    split_formula,
)
from mulin.core.refusals import catch_refusal, require
from mulin.engines.workbook.references import parse_cell_range

_LONGEST_EXCEL_FORMULA = 2000
_CELL = r"\$?[A-Z]{1,3}\$?[0-9]{1,7}"
_EXCEL_PART = re.compile(rf'"(?:[^"]|"")*"|N\({_CELL}\)|[A-Z]+\(|{_CELL}(?::{_CELL})?|[0-9]+(?:\.[0-9]+)?|<>|<=|>=|\S')
_PLAIN_PART = re.compile(rf'"(?:[^"]|"")*"|(?:{"|".join(FUNCTIONS)})\(|[0-9.]+|<>|<=|>=|[-+*/%(),<>=]')
# What `build_excel_formula` puts around a formula.
_EMPTY_ROW_GUARD = re.compile(rf'IF\({_CELL}(?:&{_CELL})*&""="",(?:""|0|N\({_CELL}\)),(?P<formula>.+)\)')


def build_excel_formula(column: Column, columns: Sequence[Column], cells: Mapping[str, str]) -> str | None:
    """Return a formula that gives the same results in a spreadsheet, without "=", or None if an input has no cell.

    `cells` has the row's references by key, and under `PREVIOUS` the one above, unless the row is the first.
    A balance is repeated in an empty row, so that the next row can read it.
    """
    keys = list_input_keys(column)
    if not cells.keys() >= set(keys):
        return None

    previous = f"N({cells[PREVIOUS]})" if PREVIOUS in cells else "0"
    computed_keys = {other.key for other in columns if other.formula}
    parts = split_formula(column.formula)

    def spell_part(position: int) -> str:
        key = read_key(parts[position])
        if key in {"", PREVIOUS}:
            return previous if key else parts[position]

        # A spreadsheet cannot add the "" of a computed cell, and its MIN and MAX pass over an empty one.
        is_tested_for_empty = parts[position + 2 : position + 3] == [EMPTY_TEXT]
        is_listed = is_listed_argument(parts, position, position)
        needs_zero = find_enclosing_call(parts, position) != "SUM(" if is_listed else key in computed_keys
        return f"N({cells[key]})" if needs_zero and not is_tested_for_empty else cells[key]

    formula = "".join(map(spell_part, range(len(parts))))
    rounded = f"ROUND({formula},{get_decimal_places(column)})"
    empty = previous if is_running(column) else EMPTY_TEXT
    if _may_give_empty(parts):
        rounded = f'IF(({formula})="",{empty},{rounded})'
    if not keys:
        return rounded
    return f'IF({"&".join(cells[key] for key in keys)}&""="",{empty},{rounded})'


def _may_give_empty(parts: Sequence[str]) -> bool:
    return any(part == EMPTY_TEXT and before == "," for before, part in pairwise(parts))


def _unwrap_own_formula(formula: str, column: Column) -> str:
    """Return the formula that `build_excel_formula` has wrapped, or else the given one."""
    guard = _EMPTY_ROW_GUARD.fullmatch(formula)
    if guard is None:
        return formula

    places = get_decimal_places(column)
    rounding = re.fullmatch(rf'ROUND\((.+),{places}\)|IF\(\((.+)\)="",[^,]+,ROUND\(\2,{places}\)\)', guard["formula"])
    return rounding[1] or rounding[2] if rounding else guard["formula"]


def _read_excel_parts(formula: str, keys_by_cell: Mapping[str, str]) -> Iterator[str]:
    keys_by_area = {parse_cell_range(cell): key for cell, key in keys_by_cell.items()}
    for part in _EXCEL_PART.findall(formula):
        if _PLAIN_PART.fullmatch(part):
            yield part
            continue

        reference = part[2:-1] if part.startswith("N(") else part
        # A cell in a fixed row, such as a rate above the table, is not the row's own.
        is_relative = re.fullmatch(rf"{_CELL}(?::{_CELL})?", reference) and not re.search(r"\$[0-9]", reference)
        require(is_relative, part)
        area = parse_cell_range(reference)
        keys = [
            key
            for cell, key in sorted(keys_by_area.items())
            if area.top <= cell.top <= area.bottom and area.left <= cell.left <= area.right
        ]
        require(len(keys) == (area.bottom - area.top + 1) * (area.right - area.left + 1), part)
        yield from split_formula(",".join(map(build_reference, keys)))


def parse_excel_formula(
    text: str, column: Column, columns: Sequence[Column], keys_by_cell: Mapping[str, str]
) -> str | None:
    """Return the stored form of one cell's formula, or None if it is no row formula.

    `keys_by_cell` has the keys of the row's cells, and `PREVIOUS` for the cell above.
    """
    if len(text) > _LONGEST_EXCEL_FORMULA:
        return None

    formula = _unwrap_own_formula(text.removeprefix("="), column)
    with catch_refusal():
        return join_formula(list(_read_excel_parts(formula, keys_by_cell)), column, columns)
    return None
