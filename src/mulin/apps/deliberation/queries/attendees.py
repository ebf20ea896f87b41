"""A meeting's attendees and their numbers in the room."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.meetings import queries as meetings
from mulin.core.meetings import rules
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal
from mulin.engines.text.initials import get_pinyin_initials, matches_pinyin_initials

MAX_MATCHES = 8  # candidates named in a refusal


@dataclass(frozen=True)
class RoomAttendee:
    """A person signed in to a meeting; `n` is the order of signing in, which never changes."""

    uuid: UUID
    n: int
    name: str
    note: str
    initials: str  # the name's pinyin initials
    is_present: bool
    votes: bool
    chairs: bool
    seat: rules.Seat

    def __str__(self) -> str:
        return f"{self.n} {self.name}"


def list_current_sitting_attendees(
    meeting: Meeting, state: rules.MeetingState, viewer: Viewer, now: datetime
) -> list[RoomAttendee]:
    """Return the attendees of the current sitting, ordered by their numbers."""
    present_seats = set(rules.list_attendees_present(state.seats, now))
    procedure = state.procedure or rules.NO_PROCEDURE
    attendances = meetings.list_meeting_attendance(meeting, viewer).select_related("unit").order_by("pk")

    attendees: list[RoomAttendee] = []
    numbers = state.seat_numbers
    for attendance in attendances:
        seat = state.seats.get(str(attendance.uuid))
        if seat is None or seat.sitting != state.sitting:
            continue

        attendee = RoomAttendee(
            uuid=attendance.uuid,
            n=numbers[str(attendance.uuid)],
            name=attendance.name,
            note=_describe_attendee_affiliation(attendance),
            initials=get_pinyin_initials(attendance.name),
            is_present=str(attendance.uuid) in present_seats,
            votes=rules.has_voting_right(procedure, state, seat),
            chairs=str(attendance.uuid) == state.chair,
            seat=seat,
        )
        attendees.append(attendee)

    return attendees


def _describe_attendee_affiliation(attendance: Attendance) -> str:
    if attendance.office is not None:
        return f"{attendance.office.group.title} {_(attendance.office.title)}"
    if attendance.unit is not None:
        return str(attendance.unit.title)
    return attendance.person.place.title if attendance.person else ""


def _matches_name_or_initials(attendee: RoomAttendee, key: str) -> bool:
    if key in build_name_key(attendee.name):
        return True
    return key.isascii() and matches_pinyin_initials(attendee.name, key)


def _find_attendee_by_number(people: Sequence[RoomAttendee], text: str) -> RoomAttendee | None:
    """Return the attendee meant by "12" or "12 王桂芳"; a name after the number must be that attendee's."""
    number, _blank, typed_name = text.partition(" ")
    if not number.isdecimal():
        return None

    attendee = next((attendee for attendee in people if attendee.n == int(number)), None)
    if attendee is None:
        return None
    if typed_name.strip() and build_name_key(typed_name) != build_name_key(attendee.name):
        return None
    return attendee


def get_attendee_by_name(people: Sequence[RoomAttendee], typed: str) -> RoomAttendee:
    """Return the one attendee matching a number, a name, part of one or initials, preferring those present."""
    text = typed.strip()
    if not text:
        raise Refusal(_("请填写签到号或姓名。"))

    if numbered_attendee := _find_attendee_by_number(people, text):
        return numbered_attendee

    key = build_name_key(text)
    matches = [attendee for attendee in people if _matches_name_or_initials(attendee, key)]
    # Narrow down to exact names, then to those present, unless that leaves nobody.
    matches = [attendee for attendee in matches if build_name_key(attendee.name) == key] or matches
    matches = [attendee for attendee in matches if attendee.is_present] or matches

    if not matches:
        raise Refusal(_("“%(who)s”尚未签到，请先签到。") % {"who": text})
    if len(matches) > 1:
        candidates_text = "、".join(str(attendee) for attendee in matches[:MAX_MATCHES])
        raise Refusal(_("有多人与“%(who)s”相符：%(found)s。请填写签到号。") % {"who": text, "found": candidates_text})

    return matches[0]
