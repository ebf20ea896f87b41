"""Each table (登记表) as one sheet, with the rows and columns that staff know."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import date, datetime
from decimal import Decimal

from mulin.apps.rounds.models import Answer, Row, Table
from mulin.apps.rounds.queries.departures import load_row_people
from mulin.apps.rounds.queries.numbers import TableNumbers
from mulin.apps.rounds.queries.roll_values import RollValues, load_roll_values
from mulin.apps.rounds.queries.rows import RELATED
from mulin.apps.rounds.rules.column_types import DATE, compute_number
from mulin.apps.rounds.rules.columns import DECLINED, Column
from mulin.portal.full_export.selection import CommunityRows

_UNFIT_FOR_FILE_NAME = re.compile(r'[\x00-\x1f\\/:*?"<>|]')


def format_photo_name(photo_id: int) -> str:
    """Return the name of a cell's photo in the ZIP."""
    return f"附件/登记表/{photo_id}.jpg"


def _read_cell(row: Row, column: Column, answer: Answer | None, roll: RollValues, numbers: TableNumbers) -> object:
    if photo := getattr(answer, "photo", None):
        return format_photo_name(photo.pk)

    value = numbers.get_value(row, column) if column.formula else roll.get_cell_value(row, column, answer)
    if value == DECLINED:  # as in the table's own export
        return None

    number = compute_number(column, value)
    if number is None:
        return roll.describe(column, value)
    return date.fromordinal(number) if column.kind == DATE else Decimal(value)


class TableSheet:
    """A reader of one table, with its hidden columns and the rows that have left it."""

    def __init__(self, table: Table, rows: CommunityRows, now: datetime) -> None:
        self._table = table
        self._viewer = rows.viewer
        self._now = now
        self._numbers = TableNumbers([table])

        # The row number keeps tables of one title apart.
        self.name = f"登记表/{table.pk} {_UNFIT_FOR_FILE_NAME.sub('_', table.title)}"
        about_target = () if table.target == Table.Target.FREE else ("姓名", "门牌", "结果", "名单变动")
        self.headings = ["行号", *about_target, *(column.label for column in table.columns)]

    def read_rows(self, pks: Sequence[int]) -> list[list[object]]:
        """Return the cells of some rows; the export as a whole is logged."""
        rows = list(Row.objects.filter(pk__in=pks).select_related(*RELATED).order_by("pk"))
        roll = load_roll_values(rows, self._viewer, self._now, log=False)
        shown_answers = Answer.objects.filter(shown_in__in=pks).select_related("photo").defer("photo__content")
        answers = {(answer.shown_in_id, answer.column): answer for answer in shown_answers}
        row_people = load_row_people(rows)

        lines = []
        for row in rows:
            line: list[object] = [row.pk]
            if not row.is_free:
                people, departure = row_people[row.pk]
                names = "、".join(person.name for person in people) or row.typed_name
                door = row.typed_door if row.is_unmatched else row.home.exported_address
                line += [names, door, row.get_turn_outcome_display(), departure or row.get_change_display()]

            for column in self._table.columns:
                line.append(_read_cell(row, column, answers.get((row.pk, column.key)), roll, self._numbers))
            lines.append(line)
        return lines
