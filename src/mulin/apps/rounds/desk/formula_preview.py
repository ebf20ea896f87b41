"""What a formula would give, shown beside the column's form before it is saved."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from mulin.apps.rounds.desk.totals import describe_left_out, format_total
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries.numbers import add_up, collect_input_keys, load_input_rows
from mulin.apps.rounds.rules.column_types import MONEY, compute_number
from mulin.apps.rounds.rules.columns import Column, translate_wording
from mulin.apps.rounds.rules.formula_results import compute_results, format_result
from mulin.apps.rounds.rules.formulas import is_running, list_input_keys
from mulin.core.workbench.columns import format_amount_cell

SHOWN_ROWS = 5
_MOST_SHOWN_INPUTS = 3
_MOST_MISMATCHES = 3


class Mismatch(NamedTuple):
    """A row, counted from 1, in which she had typed something else than the formula gives."""

    number: int
    typed: str
    computed: str


@dataclass(frozen=True)
class FormulaPreview:
    """The first rows with their inputs, and the whole table's total and mismatches."""

    headings: Sequence[str]
    lines: Sequence[Sequence[str]]
    row_count: int
    total: str
    left_out: str
    is_running: bool
    has_typed_cells: bool
    mismatches: Sequence[Mismatch]

    @property
    def first_mismatches(self) -> Sequence[Mismatch]:
        """The mismatches that are named."""
        return self.mismatches[:_MOST_MISMATCHES]


def _describe_value(column: Column, value: str) -> str:
    text = translate_wording(value)
    return format_amount_cell(text) if column.kind == MONEY else text


def build_formula_preview(table: Table, column: Column) -> FormulaPreview:
    """Compute a table as if it had this column already."""
    others = {other.key: other for other in table.columns if other.key != column.key}
    columns = [*others.values(), column]
    rows = list(load_input_rows(table, {column.key, *collect_input_keys(columns)}).values())
    results = compute_results(columns, rows)

    def read_cell(shown_column: Column, position: int) -> str:
        if shown_column.formula:
            return _describe_value(shown_column, format_result(shown_column, results[shown_column.key][position]))
        return _describe_value(shown_column, rows[position].get(shown_column.key, ""))

    mismatches = [
        Mismatch(position + 1, _describe_value(column, row[column.key]), read_cell(column, position))
        for position, (row, result) in enumerate(zip(rows, results[column.key], strict=True))
        if column.key in row and compute_number(column, row[column.key]) != (result.number or 0)
    ]
    shown_columns = [*(others[key] for key in list_input_keys(column)[:_MOST_SHOWN_INPUTS]), column]
    total = add_up(results[column.key])
    return FormulaPreview(
        headings=[shown_column.title for shown_column in shown_columns],
        lines=[[read_cell(shown, position) for shown in shown_columns] for position in range(len(rows))[:SHOWN_ROWS]],
        row_count=len(rows),
        total=format_total(column, total),
        left_out=describe_left_out(total),
        is_running=is_running(column),
        has_typed_cells=any(column.key in row for row in rows),
        mismatches=mismatches,
    )
