"""Opening a table's next period (期), which is a copy of it. Like an import, a copied cell sets off nothing."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from copy import copy
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any
from uuid import uuid4, uuid5

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.imports import build_import_attempt
from mulin.apps.rounds.actions.locks import lock_table
from mulin.apps.rounds.actions.projection import refresh_rows
from mulin.apps.rounds.actions.repeats import repeat_hand_outs
from mulin.apps.rounds.actions.tables import compute_keeping_days, require_permitted_title
from mulin.apps.rounds.models import Answer, Attempt, HandOut, Reminder, Row, Table
from mulin.apps.rounds.queries.column_use import find_column
from mulin.apps.rounds.queries.periods import (
    Repeat,
    find_repeat,
    select_kept_rows,
    select_latest_periods,
    select_periods,
)
from mulin.apps.rounds.rules.column_types import PHOTO
from mulin.apps.rounds.rules.columns import MOST_COLUMNS, Column, dump_columns
from mulin.apps.rounds.rules.period_names import LONGEST_PERIOD_NAME, make_name_distinct, name_period
from mulin.apps.rounds.rules.repeats import (
    LAST_PERIOD_KEY,
    build_last_period_column,
    count_months_to_next,
    shift_deadline,
)
from mulin.core.dates import to_local_date
from mulin.core.db.bulk_insert import insert_rows
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.places.actions import clean_place_name
from mulin.core.refusals import catch_refusal, require

_BATCH_ROWS = 500
_KEPT_TABLE_FIELDS = (
    "kind",
    "title",
    "place_path",
    "target",
    "selection",
    "areas",
    "matches_any",
    "stored_columns",
    "purpose",
    "keep_months",
    "period_key",
)
_KEPT_ROW_FIELDS = ("person_id", "place_id", "household_id", "typed_name", "typed_door")
_KEPT_CELL_FIELDS = ("value", "note", "number", "person", "sealed")


@dataclass(frozen=True)
class PeriodTerms:
    """The next period's name and the columns that start empty; `present_name` names a table that has no period yet."""

    name: str
    cleared_keys: Collection[str] = ()
    present_name: str = ""


def list_copied_columns(table: Table) -> list[Column]:
    """Return the columns whose cells can go on into the next period; a photo shows its own time."""
    return [column for column in table.columns if not column.fact and not column.formula and column.kind != PHOTO]


def require_latest_period(table: Table) -> None:
    """Refuse to continue a period that has been continued."""
    require(not table.is_former_period, _("已经开了下一期，请在最新一期上操作。"))


def _clean_name(table: Table, typed_name: str, other_names: Collection[str]) -> str:
    name = clean_place_name(typed_name, LONGEST_PERIOD_NAME)
    require_permitted_title(name, table.target)
    require(name not in other_names, _("已有名为“%(name)s”的一期，请换一个名称，如加上年份。") % {"name": name})
    return name


def rename_period(*, table: Table, name: str, by: Viewer) -> None:
    """Change the name on a period's tab."""
    with transaction.atomic():
        locked_table = lock_table(table, by)
        other_names = select_periods(locked_table).exclude(pk=table.pk).values_list("period_name", flat=True)
        Table.objects.filter(pk=table.pk).update(period_name=_clean_name(locked_table, name, list(other_names)))


def _copy_table(table: Table, terms: PeriodTerms, by: Viewer, now: datetime) -> Table:
    if table.period_key is None:
        table.period_key = uuid4()
        table.period_name = _clean_name(table, terms.present_name, ())
        table.save(update_fields=["period_key", "period_name"])

    name = _clean_name(table, terms.name, list(select_periods(table).values_list("period_name", flat=True)))
    # Where the office gave a table out, the communities' periods of the same name are joined again.
    first_series = select_periods(table).values_list("series", flat=True).first()
    return Table.objects.create(
        **{field: getattr(table, field) for field in _KEPT_TABLE_FIELDS},
        **compute_keeping_days(None, table.keep_months, to_local_date(now)),
        period_name=name,
        cleared_keys=" ".join(terms.cleared_keys),
        series=uuid5(first_series, name) if first_series else None,
        made_at=now,
        made_by=by.ref,
    )


def _copy_reminders(table: Table, period: Table) -> None:
    reminders = [copy(reminder) for reminder in table.reminders.order_by("pk")]
    for reminder in reminders:
        reminder.pk = None
        reminder.table = period
    Reminder.objects.bulk_create(reminders)


def _add_last_period_column(period: Table, repeat: Repeat) -> list[tuple[str, str]]:
    """Show the first asked column of the former period beside itself; return the pair of keys to copy, if any."""
    columns = [column for column in period.columns if column.key != LAST_PERIOD_KEY]
    source = next(iter(repeat.asked_columns), None)
    shown = build_last_period_column(source) if source else None
    if not source or not shown or len(columns) >= MOST_COLUMNS or any(each.label == shown.label for each in columns):
        return []

    # Once it is there, it keeps the place and the name that she has given it.
    present = find_column(period, LAST_PERIOD_KEY)
    if present is None or (present.kind, present.secret) != (shown.kind, shown.secret):
        columns.insert(columns.index(source), shown)
        period.columns = columns
        period.stored_columns = dump_columns(columns)
        period.save(update_fields=["stored_columns"])
    return [(source.key, LAST_PERIOD_KEY)]


def _copy_cells(new_rows: Mapping[int, Row], key_pairs: Sequence[tuple[str, str]], by: Viewer, now: datetime) -> None:
    """Copy cells from the first column of each pair to the second; the new rows are given by the former ones' keys."""
    cells: list[tuple[Any, ...]] = []
    for former_key, new_key in key_pairs:
        answers = Answer.objects.filter(shown_in__in=new_rows, column=former_key, state="").order_by("pk")
        cells += [(row_id, new_key, *values) for row_id, *values in answers.values_list("shown_in", *_KEPT_CELL_FIELDS)]

    filled_ids = dict.fromkeys(former_id for former_id, *_values in cells)
    attempts = {former_id: build_import_attempt(new_rows[former_id].pk, by, now) for former_id in filled_ids}
    Attempt.objects.bulk_create(attempts.values())

    copies = ((uuid4().hex, attempts[former_id].pk, new_rows[former_id].pk, *values) for former_id, *values in cells)
    insert_rows(Answer(at=now), ("uuid", "attempt", "shown_in", "column", *_KEPT_CELL_FIELDS), copies)
    refresh_rows([attempt.row_id for attempt in attempts.values()], now)


def _copy_rows(
    table: Table, period: Table, key_pairs: Sequence[tuple[str, str]], by: Viewer, now: datetime
) -> dict[int, Row]:
    """Copy the rows that go on with some of their cells, and return them by the primary keys of the former ones."""
    former_rows = list(select_kept_rows(table).order_by(*Row.ORDER))
    new_rows: dict[int, Row] = {}
    for start in range(0, len(former_rows), _BATCH_ROWS):
        batch = {
            row.pk: Row(
                table=period,
                matched_at=now if row.matched_at else None,
                **{field: getattr(row, field) for field in _KEPT_ROW_FIELDS},
            )
            for row in former_rows[start : start + _BATCH_ROWS]
        }
        Row.objects.bulk_create(batch.values())
        _copy_cells(batch, key_pairs, by, now)
        new_rows |= batch
    return new_rows


def open_next_period(*, table: Table, terms: PeriodTerms, by: Viewer, now: datetime) -> Table:
    """Continue a table in a copy that has its columns, reminders and rows, but not the dead and the moved."""
    with transaction.atomic():
        locked_table = lock_table(table, by)
        require_latest_period(locked_table)

        period = _copy_table(locked_table, terms, by, now)
        _copy_reminders(locked_table, period)
        repeat = find_repeat(locked_table)
        key_pairs = _add_last_period_column(period, repeat) if repeat else []
        uncopied_keys = {*terms.cleared_keys, *(new_key for _former_key, new_key in key_pairs)}
        key_pairs += [
            (each.key, each.key) for each in list_copied_columns(locked_table) if each.key not in uncopied_keys
        ]

        # A free row is nothing but its cells, so a cash book that is cleared whole starts without rows.
        if locked_table.target == Table.Target.FREE and not key_pairs and not repeat:
            return period

        new_rows = _copy_rows(locked_table, period, key_pairs, by, now)
        if repeat:
            repeat_hand_outs(repeat, period, new_rows, by, now)
    return period


def propose_repeated_terms(repeat: Repeat, today: date) -> PeriodTerms:
    """Return the terms on which a repeating table goes on by itself."""
    present_name = repeat.table.period_name or name_period(repeat.due_on, repeat.months)
    taken_names = {present_name, *select_periods(repeat.table).values_list("period_name", flat=True)}
    next_due_on = shift_deadline(repeat.due_on, count_months_to_next(repeat.due_on, repeat.months, today))
    name = make_name_distinct(name_period(next_due_on, repeat.months), taken_names)
    return PeriodTerms(name, [column.key for column in repeat.asked_columns], present_name)


def open_due_periods(*, now: datetime) -> None:
    """Open the next period of each repeating table whose month, quarter or year is over."""
    today = to_local_date(now)
    past_repeats = HandOut.objects.filter(ended_at=None, repeat_months__gt=0, due_on__lt=today.replace(day=1))
    for table in select_latest_periods(Table.objects.filter(pk__in=past_repeats.values("table"))).order_by("pk"):
        repeat = find_repeat(table)
        if repeat and repeat.opens_on <= today:
            with catch_refusal():  # a colleague has just opened it
                open_next_period(table=table, terms=propose_repeated_terms(repeat, today), by=SYSTEM, now=now)
