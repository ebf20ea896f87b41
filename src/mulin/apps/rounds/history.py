"""A resident's rows in tables, as items of her history; the visits are in the contact record."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.db.models.functions import Coalesce
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Answer, Row, Table
from mulin.apps.rounds.queries.logs import select_day_cells
from mulin.apps.rounds.queries.roll_values import describe_answers, get_asked_facts
from mulin.apps.rounds.queries.rows import (
    RUNNING,
    SETTLED,
    STAYING,
    build_resident_filter,
    load_progress,
    match_any_indexed,
)
from mulin.core import gate
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import history
from mulin.core.people.history import HistoryItem
from mulin.core.people.models import Person


def _describe_state(row: Row) -> str:
    if row.change not in STAYING:
        return row.get_change_display()
    return _("未完成") if row.hand_out_id and row.turn_outcome not in SETTLED else ""


def _load_row_times(rows: QuerySet[Row]) -> dict[int, datetime]:
    """Return when each row was last filled in; a log's row that was typed late has its own day."""
    times: dict[int, datetime] = dict(rows.values_list("pk", Coalesce("noted_at", "table__made_at")))
    day_cells = select_day_cells(Table.objects.filter(pk__in=Row.objects.filter(pk__in=times).values("table")))
    for row_id, value in day_cells.filter(shown_in__in=times).values_list("attempt__row", "value"):
        day = date.fromisoformat(value)
        if day < to_local_date(times[row_id]):
            times[row_id] = start_of_day(day)
    return times


def _list_row_history(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    """Yield the rows about a resident or her home, and those that name her; an empty one only while its table runs."""
    names_her = Q(pk__in=Answer.objects.filter(person=person, shown_in__isnull=False).values("shown_in"))
    is_waiting = RUNNING & Q(outcome="") & ~Q(table__kind=Table.Kind.PAIRING)
    has_cells = Exists(Answer.objects.filter(shown_in=OuterRef("pk")))
    nearby_rows = Row.objects.filter(match_any_indexed(Q(person=person), Q(place=person.place_id), names_her))
    her_rows = nearby_rows.filter(build_resident_filter(person) | names_her, is_waiting | has_cells)
    times = _load_row_times(gate.filter_visible(her_rows, viewer, "list"))
    latest_ids = sorted(times, key=lambda row_id: (times[row_id], row_id), reverse=True)[:limit]
    rows_by_id = Row.objects.select_related("table").in_bulk(latest_ids)
    rows = [rows_by_id[row_id] for row_id in latest_ids if row_id in rows_by_id]
    if not rows:
        return

    facts = get_asked_facts(column for row in rows for column in row.table.columns)
    for progress in load_progress(rows).values():
        row = progress.row
        yield HistoryItem(
            times[row.pk],
            row.table.full_title,
            describe_answers(row.table, progress.latest_answers.values(), facts) or row.table.purpose_text,
            stands=_describe_state(row),
            url=reverse("rounds:door", args=[row.uuid]),
            icon="list-checks",
        )


def register_history() -> None:
    history.register("rounds", _list_row_history, history.Topic.VISITS)
