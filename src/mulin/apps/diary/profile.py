"""A worker's own diary on the page of a resident. Nobody sees a colleague's entries there."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.diary.models import DiaryEntry
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import history, profile
from mulin.core.people.desk.cells import build_record_visit_link
from mulin.core.people.history import HistoryItem, Topic
from mulin.core.people.models import Person
from mulin.core.places.models import Kind

DIARY_PERMISSION = "voice.record"


def _select_own_diary_entries(viewer: Viewer) -> QuerySet[DiaryEntry]:
    return gate.filter_visible(DiaryEntry.objects.filter(author=viewer.ref), viewer, "list")


def _list_diary_history(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    """Yield the viewer's diary entries that tag a resident or were written at the resident's door."""
    is_about_person = Q(pk__in=DiaryEntry.objects.filter(people=person).values("pk"))
    if person.left_on is None:
        is_about_person |= Q(place=person.place_id, place__kind=Kind.DOOR)

    entries = _select_own_diary_entries(viewer).filter(is_about_person).order_by("-heard_at", "-pk")
    for entry in entries[:limit]:
        url = reverse("diary:entry", args=[entry.uuid])
        yield HistoryItem(entry.heard_at, _("民情日记"), entry.text, url=url, icon="lock", private=True)


def _build_resident_profile_diary_section(person: Person, viewer: Viewer, _now: datetime) -> profile.ProfileSection:
    if person.left_on or not viewer.can(DIARY_PERMISSION, person.place_path):
        return profile.ProfileSection()
    return profile.ProfileSection(buttons=[build_record_visit_link(person.place, person)])


def register_profile() -> None:
    """Register the diary's part of a resident's history and profile."""
    history.register("diary", _list_diary_history, Topic.VISITS)
    profile.register("diary", _build_resident_profile_diary_section)
