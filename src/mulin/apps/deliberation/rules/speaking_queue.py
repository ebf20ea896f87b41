"""Rules of the speaking queue: fewest speeches first, then for and against in turn, then order of request."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.deliberation.rules.preconditions import get_meeting_action_time, require_attendee_may_debate
from mulin.apps.deliberation.rules.state import Room, Speech
from mulin.core.meetings.rules.procedure import Procedure
from mulin.core.meetings.rules.state import MeetingEntry, MeetingState
from mulin.core.refusals import require

SIDES = frozenset({"for", "against", "ask"})
OPPOSITE = {"for": "against", "against": "for"}
MAX_SPEECH_SECONDS = 24 * 3600


def count_speeches_by_attendee(room: Room, item: int, motion: str) -> Counter[str]:
    """Count each attendee's speeches on an agenda item while the given motion was pending."""
    return Counter(
        speech.seat
        for speech in room.speeches.values()
        if (speech.item, speech.motion, speech.state) == (item, motion, "spoken")
    )


def order_speaking_queue(room: Room, item: int, procedure: Procedure | None) -> list[str]:
    """Return the pending requests for the floor in speaking order.

    Each position is chosen as if the speakers before it had already spoken.
    """
    motion_id = room.find_pending_motion(item)
    speech_counts = count_speeches_by_attendee(room, item, motion_id)
    waiting_ids = room.list_floor_requests(item)
    ordered_ids = []
    last_side = _find_last_speaker_side(room, item, motion_id)
    alternates_sides = procedure is None or procedure.alternate

    def get_priority(speech_id: str) -> tuple[int, bool, int]:
        """Return a key that is lowest for the request whose turn it is."""
        request = room.speeches[speech_id]
        repeats_side = alternates_sides and request.side == last_side
        return speech_counts[request.seat], repeats_side, waiting_ids.index(speech_id)

    while waiting_ids:
        next_id = min(waiting_ids, key=get_priority)
        waiting_ids.remove(next_id)
        ordered_ids.append(next_id)

        speech = room.speeches[next_id]
        speech_counts[speech.seat] += 1
        if speech.side in OPPOSITE:  # a question takes no side
            last_side = speech.side

    return ordered_ids


def _find_last_speaker_side(room: Room, item: int, motion_id: str) -> str:
    speeches = [
        speech
        for speech in room.speeches.values()
        if (speech.item, speech.motion, speech.state) == (item, motion_id, "spoken") and speech.side in OPPOSITE
    ]
    if not speeches:
        return ""
    return max(speeches, key=lambda speech: speech.spoke_at or speech.asked_at).side


def _require_within_speech_limit(room: Room, meeting: MeetingState, speech: Speech, besides: str = "") -> None:
    """Refuse a speaker who has used up their speeches on a motion, not counting the one with the id `besides`."""
    procedure = meeting.procedure
    if procedure is None or not procedure.speeches_each:
        return

    speech_count = sum(
        1
        for other_id, other in room.speeches.items()
        if other_id != besides
        and other.state != "waived"
        and (other.item, other.motion, other.seat) == (speech.item, speech.motion, speech.seat)
    )
    require(
        speech_count < procedure.speeches_each,
        _("每人就同一动议最多发言 %(most)s 次，此人的次数已用完（含正在排队的）。") % {"most": procedure.speeches_each},
    )


def apply_floor_requested(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Add an attendee's request for the floor to the speaking queue."""
    payload = entry.payload
    require(payload["side"] in SIDES, _("请选择发言立场。"))
    require_attendee_may_debate(meeting, payload["seat"], get_meeting_action_time(entry))

    speech = Speech(
        item=payload["item"],
        seat=payload["seat"],
        side=payload["side"],
        asked_at=get_meeting_action_time(entry),
        motion=room.find_pending_motion(payload["item"]),
    )

    waiting_speeches = [room.speeches[speech_id] for speech_id in room.list_floor_requests(speech.item)]
    is_already_waiting = any((other.seat, other.item) == (speech.seat, speech.item) for other in waiting_speeches)
    require(not is_already_waiting, _("此人已在发言队列中。"))
    _require_within_speech_limit(room, meeting, speech)
    return replace(room, speeches={**room.speeches, payload["act"]: speech})


def apply_speech_given(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Record a speech; a speaker who was not in the queue counts as having asked at the same time."""
    payload = entry.payload
    at = get_meeting_action_time(entry)
    require(payload["side"] in SIDES, _("请选择发言立场。"))
    require(0 <= payload["seconds"] <= MAX_SPEECH_SECONDS, _("发言时间有误，请核对。"))
    require_attendee_may_debate(meeting, payload["seat"], at)

    # `speech` is the id of the request in the queue, if there was one; `act` is the id of this entry's action.
    speech_id = payload["speech"] or payload["act"]
    queued_speech = room.speeches.get(speech_id)
    if payload["speech"]:
        require(queued_speech is not None and queued_speech.state == "asked", _("此人不在发言队列中，或已发言。"))

    speech = queued_speech or Speech(
        item=payload["item"],
        seat=payload["seat"],
        side=payload["side"],
        asked_at=at,
        motion=room.find_pending_motion(payload["item"]),
    )
    require((speech.item, speech.seat) == (payload["item"], payload["seat"]), _("发言人或议题与排队记录不符。"))
    _require_within_speech_limit(room, meeting, speech, besides=speech_id)

    gist = payload["gist"]["sealed"] if payload["gist"] else ""  # the uuid of the erasable text
    given_speech = replace(
        speech, side=payload["side"], state="spoken", spoke_at=at, seconds=payload["seconds"], gist=gist
    )
    return replace(room, speeches={**room.speeches, speech_id: given_speech})


def apply_floor_request_withdrawn(room: Room, _meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Mark a request for the floor as withdrawn."""
    speech_id = entry.payload["speech"]
    speech = room.speeches.get(speech_id)
    require(speech is not None and speech.state == "asked", _("此人不在发言队列中，或已发言。"))
    assert speech is not None  # noqa: S101  asked just above
    return replace(room, speeches={**room.speeches, speech_id: replace(speech, state="waived")})


def list_stale_floor_requests(room: Room, meeting: MeetingState) -> list[str]:
    """Return the requests for the floor that were still pending when a sitting broke off."""
    broken_sittings = {interruption.sitting for interruption in meeting.broken}
    return [
        speech_id
        for speech_id, speech in room.speeches.items()
        if speech.state == "asked" and meeting.seats[speech.seat].sitting in broken_sittings
    ]


def apply_speaking_queue_cleared(room: Room, meeting: MeetingState, _entry: MeetingEntry) -> Room:
    """Withdraw the floor requests left from a broken-off sitting, which would block every later vote."""
    withdrawn_speeches = {
        speech_id: replace(room.speeches[speech_id], state="waived")
        for speech_id in list_stale_floor_requests(room, meeting)
    }
    return replace(room, speeches={**room.speeches, **withdrawn_speeches})
