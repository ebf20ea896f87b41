"""Queries for printing a diary: its volumes, their entries, and the entries about one person."""

from __future__ import annotations

import math
from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from django.db.models import Count, Prefetch, QuerySet
from django.db.models.functions import ExtractYear
from django.http import Http404

from mulin.apps.diary.models import DiaryAddition, DiaryEntry, DiaryThing
from mulin.apps.diary.personal_data import select_entries_mentioning_person
from mulin.apps.diary.queries.entries import filter_entries_by_year, prefetch_diary_entry_relations
from mulin.core import gate
from mulin.core.dates import ZONE
from mulin.core.gate import Viewer
from mulin.core.people.models import Person

_ADDITIONS = DiaryAddition.objects.order_by("pk")
# About 250 pages: as many as can be bound, and printed within ten seconds.
ENTRIES_PER_VOLUME = 2000


@dataclass(frozen=True)
class DiaryVolume:
    """A printable volume of a diary: its year, its part (0 if there is only one), and the year's entry count."""

    year: int
    part: int
    count: int


def list_diary_volumes(viewer: Viewer, *, author: str = "") -> list[DiaryVolume]:
    """Return the volumes of the viewer's own or a handed-over diary, latest year first."""
    entries = gate.filter_visible(DiaryEntry.objects.filter(author=author or viewer.ref), viewer, "print")
    entries = entries.annotate(year=ExtractYear("heard_at", tzinfo=ZONE))
    counts_by_year = entries.order_by().values("year").annotate(n=Count("pk"))

    volumes = []
    for year, count in sorted(counts_by_year.values_list("year", "n"), reverse=True):
        part_count = math.ceil(count / ENTRIES_PER_VOLUME)
        parts = range(1, part_count + 1) if part_count > 1 else (0,)
        volumes += [DiaryVolume(year, part, count) for part in parts]

    return volumes


def list_diary_volume_entries(
    viewer: Viewer, year: int, part: int, *, author: str = "", until: datetime | None = None
) -> list[DiaryEntry]:
    """Return a diary volume's entries in the order of the conversations noted; raise 404 if there are none."""
    entries = gate.filter_visible(DiaryEntry.objects.filter(author=author or viewer.ref), viewer, "print")
    entries = _prefetch_diary_entries_with_additions(filter_entries_by_year(entries, year), until)
    entries = entries.order_by("heard_at", "written_at", "pk")

    start = max(0, part - 1) * ENTRIES_PER_VOLUME  # parts count from 1; a year's only volume is part 0
    volume_entries = list(entries[start : start + ENTRIES_PER_VOLUME])
    if not volume_entries:
        raise Http404

    return volume_entries


def get_person_and_diary_mentions(viewer: Viewer, person: UUID) -> tuple[Person, QuerySet[DiaryEntry]]:
    """Return a person and the viewer's own entries that tag or name that person, oldest first."""
    resident = Person.objects.filter(uuid=person).first()
    if resident is None:
        raise Http404

    own_entries = select_entries_mentioning_person(resident).filter(author=viewer.ref)
    entries = gate.filter_visible(own_entries, viewer, "print").select_related("place")
    prefetches = [Prefetch("things", DiaryThing.objects.order_by("pk")), Prefetch("additions", _ADDITIONS)]
    return resident, entries.prefetch_related("people", *prefetches)


def filter_selected_diary_entries(entries: QuerySet[DiaryEntry], selected_uuids: Collection[str]) -> list[DiaryEntry]:
    """Return the diary entries whose uuids were selected for copying."""
    return [entry for entry in entries if str(entry.uuid) in selected_uuids]


def _prefetch_diary_entries_with_additions(
    entries: QuerySet[DiaryEntry], until: datetime | None = None
) -> QuerySet[DiaryEntry]:
    additions = _ADDITIONS.filter(at__lte=until) if until else _ADDITIONS
    return prefetch_diary_entry_relations(entries, until).prefetch_related(Prefetch("additions", additions))
