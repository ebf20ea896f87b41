"""Announcing and changing dates, tested on both sides of each limit.

Unless a test says otherwise, it is 07:00 on Monday 1 March 2027 and a date lasts two hours. `refusal_of` returns the
text of an action's refusal, or "" if it succeeds.
"""

from __future__ import annotations

from datetime import time, timedelta

from mulin.apps.culture.actions import dates, planning
from mulin.apps.culture.actions.planning import OccasionPlan, PlaceSettings
from mulin.apps.culture.forms.planning import AddOccasionsForm
from mulin.apps.culture.models import Occasion
from mulin.apps.culture.queries import activities
from mulin.core.gate import SYSTEM
from tests.apps.culture.fixed_dates import NOW, add_room, announce_on_dates, build_action_arguments, build_occasion_plan
from tests.boundary_values import day, moment, refusal_of
from tests.world import World


def test_which_dates_can_be_announced(world: World) -> None:
    past_refusal = "已过。已举办的活动请在“工作台账”中补记。"
    too_far_refusal = "只能安排一年半以内的场次，请核对年份。"
    helpers_refusal = "每场最多招募 200 名志愿者。"
    closed_room_refusal = "礼堂当天不可用，请更换场地。"
    hall = add_room("礼堂", starts_on="2027-04-01", ends_on="2027-04-30")

    for plan in (
        build_occasion_plan("2027-03-01 00:00"),
        build_occasion_plan("2027-03-02 09:00", minutes=1),
        build_occasion_plan("2027-03-02 22:00", minutes=120),
        build_occasion_plan("2028-09-01 07:00"),
        build_occasion_plan("2027-03-02 09:00", helpers=200),
        build_occasion_plan("2027-04-01 00:00", room=hall),
        build_occasion_plan("2027-04-30 22:00", room=hall),
    ):
        assert refusal_of(announce_on_dates, world, plan) == "", plan

    for plan, refusal in (
        (build_occasion_plan("2027-02-28 22:00"), past_refusal),
        (build_occasion_plan("2027-03-02 09:00", minutes=0), "结束时间不能早于开始时间。"),
        (build_occasion_plan("2027-03-02 22:00", minutes=121), "每个场次须在当天结束，跨天的请分成多场。"),
        (build_occasion_plan("2028-09-01 07:01"), too_far_refusal),
        (build_occasion_plan("2027-03-02 09:00", helpers=201), helpers_refusal),
        (build_occasion_plan("2027-03-02 09:00", helpers=-1), helpers_refusal),
        (build_occasion_plan("2027-03-31 22:00", room=hall), closed_room_refusal),
        (build_occasion_plan("2027-05-01 00:00", room=hall), closed_room_refusal),
    ):
        assert refusal_of(announce_on_dates, world, plan).endswith(refusal), plan


def test_an_activity_has_at_most_400_dates_numbered_in_order_of_time(world: World) -> None:
    first_plan = build_occasion_plan("2027-03-02 09:00")
    plans = [
        OccasionPlan(first_plan.starts + timedelta(days=offset), first_plan.ends + timedelta(days=offset), spot="二楼")
        for offset in range(401)
    ]
    *first_399, plan_400, plan_401 = plans
    practice = announce_on_dates(world, *reversed(first_399), kind="practice")

    refusal = refusal_of(dates.add_occasions_to_activity, when=[plan_400, plan_401], **build_action_arguments(practice))
    assert refusal == "每个活动最多安排 400 场，请另开一期。"

    dates.add_occasions_to_activity(when=[plan_400], **build_action_arguments(practice))
    assert list(practice.occasions.order_by("starts_at").values_list("order", flat=True)) == list(range(1, 401))


def test_weekly_dates_are_seven_days_apart(db: None) -> None:
    form = AddOccasionsForm.__new__(AddOccasionsForm)  # only the step from cleaned data to dates is tested
    cleaned_data = {
        "day": day("2027-03-02"),
        "starts": time(9),
        "ends": time(11),
        "room": "",
        "spot": "二楼",
        "helpers": None,
        "skips_holidays": False,
    }
    form.rooms = {}
    form.cleaned_data = cleaned_data | {"weeks": 3}

    assert form.list_planned_occasions() == [
        build_occasion_plan("2027-03-02 09:00"),
        build_occasion_plan("2027-03-09 09:00"),
        build_occasion_plan("2027-03-16 09:00"),
    ]

    form.cleaned_data = cleaned_data | {"weeks": None}
    assert form.list_planned_occasions() == [build_occasion_plan("2027-03-02 09:00")]


def test_dates_at_one_spot_may_be_adjacent_but_not_overlap(world: World) -> None:
    course = announce_on_dates(world, "2027-03-10 09:00")

    def try_adding_two_hours_from(start: str) -> str:
        plan = build_occasion_plan(f"2027-03-10 {start}")
        return refusal_of(dates.add_occasions_to_activity, when=[plan], **build_action_arguments(course))

    assert try_adding_two_hours_from("07:01").endswith("该时段已有场次。")
    assert try_adding_two_hours_from("10:59").endswith("该时段已有场次。")
    assert try_adding_two_hours_from("07:00") == ""
    assert try_adding_two_hours_from("11:00") == ""


def test_a_room_is_taken_to_the_minute_until_its_date_is_cancelled(world: World) -> None:
    hall = add_room("礼堂")
    course = announce_on_dates(world, build_occasion_plan("2027-03-10 09:00", room=hall))

    def count_bookings(start: str, end: str) -> int:
        starts_at = moment(f"2027-03-10 {start}")
        ends_at = moment(f"2027-03-10 {end}")
        return len(list(activities.list_activity_room_bookings([hall.pk], starts_at, ends_at)))

    assert count_bookings("08:00", "09:00") == 0
    assert count_bookings("08:00", "09:01") == 1
    assert count_bookings("10:59", "12:00") == 1
    assert count_bookings("11:00", "12:00") == 0

    dates.cancel_activity_occasion(order=1, why="停电", **build_action_arguments(course))
    assert count_bookings("08:00", "12:00") == 0


def test_places_and_closing_time_follow_from_the_smallest_room_and_the_first_date(world: World) -> None:
    big_room = add_room("礼堂", seats=50)
    small_room = add_room("小间", seats=12)
    course = announce_on_dates(
        world,
        build_occasion_plan("2027-03-17 09:00", room=small_room),
        build_occasion_plan("2027-03-10 09:00", room=big_room),
    )

    # By default, signing up ends at 17:00 three days before the first date, and the smallest room limits the places.
    assert (course.places, course.kept, course.closes_at, course.stage) == (12, 0, moment("2027-03-07 17:00"), "open")

    # The latest default deadline is 17:00 on the day before, and it must be at least six hours away. At 11:01 it no
    # longer is. Without a deadline, the room sets no number of places and there is no draw, which is the stage "fits".
    course_tomorrow = announce_on_dates(
        world, build_occasion_plan("2027-03-02 09:00", room=small_room), now="2027-03-01 11:01"
    )
    assert (course_tomorrow.places, course_tomorrow.closes_at, course_tomorrow.stage) == (None, None, "fits")


def test_which_places_and_closing_times_can_be_announced(world: World) -> None:
    plan = build_occasion_plan("2027-03-10 09:00", room=add_room("小间", seats=12))

    def try_announcing(places: int = 12, kept: int = 0, closes: str = "2027-03-07 17:00") -> str:
        seats = PlaceSettings(places=places, kept=kept, closes_at=moment(closes))
        refusal = refusal_of(announce_on_dates, world, plan, seats=seats)
        Occasion.objects.update(cancelled=True)  # frees the room for the next try
        return refusal

    assert try_announcing(places=12) == ""
    assert try_announcing(places=13) == "小间只能容纳 12 人，少于 13 个名额。"

    assert try_announcing(kept=11) == ""
    assert try_announcing(kept=12) == "预留名额须少于总名额。"
    assert try_announcing(kept=-1) == "预留名额须少于总名额。"

    # It is 07:00 on 1 March.
    assert try_announcing(closes="2027-03-01 08:00") == ""
    assert try_announcing(closes="2027-03-09 23:59") == ""
    assert "至少在一小时以后" in try_announcing(closes="2027-03-01 07:59")
    assert "首场前一天截止" in try_announcing(closes="2027-03-10 00:00")


def test_a_whole_day_moves_from_midnight_to_midnight_and_keeps_its_hours(world: World) -> None:
    starts = ("2027-03-09 22:00", "2027-03-10 00:00", "2027-03-10 22:00", "2027-03-11 00:00")
    fair = announce_on_dates(world, *starts, kind="stall")
    dates.move_or_cancel_activity_day(
        day=day("2027-03-10"), to=day("2027-03-13"), why="下雨", **build_action_arguments(fair)
    )
    expected_plans = [
        build_occasion_plan(start)
        for start in ("2027-03-09 22:00", "2027-03-13 00:00", "2027-03-13 22:00", "2027-03-11 00:00")
    ]

    assert list(fair.occasions.order_by("order").values_list("starts_at", "ends_at")) == [
        (plan.starts, plan.ends) for plan in expected_plans
    ]

    # Cancelling the whole activity leaves the two dates that are over by then.
    dates.move_or_cancel_activity_day(day=None, why="不办了", **build_action_arguments(fair, "2027-03-11 02:00"))
    assert list(fair.occasions.order_by("order").values_list("cancelled", flat=True)) == [False, True, True, False]


def test_the_outcome_is_written_once_the_last_date_has_ended(world: World) -> None:
    course = announce_on_dates(world, "2027-03-10 09:00", "2027-03-17 09:00")
    dates.cancel_activity_occasion(order=2, why="停电", **build_action_arguments(course))

    def try_reporting(now: str) -> str:
        return refusal_of(planning.report_activity_outcome, outcome="很好", **build_action_arguments(course, now))

    assert try_reporting("2027-03-10 10:59") == "还有场次未结束，请在全部结束后填写。"
    assert try_reporting("2027-03-10 11:00") == ""
    assert activities.get_activity_or_404(course.number, SYSTEM, moment(NOW)).row.thread.state == "reported"
