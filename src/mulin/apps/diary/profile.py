"""A worker's own diary on the pages of a resident and a building. Nobody sees a colleague's entries there."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from django.db.models import Max, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.diary.models import DiaryEntry
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import history, profile
from mulin.core.people.cells import build_record_visit_link
from mulin.core.people.history import HistoryItem, Topic
from mulin.core.people.models import Person
from mulin.core.places.models import Kind

DIARY_PERMISSION = "voice.record"


def _select_own_diary_entries(viewer: Viewer) -> QuerySet[DiaryEntry]:
    return gate.filter_visible(DiaryEntry.objects.filter(author=viewer.ref), viewer, "list")


def _list_diary_history(person: Person, viewer: Viewer, most: int) -> Iterator[HistoryItem]:
    """Yield the viewer's diary entries that tag a resident or were written at the resident's door."""
    about = Q(pk__in=DiaryEntry.objects.filter(people=person).values("pk"))
    if person.left_on is None:
        about |= Q(place=person.place_id, place__kind=Kind.DOOR)
    for entry in _select_own_diary_entries(viewer).filter(about).order_by("-heard_at", "-pk")[:most]:
        url = reverse("diary:entry", args=[entry.uuid])
        yield HistoryItem(entry.heard_at, _("民情日记"), entry.text, url=url, icon="lock", private=True)


def _find_last_visits(people: Sequence[Person], viewer: Viewer, _now: datetime) -> list[tuple[int, datetime]]:
    """Return each resident's last visit, counting an entry at a door as a visit to all who live there."""
    rows = _select_own_diary_entries(viewer).filter(
        place__in={person.place_id for person in people}, place__kind=Kind.DOOR
    )
    last = dict(rows.values_list("place").annotate(at=Max("heard_at")))
    return [(person.pk, last[person.place_id]) for person in people if person.place_id in last and not person.left_on]


def _build_visited_residents_filter(viewer: Viewer, since: datetime | None) -> Q:
    rows = _select_own_diary_entries(viewer).filter(place__kind=Kind.DOOR)
    return Q(place__in=(rows.filter(heard_at__gte=since) if since else rows).values("place"), left_on=None)


def _build_resident_profile_diary_section(person: Person, viewer: Viewer, _now: datetime) -> profile.ProfileSection:
    if person.left_on or not viewer.can(DIARY_PERMISSION, person.place_path):
        return profile.ProfileSection()
    return profile.ProfileSection(buttons=[build_record_visit_link(person.place)])


def register_profile() -> None:
    """Register the diary's part of a resident's history, profile and last visit."""
    history.register("diary", _list_diary_history, Topic.VISITS)
    profile.register("diary", _build_resident_profile_diary_section)
    profile.register_visit_source(
        "diary", _find_last_visits, verb=DIARY_PERMISSION, since=_build_visited_residents_filter
    )
