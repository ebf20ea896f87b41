"""Room bookings of meetings: a facility named in the call is reserved for the meeting's hours."""

from __future__ import annotations

from collections.abc import Collection
from datetime import date, datetime, timedelta

from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.meetings.models import Meeting
from mulin.core.places import bookings
from mulin.core.places.models import Facility
from mulin.core.refusals import Refusal

BOOKING_STATES = (Meeting.State.NOTICED, Meeting.State.OPEN)
LONGEST_HOURS = 16


def list_meeting_bookings(rooms: Collection[int], first: datetime, last: datetime) -> list[bookings.Booking]:
    """List the bookings that meetings hold on the given rooms between two moments."""
    # The end is not a column: fetch every meeting that could overlap, and compare the ends below.
    meeting_rows = Meeting.objects.filter(
        facility__in=rooms,
        state__in=BOOKING_STATES,
        starts_at__lt=last,
        starts_at__gt=first - timedelta(hours=LONGEST_HOURS),
    ).values_list("facility", "starts_at", "hours", "uuid", "title")

    room_bookings = []
    for room_id, starts_at, hours, uuid, title in meeting_rows:
        if not starts_at:  # only for the type checker: the filter excludes undated meetings
            continue

        ends_at = starts_at + timedelta(hours=hours)
        if ends_at > first:
            label = _("会议“%(title)s”") % {"title": title}
            room_bookings.append(bookings.Booking(room_id, starts_at, ends_at, what=str(uuid), who=label))
    return room_bookings


def require_room_open(room: str, place_path: str, day: date) -> None:
    """Refuse the name of a room that is closed on the given day.

    It would otherwise pass for a freely typed room name, and people would be invited there.
    """
    closed_rooms = Facility.objects.filter(name=room, place_path__startswith=place_path, ends_on__lt=day)
    if closed_rooms.exists() and bookings.find_room_by_name(room, place_path, day) is None:
        raise Refusal(_("%(room)s当天不可用，请更换场地。") % {"room": room})


def book_meeting_room(meeting: Meeting, room: str, starts_at: datetime, *, hours: int | None, now: datetime) -> None:
    """Assign the named facility to a meeting if it is free; a past meeting is not checked.

    This sets the meeting's `facility` and `hours`, without saving. Its `room` and `starts_at` are still the old ones.
    """
    is_moved = (room, starts_at) != (meeting.room, meeting.starts_at)
    if starts_at > now and is_moved:
        require_room_open(room, meeting.place_path, to_local_date(starts_at))
    if room != meeting.room or meeting.facility is None:  # keep a facility that has been renamed since
        meeting.facility = bookings.find_room_by_name(room, meeting.place_path, to_local_date(starts_at))

    meeting.hours = min(hours or meeting.hours, LONGEST_HOURS)
    ends_at = starts_at + timedelta(hours=meeting.hours)
    if meeting.facility is not None and ends_at > now:
        booking = bookings.Booking(meeting.facility.pk, starts_at, ends_at)
        bookings.require_rooms_free([booking], instead_of=str(meeting.uuid))  # its own old booking is no conflict
