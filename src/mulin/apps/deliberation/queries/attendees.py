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

MAX_MATCHES = 8  # who could be meant, as many as one sees at a glance


@dataclass(frozen=True)
class RoomAttendee:
    """A person signed in to a meeting; `n` is the order of signing in, which never changes."""

    uuid: UUID
    n: int
    name: str
    note: str
    letters: str
    here: bool
    votes: bool
    chairs: bool
    seat: rules.Seat

    def __str__(self) -> str:
        return f"{self.n} {self.name}"


def list_current_sitting_attendees(
    meeting: Meeting, state: rules.MeetingState, viewer: Viewer, now: datetime
) -> list[RoomAttendee]:
    """Return the attendees of the current sitting, ordered by their numbers."""
    there = set(rules.list_attendees_present(state.seats, now))
    procedure = state.procedure or rules.NO_PROCEDURE
    rows = meetings.list_meeting_attendance(meeting, viewer).select_related("unit").order_by("pk")
    found: list[RoomAttendee] = []
    numbers = state.seat_numbers
    for row in rows:
        seat = state.seats.get(str(row.uuid))
        if seat is None or seat.sitting != state.sitting:
            continue
        sitter = RoomAttendee(
            uuid=row.uuid,
            n=numbers[str(row.uuid)],
            name=row.name,
            note=_describe_attendee_affiliation(row),
            letters=get_pinyin_initials(row.name),
            here=str(row.uuid) in there,
            votes=rules.has_voting_right(procedure, state, seat),
            chairs=str(row.uuid) == state.chair,
            seat=seat,
        )
        found.append(sitter)
    return found


def _describe_attendee_affiliation(row: Attendance) -> str:
    if row.office is not None:
        return f"{row.office.group.title} {_(row.office.title)}"
    if row.unit is not None:
        return str(row.unit.title)
    return row.person.place.title if row.person else ""


def get_attendee_by_name(people: Sequence[RoomAttendee], typed: str) -> RoomAttendee:
    """Return the one attendee matching a number, a name, part of one or initials, preferring those present."""
    text = typed.strip()
    if not text:
        raise Refusal(_("请填写签到号或姓名。"))
    number, _blank, rest = text.partition(" ")
    if number.isdecimal():
        one = next((one for one in people if one.n == int(number)), None)
        if one is not None and (not rest.strip() or build_name_key(rest) == build_name_key(one.name)):
            return one
    key = build_name_key(text)
    found = [
        one
        for one in people
        if key in build_name_key(one.name) or (key.isascii() and matches_pinyin_initials(one.name, key))
    ]
    found = [one for one in found if build_name_key(one.name) == key] or found
    found = [one for one in found if one.here] or found
    if not found:
        raise Refusal(_("“%(who)s”尚未签到，请先签到。") % {"who": text})
    if len(found) > 1:
        who = "、".join(str(one) for one in found[:MAX_MATCHES])
        raise Refusal(_("有多人与“%(who)s”相符：%(found)s。请填写签到号。") % {"who": text, "found": who})
    return found[0]
