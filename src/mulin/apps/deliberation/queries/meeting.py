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
from operator import attrgetter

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
    changed: bool  # the text is the amended one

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
    option_ballots: OptionBallotSummary | None = None

    @property
    def result_text(self) -> str:
        """Return the agenda item's result, or "" if it only repeats the text of a passed motion."""
        result = self.item.disposition
        passed_texts = {vote.text.strip() for vote in self.votes if vote.passed}
        return "" if result.strip() in passed_texts else result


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
    linked_meetings: list[Meeting]
    notices: list[tuple[rules.PostedNotice, Attachment | None]]

    @property
    def total(self) -> int:
        """Return the number of attendees."""
        return sum(count for _name, count in self.present)

    @property
    def has_duties(self) -> bool:
        """Return whether any agenda item led to a task (duty) for a responsible organisation."""
        return any(topic.owed for topic in self.topics)

    @property
    def has_results(self) -> bool:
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
    reply_uuids = [invitation.words for invitation in record.meeting_state.invited.values() if invitation.words]
    is_visible = Q(uuid__in=reply_uuids)
    if record.room_state.speeches:
        speeches = Speech.objects.filter(meeting=record.meeting, gist__isnull=False)
        is_visible |= Q(pk__in=gate.filter_visible(speeches, viewer, "read").values("gist"))
    if record.room_state.opinions:
        opinions = Opinion.objects.filter(meeting=record.meeting)
        is_visible |= Q(pk__in=gate.filter_visible(opinions, viewer, "read").values("text"))

    texts = Sealed.objects.filter(is_visible).exclude(text="")
    return {str(uuid): text for uuid, text in texts.values_list("uuid", "text")}


def _group_speeches_by_side(room_state: Room, order: int, texts: Mapping[str, str]) -> list[tuple[str, list[str]]]:
    titles = {Side.FOR: _("赞成意见"), Side.AGAINST: _("反对意见"), Side.ASK: _("现场提问")}
    speeches = [
        speech
        for speech in room_state.speeches.values()
        if speech.item == order and speech.gist in texts and speech.spoke_at
    ]
    speeches.sort(key=attrgetter("spoke_at"))

    gists_by_side = []
    for side, title in titles.items():
        gists = [texts[speech.gist] for speech in speeches if speech.side == side]
        if gists:
            gists_by_side.append((title, gists))
    return gists_by_side


def describe_vote_and_validity(meeting: rules.MeetingState, motion: state.Motion) -> str:
    """Describe a motion's vote, and why it must be repeated if it must."""
    invalidity = vote_counts.find_reason_vote_is_invalid(meeting, motion)
    description = vote_counts.describe_motion_result(meeting, motion)
    if invalidity:
        description += _("本次表决须重新进行：%(why)s") % {"why": invalidity}
    return description


def _list_agenda_item_votes(meeting: rules.MeetingState, room_state: Room, order: int) -> list[CountedMotion]:
    """Return an item's counted motions in order of voting, so an amendment precedes its main motion."""
    amended_uuids = {
        motion.amends for motion in room_state.motions.values() if motion.amends and motion.state == "passed"
    }
    votes = [
        CountedMotion(
            text=motion.text,
            counted=motion.vote,
            words=describe_vote_and_validity(meeting, motion),
            amends=bool(motion.amends),
            changed=motion_uuid in amended_uuids,
        )
        for motion_uuid, motion in room_state.motions.items()
        if motion.item == order and motion.vote
    ]
    return sorted(votes, key=lambda vote: vote.counted.at)


def _list_agenda_item_opinions(room_state: Room, order: int, texts: Mapping[str, str]) -> list[AnsweredOpinion]:
    sides = dict(Side.choices)
    answers = dict(Opinion.Answer.choices)
    return [
        AnsweredOpinion(
            side=str(sides[opinion.side]),
            text=texts.get(opinion.text, ""),
            answer=opinion.answer,
            label=str(answers.get(opinion.answer, "")),
            reason=opinion.reason,
        )
        for opinion in sorted(room_state.opinions.values(), key=lambda opinion: opinion.at)
        if opinion.item == order
    ]


def _load_public_attachments(meeting: Meeting, meeting_state: rules.MeetingState) -> dict[str, Attachment]:
    """Return a meeting's reading material and the photos of its posted notices, by SHA-256."""
    hashes = {notice.photo for notice in meeting_state.notices if notice.photo}
    hashes.update(sha256 for item in meeting_state.items.values() for sha256 in item.files)
    if not hashes:
        return {}

    attachments = meeting.thread.attachments.filter(sha256__in=hashes, audience=Attachment.PUBLIC)
    return {attachment.sha256: attachment for attachment in attachments}


def _count_attendees_by_capacity(meeting_state: rules.MeetingState) -> list[tuple[str, int]]:
    counts = Counter(seat.capacity for seat in meeting_state.sitting_seats.values())
    counts[Capacity.RESIDENT] += meeting_state.unnamed
    return [(str(label), counts[code]) for code, label in Capacity.choices if counts[code]]


def _is_seat_of_guest(seat: rules.Seat, invitation: rules.InvitationState, unit_by_office: Mapping[str, str]) -> bool:
    """Return whether a seat answers an invitation; any office holder of an invited unit counts for that unit."""
    if invitation.office and seat.office == invitation.office:
        return True
    if not invitation.unit:
        return False
    seat_unit = seat.unit or unit_by_office.get(seat.office)
    return seat_unit == invitation.unit


def _list_official_attendees(meeting_state: rules.MeetingState, texts: Mapping[str, str]) -> list[OfficialAttendee]:
    """Return the invited offices and units, followed by those that attended uninvited."""
    invitations = list(meeting_state.invited.values())
    seats = [seat for seat in meeting_state.sitting_seats.values() if seat.office or seat.unit]
    names, unit_by_office = _load_office_and_unit_names([*invitations, *seats])

    officials = []
    invited_seat_indexes = set()
    for invitation in invitations:
        seat_indexes = {
            index for index, seat in enumerate(seats) if _is_seat_of_guest(seat, invitation, unit_by_office)
        }
        invited_seat_indexes |= seat_indexes
        answer = str(Answer(invitation.answer).label) if invitation.answer else ""
        name = names.get(invitation.office or invitation.unit, "")
        reply = texts.get(invitation.words, "")
        officials.append(OfficialAttendee(name, asked=True, came=bool(seat_indexes), answer=answer, words=reply))

    for index, seat in enumerate(seats):
        if index not in invited_seat_indexes:
            name = names.get(seat.office or seat.unit, "")
            officials.append(OfficialAttendee(name, asked=False, came=True))
    return officials


def _load_office_and_unit_names(
    parties: Collection[rules.InvitationState | rules.Seat],
) -> tuple[dict[str, str], dict[str, str]]:
    """Return the names of these offices and units by uuid, and each office's unit, in one query."""
    offices = {party.office for party in parties if party.office}
    units = {party.unit for party in parties if party.unit}
    if not offices and not units:
        return {}, {}

    names = {}
    unit_by_office = {}
    rows = Group.objects.filter(Q(uuid__in=units) | Q(offices__uuid__in=offices))
    fields = ("uuid", "name", "name_en", "offices__uuid", "offices__title", "offices__holder_name")
    for unit, name, name_en, office, title, holder in rows.values_list(*fields):
        names[str(unit)] = language.choose_localized_name(name, name_en)
        names[str(office)] = f"{names[str(unit)]} {title} {holder}"
        unit_by_office[str(office)] = str(unit)

    return names, unit_by_office


def _summarize_delegates(meeting: Meeting, meeting_state: rules.MeetingState, *, standalone: bool) -> Delegates | None:
    """Summarise a meeting's representatives: always for a hearing, otherwise only for a printout (`standalone`)."""
    procedure = meeting_state.procedure
    if procedure is None or procedure.eligible not in REPRESENTATIVE_ELECTORATES or not meeting_state.roll:
        return None
    is_hearing = procedure.answer_opinions
    if not (is_hearing or standalone):
        return None

    lines = rules.list_roll_lines_with_vote(procedure, meeting_state)
    # Read as an anonymous visitor, so that only those who agreed to be named are listed.
    names = list_visible_meeting_roll(meeting, gate.ANONYMOUS).values_list("name", flat=True)
    return Delegates(total=len(lines), affected=sum(line.affected for line in lines), names=list(names))


def build_meeting_page(
    record: MeetingRecord, viewer: Viewer, *, now: datetime, standalone: bool = False
) -> MeetingPage:
    """Build a meeting's public page in a fixed number of queries; `standalone` omits linked records, as on paper."""
    meeting = record.meeting
    meeting_state = record.meeting_state
    room_state = record.room_state
    today = to_local_date(now)
    texts = _load_visible_texts(record, viewer)
    appraised_uuids = {appraisal.duty for appraisal in room_state.appraisals.values()}

    # The duties that this meeting assigned, and those of any meeting that it appraised.
    duties: list[Duty] = []
    if room_state.motions or appraised_uuids:
        duties = list_duties_with_appraisals(Q(resolution__meeting=meeting) | Q(uuid__in=appraised_uuids))

    # The register numbers of the threads that the agenda items and the duties are about.
    subject_numbers = {item.about for item in meeting_state.items.values()} | {duty.number for duty in duties}
    threads = {} if standalone else get_visible_threads_by_number(subject_numbers, viewer)
    files = {} if standalone else _load_public_attachments(meeting, meeting_state)

    topics = []
    for order, item in sorted(meeting_state.items.items()):
        item_duties = [
            duty
            for duty in duties
            if duty.resolution.meeting_id == meeting.pk and _get_duty_agenda_item_number(duty) == order
        ]
        resolutions_by_id = {duty.resolution_id: duty.resolution for duty in item_duties}
        appraised_duties = [duty for duty in duties if _is_duty_appraised_under_agenda_item(room_state, order, duty)]
        topics.append(
            AgendaItemSummary(
                order=order,
                item=item,
                thread=threads.get(item.about),
                sides=_group_speeches_by_side(room_state, order, texts),
                votes=_list_agenda_item_votes(meeting_state, room_state, order),
                opinions=_list_agenda_item_opinions(room_state, order, texts),
                resolutions=list(resolutions_by_id.values()),
                owed=list_duty_progress(item_duties, today),
                appraised=list_duty_progress(appraised_duties, today),
                files=[files[sha256] for sha256 in item.files if sha256 in files],
                option_ballots=find_option_ballots(room_state, order, item.title),
            )
        )

    linked_numbers = [*subject_numbers, *(remark.number for remark in room_state.remarks.values())]
    return MeetingPage(
        meeting=meeting,
        state=meeting_state,
        topics=topics,
        present=_count_attendees_by_capacity(meeting_state),
        powers=_list_official_attendees(meeting_state, texts),
        delegates=_summarize_delegates(meeting, meeting_state, standalone=standalone),
        linked_meetings=[] if standalone else list_linked_meetings(meeting, linked_numbers, viewer),
        notices=[(notice, files.get(notice.photo)) for notice in meeting_state.notices],
    )


def _get_duty_agenda_item_number(duty: Duty) -> int:
    return duty.resolution.motion.order


def _is_duty_appraised_under_agenda_item(room_state: Room, order: int, duty: Duty) -> bool:
    return any(
        (appraisal.item, appraisal.duty) == (order, str(duty.uuid)) for appraisal in room_state.appraisals.values()
    )
