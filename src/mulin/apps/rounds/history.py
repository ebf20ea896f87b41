"""A resident's rows in tables, as items of her history; the visits are in the contact record."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.db.models.functions import Coalesce
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Answer, Round, Stop
from mulin.apps.rounds.queries.logs import select_day_cells
from mulin.apps.rounds.queries.roll_values import describe_answers, get_asked_facts
from mulin.apps.rounds.queries.stops import RUNNING, SETTLED, STAYING, build_resident_filter, load_progress
from mulin.core import gate
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import history
from mulin.core.people.history import HistoryItem
from mulin.core.people.models import Person


def _describe_state(stop: Stop) -> str:
    if stop.change not in STAYING:
        return stop.get_change_display()
    return "" if stop.outcome in SETTLED else _("未完成")


def _load_row_times(rows: QuerySet[Stop]) -> dict[int, datetime]:
    """Return when each row was last filled in; a log's row that was typed late has its own day."""
    times: dict[int, datetime] = dict(rows.values_list("pk", Coalesce("noted_at", "round__made_at")))
    day_cells = select_day_cells(Round.objects.filter(pk__in=Stop.objects.filter(pk__in=times).values("round")))
    for stop_id, value in day_cells.filter(shown_in__in=times).values_list("attempt__stop", "value"):
        day = date.fromisoformat(value)
        if day < to_local_date(times[stop_id]):
            times[stop_id] = start_of_day(day)
    return times


def _list_row_history(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    """Yield the rows about a resident or her home, and those that name her; an empty one only while its table runs."""
    names_her = Q(pk__in=Answer.objects.filter(person=person, shown_in__isnull=False).values("shown_in"))
    is_waiting = RUNNING & Q(outcome="") & ~Q(round__kind=Round.Kind.PAIRING)
    has_cells = Exists(Answer.objects.filter(shown_in=OuterRef("pk")))
    rows = Stop.objects.filter(build_resident_filter(person) | names_her, is_waiting | has_cells)
    times = _load_row_times(gate.filter_visible(rows, viewer, "list"))
    latest_ids = sorted(times, key=lambda stop_id: (times[stop_id], stop_id), reverse=True)[:limit]
    stops_by_id = Stop.objects.select_related("round").in_bulk(latest_ids)
    stops = [stops_by_id[stop_id] for stop_id in latest_ids if stop_id in stops_by_id]
    if not stops:
        return

    facts = get_asked_facts(question for stop in stops for question in stop.round.questions)
    for progress in load_progress(stops).values():
        stop = progress.stop
        yield HistoryItem(
            times[stop.pk],
            stop.round.title,
            describe_answers(stop.round, progress.latest_answers.values(), facts) or stop.round.purpose_text,
            stands=_describe_state(stop),
            url=reverse("rounds:door", args=[stop.uuid]),
            icon="list-checks",
        )


def register_history() -> None:
    history.register("rounds", _list_row_history, history.Topic.VISITS)
