"""A resident's own stops: the questions asked, and what was noted.

A stop is a resident's entry on the list of a round of visits. A reply holds answers that were sent in instead of
waiting for the visit, either while signed in with a resident's card (`by_card`) or through an open link.
"""

from __future__ import annotations

from dataclasses import dataclass

from django.db.models import QuerySet

from mulin.apps.rounds.models import Attempt, Reply, Stop
from mulin.apps.rounds.policies import OWN
from mulin.apps.rounds.queries.roll_values import describe_answers, get_asked_facts
from mulin.apps.rounds.queries.stops import SETTLED, STAYING, WAITING, load_progress
from mulin.core import gate
from mulin.core.gate import Viewer


@dataclass(frozen=True)
class OwnStop:
    """A stop as its resident reads it, with each attempt and its answers in words."""

    stop: Stop
    attempts: list[tuple[Attempt, str]]
    has_reply: bool

    @property
    def can_answer(self) -> bool:
        """Whether the resident's own answers would save a visit."""
        return self.stop.round.takes_replies and self.stop.outcome not in SETTLED and self.stop.change in STAYING


def _select_own_stops(viewer: Viewer) -> QuerySet[Stop]:
    return gate.filter_visible(Stop.objects.select_related("round"), viewer, OWN).order_by("-round__made_at", "-pk")


def list_own_stops(viewer: Viewer) -> list[OwnStop]:
    """Return the viewer's stops, the latest first."""
    stops = list(_select_own_stops(viewer))
    facts = get_asked_facts(question for stop in stops for question in stop.round.questions)
    # Anybody can send a reply through the link under any name, so only one sent by card is known to be the viewer's.
    replied_stop_ids = set(Reply.objects.filter(stop__in=stops, by_card=True).values_list("stop", flat=True))

    own_stops = []
    for progress in load_progress(stops).values():
        stop = progress.stop
        attempts = [
            (attempt, describe_answers(stop.round, progress.list_answers(attempt), facts))
            for attempt in progress.attempts
        ]
        own_stops.append(OwnStop(stop, attempts, stop.pk in replied_stop_ids))
    return own_stops


def find_stop_to_answer(viewer: Viewer) -> Stop | None:
    """Return a stop at which the viewer's answers would save a visit or call, and for which no reply is waiting."""
    waiting_stops = _select_own_stops(viewer).filter(WAITING, replies=None).exclude(outcome__in=SETTLED)
    return next((stop for stop in waiting_stops if stop.round.takes_replies), None)
