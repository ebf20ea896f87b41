"""The staff search's notes of colleagues; the viewer's own are among the `sources`."""

from __future__ import annotations

from django.db.models import Exists, OuterRef, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.diary.desk.entries import log_reading
from mulin.apps.diary.models import DiaryEntry
from mulin.apps.diary.policies import SHARED
from mulin.apps.diary.search import DIARY
from mulin.core import gate
from mulin.core.records.search import build_column_search_filter, filter_by_search
from mulin.portal.search.hits import Search, SearchHit, StaffSearchSection
from mulin.portal.templatetags.mulin import day


def _find_shared_notes(search: Search, _most: int) -> QuerySet[DiaryEntry]:
    if search.is_single_character:
        return DiaryEntry.objects.none()

    # The index also holds what the writer means to do, which colleagues do not read.
    has_words = build_column_search_filter(search.words, ["text", "additions__text"])
    notes = DiaryEntry.objects.filter(Exists(DiaryEntry.objects.filter(has_words, pk=OuterRef("pk"))))

    notes = gate.filter_visible(notes.exclude(author=search.viewer.ref), search.viewer, SHARED)
    return filter_by_search(notes, DIARY, search.words).select_related("place").prefetch_related("people", "additions")


def _show_shared_notes(search: Search, notes: list[DiaryEntry]) -> list[SearchHit]:
    return [
        SearchHit(
            url=reverse("diary:entry", args=[note.uuid]),
            head=search.highlight(_("、").join(person.name for person in note.people.all()) or note.place.title),
            text=search.highlight(" ".join([note.text, *(addition.text for addition in note.additions.all())])),
            details=(day(note.heard_at),),
            icon="pencil-line",
        )
        for note in log_reading(notes, search.viewer)
    ]


NOTES = StaffSearchSection("notes", gettext_lazy("同事的记录"), "voice.record", _find_shared_notes, _show_shared_notes)
