"""Keeping the contact record in step with the diary entries that their author has marked as visits."""

from __future__ import annotations

from datetime import datetime

from django.db.models import F

from mulin.apps.diary.models import DiaryEntry, VisitResult
from mulin.core.people.contacts import Channel, Finding, replace_contacts
from mulin.core.people.models import ContactRecord, Person
from mulin.core.people.queries import list_current_residents
from mulin.core.places.models import Kind

CONTACTS: dict[str, tuple[str, str]] = {
    VisitResult.SEEN: (Channel.VISIT, Finding.REACHED),
    VisitResult.NEEDS_HELP: (Channel.VISIT, Finding.NEEDS_HELP),
    VisitResult.MISSED: (Channel.VISIT, Finding.MISSED),
    VisitResult.CALLED: (Channel.CALL, Finding.REACHED),
    VisitResult.UNANSWERED: (Channel.CALL, Finding.MISSED),
}


def tag_visited_people(entry: DiaryEntry, person: Person | None) -> None:
    """Tag a new visit with the residents who were visited.

    `person` is the resident from whose page the entry was begun, if any. That resident is tagged, unless the visit was
    at another door than their own. Otherwise a visit at a door tags the residents there whom its text names, or all of
    them if it names none.
    """
    is_at_door = entry.place.kind == Kind.DOOR
    is_at_another_door = person is not None and is_at_door and person.place_id != entry.place_id
    if person and not is_at_another_door:
        entry.people.add(person)
    elif is_at_door:
        residents = list(list_current_residents().filter(place=entry.place))
        named_residents = [resident for resident in residents if resident.name in entry.text]
        entry.people.add(*(named_residents or residents))


def update_entry_contacts(entry: DiaryEntry, now: datetime) -> None:
    """Write a contact for everybody whom a visit tags. Colleagues learn who, when and the result, never the words.

    The finding NEEDS_HELP raises an alarm, and a household should raise only one. So the eldest person whose age is
    known gets that finding, and the others count as reached.
    """
    records = []
    if entry.visit_result:
        channel, visit_finding = CONTACTS[entry.visit_result]
        finding_for_others = Finding.REACHED if visit_finding == Finding.NEEDS_HELP else visit_finding
        oldest_first = entry.people.order_by(F("birth_year").asc(nulls_last=True), "pk")
        for index, person in enumerate(oldest_first):
            records.append(
                ContactRecord(
                    person=person,
                    at=entry.heard_at,
                    channel=channel,
                    finding=visit_finding if index == 0 else finding_for_others,
                    actor=entry.author,
                    source="diary",
                    source_uuid=entry.uuid,
                )
            )

    replace_contacts([entry.uuid], records, now)
