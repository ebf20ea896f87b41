"""The limits of visits, due days and absences, from both sides.

`NOON` is 12:00 on 2 March 2026. In `pair`, `world.li` has helped `world.wang` since then. Visits are weekly, so the
first is due on 9 March. `refusal_of` returns the message with which a call is refused, or "" if it succeeds.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from time_machine import TimeMachineFixture

from mulin.apps.care.actions import absence, emergency, visits
from mulin.apps.care.models import Assessment, FollowUp, Helper, Pair, Run, Visit
from mulin.apps.care.queries import pairs, weekly_visits
from mulin.core.records import figures, retention
from tests.apps.care.town import add_neighbour, build_card_viewer, list_tasks_of_kind, record_need, sign_in_by_card
from tests.boundary_values import day, moment, refusal_of
from tests.browsing import Page
from tests.world import NOON, World

pytestmark = pytest.mark.django_db


def plan_visit_at(world: World, pair: Pair, starts: str, minutes: int = 60) -> Visit:
    return visits.plan_visit(
        pair=pair, starts_at=moment(starts), minutes=minutes, service="company", by=world.worker, now=NOON
    )


def begin_visit_at(world: World, visit: Visit, now: str) -> Visit:
    return visits.begin_visit(visit=visit, how="code", by=build_card_viewer(world.li), now=moment(now))


def end_visit_at(world: World, visit: Visit, now: str, outcome: str = "well") -> Visit:
    return visits.end_visit(visit=visit, outcome=outcome, by=build_card_viewer(world.li), now=moment(now))


def get_next_due_day() -> str:
    return str(Pair.objects.get().next_due)


def list_task_due_days(world: World, kind: str, now: str) -> list[str]:
    return [str(task.due) for task in list_tasks_of_kind(world.worker, kind, moment(now))]


def is_listed(world: World, tab: str, on: str) -> bool:
    return pairs.select_pairs_for_staff_list(world.worker, tab, day(on)).exists()


def test_a_visit_is_planned_up_to_92_days_ahead_for_ten_minutes_to_eight_hours(world: World, pair: Pair) -> None:
    # 2 March + 92 days = 2 June.
    assert "今后三个月内" in refusal_of(plan_visit_at, world, pair, "2026-03-02 12:00")
    assert refusal_of(plan_visit_at, world, pair, "2026-03-02 12:01") == ""
    assert "今后三个月内" in refusal_of(plan_visit_at, world, pair, "2026-06-02 12:01")
    assert refusal_of(plan_visit_at, world, pair, "2026-06-02 12:00") == ""

    assert refusal_of(plan_visit_at, world, pair, "2026-03-03 09:00", minutes=9) != ""
    assert refusal_of(plan_visit_at, world, pair, "2026-03-04 09:00", minutes=10) == ""
    assert refusal_of(plan_visit_at, world, pair, "2026-03-05 09:00", minutes=480) == ""
    assert refusal_of(plan_visit_at, world, pair, "2026-03-06 09:00", minutes=481) != ""

    assert Visit.objects.count() == 4


def test_a_visit_begins_on_its_day_ends_within_twelve_hours_and_sets_the_next_due_day(world: World, pair: Pair) -> None:
    visit = plan_visit_at(world, pair, "2026-03-04 19:00")

    for now in ("2026-03-03 23:59", "2026-03-05 00:00"):
        assert refusal_of(begin_visit_at, world, visit, now) == "这次走访不在今天。"

    begin_visit_at(world, visit, "2026-03-04 19:00")
    assert "不能早于到达时间" in refusal_of(end_visit_at, world, visit, "2026-03-04 18:59")
    assert "已超过签退时间" in refusal_of(end_visit_at, world, visit, "2026-03-05 07:01")
    assert get_next_due_day() == "2026-03-09"

    end_visit_at(world, visit, "2026-03-05 07:00")
    assert get_next_due_day() == "2026-03-12"  # a week after the visit ended
    # Somebody has to confirm the visit within three days of its end.
    assert list_task_due_days(world, "care.confirm", now="2026-03-05 08:00") == ["2026-03-08"]

    # If it turns out that the visit did not happen, the next one is due on that very day.
    visits.confirm_or_deny_visit(visit=visit, happened=False, by=world.colleague, now=moment("2026-03-06 07:00"))
    assert get_next_due_day() == "2026-03-06"


def test_a_worker_records_a_forgotten_end_of_up_to_eight_hours(world: World, pair: Pair) -> None:
    visit = plan_visit_at(world, pair, "2026-03-04 09:00")
    visit = begin_visit_at(world, visit, "2026-03-04 09:00")

    def try_ending_late(*, left: str, now: str) -> str:
        times = {"left_at": moment(f"2026-03-04 {left}"), "now": moment(f"2026-03-04 {now}")}
        return refusal_of(visits.end_visit_retroactively, visit=visit, outcome="well", by=world.worker, **times)

    assert "不能早于到达时间" in try_ending_late(left="09:00", now="18:00")
    assert "八小时" in try_ending_late(left="17:01", now="18:00")
    assert "服务尚未结束" in try_ending_late(left="17:00", now="16:59")
    assert try_ending_late(left="17:00", now="17:00") == ""


def test_open_visit_gets_a_follow_up_after_an_hour_and_lapses_after_twelve(world: World, pair: Pair) -> None:
    visit = plan_visit_at(world, pair, "2026-03-04 09:00", minutes=90)
    begin_visit_at(world, visit, "2026-03-04 09:10")  # so the 90 minutes are over at 10:40

    for now, follow_up_count, state in (
        ("11:40", 0, "begun"),
        ("11:41", 1, "begun"),
        ("21:10", 1, "begun"),
        ("21:11", 1, "cancelled"),
    ):
        visits.cancel_lapsed_visits(now=moment(f"2026-03-04 {now}"))

        assert FollowUp.objects.filter(kind=FollowUp.Kind.LEFT_OPEN).count() == follow_up_count, now
        assert Visit.objects.get().state == state, now


def test_a_slip_is_due_in_six_days_and_its_visit_lapses_after_seven(world: World, pair: Pair) -> None:
    plan_visit_at(world, pair, "2026-03-04 06:00")

    # The visit is upcoming until it starts; its slip is awaited from its planned end.
    assert list_task_due_days(world, "care.slip", now="2026-03-04 06:59") == []
    assert list_task_due_days(world, "care.slip", now="2026-03-04 07:00") == ["2026-03-10"]
    assert weekly_visits.select_upcoming_visits(world.worker, moment("2026-03-04 05:59")).count() == 1
    assert weekly_visits.select_upcoming_visits(world.worker, moment("2026-03-04 06:00")).count() == 0

    cancelled_after_seven_days = visits.cancel_lapsed_visits(now=moment("2026-03-11 06:00"))
    cancelled_a_minute_later = visits.cancel_lapsed_visits(now=moment("2026-03-11 06:01"))

    assert cancelled_after_seven_days == 0
    assert cancelled_a_minute_later == 1


def test_a_visit_is_to_be_arranged_then_due_soon_then_late_then_long_overdue(world: World, pair: Pair) -> None:
    # The first visit is due on 9 March.
    assert weekly_visits.select_pairs_needing_visit_planned(world.worker, day("2026-03-01")).count() == 0
    assert weekly_visits.select_pairs_needing_visit_planned(world.worker, day("2026-03-02")).count() == 1

    assert not is_listed(world, "soon", on="2026-03-05")
    assert is_listed(world, "soon", on="2026-03-06")
    assert is_listed(world, "soon", on="2026-03-09")
    assert not is_listed(world, "soon", on="2026-03-10")

    assert not is_listed(world, "late", on="2026-03-09")
    assert is_listed(world, "late", on="2026-03-10")

    assert not is_listed(world, "long", on="2026-03-16")
    assert is_listed(world, "long", on="2026-03-17")

    counts = pairs.count_managed_pairs(world.worker, day("2026-03-10"))
    assert counts == pairs.PairCounts(
        active=1, overdue=1, proposed=0, unplanned=1, with_reported_problem=0, living_far_apart=0
    )


def test_assessment_and_training_are_listed_30_days_and_a_task_14_days_before_they_end(
    world: World, pair: Pair
) -> None:
    Pair.objects.update(next_due=day("2026-12-01"))  # so that no visit is due soon

    # The assessment ends on 1 August.
    assert not is_listed(world, "soon", on="2026-07-01")
    assert is_listed(world, "soon", on="2026-07-02")
    assert list_task_due_days(world, "care.assess", now="2026-07-17 23:59") == []
    assert list_task_due_days(world, "care.assess", now="2026-07-18") == ["2026-08-01"]

    Helper.objects.update(trained_until=day("2026-06-01"))
    assert not is_listed(world, "soon", on="2026-05-01")
    assert is_listed(world, "soon", on="2026-05-02")
    assert list_task_due_days(world, "care.training", now="2026-05-17 23:59") == []
    assert list_task_due_days(world, "care.training", now="2026-05-18") == ["2026-06-01"]


def test_a_new_assessment_brings_the_next_visit_forward_but_never_puts_it_off(world: World, pair: Pair) -> None:
    for interval_days, due in ((30, "2026-03-09"), (3, "2026-03-05")):
        record_need(world.wang, world.worker, every=interval_days)
        assert get_next_due_day() == due


def test_a_helper_is_to_be_found_within_a_week_and_the_riskiest_household_is_first(world: World) -> None:
    record_need(world.wang, world.worker, risk=2)
    record_need(world.li, world.worker, risk=3)

    unpaired_people = [assessment.person for assessment in pairs.select_unpaired_assessments(world.worker)]
    assert unpaired_people == [world.li, world.wang]
    assert list_task_due_days(world, "care.alone", "2026-03-03") == ["2026-03-09"] * 2


def try_recording_absence(world: World, first: str, last: str) -> str:
    days = {"first_on": day(first), "last_on": day(last)}
    return refusal_of(absence.record_helper_absence, helper=Helper.objects.get(), by=world.worker, now=NOON, **days)


def test_a_helpers_new_first_day_keeps_the_last_day_that_a_worker_entered(
    world: World, pair: Pair, time_machine: TimeMachineFixture
) -> None:
    time_machine.move_to(NOON, tick=True)
    try_recording_absence(world, "2026-03-05", "2026-03-10")
    stale_page = Page(sign_in_by_card(pair.helper.person), "/help/away/")
    try_recording_absence(world, "2026-03-05", "2026-03-20")

    stale_page.submit(first_on="2026-03-06")

    assert Helper.objects.values_list("away_from", "away_until").get() == (day("2026-03-06"), day("2026-03-20"))


def test_an_absence_reaches_183_days_each_way(world: World, pair: Pair) -> None:
    assert "结束日期不能早于开始日期" in try_recording_absence(world, "2026-03-05", "2026-03-04")

    # The last day must lie between today, 2 March, and 183 days later, 1 September. One message covers both ends.
    assert "半年以内" in try_recording_absence(world, "2026-03-01", "2026-03-01")
    assert "半年以内" in try_recording_absence(world, "2026-03-02", "2026-09-02")
    # The earliest first day is 183 days ago, 31 August 2025.
    assert "开始日期过早" in try_recording_absence(world, "2025-08-30", "2026-03-02")

    assert try_recording_absence(world, "2026-03-02", "2026-03-02") == ""
    assert try_recording_absence(world, "2025-08-31", "2026-09-01") == ""


def test_an_absence_cancels_the_visits_of_its_days_and_ends_after_the_last(world: World, pair: Pair) -> None:
    for starts in ("2026-03-09 23:00", "2026-03-10 00:00", "2026-03-12 23:00", "2026-03-13 00:00"):
        plan_visit_at(world, pair, starts)
    try_recording_absence(world, "2026-03-10", "2026-03-12")
    states = Visit.objects.order_by("starts_at").values_list("state", flat=True)

    assert list(states) == ["planned", "cancelled", "cancelled", "planned"]

    for now, until in (("2026-03-12 23:59", day("2026-03-12")), ("2026-03-13 00:00", None)):
        absence.end_expired_absences(now=moment(now))
        assert Helper.objects.get().away_until == until


def test_visits_are_published_from_ten_households_on_with_both_days_counted(world: World, pair: Pair) -> None:
    def record_visit(visited_pair: Pair, ended: str) -> None:
        ended_at = moment(ended)
        times = {
            "planned_at": NOON,
            "starts_at": NOON + timedelta(hours=1),  # a constraint requires a visit to start after it was planned
            "ends_at": ended_at,
            "began_at": NOON,
            "ended_at": ended_at,
        }
        home = visited_pair.person.place
        Visit.objects.create(pair=visited_pair, place=home, state="confirmed", recorder="a", confirmer="b", **times)

    # Two of the first household's visits end in April.
    for ended in ("2026-03-31 23:59", "2026-04-01 00:00", "2026-04-02 09:00", "2026-05-01 00:00"):
        record_visit(pair, ended)

    # Nine more households have a visit each, one of them in the last minute of April.
    for number in range(9):
        neighbour = add_neighbour(world, f"邻居{number}")
        neighbours_pair = Pair.objects.create(helper=pair.helper, person=neighbour, walk=60, made_at=NOON)
        ended = "2026-04-30 23:59" if number == 0 else "2026-04-15 09:00"
        record_visit(neighbours_pair, ended)

    # A second pair of the first household makes no further household.
    former_pair = Pair.objects.create(helper=pair.helper, person=pair.person, walk=60, made_at=NOON, state="ended")
    record_visit(former_pair, "2026-04-03 09:00")

    visit_figure = figures.find_quotable_figure("visits")
    assert visit_figure.ask("BG/GH/", day("2026-04-01"), day("2026-04-29")) is None  # only nine households
    # 2 visits of the first pair + 9 of the neighbours + 1 of the former pair = 12
    assert visit_figure.ask("BG/GH/", day("2026-04-01"), day("2026-04-30")) == 12


def test_an_emergency_opens_a_door_for_24_hours(world: World) -> None:
    emergency_access = emergency.open_emergency_access(person=world.wang, reason="silent", by=world.stranger, now=NOON)
    assert emergency_access.until == moment("2026-03-03 12:00")


def test_records_of_care_expire_when_their_retention_period_ends(world: World, pair: Pair) -> None:
    emergency.open_emergency_access(person=world.wang, reason="silent", by=world.stranger, now=NOON)
    Pair.objects.update(state="ended", ended_at=NOON)
    Assessment.objects.update(ended_at=NOON)

    assert Run.objects.count() == 1  # the pairing proposal from which the fixture made `pair`

    # Each period starts on 2 March 2026 and is counted in days, with room for leap days.
    last_days = {
        "emergencies": "2027-03-03",  # 366 days, which is a day more than this year has
        "runs": "2028-03-02",  # 731 days: two years
        "pairs": "2056-03-02",  # 10,958 days: thirty years
        "assessments": "2056-03-02",
    }
    for name, last_day in last_days.items():
        category = retention.find_retention_category(f"care.{name}")
        expired_at_noon = retention.list_expired_rows(category, now=moment(f"{last_day} 12:00"))
        expired_a_minute_later = retention.list_expired_rows(category, now=moment(f"{last_day} 12:01"))

        assert len(expired_at_noon) == 0, name
        assert len(expired_a_minute_later) == 1, name
