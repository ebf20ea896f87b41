"""Writing up a meeting that was called in Mulin, through the same steps and checks as in the meeting room."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any, cast

from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions import opinions, paper_votes
from mulin.apps.deliberation.models import Opinion
from mulin.apps.deliberation.rules.vote_counts import get_meeting_procedure
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.events import AgendaClassified, publish_event
from mulin.core.gate import Viewer
from mulin.core.meetings import actions as meetings
from mulin.core.meetings import rules
from mulin.core.meetings.actions import recording
from mulin.core.meetings.actions.conditions import classify_agenda_item
from mulin.core.meetings.actions.convening import CallDetails
from mulin.core.meetings.actions.eligibility import require_supervisor_in_chair
from mulin.core.meetings.actions.scheduling import clean_long_text
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.meetings.rules.material import list_items_awaiting_material
from mulin.core.meetings.rules.powers import awaits_party_discussion, get_agenda_item_category
from mulin.core.meetings.rules.recording import can_record_afterwards, is_binding_sitting_due
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import require
from mulin.core.worklog.proceedings import Sitting, WrittenOpinion, WrittenVote

# The law knows no informal assembly, so any other kind becomes a talk and meets no statutory duty.
_INFORMAL_KINDS = (Meeting.Kind.HEARING, Meeting.Kind.COUNCIL, Meeting.Kind.PARTY)


def can_drop_procedure(state: rules.MeetingState) -> bool:
    """Return whether a meeting may be recorded as informal; a statutory one not while a record awaits its decision."""
    if state.sitting_seats or state.opened_at:
        return False
    return state.kind in _INFORMAL_KINDS or not any(item.about for item in state.items.values())


def needs_title_as_agenda(state: rules.MeetingState) -> bool:
    """Return whether a meeting was called without an agenda, although its votes or opinions need an item."""
    if state.items or state.phase in rules.HELD_PHASES:
        return False
    return is_binding_sitting_due(state) or state.kind == Meeting.Kind.HEARING


@dataclass(frozen=True)
class _MeetingWriteup:
    """The steps of one write-up; `arguments` are those that every action on the meeting takes."""

    meeting: Meeting
    arguments: dict[str, Any]

    @property
    def state(self) -> rules.MeetingState:
        return paper_votes.read_meeting_state(self.arguments)

    def find_seat(self, typed_name: str) -> Attendance:
        """Return the attendee with a name, which for namesakes is followed by the door."""
        seats = self.meeting.attendance.filter(uuid__in=self.state.attendees).select_related("person__place")
        labels = {seat: seat.name + (seat.person.place.name if seat.person else "") for seat in seats.order_by("pk")}
        name_key = build_name_key(typed_name)
        matches = [seat for seat in labels if name_key in (build_name_key(seat.name), build_name_key(labels[seat]))]

        placeholders = {"name": typed_name, "choices": _("、").join(labels[seat] for seat in matches)}
        require(matches, _("参加人员中没有“%(name)s”，请核对姓名，或将其加入参加人员。") % placeholders)
        require(len(matches) == 1, _("有多位“%(name)s”到会，请写明是哪一位：%(choices)s。") % placeholders)
        return matches[0]

    def drop_procedure(self, past: recording.PastMeeting, sitting: Sitting) -> None:
        state = self.state
        require(can_drop_procedure(state), _("该会议须按议事规程登记，请到会议详情页办理。"))
        lacks_result = any(item.about and order not in past.results for order, item in state.items.items())
        require(
            not lacks_result and not sitting.postponed, _("未按规程召开的会议不能勾选“留待下次”，请填写各议题的结果。")
        )
        meetings.call_meeting(
            starts_at=past.starts_at,
            room=state.room,
            notice=state.notice,
            procedure="",
            kind=state.kind if state.kind in _INFORMAL_KINDS else Meeting.Kind.TALK,
            particulars=CallDetails(),
            **self.arguments,
        )

    def record_preparation(self, sitting: Sitting) -> None:
        if sitting.posted_on:
            meetings.record_notice_posted(posted_at=start_of_day(sitting.posted_on), where="公开栏", **self.arguments)
        if sitting.material_on:
            for order in list_items_awaiting_material(self.state):
                meetings.publish_agenda_item_material(
                    order=order, text="已发放纸质材料。", handed_at=start_of_day(sitting.material_on), **self.arguments
                )

    def classify_item(self, vote: WrittenVote, sitting: Sitting) -> None:
        """Record the topic category and the Party body's discussion of a vote's item, where it lacks them."""
        state = self.state
        procedure = get_meeting_procedure(state)
        stored_item = state.items[vote.item]
        item = replace(stored_item, subject=stored_item.subject or vote.subject)
        if sitting.party_on and awaits_party_discussion(procedure, item):
            item = replace(item, party_on=sitting.party_on, party_record=sitting.party_record)

        if item != stored_item:
            classify_agenda_item(
                order=vote.item,
                subject=get_agenda_item_category(procedure, item),
                party_on=item.party_on,
                party_record=item.party_record,
                mandate=item.mandate,
                mandate_until=item.mandate_until,
                **self.arguments,
            )

    def record_vote(self, vote: WrittenVote, at: datetime) -> None:
        for name in vote.recused_names:
            meetings.record_attendee_recusal(seat=self.find_seat(name).uuid, order=vote.item, at=at, **self.arguments)

        motion = paper_votes.PaperMotion(
            item=vote.item,
            text=vote.text,
            mover=self.find_seat(vote.mover).uuid,
            seconder=self.find_seat(vote.seconder).uuid,
            count=vote.build_count(get_meeting_procedure(self.state)),
        )
        paper_votes.decide_paper_motion(motion, at, self.arguments)

    def hold_sitting(self, past: recording.PastMeeting, sitting: Sitting) -> None:
        """Sign in, open, vote and close, all dated at the last known moment of the meeting."""
        past = replace(past, starts_at=cast("datetime", self.state.starts_at))
        recording.replace_attendance(past=past, **self.arguments)
        at = self.state.latest_known_time or past.starts_at
        if sitting.chair:
            meetings.record_meeting_chair(seat=self.find_seat(sitting.chair).uuid, at=at, **self.arguments)
        if get_meeting_procedure(self.state).supervisor_chairs:  # or the closed meeting's votes could never be entered
            require_supervisor_in_chair(self.state, to_local_date(at))
        if self.state.phase is not rules.MeetingPhase.OPEN:
            meetings.open_meeting_sitting(at=at, **self.arguments)
            if self.state.kind == Meeting.Kind.ASSEMBLY:  # it meets a statutory duty even if nothing is voted on
                shortfall = rules.describe_missing_quorum(get_meeting_procedure(self.state), self.state, at)
                require(not shortfall, shortfall)

        for vote in sitting.votes:
            self.classify_item(vote, sitting)
        publish_event(AgendaClassified(self.arguments["number"], self.arguments["now"]))

        results = dict.fromkeys(sitting.postponed, "本次未议定。") | dict(past.results)
        for vote in sitting.votes:
            require(vote.item not in results, _("已表决的议题以票数为准，请勿再填写结果或勾选“留待下次”。"))
            self.record_vote(vote, at)
        for order, text in results.items():
            meetings.record_agenda_item_result(
                order=order, text=text, postponed=order in sitting.postponed, at=at, **self.arguments
            )

        unnamed_count = max(past.headcount - len(self.state.sitting_seats), 0)
        meetings.close_meeting(at=at, unnamed=unnamed_count, **self.arguments)

    def save_opinion(self, written: WrittenOpinion, stored: Opinion | None) -> Opinion | None:
        """Return the opinion as written; one that was stored otherwise is struck out and recorded anew."""
        state = self.state
        item = written.item or min(state.items)
        if stored:
            stored_values = (stored.seat.name, stored.side, stored.text.text, stored.order)
            if stored_values == (written.speaker, written.side, clean_long_text(written.text), item):
                return stored

        require(state.minutes is None, _("纪要已公布，意见不能再增删或修改，请在纪要中说明。"))
        if stored:
            opinions.strike_opinion(opinion=stored.uuid, **self.arguments)
        if not written.text:
            return None

        seat = self.find_seat(written.speaker)
        at = max(state.opened_at or state.starts_at or seat.came_at, seat.came_at)
        return opinions.record_opinion(
            item=item, seat=seat.uuid, side=written.side, text=written.text, at=at, **self.arguments
        )

    def save_opinions(self, written_opinions: Sequence[WrittenOpinion]) -> None:
        stored_opinions = {str(row.uuid): row for row in self.meeting.opinions.select_related("seat", "text")}
        for written in written_opinions:
            opinion = self.save_opinion(written, stored_opinions.pop(written.uuid, None))
            if opinion and (opinion.answer, opinion.reason) != (written.answer, clean_long_text(written.reason)):
                opinions.answer_opinion(
                    opinion=opinion.uuid,
                    answer=written.answer,
                    reason=written.reason,
                    corrects=bool(opinion.answer),
                    **self.arguments,
                )


def write_up_called_meeting(
    *, number: str, past: recording.PastMeeting, sitting: Sitting, by: Viewer, now: datetime
) -> None:
    """Finish or correct a meeting that was called in Mulin, all steps or none."""
    arguments: dict[str, Any] = {"number": number, "by": by, "now": now}
    with meetings.batch_meeting_actions(**arguments) as locked:
        writeup = _MeetingWriteup(locked.meeting, arguments)
        if needs_title_as_agenda(locked.state):
            meetings.add_agenda_item(title=locked.state.title, **arguments)
        if sitting.is_informal:
            writeup.drop_procedure(past, sitting)
        writeup.record_preparation(sitting)

        if is_binding_sitting_due(writeup.state):
            writeup.hold_sitting(past, sitting)
        elif can_record_afterwards(writeup.state):
            recording.record_past_meeting(past=past, **arguments)
        writeup.save_opinions(sitting.opinions)
