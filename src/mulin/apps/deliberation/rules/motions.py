"""State transitions of a motion: moved, seconded, amended, closed, counted; one at a time per agenda item."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.deliberation.rules import vote_counts
from mulin.apps.deliberation.rules.preconditions import (
    get_act_time,
    require_agenda_item,
    require_attendee_present,
    require_may_debate,
)
from mulin.apps.deliberation.rules.state import DECIDED, OPEN, Motion, Room
from mulin.core.meetings.rules.state import MeetingEntry, MeetingState
from mulin.core.meetings.rules.validity import list_action_violations, require_no_blocking_violations
from mulin.core.refusals import Refusal, require


def _get_motion(room: Room, name: str) -> Motion:
    found = room.motions.get(name)
    if found is None:
        raise Refusal(_("没有这个动议。"))
    return found


def _replace_motion(room: Room, name: str, motion: Motion) -> Room:
    return replace(room, motions={**room.motions, name: motion})


def _require_voting_attendee(meeting: MeetingState, seat: str, said: MeetingEntry, item: int) -> None:
    require_may_debate(meeting, seat, get_act_time(said))
    require(vote_counts.has_vote_on_item(meeting, seat, item), _("列席的和要回避的不能提动议、附议。"))


def require_votable_item(meeting: MeetingState, item: int, at: datetime) -> None:
    """Refuse unless the procedure lets the agenda item be voted on at this time, ignoring the quorum."""
    found = list_action_violations(vote_counts.get_meeting_procedure(meeting), meeting, "vote", at, item)
    require_no_blocking_violations(finding for finding in found if finding.code != "quorum")


def apply_motion_moved(room: Room, meeting: MeetingState, said: MeetingEntry) -> Room:
    """Add a new motion, or an amendment to the pending motion, to the room state."""
    fact = said.payload
    require_agenda_item(meeting, fact["item"])
    require_votable_item(meeting, fact["item"], get_act_time(said))
    require(fact["text"], _("请写动议的原文：一句话，能办、能表决。"))
    require(fact["mover"], _("动议要有人提：请选提议的人。"))
    _require_voting_attendee(meeting, fact["mover"], said, fact["item"])
    before = room.find_pending_motion(fact["item"])
    if fact["amends"]:
        main = _get_motion(room, fact["amends"])
        require(fact["amends"] == before and main.state == "moved", _("只能修正正在议的动议。"))
        require(not room.list_pending_amendments(fact["amends"]), _("一次只议一个修正，请先表决前一个。"))
    else:
        require(not before, _("一次只议一个动议：请先表决或撤回前一个。"))
    motion = Motion(fact["item"], fact["text"], fact["mover"], get_act_time(said), amends=fact["amends"])
    if motion.amends:
        motion = replace(motion, replaces=room.motions[motion.amends].text)
    return _replace_motion(room, fact["act"], motion)


def apply_motion_seconded(room: Room, meeting: MeetingState, said: MeetingEntry) -> Room:
    """Record a motion's seconder, who must be a voter other than its mover."""
    fact = said.payload
    motion = _get_motion(room, fact["motion"])
    require(motion.state == "moved" and not motion.seconder, _("这个动议不在等附议。"))
    require(fact["seat"] != motion.mover, _("提议的人不能自己附议，要另外一位。"))
    _require_voting_attendee(meeting, fact["seat"], said, motion.item)
    return _replace_motion(room, fact["motion"], replace(motion, seconder=fact["seat"]))


def apply_motion_reworded(room: Room, meeting: MeetingState, said: MeetingEntry) -> Room:
    """Replace a motion's text with its mover's own rewording."""
    fact = said.payload
    motion = _get_motion(room, fact["motion"])
    require(motion.state == "moved", _("只能修正正在议的动议。"))
    require(not room.list_pending_amendments(fact["motion"]), _("还有修正没有表决。"))
    require(fact["text"] and fact["text"] != motion.text, _("请写修正后的原文。"))
    require_attendee_present(meeting, motion.mover, get_act_time(said))
    return _replace_motion(room, fact["motion"], replace(motion, text=fact["text"]))


def apply_motion_withdrawn(room: Room, _meeting: MeetingState, said: MeetingEntry) -> Room:
    """Mark an undecided motion and its pending amendments as withdrawn."""
    name = said.payload["motion"]
    require(_get_motion(room, name).state in OPEN, _("已经表决过的动议不能撤回。"))
    gone = {name, *room.list_pending_amendments(name)}
    return replace(
        room,
        motions={
            key: replace(motion, state="withdrawn") if key in gone else motion for key, motion in room.motions.items()
        },
    )


def apply_debate_closed(room: Room, meeting: MeetingState, said: MeetingEntry) -> Room:
    """Close the debate on a seconded motion once no amendment is pending and the speaking queue is empty."""
    name = said.payload["motion"]
    motion = _get_motion(room, name)
    require(motion.state == "moved", _("这个动议不在议。"))
    require(motion.seconder, _("还没有人附议，不能表决。"))
    require(not room.list_pending_amendments(name), _("还有修正没有表决。"))
    left = len(room.list_floor_requests(motion.item))
    require(not left, _("还有 %(n)s 位在排队，没有说完不能表决。") % {"n": left})
    require_agenda_item(meeting, motion.item)
    return _replace_motion(room, name, replace(motion, state="closed"))


def apply_vote_counted(room: Room, meeting: MeetingState, said: MeetingEntry) -> Room:
    """Record a motion's vote, refusing an entry whose figures differ from those the rules compute.

    A vote later found invalid may be taken again. An amendment that passes changes the main motion's text.
    """
    fact = said.payload
    motion = _get_motion(room, fact["motion"])
    again = motion.state in DECIDED and vote_counts.find_vote_invalidity(meeting, motion)
    require(motion.state not in DECIDED or again, _("这个动议已经记过票数了。记错了，请用“更正票数”。"))
    require(motion.state == "closed" or again, _("先结束讨论，再表决。"))
    require_votable_item(meeting, motion.item, get_act_time(said))
    vote = vote_counts.compute_vote(meeting, motion.item, get_act_time(said), vote_counts.parse_counts(fact["counts"]))
    require(
        vote_counts.serialize_vote_figures(vote) == {name: fact[name] for name in vote_counts.RECORDED_VOTE_FIELDS},
        _("记下的票数和算出来的不一样。"),
    )
    motion = _move_vote_to_history(motion)
    after = _replace_motion(
        room, fact["motion"], replace(motion, state="passed" if vote.passed else "failed", vote=vote)
    )
    if vote.passed and motion.amends:
        after = _replace_motion(after, motion.amends, replace(_get_motion(after, motion.amends), text=motion.text))
    return after


def _move_vote_to_history(motion: Motion, reason: str = "") -> Motion:
    return replace(motion, vote=None, earlier=(*motion.earlier, (motion.vote, reason))) if motion.vote else motion


def apply_count_corrected(room: Room, meeting: MeetingState, said: MeetingEntry) -> Room:
    """Replace mistyped vote figures, checking the new ones against the attendance at the vote; keep both."""
    fact = said.payload
    motion = _get_motion(room, fact["motion"])
    if motion.vote is None:
        raise Refusal(_("这个动议还没有记过票数。"))
    require(meeting.confirmed_at is None, _("纪要已经确认，不能再改；可以加一条说明。"))
    require(fact["reason"], _("请写为什么更正，比如照计票单核对过。"))
    vote = vote_counts.compute_vote(meeting, motion.item, motion.vote.at, vote_counts.parse_counts(fact["counts"]))
    require(vote.counts != motion.vote.counts, _("和现在记的票数一样，不用更正。"))
    require(
        vote_counts.serialize_vote_figures(vote) == {name: fact[name] for name in vote_counts.RECORDED_VOTE_FIELDS},
        _("记下的票数和算出来的不一样。"),
    )
    # Reversing an amendment's verdict changes the main motion's text, which is possible only while that is
    # untouched.
    if motion.amends and vote.passed != motion.vote.passed:
        main = _get_motion(room, motion.amends)
        was, text = (motion.replaces, motion.text) if vote.passed else (motion.text, motion.replaces)
        require(
            main.state in OPEN and main.text == was,
            _("原动议后来已经改过或表决过，这个修正的结果不能再变；请另提动议。"),
        )
        room = _replace_motion(room, motion.amends, replace(main, text=text))
    after = replace(
        _move_vote_to_history(motion, fact["reason"]), state="passed" if vote.passed else "failed", vote=vote
    )
    return _replace_motion(room, fact["motion"], after)


def apply_motion_reopened(room: Room, meeting: MeetingState, said: MeetingEntry) -> Room:
    """Return a motion without a valid vote to debate, or void it if its item or main motion is already settled."""
    name = said.payload["motion"]
    motion = _get_motion(room, name)
    require(
        motion.state == "closed" or vote_counts.find_vote_invalidity(meeting, motion), _("这次表决是算数的，不用重议。")
    )
    state = "void" if meeting.items[motion.item].disposition else "moved"
    if motion.amends:
        main = _get_motion(room, motion.amends)
        if main.state not in OPEN:
            state = "void"
        elif motion.state == "passed" and main.text == motion.text:
            room = _replace_motion(room, motion.amends, replace(main, text=motion.replaces, state="moved"))
    return _replace_motion(room, name, replace(_move_vote_to_history(motion), state=state))
