"""Correcting a mistyped vote count, and reopening a motion whose vote was invalid.

A meeting has two states. `room.state` holds its speeches, motions and votes, and `room.meeting_transaction.state`
holds its agenda and attendance.

`act` is the uuid of a submitted form. If the same form is sent again, `room.is_replay` is true and nothing changes.
`at` is when the action took place in the meeting room, and defaults to `now`.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from functools import partial
from uuid import UUID

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions.resolutions import revoke_resolution
from mulin.apps.deliberation.actions.room_transaction import RoomTransaction, room_transaction
from mulin.apps.deliberation.models import Motion, Resolution
from mulin.apps.deliberation.rules import speaking_queue, state, vote_counts
from mulin.core.access.second_person import describe_second_person
from mulin.core.events import SittingChanged
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.meetings.actions.results import correct_agenda_item_result
from mulin.core.meetings.actions.scheduling import clean_long_text
from mulin.core.meetings.queries.name_matching import list_meeting_sign_ins_of_logins, list_viewer_names
from mulin.core.meetings.rules import ChannelCount
from mulin.core.refusals import Changed, Refusal

LONGEST_REASON = 200
# A motion has no list of candidates, so an election is recognised by these words in its text.
ELECTION_KEYWORDS = ("选", "推荐", "推举", "提名", "担任", "聘", "罢免")
VOID_VOTE_REASON = "表决时在场人数不符，本次表决作废，下次会议重新审议。"


def _explain_bar_to_counting(room: RoomTransaction, motion: state.Motion, viewer: Viewer) -> str:
    locked = room.meeting_transaction
    recused_seats = {seat_id for seat_id, seat in locked.state.seats.items() if motion.item in seat.conflicts}
    own_seats = list_meeting_sign_ins_of_logins(locked.meeting, [viewer.ref])
    if own_seats & {motion.mover, *recused_seats}:
        return _("您是动议人或回避人员，不能登记票数。请由其他工作人员登录后登记。")

    subject = f"{locked.state.items[motion.item].title} {motion.text}"
    is_election = any(word in subject for word in ELECTION_KEYWORDS)
    if is_election and any(name in subject for name in list_viewer_names(viewer)):
        return _("您是本次表决的候选人，请由其他工作人员登录后登记票数。")
    return ""


def require_impartial_vote_counter(room: RoomTransaction, motion: state.Motion) -> None:
    """Refuse a vote count from the motion's mover, a person recused from its item, or a candidate it names."""
    locked = room.meeting_transaction
    explain_bar = partial(_explain_bar_to_counting, room, motion)
    if reason := explain_bar(locked.writer.by):
        counter = describe_second_person("meeting.call", locked.meeting.place_path, explain_bar)
        raise Refusal(f"{reason} {counter}")


def _list_unrevoked_resolutions(motion: UUID) -> QuerySet[Resolution]:
    return Resolution.objects.filter(motion__uuid=motion).exclude(state=Resolution.State.REVOKED)


def correct_vote_count(
    *,
    number: str,
    motion: UUID,
    counts: Sequence[ChannelCount],
    reason: str,
    by: Viewer,
    now: datetime,
    based_on: int | None = None,
    act: UUID | None = None,
    at: datetime | None = None,
) -> Motion:
    """Correct mistyped vote figures until the minutes are confirmed; old and new figures both stay public.

    If the verdict changes, the agenda item's result is corrected and the people concerned are notified.

    Raises
    ------
    Changed
        Somebody else corrected the count meanwhile; `based_on` is the number of earlier counts the user saw.
    """
    clean_reason = clean_long_text(reason, LONGEST_REASON)
    with room_transaction(number, by=by, now=now, act=act, at=at) as room:
        if room.is_replay:
            return Motion.objects.get(uuid=motion)

        motion_state = room.state.motions.get(str(motion))
        if motion_state is None or motion_state.vote is None:
            raise Refusal(_("该动议尚未登记票数。"))
        if based_on is not None and based_on != len(motion_state.earlier):
            raise Changed(_("票数已被他人修改，请对照上方最新票数后重新保存。"))

        require_impartial_vote_counter(room, motion_state)
        # The corrected figures are judged against the attendance at the time of the original vote.
        original_vote = motion_state.vote
        meeting_state = room.meeting_transaction.state
        corrected_vote = vote_counts.compute_motion_vote_result(
            meeting_state, motion_state.item, original_vote.at, tuple(counts)
        )
        count_dicts = [vote_counts.serialize_vote_count(count) for count in counts]
        room.apply_entry(
            "count_corrected",
            {
                "motion": str(motion),
                "counts": count_dicts,
                "reason": clean_reason,
                **vote_counts.serialize_vote_figures(corrected_vote),
            },
        )

        has_verdict_changed = corrected_vote.passed != original_vote.passed
        is_main_motion = not motion_state.amends
        if has_verdict_changed and is_main_motion:
            if _list_unrevoked_resolutions(motion).exists():
                raise Refusal(_("按更正后的票数，动议未通过。该动议已形成决议，请先撤销决议再更正。"))
            verdict = "通过" if corrected_vote.passed else "未通过"
            correct_agenda_item_result(
                room.meeting_transaction, motion_state.item, f"票数更正后，动议{verdict}：{motion_state.text}"
            )

        return Motion.objects.get(uuid=motion)


def reopen_motion(*, number: str, motion: UUID, by: Viewer, now: datetime, act: UUID | None = None) -> Motion:
    """Reopen a motion whose vote was invalid, and revoke any resolution made from it."""
    with room_transaction(number, by=by, now=now, act=act) as room:
        if not room.is_replay:
            room_state = room.apply_entry("motion_reopened", {"motion": str(motion)})
            motion_state = room_state.motions[str(motion)]
            for resolution in _list_unrevoked_resolutions(motion):
                revoke_resolution(number=resolution.thread.number, reason=VOID_VOTE_REASON, by=by, now=now)
            is_main_motion = not motion_state.amends
            if is_main_motion:
                # This turns a decided agenda item into a postponed one. It does nothing to an item not decided yet.
                correct_agenda_item_result(
                    room.meeting_transaction, motion_state.item, VOID_VOTE_REASON, postponed=True
                )

        return Motion.objects.get(uuid=motion)


def on_meeting_sitting_changed(event: SittingChanged) -> None:
    """Clear the speaking queue and reopen the motions that a broken-off sitting could not validly decide."""
    with room_transaction(event.meeting, by=SYSTEM, now=event.at) as room:
        if speaking_queue.list_stale_floor_requests(room.state, room.meeting_transaction.state):
            room.apply_entry("queue_cleared", {})

    meeting_state = room.meeting_transaction.state
    for motion_id, motion_state in room.state.motions.items():
        awaits_vote = motion_state.state == "closed"  # the debate is closed
        if awaits_vote or vote_counts.find_reason_vote_is_invalid(meeting_state, motion_state):
            reopen_motion(number=event.meeting, motion=UUID(motion_id), by=SYSTEM, now=event.at)
