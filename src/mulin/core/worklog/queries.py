"""Queries of the work log: events with their write-ups, files, absentees and history."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import replace
from datetime import date, datetime, timedelta
from difflib import SequenceMatcher
from typing import Any

from django.db.models import QuerySet
from django.http import Http404

from mulin.core.access.actor_names import get_actor_names_with_residents
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, Membership
from mulin.core.groups.queries import list_group_memberships, may_see_member_list
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.people.models import ErasedCount
from mulin.core.people.past.erased_counts import sum_erased_counts
from mulin.core.places.normalization import build_name_key
from mulin.core.records.models import Attachment, Thread
from mulin.core.records.writing import load_thread_entries
from mulin.core.worklog.entry_text import WRITTEN_UP
from mulin.core.worklog.models import Category, Note, PartyForm, Writeup
from mulin.core.worklog.proceedings import parse_proceedings
from mulin.core.worklog.sources import (
    PARTY_DAY,
    Event,
    EventDetails,
    EventFacts,
    EventQuery,
    get_event_source,
    list_event_sources,
)

PERMISSION = "activity.run"
SIMILAR_TITLE_RATIO = 0.6
SAME_TITLE_DAYS = timedelta(days=3)
# The figures of an event that outlast an erasure (`erased_members`).
EXPECTED = "expected"
NAMED = "named"


def list_events(query: EventQuery) -> list[Event]:
    """Return the events that a query chooses, the latest first, each with its write-up and files."""
    events = [event for source in list_event_sources() for event in source.list_events(query)]
    thread_ids = {event.thread.pk for event in events}

    writeups = {
        (writeup.thread_id, writeup.order): writeup for writeup in Writeup.objects.filter(thread__in=thread_ids)
    }
    # A thread may hold several events, told apart by `order`; a file's role is "log-<kind>-<order>".
    files_by_thread = defaultdict(list)
    for file in Attachment.objects.filter(thread__in=thread_ids, role__startswith="log-").order_by("pk"):
        files_by_thread[file.thread_id].append(file)

    for event in events:
        event.writeup = writeups.get((event.thread.pk, event.order))
        event.files = [file for file in files_by_thread[event.thread.pk] if file.role.endswith(f"-{event.order}")]
    return sorted(events, key=lambda event: (event.starts_at, event.thread.pk), reverse=True)


def list_events_by_key(keys: Collection[str], viewer: Viewer, *, with_read_only: bool = False) -> list[Event]:
    """Return those of the events with these keys ("<thread number>/<order>") that the viewer may see."""
    numbers = set()
    for key in keys:
        number, _slash, _order = key.partition("/")
        numbers.add(number)

    query = EventQuery(viewer=viewer, numbers=numbers, unfinished=True, with_read_only=with_read_only)
    return [event for event in list_events(query) if event.key in keys]


def get_event_or_404(key: str, viewer: Viewer, *, with_read_only: bool = False) -> Event:
    """Return the event with this key, held or still to be finished, if the viewer may see it."""
    events = list_events_by_key({key}, viewer, with_read_only=with_read_only)
    if not events:
        raise Http404
    return events[0]


def find_unannounced_event(number: str, viewer: Viewer) -> Event | None:
    """Return the event that was entered afterwards under a number, also if it has got a new one since."""
    thread = Thread.objects.filter(number=number, public=False).first()
    if thread is None:
        return None
    if thread.continues_in:
        return find_unannounced_event(thread.continues_in, viewer)
    return next(iter(list_events(EventQuery(viewer=viewer, numbers=[number]))), None)


def load_event_details(event: Event) -> EventDetails:
    """Return an event's attendees and what else its own app has recorded, with the write-up's proceedings."""
    details = get_event_source(event).load_details(event)
    proceedings = event.proceedings
    return replace(
        details,
        speeches=[*details.speeches, *(opinion.describe() for opinion in proceedings.opinions)],
        votes=[*details.votes, *(vote.describe() for vote in proceedings.votes)],
        ratings=[*details.ratings, *(totals.describe() for totals in proceedings.ratings)],
        kind_name=proceedings.title or details.kind_name,
    )


def select_writeups_awaiting_answers() -> QuerySet[Writeup]:
    """Return the write-ups that keep an unanswered opinion. Typed words cannot match, as JSON escapes their quotes."""
    return Writeup.objects.filter(proceedings__contains='"answer": ""', deleted_at=None)


def list_rating_totals(thread: Thread) -> list[str]:
    """Return a sentence on each subject whose ratings were written up as totals."""
    texts = Writeup.objects.filter(thread=thread).values_list("proceedings", flat=True)
    return [totals.describe() for text in texts for totals in parse_proceedings(text).ratings]


def list_notes(event: Event) -> list[Note]:
    """Return the points of an event's write-up."""
    return list(event.writeup.notes.all()) if event.writeup else []


def list_report_numbers(threads: Any) -> QuerySet[Note, str]:
    """Return the numbers of the reports that were made from the write-ups of some threads."""
    notes = Note.objects.filter(writeup__thread__in=threads).exclude(report_number="")
    return notes.values_list("report_number", flat=True)


def list_event_members(group: Group | None, day: date, viewer: Viewer) -> list[Membership]:
    """Return a group's memberships on a day, or none if the viewer may not see its member list."""
    if group is None or not may_see_member_list(viewer, group):
        return []
    return list(list_group_memberships(group, day, viewer=viewer).order_by("pk"))


def _get_entry_time(membership: Membership) -> datetime:
    return membership.added_at or start_of_day(membership.starts_on)


def list_expected_members(event: Event, details: EventDetails, viewer: Viewer) -> list[Membership]:
    """Return the memberships of those who were expected at an event.

    Somebody whose day of joining is unknown was expected if she came, or was on the list when the event was written
    up. If the group had no list by then, the members with whom it began count.
    """
    members = list_event_members(event.group, event.day, viewer)
    if not members:
        return []

    written_at = event.writeup.recorded_at if event.writeup else end_of_day(event.day)
    listed_by = max(written_at, min(map(_get_entry_time, members)))
    present_people = {attendee.person for attendee in details.attendees}
    return [
        member
        for member in members
        if not member.start_unknown or _get_entry_time(member) <= listed_by or member.person in present_people
    ]


def build_erased_kind(figure: str, event: Event) -> str:
    """Return the `ErasedCount.kind` of one of an event's figures."""
    return f"{figure}:{event.thread.pk}/{event.order}"


def _count_erased(figure: str, event: Event) -> int:
    return sum_erased_counts(ErasedCount.objects.filter(kind=build_erased_kind(figure, event)))


def count_expected_members(event: Event, members: Sequence[Membership]) -> int:
    """Count the members who were expected, with those whose records were erased since."""
    return len(members) + _count_erased(EXPECTED, event) if members else 0


def is_for_whole_branch(event: Event) -> bool:
    """Return whether every member was expected, which holds neither for the committee nor for a subgroup."""
    return bool({PARTY_DAY, PartyForm.ASSEMBLY, PartyForm.LECTURE} & set(event.counts_as))


def list_absentees(event: Event, details: EventDetails, members: Sequence[Membership]) -> list[str]:
    """Name the members who did not come to an event for the whole branch, with the reason where one is known.

    Nobody is called absent if some of those who came were only counted.
    """
    if not is_for_whole_branch(event) or not details.attendees:
        return []
    unnamed_count = event.headcount - len(details.attendees)
    if unnamed_count > 0 and unnamed_count > _count_erased(NAMED, event):
        return []

    present_people = {attendee.person for attendee in details.attendees}
    absentees = []
    for member in members:
        if member.person not in present_people:
            reason = member.describe_status_on(event.day)
            absentees.append(f"{member.person.name}（{reason}）" if reason else member.person.name)
    return absentees


def _is_likely_same_event(event: Event, facts: EventFacts) -> bool:
    """Return whether an event has the same title, or on the same day a similar title or the same time and category.

    A branch's assembly of that day is asked about under any title, as its election writes one up by itself.
    """
    event_title = build_name_key(event.title)
    new_title = build_name_key(facts.title)
    if event_title == new_title:
        return True
    if event.day != to_local_date(facts.starts_at):
        return False

    has_known_time = event.clock is not None
    is_same_slot = has_known_time and event.starts_at == facts.starts_at and event.category == facts.category
    contains_other = event_title in new_title or new_title in event_title
    are_both_party_meetings = event.category == facts.category == Category.PARTY_MEETING
    may_be_that_assembly = (
        are_both_party_meetings and event.group == facts.group and PartyForm.ASSEMBLY in event.counts_as
    )
    if is_same_slot or contains_other or may_be_that_assembly:
        return True
    return SequenceMatcher(None, event_title, new_title).ratio() >= SIMILAR_TITLE_RATIO


def list_likely_duplicates(facts: EventFacts, viewer: Viewer) -> list[Event]:
    """Return a place's events, recorded or only planned, that a new write-up may be about."""
    day = to_local_date(facts.starts_at)
    query = EventQuery(
        viewer=viewer,
        first_day=day - SAME_TITLE_DAYS,
        last_day=day + SAME_TITLE_DAYS,
        path=facts.place.path,
        unfinished=True,
    )
    return [event for event in list_events(query) if event.place == facts.place and _is_likely_same_event(event, facts)]


def get_recorder_name(event: Event) -> str:
    """Return the name of the recorder that was typed, or else of whoever first wrote an event up, or ""."""
    if event.proceedings.recorder:
        return event.proceedings.recorder
    if event.writeup is None:
        return ""
    return get_actor_names_with_residents([event.writeup.recorded_by]).get(event.writeup.recorded_by, "")


def list_edits(event: Event) -> list[tuple[datetime, str]]:
    """Return when and by whom an event's write-up was saved, the latest first."""
    entries = [entry for entry in load_thread_entries(event.thread) if entry.verb == WRITTEN_UP]
    entries = [entry for entry in entries if entry.payload["order"] == event.order]
    names = get_actor_names_with_residents(entry.actor for entry in entries)
    return [(entry.at, names.get(entry.actor, "")) for entry in reversed(entries)]


def compose_group_post(event: Event) -> str:
    """Return the text that tells a chat group of an event, in Chinese and without names."""
    if event.clock is None:
        day_part = ""
    elif event.clock.hour < 12:
        day_part = "上午"
    elif event.clock.hour < 18:
        day_part = "下午"
    else:
        day_part = "晚上"

    # An activity is "carried out" (开展) and its kind named after the title; a meeting is "convened" (召开).
    activity_kinds = {Category.PARTY_DAY: "主题党日活动", Category.SERVICE: "志愿服务活动", Category.ACTIVITY: "活动"}
    verb = "开展" if event.category in activity_kinds else "召开"
    title_names_its_kind = event.title.endswith(("活动", "讲座"))
    ending = "" if title_names_its_kind else activity_kinds.get(event.category, "")

    organiser = event.group.name if event.group else event.place.name
    attendance = f"，{event.headcount}人参加" if event.headcount else ""
    return f"{format_chinese_date(event.day)}{day_part}，{organiser}{verb}“{event.title}”{ending}{attendance}。"
