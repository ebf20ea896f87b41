"""Computing stops' columns and the contact record from the attempts.

A stop is one target of a round, such as a person or a door. A visit is one knock or call. It may serve stops of several
rounds and leaves an attempt at each; these attempts share a uuid in `Attempt.visit`.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from datetime import datetime
from uuid import UUID

from mulin.apps.rounds.models import Attempt, Channel, Round, Stop
from mulin.apps.rounds.queries.stops import RELATED, load_people_at_stops, load_progress
from mulin.core.people.changes.contacts import Finding, replace_contacts
from mulin.core.people.models import ContactRecord
from mulin.core.records.locking import bulk_save_locked_rows

_COMPUTED_FIELDS = ["outcome", "noted_at", "noted_by", "has_conflict", "receipt_count"]


def refresh_stops(stop_ids: Iterable[int], now: datetime, visits: Collection[UUID] = ()) -> None:
    """Compute these stops' columns, and the contacts of the `visits` that changed, in the caller's transaction."""
    locked_ids = (
        Stop.objects.filter(pk__in=list(stop_ids)).order_by("pk").select_for_update().values_list("pk", flat=True)
    )
    stops = list(Stop.objects.filter(pk__in=list(locked_ids)).select_related("round"))

    progress_by_stop = load_progress(stops)
    for stop in stops:
        progress = progress_by_stop[stop.pk]
        attempt = progress.deciding_attempt
        stop.outcome = progress.outcome
        stop.noted_at = attempt.at if attempt else None
        stop.noted_by = attempt.recorded_by if attempt else ""
        stop.has_conflict = bool(progress.unresolved_answers)
        stop.receipt_count = len(progress.receipts)
    bulk_save_locked_rows(stops, _COMPUTED_FIELDS)

    if visits:
        _update_contacts(visits, now)


def _rank_attempt(attempt: Attempt) -> int:
    """Rank what the attempts of one visit say of a person: met, not found, somebody was at home, or nothing."""
    if attempt.outcome == Attempt.Outcome.MISSED:
        return 2
    return {Channel.NOTED: 0, Channel.HOUSEHOLD: 1}.get(Channel(attempt.channel), 3)


def _update_contacts(visits: Collection[UUID], now: datetime) -> None:
    """Write one contact for each person of a visit, however many rounds it served."""
    attempts = Attempt.objects.filter(visit__in=visits).exclude(outcome=Attempt.Outcome.SKIPPED)
    stops = list(Stop.objects.filter(pk__in=attempts.values("stop")).select_related(*RELATED))
    progress = load_progress(stops)
    people = load_people_at_stops(stops)

    contacts: dict[tuple[UUID, int], ContactRecord] = {}
    for attempt in sorted(attempts.order_by("pk"), key=_rank_attempt, reverse=True):
        stop_progress = progress[attempt.stop_id]
        for position, person in enumerate(people[attempt.stop_id]):
            person_id = person.merged_into_id or person.pk
            contact = contacts.setdefault((attempt.visit, person_id), _build_contact(attempt, person_id))
            contact.checks_safety |= stop_progress.stop.round.kind == Round.Kind.WELFARE

            # A household that needs help raises one alarm, in the name of its eldest.
            is_eldest = position == 0
            if is_eldest and stop_progress.needs_help(attempt):
                if contact.finding == Finding.MISSED:  # so it was somebody else who asked for help
                    contact.channel = Channel.NOTED
                contact.finding = Finding.NEEDS_HELP

    replace_contacts(visits, contacts.values(), now)


def _build_contact(attempt: Attempt, person_id: int) -> ContactRecord:
    return ContactRecord(
        person_id=person_id,
        at=attempt.at,
        channel=attempt.channel,
        finding=Finding.MISSED if attempt.outcome == Attempt.Outcome.MISSED else Finding.REACHED,
        actor=attempt.recorded_by,
        source="rounds",
        source_uuid=attempt.visit,
    )
