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
    motion = room.find_pending_motion(item)
    spoken = count_speeches_by_attendee(room, item, motion)
    waiting = room.list_floor_requests(item)
    found = []
    last = _find_last_speaker_side(room, item, motion)
    alternate = procedure is None or procedure.alternate
    while waiting:
        turn = min(
            waiting,
            key=lambda name: (
                spoken[room.speeches[name].seat],
                alternate and room.speeches[name].side == last,
                waiting.index(name),
            ),
        )
        waiting.remove(turn)
        found.append(turn)
        spoken[room.speeches[turn].seat] += 1
        last = room.speeches[turn].side if room.speeches[turn].side in OPPOSITE else last
    return found


def _find_last_speaker_side(room: Room, item: int, motion: str) -> str:
    spoken = [
        speech
        for speech in room.speeches.values()
        if (speech.item, speech.motion, speech.state) == (item, motion, "spoken") and speech.side in OPPOSITE
    ]
    return max(spoken, key=lambda speech: speech.spoke_at or speech.asked_at).side if spoken else ""


def _require_within_speech_limit(room: Room, meeting: MeetingState, speech: Speech, besides: str = "") -> None:
    procedure = meeting.procedure
    if procedure is None or not procedure.speeches_each:
        return
    taken = sum(
        1
        for name, other in room.speeches.items()
        if name != besides
        and other.state != "waived"
        and (other.item, other.motion, other.seat) == (speech.item, speech.motion, speech.seat)
    )
    require(
        taken < procedure.speeches_each,
        _("每人就同一动议最多发言 %(most)s 次，此人已发言或正在排队。") % {"most": procedure.speeches_each},
    )


def apply_floor_requested(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Add an attendee's request for the floor to the speaking queue."""
    payload = entry.payload
    require(payload["side"] in SIDES, _("请选择发言立场。"))
    require_attendee_may_debate(meeting, payload["seat"], get_meeting_action_time(entry))
    speech = Speech(
        payload["item"],
        payload["seat"],
        payload["side"],
        get_meeting_action_time(entry),
        room.find_pending_motion(payload["item"]),
    )
    require(
        all(
            (room.speeches[name].seat, room.speeches[name].item) != (speech.seat, speech.item)
            for name in room.list_floor_requests(speech.item)
        ),
        _("此人已在发言队列中。"),
    )
    _require_within_speech_limit(room, meeting, speech)
    return replace(room, speeches={**room.speeches, payload["act"]: speech})


def apply_speech_given(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Record a speech; a speaker who was not in the queue counts as having asked at the same time."""
    payload = entry.payload
    at = get_meeting_action_time(entry)
    require(payload["side"] in SIDES, _("请选择发言立场。"))
    require(0 <= payload["seconds"] <= MAX_SPEECH_SECONDS, _("发言时间有误，请核对。"))
    require_attendee_may_debate(meeting, payload["seat"], at)
    name = payload["speech"] or payload["act"]
    waiting = room.speeches.get(name)
    if payload["speech"]:
        require(waiting is not None and waiting.state == "asked", _("此人不在发言队列中，或已发言。"))
    speech = waiting or Speech(
        payload["item"], payload["seat"], payload["side"], at, room.find_pending_motion(payload["item"])
    )
    require((speech.item, speech.seat) == (payload["item"], payload["seat"]), _("发言人或议题与排队记录不符。"))
    _require_within_speech_limit(room, meeting, speech, besides=name)
    gist = payload["gist"]["sealed"] if payload["gist"] else ""
    after = replace(speech, side=payload["side"], state="spoken", spoke_at=at, seconds=payload["seconds"], gist=gist)
    return replace(room, speeches={**room.speeches, name: after})


def apply_floor_request_withdrawn(room: Room, _meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Mark a request for the floor as withdrawn."""
    name = entry.payload["speech"]
    speech = room.speeches.get(name)
    require(speech is not None and speech.state == "asked", _("此人不在发言队列中，或已发言。"))
    assert speech is not None  # noqa: S101  asked just above
    return replace(room, speeches={**room.speeches, name: replace(speech, state="waived")})


def list_stale_floor_requests(room: Room, meeting: MeetingState) -> list[str]:
    """Return the requests for the floor that were still pending when a sitting broke off."""
    broken = {one.sitting for one in meeting.broken}
    return [
        name
        for name, one in room.speeches.items()
        if one.state == "asked" and meeting.seats[one.seat].sitting in broken
    ]


def apply_speaking_queue_cleared(room: Room, meeting: MeetingState, _said: MeetingEntry) -> Room:
    """Withdraw the floor requests left from a broken-off sitting, which would block every later vote."""
    down = {name: replace(room.speeches[name], state="waived") for name in list_stale_floor_requests(room, meeting)}
    return replace(room, speeches={**room.speeches, **down})
