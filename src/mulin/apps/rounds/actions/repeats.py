"""Carrying a table's repeating hand-outs (分派) into its next period."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from mulin.apps.rounds.actions.hand_outs import end_hand_out
from mulin.apps.rounds.models import HandOut, Row, Table
from mulin.apps.rounds.queries.periods import Repeat
from mulin.apps.rounds.rules.repeats import count_months_to_next, shift_deadline
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records.locking import bulk_save_locked_rows

_KEPT_FIELDS = ("way", "handler", "asked_keys", "checks_safety", "takes_newcomers", "made_by")


def repeat_hand_outs(repeat: Repeat, period: Table, new_rows: Mapping[int, Row], by: Viewer, now: datetime) -> None:
    """Hand a new period's rows out as the former ones were, and end all hand-outs of the former period.

    `new_rows` are given by the primary keys of the former rows.
    """
    shift = count_months_to_next(repeat.due_on, repeat.months, to_local_date(now))
    successors: dict[int | None, HandOut] = {}
    for hand_out in repeat.hand_outs:
        successors[hand_out.pk] = period.hand_outs.create(
            **{field: getattr(hand_out, field) for field in _KEPT_FIELDS},
            due_on=shift_deadline(hand_out.due_on or repeat.due_on, shift),
            repeat_months=repeat.months,
            made_at=now,
        )

    # A row that was chased in a hand-out of its own returns to the one that repeats.
    of_whole_table = next((each for each in reversed(successors.values()) if each.takes_newcomers), None)
    for row_id, present_id, former_id in repeat.table.rows.values_list("pk", "hand_out", "former_hand_out"):
        if row_id in new_rows:
            new_rows[row_id].hand_out = successors.get(present_id) or successors.get(former_id) or of_whole_table
    bulk_save_locked_rows(list(new_rows.values()), ["hand_out"])

    for hand_out in repeat.table.running_hand_outs:
        end_hand_out(hand_out=hand_out, by=by, now=now)
