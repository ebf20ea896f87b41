"""The periods (期) of a table, and the rows that go on into the next."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date

from django.db.models import Exists, OuterRef, QuerySet

from mulin.apps.rounds.models import HandOut, Row, Table
from mulin.apps.rounds.queries.rows import STILL_HERE
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.repeats import compute_opening_day


def select_latest_periods(tables: QuerySet[Table]) -> QuerySet[Table]:
    """Return these tables without those that a later period follows."""
    later_periods = Table.objects.filter(period_key=OuterRef("period_key"), pk__gt=OuterRef("pk"))
    return tables.filter(~Exists(later_periods))


def select_periods(table: Table) -> QuerySet[Table]:
    """Return all periods of a table, the earliest first; one that has none is its only period."""
    if table.period_key is None:
        return Table.objects.filter(pk=table.pk)
    return Table.objects.filter(period_key=table.period_key).order_by("pk")


def select_kept_rows(table: Table) -> QuerySet[Row]:
    """Return the rows that the next period gets: all but the deleted, and those of the dead and the moved."""
    return Row.objects.filter(STILL_HERE, table=table, deleted_at=None, person__merged_into=None)


@dataclass(frozen=True)
class Repeat:
    """The running hand-outs of a table that repeat. They share their periods, whose length the latest one sets."""

    table: Table
    hand_outs: list[HandOut]
    months: int
    due_on: date

    @property
    def opens_on(self) -> date:
        """The day on which the next period is opened."""
        return compute_opening_day(self.due_on, self.months)

    @property
    def asked_columns(self) -> list[Column]:
        """The columns that are asked anew in each period, in the order of asking."""
        columns = (column for hand_out in self.hand_outs for column in hand_out.pick_columns(self.table.columns))
        return list(dict.fromkeys(columns))


def find_repeat(table: Table) -> Repeat | None:
    """Return how a table repeats, if it does."""
    hand_outs = [] if table.closed_at else [hand_out for hand_out in table.running_hand_outs if hand_out.repeat_months]
    due_days = [hand_out.due_on for hand_out in hand_outs if hand_out.due_on]
    return Repeat(table, hand_outs, hand_outs[-1].repeat_months, max(due_days)) if due_days else None
