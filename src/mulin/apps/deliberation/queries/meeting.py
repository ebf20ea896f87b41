"""The public view of a meeting: agenda, arguments, decisions, duties and their progress.

The states of the meeting and its room are computed from its entries; names and texts are read from rows
through the gate. Residents are counted, never named.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.deliberation.models import Duty, Opinion, Resolution, Side, Speech
from mulin.apps.deliberation.queries.duties import DutyProgress, list_duties_with_appraisals, list_duty_progress
from mulin.apps.deliberation.queries.option_ballots import OptionBallotSummary, find_option_ballots
from mulin.apps.deliberation.queries.related_meetings import list_linked_meetings
from mulin.apps.deliberation.rules import room, state, vote_counts
from mulin.apps.deliberation.rules.state import Room
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.i18n import language
from mulin.core.meetings import rules
from mulin.core.meetings.models import Answer, Attendance, Capacity, Meeting
from mulin.core.meetings.queries import get_visible_threads_by_number, list_visible_meeting_roll
from mulin.core.records.models import Attachment, Sealed, Thread
from mulin.core.records.writing import EntryData, load_thread_entries

REPRESENTATIVE_ELECTORATES = frozenset({"representatives", "delegates", "members"})


@dataclass(frozen=True)
class CountedMotion:
    """A motion that was voted on: its text, its figures, and the result as a sentence."""

    text: str
    counted: state.Vote
    words: str
    amends: bool
    changed: bool  # the words are those after an amendment

    @property
    def passed(self) -> bool:
        """Return whether the motion passed."""
        return self.counted.passed

    @property
    def entitled(self) -> int:
        """Return the number of people entitled to vote."""
        return self.counted.entitled


@dataclass(frozen=True)
class AnsweredOpinion:
    """An opinion from a hearing with its answer and reason, both empty until it is answered."""

    side: str
    text: str
    answer: str
    label: str
    reason: str


@dataclass(frozen=True)
class AgendaItemSummary:
    """An agenda item with its speeches, votes, opinions and duties; `resolutions` are those that have duties."""

    order: int
    item: rules.AgendaItemState
    thread: Thread | None
    sides: list[tuple[str, list[str]]]
    votes: list[CountedMotion]
    opinions: list[AnsweredOpinion]
    resolutions: list[Resolution]
    owed: list[DutyProgress]
    appraised: list[DutyProgress]
    files: list[Attachment]
    ticked: OptionBallotSummary | None = None

    @property
    def became(self) -> str:
        """Return the agenda item's result, or "" if it only repeats the text of a passed motion."""
        result = self.item.disposition
        return "" if result.strip() in {vote.text.strip() for vote in self.votes if vote.passed} else result


@dataclass(frozen=True)
class OfficialAttendee:
    """An office holder or unit at a meeting: whether invited, whether present, and the reply to the invitation."""

    name: str
    asked: bool
    came: bool
    answer: str = ""
    words: str = ""


@dataclass(frozen=True)
class Delegates:
    """A meeting's representatives: their number, how many are affected, and those who agreed to be named."""

    total: int
    affected: int
    names: list[str]


@dataclass(frozen=True)
class MeetingPage:
    """The contents of a meeting's public page."""

    meeting: Meeting
    state: rules.MeetingState
    topics: list[AgendaItemSummary]
    present: list[tuple[str, int]]
    powers: list[OfficialAttendee]
    delegates: Delegates | None
    process: list[Meeting]
    notices: list[tuple[rules.PostedNotice, Attachment | None]]

    @property
    def total(self) -> int:
        """Return the number of attendees."""
        return sum(count for _name, count in self.present)

    @property
    def owes(self) -> bool:
        """Return whether any agenda item led to a task (duty) for a responsible organisation."""
        return any(topic.owed for topic in self.topics)

    @property
    def resolved(self) -> bool:
        """Return whether any agenda item was voted on or settled."""
        return any(topic.votes or topic.item.disposition for topic in self.topics)


@dataclass(frozen=True)
class MeetingRecord:
    """A meeting's entries, read once, with the meeting state and room state computed from them."""

    meeting: Meeting
    lines: list[EntryData]
    meeting_state: rules.MeetingState
    room_state: Room

    @cached_property
    def seats(self) -> list[Attendance]:
        """Return the meeting's attendance rows with names, queried on first use."""
        return list(self.meeting.attendance.select_related("office__group", "unit").order_by("pk"))


def load_meeting_record(meeting: Meeting, lines: list[EntryData] | None = None) -> MeetingRecord:
    """Load a meeting's entries and compute its state; pass `lines` if the entries are already loaded."""
    lines = lines or load_thread_entries(meeting.thread)
    meeting_state, room_state = room.compute_meeting_and_room_states(lines)
    return MeetingRecord(meeting, lines, meeting_state, room_state)


def _load_visible_texts(record: MeetingRecord, viewer: Viewer) -> dict[str, str]:
    """Return the unerased texts of a meeting that the viewer may read, by uuid.

    These are speeches, opinions, and the invitees' replies, which are public.
    """
    wanted = Q(uuid__in=[guest.words for guest in record.meeting_state.invited.values() if guest.words])
    if record.room_state.speeches:
        speeches = Speech.objects.filter(meeting=record.meeting, gist__isnull=False)
        wanted |= Q(pk__in=gate.filter_visible(speeches, viewer, "read").values("gist"))
    if record.room_state.opinions:
        opinions = Opinion.objects.filter(meeting=record.meeting)
        wanted |= Q(pk__in=gate.filter_visible(opinions, viewer, "read").values("text"))
    rows = Sealed.objects.filter(wanted).exclude(text="")
    return {str(uuid): text for uuid, text in rows.values_list("uuid", "text")}


def _group_speeches_by_side(room_state: Room, order: int, texts: Mapping[str, str]) -> list[tuple[str, list[str]]]:
    titles = {Side.FOR: _("赞成意见"), Side.AGAINST: _("反对意见"), Side.ASK: _("现场提问")}
    spoken = sorted(
        (one for one in room_state.speeches.values() if one.item == order and one.gist in texts and one.spoke_at),
        key=lambda one: one.spoke_at or one.asked_at,
    )
    found = [(title, [texts[one.gist] for one in spoken if one.side == side]) for side, title in titles.items()]
    return [(title, words) for title, words in found if words]


def _describe_vote_and_validity(meeting: rules.MeetingState, motion: state.Motion) -> str:
    doubt = vote_counts.find_reason_vote_is_invalid(meeting, motion)
    return vote_counts.describe_motion_result(meeting, motion) + (
        _("本次表决须重新进行：%(why)s") % {"why": doubt} if doubt else ""
    )


def _list_agenda_item_votes(meeting: rules.MeetingState, said: Room, order: int) -> list[CountedMotion]:
    """Return an item's counted motions in order of voting, so an amendment precedes its main motion."""
    passed = {one.amends for one in said.motions.values() if one.amends and one.state == "passed"}
    found = [
        CountedMotion(one.text, one.vote, _describe_vote_and_validity(meeting, one), bool(one.amends), name in passed)
        for name, one in said.motions.items()
        if one.item == order and one.vote
    ]
    return sorted(found, key=lambda vote: vote.counted.at)


def _list_agenda_item_opinions(said: Room, order: int, texts: Mapping[str, str]) -> list[AnsweredOpinion]:
    sides = dict(Side.choices)
    answers = dict(Opinion.Answer.choices)
    return [
        AnsweredOpinion(
            str(sides[one.side]), texts.get(one.text, ""), one.answer, str(answers.get(one.answer, "")), one.reason
        )
        for one in sorted(said.opinions.values(), key=lambda one: one.at)
        if one.item == order
    ]


def _load_public_attachments(meeting: Meeting, held: rules.MeetingState) -> dict[str, Attachment]:
    """Return a meeting's reading material and the photos of its posted notices, by SHA-256."""
    wanted = {one.photo for one in held.notices if one.photo}
    wanted.update(sha256 for item in held.items.values() for sha256 in item.files)
    if not wanted:
        return {}
    rows = meeting.thread.attachments.filter(sha256__in=wanted, audience=Attachment.PUBLIC)
    return {row.sha256: row for row in rows}


def _count_attendees_by_capacity(held: rules.MeetingState) -> list[tuple[str, int]]:
    found = Counter(seat.capacity for seat in held.sitting_seats.values())
    found[Capacity.RESIDENT] += held.unnamed
    return [(str(label), found[code]) for code, label in Capacity.choices if found[code]]


def _list_official_attendees(held: rules.MeetingState, texts: Mapping[str, str]) -> list[OfficialAttendee]:
    """Return the invited offices and units, followed by those that attended uninvited."""
    guests = list(held.invited.values())
    seats = [seat for seat in held.sitting_seats.values() if seat.office or seat.unit]
    names, unit_of = _load_office_and_unit_names([*guests, *seats])
    found = []
    known = set()
    for guest in guests:
        there = {
            number
            for number, seat in enumerate(seats)
            if (guest.office and seat.office == guest.office)
            or (guest.unit and (seat.unit or unit_of.get(seat.office)) == guest.unit)
        }
        known |= there
        answer = str(Answer(guest.answer).label) if guest.answer else ""
        name = names.get(guest.office or guest.unit, "")
        found.append(
            OfficialAttendee(name, asked=True, came=bool(there), answer=answer, words=texts.get(guest.words, ""))
        )
    uninvited = [seat for number, seat in enumerate(seats) if number not in known]
    return [
        *found,
        *(OfficialAttendee(names.get(seat.office or seat.unit, ""), asked=False, came=True) for seat in uninvited),
    ]


def _load_office_and_unit_names(
    those: Collection[rules.InvitationState | rules.Seat],
) -> tuple[dict[str, str], dict[str, str]]:
    """Return the names of these offices and units by uuid, and each office's unit, in one query."""
    offices = {one.office for one in those if one.office}
    units = {one.unit for one in those if one.unit}
    if not offices and not units:
        return {}, {}
    names = {}
    unit_of = {}
    rows = Group.objects.filter(Q(uuid__in=units) | Q(offices__uuid__in=offices))
    fields = ("uuid", "name", "name_en", "offices__uuid", "offices__title", "offices__holder_name")
    for unit, name, name_en, office, title, holder in rows.values_list(*fields):
        names[str(unit)] = language.choose_localized_name(name, name_en)
        names[str(office)] = f"{names[str(unit)]} {title} {holder}"
        unit_of[str(office)] = str(unit)
    return names, unit_of


def _summarize_delegates(meeting: Meeting, held: rules.MeetingState, *, alone: bool) -> Delegates | None:
    """Summarise a meeting's representatives: always for a hearing, otherwise only for a printout (`alone`)."""
    if held.procedure is None or held.procedure.eligible not in REPRESENTATIVE_ELECTORATES or not held.roll:
        return None
    if not alone and not held.procedure.answer_opinions:
        return None
    lines = rules.list_roll_lines_with_vote(held.procedure, held)
    # Read as an anonymous visitor, so that only those who agreed to be named are listed.
    names = list_visible_meeting_roll(meeting, gate.ANONYMOUS).values_list("name", flat=True)
    return Delegates(len(lines), sum(line.affected for line in lines), list(names))


def build_meeting_page(record: MeetingRecord, viewer: Viewer, *, now: datetime, alone: bool = False) -> MeetingPage:
    """Build a meeting's public page in a fixed number of queries; `alone` omits linked records, as on paper."""
    meeting = record.meeting
    meeting_state = record.meeting_state
    room_state = record.room_state
    today = to_local_date(now)
    texts = _load_visible_texts(record, viewer)
    judged = {one.duty for one in room_state.appraisals.values()}
    duties = (
        list_duties_with_appraisals(Q(resolution__meeting=meeting) | Q(uuid__in=judged))
        if room_state.motions or judged
        else []
    )
    numbers = {item.about for item in meeting_state.items.values()} | {duty.number for duty in duties}
    faces, files = (
        ({}, {})
        if alone
        else (get_visible_threads_by_number(numbers, viewer), _load_public_attachments(meeting, meeting_state))
    )
    topics = []
    for order, item in sorted(meeting_state.items.items()):
        here = [
            duty
            for duty in duties
            if duty.resolution.meeting_id == meeting.pk and _get_duty_agenda_item_number(duty) == order
        ]
        topics.append(
            AgendaItemSummary(
                order=order,
                item=item,
                thread=faces.get(item.about),
                sides=_group_speeches_by_side(room_state, order, texts),
                votes=_list_agenda_item_votes(meeting_state, room_state, order),
                opinions=_list_agenda_item_opinions(room_state, order, texts),
                resolutions=list({duty.resolution_id: duty.resolution for duty in here}.values()),
                owed=list_duty_progress(here, today),
                appraised=list_duty_progress(
                    (duty for duty in duties if _is_duty_appraised_under_agenda_item(room_state, order, duty)), today
                ),
                files=[files[sha256] for sha256 in item.files if sha256 in files],
                ticked=find_option_ballots(room_state, order, item.title),
            )
        )
    return MeetingPage(
        meeting=meeting,
        state=meeting_state,
        topics=topics,
        present=_count_attendees_by_capacity(meeting_state),
        powers=_list_official_attendees(meeting_state, texts),
        delegates=_summarize_delegates(meeting, meeting_state, alone=alone),
        process=[]
        if alone
        else list_linked_meetings(meeting, [*numbers, *(one.number for one in room_state.remarks.values())], viewer),
        notices=[(one, files.get(one.photo)) for one in meeting_state.notices],
    )


def _get_duty_agenda_item_number(duty: Duty) -> int:
    return duty.resolution.motion.order


def _is_duty_appraised_under_agenda_item(said: Room, order: int, duty: Duty) -> bool:
    return any((one.item, one.duty) == (order, str(duty.uuid)) for one in said.appraisals.values())
