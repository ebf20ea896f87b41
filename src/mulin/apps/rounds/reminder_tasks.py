"""The task of a date column that reminds (到期提醒): one for the whole column, due on its earliest day."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime
from uuid import UUID

from django.db.models import Count, Exists, QuerySet, Subquery, TextField, Value
from django.db.models.functions import Cast, Coalesce, Concat
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.rounds.models import TABLE_PERMISSION, Answer, Reminder, Table
from mulin.apps.rounds.queries.due_cells import describe_due_counts, select_outer_due_cells
from mulin.apps.rounds.queries.periods import select_latest_periods
from mulin.apps.rounds.rules.columns import translate_wording
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks

DUE = "due"  # the parameter of a table's address that keeps the due rows of a column


def _count_as_text(cells: QuerySet[Answer]) -> Cast:
    counts = cells.order_by().values("column").annotate(cell_count=Count("pk")).values("cell_count")
    return Cast(Coalesce(Subquery(counts), 0), TextField())


def _select_due_reminders(viewer: Viewer, now: datetime) -> QuerySet[Reminder]:
    today = to_local_date(now)
    tables = gate.filter_visible(select_latest_periods(Table.objects.filter(closed_at=None)), viewer, "list")
    cells = select_outer_due_cells(today)
    past_count = _count_as_text(cells.filter(number__lt=today.toordinal()))
    near_count = _count_as_text(cells.filter(number__gte=today.toordinal()))

    return Reminder.objects.filter(Exists(cells), table__in=tables).alias(
        first_day=Subquery(cells.order_by("number").values("value")[:1]),
        counts_and_label=Concat(past_count, Value(" "), near_count, Value(" "), "label", output_field=TextField()),
    )


def _word_counts(task: tasks.Task, _today: date) -> tasks.Task:
    past_count, near_count, label = task.text.split(" ", 2)
    return replace(task, text=describe_due_counts(translate_wording(label), int(past_count), int(near_count)))


def _build_due_rows_url(key: str) -> str:
    table_uuid, _slash, column_key = key.partition("/")
    return reverse("rounds:round", args=[UUID(table_uuid)], query={DUE: column_key})


def register_reminder_task() -> None:
    tasks.register(
        tasks.TaskType(
            "rounds.reminder",
            _("到期提醒"),
            TABLE_PERMISSION,
            _select_due_reminders,
            day="first_day",
            text="counts_and_label",
            key=Concat(Cast("table__uuid", TextField()), Value("/"), "column", output_field=TextField()),
            url=_build_due_rows_url,
            refine=_word_counts,
            by="handler",
            place="table__place_path",
            whom="table__title",
            icon="clock",
        )
    )
