"""What happens to activities and meetings when their room, their seats or their leader's office change.

A job that runs every minute checks each coming activity. When it finds an obstacle, it records a `Setback`, which is a
task for staff, and for most causes queues a warning to the people who signed up. When the obstacle is gone, those who
were given the warning get an all-clear, and a warning that is still undelivered is dropped. `list_pending_texts` only
looks at a person's queue, whereas `deliver_pending_notifications` also marks the messages as delivered.

`at_day_hour(1, 9.5)` is tomorrow at 9:30. `Class` announces an activity, by default titled 手机课, at 8:00 on `day`
(today unless given). It meets from 9 to 11, first three days later and then daily until it has had its `dates`. The
dates are numbered by `order` from 1. A part is an activity whose `parent` is a festival.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date
from importlib import import_module
from types import SimpleNamespace

import pytest
from django.apps import apps
from django.db import connection
from django.utils import timezone

from mulin.apps.culture.actions import dates, lottery, planning, sign_ups
from mulin.apps.culture.actions.planning import ActivityDescription, OccasionPlan
from mulin.apps.culture.models import SignUp
from mulin.apps.nearby.actions import facilities
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import appoint_to_office, create_group, end_office_term
from mulin.core.notifications import arrangement_checks
from mulin.core.notifications.models import Notification, Setback
from mulin.core.people.actions import record_departure
from mulin.core.people.guests import GuestDetails
from mulin.core.records import tasks as records_tasks
from mulin.operations.tick import run_minute_tick
from tests.apps.culture.activity_setup import Class, at_day_hour, get_or_create_room
from tests.browsers import signed_in
from tests.pending_notifications import deliver_pending_notifications, list_pending_texts
from tests.queries import record_statements

ROOM_CLOSED_TEXT = "“手机课”：活动室已停用，请暂勿前往。新地点确定后社区会通知您。"


@pytest.fixture
def hall(world):
    return get_or_create_room("活动室", seats=None)


@pytest.fixture
def course(world, hall):
    new_course = Class(world.gh, room=hall, dates=2)
    new_course.sign_up(world.wang)
    return new_course


def list_setback_tasks(world, now=None) -> list[str]:
    """Run the minute's jobs, by default at 11 today, and return the texts of the tasks about setbacks."""
    now = now or at_day_hour(0, 11)
    run_minute_tick(now)
    return [task.text for task in records_tasks.list_open_tasks(world.worker, now=now, only="culture.setback")]


def change_hall(hall, at, **facts) -> None:
    hall.refresh_from_db()
    details = facilities.FacilityDetails(**{name: getattr(hall, name) for name in facilities.EDITABLE_FIELDS})
    facilities.update_facility(facility=hall, said=replace(details, **facts), by=SYSTEM, now=at)


def test_closing_and_reopening_a_room_are_each_announced_once(world, hall, course):
    facilities.close_facility(facility=hall, by=SYSTEM, now=at_day_hour(0, 10))

    assert list_setback_tasks(world) == ["手机课 · 场地已停用"]
    assert deliver_pending_notifications(world.wang, at_day_hour(0, 11)) == [ROOM_CLOSED_TEXT]

    course.sign_up(world.li)
    assert list_setback_tasks(world, at_day_hour(1, 9)) == ["手机课 · 场地已停用"]
    assert list_pending_texts(world.wang, at_day_hour(1, 9)) == []
    assert list_pending_texts(world.li, at_day_hour(1, 9)) == [ROOM_CLOSED_TEXT]

    # Wang's warning was delivered, so she is told of the reopening. Li's never was, so Li is told nothing.
    facilities.reopen_facility(facility=hall, by=SYSTEM, now=at_day_hour(1, 10))
    assert list_setback_tasks(world, at_day_hour(1, 11)) == []
    assert list_setback_tasks(world, at_day_hour(1, 12)) == []
    assert list_pending_texts(world.wang, at_day_hour(1, 12)) == ["“手机课”：活动室已恢复使用，活动照常在此举办。"]
    assert list_pending_texts(world.li, at_day_hour(1, 12)) == []


def test_the_setback_ends_when_the_last_date_has_another_room(world, hall, course):
    facilities.close_facility(facility=hall, by=SYSTEM, now=at_day_hour(0, 10))
    run_minute_tick(at_day_hour(0, 11))  # the setback and Wang's warning exist before any date is moved

    def move_out_of_hall(order: int, day: int) -> None:
        same_time_elsewhere = OccasionPlan(at_day_hour(day, 9), at_day_hour(day, 11), spot="东门")
        dates.reschedule_activity_occasion(
            order=order, to=same_time_elsewhere, why="换地方", **course.build_arguments(hour=11)
        )

    move_out_of_hall(order=1, day=3)
    assert list_setback_tasks(world) == ["手机课 · 场地已停用"]

    move_out_of_hall(order=2, day=4)
    assert list_setback_tasks(world) == []
    # Wang's warning was never delivered, so it is dropped with the setback.
    assert ROOM_CLOSED_TEXT not in list_pending_texts(world.wang, at_day_hour(0, 12))


def test_new_hours_matter_only_for_a_date_that_lay_within_the_old_ones(world, hall):
    """A class that was arranged outside the opening hours is taken to have its own key to the room."""
    # The first class, from 9 to 11, is announced at 8:00 today, when the hall shuts at 10. No change affects it.
    change_hall(hall, at_day_hour(0, 7), hours="每天 8:00-10:00")
    Class(world.gh, room=hall)
    change_hall(hall, at_day_hour(0, 9), hours="每天 14:00-17:00")

    assert list_setback_tasks(world) == []

    # The second, also from 9 to 11, is announced at 8:00 tomorrow, when the hall is open from 8 to 17.
    change_hall(hall, at_day_hour(0, 9.5), hours="每天 8:00-17:00")
    Class(world.gh, day=1, room=hall)
    second_class_task = "手机课 · 开放时间已调整，届时场地不开放"

    # The hall now misses all of the class.
    change_hall(hall, at_day_hour(1, 9), hours="每天 13:00-17:00")
    assert list_setback_tasks(world, at_day_hour(1, 11)) == [second_class_task]

    # It still misses the first hour.
    change_hall(hall, at_day_hour(1, 10), hours="每天 10:00-17:00")
    assert list_setback_tasks(world, at_day_hour(1, 11)) == [second_class_task]

    # It covers the class exactly.
    change_hall(hall, at_day_hour(1, 11.5), hours="每天 9:00-11:00")
    assert list_setback_tasks(world, at_day_hour(1, 12)) == []


def test_participants_are_warned_once_of_new_opening_hours_and_told_when_they_fit_again(world, hall):
    change_hall(hall, at_day_hour(0, 7), hours="每天 8:00-17:00")
    Class(world.gh, room=hall, dates=2).sign_up(world.wang)
    change_hall(hall, at_day_hour(0, 10), hours="每天 14:00-17:00")
    run_minute_tick(at_day_hour(0, 11))

    assert deliver_pending_notifications(world.wang, at_day_hour(0, 11)) == [
        "“手机课”：活动室的开放时间有调整，原定时间可能不开放。前往前请先致电社区。"
    ]

    run_minute_tick(at_day_hour(1, 9))
    assert list_pending_texts(world.wang, at_day_hour(1, 9)) == []

    change_hall(hall, at_day_hour(1, 10), hours="每天 8:00-17:00")
    run_minute_tick(at_day_hour(1, 11))
    assert list_pending_texts(world.wang, at_day_hour(1, 11)) == ["“手机课”：活动室届时开放，请按最新通知的时间前往。"]


def test_smaller_room_is_announced_only_when_those_with_a_place_do_not_fit(world, hall):
    """Staff get a task if the room holds fewer than the seats offered, but a warning needs more people than fit."""
    course = Class(world.gh, room=hall, seats=3)
    sign_ups.sign_up_party(party=[world.wang, world.li], **course.build_arguments())
    SignUp.objects.update(state=SignUp.State.IN)  # give both a place now, without waiting for sign-up to close

    # A room for 2 is too small for the 3 seats offered, but the 2 people who have a place still fit.
    change_hall(hall, at_day_hour(0, 9.5), capacity=2)

    assert list_setback_tasks(world, at_day_hour(0, 9.5)) == ["手机课 · 场地容量不足"]
    texts = deliver_pending_notifications(world.wang, at_day_hour(0, 9.5))
    assert not any("无法容纳" in text for text in texts)

    # A room for 1 does not hold them both.
    change_hall(hall, at_day_hour(0, 10), capacity=1)
    run_minute_tick(at_day_hour(0, 11))
    assert deliver_pending_notifications(world.wang, at_day_hour(0, 11)) == [
        "“手机课”：活动室无法容纳所有报名者，社区正在协调。前往前请先致电社区。"
    ]

    change_hall(hall, at_day_hour(0, 11.5), capacity=3)
    assert list_setback_tasks(world, at_day_hour(0, 12)) == []
    assert list_pending_texts(world.wang, at_day_hour(0, 12)) == ["“手机课”：活动室座位已足够，有名额的居民均可参加。"]


def test_a_handled_setback_is_a_task_again_for_another_cause(world, hall, course):
    course.sign_up(world.li)
    change_hall(hall, at_day_hour(0, 10), capacity=1)

    assert list_setback_tasks(world) == ["手机课 · 场地容量不足"]

    arrangement_checks.mark_setback_handled(setback=Setback.objects.get(), by=world.worker, now=at_day_hour(0, 11))
    assert list_setback_tasks(world) == []
    assert Notification.objects.count() == 2  # one warning each for Wang and Li

    facilities.close_facility(facility=hall, by=SYSTEM, now=at_day_hour(0, 11))
    assert list_setback_tasks(world) == ["手机课 · 场地已停用"]


def test_a_party_hears_that_fewer_places_leave_it_no_chance(world):
    course = Class(world.gh, seats=3)
    sign_ups.sign_up_party(party=[world.wang, world.li], **course.build_arguments())
    lottery.change_activity_seat_counts(places=1, kept=0, **course.build_arguments())

    assert list_setback_tasks(world) == ["手机课 · 名额少于同行报名人数"]
    assert "请分开报名" in list_pending_texts(world.li, at_day_hour(0, 11))[0]


def test_ending_the_office_of_a_leader_asks_for_another(world):
    as_system = {"by": SYSTEM, "now": at_day_hour(0, 8)}
    club = create_group(key="GH:club", kind="association", name="老年学堂", place=world.gh, **as_system)
    office = appoint_to_office(group=club, title="会长", person=world.li, starts_on=date(2020, 1, 1), **as_system)
    Class(world.gh, group=club, leader=world.li)

    dependents = arrangement_checks.list_dependent_arrangements([office], at_day_hour(0, 9))
    assert [arrangement.title for _watch, arrangement in dependents] == ["手机课"]
    assert list_setback_tasks(world) == []

    end_office_term(office=office, **as_system)
    assert list_setback_tasks(world) == ["手机课 · 带队人已卸任或不在本地"]

    appoint_to_office(group=club, title="顾问", person=world.li, starts_on=to_local_date(at_day_hour(1)), **as_system)
    assert list_setback_tasks(world) == []


def test_the_forms_of_a_room_name_what_depends_on_it(world, hall, course):
    client = signed_in("office-1", "office", world.street)
    facility_url = f"/desk/nearby/facilities/{hall.uuid}/"

    for path in (f"{facility_url}close/", f"{facility_url}?do=close"):
        assert "相关安排（1）" in client.get(path).text

    closed = client.post(f"{facility_url}close/", follow=True)
    assert "手机课 · 场地已停用" in closed.text
    assert list_pending_texts(world.wang, timezone.now()) == [ROOM_CLOSED_TEXT]
    assert "原定场地已停用" in client.get(f"/activities/{course.number}/").text

    task_url = f"/desk/setbacks/{Setback.objects.get().uuid}/"
    assert ROOM_CLOSED_TEXT in client.get(task_url).text

    handled = client.post(task_url, {"do": "handled"})
    assert handled["Location"] == "/desk/"
    assert list_setback_tasks(world) == []


def test_a_quiet_check_asks_the_same_number_of_queries_however_much_is_arranged(world, hall, course):
    with record_statements() as few_statements:
        arrangement_checks.check_arrangements(now=at_day_hour(0, 11))
    for day in (5, 10, 15):
        Class(world.gh, day=day, room=hall, seats=3).sign_up(world.li)
    with record_statements() as many_statements:
        arrangement_checks.check_arrangements(now=at_day_hour(0, 11))
    assert len(many_statements) == len(few_statements)


@pytest.mark.parametrize("step", ["move", "cancel"])
def test_changing_the_date_of_a_festival_alone_names_the_parts_that_stay(world, step):
    festival = Class(world.gh, kind="festival", dates=2, words=ActivityDescription("睦邻节"))
    Class(world.gh, kind="outing", parent=festival.row, words=ActivityDescription("百家宴"))
    worker = signed_in("gh-worker", "worker", world.gh)
    first_page = worker.get(f"/desk/activities/{festival.number}/1/?do={step}").text
    second_page = worker.get(f"/desk/activities/{festival.number}/2/?do={step}").text

    assert "整天改期或取消" in first_page
    assert "百家宴" in first_page
    assert "百家宴" not in second_page


def test_the_class_hears_of_a_new_leader_once_and_not_that_one_is_sought(world):
    course = Class(world.gh, leader=world.li)
    course.sign_up(world.wang)

    def name_leader(name):
        planning.update_activity(
            words=ActivityDescription("手机课"), leader=GuestDetails(name), **course.build_arguments(hour=11)
        )

    # Li's departure queues the message that a leader is sought. Each change of leader then replaces the undelivered
    # message about the leader, so only the last is left. It names nobody, because a leader's name is not public.
    record_departure(person=world.li, by=world.worker, now=at_day_hour(0, 10))
    name_leader("马兰")
    name_leader("周青")
    assert deliver_pending_notifications(world.wang, at_day_hour(0, 12)) == [
        "“手机课”：老师或带队人已调整，活动已安排妥当。"
    ]

    # Entering the same name again is no change.
    name_leader("周青")
    assert list_pending_texts(world.wang, at_day_hour(0, 12)) == []


@pytest.fixture
def fair(world):
    """A festival on the third day from 9 to 11, and its banquet, for which one neighbour has signed up."""
    festival = Class(world.gh, kind="festival", words=ActivityDescription("睦邻节"))
    banquet = Class(world.gh, kind="outing", parent=festival.row, words=ActivityDescription("百家宴"))
    banquet.sign_up(world.wang)
    return festival, banquet


LEFT_BEHIND_TASK = "百家宴 · 所属活动当天已取消，本项尚未调整"


def move_activity_to(activity, day: int, hour: float = 9) -> None:
    plan = OccasionPlan(at_day_hour(day, hour), at_day_hour(day, 11), spot="二楼")
    dates.reschedule_activity_occasion(order=1, to=plan, why="下雨", **activity.build_arguments(hour=10))


def format_day(days: int) -> str:
    return f"{at_day_hour(days).month}月{at_day_hour(days).day}日"


@pytest.mark.parametrize("step", ["move", "cancel"])
def test_a_part_left_behind_is_a_task_and_its_people_are_warned(world, fair, step):
    festival, _banquet = fair
    worker = signed_in("gh-worker", "worker", world.gh)
    form = {
        "do": step,
        "day": to_local_date(at_day_hour(10)),
        "starts": "09:00",
        "ends": "11:00",
        "spot": "二楼",
        "why": "下雨",
    }

    response = worker.post(f"/desk/activities/{festival.number}/1/", form, follow=True)

    assert LEFT_BEHIND_TASK in response.text
    assert list_setback_tasks(world) == [LEFT_BEHIND_TASK]

    setback_page = worker.get(f"/desk/setbacks/{Setback.objects.get().uuid}/").text
    assert "所属活动当天已取消，本项尚未调整" in setback_page

    warning = f"“百家宴”：“睦邻节”有变动，本项目{format_day(3)}是否举办尚未确定。前往前请先致电社区。"
    assert deliver_pending_notifications(world.wang, at_day_hour(0, 11)) == [warning]

    move_activity_to(festival, day=3)
    assert list_setback_tasks(world, at_day_hour(0, 12)) == []
    assert deliver_pending_notifications(world.wang, at_day_hour(0, 12)) == [
        f"“百家宴”：{format_day(3)}照常举办，请按最新通知的时间参加。"
    ]


def test_a_part_that_follows_its_festival_is_announced_once(world, fair):
    festival, banquet = fair
    move_activity_to(festival, day=10)

    assert list_setback_tasks(world) == [LEFT_BEHIND_TASK]

    move_activity_to(banquet, day=10)
    assert list_setback_tasks(world, at_day_hour(0, 12)) == []
    (text,) = deliver_pending_notifications(world.wang, at_day_hour(0, 12))
    assert "改在" in text

    dates.move_or_cancel_activity_day(
        day=to_local_date(at_day_hour(10)),
        to=to_local_date(at_day_hour(12)),
        why="下雨",
        **festival.build_arguments(hour=13),
    )
    assert list_setback_tasks(world, at_day_hour(0, 14)) == []


def test_a_part_that_is_arranged_for_a_day_without_its_festival_is_left_alone(world, fair):
    """A part is left behind only if its own time was last set before the festival left that day."""
    festival, banquet = fair
    move_activity_to(festival, day=10)

    # Both are arranged after the festival has moved: the banquet gets a new hour on day 3, and a rehearsal is announced
    # for day 4.
    move_activity_to(banquet, day=3, hour=10)
    Class(world.gh, day=1, kind="outing", parent=festival.row, words=ActivityDescription("彩排"))

    assert list_setback_tasks(world, at_day_hour(1, 9)) == []


OUTSIDE_HOURS_TASK = "百家宴 · 所属活动已改期，本项时间需调整"


def set_hours(activity, starts: float, ends: float, day: int = 3) -> None:
    plan = OccasionPlan(at_day_hour(day, starts), at_day_hour(day, ends), spot="二楼")
    dates.reschedule_activity_occasion(order=1, to=plan, why="太热", **activity.build_arguments(hour=10))


@pytest.mark.parametrize(("starts", "ends"), [(14, 16), (10, 11), (8, 10)])
def test_a_part_outside_the_new_hours_of_its_festival_is_a_task(world, fair, starts, ends):
    festival, _banquet = fair

    set_hours(festival, starts, ends)

    assert list_setback_tasks(world) == [OUTSIDE_HOURS_TASK]
    assert [setback.cause for setback in Setback.objects.all()] == ["festival_hours"]


@pytest.mark.parametrize(("starts", "ends"), [(8, 12), (9, 11)])
def test_a_part_within_the_new_hours_of_its_festival_is_no_task(world, fair, starts, ends):
    festival, _banquet = fair

    set_hours(festival, starts, ends)

    assert list_setback_tasks(world) == []
    assert not Setback.objects.exists()


def test_participants_of_a_part_are_told_of_new_festival_hours_and_of_their_reversal(world, fair):
    festival, _banquet = fair
    form = {
        "do": "move",
        "day": to_local_date(at_day_hour(3)),
        "starts": "14:00",
        "ends": "16:00",
        "spot": "二楼",
        "why": "冷",
    }
    worker = signed_in("gh-worker", "worker", world.gh)

    response = worker.post(f"/desk/activities/{festival.number}/1/", form, follow=True)

    assert OUTSIDE_HOURS_TASK in response.text

    warning = f"“百家宴”：“睦邻节”时间有调整，本项目{format_day(3)}的具体时间尚未确定。前往前请先致电社区。"
    assert deliver_pending_notifications(world.wang, at_day_hour(0, 11)) == [warning]

    set_hours(festival, starts=9, ends=11)
    assert list_setback_tasks(world, at_day_hour(0, 12)) == []
    assert deliver_pending_notifications(world.wang, at_day_hour(0, 12)) == [
        f"“百家宴”：{format_day(3)}照常举办，请按最新通知的时间参加。"
    ]


def test_a_part_stays_outside_after_its_shortened_festival_has_ended(world, fair):
    festival, _banquet = fair

    set_hours(festival, starts=7, ends=8)

    assert list_setback_tasks(world) == [OUTSIDE_HOURS_TASK]
    assert list_setback_tasks(world, at_day_hour(3, 8.5)) == [OUTSIDE_HOURS_TASK]


def test_a_part_arranged_outside_the_hours_of_its_festival_is_left_alone(world, fair):
    """A part can lose only the time that it shared with its festival when the part's own hours were last set.

    The banquet is put at 18 to 20 while the festival is from 9 to 11, so they share none. That the festival covers
    the banquet for a while afterwards makes no difference.
    """
    festival, banquet = fair
    set_hours(banquet, starts=18, ends=20)
    for starts, ends in ((9, 21), (8, 10)):
        set_hours(festival, starts, ends)
        assert list_setback_tasks(world) == []


def test_a_part_that_moved_to_another_day_before_its_festival_is_still_watched(world, fair):
    festival, banquet = fair
    move_activity_to(banquet, day=10)
    move_activity_to(festival, day=10)

    assert list_setback_tasks(world) == []

    set_hours(festival, starts=14, ends=16, day=10)
    assert list_setback_tasks(world) == [OUTSIDE_HOURS_TASK]

    set_hours(banquet, starts=14, ends=16, day=10)
    assert list_setback_tasks(world) == []


def test_a_setback_stored_without_a_cause_is_migrated_and_stays_handled(world, fair):
    festival, _banquet = fair
    move_activity_to(festival, day=10)

    assert list_setback_tasks(world) == [LEFT_BEHIND_TASK]

    Setback.objects.update(cause="", handled_at=at_day_hour(0, 11))
    migration = import_module("mulin.core.notifications.migrations.0005_festival_causes")
    migration.name_festival_cause(apps, SimpleNamespace(connection=connection))
    assert list_setback_tasks(world, at_day_hour(0, 12)) == []
    assert Setback.objects.get().cause == "festival_day"
