"""How the cells that are edited on a table's page are read and written, many at once."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import product

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.cell_undo import NEW_ROW, CellSnapshot, EditedCell, restore_cells, take_cell_snapshots
from mulin.apps.rounds.actions.cells import BlockRefusal, TypedCell, set_answers
from mulin.apps.rounds.actions.row_editing import add_free_rows
from mulin.apps.rounds.desk.table_query import TableQuery
from mulin.apps.rounds.models import Answer, Stop
from mulin.apps.rounds.queries.roll_values import load_roll_values
from mulin.apps.rounds.queries.stops import RELATED
from mulin.core.people.facts.dwellings import DOOR_USE
from mulin.core.refusals import Refusal
from mulin.core.workbench.columns import CellOrder


class TableCellStore:
    """The `CellStore` of a table for one request."""

    def __init__(self, table: TableQuery) -> None:
        self.table = table
        self.questions = {question.key: question for question in table.questions}
        self.added_stops: set[Stop] = set()

    def add_rows(self, count: int) -> list[Stop]:
        """Add free rows for a pasted block."""
        stops = add_free_rows(round_=self.table.round, count=count, by=self.table.viewer)
        self.added_stops.update(stops)
        return stops

    def can_group(self, order: CellOrder) -> bool:
        """Keep apart a flat's use, which its residents share, and undos in the roll, each of which may be refused."""
        fact = self.questions[order.column].fact
        return not fact or (fact != DOOR_USE.key and order.snapshots is None)

    def read_values(self, cells: Sequence[tuple[Stop, str]]) -> list[str]:
        """Return the stored values of cells, each named by its row and its column's key."""
        stops, keys = map(set, zip(*cells, strict=True))
        answers = Answer.objects.filter(shown_in__in=stops, question__in=keys).only("shown_in", "question", "value")
        answer_by_cell = {(answer.shown_in_id, answer.question): answer for answer in answers}
        values = {cell: answer.value for cell, answer in answer_by_cell.items()}

        table = self.table
        if fact_questions := [self.questions[key] for key in keys if self.questions[key].fact in table.facts]:
            fresh_stops = list(Stop.objects.filter(pk__in=[stop.pk for stop in stops]).select_related(*RELATED))
            roll = load_roll_values(fresh_stops, table.viewer, table.now, log=False, questions=fact_questions)
            for stop, question in product(fresh_stops, fact_questions):
                cell = (stop.pk, question.key)
                values[cell] = roll.get_cell_value(stop, question, answer_by_cell.get(cell))
        return [values.get((stop.pk, key), "") for stop, key in cells]

    def read(self, orders: Sequence[CellOrder]) -> list[tuple[str, CellSnapshot]]:
        """Return each cell's value and snapshot."""
        snapshots = take_cell_snapshots([(order.subject, self.questions[order.column]) for order in orders])
        for order, snapshot in zip(orders, snapshots, strict=True):
            if order.subject in self.added_stops:
                snapshot[NEW_ROW] = []

        values = self.read_values([(order.subject, order.column) for order in orders])
        return list(zip(values, snapshots, strict=True))

    def write(self, orders: Sequence[CellOrder]) -> list[str | Refusal]:
        """Store new values, or else undo edits; return each cell's remark or refusal."""
        table = self.table
        edited_cells = [
            EditedCell(order.subject, self.questions[order.column], *order.snapshots)
            for order in orders
            if order.snapshots
        ]
        if edited_cells:
            return restore_cells(cells=edited_cells, by=table.viewer, now=table.now)

        cells = [TypedCell(order.subject, self.questions[order.column], AnswerInput(order.value)) for order in orders]
        try:
            remarks = set_answers(cells=cells, day=table.paper_day, by=table.viewer, now=table.now)
        except BlockRefusal as refusal:
            return [refusal.refusals.get(position, "") for position in range(len(cells))]
        return ["".join(cell_remarks) for cell_remarks in remarks]
