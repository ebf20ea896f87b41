"""A resident's answers on rounds, as items of the resident's history; the visits are in the contact record."""

from __future__ import annotations

from collections.abc import Iterator

from django.urls import reverse

from mulin.apps.rounds.models import Stop
from mulin.apps.rounds.queries.roll_values import describe_answers, get_asked_facts
from mulin.apps.rounds.queries.stops import build_resident_filter, load_progress
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import history
from mulin.core.people.history import HistoryItem
from mulin.core.people.models import Person


def _list_answer_history(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    tried_stops = Stop.objects.filter(build_resident_filter(person), noted_at__isnull=False).select_related("round")
    stops = list(gate.filter_visible(tried_stops, viewer, "list").order_by("-noted_at", "-pk")[:limit])
    facts = get_asked_facts(question for stop in stops for question in stop.round.questions)

    for progress in load_progress(stops).values():
        stop = progress.stop
        if stop.noted_at and progress.latest_answers:
            answers = describe_answers(stop.round, progress.latest_answers.values(), facts)
            url = reverse("rounds:door", args=[stop.uuid])
            yield HistoryItem(stop.noted_at, stop.round.title, answers, url=url, icon="list-checks")


def register_history() -> None:
    history.register("rounds", _list_answer_history, history.Topic.VISITS)
