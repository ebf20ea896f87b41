"""Writing and reading the contact record, which says who was visited or rung, and with what result."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime
from operator import attrgetter
from uuid import UUID

from django.db.models import Max, Q, QuerySet
from django.utils.translation import gettext_noop

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.events import ContactsChanged, publish_event
from mulin.core.gate import Viewer
from mulin.core.people.access_log import log_person_access
from mulin.core.people.models import ContactRecord, Person
from mulin.core.people.models.contacts import PERSONAL_CHANNELS
from mulin.core.people.queries.act_places import Act, locate_acts

CONTACT_PERMISSION = "care.work"
CALL_SOURCE = "people"  # of a call that is noted on the resident's own record
MADE = "made"  # the purpose for which a contact is also shown where it was made
Channel = ContactRecord.Channel
Finding = ContactRecord.Finding
IN_PERSON = Q(channel__in=PERSONAL_CHANNELS) & ~Q(finding=Finding.MISSED)
_REPLACED_FIELDS = ("at", "place_id", "channel", "finding", "actor", "checks_safety", "private")
_read_replaced_fields = attrgetter(*_REPLACED_FIELDS)


def choose_channel(way: str, *, is_stated: bool, people_count: int) -> str:
    """Return the channel under which to record that something was learnt about residents in this way.

    It is a contact in person only if somebody has stated that, and of one resident. A visit to several is one to their
    home, as nobody knows who opened the door. Everything else, such as a relative's answer, is merely noted.
    """
    if is_stated and people_count <= 1:
        return way
    if is_stated and way == Channel.VISIT:
        return Channel.HOUSEHOLD
    return Channel.NOTED


def _set_contact_places(records: Collection[ContactRecord], stored: Mapping[tuple[UUID, int], ContactRecord]) -> None:
    """Narrow each record's place to the resident's home; a stored record keeps its own unless it was corrected."""
    unplaced = []
    for record in records:
        act = Act(record.person_id, to_local_date(record.at), record.place)
        earlier = stored.get((record.source_uuid, record.person_id))
        earlier_place = earlier.place if earlier and to_local_date(earlier.at) == act.day else None
        if earlier_place and act.allows(earlier_place):
            record.place = earlier_place
        else:
            unplaced.append((record, act))

    places = locate_acts([act for _record, act in unplaced])
    for record, act in unplaced:
        record.place = places[act]


def replace_contacts(source_uuids: Collection[UUID], records: Collection[ContactRecord], now: datetime) -> None:
    """Make these unsaved records the only ones of their source rows, in the caller's transaction.

    A record that stays keeps its key, so that an alarm which points to it stays too. What is merely noted is no
    contact, and gets a record only to raise a call for help.

    A record comes with the `place` that its source names, if any, and is given the place where it happened.
    """
    stored = {
        (contact.source_uuid, contact.person_id): contact
        for contact in ContactRecord.objects.filter(source_uuid__in=source_uuids).select_related("place")
    }
    _set_contact_places(records, stored)

    added = []
    changed = []
    for record in records:
        earlier = stored.pop((record.source_uuid, record.person_id), None)
        if earlier is None:
            if record.channel != Channel.NOTED or record.finding == Finding.NEEDS_HELP:
                record.recorded_at = now
                added.append(record)
        elif _read_replaced_fields(earlier) != _read_replaced_fields(record):
            record.pk = earlier.pk
            changed.append(record)

    ContactRecord.objects.bulk_create(added)
    ContactRecord.objects.bulk_update(changed, _REPLACED_FIELDS)
    removed = list(stored.values())  # those that no new record has claimed
    if removed:
        ContactRecord.objects.filter(pk__in=[contact.pk for contact in removed]).delete()

    if person_ids := {record.person_id for record in (*added, *changed, *removed)}:
        uuids = Person.records.filter(pk__in=person_ids).values_list("uuid", flat=True)
        publish_event(ContactsChanged(tuple(map(str, uuids)), now))


def _select_visits(viewer: Viewer) -> QuerySet[ContactRecord]:
    """Return the visible contacts at which a resident was seen at home."""
    visits = ContactRecord.objects.filter(IN_PERSON, channel__in=(Channel.VISIT, Channel.HELPER))
    return gate.filter_visible(visits, viewer, "list")


def find_last_household_visits(people: Sequence[Person], viewer: Viewer) -> dict[int, datetime]:
    """Return, by resident's primary key, the last visit to their home that does not say who was met."""
    visits = ContactRecord.objects.filter(person__in=people, channel=Channel.HOUSEHOLD)
    return dict(gate.filter_visible(visits, viewer, "list").values_list("person").annotate(Max("at")))


def find_last_visits(people: Sequence[Person], viewer: Viewer, now: datetime) -> list[tuple[int, datetime]]:
    """Return each resident's primary key with the time of the last visit by a worker, and of that by a helper."""
    visits = _select_visits(viewer).filter(person__in=people)
    latest = list(visits.values_list("person", "channel").annotate(last=Max("at")))

    # A helper's visit reveals that the resident receives care, so reading it is logged.
    helped_ids = {person_id for person_id, channel, _at in latest if channel == Channel.HELPER}
    helped = [person.uuid for person in people if person.pk in helped_ids]
    log_person_access(helped, field="care", purpose=gettext_noop("了解走访情况"), viewer=viewer, now=now)

    return [(person_id, at) for person_id, _channel, at in latest]


def build_visited_filter(viewer: Viewer, since: datetime | None) -> Q:
    """Return a `Q` for the people who were seen at home at or after a time, or ever."""
    visits = _select_visits(viewer)
    if since:
        visits = visits.filter(at__gte=since)
    return Q(pk__in=visits.values("person"))
