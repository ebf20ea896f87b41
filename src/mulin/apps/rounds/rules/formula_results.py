"""Computing the cells of the columns that have a formula. Results are never stored, so none can go stale."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from decimal import ROUND_HALF_UP, Decimal
from functools import cache
from itertools import repeat
from typing import NamedTuple

from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.rounds.rules.column_types import (
    MONEY,
    NUMBER_LIMIT,
    NUMBER_SCALE,
    NUMBER_TYPES,
    compute_number,
    format_number,
)
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.formulas import (
    is_running,
    list_input_keys,
    order_formula_columns,
    parse_formula,
    translate_for_evaluator,
)
from mulin.apps.rounds.rules.row_reader import UNKNOWN, Input, RowReader
from mulin.core.refusals import Refusal, catch_refusal
from mulin.engines.workbook.formulas import NoResultError, compile_formula, drop_division_error

FAILED = gettext_noop("算不出")
_ZERO = Decimal(0)
_SCALE = Decimal(NUMBER_SCALE)


class Result(NamedTuple):
    """A computed cell in ten-thousandths. Its `summand` in a total is its number, or for a balance the row's change."""

    number: int | None = None
    summand: int = 0
    is_failed: bool = False


NO_RESULT = Result()
_FAILURE = Result(is_failed=True)


def get_decimal_places(column: Column) -> int:
    """Return to how many places each of a column's results is rounded."""
    return 2 if column.kind == MONEY else 4


def format_result(column: Column, result: Result) -> str:
    """Return a computed cell as a typed one would be stored."""
    if result.number is None:
        return FAILED if result.is_failed else ""
    return format_number(column, result.number)


def _read_typed_input(column: Column, value: str) -> Input:
    if not value:
        return None
    if column.kind not in NUMBER_TYPES:
        return value if value in column.options else UNKNOWN
    return UNKNOWN if compute_number(column, value) is None else Decimal(value)


def _read_typed_inputs(column: Column, rows: Sequence[Mapping[str, str]]) -> list[Input]:
    values = [row.get(column.key, "") for row in rows]
    inputs = {value: _read_typed_input(column, value) for value in set(values)}
    return [inputs[value] for value in values]


def _evaluate_rows(column: Column, input_rows: Iterable[tuple[Input, ...]]) -> Iterator[Input]:
    """Yield a formula's rounded value in each row; a balance passes over empty rows, but not over a failure."""
    reader = RowReader()
    evaluate = compile_formula(translate_for_evaluator(column), 1, reader)
    step = Decimal(1).scaleb(-get_decimal_places(column))
    limit = NUMBER_LIMIT - step

    def evaluate_row(inputs: tuple[Input, ...], previous: Input = None) -> Input:
        if inputs and inputs[0] is None and all(value is None for value in inputs):
            return None

        reader.inputs = (*inputs, previous)
        try:
            value = evaluate(0)
        except NoResultError:
            return UNKNOWN
        if isinstance(value, Decimal):
            return drop_division_error(value).quantize(step, ROUND_HALF_UP) if abs(value) < limit else UNKNOWN
        return None if value == "" else UNKNOWN

    if not is_running(column):  # many rows have the same days and rate
        yield from map(cache(evaluate_row), input_rows)
        return

    balance: Input = _ZERO
    for row_inputs in input_rows:
        result = evaluate_row(row_inputs, balance)
        balance = balance if result is None else result
        yield result


def _build_results(column: Column, values: Iterable[Input]) -> Iterator[Result]:
    sums_changes = is_running(column)
    build_result = Result if sums_changes else cache(Result)  # but for a balance, many rows have the same result
    previous_number = 0
    for value in values:
        if not isinstance(value, Decimal):
            yield NO_RESULT if value is None else _FAILURE
            continue

        number = int(value * _SCALE)
        yield build_result(number, number - previous_number if sums_changes else number)
        previous_number = number


def compute_results(columns: Sequence[Column], rows: Sequence[Mapping[str, str]]) -> dict[str, list[Result]]:
    """Return the cells of each column with a formula. `rows` has the stored values by key, in the table's order."""
    columns_by_key = {column.key: column for column in columns}
    values: dict[str, list[Input]] = {}
    results = {}
    for column in order_formula_columns(columns):
        keys = list_input_keys(column)
        for key in set(keys) - values.keys():
            source = columns_by_key.get(key)
            values[key] = _read_typed_inputs(source, rows) if source else [UNKNOWN] * len(rows)

        input_rows = zip(*(values[key] for key in keys), strict=True) if keys else repeat((), len(rows))
        values[column.key] = list(_evaluate_rows(column, input_rows))
        results[column.key] = list(_build_results(column, values[column.key]))
    return results


def compute_typed_formula(column: Column, typed: str) -> int:
    """Return the number that a sum typed into one cell gives, such as =200*2, or raise `Refusal`."""
    with catch_refusal():
        computed = replace(column, formula=parse_formula(typed, column, []))
        [result] = compute_results([computed], [{}])[column.key]
        if result.number is not None and not is_running(computed):
            return result.number
    raise Refusal(_("算不出。单元格中只能计算数字，如 =200*2；要用其他列计算，请在“编辑此列”中设置公式。"))
