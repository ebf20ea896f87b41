"""The state machine of a meeting room, over the entries that deliberation adds to the meeting's thread.

Only `apply_meeting_room_entry` knows which entry may follow which. Actions call it before writing, and `mulin verify`
calls it again for every stored entry; both must agree. Each entry carries its submission's uuid (a repeat is
refused) and the time of the action, which may precede the time of writing if a recorder was offline.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.deliberation.rules import motions, opinions, option_ballots, speaking_queue
from mulin.apps.deliberation.rules.preconditions import (
    get_meeting_action_time,
    require_agenda_item,
    require_attendee_present,
)
from mulin.apps.deliberation.rules.state import Remark, Room
from mulin.core.meetings import rules
from mulin.core.meetings.rules.preconditions import is_meeting_in_session
from mulin.core.meetings.rules.state import MeetingEntry, MeetingState
from mulin.core.refusals import Refusal, require

__all__ = [
    "LATE_EVENT_TYPES",
    "ROOM_EVENT_TYPES",
    "Room",
    "apply_meeting_room_entry",
    "compute_meeting_and_room_states",
]


def _apply_attendee_remark_recorded(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Add an attendee's remark to the room state.

    The remark has already been filed as a resident's report (voice). `payload["voice"]` is that report's register
    number, so a remark without one has no content, and `payload["text"]` only refers to the stored words. `seat` is
    the speaker's attendance and `item` the agenda item; either may be empty. `act` is the submission's uuid.
    """
    payload = entry.payload
    at = get_meeting_action_time(entry)
    if payload["item"]:
        require_agenda_item(meeting, payload["item"])
    if payload["seat"]:
        require_attendee_present(meeting, payload["seat"], at)

    require(payload["voice"], _("请填写反映的内容。"))

    remark = Remark(item=payload["item"], number=payload["voice"], at=at, seat=payload["seat"], text=payload["text"])
    return replace(room, remarks={**room.remarks, payload["act"]: remark})


def _apply_meeting_joined_series(room: Room, _meeting: MeetingState, entry: MeetingEntry) -> Room:
    require(not room.series, _("该会议已列入一组三会。"))
    return replace(room, series=entry.payload["series"])


_TRANSITIONS: dict[str, Callable[[Room, MeetingState, MeetingEntry], Room]] = {
    "speech_asked": speaking_queue.apply_floor_requested,
    "speech_waived": speaking_queue.apply_floor_request_withdrawn,
    "spoken": speaking_queue.apply_speech_given,
    "motion_moved": motions.apply_motion_moved,
    "motion_seconded": motions.apply_motion_seconded,
    "motion_amended": motions.apply_motion_reworded,
    "motion_withdrawn": motions.apply_motion_withdrawn,
    "debate_closed": motions.apply_debate_closed,
    "counted": motions.apply_vote_counted,
    "count_corrected": motions.apply_vote_count_corrected,
    "motion_reopened": motions.apply_motion_reopened,
    "options_listed": option_ballots.apply_spending_options_listed,
    "slips_typed": option_ballots.apply_option_ballots_entered,
    "slip_corrected": option_ballots.apply_option_ballot_corrected,
    "queue_cleared": speaking_queue.apply_speaking_queue_cleared,
    "opinion_given": opinions.apply_opinion_given,
    "opinion_answered": opinions.apply_opinion_answered,
    "appraised": opinions.apply_appraisal_given,
    "opinion_answer_corrected": opinions.apply_opinion_answer_corrected,
    "opinion_struck": opinions.apply_opinion_struck,
    "appraisal_corrected": opinions.apply_appraisal_corrected,
    "remark_noted": _apply_attendee_remark_recorded,
    "series_joined": _apply_meeting_joined_series,
}
ROOM_EVENT_TYPES = frozenset(_TRANSITIONS)
# These may still come after the meeting has closed: from a device that was offline, or from paper.
LATE_EVENT_TYPES = frozenset({"speech_asked", "spoken", "opinion_given", "remark_noted", "appraised"})
# These do not need the meeting to be in session.
_ANY_TIME_EVENT_TYPES = frozenset(
    {
        "opinion_answered",
        "opinion_answer_corrected",
        "opinion_struck",
        "appraisal_corrected",
        "series_joined",
        "count_corrected",
        "motion_reopened",
        "queue_cleared",
    }
)


def apply_meeting_room_entry(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Return a meeting room's state after one more room entry, refusing an entry that the rules forbid."""
    action_id = entry.payload["act"]
    require(action_id not in room.acts, _("该操作已登记，请勿重复提交。"))
    if entry.verb not in _ANY_TIME_EVENT_TYPES:
        require(get_meeting_action_time(entry) <= entry.at, _("时间不能晚于当前时间。"))
        require(
            is_meeting_in_session(meeting, get_meeting_action_time(entry), late=entry.verb in LATE_EVENT_TYPES),
            _("会议未在进行中，无法登记。"),
        )

    new_room = _TRANSITIONS[entry.verb](room, meeting, entry)
    return replace(new_room, acts=room.acts | {action_id})


def compute_meeting_and_room_states(entries: Iterable[MeetingEntry]) -> tuple[MeetingState, Room]:
    """Compute the states of a meeting and of its room from the meeting's entries."""
    meeting: MeetingState | None = None
    room = Room()
    for entry in entries:
        if entry.verb in ROOM_EVENT_TYPES:
            if meeting is None:  # a room entry cannot come first; refused below
                break
            room = apply_meeting_room_entry(room, meeting, entry)
        else:
            meeting = rules.apply_meeting_entry(meeting, entry)

    if meeting is None:
        raise Refusal(_("该会议不存在。"))

    return meeting, room
