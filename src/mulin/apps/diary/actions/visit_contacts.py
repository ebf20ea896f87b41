"""Keeping the contact record in step with the diary entries that their author has marked as visits."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import F

from mulin.apps.diary.models import DiaryEntry, VisitResult
from mulin.core.dates import to_local_date
from mulin.core.people.changes.contacts import IN_PERSON, Channel, Finding, choose_channel, replace_contacts
from mulin.core.people.models import ContactRecord, Person
from mulin.core.people.note_parts import RetractedNote, contacts_noted, note_retracted
from mulin.core.people.past.roll import PastRoll
from mulin.core.people.queries.act_places import locate_act
from mulin.core.places.models import Kind

CONTACTS: dict[str, tuple[str, str]] = {
    VisitResult.SEEN: (Channel.VISIT, Finding.REACHED),
    VisitResult.NEEDS_HELP: (Channel.VISIT, Finding.NEEDS_HELP),
    VisitResult.MISSED: (Channel.VISIT, Finding.MISSED),
    VisitResult.CALLED: (Channel.CALL, Finding.REACHED),
    VisitResult.UNANSWERED: (Channel.CALL, Finding.MISSED),
    VisitResult.CALL_HELP: (Channel.CALL, Finding.NEEDS_HELP),
    VisitResult.CAME: (Channel.CAME, Finding.REACHED),
    VisitResult.CAME_HELP: (Channel.CAME, Finding.NEEDS_HELP),
}
_ALARMING_RESULTS = {result for result, (_channel, finding) in CONTACTS.items() if finding != Finding.REACHED}


def tag_visited_people(entry: DiaryEntry, person: Person | None) -> None:
    """Tag a new visit with the residents who were visited.

    `person` is the resident from whose page the entry was begun, if any. That resident is tagged, unless the visit was
    at another door than their own. Otherwise a visit at a door tags all who lived there that day. Names in its
    text narrow that only if the result may raise an alarm: a name in the text does not say who was met.
    """
    day = to_local_date(entry.heard_at)
    is_at_door = entry.place.kind == Kind.DOOR
    is_at_another_door = person is not None and is_at_door and locate_act(person, day) != entry.place
    if person and not is_at_another_door:
        entry.people.add(person)
    elif is_at_door:
        residents = list(Person.objects.filter(PastRoll(day).build_home_filter(entry.place)))
        named_residents = [resident for resident in residents if resident.name in entry.text]
        is_narrowed = named_residents and entry.visit_result in _ALARMING_RESULTS
        entry.people.add(*(named_residents if is_narrowed else residents))


def update_entry_contacts(entry: DiaryEntry, now: datetime, named: Sequence[Person] = ()) -> None:
    """Write a contact for everybody whom a visit tags; its result is stated of each of the `named` in person.

    The finding NEEDS_HELP raises an alarm, and a household should raise only one. So the eldest person whose age is
    known gets that finding. Somebody who was met in person stays so when others are tagged afterwards.
    """
    earlier_contacts = ContactRecord.objects.filter(IN_PERSON, source_uuid=entry.uuid)
    earlier_met_ids = set(earlier_contacts.values_list("person", flat=True))

    records = []
    if entry.visit_result:
        way, visit_finding = CONTACTS[entry.visit_result]
        finding_for_others = Finding.REACHED if visit_finding == Finding.NEEDS_HELP else visit_finding
        oldest_first = list(entry.people.order_by(F("birth_year").asc(nulls_last=True), "pk"))
        met_ids = earlier_met_ids | {person.pk for person in named}
        eldest_by_home = {person.place_id: person for person in reversed(oldest_first)}
        shared_channel = choose_channel(way, is_stated=True, people_count=len(oldest_first))

        for person in oldest_first:
            is_about_person = visit_finding == Finding.MISSED or person.pk in met_ids
            records.append(
                ContactRecord(
                    person=person,
                    at=entry.heard_at,
                    place=entry.place,
                    channel=way if is_about_person else shared_channel,
                    finding=visit_finding if person == eldest_by_home[person.place_id] else finding_for_others,
                    actor=entry.author,
                    source="diary",
                    source_uuid=entry.uuid,
                )
            )

    contacts_noted.send(sender=None, uuid=entry.uuid, contacts=records, now=now)
    replace_contacts([entry.uuid], records, now)

    if unmet_ids := earlier_met_ids - {record.person_id for record in records if record.is_in_person}:
        note = RetractedNote(person_ids=unmet_ids, saved_at=entry.received_at, is_deleted=False, now=now)
        note_retracted.send(sender=None, note=note)
