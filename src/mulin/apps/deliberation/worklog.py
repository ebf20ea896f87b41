"""Meetings in the work log: listing them, telling what was said and decided, and recording them afterwards.

A meeting that was requested or announced in Mulin has a public thread. One that was only recorded afterwards, in the
work log, has `thread.public` set to False.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import datetime
from functools import partial
from operator import itemgetter
from typing import Any, cast

from django.db.models import Count, F, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions import writeups
from mulin.apps.deliberation.models import Duty, Opinion, Remark, Speech
from mulin.apps.deliberation.queries.duties import list_rating_sentences
from mulin.apps.deliberation.queries.logged_minutes import load_logged_minutes
from mulin.apps.deliberation.queries.meeting import describe_vote_and_validity, load_meeting_record
from mulin.apps.deliberation.rules.minutes import format_item_result
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import GroupKind
from mulin.core.i18n.date_formats import format_chinese_date, format_full_chinese_date
from mulin.core.meetings import drafts
from mulin.core.meetings.actions import recording
from mulin.core.meetings.models import ERASED_NAME, Attendance, Meeting
from mulin.core.meetings.queries import HELD_STATES, load_meeting_state
from mulin.core.meetings.rules import NO_PROCEDURE, AgendaItemState
from mulin.core.meetings.rules.material import list_items_awaiting_material
from mulin.core.meetings.rules.powers import awaits_party_discussion
from mulin.core.meetings.rules.recording import can_record_afterwards, is_binding_sitting_due
from mulin.core.meetings.rules.state import MeetingState
from mulin.core.meetings.rules.validity import SIGN_IN_LEAD_TIME, list_roll_violations
from mulin.core.people.models import Person
from mulin.core.places.permission import require_permission_at
from mulin.core.records.models import Thread
from mulin.core.web.pages import Request
from mulin.core.workbench.action_pages import Link
from mulin.core.worklog import sources
from mulin.core.worklog.models import Category, PartyForm
from mulin.core.worklog.proceedings import SittingQuestions, StepElsewhere, WrittenOpinion
from mulin.core.worklog.queries import PERMISSION
from mulin.core.worklog.sources import (
    Attendee,
    Event,
    EventDetails,
    EventFacts,
    EventMinutes,
    EventQuery,
    EventSource,
    OpenItem,
)

SOURCE = "meetings"
KINDS = {
    Category.TALK: Meeting.Kind.TALK,
    Category.PARTY_DAY: Meeting.Kind.PARTY,
    Category.PARTY_MEETING: Meeting.Kind.PARTY,
    Category.WORK: Meeting.Kind.WORK,
}
PARTY_FORMS = {"branch_proposes": PartyForm.COMMITTEE.value, "members_review": PartyForm.ASSEMBLY.value}
WORK_KINDS = (Meeting.Kind.WORK, Meeting.Kind.PARTY, Meeting.Kind.SUPERVISORS)
# Any other kind would count towards a statutory duty, which only a meeting with a public record can meet.
UNCALLED_KINDS = (Meeting.Kind.COUNCIL, Meeting.Kind.HEARING, Meeting.Kind.APPRAISAL)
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


def annotate_seat_counts(meetings: QuerySet[Meeting]) -> QuerySet[Any]:
    """Give meetings `seat_count`. After a sitting without a quorum people sign in again, so only the last counts."""
    in_last_sitting = Q(attendance__came_at__gte=F("starts_at") - SIGN_IN_LEAD_TIME)
    return meetings.annotate(seat_count=Count("attendance", filter=in_last_sitting))


def _list_events(query: EventQuery) -> Iterator[Event]:
    states = [*HELD_STATES]
    if query.unfinished:
        states += [Meeting.State.NOTICED, Meeting.State.OPEN]
    query_filter = query.build_filter(number="thread__number", path="place_path", group="convenor")
    meetings = _list_loggable_meetings(query.viewer).filter(query_filter, state__in=states)

    # The work log looks a meeting up by number to show or edit it. Only then is the meeting's state loaded, which takes
    # a replay of its entries, to see whether the log may change it. Other lists skip that check.
    is_lookup_by_number = query.numbers is not None
    for meeting in annotate_seat_counts(meetings).select_related("thread", "place", "convenor"):
        event = _build_event(meeting, meeting.seat_count)
        if is_lookup_by_number and not can_record_afterwards(load_meeting_state(meeting)):
            # The notice of a binding meeting was for this time and place.
            event.fixed = sources.ALL_FACTS if event.is_held else sources.ALL_FACTS - {"attendees"}
        yield event


def _list_notice_lines(state: MeetingState) -> Iterator[str]:
    for notice in state.notices:
        yield f"{format_chinese_date(to_local_date(notice.posted_at))}在{notice.where}张贴通知。"
    if state.notice:
        yield state.notice


def _list_opinions(meeting: Meeting) -> list[tuple[datetime, WrittenOpinion]]:
    """Return the opinions whose words were not erased, each after its time."""
    opinions = Opinion.objects.filter(meeting=meeting).exclude(text__text="").select_related("seat", "text")
    return [(opinion.at, _build_written_opinion(opinion)) for opinion in opinions.order_by("pk")]


def _build_written_opinion(opinion: Opinion) -> WrittenOpinion:
    return WrittenOpinion(
        text=opinion.text.text,
        speaker=opinion.seat.name,
        side=opinion.side,
        answer=opinion.answer,
        reason=opinion.reason,
        item=opinion.order,
        uuid=str(opinion.uuid),
    )


def _list_speeches(meeting: Meeting) -> list[str]:
    """Return the speeches, opinions and remarks in the order of time, each with its speaker."""
    speeches = Speech.objects.filter(meeting=meeting, spoke_at__isnull=False, gist__isnull=False)
    remarks = Remark.objects.filter(meeting=meeting)

    rows_and_suffixes = (
        (speeches.order_by("pk").values_list("spoke_at", "seat__name", "gist__text"), ""),
        (remarks.order_by("pk").values_list("at", "seat__name", "text__text"), "（已登记为诉求）"),
    )

    timed_lines = [(at, opinion.describe()) for at, opinion in _list_opinions(meeting)]
    for rows, suffix in rows_and_suffixes:
        for at, name, text in rows:
            if at and text:
                speaker = name or "有人"
                timed_lines.append((at, f"{speaker}：{text}{suffix}"))

    timed_lines.sort(key=itemgetter(0))  # by time only
    return [line for _at, line in timed_lines]


def _map_duty_sentences(meeting: Meeting) -> dict[str, str]:
    """Return what is to be done, by the sentence that also says who does it by when."""
    duties = Duty.objects.filter(resolution__meeting=meeting).exclude(resolution__state="revoked")
    return {
        f"由{duty.owner.name}在{format_full_chinese_date(duty.due_on)}前完成：{duty.what}": duty.what
        for duty in duties.select_related("owner").order_by("pk")
    }


def _list_results(state: MeetingState, duty_sentences: Iterable[str]) -> Iterator[str]:
    for item in state.items.values():
        if item.disposition:
            yield f"{item.title}：{format_item_result(item.disposition)}"

    yield from duty_sentences
    if state.summary:
        yield state.summary


def _list_motions(state: MeetingState) -> dict[int, str]:
    """Return the items that await a vote, each with the text of its draft, if it has one."""
    motions = {}
    for order, item in state.items.items():
        draft = drafts.find_undecided_draft(state.kind, item.about)
        if not item.disposition and (draft or item.purpose == "decide"):
            motions[order] = draft.motion if draft else ""
    return motions


def _list_steps_elsewhere(meeting: Meeting, state: MeetingState) -> Iterator[StepElsewhere]:
    procedure = state.procedure or NO_PROCEDURE
    if faults := " ".join(violation.words for violation in list_roll_violations(procedure, state)):
        text = _("按规程登记前，须先补齐应到名单：%(faults)s") % {"faults": faults}
        yield StepElsewhere(text, _("应到名单"), reverse("meetings:roll", args=[meeting.thread.number]))

    if procedure.powers == "delegated" and any(not item.mandate for item in state.unsettled):
        text = _("表决日常事务以外的议题，须有居（村）民会议的授权；已登记的授权自动适用。")
        yield StepElsewhere(text, _("登记授权"), reverse("governance:grant", args=[meeting.place.code]))


def _build_questions(meeting: Meeting, state: MeetingState) -> SittingQuestions:
    publishes_opinions = state.kind == Meeting.Kind.HEARING and state.items
    questions = SittingQuestions(
        procedure=state.procedure,
        agenda={order: item.title for order, item in state.items.items()},
        opinions=[opinion for _at, opinion in _list_opinions(meeting)] if publishes_opinions else None,
    )
    if not is_binding_sitting_due(state):
        return questions

    procedure = state.procedure or NO_PROCEDURE
    motions = _list_motions(state) if procedure.majority else {}
    lacks_party_day = any(awaits_party_discussion(procedure, state.items[order]) for order in motions)
    unclassified = [order for order in motions if not state.items[order].subject]
    is_asked = {
        "postponed": state.unsettled,
        "posted_on": procedure.notice_days and not state.notices,
        "material_on": list_items_awaiting_material(state),
        "party_on": lacks_party_day,
        "party_record": lacks_party_day,
        "chair": procedure.supervisor_chairs and not state.chair,
        "is_informal": writeups.can_drop_procedure(state),
    }
    return replace(
        questions,
        motions=motions,
        formalities=[name for name in is_asked if is_asked[name]],
        unclassified=unclassified if procedure.powers == "delegated" else (),
        steps_elsewhere=list(_list_steps_elsewhere(meeting, state)),
        counts_named_as_voters=bool(recording.get_capacity_without_roll(state))
        and not any(list_roll_violations(procedure, state)),
    )


def _get_kind_name(meeting: Meeting, state: MeetingState) -> str:
    if not meeting.thread.public:
        return ""  # the write-up knows it
    return state.procedure.name if state.procedure else meeting.get_kind_display()


def _load_details(event: Event) -> EventDetails:
    meeting = Meeting.objects.select_related("thread").get(thread=event.thread)
    record = load_meeting_record(meeting)
    state = record.meeting_state
    if writeups.needs_title_as_agenda(state):  # saving the form will add this item
        state = replace(state, items={state.next_order: AgendaItemState(state.title, purpose="decide")})

    seats = meeting.attendance.filter(uuid__in=state.sitting_seats).exclude(name=ERASED_NAME)
    is_binding = is_binding_sitting_due(state)  # its items may also be voted on or postponed
    can_add_results = is_binding or can_record_afterwards(state)
    expected = recording.map_expected_attendees(meeting) if can_add_results else {}
    counted_motions = [motion for motion in record.room_state.motions.values() if motion.vote]
    duties = _map_duty_sentences(meeting)

    return EventDetails(
        attendees=[Attendee(seat.name, seat.person) for seat in seats.select_related("person").order_by("pk")],
        expected=[Attendee(who) if isinstance(who, str) else Attendee(who.name, who) for who in expected],
        notice=list(_list_notice_lines(state)),
        speeches=_list_speeches(meeting),
        votes=[f"“{motion.text}”：{describe_vote_and_validity(state, motion)}" for motion in counted_motions],
        results=list(_list_results(state, duties)),
        ratings=list_rating_sentences(meeting),
        open_items=[
            OpenItem(order, item.title, needs_result=bool(item.about) and not is_binding)
            for order, item in state.items.items()
            if can_add_results and not item.disposition
        ],
        kind_name=_get_kind_name(meeting, state),
        questions=_build_questions(meeting, state),
        load_minutes=partial(load_logged_minutes, record, duties) if meeting.thread.public else EventMinutes,
    )


def _save_event(event: Event | None, facts: EventFacts, by: Viewer, now: datetime) -> tuple[Thread, int]:
    # The work log's own permission is enough to record an ordinary meeting. A Party meeting, or any meeting of a
    # Party branch, may be recorded only by somebody who really holds "meeting.call".
    kind = KINDS[Category(facts.category)]
    is_of_party_branch = facts.group and facts.group.kind == GroupKind.BRANCH
    if kind == Meeting.Kind.PARTY or is_of_party_branch:
        require_permission_at(by, "meeting.call", facts.place.path)

    if kind == Meeting.Kind.TALK and facts.meeting_kind in UNCALLED_KINDS:
        kind = Meeting.Kind(facts.meeting_kind)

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
    if event and event.thread.public:
        writeups.write_up_called_meeting(
            number=event.thread.number, past=past_meeting, sitting=facts.sitting, by=by, now=now
        )
        return event.thread, _EVENT_ORDER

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


def _build_follow_up_links(request: Request, event: Event) -> dict[str, Link]:
    is_talk = event.source == SOURCE and event.category == Category.TALK
    if not (is_talk and request.viewer.can("meeting.call", event.place.path)):
        return {}

    url = reverse("meetings:keep", args=[event.thread.number], query={"do": "carry"})
    links = {"carry": Link(_("召开后续会议"), url, "calendar-days")}

    meeting = Meeting.objects.filter(thread=event.thread, kind=Meeting.Kind.DELEGATES).first()
    procedure = load_meeting_state(meeting).procedure if meeting else None
    if procedure and procedure.supervisor_chairs:  # a form of its own, as those appraised may not enter the votes
        count_url = reverse("governance:rate", args=[event.thread.number])
        links["rate"] = Link(_("民主评议计票"), count_url, "vote", frequent=True)
    return links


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
    sources.register_event_actions(SOURCE, _build_follow_up_links)
