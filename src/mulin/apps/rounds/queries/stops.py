"""Queries for the stops of rounds, their attempts and answers, and the people at them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from datetime import datetime

from django.db.models import BooleanField, Case, Exists, F, OuterRef, Q, QuerySet, When
from django.db.models.functions import Coalesce
from django.utils.translation import gettext_noop

from mulin.apps.rounds.models import Answer, Attempt, Round, Stop
from mulin.apps.rounds.rules.progress import StopProgress
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import profile
from mulin.core.people.access_log import log_person_access
from mulin.core.people.models import Person
from mulin.core.people.queries import list_current_residents
from mulin.core.places.models import Kind as PlaceKind

PURPOSE = gettext_noop("上门走访和日常服务")
SETTLED = (Stop.Outcome.REACHED, Stop.Outcome.SKIPPED)
RELATED = ("round", "person__place", "place", "noted_place", "household")


def _build_present_filter() -> Q:
    """Return a `Q` for the stops whose person or household has not left the round's community."""
    members = list_current_residents().filter(household=OuterRef("household"), place=OuterRef("place"))
    is_place_target_present = Q(person=None) & (Q(household=None) | Exists(members))
    is_person_present = Q(person__left_on=None, person__place_path__startswith=F("round__place_path"))
    return is_place_target_present | is_person_present


def select_stops(viewer: Viewer, purpose: str = "list") -> QuerySet[Stop]:
    """Return the visible stops, annotated with their place's `path` and with `is_open`.

    A stop is one target of a round, such as a person or a door, and is open while there is something to do at it. A
    target that has left the community is returned only if its stop is settled or partly done.
    """
    is_present = _build_present_filter()
    # A PAIRING round finds out who needs a helper. That is answered for anybody who has been registered for care at
    # some time since the round was made, so such a stop needs no visit.
    is_care_recipient = profile.build_care_recipient_filter("person", "round__made_at")
    is_looked_after = Q(round__kind=Round.Kind.PAIRING) & is_care_recipient
    is_open = Case(
        When(Q(outcome__in=SETTLED) | is_looked_after, then=False),
        When(is_present, then=True),
        default=False,
        output_field=BooleanField(),
    )

    stops = Stop.objects.filter(Q(outcome__in=(*SETTLED, Stop.Outcome.PARTIAL)) | is_present, person__merged_into=None)
    # As in `Stop.home`, somebody who has moved to another community stays where she was tried.
    path = Case(
        When(person__place_path__startswith=F("round__place_path"), then="person__place_path"),
        default=Coalesce("noted_place__path", "person__place_path", "place__path"),
    )
    return gate.filter_visible(stops.annotate(path=path, is_open=is_open), viewer, purpose)


def select_open_stops(viewer: Viewer) -> QuerySet[Stop]:
    """Return the stops at which something is still to be done, of the rounds that were not closed."""
    return select_stops(viewer).filter(round__closed_at=None).filter(Q(is_open=True))


def build_resident_filter(person: Person, prefix: str = "") -> Q:
    """Return a `Q` for the stops about a resident: the person's own, the household's and the door's."""
    of_person = Q((f"{prefix}person", person))
    if person.left_on or person.place.kind != PlaceKind.DOOR:
        return of_person

    of_household = Q((f"{prefix}household", None)) | Q((f"{prefix}household", person.household_id))
    return of_person | (Q((f"{prefix}place", person.place_id)) & of_household)


def find_kept_stop(stop: Stop) -> Stop:
    """Return the stop that stands for one whose person was merged into another on the same round."""
    if stop.person is None or stop.person.merged_into_id is None:
        return stop
    kept_stops = Stop.objects.select_related(*RELATED).filter(round=stop.round_id, person=stop.person.merged_into_id)
    return kept_stops.first() or stop


def load_progress(stops: Sequence[Stop]) -> dict[int, StopProgress]:
    """Return the attempts and answers of stops by primary key, in two queries."""
    attempts_by_stop = defaultdict[int, list[Attempt]](list)
    stop_id_by_attempt = {}
    for attempt in Attempt.objects.filter(stop__in=[stop.pk for stop in stops]).order_by("at", "pk"):
        attempts_by_stop[attempt.stop_id].append(attempt)
        stop_id_by_attempt[attempt.pk] = attempt.stop_id

    answers_by_stop = defaultdict[int, list[Answer]](list)
    for answer in Answer.objects.filter(attempt__in=stop_id_by_attempt, replaced=False).order_by("at", "pk"):
        answers_by_stop[stop_id_by_attempt[answer.attempt_id]].append(answer)

    return {stop.pk: StopProgress(stop, attempts_by_stop[stop.pk], answers_by_stop[stop.pk]) for stop in stops}


def load_people_at_stops(stops: Sequence[Stop]) -> dict[int, list[Person]]:
    """Return by stop its person, or those who live in its household or at its door, the eldest first."""
    door_ids = {stop.place_id for stop in stops if stop.place and stop.place.kind == PlaceKind.DOOR}
    residents_by_door = defaultdict[int, list[Person]](list)
    residents = list_current_residents().filter(place__in=door_ids)
    for person in residents.order_by(F("birth_year").asc(nulls_last=True), "pk"):
        residents_by_door[person.place_id].append(person)

    people_by_stop = {}
    for stop in stops:
        if stop.person:
            people_by_stop[stop.pk] = [stop.person]
            continue

        members = list(residents_by_door[stop.place_id]) if stop.place_id else []
        if stop.household_id is not None:
            members = [person for person in members if person.household_id == stop.household_id]
        people_by_stop[stop.pk] = members
    return people_by_stop


def log_round_access(people: Iterable[Person], viewer: Viewer, now: datetime) -> None:
    """Log that the viewer is shown these people as targets of a round."""
    subjects = {person.uuid for person in people}
    log_person_access(subjects, field="dealings", purpose=PURPOSE, viewer=viewer, now=now)
