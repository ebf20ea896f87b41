"""Places and shifts, tested on both sides of each limit.

Unless a test says otherwise, it is 07:00 on Monday 1 March 2027 and a date lasts two hours. Kept places are reserved.
A sign-up is "entered" until the list closes, and "in" once it has a place. `refusal_of` returns the text of an
action's refusal, or "" if it succeeds.
"""

from __future__ import annotations

from dataclasses import replace

import pytest
from django.urls import reverse

from mulin.apps.culture.actions import attendance, dates, lottery, sign_ups, waiting_list_offers
from mulin.apps.culture.actions.planning import PlaceSettings
from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.apps.culture.queries import activities, sign_up_lists
from mulin.apps.timebank.models import Help
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.records.days import record_missing_daily_checksums
from mulin.core.refusals import Refusal
from tests.apps.culture.activity_setup import NAMES, build_card_viewer
from tests.apps.culture.fixed_dates import (
    NOW,
    add_room,
    announce_on_dates,
    build_action_arguments,
    build_occasion_plan,
    list_task_due_days,
)
from tests.boundary_values import day, moment, refusal_of
from tests.browsers import signed_in
from tests.world import World

CLOSES = "2027-03-02 07:30"


def announce_with_seats(world: World, seats: int, kept: int = 0, **occasion_options: object) -> Activity:
    plan = build_occasion_plan("2027-03-10 09:00", **occasion_options)
    return announce_on_dates(world, plan, seats=PlaceSettings(places=seats, kept=kept, closes_at=moment(CLOSES)))


def sign_up_new_party(activity: Activity, size: int = 1, now: str = NOW, **options: bool) -> str:
    """Sign up a party of new names and return its state, or the refusal."""
    name_offset = activity.sign_ups.count()
    refusal = refusal_of(
        sign_ups.sign_up_party,
        party=NAMES[name_offset : name_offset + size],
        **build_action_arguments(activity, now),
        **options,
    )
    return refusal or activity.sign_ups.latest("pk").state


def advance_lottery(activity: Activity, now: str) -> Activity:
    """Run the periodic tick at `now`, and return the activity as it then stands.

    A draw is seeded with the audit log's checksum for the day on which signing up closed, so the checksums of the days
    that have ended are recorded first.
    """
    today, _time = now.split()
    record_missing_daily_checksums(day(today), now=moment(now))
    lottery.advance_due_lotteries(now=moment(now))
    return Activity.objects.get(pk=activity.pk)


def list_sign_up_states(activity: Activity) -> list[str]:
    return list(activity.sign_ups.order_by("pk").values_list("state", flat=True))


def test_a_party_has_at_most_eight_people_and_no_more_than_the_open_places(world: World) -> None:
    large_course = announce_with_seats(world, seats=20)
    small_course = announce_with_seats(world, seats=5, kept=2)

    outcome_for_nine = sign_up_new_party(large_course, size=9)
    outcome_for_eight = sign_up_new_party(large_course, size=8)
    assert outcome_for_nine == "一次最多可为 8 人报名，请分几次报名。"
    assert outcome_for_eight == "entered"

    # The small course has three open places.
    outcome_for_four = sign_up_new_party(small_course, size=4)
    outcome_for_three = sign_up_new_party(small_course, size=3)
    assert outcome_for_four == "本次报名共 4 人，但只有 3 个名额。"
    assert outcome_for_three == "entered"

    # Its two kept places are taken one by one.
    for size, expected_outcome in ((3, "预留名额仅剩 2 个。"), (1, "in"), (2, "预留名额仅剩 1 个。"), (1, "in")):
        outcome = sign_up_new_party(small_course, size, kept=True)
        assert outcome == expected_outcome

    assert sign_up_lists.compute_sign_up_totals(small_course) == sign_up_lists.SignUpTotals(
        all=5, placed=2, waiting=0, reserved=2
    )


def test_those_who_signed_up_are_not_moved_into_too_small_a_room(world: World) -> None:
    outing = announce_on_dates(world, build_occasion_plan("2027-03-01 14:00", room=add_room("大间", seats=4)))
    sign_up_new_party(outing, 3)
    plan = build_occasion_plan("2027-03-01 14:00", room=add_room("小间", seats=2))

    with pytest.raises(Refusal, match="小间只能容纳 2 人，已有 3 人报名"):
        dates.reschedule_activity_occasion(order=1, to=plan, why="装修", **build_action_arguments(outing))

    whole_day = {"day": plan.starts.date(), "room": plan.room, "why": "装修"}
    with pytest.raises(Refusal, match="小间只能容纳 2 人，已有 3 人报名"):
        dates.move_or_cancel_activity_day(**whole_day, **build_action_arguments(outing))

    further_date = build_occasion_plan("2027-03-08 14:00", room=plan.room)
    with pytest.raises(Refusal, match="小间只能容纳 2 人，已有 3 人报名"):
        dates.add_occasions_to_activity(when=[further_date], **build_action_arguments(outing))


def test_without_a_draw_the_room_fills_to_its_last_seat(world: World) -> None:
    room = add_room("小间", seats=4)
    outing = announce_on_dates(world, build_occasion_plan("2027-03-01 14:00", room=room))
    full_refusal = "场地最多容纳 4 人，报名已满。"

    for size, expected_outcome in ((3, "in"), (2, full_refusal), (1, "in"), (1, full_refusal)):
        outcome = sign_up_new_party(outing, size)
        assert outcome == expected_outcome

    # A seat that is given back can be taken until the outing ends.
    sign_ups.cancel_sign_up(code=outing.sign_ups.latest("pk").code, **build_action_arguments(outing))
    outcome_at_the_end = sign_up_new_party(outing, now="2027-03-01 16:00")
    outcome_a_minute_earlier = sign_up_new_party(outing, now="2027-03-01 15:59")

    assert outcome_at_the_end == "该活动已结束或已取消。"
    assert outcome_a_minute_earlier == "in"


def test_the_list_closes_on_the_minute_and_needs_no_draw_if_all_just_fit(world: World) -> None:
    course = announce_with_seats(world, seats=4, kept=1)
    early_outcome = sign_up_new_party(course, size=2)
    last_minute_outcome = sign_up_new_party(course, now="2027-03-02 07:29")
    open_course = advance_lottery(course, "2027-03-02 07:29")

    assert early_outcome == "entered"
    assert last_minute_outcome == "entered"
    assert open_course.stage == "open"

    closed_course = advance_lottery(course, CLOSES)
    late_outcome = sign_up_new_party(course, now=CLOSES)

    assert closed_course.stage == "fits"  # no draw is needed
    assert closed_course.closed_on == day("2027-03-02")
    assert closed_course.drawn_for == 3  # the places that are not kept
    assert late_outcome == "waiting"
    assert list_sign_up_states(course) == ["in", "in", "in", "waiting"]
    assert sign_up_lists.compute_sign_up_totals(course) == sign_up_lists.SignUpTotals(
        all=4, placed=3, waiting=1, reserved=0
    )


def test_one_too_many_are_drawn_after_midnight_and_the_result_is_posted_that_day(world: World) -> None:
    course = announce_with_seats(world, seats=4, kept=1)
    for _person in range(4):
        sign_up_new_party(course)

    closed_course = advance_lottery(course, "2027-03-02 23:59")
    late_outcome = sign_up_new_party(course, now="2027-03-02 23:59")

    assert closed_course.stage == "closed"
    assert closed_course.look_at == moment("2027-03-03 00:00")  # when the tick next turns to it
    assert late_outcome == "waiting"

    drawn_course = advance_lottery(course, "2027-03-03 00:00")
    assert drawn_course.stage == "drawn"
    ranked_sign_ups = course.sign_ups.exclude(rank=None).order_by("rank")
    assert list(ranked_sign_ups.values_list("rank", "state", "slips", "lost")) == [
        (1, "in", 1, False),
        (2, "in", 1, False),
        (3, "in", 1, False),
        (4, "waiting", 1, True),
    ]
    assert list_task_due_days(world, "culture.post", "2027-03-03 08:00") == ["2027-03-03"]

    # Posting the result ends that task.
    lottery.record_lottery_result_posted(**build_action_arguments(course, "2027-03-04 07:00"))
    assert Activity.objects.get().posted_on == day("2027-03-04")
    assert list_task_due_days(world, "culture.post", "2027-03-04 08:00") == []

    # A further place is offered, and accepting it takes back the loss.
    lottery.change_activity_seat_counts(places=5, kept=1, **build_action_arguments(course, "2027-03-04 09:00"))
    assert course.sign_ups.get(state="offered").rank == 4, "who lost the draw goes before the latecomer"

    sign_ups.accept_offered_seat(
        code=course.sign_ups.get(rank=4).code, **build_action_arguments(course, "2027-03-04 09:00")
    )
    assert not course.sign_ups.filter(lost=True).exists()


def notify_offered_parties(course: Activity, now: str) -> None:
    """Record that a worker has told the parties of their offers, which starts their time to answer."""
    for code in set(course.sign_ups.filter(state="offered").values_list("code", flat=True)):
        waiting_list_offers.record_seat_offer_notified(code=code, **build_action_arguments(course, now))


def test_free_places_are_offered_for_a_working_day_to_as_many_parties_as_fit(world: World) -> None:
    course = announce_with_seats(world, seats=3)
    outcomes = [sign_up_new_party(course, size, now=CLOSES) for size in (3, 2, 2, 1)]

    assert outcomes == ["in", "waiting", "waiting", "waiting"]

    first_party, first_pair, second_pair, single = dict.fromkeys(
        course.sign_ups.order_by("pk").values_list("code", flat=True)  # the people of a party share a code
    )

    def list_states(party_code: str) -> list[str]:
        return list(course.sign_ups.filter(code=party_code).values_list("state", flat=True))

    # The party of three cancels on a Thursday. Its places go to the first pair and to the single person, who have
    # until 17:00 on the next working day to answer.
    sign_ups.cancel_sign_up(code=first_party, **build_action_arguments(course, "2027-03-04 10:00"))
    notify_offered_parties(course, "2027-03-04 10:00")
    advance_lottery(course, "2027-03-05 16:59")
    assert list_states(first_pair) == ["offered", "offered"]
    assert list_states(second_pair) == ["waiting", "waiting"]
    assert list_states(single) == ["offered"]
    assert sign_up_lists.count_free_seats(course) == 0
    # `all` leaves out the three who cancelled, and an offered place counts as `placed`.
    assert sign_up_lists.compute_sign_up_totals(course) == sign_up_lists.SignUpTotals(
        all=5, placed=3, waiting=2, reserved=0
    )

    # On Friday one tick lets these offers lapse and makes one to the second pair. Once that pair has been told, the
    # next tick sets `look_at`, when the course is next due, to their deadline on Monday.
    advance_lottery(course, "2027-03-05 17:00")
    notify_offered_parties(course, "2027-03-05 17:00")
    advanced_course = advance_lottery(course, "2027-03-05 17:00")
    assert advanced_course.look_at == moment("2027-03-08 17:00")
    assert list_states(first_pair) == ["lapsed", "lapsed"]
    assert list_states(second_pair) == ["offered", "offered"]
    assert list_states(single) == ["lapsed"]

    # One place is left for newcomers.
    pairs_outcome = sign_up_new_party(course, size=2, now="2027-03-05 18:00")
    singles_outcome = sign_up_new_party(course, size=1, now="2027-03-05 18:00")
    assert pairs_outcome == "waiting"
    assert singles_outcome == "in"


def test_which_numbers_of_places_can_be_set(world: World) -> None:
    course = announce_with_seats(world, seats=6, kept=3, room=add_room("小间", seats=8))
    sign_up_new_party(course, size=2, kept=True)

    def try_setting(*, places: int, kept: int, now: str = NOW) -> str:
        return refusal_of(
            lottery.change_activity_seat_counts, places=places, kept=kept, **build_action_arguments(course, now)
        )

    assert try_setting(places=9, kept=3) == "场地最多容纳 8 人。"
    assert try_setting(places=8, kept=3) == ""

    assert try_setting(places=3, kept=3) == "预留名额须少于总名额。"
    assert try_setting(places=4, kept=3) == ""

    assert try_setting(places=6, kept=1) == "已有 2 人使用预留名额，预留名额不能少于这个人数。"
    assert try_setting(places=6, kept=2) == ""

    assert try_setting(places=6, kept=3, now=CLOSES) == "报名已截止，已公布的 4 个名额只能增加，不能减少。"
    assert try_setting(places=7, kept=3, now=CLOSES) == ""


def test_absence_resets_only_the_losses_up_to_the_last_missed_day(world: World) -> None:
    """Each lost draw gives a person an extra chance in later ones, but staying away from a course forfeits them.

    She has stayed away once the roll of every date has been taken and she is on none. That forfeits the losses of
    the lists that closed up to the day of the course's last date.
    """

    def sign_up_wang(activity: Activity, **columns: object) -> None:
        SignUp.objects.create(activity=activity, person=world.wang, code="1000", signed_at=moment(NOW), **columns)

    def count_losses() -> int:
        return sign_up_lists.count_lost_seat_lotteries([world.wang.pk])[world.wang.pk]

    for closed_on in ("2027-03-16", "2027-03-17", "2027-03-18", "2027-03-18"):
        lost_course = announce_on_dates(world, "2027-04-01 09:00")
        Activity.objects.filter(pk=lost_course.pk).update(closed_on=day(closed_on))
        sign_up_wang(lost_course, state="waiting", lost=True)
    missed_course = announce_on_dates(world, "2027-03-10 06:00", "2027-03-17 05:00")
    sign_up_wang(missed_course, state="in")
    afterwards = build_action_arguments(missed_course, "2027-03-19 09:00")
    assert count_losses() == 4

    attendance.record_attendance(order=1, came=[world.li], **afterwards)
    assert count_losses() == 4  # she may still have come to the second date

    # She has now missed both dates, so only the two losses of 18 March still count.
    attendance.record_attendance(order=2, came=[world.li], **afterwards)
    assert count_losses() == 2

    # A correction: she came to the first date after all.
    attendance.record_attendance(order=1, came=[world.wang], **afterwards)
    assert count_losses() == 4


def try_sign_up_helpers(activity: Activity, *people: object, now: str = NOW) -> str:
    return refusal_of(sign_ups.sign_up_helpers, order=1, people=people, **build_action_arguments(activity, now))


def test_a_shift_takes_as_many_helpers_as_are_wanted_until_it_ends(world: World) -> None:
    stall = announce_on_dates(world, build_occasion_plan("2027-03-10 09:00", helpers=3), kind="stall")

    assert try_sign_up_helpers(stall, "赵春兰") == ""
    assert "志愿者已招满" in try_sign_up_helpers(stall, "钱春兰", "孙春兰", "周春兰")
    activity_view = activities.get_activity_or_404(stall.number, SYSTEM, moment(NOW))
    assert activity_view.slots[0].missing_helpers == 2
    assert "该场次已结束" in try_sign_up_helpers(stall, "钱春兰", now="2027-03-10 11:00")
    assert try_sign_up_helpers(stall, "钱春兰", "孙春兰", now="2027-03-10 10:59") == ""
    assert not activities.list_understaffed_occasions(moment(NOW)).exists()

    def try_wanting(helpers: int) -> str:
        plan = build_occasion_plan("2027-03-10 09:00", helpers=helpers)
        return refusal_of(dates.reschedule_activity_occasion, order=1, to=plan, why="", **build_action_arguments(stall))

    assert "已有 3 名志愿者报名" in try_wanting(helpers=2)
    assert try_wanting(helpers=3) == ""


def test_a_shift_is_given_back_until_it_ends(world: World) -> None:
    stall = announce_on_dates(world, build_occasion_plan("2027-03-10 09:00", helpers=1), kind="stall")
    try_sign_up_helpers(stall, world.wang)
    code = stall.sign_ups.get().code
    wang = build_card_viewer(world.wang)
    ended = "2027-03-10 11:00"
    last_minute = "2027-03-10 10:59"

    def try_giving_back(now: str) -> str:
        return refusal_of(sign_ups.cancel_sign_up, code=code, **build_action_arguments(stall, now))

    assert sign_up_lists.list_own_upcoming_sign_ups(wang, moment(ended)).count() == 0
    assert sign_up_lists.list_own_upcoming_sign_ups(wang, moment(last_minute)).count() == 1
    assert try_giving_back(ended) == "活动已结束，无需取消报名。"
    assert try_giving_back(last_minute) == ""
    assert list_sign_up_states(stall) == ["gone"]


def test_a_helper_may_go_from_one_shift_straight_to_the_next(world: World) -> None:
    first, second, third = (
        announce_on_dates(world, build_occasion_plan(f"2027-03-10 {start}", helpers=1), kind="stall")
        for start in ("09:00", "10:59", "11:00")
    )

    assert try_sign_up_helpers(first, world.wang) == ""
    assert try_sign_up_helpers(second, world.wang) != ""  # it begins a minute before the first ends
    assert try_sign_up_helpers(third, world.wang) == ""

    # She keeps a shift that is moved to just before the first, and loses one that overlaps it.
    for starts, state in (("2027-03-10 07:00", "in"), ("2027-03-10 07:01", "gone")):
        dates.reschedule_activity_occasion(
            order=1, to=build_occasion_plan(starts, helpers=1), why="提早", **build_action_arguments(third)
        )
        assert list_sign_up_states(third) == [state]


def test_helpers_are_missing_until_the_end(world: World) -> None:
    announce_on_dates(world, build_occasion_plan("2027-03-10 09:00", helpers=1), kind="stall")

    assert activities.list_understaffed_occasions(moment("2027-03-10 10:59")).exists()
    assert not activities.list_understaffed_occasions(moment("2027-03-10 11:00")).exists()


def test_a_roll_is_taken_from_the_start_and_is_due_three_days_after_the_end(world: World) -> None:
    course = announce_on_dates(world, "2027-03-10 05:00")

    def try_taking_roll(now: str, guests: int = 0) -> str:
        return refusal_of(
            attendance.record_attendance,
            order=1,
            came=[world.wang, "路过的人"],
            guests=guests,
            **build_action_arguments(course, now),
        )

    assert list_task_due_days(world, "culture.roll", "2027-03-10 06:59") == []
    assert list_task_due_days(world, "culture.roll", "2027-03-10 07:00") == ["2027-03-13"]
    assert try_taking_roll("2027-03-10 04:59") == "该场次尚未开始，请在开始后点名。"
    assert try_taking_roll("2027-03-10 05:00") == ""

    guests_refusal = "请核对未留名的人数。"
    assert try_taking_roll("2027-03-10 07:00", guests=-1) == guests_refusal
    assert try_taking_roll("2027-03-10 07:00", guests=50_001) == guests_refusal
    assert try_taking_roll("2027-03-10 07:00", guests=50_000) == ""
    assert Occasion.objects.values_list("came", "guests").get() == (50_002, 50_000)

    Presence.objects.filter(person=world.wang).update(person=None)  # as erasure leaves it
    occasion = attendance.record_attendance(
        order=1, came=[world.li], guests=3, **build_action_arguments(course, "2027-03-11 07:00")
    )
    assert occasion.came == 5  # Li, three guests, and the erased person


def test_hours_are_confirmed_from_the_end_within_a_week_and_count_from_signing_up(world: World) -> None:
    stall = announce_on_dates(world, build_occasion_plan("2027-03-10 09:00", helpers=2), kind="stall", leader=world.li)
    try_sign_up_helpers(stall, world.wang, now="2027-03-10 09:30")
    # `signed` says that the leader signed the paper roll. That confirms the helpers' hours, but only if the roll is
    # entered once the shift has ended. This one is a minute early, so a worker still has to confirm them.
    attendance.record_attendance(
        order=1, came=[world.wang], signed=True, **build_action_arguments(stall, "2027-03-10 10:59")
    )
    early = "2027-03-10 10:59"
    ended = "2027-03-10 11:00"

    def try_confirming(now: str) -> str:
        as_worker = build_action_arguments(stall, now) | {"by": world.worker}
        return refusal_of(attendance.confirm_helper_shifts, order=1, **as_worker)

    assert list_task_due_days(world, "culture.hours", early) == []
    assert list_task_due_days(world, "culture.hours", ended) == ["2027-03-17"]
    assert try_confirming(early) == "服务尚未结束，请在结束后登记。"
    assert try_confirming(ended) == ""
    assert Help.objects.values_list("began", "ended").get() == (moment("2027-03-10 09:30"), moment(ended))


def test_paper_sign_up_entered_after_the_shift_counts_the_whole_shift(world: World, time_machine) -> None:
    stall = announce_on_dates(world, build_occasion_plan("2027-03-10 09:00", helpers=2), kind="stall", leader=world.li)
    afterwards = build_action_arguments(stall, "2027-03-12 09:00") | {"by": world.worker}

    def try_typing_paper(signed_on: str, **overrides: object) -> str:
        arguments = afterwards | overrides
        return refusal_of(sign_ups.sign_up_helpers, order=1, people=[world.wang], signed_on=day(signed_on), **arguments)

    assert "报名日期须在" in try_typing_paper("2026-01-01")
    assert "报名日期须在" in try_typing_paper("2027-03-11")

    wang_as_worker = replace(world.worker, name=world.wang.name)
    assert "不能为自己或家人补录报名" in try_typing_paper("2027-03-10", by=wang_as_worker)

    own_card = Viewer(ref="card:wang", person=str(world.wang.uuid))
    assert "须由社区工作人员补录" in try_typing_paper("2027-03-10", by=own_card)

    time_machine.move_to(afterwards["now"])
    client = signed_in("gh-worker", "worker", world.gh)
    url = reverse("culture:occasion", args=[stall.number, 1])
    form_values = {"do": "help", "who": world.wang.name}
    assert "证明志愿者的到场情况属实" not in client.get(url, {"do": "roll"}).text  # there is no helper yet
    undated_response = client.post(url, form_values)
    dated_response = client.post(url, form_values | {"signed_on": "2027-03-10"})
    assert undated_response.status_code == 422
    assert dated_response.status_code == 302
    assert "证明志愿者的到场情况属实" in client.get(url, {"do": "roll"}).text

    # The leader signed the paper roll and the shift has ended, so the hours need no further confirming.
    attendance.record_attendance(order=1, came=[world.wang], signed=True, **afterwards)
    assert Help.objects.values_list("began", "ended").get() == (moment("2027-03-10 09:00"), moment("2027-03-10 11:00"))
