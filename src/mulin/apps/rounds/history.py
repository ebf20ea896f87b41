"""A resident's rows in tables, as items of her history; the visits are in the contact record."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Exists, OuterRef, Q
from django.db.models.functions import Coalesce
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Answer, Round, Stop
from mulin.apps.rounds.queries.roll_values import describe_answers, get_asked_facts
from mulin.apps.rounds.queries.stops import RUNNING, SETTLED, STAYING, build_resident_filter, load_progress
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import history
from mulin.core.people.history import HistoryItem
from mulin.core.people.models import Person


def _describe_state(stop: Stop) -> str:
    if stop.change not in STAYING:
        return stop.get_change_display()
    return "" if stop.outcome in SETTLED else _("未完成")


def _list_row_history(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    """Yield the rows about a resident or her home, and those that name her; an empty one only while its table runs."""
    names_her = Q(pk__in=Answer.objects.filter(person=person, shown_in__isnull=False).values("shown_in"))
    is_waiting = RUNNING & Q(outcome="") & ~Q(round__kind=Round.Kind.PAIRING)
    has_cells = Exists(Answer.objects.filter(shown_in=OuterRef("pk")))
    rows = Stop.objects.filter(build_resident_filter(person) | names_her, is_waiting | has_cells)
    latest_first = (Coalesce("noted_at", "round__made_at").desc(), "-pk")
    stops = list(gate.filter_visible(rows.select_related("round"), viewer, "list").order_by(*latest_first)[:limit])
    if not stops:
        return

    facts = get_asked_facts(question for stop in stops for question in stop.round.questions)
    for progress in load_progress(stops).values():
        stop = progress.stop
        yield HistoryItem(
            stop.noted_at or stop.round.made_at,
            stop.round.title,
            describe_answers(stop.round, progress.latest_answers.values(), facts) or stop.round.purpose_text,
            stands=_describe_state(stop),
            url=reverse("rounds:door", args=[stop.uuid]),
            icon="list-checks",
        )


def register_history() -> None:
    history.register("rounds", _list_row_history, history.Topic.VISITS)
