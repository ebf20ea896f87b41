"""What can be asked when rows are handed out, how far hand-outs have come, and which tables have outlived theirs."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from django.db.models import Count, Exists, OuterRef, Q, QuerySet

from mulin.apps.rounds.models import HandOut, Row
from mulin.apps.rounds.queries.roll_values import get_asked_facts
from mulin.apps.rounds.queries.rows import DONE, HANDED_OUT, PENDING
from mulin.apps.rounds.rules.columns import Column
from mulin.core.people.changes.fact_editing import is_editable_fact


class Progress(NamedTuple):
    """How many handed-out rows are done, and how many are left."""

    done: int = 0
    left: int = 0

    @property
    def total(self) -> int:
        """All of them."""
        return self.done + self.left

    @property
    def percent(self) -> int:
        """The share that is done, rounded down."""
        return 100 * self.done // max(self.total, 1)


def count_progress(rows: QuerySet[Row], field_name: str) -> dict[int, Progress]:
    """Count the handed-out ones among rows of `select_rows`, by their "table" or by their "hand_out"."""
    groups = rows.filter(HANDED_OUT).order_by().values_list(field_name)
    counts = groups.annotate(done=Count("pk", filter=DONE), left=Count("pk", filter=PENDING))
    return {key: Progress(done, left) for key, done, left in counts}


def list_askable_columns(columns: Sequence[Column]) -> list[Column]:
    """Return the columns that somebody can fill in."""
    computed_keys = {key for key, fact in get_asked_facts(columns).items() if not is_editable_fact(fact)}
    return [column for column in columns if column.fact not in computed_keys and not column.formula]


def build_unexpired_filter(today: date) -> Q:
    """Return a `Q` that leaves out the tables which were started for hand-outs whose deadlines have all passed."""
    hand_outs = HandOut.objects.filter(table=OuterRef("pk"))
    has_time_left = Exists(hand_outs.filter(Q(due_on=None) | Q(due_on__gte=today)))
    return Q(review_due_on__isnull=False) | ~Exists(hand_outs) | has_time_left
