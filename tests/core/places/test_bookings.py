"""A room is never given to two at once."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from datetime import date, datetime, timedelta
from threading import Barrier

import pytest
from django.db import connection, transaction

from mulin.core.meetings import actions
from mulin.core.places import bookings
from mulin.core.places.bookings import Booking
from mulin.core.places.models import Facility
from mulin.core.refusals import Refusal
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
EVENING = later(days=3, hours=7)
HOUR = timedelta(hours=1)


def create_room(name: str, path: str = "BG/GH/", north: int = 0, seats: int | None = None) -> Facility:
    return Facility.objects.create(
        need="activity", name=name, place_path=path, lat_e7=north, lon_e7=0, capacity=seats, starts_on=date(2020, 1, 1)
    )


def create_meeting_titled(world: World, title: str) -> str:
    return actions.create_meeting(kind="talk", title=title, place=world.gh, by=world.clerk, now=NOON).thread.number


def call_meeting_in(world: World, number: str, where: str, at: datetime = EVENING, hours: int | None = None) -> None:
    actions.call_meeting(number=number, starts_at=at, room=where, hours=hours, by=world.clerk, now=NOON)


def test_a_second_meeting_is_told_who_has_the_room_and_what_is_free() -> None:
    world = build_world()
    create_room("桂花活动室")
    create_room("远处礼堂", north=900)
    create_room("隔壁茶室", north=5)
    create_room("小屋")
    call_meeting_in(world, create_meeting_titled(world, "停车"), "桂花 活动室", hours=3)
    call_meeting_in(world, create_meeting_titled(world, "养狗"), "小屋", hours=4)
    lift_meeting = create_meeting_titled(world, "电梯")

    with pytest.raises(Refusal, match=r"19:00 至 22:00 已有安排：会议“停车”。该时段空闲的场地：隔壁茶室、远处礼堂。"):
        call_meeting_in(world, lift_meeting, "桂花活动室", EVENING + 2 * HOUR)
    call_meeting_in(world, lift_meeting, "桂花活动室", EVENING + 3 * HOUR)


def test_a_meeting_moves_within_its_own_hours_and_frees_the_room_when_cancelled() -> None:
    world = build_world()
    hall = create_room("桂花活动室")
    number = create_meeting_titled(world, "停车")
    call_meeting_in(world, number, hall.name)
    call_meeting_in(world, number, hall.name, EVENING + HOUR)

    bookings_by_room = bookings.group_bookings_by_room([hall.pk], NOON, later(days=9))
    assert [booking.starts for booking in bookings_by_room[hall.pk]] == [EVENING + HOUR]

    actions.cancel_meeting(number=number, reason="下雪", by=world.clerk, now=NOON)
    assert not bookings.group_bookings_by_room([hall.pk], NOON, later(days=9))


def test_a_name_means_the_room_of_her_own_community_and_never_a_guess() -> None:
    own_room = create_room("活动室")
    create_room("活动室", "BG/YX/")

    assert bookings.find_room_by_name("活动室", "BG/GH/", NOON.date()) == own_room
    assert bookings.find_room_by_name("活动室", "BG/ZW/", NOON.date()) is None


def test_of_a_series_only_the_times_that_collide_are_named() -> None:
    world = build_world()
    hall = create_room("桂花活动室")
    create_room("小屋", seats=8)
    call_meeting_in(world, create_meeting_titled(world, "停车"), hall.name)
    next_week = EVENING + timedelta(days=7)
    colliding_booking = Booking(hall.pk, EVENING, EVENING + HOUR)
    series = [colliding_booking, Booking(hall.pk, next_week, next_week + HOUR)]

    assert list(bookings.find_booking_conflicts(series)) == [colliding_booking]

    # The only free room has too few seats to be suggested.
    with pytest.raises(Refusal, match="请更换时间或地点"):
        bookings.require_rooms_free(series, seats=30)


@pytest.mark.both_databases
@pytest.mark.django_db(transaction=True)
def test_only_one_of_two_simultaneous_calls_gets_the_room() -> None:
    world = build_world()
    hall = create_room("桂花活动室")
    barrier = Barrier(2)

    def try_to_book(number: str) -> bool:
        barrier.wait()
        try:
            with transaction.atomic():
                call_meeting_in(world, number, hall.name)
        except Refusal:
            return False
        finally:
            connection.close()

        return True

    numbers = [create_meeting_titled(world, "停车"), create_meeting_titled(world, "电梯")]
    with ThreadPoolExecutor(2) as pool:
        got_the_room = list(pool.map(try_to_book, numbers))

    assert sorted(got_the_room) == [False, True]
