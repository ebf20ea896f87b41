"""Meetings in the work log: listing them, telling what was said and decided, and recording them afterwards.

A meeting that was requested or announced in Mulin has a public thread. One that was only recorded afterwards, in the
work log, has `thread.public` set to False.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from operator import itemgetter
from typing import Any, cast

from django.db.models import Count, F, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.deliberation.models import Duty, Opinion, Remark, Speech
from mulin.apps.deliberation.queries.duties import list_rating_sentences
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import GroupKind
from mulin.core.meetings.actions import recording
from mulin.core.meetings.models import ERASED_NAME, Attendance, Meeting
from mulin.core.meetings.queries import HELD_STATES, load_meeting_state
from mulin.core.meetings.rules.recording import can_record_afterwards
from mulin.core.meetings.rules.state import MeetingState
from mulin.core.meetings.rules.validity import SIGN_IN_LEAD_TIME
from mulin.core.people.models import Person
from mulin.core.places.permission import require_permission_at
from mulin.core.publications.news import format_chinese_date
from mulin.core.records.models import Thread
from mulin.core.web.pages import Request
from mulin.core.workbench.action_pages import Link
from mulin.core.worklog import sources
from mulin.core.worklog.models import Category, PartyForm
from mulin.core.worklog.queries import PERMISSION
from mulin.core.worklog.sources import Attendee, Event, EventDetails, EventFacts, EventQuery, EventSource, OpenItem

SOURCE = "meetings"
ALL_FACTS = frozenset({"title", "starts_at", "room", "group", "attendees"})
KINDS = {
    Category.TALK: Meeting.Kind.TALK,
    Category.PARTY_DAY: Meeting.Kind.PARTY,
    Category.PARTY_MEETING: Meeting.Kind.PARTY,
    Category.WORK: Meeting.Kind.WORK,
}
PARTY_FORMS = {"branch_proposes": PartyForm.COMMITTEE.value, "members_review": PartyForm.ASSEMBLY.value}
WORK_KINDS = (Meeting.Kind.WORK, Meeting.Kind.PARTY, Meeting.Kind.SUPERVISORS)
_EVENT_ORDER = 0  # a meeting is the only event of its thread


def _list_loggable_meetings(viewer: Viewer) -> QuerySet[Meeting]:
    """Return the meetings that the viewer calls, and those recorded afterwards except a Party branch's."""
    called_meetings = Meeting.objects.filter(viewer.build_scope_filter("meeting.call"))
    recorded_meetings = Meeting.objects.filter(viewer.build_scope_filter(PERMISSION), thread__public=False)
    recorded_meetings = recorded_meetings.exclude(kind=Meeting.Kind.PARTY).exclude(convenor__kind=GroupKind.BRANCH)
    # A confidential mediation is kept in its own file.
    return (called_meetings | recorded_meetings).exclude(kind=Meeting.Kind.MEDIATION)


def _build_event(meeting: Meeting, seat_count: int) -> Event:
    procedure_code, _at, _version = meeting.procedure.partition("@")  # stored as "code@version"
    party_form = PARTY_FORMS.get(procedure_code)
    if party_form:
        category = Category.PARTY_MEETING
    elif meeting.kind in WORK_KINDS:
        category = Category.WORK
    else:
        category = Category.TALK

    # A meeting that was only recorded afterwards is managed in the work log, which then links to no page of its own.
    own_url = reverse("meetings:keep", args=[meeting.thread.number]) if meeting.thread.public else ""

    return Event(
        source=SOURCE,
        thread=meeting.thread,
        order=_EVENT_ORDER,
        title=meeting.title,
        starts_at=cast("datetime", meeting.starts_at),
        room=meeting.room,
        place=meeting.place,
        group=meeting.convenor,
        headcount=seat_count + meeting.unnamed,
        default_category=category,
        default_counts_as=(party_form,) if party_form else (),
        own_url=own_url,
        is_held=meeting.state in HELD_STATES,
    )


def _list_events(query: EventQuery) -> Iterator[Event]:
    states = [*HELD_STATES]
    if query.unfinished:
        states += [Meeting.State.NOTICED, Meeting.State.OPEN]
    query_filter = query.build_filter(number="thread__number", path="place_path", group="convenor")
    meetings = _list_loggable_meetings(query.viewer).filter(query_filter, state__in=states)

    # After a sitting without a quorum people sign in again, so only the seats of the last one count.
    in_last_sitting = Q(attendance__came_at__gte=F("starts_at") - SIGN_IN_LEAD_TIME)
    meetings = meetings.annotate(seat_count=Count("attendance", filter=in_last_sitting))

    # The work log looks a meeting up by number to show or edit it. Only then is the meeting's state loaded, which takes
    # a replay of its entries, to see whether the log may change it. Other lists skip that check and keep every meeting.
    is_lookup_by_number = query.numbers is not None
    for meeting in meetings.select_related("thread", "place", "convenor"):
        event = _build_event(meeting, meeting.seat_count)
        if is_lookup_by_number and not can_record_afterwards(load_meeting_state(meeting)):
            if not event.is_held:
                continue  # there is nothing to show yet, and the log may not record it as held
            event.fixed = ALL_FACTS  # the facts that the work log cannot change
        yield event


def _list_notice_lines(state: MeetingState) -> Iterator[str]:
    for notice in state.notices:
        yield f"{format_chinese_date(to_local_date(notice.posted_at))}在{notice.where}张贴通知。"
    if state.notice:
        yield state.notice


def _list_speeches(meeting: Meeting) -> list[str]:
    """Return the speeches, opinions and remarks in the order of time, each with its speaker."""
    speeches = Speech.objects.filter(meeting=meeting, spoke_at__isnull=False, gist__isnull=False)
    opinions = Opinion.objects.filter(meeting=meeting)
    remarks = Remark.objects.filter(meeting=meeting)

    rows_and_suffixes = (
        (speeches.order_by("pk").values_list("spoke_at", "seat__name", "gist__text"), ""),
        (opinions.order_by("pk").values_list("at", "seat__name", "text__text"), ""),
        (remarks.order_by("pk").values_list("at", "seat__name", "text__text"), "（已登记为诉求）"),
    )

    timed_lines = []
    for rows, suffix in rows_and_suffixes:
        for at, name, text in rows:
            if text:
                speaker = name or "有人"
                timed_lines.append((at, f"{speaker}：{text}{suffix}"))

    timed_lines.sort(key=itemgetter(0))  # by time only
    return [line for _at, line in timed_lines]


def _list_results(meeting: Meeting, state: MeetingState) -> Iterator[str]:
    for item in state.items.values():
        if item.disposition:
            yield f"{item.title}：{item.disposition}"

    duties = Duty.objects.filter(resolution__meeting=meeting).exclude(resolution__state="revoked")
    for duty in duties.select_related("owner").order_by("pk"):
        yield f"由{duty.owner.name}在{duty.due_on.year}年{format_chinese_date(duty.due_on)}前完成：{duty.what}"

    if state.summary:
        yield state.summary


def _load_details(event: Event) -> EventDetails:
    meeting = Meeting.objects.select_related("thread").get(thread=event.thread)
    state = load_meeting_state(meeting)
    seats = meeting.attendance.filter(uuid__in=state.sitting_seats).exclude(name=ERASED_NAME)
    can_add_results = can_record_afterwards(state)
    roll = meeting.roll.exclude(name=ERASED_NAME) if can_add_results else meeting.roll.none()

    return EventDetails(
        attendees=[Attendee(seat.name, seat.person) for seat in seats.select_related("person").order_by("pk")],
        expected=[
            Attendee(roll_entry.name, roll_entry.person) for roll_entry in roll.select_related("person").order_by("pk")
        ],
        notice=list(_list_notice_lines(state)),
        speeches=_list_speeches(meeting),
        results=list(_list_results(meeting, state)),
        ratings=list_rating_sentences(meeting),
        open_items=[
            OpenItem(order, item.title, needs_result=bool(item.about))
            for order, item in state.items.items()
            if can_add_results and not item.disposition
        ],
    )


def _save_event(event: Event | None, facts: EventFacts, by: Viewer, now: datetime) -> tuple[Thread, int]:
    if event and event.fixed:
        return event.thread, _EVENT_ORDER

    # The work log's own permission is enough to record an ordinary meeting. A Party meeting, or any meeting of a
    # Party branch, may be recorded only by somebody who really holds "meeting.call".
    kind = KINDS[Category(facts.category)]
    is_of_party_branch = facts.group and facts.group.kind == GroupKind.BRANCH
    if kind == Meeting.Kind.PARTY or is_of_party_branch:
        require_permission_at(by, "meeting.call", facts.place.path)

    past_meeting = recording.PastMeeting(
        kind=kind,
        title=facts.title,
        starts_at=facts.starts_at,
        place=facts.place,
        room=facts.room,
        convenor=facts.group,
        attendees=[attendee.person or attendee.name for attendee in facts.attendees],
        headcount=facts.headcount,
        results=facts.results,
    )
    # `record_past_meeting` demands "meeting.call" for every meeting, so the worker is lent it for this one call.
    organiser = by.with_grant("meeting.call", facts.place.path)

    number = event.thread.number if event else ""
    meeting = recording.record_past_meeting(past=past_meeting, number=number, by=organiser, now=now)
    return meeting.thread, _EVENT_ORDER


def _withdraw_event(event: Event, by: Viewer, now: datetime) -> None:
    organiser = by.with_grant("meeting.call", event.place.path)
    recording.withdraw_recorded_meeting(number=event.thread.number, by=organiser, now=now)


def _list_attended_threads(person: Person) -> QuerySet[Any, Any]:
    return Attendance.objects.filter(person=person).values("meeting__thread")


def _build_follow_up_link(request: Request, event: Event) -> dict[str, Link]:
    is_talk = event.source == SOURCE and event.category == Category.TALK
    if not (is_talk and request.viewer.can("meeting.call", event.place.path)):
        return {}

    url = reverse("meetings:keep", args=[event.thread.number], query={"do": "carry"})
    return {"carry": Link(_("召开后续会议"), url, "calendar-days")}


def register_work_log() -> None:
    sources.register(
        EventSource(
            name=SOURCE,
            categories=tuple(KINDS),
            list_events=_list_events,
            load_details=_load_details,
            save=_save_event,
            withdraw=_withdraw_event,
            list_attended=_list_attended_threads,
        )
    )
    sources.register_event_actions(SOURCE, _build_follow_up_link)
