"""Each table (登记表) as one sheet, with the rows and columns that staff know."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import date, datetime
from decimal import Decimal

from mulin.apps.rounds.models import Answer, Round, Stop
from mulin.apps.rounds.queries.departures import load_row_people
from mulin.apps.rounds.queries.roll_values import RollValues, load_roll_values
from mulin.apps.rounds.queries.stops import RELATED
from mulin.apps.rounds.rules.column_types import DATE, compute_number
from mulin.apps.rounds.rules.questions import DECLINED, RoundQuestion
from mulin.portal.full_export.selection import CommunityRows

_UNFIT_FOR_FILE_NAME = re.compile(r'[\x00-\x1f\\/:*?"<>|]')


def format_photo_name(photo_id: int) -> str:
    """Return the name of a cell's photo in the ZIP."""
    return f"附件/登记表/{photo_id}.jpg"


def _read_cell(stop: Stop, question: RoundQuestion, answer: Answer | None, roll: RollValues) -> object:
    if photo := getattr(answer, "photo", None):
        return format_photo_name(photo.pk)

    value = roll.get_cell_value(stop, question, answer)
    if value == DECLINED:  # as in the table's own export
        return None

    number = compute_number(question, value)
    if number is None:
        return roll.describe(question, value)
    return date.fromordinal(number) if question.kind == DATE else Decimal(value)


class TableSheet:
    """A reader of one table, with its hidden columns and the rows that have left it."""

    def __init__(self, table: Round, rows: CommunityRows, now: datetime) -> None:
        self._table = table
        self._viewer = rows.viewer
        self._now = now

        # The row number keeps tables of one title apart.
        self.name = f"登记表/{table.pk} {_UNFIT_FOR_FILE_NAME.sub('_', table.title)}"
        about_target = () if table.target == Round.Target.FREE else ("姓名", "门牌", "结果", "名单变动")
        self.headings = ["行号", *about_target, *(question.label for question in table.questions)]

    def read_rows(self, pks: Sequence[int]) -> list[list[object]]:
        """Return the cells of some rows; the export as a whole is logged."""
        stops = list(Stop.objects.filter(pk__in=pks).select_related(*RELATED).order_by("pk"))
        roll = load_roll_values(stops, self._viewer, self._now, log=False)
        shown_answers = Answer.objects.filter(shown_in__in=pks).select_related("photo").defer("photo__content")
        answers = {(answer.shown_in_id, answer.question): answer for answer in shown_answers}
        row_people = load_row_people(stops)

        rows = []
        for stop in stops:
            row: list[object] = [stop.pk]
            if not stop.is_free:
                people, departure = row_people[stop.pk]
                names = "、".join(person.name for person in people) or stop.typed_name
                door = stop.typed_door if stop.is_unmatched else stop.home.exported_address
                row += [names, door, stop.get_outcome_display(), departure or stop.get_change_display()]

            for question in self._table.questions:
                row.append(_read_cell(stop, question, answers.get((stop.pk, question.key)), roll))
            rows.append(row)
        return rows
