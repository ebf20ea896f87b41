"""The notes on the page of a resident: the viewer's own, and those that colleagues share."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Exists, OuterRef, Q
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.diary.models import DiaryAddition, DiaryEntry, VisitResult, format_stored_result
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import history, profile
from mulin.core.people.desk.cells import build_record_visit_link
from mulin.core.people.entry_text import get_actor_names
from mulin.core.people.history import HistoryItem, Topic
from mulin.core.people.models import Change, Person
from mulin.core.places.models import Kind

DIARY_PERMISSION = "voice.record"


def _build_own_door_filter(person: Person) -> Q:
    """Match the private notes that name only a resident's door, and were made while she was on record there."""
    moves = Change.objects.filter(person=person, field=Change.PLACE, edit__at__gt=OuterRef("heard_at"))
    links = DiaryEntry.people.through.objects.filter(diaryentry=OuterRef("pk"))
    is_at_door = Q(place=person.place_id, place__kind=Kind.DOOR, is_shared=False)
    return is_at_door & Q(heard_at__gte=person.added_at) & ~Exists(moves) & ~Exists(links)


def _list_diary_history(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    """Yield the notes about a resident; one with nothing but a result is already there as its contact."""
    is_about_person = Q(pk__in=DiaryEntry.objects.filter(people=person).values("pk"))
    if person.left_on is None:
        is_about_person |= _build_own_door_filter(person)

    notes = DiaryEntry.objects.filter(is_about_person, Q(author=viewer.ref) | Q(is_shared=True))
    has_additions = Exists(DiaryAddition.objects.filter(entry=OuterRef("pk")))
    notes = notes.filter(~Q(text__in=[format_stored_result(result) for result in VisitResult]) | has_additions)
    entries = list(gate.filter_visible(notes, viewer, "read").order_by("-heard_at", "-pk")[:limit])
    names = get_actor_names({entry.author for entry in entries if entry.is_shared})
    for entry in entries:
        yield HistoryItem(
            entry.heard_at,
            _("随手记") if entry.is_shared else _("民情日记"),
            entry.text or _("（仅照片）"),
            stands=names.get(entry.author, "") if entry.is_shared else "",
            url=reverse("diary:entry", args=[entry.uuid]),
            icon="pencil-line" if entry.is_shared else "lock",
            private=not entry.is_shared,
        )


def _build_resident_profile_diary_section(person: Person, viewer: Viewer, _now: datetime) -> profile.ProfileSection:
    if person.left_on or not viewer.can(DIARY_PERMISSION, person.place_path):
        return profile.ProfileSection()
    return profile.ProfileSection(buttons=[build_record_visit_link(person.place, person)])


def register_profile() -> None:
    """Register the diary's part of a resident's history and profile."""
    history.register("diary", _list_diary_history, Topic.VISITS)
    profile.register("diary", _build_resident_profile_diary_section)
