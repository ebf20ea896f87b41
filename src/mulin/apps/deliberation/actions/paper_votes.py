"""The vote at a meeting held on paper, entered in one step from its sign-in and tally sheets."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions import motions, resolutions
from mulin.apps.deliberation.models import Motion, Resolution
from mulin.apps.deliberation.rules.vote_counts import get_meeting_procedure
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.meetings import actions as meetings
from mulin.core.meetings import drafts, rules
from mulin.core.meetings.actions.eligibility import require_present_at_meeting
from mulin.core.meetings.rules.powers import is_vote_only_a_proposal
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal, require


@dataclass(frozen=True)
class PaperVote:
    """The contents of a paper meeting's sign-in sheet and tally sheet.

    People are given as lines of the meeting's list; `present` are those not signed in yet.
    """

    item: int
    present: Sequence[UUID]
    mover: UUID
    seconder: UUID
    count: rules.ChannelCount
    aside: UUID | None = None  # a person who is recused
    # An item without a draft has its motion typed, with who carries it out and by when.
    owner: Group | None = None
    text: str = ""
    due: date | None = None


@dataclass(frozen=True)
class PaperMotion:
    """A motion with its count, as the tally sheet has it; `mover` and `seconder` are seats."""

    item: int
    text: str
    mover: UUID
    seconder: UUID
    count: rules.ChannelCount


def read_meeting_state(action_kwargs: dict[str, Any]) -> rules.MeetingState:
    """Return the meeting's current state from inside a batch of actions.

    A batch's `state` is the state at the moment the batch was opened, and later actions do not update it. A nested
    batch is opened now, so its `state` includes those actions.
    """
    with meetings.batch_meeting_actions(**action_kwargs) as locked:
        return locked.state


def _sign_in_attendees(vote: PaperVote, at: datetime, action_kwargs: dict[str, Any]) -> None:
    sign_in_lines = [meetings.SignInLine(listed=line, at=at) for line in vote.present]
    for seat_or_refusal in meetings.record_sign_in_sheet(lines=sign_in_lines, **action_kwargs):
        if isinstance(seat_or_refusal, Refusal):
            raise seat_or_refusal


def _enter_paper_vote_steps(
    vote: PaperVote, text: str, at: datetime, action_kwargs: dict[str, Any]
) -> Resolution | None:
    """Sign the attendees in, then propose, second and count the motion as the paper records report it."""
    _sign_in_attendees(vote, at, action_kwargs)

    # The paper names people by their line on the meeting's list (`seat.listed`); the actions want their seats.
    state = read_meeting_state(action_kwargs)
    seats_by_line = {UUID(seat.listed): UUID(seat_id) for seat_id, seat in state.sitting_seats.items() if seat.listed}
    named_lines = {vote.mover, vote.seconder}
    if vote.aside:
        named_lines.add(vote.aside)
    require(named_lines <= seats_by_line.keys(), _("动议人、附议人和回避人员均须到会。"))

    if state.phase is not rules.MeetingPhase.OPEN:
        meetings.open_meeting_sitting(at=at, **action_kwargs)
    if vote.aside:
        meetings.record_attendee_recusal(seat=seats_by_line[vote.aside], order=vote.item, at=at, **action_kwargs)

    motion = PaperMotion(vote.item, text, seats_by_line[vote.mover], seats_by_line[vote.seconder], vote.count)
    return decide_paper_motion(motion, at, action_kwargs)


def decide_paper_motion(vote: PaperMotion, at: datetime, action_kwargs: dict[str, Any]) -> Resolution | None:
    """Move, second and count a motion at an open meeting, and settle its item; return any resolution that it made."""
    proposed = motions.propose_motion(item=vote.item, text=vote.text, mover=vote.mover, at=at, **action_kwargs)
    motions.second_motion(motion=proposed.uuid, seat=vote.seconder, at=at, **action_kwargs)
    motions.close_debate(motion=proposed.uuid, at=at, **action_kwargs)
    motion = motions.record_vote_count(motion=proposed.uuid, counts=[vote.count], at=at, **action_kwargs)

    voters_present = motion.counted
    votes_cast = vote.count.returned
    message = _("到会人员中有 %(present)s 人有表决权，但票数合计为 %(votes)s 票，请核对。到会但未表决的人请计为弃权。")
    require(voters_present == votes_cast, message % {"present": voters_present, "votes": votes_cast})

    passed = motion.state == Motion.State.PASSED
    verdict = "通过" if passed else "未通过"
    meetings.record_agenda_item_result(order=vote.item, text=f"{verdict}：{vote.text}", at=at, **action_kwargs)

    state = read_meeting_state(action_kwargs)
    if not passed or is_vote_only_a_proposal(get_meeting_procedure(state), state.items[vote.item]):
        return None
    return resolutions.create_resolution(motion=motion.uuid, **action_kwargs)


def record_paper_vote(*, number: str, vote: PaperVote, by: Viewer, now: datetime, key: str = "") -> Resolution | None:
    """Record a paper vote on a motion, all steps or none, and return the resolution if it made one.

    The meeting ends with its last item. `key` is the form's token: a form sent twice gets the first result again.
    """
    action_kwargs: dict[str, Any] = {"number": number, "by": by, "now": now}
    with meetings.batch_meeting_actions(**action_kwargs) as locked:
        earlier_number = idempotency.claim_form_token(key, now=now)
        if earlier_number is not None:
            return Resolution.objects.filter(thread__number=earlier_number).first()

        # `item.about` is the number of the draft or matter that the agenda item is about.
        state = locked.state
        item = state.items.get(vote.item)
        draft = drafts.find_undecided_draft(state.kind, item.about) if item else None
        text = draft.motion if draft else vote.text
        has_motion_text = draft or vote.text
        if item is None or state.procedure is None or not has_motion_text:
            raise Refusal(_("该议题没有待表决的草案，请填写表决内容。"))
        require(state.starts_at and state.starts_at <= now, _("会议尚未开始。"))

        # Signing in would ask too, but about one person at a time.
        present_lines = locked.meeting.roll.filter(uuid__in=vote.present).select_related("person").order_by("pk")
        require_present_at_meeting(locked, *(line.person for line in present_lines))

        # The vote is dated to the last recorded moment of the sitting, not to when the paper is typed in.
        at = state.latest_known_time or now
        resolution = _enter_paper_vote_steps(vote, text, at, action_kwargs)
        if resolution and vote.owner and not draft:  # a draft brings its own duty
            if vote.due is None:
                raise Refusal(_("请填写承办单位的办理时限。"))
            resolutions.add_resolution_duty(
                number=resolution.thread.number,
                owner=vote.owner,
                what=vote.text,
                due=vote.due,
                matter=item.about,
                by=by,
                now=now,
            )

        if not read_meeting_state(action_kwargs).unsettled:
            meetings.close_meeting(at=at, **action_kwargs)

        resolution_number = resolution.thread.number if resolution else ""
        idempotency.store_form_token_result(key, resolution_number)

    return resolution
