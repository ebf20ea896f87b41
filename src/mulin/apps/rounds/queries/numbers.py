"""The numbers of tables: the results of their formulas, and the totals of their columns."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import cache, cached_property
from typing import NamedTuple

from django.db.models import Count, Q, QuerySet, Sum

from mulin.apps.rounds.models import Answer, Row, Table
from mulin.apps.rounds.queries.rows import COUNTED
from mulin.apps.rounds.rules.column_types import compute_number
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.formula_results import NO_RESULT, Result, compute_results, format_result
from mulin.apps.rounds.rules.formulas import list_input_keys


class Total(NamedTuple):
    """A sum in ten-thousandths, and how many filled cells it has `left_out` because they hold no number."""

    number: int = 0
    left_out: int = 0


def _load_values(tables: Sequence[Table], keys: Collection[str]) -> dict[int, dict[str, str]]:
    values = defaultdict[int, dict[str, str]](dict)
    answers = Answer.objects.filter(shown_in__table__in=tables, column__in=keys)
    for row_id, key, value in answers.values_list("shown_in", "column", "value").iterator():
        values[row_id][key] = value
    return values


def _order_values(table: Table, values: Mapping[int, dict[str, str]]) -> dict[int, dict[str, str]]:
    rows = Row.objects.filter(COUNTED, table=table, deleted_at=None, person__merged_into=None).order_by(*Row.ORDER)
    return {row_id: values.get(row_id, {}) for row_id in rows.values_list("pk", flat=True).iterator()}


def load_input_rows(table: Table, keys: Collection[str]) -> dict[int, dict[str, str]]:
    """Return some columns' stored values by row, in the order that 上一行 follows, whoever looks and however."""
    return _order_values(table, _load_values([table], keys))


def collect_input_keys(columns: Iterable[Column]) -> set[str]:
    """Return the keys of all that some columns' formulas read."""
    return {key for column in columns for key in list_input_keys(column)}


def add_up(results: Iterable[Result]) -> Total:
    """Return the total of some cells."""
    cells = list(results)
    return Total(sum(cell.summand for cell in cells), sum(cell.is_failed for cell in cells))


def _build_typed_result(number: int | None) -> Result:
    return Result(number, number or 0, is_failed=number is None)


def _sum_answers(rows: QuerySet[Row], keys: Collection[str]) -> dict[str, Total]:
    if not keys:
        return {}

    answers = Answer.objects.filter(shown_in__in=rows.order_by().values("pk"), column__in=keys)
    sums = answers.values_list("column").annotate(total=Sum("number"), left_out=Count("pk", filter=Q(number=None)))
    return {key: Total(int(total or 0), left_out) for key, total, left_out in sums}


def _load_typed_cells(rows: QuerySet[Row], keys: Collection[str]) -> dict[str, dict[int, Result]]:
    if not keys:
        return {}

    answers = Answer.objects.filter(shown_in__in=rows.order_by().values("pk"), column__in=keys)
    cells: dict[str, dict[int, Result]] = {key: {} for key in keys}
    build_result = cache(_build_typed_result)
    for row_id, key, number in answers.values_list("shown_in", "column", "number"):
        cells[key][row_id] = build_result(number)
    return cells


class TableNumbers:
    """The numbers of one table, or of joined ones. Formulas are computed once, when a result is first needed."""

    def __init__(self, tables: Iterable[Table]) -> None:
        self.tables = list(tables)
        self._input_keys = collect_input_keys(column for table in self.tables for column in table.columns)
        self._input_cells: dict[str, dict[int, Result]] = {}

    @cached_property
    def _inputs(self) -> dict[int, dict[str, str]]:
        return _load_values(self.tables, self._input_keys)

    @cached_property
    def _results(self) -> Mapping[str, dict[int, Result]]:
        results = defaultdict[str, dict[int, Result]](dict)
        for table in self.tables:
            if not any(column.formula for column in table.columns):
                continue

            rows = _order_values(table, self._inputs)
            for key, cells in compute_results(table.columns, list(rows.values())).items():
                results[key].update(zip(rows, cells, strict=True))
        return results

    def _is_at_hand(self, column: Column) -> bool:
        """Return whether a column's cells are computed, or are read for a formula anyway."""
        return bool(column.formula) or column.key in self._input_keys

    def _read_cells(self, column: Column) -> dict[int, Result]:
        key = column.key
        if column.formula:
            return self._results[key]

        if key not in self._input_cells:
            read = cache(lambda value: _build_typed_result(compute_number(column, value)))
            self._input_cells[key] = {row_id: read(row[key]) for row_id, row in self._inputs.items() if key in row}
        return self._input_cells[key]

    def get_value(self, row: Row, column: Column) -> str:
        """Return one computed cell as a typed one would be stored."""
        return format_result(column, self._results[column.key].get(row.pk, NO_RESULT))

    def map_values(self, column: Column) -> dict[int, str]:
        """Return all cells of a computed column by row."""
        cells = self._results[column.key]
        texts = {result: format_result(column, result) for result in set(cells.values())}
        return {row_id: texts[result] for row_id, result in cells.items()}

    def sum_rows(self, rows: QuerySet[Row], columns: Sequence[Column]) -> dict[str, Total]:
        """Return the totals of some rows by column."""
        totals = _sum_answers(rows, [column.key for column in columns if not self._is_at_hand(column)])
        if columns_at_hand := list(filter(self._is_at_hand, columns)):
            row_ids = list(rows.order_by().values_list("pk", flat=True))
            totals |= self.sum_groups(rows, columns_at_hand, {"": row_ids})[""]
        return {column.key: totals.get(column.key, Total()) for column in columns}

    def sum_groups(
        self, rows: QuerySet[Row], columns: Sequence[Column], groups: Mapping[str, Sequence[int]]
    ) -> dict[str, dict[str, Total]]:
        """Return the totals by group and column; `groups` has the keys of some of the `rows`."""
        cells = _load_typed_cells(rows, [column.key for column in columns if not self._is_at_hand(column)])
        cells |= {column.key: self._read_cells(column) for column in filter(self._is_at_hand, columns)}
        return {
            group: {column.key: add_up(filter(None, map(cells[column.key].get, row_ids))) for column in columns}
            for group, row_ids in groups.items()
        }
