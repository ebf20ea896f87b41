"""The attempts that a note (随手记) leaves at the rows for which it was opened. They follow its corrections."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from uuid import UUID, uuid5

from mulin.apps.rounds.actions.attempts import VisitTime
from mulin.apps.rounds.actions.locks import lock_people_at, lock_row_ids, lock_rows
from mulin.apps.rounds.actions.projection import refresh_rows
from mulin.apps.rounds.models import Attempt, Channel, Row
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.people.changes.contacts import Finding
from mulin.core.people.models import ContactRecord
from mulin.core.people.note_parts import SentNote


def derive_visit_uuid(note_uuid: UUID) -> UUID:
    return uuid5(note_uuid, "row-")


def compute_visit_time(noted_at: datetime, now: datetime) -> VisitTime:
    day = to_local_date(noted_at)
    has_only_day = noted_at == start_of_day(day)
    return VisitTime.from_day(day, now) if has_only_day else VisitTime(noted_at, noted_at)


def add_note_attempts(note: SentNote, row_uuids: Iterable[UUID]) -> None:
    """Tie a note with a result to these rows. `follow_note_contacts` fills in the result when the note is stored."""
    visit = derive_visit_uuid(note.uuid)
    for row in set(lock_rows(row_uuids, note.by).values()):
        Attempt.objects.create(row=row, visit=visit, at=note.at, recorded_by=note.by.ref, from_note=True)


def _follow_contact(attempt: Attempt, contact: ContactRecord | None, now: datetime) -> None:
    is_reached = contact is not None and contact.finding != Finding.MISSED
    if not is_reached and attempt.answers.exists():  # cells that were typed since stay
        attempt.channel = Channel.NOTED
        attempt.save(update_fields=["channel"])
    elif contact is None:
        attempt.delete()
    else:
        attempt.at = compute_visit_time(contact.at, now).at
        attempt.channel = contact.channel
        attempt.outcome = Attempt.Outcome.REACHED if is_reached else Attempt.Outcome.MISSED
        attempt.save(update_fields=["at", "channel", "outcome"])


def follow_note_contacts(uuid: UUID, contacts: Sequence[ContactRecord], now: datetime, **_signal: object) -> None:
    """Give a note's attempts its result, and mark its contacts if their hand-out checks safety."""
    attempts = Attempt.objects.filter(visit=derive_visit_uuid(uuid), from_note=True)
    if not attempts.exists():
        return

    rows = Row.objects.filter(pk__in=attempts.values("row"))
    lock_people_at(rows)
    row_ids = lock_row_ids(rows)

    contact_by_person: dict[int | None, ContactRecord] = {contact.person_id: contact for contact in contacts}
    for attempt in attempts.select_related("row__hand_out"):
        contact = contact_by_person.get(attempt.row.person_id)
        if contact:
            contact.checks_safety |= attempt.row.checks_safety
        _follow_contact(attempt, contact, now)
    refresh_rows(row_ids, now)
