"""Room bookings across all apps, so that no room is double-booked.

A room is a `Facility`. An app that books rooms registers its bookings in `AppConfig.ready`, and calls
`require_rooms_free` in the transaction that adds one.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass
from datetime import date, datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.core.dates import ZONE, to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.places.models import Facility
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal
from mulin.core.registry import Registry

ROOM_NEEDS = ("activity", "library", "canteen", "service", "park", "school")  # the needs whose places people gather in
OFFERED = "activity"
MOST_OFFERED = 3


@dataclass(frozen=True)
class Booking:
    """A booking of a room (by primary key) from `starts` to `ends`.

    `what` is the uuid or register number under which it was arranged. `who` is shown to others who want
    the room: the title of the event, never the name of a resident.
    """

    room: int
    starts: datetime
    ends: datetime
    what: str = ""
    who: str = ""

    def overlaps(self, other: Booking) -> bool:
        """Return whether two bookings need the same room at once; one may begin as the other ends."""
        return self.room == other.room and other.starts < self.ends and self.starts < other.ends


BookingSource = Callable[[Collection[int], datetime, datetime], Iterable[Booking]]
_SOURCES: Registry[str, BookingSource] = Registry()


def register(name: str, source: BookingSource) -> None:
    """Register an app's function that returns its bookings of given rooms within a period."""
    _SOURCES.add(name, source)


def list_bookable_rooms(day: date) -> QuerySet[Facility]:
    """Return the facilities in which people can gather on a day."""
    rooms = Facility.objects.filter(Q(ends_on=None) | Q(ends_on__gte=day), need__in=ROOM_NEEDS, starts_on__lte=day)
    return rooms.order_by("place_path", "name", "pk")


def find_room_by_name(text: str, path: str, day: date) -> Facility | None:
    """Return the room with a typed name, preferring one at the given place; None if unknown or ambiguous."""
    name_key = build_name_key(text)
    matching_rooms = [
        room
        for room in list_bookable_rooms(day)
        if name_key and name_key in (build_name_key(room.name), build_name_key(room.name_en))
    ]

    local_rooms = [room for room in matching_rooms if room.place_path.startswith(path)]
    candidates = local_rooms or matching_rooms
    candidate_paths = {room.place_path for room in candidates}
    if len(candidate_paths) != 1:  # unknown, or the name is used at several places
        return None
    return min(candidates, key=lambda room: room.pk)


def group_bookings_by_room(keys: Collection[int], first: datetime, last: datetime) -> dict[int, list[Booking]]:
    """Return the bookings of each of the rooms between two moments, in order of time."""
    bookings_by_room: dict[int, list[Booking]] = defaultdict(list)
    all_bookings = [booking for source in _SOURCES.values() for booking in source(keys, first, last)]
    for booking in sorted(all_bookings, key=lambda booking: booking.starts):
        bookings_by_room[booking.room].append(booking)
    return bookings_by_room


def find_booking_conflicts(new_bookings: Sequence[Booking], *, instead_of: str = "") -> dict[Booking, Booking]:
    """Return each wanted booking that conflicts, with the booking in its way; call it in the booking transaction.

    `instead_of` identifies an earlier booking that is being moved to another time.
    """
    if not new_bookings:
        return {}

    room_ids = sorted({booking.room for booking in new_bookings})
    # Lock the rooms, so that concurrent requests for one room wait for each other.
    list(Facility.objects.select_for_update(no_key=True).filter(pk__in=room_ids).order_by("pk").values_list("pk"))

    first_start = min(booking.starts for booking in new_bookings)
    last_end = max(booking.ends for booking in new_bookings)
    other_bookings: list[Booking] = []
    for room_bookings in group_bookings_by_room(room_ids, first_start, last_end).values():
        other_bookings += room_bookings
    if instead_of:
        other_bookings = [booking for booking in other_bookings if booking.what != instead_of]

    conflicts = {}
    for booking in new_bookings:
        obstacle = next(filter(booking.overlaps, other_bookings), None)
        if obstacle is None:
            other_bookings.append(booking)  # so that the new bookings cannot overlap each other
        else:
            conflicts[booking] = obstacle

    return conflicts


def require_rooms_free(new_bookings: Sequence[Booking], *, instead_of: str = "", seats: int = 0) -> None:
    """Refuse if a wanted booking conflicts, saying what has the room and which other rooms are free."""
    conflicts = find_booking_conflicts(new_bookings, instead_of=instead_of)
    if not conflicts:
        return

    booking, obstacle = next(iter(conflicts.items()))
    room = Facility.objects.get(pk=booking.room)
    free_rooms = list_free_rooms(booking.starts, booking.ends, near=room, seats=seats)[:MOST_OFFERED]
    advice = _("请更换时间或地点。")
    if free_rooms:
        titles = _("、").join(free_room.title for free_room in free_rooms)
        advice = _("该时段空闲的场地：%(rooms)s。") % {"rooms": titles}

    placeholders = {"room": room.title, "taken": describe_booking(obstacle), "advice": advice}
    raise Refusal(_("%(room)s %(taken)s。%(advice)s") % placeholders)


def list_free_rooms(starts: datetime, ends: datetime, *, near: Facility, seats: int = 0) -> list[Facility]:
    """Return the other activity rooms that are free then and not known to be too small, nearest first."""
    large_rooms = list_bookable_rooms(to_local_date(starts)).filter(
        Q(capacity=None) | Q(capacity__gte=seats), need=OFFERED
    )
    candidates = list(large_rooms.exclude(pk=near.pk))

    bookings_by_room = group_bookings_by_room([room.pk for room in candidates], starts, ends)
    free_rooms = [room for room in candidates if not bookings_by_room[room.pk]]
    return sorted(free_rooms, key=lambda room: _build_room_distance_sort_key(room, near))


def _build_room_distance_sort_key(room: Facility, near: Facility) -> tuple[int, int]:
    """Return a sort key for a room: by distance if both are on the map, otherwise the same community first."""
    if room.point and near.point:
        lon, lat = room.point
        near_lon, near_lat = near.point
        squared_distance = (lon - near_lon) ** 2 + (lat - near_lat) ** 2
        return 0, squared_distance  # ahead of every room whose distance is unknown

    is_in_other_community = room.place_path != near.place_path
    return 1, is_in_other_community


def describe_booking(booking: Booking) -> str:
    """Describe when a room is booked and for what, as part of a sentence."""
    starts = booking.starts.astimezone(ZONE)
    ends = booking.ends.astimezone(ZONE)
    until = f"{ends:%H:%M}"
    if ends.date() != starts.date():
        until = f"{format_short_date(ends.date())} {until}"

    return _("%(day)s %(starts)s 至 %(ends)s 已有安排：%(who)s") % {
        "day": format_short_date(starts.date()),
        "starts": f"{starts:%H:%M}",
        "ends": until,
        "who": booking.who or _("其他活动"),
    }
