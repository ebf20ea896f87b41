"""How the cells that are edited on a table's page are read and written, many at once."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import product

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.cell_undo import NEW_ROW, CellSnapshot, EditedCell, restore_cells, take_cell_snapshots
from mulin.apps.rounds.actions.cells import BlockRefusal, TypedCell, set_answers
from mulin.apps.rounds.actions.row_editing import add_free_rows
from mulin.apps.rounds.desk.table_query import TableQuery
from mulin.apps.rounds.models import Answer, Row
from mulin.apps.rounds.queries.roll_values import load_roll_values
from mulin.apps.rounds.queries.rows import RELATED
from mulin.core.people.facts.dwellings import DOOR_USE
from mulin.core.refusals import Refusal
from mulin.core.workbench.columns import CellOrder


class TableCellStore:
    """The `CellStore` of a table for one request."""

    def __init__(self, table_query: TableQuery) -> None:
        self.table_query = table_query
        self.columns = {column.key: column for column in table_query.columns}
        self.added_rows: set[Row] = set()

    def add_rows(self, count: int) -> list[Row]:
        """Add free rows for a pasted block."""
        rows = add_free_rows(table=self.table_query.table, count=count, by=self.table_query.viewer)
        self.added_rows.update(rows)
        return rows

    def can_group(self, order: CellOrder) -> bool:
        """Keep apart a flat's use, which its residents share, and undos in the roll, each of which may be refused."""
        fact = self.columns[order.column].fact
        return not fact or (fact != DOOR_USE.key and order.snapshots is None)

    def read_values(self, cells: Sequence[tuple[Row, str]]) -> list[str]:
        """Return the stored values of cells, each named by its row and its column's key."""
        rows, keys = map(set, zip(*cells, strict=True))
        answers = Answer.objects.filter(shown_in__in=rows, column__in=keys).only("shown_in", "column", "value")
        answer_by_cell = {(answer.shown_in_id, answer.column): answer for answer in answers}
        values = {cell: answer.value for cell, answer in answer_by_cell.items()}

        table_query = self.table_query
        if fact_columns := [self.columns[key] for key in keys if self.columns[key].fact in table_query.facts]:
            fresh_rows = list(Row.objects.filter(pk__in=[row.pk for row in rows]).select_related(*RELATED))
            roll = load_roll_values(fresh_rows, table_query.viewer, table_query.now, log=False, columns=fact_columns)
            for row, column in product(fresh_rows, fact_columns):
                cell = (row.pk, column.key)
                values[cell] = roll.get_cell_value(row, column, answer_by_cell.get(cell))
        return [values.get((row.pk, key), "") for row, key in cells]

    def read(self, orders: Sequence[CellOrder]) -> list[tuple[str, CellSnapshot]]:
        """Return each cell's value and snapshot."""
        snapshots = take_cell_snapshots([(order.subject, self.columns[order.column]) for order in orders])
        for order, snapshot in zip(orders, snapshots, strict=True):
            if order.subject in self.added_rows:
                snapshot[NEW_ROW] = []

        values = self.read_values([(order.subject, order.column) for order in orders])
        return list(zip(values, snapshots, strict=True))

    def write(self, orders: Sequence[CellOrder]) -> list[str | Refusal]:
        """Store new values, or else undo edits; return each cell's remark or refusal."""
        table_query = self.table_query
        edited_cells = [
            EditedCell(order.subject, self.columns[order.column], *order.snapshots)
            for order in orders
            if order.snapshots
        ]
        if edited_cells:
            return restore_cells(cells=edited_cells, by=table_query.viewer, now=table_query.now)

        cells = [TypedCell(order.subject, self.columns[order.column], AnswerInput(order.value)) for order in orders]
        try:
            remarks = set_answers(cells=cells, day=table_query.paper_day, by=table_query.viewer, now=table_query.now)
        except BlockRefusal as refusal:
            return [refusal.refusals.get(position, "") for position in range(len(cells))]
        return ["".join(cell_remarks) for cell_remarks in remarks]
