"""Remarks at a meeting, recorded as voices; the meeting keeps each voice's number and text reference."""

from __future__ import annotations

from contextvars import ContextVar
from datetime import datetime
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions.room_transaction import room_transaction
from mulin.apps.deliberation.models import Remark
from mulin.core.events import RemarkHeard, RemarkNoted, publish_event
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Attendance
from mulin.core.refusals import Refusal

# The replies that the current request is waiting for, by the uuid of the remark's submission (`act`).
_replies: ContextVar[dict[str, RemarkHeard] | None] = ContextVar("mulin_remarks_heard", default=None)


def on_remark_registered_as_voice(event: RemarkHeard) -> None:
    """Pass the number of the resident's report (voice) made from a meeting remark to the waiting request."""
    replies = _replies.get()
    if replies is not None:
        replies[event.act] = event


def _create_voice_for_remark(event: RemarkNoted) -> RemarkHeard:
    """Have a meeting remark registered as a resident's report (voice) by event; refuse if no app replies."""
    replies: dict[str, RemarkHeard] = {}
    # Apps do not import each other: the voice app answers with an event while `publish_event` is still running.
    token = _replies.set(replies)
    try:
        publish_event(event)
    finally:
        _replies.reset(token)

    if event.act not in replies:
        raise Refusal(_("未开通诉求登记功能，无法保存。"))

    return replies[event.act]


def record_meeting_remark(
    *,
    number: str,
    words: str,
    by: Viewer,
    now: datetime,
    item: int = 0,
    seat: UUID | None = None,
    kind: str = "complaint",
    act: UUID | None = None,
    at: datetime | None = None,
) -> Remark:
    """Record something said at a meeting as a remark and as a resident's report (voice) from its speaker.

    `act` is the uuid of the submission, by which a repeated one is recognised. `at` is when the words were said in
    the room, and defaults to `now`, which is when they are recorded.
    """
    with room_transaction(number, by=by, now=now, act=act, at=at) as room:
        if room.is_replay:
            return Remark.objects.get(uuid=room.act)

        meeting = room.meeting_transaction.meeting
        attendee = None
        if seat:
            attendee = Attendance.objects.filter(meeting=meeting, uuid=seat).select_related("person").first()

        speaker_name = attendee.name if attendee else ""
        speaker = attendee.person if attendee else None
        speaker_uuid = str(speaker.uuid) if speaker else ""
        agenda_items = room.meeting_transaction.state.items
        about = agenda_items[item].about if item in agenda_items else ""

        event = RemarkNoted(
            meeting=number,
            act=room.act,
            words=words,
            kind=kind,
            place_path=meeting.place_path,
            person=speaker_uuid,
            name=speaker_name,
            about=about,
            heard_at=room.at,
            by=by.ref,
            at=now,
        )
        reply = _create_voice_for_remark(event)

        seat_uuid = str(seat) if seat else ""
        room.apply_entry("remark_noted", {"item": item, "seat": seat_uuid, "voice": reply.number, "text": reply.text})
        # Applying the entry has created the `Remark` row, with `room.act` as its uuid.
        return Remark.objects.get(uuid=room.act)
