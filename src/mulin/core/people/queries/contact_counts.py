"""Counting workers' visits and calls.

One worker's visits to one door on one day count once, as do her calls to one resident.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection
from typing import Any

from django.db.models import Case, CharField, Count, F, Min, Q, QuerySet, Value, When
from django.db.models.functions import Cast, Concat, TruncDate

from mulin.core.db.community_paths import select_community_path
from mulin.core.people.models import ContactRecord
from mulin.core.people.past.erased_counts import Counted, Recount, select_erased_counts, sum_erased_counts_by_place
from mulin.core.places.models import Kind
from mulin.core.publications.work_summary import SummaryScope

# The kinds of contact, as `ErasedCount` stores them.
VISITS = "contacts.visits"
CALLS = "contacts.calls"
_CHANNELS = {
    VISITS: (ContactRecord.Channel.VISIT, ContactRecord.Channel.HOUSEHOLD),
    CALLS: (ContactRecord.Channel.CALL,),
}


def _select_made_contacts(kind: str, records: QuerySet[ContactRecord]) -> QuerySet[Any]:
    """Return the records of a kind at which somebody was reached; those with one `occasion` count once."""
    made_contacts = records.filter(channel__in=_CHANNELS[kind], place__isnull=False)
    made_contacts = made_contacts.exclude(finding=ContactRecord.Finding.MISSED)

    # A resident without a door counts as a door.
    is_at_door = Q(place__kind=Kind.DOOR) & ~Q(channel=ContactRecord.Channel.CALL)
    door_or_person = Case(When(is_at_door, then=F("place__path")), default=Cast("person", CharField()))
    return made_contacts.order_by().annotate(
        community=select_community_path("place__path"),
        day=TruncDate("at"),
        occasion=Concat("actor", Value(" "), Cast("day", CharField()), Value(" "), door_or_person),
    )


def select_contacts_in_scope(scope: SummaryScope) -> QuerySet[ContactRecord]:
    in_scope = scope.build_filter(at="at", path="place__path", actor=Q(actor=scope.viewer.ref))
    return ContactRecord.objects.filter(in_scope)


def count_contacts(kind: str, scope: SummaryScope) -> Counter[str]:
    """Count a period's visits or calls by community, with those whose records were deleted since."""
    erased_counts = select_erased_counts(kind, scope.first_day, scope.last_day).filter(
        place_path__startswith=scope.path
    )
    counts = sum_erased_counts_by_place(
        erased_counts.filter(actor=scope.viewer.ref) if scope.own_work else erased_counts
    )

    communities = _select_made_contacts(kind, select_contacts_in_scope(scope)).values_list("community")
    counts.update(dict(communities.annotate(n=Count("occasion", distinct=True))))
    return counts


def select_one_record_per_visit(records: QuerySet[ContactRecord]) -> QuerySet[ContactRecord]:
    """Return the first of some records for each visit that counts."""
    visits = _select_made_contacts(VISITS, records).values("community", "occasion")
    return ContactRecord.objects.filter(pk__in=visits.annotate(first=Min("pk")).values("first"))


def prepare_contact_count(person_ids: Collection[int]) -> Recount:
    """Return a function that counts the visits and calls that rest on some people's contacts alone."""
    own_records = ContactRecord.objects.filter(person__in=person_ids)
    others_records = ContactRecord.objects.filter(place__in=own_records.values("place")).exclude(person__in=person_ids)

    def collect_contacts(records: QuerySet[ContactRecord]) -> set[tuple[Counted, str]]:
        columns = ("community", "day", "actor", "occasion")
        return {
            (Counted(kind, path, day, actor), occasion)
            for kind in _CHANNELS
            for path, day, actor, occasion in _select_made_contacts(kind, records).values_list(*columns)
        }

    def count_own_contacts() -> Counter[Counted]:
        own_contacts = collect_contacts(own_records) - collect_contacts(others_records)
        return Counter(counted for counted, _occasion in own_contacts)

    return count_own_contacts
