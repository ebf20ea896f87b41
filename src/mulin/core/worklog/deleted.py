"""Deleted write-ups, which keep the facts of their withdrawn event for a while so that it can be recorded again."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import datetime, timedelta

from django.db import transaction
from django.db.models import Q, QuerySet

from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.people.models import Merge, Person
from mulin.core.places.models import Place
from mulin.core.records import attachments
from mulin.core.records.models import Attachment
from mulin.core.worklog.models import PARTY_CATEGORIES, Writeup
from mulin.core.worklog.queries import PERMISSION
from mulin.core.worklog.sources import Attendee, Event, EventFacts, get_source_for_category

KEPT_FOR = timedelta(days=30)


def serialize_facts(event: Event, attendees: Sequence[Attendee]) -> str:
    """Return the value of `Writeup.deleted_facts`."""
    facts = {
        "starts_at": event.starts_at.isoformat(),
        "room": event.room,
        "group": str(event.group.uuid) if event.group else None,
        "people": [str(attendee.person.uuid) for attendee in attendees if attendee.person],
        "names": [attendee.name for attendee in attendees if not attendee.person],
        "headcount": event.headcount,
        "minutes": event.minutes,
    }
    return json.dumps(facts, ensure_ascii=False)


def forget_attendee(writeup: Writeup, person: Person) -> None:
    """Take a person out of a deleted write-up's facts, without saving; the headcount stays."""
    if writeup.deleted_facts:
        facts = json.loads(writeup.deleted_facts)
        facts["people"] = [uuid for uuid in facts["people"] if uuid != str(person.uuid)]
        writeup.deleted_facts = json.dumps(facts, ensure_ascii=False)


def load_facts(writeup: Writeup) -> EventFacts:
    """Return the facts of a deleted event; a record that was merged since gives way to the one that was kept."""
    facts = json.loads(writeup.deleted_facts)
    kept_ids = Merge.objects.filter(other__uuid__in=facts["people"]).values("kept")
    people = Person.objects.filter(Q(uuid__in=facts["people"]) | Q(pk__in=kept_ids), merge=None).order_by("pk")
    return EventFacts(
        category=writeup.category,
        title=writeup.thread.title,
        starts_at=datetime.fromisoformat(facts["starts_at"]),
        room=facts["room"],
        place=Place.objects.get(path=writeup.thread.place_path),
        group=Group.objects.filter(uuid=facts["group"]).first(),
        attendees=[*(Attendee(person.name, person) for person in people), *map(Attendee, facts["names"])],
        headcount=facts["headcount"],
        minutes=facts["minutes"],
    )


def build_withdrawn_event(writeup: Writeup, facts: EventFacts) -> Event:
    """Return the event of a deleted write-up, which its app no longer lists."""
    return Event(
        source=get_source_for_category(facts.category).name,
        thread=writeup.thread,
        order=writeup.order,
        title=facts.title,
        starts_at=facts.starts_at,
        room=facts.room,
        place=facts.place,
        group=facts.group,
        headcount=0,
        default_category=facts.category,
    )


def list_deleted_writeups(viewer: Viewer) -> list[Writeup]:
    """Return the deleted write-ups that a viewer may restore, the latest first; a branch's meetings need party work."""
    in_scope = viewer.build_scope_filter(PERMISSION, "thread__place_path")
    writeups = Writeup.objects.filter(in_scope, deleted_at__isnull=False).select_related("thread")
    branches = Group.objects.filter(kind=GroupKind.BRANCH).values_list("uuid", flat=True)

    def is_visible(writeup: Writeup) -> bool:
        if viewer.can("meeting.call", writeup.thread.place_path):
            return True
        return writeup.category not in PARTY_CATEGORIES and writeup.thread.holder_ref not in map(str, branches)

    return [writeup for writeup in writeups.order_by("-deleted_at") if is_visible(writeup)]


def list_writeup_files(writeup: Writeup) -> QuerySet[Attachment]:
    """Return the photos and sheets of an event that was entered afterwards, which is alone on its thread."""
    return Attachment.objects.filter(thread=writeup.thread_id, role__startswith="log-").order_by("pk")


def purge_deleted_writeups(*, now: datetime) -> None:
    """Remove for good the write-ups that were deleted more than `KEPT_FOR` ago, with their files."""
    expired_writeups = Writeup.objects.filter(deleted_at__lt=now - KEPT_FOR)
    if not expired_writeups.exists():
        return

    with transaction.atomic():
        for writeup in expired_writeups.select_for_update().order_by("pk"):
            for file in list_writeup_files(writeup):
                attachments.delete_attachment(file, by=SYSTEM, now=now)
            writeup.delete()
