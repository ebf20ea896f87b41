"""Letting a date column remind (到期提醒)."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.hand_outs import validate_handler
from mulin.apps.rounds.actions.locks import lock_running_table
from mulin.apps.rounds.models import Reminder, Table
from mulin.apps.rounds.queries.column_use import find_column
from mulin.apps.rounds.rules.column_types import DATE
from mulin.apps.rounds.rules.columns import Column
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal


@dataclass(frozen=True)
class ReminderTerms:
    """When a reminder begins, whose it is and when it stops, as `Reminder` has them."""

    days_before: int
    handler: str = ""
    done_column: str = ""
    done_value: str = ""


def set_reminder(*, table: Table, key: str, terms: ReminderTerms | None, by: Viewer, now: datetime) -> None:
    """Let a date column remind, or without `terms` stop it."""
    with transaction.atomic():
        locked_table = lock_running_table(table, by)
        stored_reminders = locked_table.reminders.filter(column=key)
        if terms is None:
            stored_reminders.delete()
            return

        column = find_column(locked_table, key)
        if column is None or column.kind != DATE or column.fact:
            raise Refusal(_("只有日期列可以设置到期提醒。"))
        if not stored_reminders.filter(handler=terms.handler).exists():
            validate_handler(terms.handler, locked_table.place_path, by, to_local_date(now))
        locked_table.reminders.update_or_create(column=key, defaults={"label": column.label, **asdict(terms)})


def follow_changed_column(table: Table, column: Column, moves: Mapping[str, str]) -> None:
    """Keep a locked table's reminders true to a column's new name, type and options."""
    reminders = Reminder.objects.filter(table=table)
    if column.kind == DATE and not column.fact:
        reminders.filter(column=column.key).update(label=column.label)
    else:
        reminders.filter(column=column.key).delete()

    for reminder in reminders.filter(done_column=column.key).exclude(done_value=""):
        done_value = moves.get(reminder.done_value, reminder.done_value)
        # Without its option the reminder goes on, since any other might mean that the row still waits.
        reminder.done_column = column.key if done_value else ""
        reminder.done_value = done_value
        reminder.save(update_fields=["done_column", "done_value"])
