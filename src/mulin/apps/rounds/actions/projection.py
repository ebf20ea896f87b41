"""Computing stops' columns and the contact record from the attempts.

A stop is one target of a round, such as a person or a door. A visit is one knock or call. It may serve stops of several
rounds and leaves an attempt at each; these attempts share a uuid in `Attempt.visit`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from datetime import datetime
from uuid import UUID

from django.db.models import Exists, F, OuterRef, Q

from mulin.apps.rounds.actions.locks import load_locked_stops
from mulin.apps.rounds.models import Answer, Attempt, Channel, Stop
from mulin.apps.rounds.queries.stops import (
    RELATED,
    load_people_at_stops,
    load_progress,
    load_round_communities,
    load_stored_progress,
    locate_visits,
)
from mulin.apps.rounds.rules.progress import StopProgress
from mulin.core.dates import to_local_date
from mulin.core.people.changes.contacts import Finding, replace_contacts
from mulin.core.people.models import ContactRecord
from mulin.core.people.queries.act_places import Act, locate_acts
from mulin.core.places.models import Place
from mulin.core.places.paths import get_community_path
from mulin.core.places.queries import map_merged_communities
from mulin.core.records.locking import bulk_save_locked_rows

_COMPUTED_FIELDS = ["outcome", "turn_outcome", "noted_at", "noted_by", "noted_place", "has_conflict", "receipt_count"]


def refresh_stops(stop_ids: Iterable[int], now: datetime, visits: Collection[UUID] = ()) -> None:
    """Compute these stops' columns, and the contacts of the `visits` that changed, in the caller's transaction."""
    stops = load_locked_stops(stop_ids, "hand_out")

    progress_by_stop = load_progress(stops)
    for stop in stops:
        progress = progress_by_stop[stop.pk]
        attempt = progress.deciding_attempt
        stop.outcome = progress.outcome
        stop.turn_outcome = progress.turn_outcome
        stop.noted_at = attempt.at if attempt else None
        stop.noted_by = attempt.recorded_by if attempt else ""
        stop.has_conflict = bool(progress.unresolved_answers)
        stop.receipt_count = len(progress.receipts)
    _set_noted_places(stops)
    bulk_save_locked_rows(stops, _COMPUTED_FIELDS)
    _count_answered_rows_again(stops)
    _mark_shown_answers(progress_by_stop.values())

    if visits:
        _update_contacts(visits, now)


def _count_answered_rows_again(stops: Sequence[Stop]) -> None:
    """Bring back the rows that stopped meeting the rule while their answers waited on a phone."""
    answered = {Stop.Outcome.REACHED, Stop.Outcome.PARTIAL}
    if stop_ids := [stop.pk for stop in stops if stop.change == Stop.Change.UNFIT and stop.outcome in answered]:
        Stop.objects.filter(pk__in=stop_ids).update(change="", changed_at=None)


def _mark_shown_answers(progresses: Collection[StopProgress]) -> None:
    """Point the answer that each cell shows to its stop, so that the database can filter, sort and count cells."""
    stop_ids = [progress.stop.pk for progress in progresses]
    Answer.objects.filter(shown_in__in=stop_ids, replaced=True).update(shown_in=None)

    changed_answers = []
    for progress in progresses:
        for answer in progress.answers:
            is_shown = progress.latest_answers.get(answer.question) is answer
            stop_id = progress.stop.pk if is_shown else None
            if answer.shown_in_id != stop_id:
                answer.shown_in_id = stop_id
                changed_answers.append(answer)
    bulk_save_locked_rows(changed_answers, ["shown_in"])


def _set_noted_places(stops: Sequence[Stop]) -> None:
    """Note where each person was first tried, and forget it if no attempt is left."""
    days = {}
    for stop in stops:
        if stop.noted_at is None and not stop.change:  # after a move it says where the target lived
            stop.noted_place = None
        elif stop.noted_at and stop.person_id and stop.noted_place_id is None:
            days[stop] = to_local_date(stop.noted_at)

    for stop, place in locate_visits(days).items():
        stop.noted_place = place


def _rank_attempt(attempt: Attempt) -> int:
    """Rank what the attempts of one visit say of a person: met, not found, somebody was at home, or nothing."""
    if attempt.outcome == Attempt.Outcome.MISSED:
        return 2
    return {Channel.NOTED: 0, Channel.HOUSEHOLD: 1}.get(Channel(attempt.channel), 3)


def _load_former_residents(visits: Collection[UUID]) -> defaultdict[tuple[UUID, int | None], list[int]]:
    """Return, by visit and door, the people who have left it since; correcting the visit must not drop them."""
    stored = ContactRecord.objects.filter(source_uuid__in=visits, place__isnull=False)
    of_former_residents = stored.exclude(person__place=F("place"), person__left_on=None).order_by("pk")

    person_ids = defaultdict[tuple[UUID, int | None], list[int]](list)
    for visit, place_id, person_id in of_former_residents.values_list("source_uuid", "place", "person"):
        person_ids[visit, place_id].append(person_id)
    return person_ids


def _update_contacts(visits: Collection[UUID], now: datetime) -> None:
    """Write one contact for each person of a visit, however many rounds it served."""
    attempts = Attempt.objects.filter(visit__in=visits).exclude(outcome=Attempt.Outcome.SKIPPED)
    # What is merely noted gets no record unless it calls for help, and a block of cells has many such attempts.
    needs_record = (
        ~Q(from_table=True, channel=Channel.NOTED)
        | Exists(Answer.objects.filter(attempt=OuterRef("pk"), calls_for_help=True))
        | Q(visit__in=ContactRecord.objects.filter(source_uuid__in=visits).values("source_uuid"))
    )
    attempts = attempts.filter(needs_record)
    stops = list(Stop.objects.filter(pk__in=attempts.values("stop")).select_related(*RELATED))
    progress = load_stored_progress(stops)  # a call for help outlasts its column
    days = {to_local_date(attempt.at) for attempt in attempts}
    people_by_day = {day: load_people_at_stops(stops, day) for day in days}
    former_residents = _load_former_residents(visits)
    communities = load_round_communities(stops)

    contacts: dict[tuple[UUID, int], ContactRecord] = {}
    for attempt in sorted(attempts.order_by("pk"), key=_rank_attempt, reverse=True):
        stop_progress = progress[attempt.stop_id]
        stop = stop_progress.stop
        area = stop.place if stop.place and not stop.has_household_moved else communities[stop.round.place_path]
        people = people_by_day[to_local_date(attempt.at)][attempt.stop_id]
        person_ids = [person.merged_into_id or person.pk for person in people]
        person_ids += former_residents[attempt.visit, stop.place_id]
        if stop.has_household_moved:
            person_ids += former_residents[attempt.visit, stop.noted_place_id]
        for position, person_id in enumerate(person_ids):
            contact = contacts.setdefault((attempt.visit, person_id), _build_contact(attempt, person_id, area))
            contact.checks_safety |= stop.round.checks_safety

            # A household that needs help raises one alarm, in the name of its eldest.
            is_eldest = position == 0
            if is_eldest and stop_progress.needs_help(attempt):
                if contact.finding == Finding.MISSED:  # so it was somebody else who asked for help
                    contact.channel = Channel.NOTED
                contact.finding = Finding.NEEDS_HELP

    _return_to_merged_communities(contacts.values())
    replace_contacts(visits, contacts.values(), now)


def _return_to_merged_communities(contacts: Collection[ContactRecord]) -> None:
    """Put the contacts from before a merger at the homes of their day, though their table has followed it."""
    successors = map_merged_communities()
    if not successors:
        return

    acts = [Act(contact.person_id, to_local_date(contact.at)) for contact in contacts]
    homes = locate_acts(acts)
    for contact, act in zip(contacts, acts, strict=True):
        successor_path = successors.get(get_community_path(homes[act].path))
        if contact.place and successor_path == get_community_path(contact.place.path):
            contact.place = homes[act]


def _build_contact(attempt: Attempt, person_id: int, area: Place) -> ContactRecord:
    return ContactRecord(
        person_id=person_id,
        at=attempt.at,
        place=area,
        channel=Channel.NOTED if attempt.from_note else attempt.channel,  # a note writes its own contact
        finding=Finding.MISSED if attempt.outcome == Attempt.Outcome.MISSED else Finding.REACHED,
        actor=attempt.recorded_by,
        source="rounds",
        source_uuid=attempt.visit,
    )
