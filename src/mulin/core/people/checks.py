"""Checks for `mulin verify`: nothing stays active for a departed person, and merges leave no duplicates.

What an older version left behind is a note, not a fault.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from uuid import UUID

from django.db.models import Count, Max
from django.utils import timezone

from mulin.core.people import life_events
from mulin.core.people.changes import departures
from mulin.core.people.models import Departure, Merge, Person
from mulin.core.records import checks
from mulin.core.records.checks import Finding


def _get_departure_check_time() -> datetime:
    """Return now, or the time of the last recorded departure if the clock has been set back before it."""
    now = timezone.now()
    last_noted_at = Departure.objects.aggregate(at=Max("noted_at"))["at"]
    return max(now, last_noted_at or now)


def _find_departed_people_with_active_rows(link: life_events.PersonLink, now: datetime) -> list[UUID]:
    rows = departures.find_active_rows_of_departed_people(link, now)
    if rows is None:
        return []
    return sorted(set(rows.values_list(f"{link.column}__uuid", flat=True)))


def _find_merged_people_with_duplicate_rows(link: life_events.PersonLink, now: datetime) -> list[UUID]:
    """Return the kept people with two active rows (`link.running`) that agree in the columns `link.once`."""
    if not link.once or link.running is None:
        return []

    uuid_column = f"{link.column}__uuid"
    kept_ids = Merge.objects.values("other__merged_into")
    rows_of_kept_people = link.running(now).filter(**{f"{link.column}__in": kept_ids})
    groups = rows_of_kept_people.order_by().values(uuid_column, *link.once)
    duplicates = groups.annotate(rows=Count("pk", distinct=True)).filter(rows__gt=1)
    return sorted({group[uuid_column] for group in duplicates})


def _find_departure_and_merge_problems() -> Iterator[tuple[Finding, bool]]:
    """Yield each departure or merge problem, and whether this version should have prevented it.

    This version writes a `Departure` row for each person who leaves, and sets `one_of_each` on each merge. Older
    versions did neither and did not always clean up, so a problem without these signs is taken to be theirs.
    """
    if not (Person.with_guests.filter(left_on__isnull=False).exists() or Merge.objects.exists()):
        return  # saves up to two queries for each foreign key to a person

    now = _get_departure_check_time()
    uuids_with_departure_row = set(Departure.objects.values_list("person__uuid", flat=True))
    # People for whom every merge reduced duplicate rows to one.
    deduplicated_uuids = set(Merge.objects.values_list("other__merged_into__uuid", flat=True))
    deduplicated_uuids -= set(
        Merge.objects.filter(one_of_each=False).values_list("other__merged_into__uuid", flat=True)
    )

    for link in life_events.list_person_links():  # a link is a foreign key to a person
        for uuid in _find_departed_people_with_active_rows(link, now):
            finding = _build_person_integrity_finding(uuid, f"已迁出或去世，但 {link.key} 中仍有未结束的记录")
            yield finding, uuid in uuids_with_departure_row

        for uuid in _find_merged_people_with_duplicate_rows(link, now):
            finding = _build_person_integrity_finding(uuid, f"档案合并后，{link.key} 中仍有两条重复记录")
            yield finding, uuid in deduplicated_uuids


def _build_person_integrity_finding(uuid: UUID, problem: str) -> Finding:
    return Finding(f"居民档案 {uuid}", problem)


def _verify_departures_and_merges() -> Iterator[int | Finding]:
    yield from (finding for finding, is_fault in _find_departure_and_merge_problems() if is_fault)
    yield 1  # progress: the whole check counts as one step


def _list_faults_from_older_versions() -> Iterator[Finding]:
    for finding, is_fault in _find_departure_and_merge_problems():
        if not is_fault:
            yield Finding(finding.where, f"{finding.what}（旧版本遗留）")


def register_checks() -> None:
    checks.register(
        checks.Check(
            "迁出、去世和合并",
            size=lambda: 1,
            run=_verify_departures_and_merges,
            notes=_list_faults_from_older_versions,
        )
    )
