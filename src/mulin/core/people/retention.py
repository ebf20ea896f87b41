"""Which handovers, and which whole records of guests and departed people, have expired; and their removal."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import Q, QuerySet

from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people import guests, personal_data
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.former_residents import build_taking_part_filter
from mulin.core.people.models import DataRequest, Handover, Person
from mulin.core.records import retention
from mulin.core.records.retention import compute_retention_cutoff
from mulin.core.refusals import Refusal

THREE_YEARS = 1096
TWO_YEARS = 731


def list_long_departed_people(now: datetime, days: int) -> QuerySet[Person]:
    """Return people who left before the cutoff and have no open request and nothing open in any app."""
    cutoff = compute_retention_cutoff(now, days)
    departed = Person.objects.filter(left_on__lt=to_local_date(cutoff))

    # Who goes on taking part is kept for as long as a guest would be.
    inactive_people = guests.exclude_active_guests(Person.objects.all(), cutoff)
    departed = departed.filter(~build_taking_part_filter() | Q(pk__in=inactive_people.values("pk")))
    departed = departed.exclude(data_requests__state=DataRequest.State.OPEN)
    return personal_data.exclude_people_with_open_items(departed).order_by("pk")


def list_inactive_guests(now: datetime, days: int) -> QuerySet[Person]:
    cutoff = compute_retention_cutoff(now, days)
    old_guests = guests.list_guests().filter(added_at__lt=cutoff).exclude(data_requests__state=DataRequest.State.OPEN)
    inactive_guests = guests.exclude_active_guests(old_guests, cutoff)
    return personal_data.exclude_people_with_open_items(inactive_guests).order_by("pk")


def erase_expired_people(people: Sequence[Person], now: datetime) -> int:
    erased_count = 0
    for person in people:
        try:
            erase_person(person=person, by=SYSTEM, now=now)
        except Refusal:  # something was opened for this person after the query; a later run tries again
            continue
        erased_count += 1
    return erased_count


def list_expired_data_handovers(now: datetime, days: int) -> QuerySet[Handover]:
    return Handover.objects.filter(made_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def delete_data_handovers(handovers: Sequence[Handover], now: datetime) -> int:
    retention.delete_rows(handovers, now)  # its count would include the handovers' subjects
    return len(handovers)
