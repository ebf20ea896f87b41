"""The data of the meeting room page: the quorum and each agenda item's queue, motions and notes."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from django.db.models import Exists, OuterRef
from django.utils.translation import gettext as _

from mulin.apps.deliberation.models import Duty, Motion, Opinion, ResolvedMatter, Side
from mulin.apps.deliberation.queries.attendees import RoomAttendee, list_current_sitting_attendees
from mulin.apps.deliberation.queries.option_ballots import OptionBallotSummary, find_option_ballots
from mulin.apps.deliberation.queries.sign_in_search import describe_listed_person_address
from mulin.apps.deliberation.rules import room as rules
from mulin.apps.deliberation.rules import speaking_queue, vote_counts
from mulin.apps.deliberation.rules import state as states
from mulin.core.gate import Viewer
from mulin.core.meetings import drafts
from mulin.core.meetings import queries as meetings
from mulin.core.meetings import rules as meeting_rules
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.rules import Headcount, MeetingPhase
from mulin.core.records.models import Sealed
from mulin.core.records.writing import load_thread_entries

MAX_NOTES_SHOWN = 20  # per agenda item; the minutes contain all of them
SIDES = dict(Side.choices)
STATES = dict(Motion.State.choices)
ANSWERS = dict(Opinion.Answer.choices)


@dataclass(frozen=True)
class QueuedSpeaker:
    """An attendee in the speaking queue; the first in the list speaks next."""

    uuid: str
    who: RoomAttendee
    side: str

    @property
    def label(self) -> str:
        """Return the label of the speaker's side: for, against or asking."""
        return str(SIDES[self.side])


@dataclass(frozen=True)
class MotionRow:
    """A motion with the names of its mover and seconder, and its result."""

    uuid: str
    motion: states.Motion
    mover: str
    seconder: str
    result: str = ""
    invalidity_reason: str = ""  # why its vote is no longer valid

    @property
    def label(self) -> str:
        """Return the label of the motion's state."""
        return str(STATES[self.motion.state])

    @property
    def open(self) -> bool:
        """Return whether the motion is still undecided."""
        return self.motion.state in states.OPEN


@dataclass(frozen=True)
class ContributionRow:
    """A speech, opinion, appraisal or remark as shown in the room; `number` is a remark's voice number."""

    at: datetime
    who: str
    text: str
    side: str = ""
    number: str = ""
    seconds: int = 0
    answer: str = ""

    @property
    def length(self) -> str:
        """Return the length of the speech as minutes:seconds."""
        return f"{self.seconds // 60}:{self.seconds % 60:02}"


@dataclass(frozen=True)
class RoomAgendaItem:
    """An agenda item as the meeting room page shows it, with its queue, motions and notes."""

    order: int
    item: meeting_rules.AgendaItemState
    queue: Sequence[QueuedSpeaker]
    pending_motion: MotionRow | None
    pending_amendment: MotionRow | None
    decided: Sequence[MotionRow]
    notes: Sequence[ContributionRow]
    omitted_note_count: int
    headcount: Headcount
    obstacle_to_vote: str  # why the item cannot be voted on, or ""
    duties: Sequence[Duty] = ()
    option_ballots: OptionBallotSummary | None = None  # the ballots on which attendees tick options
    # An item may be about a document that awaits the meeting's approval, such as a village collective's draft contract
    # or payout plan. This is the wording of the motion that approves it, or "".
    draft_motion: str = ""

    @property
    def passed(self) -> str:
        """Return the text of the agenda item's last passed motion, the usual start of its recorded result."""
        return next((row.motion.text for row in reversed(self.decided) if row.motion.state == "passed"), "")

    @property
    def suggested_motion(self) -> str:
        """Return the text to suggest for a new motion, or ""."""
        # A draft is approved only by a motion with its own wording, so another passed motion does not settle it.
        draft_awaits_approval = self.draft_motion and self.draft_motion != self.passed
        if draft_awaits_approval:
            return self.draft_motion

        # The options that attendees ticked are only a suggestion, so any passed motion settles them.
        if self.option_ballots and not self.passed:
            return self.option_ballots.motion
        return ""

    @property
    def invalid_motion_uuid(self) -> str:
        """Return the uuid of a motion whose vote is no longer valid, or ""."""
        return next((row.uuid for row in self.decided if row.invalidity_reason), "")

    @property
    def motion_to_vote_on(self) -> MotionRow | None:
        """Return the motion to vote on next: a pending amendment, else the main motion."""
        return self.pending_amendment or self.pending_motion


@dataclass(frozen=True)
class RoomPage:
    """The contents of the meeting room page."""

    meeting: Meeting
    state: meeting_rules.MeetingState
    version: int
    people: Sequence[RoomAttendee]
    items: Sequence[RoomAgendaItem]
    current_item: RoomAgendaItem | None
    headcount: Headcount
    missing_quorum_text: str  # "" while there is a quorum
    quorum_lost_at: datetime | None
    obstacles_to_opening: Sequence[str]
    phase: str
    missing: Sequence[tuple[UUID, str, str]] = ()  # the uuid, name and note of each absent member

    @property
    def present_attendees(self) -> list[RoomAttendee]:
        """Return the attendees who are present now."""
        return [attendee for attendee in self.people if attendee.is_present]


def compute_meeting_room_phase(state: meeting_rules.MeetingState, now: datetime) -> str:
    """Return the meeting room page's phase: "wanted" (no date yet), "before", "open", "broken" or "over".

    A meeting without a procedure is open from its announced start.
    """
    if state.phase is MeetingPhase.INQUORATE:
        return "broken"
    if state.phase is MeetingPhase.OPEN:
        return "open"
    if state.phase is MeetingPhase.NOTICED:
        has_begun = state.procedure is None and state.starts_at is not None and state.starts_at <= now
        return "open" if has_begun else "before"
    return "wanted" if state.phase is MeetingPhase.WANTED else "over"


def build_meeting_room_page(meeting: Meeting, viewer: Viewer, now: datetime, *, item: int = 0) -> RoomPage:
    """Build the meeting room page, reading entries, names and texts once.

    `item` is the number (`order`) of the agenda item to show. If no open item has it, the first open one is shown.
    """
    entries = load_thread_entries(meeting.thread)
    state, room = rules.compute_meeting_and_room_states(entries)
    procedure = state.procedure or meeting_rules.NO_PROCEDURE
    people = list_current_sitting_attendees(meeting, state, viewer, now)
    phase = compute_meeting_room_phase(state, now)

    attendees_by_uuid = {str(attendee.uuid): attendee for attendee in people}
    builder = _RoomItemBuilder(state, room, attendees_by_uuid, _load_meeting_contribution_texts(room), now)
    duties = _list_duties_to_appraise(state)
    items = [builder.build_item(order, duties) for order in state.items]

    # An item's `disposition` is the text of its recorded result, and is empty while the item is open.
    open_items = [room_item for room_item in items if not room_item.item.disposition]
    first_open_item = open_items[0] if open_items else None
    current_item = next((room_item for room_item in open_items if room_item.order == item), first_open_item)

    return RoomPage(
        meeting=meeting,
        state=state,
        version=len(entries),
        people=people,
        items=items,
        current_item=current_item,
        headcount=meeting_rules.compute_headcount_at(procedure, state, now),
        missing_quorum_text=meeting_rules.describe_missing_quorum(procedure, state, now) if phase == "open" else "",
        quorum_lost_at=meeting_rules.find_quorum_lost_time(procedure, state, now) if phase == "open" else None,
        obstacles_to_opening=_list_obstacles_to_opening_meeting(state, now) if phase == "before" else (),
        phase=phase,
        missing=_list_absent_members(meeting, state, viewer) if phase in {"before", "open"} else (),
    )


def _list_absent_members(
    meeting: Meeting, state: meeting_rules.MeetingState, viewer: Viewer
) -> list[tuple[UUID, str, str]]:
    """Return the people on the meeting's list who have not signed in, with a note where a name is ambiguous."""
    signed_in_uuids = {seat.listed for seat in state.sitting_seats.values()}  # of their entries on the meeting's list
    if set(state.roll) <= signed_in_uuids:
        return []

    roll = list(meetings.list_visible_meeting_roll(meeting, viewer))
    name_counts = Counter(member.name for member in roll)

    absent_members: list[tuple[UUID, str, str]] = []
    for member in roll:
        if str(member.uuid) in signed_in_uuids:
            continue
        has_namesake = name_counts[member.name] > 1
        note = ""
        if has_namesake or (member.person and member.person.left_on):
            note = describe_listed_person_address(member)
        absent_members.append((member.uuid, member.name, note))

    return absent_members


def _list_obstacles_to_opening_meeting(state: meeting_rules.MeetingState, now: datetime) -> list[str]:
    """Return the reasons why the meeting cannot be opened yet."""
    procedure = state.procedure or meeting_rules.NO_PROCEDURE
    violations = meeting_rules.list_meeting_action_violations(procedure, state, "open", now)
    return [violation.words for violation in violations if violation.blocks]


def load_meeting_room_state(meeting: Meeting) -> states.Room:
    """Compute a meeting's speeches, motions and opinions so far from its entries."""
    _meeting_state, room_state = rules.compute_meeting_and_room_states(load_thread_entries(meeting.thread))
    return room_state


def _load_meeting_contribution_texts(room: states.Room) -> dict[str, str]:
    """Return the texts of a room's speeches, opinions and remarks by uuid; erased ones are empty."""
    text_ids = [speech.gist for speech in room.speeches.values() if speech.gist]
    text_ids += [opinion.text for opinion in room.opinions.values()]
    text_ids += [remark.text for remark in room.remarks.values()]
    if not text_ids:
        return {}

    rows = Sealed.objects.filter(uuid__in=text_ids).values_list("uuid", "text")
    return {str(uuid): text for uuid, text in rows}


def _list_duties_to_appraise(state: meeting_rules.MeetingState) -> list[Duty]:
    """Return the completed duties on the matters that this meeting appraises, except reopened matters."""
    numbers = [item.about for item in state.items.values() if item.about and item.purpose == "evaluate"]
    if not numbers:
        return []

    reopened_matters = ResolvedMatter.objects.filter(
        resolution=OuterRef("resolution"), number=OuterRef("number"), state="reopened"
    )
    duties = Duty.objects.filter(~Exists(reopened_matters), number__in=numbers, done_at__isnull=False)
    return list(duties.select_related("owner").order_by("pk"))


class _RoomItemBuilder:
    """A builder of the room page's agenda items, which replaces uuids with names and texts."""

    def __init__(
        self,
        state: meeting_rules.MeetingState,
        room: states.Room,
        people: Mapping[str, RoomAttendee],
        texts: Mapping[str, str],
        now: datetime,
    ) -> None:
        self.state = state
        self.room = room
        self.people = people  # by seat, which is the uuid of an attendance
        self.texts = texts  # by the uuid of a sealed text
        self.now = now

    def format_attendee(self, seat: str) -> str:
        """Return an attendee's display text, or "" if the attendee is unknown."""
        return str(self.people[seat]) if seat in self.people else ""

    def build_item(self, order: int, duties: Sequence[Duty]) -> RoomAgendaItem:
        """Build one agenda item for the meeting room page, with its speaking queue, motions and notes."""
        item = self.state.items[order]
        pending_id = self.room.find_pending_motion(order)
        amendment_ids = self.room.list_pending_amendments(pending_id) if pending_id else []

        notes = sorted(
            [*self.list_contribution_notes(order), *self.list_appraisal_notes(order, duties)],
            key=lambda note: note.at,
            reverse=True,
        )
        procedure = self.state.procedure or meeting_rules.NO_PROCEDURE
        violations = meeting_rules.list_meeting_action_violations(procedure, self.state, "vote", self.now, order)
        # A missing quorum is shown once for the whole room, as `RoomPage.missing_quorum_text`.
        reasons_against_vote = [violation.words for violation in violations if violation.code != "quorum"]
        has_result = bool(item.disposition)
        draft = None if has_result else drafts.find_undecided_draft(self.state.kind, item.about)

        return RoomAgendaItem(
            order=order,
            item=item,
            queue=self.list_queued_speakers(order),
            pending_motion=self.build_motion_row(pending_id) if pending_id else None,
            pending_amendment=self.build_motion_row(amendment_ids[0]) if amendment_ids else None,
            decided=self.list_finished_motions(order),
            notes=notes[:MAX_NOTES_SHOWN],
            omitted_note_count=max(0, len(notes) - MAX_NOTES_SHOWN),
            headcount=meeting_rules.compute_headcount_at(procedure, self.state, self.now, order),
            obstacle_to_vote="".join(reasons_against_vote),
            duties=[duty for duty in duties if duty.number == item.about],
            option_ballots=find_option_ballots(self.room, order, item.title),
            draft_motion=draft.motion if draft else "",
        )

    def list_queued_speakers(self, order: int) -> list[QueuedSpeaker]:
        """Return the attendees who wait to speak on an agenda item, in speaking order."""
        queue = []
        for speech_id in speaking_queue.order_speaking_queue(self.room, order, self.state.procedure):
            speech = self.room.speeches[speech_id]
            if speech.seat in self.people:
                queue.append(QueuedSpeaker(speech_id, self.people[speech.seat], speech.side))
        return queue

    def list_finished_motions(self, order: int) -> list[MotionRow]:
        """Return an item's motions that are no longer open, by the time of their vote or else of their moving."""
        times_and_ids = []
        for motion_id, motion in self.room.motions.items():
            if motion.item == order and motion.state not in states.OPEN:
                at = motion.vote.at if motion.vote else motion.moved_at
                times_and_ids.append((at, motion_id))
        return [self.build_motion_row(motion_id) for _at, motion_id in sorted(times_and_ids)]

    def build_motion_row(self, motion_id: str) -> MotionRow:
        motion = self.room.motions[motion_id]
        result = vote_counts.describe_motion_result(self.state, motion)
        invalidity = vote_counts.find_reason_vote_is_invalid(self.state, motion) if motion.vote else ""
        return MotionRow(
            uuid=motion_id,
            motion=motion,
            mover=self.format_attendee(motion.mover),
            seconder=self.format_attendee(motion.seconder),
            result=result,
            invalidity_reason=invalidity,
        )

    def list_appraisal_notes(self, order: int, duties: Iterable[Duty]) -> Iterable[ContributionRow]:
        """Yield the appraisals already given on an item, so that nobody is asked twice."""
        duty_texts = {str(duty.uuid): duty.what for duty in duties}
        for appraisal in self.room.appraisals.values():
            if appraisal.item == order:
                verdict = _("认为已解决") if appraisal.solved else _("认为未解决")
                side = _("%(said)s，满意度 %(n)s 分：") % {"said": verdict, "n": appraisal.satisfied}
                yield ContributionRow(
                    appraisal.at, self.format_attendee(appraisal.seat), duty_texts.get(appraisal.duty, ""), side
                )

    def list_contribution_notes(self, order: int) -> Iterable[ContributionRow]:
        """Yield a display row for each speech, opinion and remark made on an agenda item."""
        for speech in self.room.speeches.values():
            if speech.item == order and speech.state == "spoken" and speech.spoke_at:
                words = self.texts.get(speech.gist, "")
                side = str(SIDES[speech.side])
                yield ContributionRow(
                    speech.spoke_at, self.format_attendee(speech.seat), words, side, seconds=speech.seconds
                )

        for opinion in self.room.opinions.values():
            if opinion.item == order:
                words = self.texts.get(opinion.text, "")
                side = str(SIDES[opinion.side])
                answer = str(ANSWERS.get(opinion.answer, ""))
                yield ContributionRow(opinion.at, self.format_attendee(opinion.seat), words, side, answer=answer)

        for remark in self.room.remarks.values():
            if remark.item == order:
                yield ContributionRow(
                    remark.at, self.format_attendee(remark.seat), self.texts.get(remark.text, ""), number=remark.number
                )
