"""Queries for a diary's entries, its open follow-ups and the people at an entry's address, as permitted."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from django.db.models import BigIntegerField, Exists, OuterRef, Prefetch, Q, QuerySet, Value
from django.http import Http404

from mulin.apps.diary.models import DiaryEntry, DiaryHandOver, DiaryThing, DiaryVoice, Way
from mulin.apps.diary.rules import is_name_mentioned
from mulin.apps.diary.search import DIARY, get_author_search_tags
from mulin.core import gate
from mulin.core.dates import start_of_day
from mulin.core.gate import Viewer
from mulin.core.people.models import Household, Person
from mulin.core.people.queries import list_current_residents
from mulin.core.records import search

ROWS = 20


def select_diary_entries(viewer: Viewer, *, author: str = "", until: datetime | None = None) -> QuerySet[DiaryEntry]:
    """Return the entries of the viewer's own or a handed-over diary, latest first, as written up to `until`."""
    entries = gate.filter_visible(DiaryEntry.objects.filter(author=author or viewer.ref), viewer, "list")
    return prefetch_diary_entry_relations(entries, until).order_by("-heard_at", "-written_at", "-pk")


def count_entries_left_behind(viewer: Viewer) -> int:
    """Count the notes that the viewer wrote where she no longer works."""
    written = DiaryEntry.objects.filter(author=viewer.ref)
    return written.exclude(pk__in=gate.filter_visible(written, viewer, "list").values("pk")).count()


def prefetch_diary_entry_relations(
    entries: QuerySet[DiaryEntry], until: datetime | None = None
) -> QuerySet[DiaryEntry]:
    """Prefetch diary entries' people, issues (`things`) and voices (`drawn`), the last two only up to `until`."""
    voice_links = DiaryVoice.objects.select_related("voice__thread")
    issues = DiaryThing.objects.all()
    if until:
        voice_links = voice_links.filter(at__lte=until)
        issues = issues.filter(at__lte=until)

    prefetches = [Prefetch("drawn", voice_links.order_by("pk")), Prefetch("things", issues.order_by("pk"))]
    return entries.select_related("place").prefetch_related("people", *prefetches)


def get_diary_handover_time(viewer: Viewer, author: str) -> datetime:
    """Return when a diary was handed to the viewer, who may read nothing later; raise 404 if it was not."""
    handover = DiaryHandOver.objects.filter(author=author, successor=viewer.ref, ended_at=None).first()
    if handover is None or not viewer.ref:
        raise Http404
    return handover.at


def search_diary_entries(viewer: Viewer, words: str) -> QuerySet[DiaryEntry]:
    """Return the viewer's own diary entries that contain every word, most recently written first."""
    entries = gate.filter_visible(DiaryEntry.objects.all(), viewer, "search")
    matching_entries = search.filter_by_search(entries, DIARY, words, marks=get_author_search_tags(viewer.ref))
    return prefetch_diary_entry_relations(matching_entries)


def filter_entries_by_year(entries: QuerySet[DiaryEntry], year: int) -> QuerySet[DiaryEntry]:
    return entries.filter(heard_at__gte=start_of_day(date(year, 1, 1)), heard_at__lt=start_of_day(date(year + 1, 1, 1)))


def select_diary_entry_related_rows(entry: DiaryEntry, until: datetime | None) -> dict[str, QuerySet[Any]]:
    """Return a diary entry's issues, additions and voices, as written up to `until`."""
    related_rows: dict[str, QuerySet[Any]] = {
        "things": entry.things.all(),
        "additions": entry.additions.all(),
        "drawn": entry.drawn.select_related("voice__thread", "voice__words"),
    }
    if until:
        related_rows = {name: rows.filter(at__lte=until) for name, rows in related_rows.items()}
    return {name: rows.order_by("pk") for name, rows in related_rows.items()}


@dataclass(frozen=True)
class DueDiaryItem:
    """A diary item to come back to: an issue with a deadline, or an entry with a follow-up date."""

    entry: DiaryEntry
    thing: DiaryThing | None
    due_on: date
    late: bool


def select_open_diary_issues(viewer: Viewer) -> QuerySet[DiaryThing]:
    """Return the open supervised issues of the viewer's diary, and of handed-over diaries up to the handover."""
    handovers = DiaryHandOver.objects.filter(
        author=OuterRef("entry__author"), successor=viewer.ref, ended_at=None, at__gte=OuterRef("at")
    )
    readable_entries = gate.filter_visible(DiaryEntry.objects.filter(_build_author_filter(viewer)), viewer, "list")
    issues = DiaryThing.objects.filter(entry__in=readable_entries, way=Way.WATCHED, done_at=None, due_on__isnull=False)
    return issues.filter(Q(entry__author=viewer.ref) | Exists(handovers))


def select_open_follow_ups(viewer: Viewer) -> QuerySet[DiaryEntry]:
    """Return the entries still to be followed up, in the viewer's own diary and in handed-over ones."""
    entries = DiaryEntry.objects.filter(_build_author_filter(viewer), follow_on__isnull=False, followed_at=None)
    return gate.filter_visible(entries, viewer, "list")


def _build_author_filter(viewer: Viewer) -> Q:
    """Return a filter on own and handed-over diaries, so that the database can use its index by author."""
    handovers = DiaryHandOver.objects.filter(successor=viewer.ref, ended_at=None)
    return Q(author=viewer.ref) | Q(author__in=handovers.values("author"))


def select_open_diary_items(viewer: Viewer) -> QuerySet[Any, tuple[date, datetime, int, int | None]]:
    """Return the keys of the viewer's open supervised issues and follow-ups, earliest due first.

    A key is the due day, the entry's time, the entry's id and the issue's id, which is None for a follow-up.
    """
    issues = select_open_diary_issues(viewer)
    follow_ups = select_open_follow_ups(viewer)
    follow_ups_without_issue = follow_ups.annotate(thing=Value(None, output_field=BigIntegerField()))
    follow_up_keys = follow_ups_without_issue.values_list("follow_on", "heard_at", "pk", "thing").order_by()
    issue_keys = issues.values_list("due_on", "entry__heard_at", "entry_id", "pk").order_by()
    return issue_keys.union(follow_up_keys, all=True).order_by("due_on", "entry__heard_at", "entry_id", "pk")  # type: ignore[return-value]


def load_due_diary_items(keys: Iterable[tuple[date, datetime, int, int | None]], *, today: date) -> list[DueDiaryItem]:
    """Load the diary entries and issues for some keys from `select_open_diary_items`."""
    keys = list(keys)
    entry_ids = {entry_id for _due_on, _heard_at, entry_id, _issue_id in keys}
    entries = DiaryEntry.objects.select_related("place").in_bulk(entry_ids)
    issue_ids = {issue_id for _due_on, _heard_at, _entry_id, issue_id in keys if issue_id}
    issues = DiaryThing.objects.in_bulk(issue_ids)
    return [
        DueDiaryItem(entries[entry_id], issues.get(issue_id), due_on=due_on, late=due_on < today)
        for due_on, _heard_at, entry_id, issue_id in keys
    ]


def count_open_diary_items(viewer: Viewer, *, today: date) -> tuple[int, int]:
    """Count the viewer's open diary items, and how many of them are overdue."""
    due_days = [due_on for due_on, *_rest in select_open_diary_items(viewer)]
    return len(due_days), sum(due_on < today for due_on in due_days)


def list_residents_at_diary_address(entry: DiaryEntry, viewer: Viewer) -> tuple[list[Household], list[Person]]:
    """Return the households and people at a diary entry's address that the viewer may see."""
    is_occupied = Exists(list_current_residents().filter(household=OuterRef("pk")))
    households_at_door = Household.objects.filter(is_occupied | Q(pk=entry.household_id), door=entry.place_id)
    households = list(gate.filter_visible(households_at_door, viewer, "read").order_by("label", "pk"))

    is_tagged = Q(pk__in=entry.people.values("pk"))
    lives_at_door = Q(place=entry.place_id, place__kind="door")
    residents = list_current_residents().filter(lives_at_door | is_tagged)
    people = list(gate.filter_visible(residents, viewer, "read").order_by("birth_year", "pk")[:50])
    return households, people


def guess_mentioned_person(people: Iterable[Person], text: str) -> list[Person]:
    """Return a list with the one person whom a text names; it is empty if none or several match."""
    mentioned_people = [person for person in people if is_name_mentioned(person.name, text)]
    return mentioned_people if len(mentioned_people) == 1 else []
