"""Carrying a file's formulas over: a column gets one only if it gives the file's value in every row."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.apps.rounds.rules.cell_extras import is_uncomputed
from mulin.apps.rounds.rules.column_types import NUMBER_TYPES
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.excel_formulas import parse_excel_formula
from mulin.apps.rounds.rules.formula_results import FAILED, compute_results, format_result
from mulin.apps.rounds.rules.formulas import FUNCTIONS, PREVIOUS, order_formula_columns
from mulin.apps.rounds.rules.imported_cells import read_column
from mulin.core.refusals import catch_refusal
from mulin.core.spreadsheet import SheetCell
from mulin.engines.workbook.references import copy_formula, format_cell_reference, parse_column_letters

_MODEL_ROW = 100_000  # formulas are compared as if they all stood in this row
_LONGEST_READ = 2000
_MOST_FORMS_TRIED = 3
_FUNCTION = re.compile(r"([A-Z][A-Z0-9]*)\(")
_OWN_ROW_RANGE = re.compile(rf"\b([A-Z]{{1,2}}){_MODEL_ROW}(?::\$?([A-Z]{{1,2}}){_MODEL_ROW})?")
_MERE_SUM = re.compile(r"[-+*/%()\d. ]+")  # such as 200*2, whose result cannot go stale


class SourceColumn(NamedTuple):
    """A column to be, with its index in the sheet, its cells as the file has them, and the values to keep."""

    column: Column
    place: int
    cells: Sequence[SheetCell]
    values: Sequence[str]


@dataclass
class FormulaReading:
    """What becomes of the formulas in one column of a file.

    `formula` is the row formula that they mean, or else `obstacle` says why there is none. `differences` are the
    positions of the rows in which its `results` are not the file's values.
    """

    formula: str = ""
    obstacle: str = ""
    results: list[str] = field(default_factory=list)
    differences: list[int] = field(default_factory=list)
    is_carried: bool = False


def has_formulas(cells: Sequence[SheetCell]) -> bool:
    """Return whether any cell was computed from something else."""
    return any(cell.extras.formula and not _MERE_SUM.fullmatch(cell.extras.formula) for cell in cells)


def _list_common_forms(cells: Sequence[SheetCell]) -> list[tuple[str, int]]:
    """Return the commonest formulas, moved to one row, each with the number of the column in which it stood."""
    forms = Counter(
        (copy_formula(cell.extras.formula[:_LONGEST_READ], _MODEL_ROW - cell.extras.row), cell.extras.column)
        for cell in reversed(cells)  # a balance's first row has a form of its own, and must lose a tie
        if has_formulas([cell])
    )
    return [form for form, _count in forms.most_common(_MOST_FORMS_TRIED)]


def list_input_offsets(cells: Sequence[SheetCell]) -> set[int]:
    """Return how many columns to the right of its own stand those that a column's formulas read."""
    offsets: set[int] = set()
    for text, number in _list_common_forms(cells):
        for first, last in _OWN_ROW_RANGE.findall(text):
            offsets.update(
                range(parse_column_letters(first) - number, parse_column_letters(last or first) - number + 1)
            )
    return offsets


def _name_obstacle(text: str, column: Column) -> str:
    foreign_functions = [name for name in _FUNCTION.findall(text) if name not in {*FUNCTIONS, "N"}]
    if "!" in text:
        return _("它要查另一张工作表。")
    if foreign_functions:
        return _("登记表没有 %(name)s 函数。") % {"name": foreign_functions[0]}
    if column.kind not in NUMBER_TYPES:
        return _("只有数字和金额列可以用公式。")
    return _("它用到了其他行，或未作为数字导入的列。")


def _parse_formulas(source: SourceColumn, sources: Sequence[SourceColumn]) -> FormulaReading:
    columns = [other.column for other in sources]
    forms = _list_common_forms(source.cells)
    for text, number in forms if source.column.kind in NUMBER_TYPES else ():
        keys_by_number = {number + other.place - source.place: other.column.key for other in sources}
        keys_by_cell = {format_cell_reference(_MODEL_ROW, at): key for at, key in keys_by_number.items() if at > 0}
        keys_by_cell[format_cell_reference(_MODEL_ROW - 1, number)] = PREVIOUS
        if formula := parse_excel_formula(text, source.column, columns, keys_by_cell):
            return FormulaReading(formula)
    return FormulaReading(obstacle=_name_obstacle(forms[0][0], source.column))


def _agrees(result: str, written_value: str, cell: SheetCell) -> bool:
    if result == written_value or is_uncomputed(cell):
        return True
    if not cell.extras.formula:
        return False

    # Below the last entry, a formula that was filled down shows a nought, the last balance or an error.
    return not result or (result == FAILED and bool(cell.fault))


def _compare_results(
    reading: FormulaReading, source: SourceColumn, columns: Sequence[Column], rows: Sequence[Mapping[str, str]]
) -> None:
    computed = replace(source.column, formula=reading.formula)
    others = [column for column in columns if column.key != computed.key]
    reading.results = [
        format_result(computed, result) for result in compute_results([computed, *others], rows)[computed.key]
    ]

    written_values = read_column(source.column, source.cells, range(len(rows))).values
    triples = enumerate(zip(reading.results, written_values, source.cells, strict=True))
    reading.differences = [position for position, triple in triples if not _agrees(*triple)]


def read_formulas(sources: Sequence[SourceColumn], imposed_keys: Collection[str]) -> dict[str, FormulaReading]:
    """Return what becomes of each column that has formulas, by key; an imposed one is carried whatever it changes."""
    sources_by_key = {source.column.key: source for source in sources}
    readings = {
        key: _parse_formulas(source, sources) for key, source in sources_by_key.items() if has_formulas(source.cells)
    }
    if not readings:
        return {}

    columns = [source.column for source in sources]
    rows = [
        dict(zip(sources_by_key, values, strict=True))
        for values in zip(*(source.values for source in sources), strict=True)
    ]
    with catch_refusal():
        computed_columns = [
            replace(sources_by_key[key].column, formula=reading.formula) for key, reading in readings.items()
        ]
        for column in order_formula_columns(computed_columns):
            reading = readings[column.key]
            _compare_results(reading, sources_by_key[column.key], columns, rows)
            reading.is_carried = not reading.differences or column.key in imposed_keys
            if reading.is_carried:  # the formulas that follow read its results
                for row, result in zip(rows, reading.results, strict=True):
                    row[column.key] = result
        return readings
    return {key: FormulaReading(obstacle=_("几列的公式互相引用。")) for key in readings}
