"""State transitions of a motion: moved, seconded, amended, closed, counted; one at a time per agenda item."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.deliberation.rules import vote_counts
from mulin.apps.deliberation.rules.preconditions import (
    get_meeting_action_time,
    require_agenda_item,
    require_attendee_may_debate,
    require_attendee_present,
)
from mulin.apps.deliberation.rules.state import DECIDED, OPEN, Motion, Room
from mulin.core.meetings.rules.state import MeetingEntry, MeetingState
from mulin.core.meetings.rules.validity import list_meeting_action_violations, require_no_blocking_violations
from mulin.core.refusals import Refusal, require


def _get_motion(room: Room, motion_id: str) -> Motion:
    motion = room.motions.get(motion_id)
    if motion is None:
        raise Refusal(_("该动议不存在。"))
    return motion


def _replace_motion(room: Room, motion_id: str, motion: Motion) -> Room:
    return replace(room, motions={**room.motions, motion_id: motion})


def _require_voting_attendee(meeting: MeetingState, seat: str, entry: MeetingEntry, item: int) -> None:
    require_attendee_may_debate(meeting, seat, get_meeting_action_time(entry))
    require(vote_counts.may_vote_on_agenda_item(meeting, seat, item), _("列席人员和回避人员不能提出动议或附议。"))


def require_votable_agenda_item(meeting: MeetingState, item: int, at: datetime) -> None:
    """Refuse unless the procedure lets the agenda item be voted on at this time, ignoring the quorum.

    A motion may be moved without a quorum. The quorum is required when the votes are counted, and is checked there by
    `vote_counts.compute_motion_vote_result`.
    """
    violations = list_meeting_action_violations(vote_counts.get_meeting_procedure(meeting), meeting, "vote", at, item)
    require_no_blocking_violations(violation for violation in violations if violation.code != "quorum")


def apply_motion_moved(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Add a new motion, or an amendment to the pending motion, to the room state."""
    payload = entry.payload
    require_agenda_item(meeting, payload["item"])
    require_votable_agenda_item(meeting, payload["item"], get_meeting_action_time(entry))
    require(payload["text"], _("请填写动议原文，用一句话写明可执行、可表决的内容。"))
    require(payload["mover"], _("请选择动议人。"))
    _require_voting_attendee(meeting, payload["mover"], entry, payload["item"])

    pending_id = room.find_pending_motion(payload["item"])
    if payload["amends"]:
        main_motion = _get_motion(room, payload["amends"])
        require(payload["amends"] == pending_id and main_motion.state == "moved", _("只能修正正在审议的动议。"))
        require(not room.list_pending_amendments(payload["amends"]), _("一次只能审议一个修正案，请先表决前一个。"))
    else:
        require(not pending_id, _("一次只能审议一个动议，请先表决或撤回前一个。"))

    motion = Motion(
        payload["item"], payload["text"], payload["mover"], get_meeting_action_time(entry), amends=payload["amends"]
    )
    if motion.amends:
        motion = replace(motion, replaces=room.motions[motion.amends].text)

    return _replace_motion(room, payload["act"], motion)  # `act`, the id of this entry's action, becomes the motion's


def apply_motion_seconded(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Record a motion's seconder, who must be a voter other than its mover."""
    payload = entry.payload
    motion = _get_motion(room, payload["motion"])
    require(motion.state == "moved" and not motion.seconder, _("该动议当前无需附议。"))
    require(payload["seat"] != motion.mover, _("动议人不能为自己的动议附议，请选择其他人员。"))
    _require_voting_attendee(meeting, payload["seat"], entry, motion.item)
    return _replace_motion(room, payload["motion"], replace(motion, seconder=payload["seat"]))


def apply_motion_reworded(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Replace a motion's text with its mover's own rewording."""
    payload = entry.payload
    motion = _get_motion(room, payload["motion"])
    require(motion.state == "moved", _("只能修正正在审议的动议。"))
    require(not room.list_pending_amendments(payload["motion"]), _("还有修正案未表决，请先表决。"))
    require(payload["text"] and payload["text"] != motion.text, _("请填写修正后的全文。"))
    require_attendee_present(meeting, motion.mover, get_meeting_action_time(entry))
    return _replace_motion(room, payload["motion"], replace(motion, text=payload["text"]))


def apply_motion_withdrawn(room: Room, _meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Mark an undecided motion and its pending amendments as withdrawn."""
    motion_id = entry.payload["motion"]
    require(_get_motion(room, motion_id).state in OPEN, _("已表决的动议不能撤回。"))
    withdrawn_ids = {motion_id, *room.list_pending_amendments(motion_id)}
    motions = {
        other_id: replace(motion, state="withdrawn") if other_id in withdrawn_ids else motion
        for other_id, motion in room.motions.items()
    }
    return replace(room, motions=motions)


def apply_debate_closed(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Close the debate on a seconded motion once no amendment is pending and the speaking queue is empty."""
    motion_id = entry.payload["motion"]
    motion = _get_motion(room, motion_id)
    require(motion.state == "moved", _("该动议不在审议中。"))
    require(motion.seconder, _("该动议尚无人附议，不能表决。"))
    require(not room.list_pending_amendments(motion_id), _("还有修正案未表决，请先表决。"))

    queue_length = len(room.list_floor_requests(motion.item))
    require(not queue_length, _("还有 %(n)s 人等待发言，发言结束后才能表决。") % {"n": queue_length})
    require_agenda_item(meeting, motion.item)
    return _replace_motion(room, motion_id, replace(motion, state="closed"))


def apply_vote_counted(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Record a motion's vote, refusing an entry whose figures differ from those the rules compute.

    A vote later found invalid may be taken again. An amendment that passes changes the main motion's text.
    """
    payload = entry.payload
    motion = _get_motion(room, payload["motion"])
    is_revote = motion.state in DECIDED and vote_counts.find_reason_vote_is_invalid(meeting, motion)
    require(motion.state not in DECIDED or is_revote, _("该动议已登记票数。如有错误，请使用“更正票数”。"))
    require(motion.state == "closed" or is_revote, _("请先结束讨论，再表决。"))
    require_votable_agenda_item(meeting, motion.item, get_meeting_action_time(entry))

    counts = vote_counts.parse_vote_counts(payload["counts"])
    vote = vote_counts.compute_motion_vote_result(meeting, motion.item, get_meeting_action_time(entry), counts)
    recorded_figures = {field: payload[field] for field in vote_counts.RECORDED_VOTE_FIELDS}
    require(vote_counts.serialize_vote_figures(vote) == recorded_figures, _("登记的票数与计算结果不一致。"))

    motion = _archive_superseded_motion_vote(motion)
    decided_motion = replace(motion, state="passed" if vote.passed else "failed", vote=vote)
    room = _replace_motion(room, payload["motion"], decided_motion)
    if vote.passed and motion.amends:
        main_motion = _get_motion(room, motion.amends)
        room = _replace_motion(room, motion.amends, replace(main_motion, text=motion.text))

    return room


def _archive_superseded_motion_vote(motion: Motion, reason: str = "") -> Motion:
    """Return a motion with its vote, if it has one, moved to the list of its earlier votes."""
    if not motion.vote:
        return motion
    return replace(motion, vote=None, earlier=(*motion.earlier, (motion.vote, reason)))


def _reverse_amendment(room: Room, amendment: Motion, *, now_passed: bool) -> Room:
    """Put an amendment's text into its main motion, or take it out again; refuse if that motion has changed since."""
    main_motion = _get_motion(room, amendment.amends)
    if now_passed:
        expected_text = amendment.replaces  # the main motion's text when the amendment was moved
        new_text = amendment.text
    else:
        expected_text = amendment.text
        new_text = amendment.replaces

    require(
        main_motion.state in OPEN and main_motion.text == expected_text,
        _("原动议已修改或已表决，不能再更改该修正案的结果。请另行提出动议。"),
    )
    return _replace_motion(room, amendment.amends, replace(main_motion, text=new_text))


def apply_vote_count_corrected(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Replace mistyped vote figures, checking the new ones against the attendance at the vote; keep both."""
    payload = entry.payload
    motion = _get_motion(room, payload["motion"])
    if motion.vote is None:
        raise Refusal(_("该动议尚未登记票数。"))

    require(meeting.confirmed_at is None, _("纪要已确认，不能修改，可以补充说明。"))
    require(payload["reason"], _("请填写更正原因，例如：已按计票单核对。"))

    counts = vote_counts.parse_vote_counts(payload["counts"])
    vote = vote_counts.compute_motion_vote_result(meeting, motion.item, motion.vote.at, counts)
    require(vote.counts != motion.vote.counts, _("票数与现有记录相同，无需更正。"))
    recorded_figures = {field: payload[field] for field in vote_counts.RECORDED_VOTE_FIELDS}
    require(vote_counts.serialize_vote_figures(vote) == recorded_figures, _("登记的票数与计算结果不一致。"))

    if motion.amends and vote.passed != motion.vote.passed:
        room = _reverse_amendment(room, motion, now_passed=vote.passed)

    corrected_motion = replace(
        _archive_superseded_motion_vote(motion, payload["reason"]),
        state="passed" if vote.passed else "failed",
        vote=vote,
    )
    return _replace_motion(room, payload["motion"], corrected_motion)


def apply_motion_reopened(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Return a motion without a valid vote to debate, or void it if its item or main motion is already settled."""
    motion_id = entry.payload["motion"]
    motion = _get_motion(room, motion_id)
    require(
        motion.state == "closed" or vote_counts.find_reason_vote_is_invalid(meeting, motion),
        _("本次表决有效，无需重新审议。"),
    )

    is_item_settled = bool(meeting.items[motion.item].disposition)  # the agenda item's recorded result, or ""
    is_main_motion_settled = False
    if motion.amends:
        main_motion = _get_motion(room, motion.amends)
        is_main_motion_settled = main_motion.state not in OPEN
        has_amended_text = motion.state == "passed" and main_motion.text == motion.text
        if has_amended_text and not is_main_motion_settled:
            # The amendment no longer counts, so the main motion gets back the text that it replaced. If its debate was
            # closed, that was on the amended text, so it returns to debate too.
            room = _replace_motion(room, motion.amends, replace(main_motion, text=motion.replaces, state="moved"))

    new_state = "void" if is_item_settled or is_main_motion_settled else "moved"
    return _replace_motion(room, motion_id, replace(_archive_superseded_motion_vote(motion), state=new_state))
