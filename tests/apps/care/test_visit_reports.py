"""A helper's own report: late, twice, taken back, and at a door whose resident or pair has changed.

李志强 helps 王桂芳 every seven days since noon on 2 March 2026.
"""

from __future__ import annotations

from datetime import date, datetime, timedelta
from typing import Any

import pytest
from django.http import Http404
from django.urls import reverse
from time_machine import TimeMachineFixture

from mulin.apps.care.actions import follow_up_outcomes, follow_ups, pair_ending, visits
from mulin.apps.care.actions.existing_pairs import ExistingPair, record_existing_pair
from mulin.apps.care.actions.past_visits import PastVisit, record_past_visit
from mulin.apps.care.actions.visit_reports import ReportInput, SentReport, report_visit, withdraw_visit_report
from mulin.apps.care.models import FollowUp, Pair, Visit, VisitReport
from mulin.apps.care.queries.my_care import derive_door_code
from mulin.apps.timebank.models import Help
from mulin.core.dates import to_local_time
from mulin.core.people.actions.absences import record_time_away
from mulin.core.people.actions.moves import record_departure
from mulin.core.people.models import ContactRecord
from mulin.core.refusals import Refusal
from tests.apps.care.town import (
    YES,
    add_neighbour,
    build_card_viewer,
    list_tasks_of_kind,
    plan_hour_visit,
    read_pending_news,
    sign_in_by_card,
)
from tests.browsers import signed_in
from tests.browsing import Page
from tests.new_street import list_verify_findings
from tests.world import World, later

pytestmark = pytest.mark.django_db

NOW = later(days=3)  # noon on 5 March


@pytest.fixture(autouse=True)
def _clock(time_machine: TimeMachineFixture) -> None:
    time_machine.move_to(NOW)


def send(pair: Pair, outcome: str, now: datetime = NOW, **said: Any) -> SentReport:
    helper = build_card_viewer(pair.helper.person)
    return report_visit(pair=pair, said=ReportInput(outcome=outcome, **said), by=helper, now=now)


def take_back(pair: Pair, outcome: str, now: datetime = NOW) -> None:
    report = VisitReport.objects.filter(outcome=outcome).earliest("pk")
    withdraw_visit_report(report=report, by=build_card_viewer(pair.helper.person), now=now)


def scan(pair: Pair, now: datetime = NOW) -> Visit:
    return visits.record_door_code_scan(pair=pair, by=build_card_viewer(pair.helper.person), now=now)


def confirm(world: World, visit: Visit) -> None:
    visits.confirm_or_deny_visit(visit=visit, happened=True, by=build_card_viewer(world.wang), now=NOW)


def list_open_kinds() -> list[str]:
    return list(FollowUp.objects.filter(done_at=None).order_by("pk").values_list("kind", flat=True))


def settle(world: World, result: str, now: datetime = NOW) -> None:
    follow_ups.record_follow_up_result(row=FollowUp.objects.get(done_at=None), result=result, by=world.worker, now=now)


def format_times(visit: Visit) -> str:
    assert visit.began_at
    assert visit.ended_at
    return f"{to_local_time(visit.began_at):%d %H:%M}-{to_local_time(visit.ended_at):%H:%M}"


def add_second_pair(world: World) -> Pair:
    existing = ExistingPair(helper=world.li, person=add_neighbour(world, "孙阿婆"), consent_wording=YES)
    record_existing_pair(pair=existing, by=world.worker, now=later(hours=1))
    return Pair.objects.get(person__name="孙阿婆")


@pytest.mark.parametrize(
    ("outcome", "words", "state", "kinds", "due_on"),
    [
        ("well", "", "ended", [], date(2026, 3, 12)),
        ("thing", "灯坏了", "ended", ["found"], date(2026, 3, 12)),
        ("thing", "她倒在地上叫不醒", "ended", ["danger"], date(2026, 3, 12)),
        ("nobody", "", "cancelled", ["nobody"], date(2026, 3, 6)),
        ("danger", "", "ended", ["danger"], date(2026, 3, 12)),
    ],
)
def test_each_answer_has_its_consequence(
    world: World, pair: Pair, *, outcome: str, words: str, state: str, kinds: list[str], due_on: date
) -> None:
    visit = send(pair, outcome, words=words).visit

    pair.refresh_from_db()
    assert (visit.state, list_open_kinds(), pair.next_due) == (state, kinds, due_on)
    assert "将于" not in read_pending_news(world.wang)


def test_hours_need_a_length_and_somebody_elses_word(world: World, pair: Pair) -> None:
    visit = send(pair, "well").visit
    confirm(world, visit)
    assert not Help.objects.exists()

    # The length comes afterwards, so her yes was not a yes to it.
    assert send(pair, "well", minutes=30) == (visit, False)
    assert (Visit.objects.get().state, Help.objects.count()) == ("ended", 0)
    with pytest.raises(Http404):
        visits.confirm_or_deny_visit(visit=visit, happened=True, by=build_card_viewer(world.li), now=NOW)

    confirm(world, visit)
    assert Help.objects.values_list("state", "began", "ended").get() == ("confirmed", NOW - timedelta(minutes=30), NOW)


@pytest.mark.parametrize(
    ("on", "times"),
    [(None, ["05 11:00-12:00", "05 10:30-11:00"]), (date(2026, 3, 4), ["04 00:00-01:00", "04 01:00-01:30"])],
)
def test_visits_typed_together_do_not_overlap(world: World, pair: Pair, on: date | None, times: list[str]) -> None:
    sent = [send(pair, "well", minutes=60, on=on), send(add_second_pair(world), "well", minutes=30, on=on)]

    assert [format_times(report.visit) for report in sent] == times


def test_a_visit_without_a_length_overlaps_no_other(world: World, pair: Pair) -> None:
    on = date(2026, 3, 4)
    for report in (send(pair, "well", minutes=60, on=on), send(add_second_pair(world), "well", on=on)):
        visits.confirm_or_deny_visit(visit=report.visit, happened=True, by=world.worker, now=NOW)

    assert list_verify_findings() == []


def test_a_report_uses_up_the_days_booking_and_taking_it_back_restores_that(world: World, pair: Pair) -> None:
    booking = plan_hour_visit(pair, world.worker, days=3)
    morning = NOW - timedelta(hours=3)
    assert "上门看望您" in read_pending_news(world.wang)

    assert send(pair, "well", now=morning).visit == booking
    assert "将于" not in read_pending_news(world.wang)

    take_back(pair, "well", now=morning)
    assert Visit.objects.values_list("state", "starts_at", "began_at").get() == ("planned", NOW, None)
    assert "将于" in read_pending_news(world.wang)
    assert not ContactRecord.objects.exists()


def test_a_shut_door_hours_before_the_booking_leaves_it(world: World, pair: Pair) -> None:
    plan_hour_visit(pair, world.worker, days=3)

    send(pair, "nobody", now=NOW - timedelta(hours=3))

    assert sorted(Visit.objects.values_list("state", flat=True)) == ["cancelled", "planned"]


def test_who_cancels_at_the_agreed_time_is_shown_the_way_to_the_alarm(world: World, pair: Pair) -> None:
    plan_hour_visit(pair, world.worker, days=3)

    page = Page(sign_in_by_card(world.li), "/help/").press("取消预约")
    assert "如果是去了没人开门" in page.text

    page.follow_main_button().submit(outcome="nobody")
    assert list_open_kinds() == ["nobody"]


def test_a_check_in_needs_no_booking_and_the_report_signs_her_out(pair: Pair) -> None:
    visit = scan(pair)
    assert scan(pair) == visit

    assert format_times(send(pair, "well", now=NOW + timedelta(minutes=40)).visit) == "05 12:00-12:40"

    visits.cancel_lapsed_visits(now=NOW + timedelta(hours=5))
    assert (Visit.objects.get().state, list_open_kinds()) == ("ended", [])


@pytest.mark.parametrize(("hours", "minutes", "times"), [(3, 0, "05 12:00-12:00"), (20, 60, "05 12:00-13:00")])
def test_silence_after_a_check_in_is_an_alarm_until_she_reports(
    pair: Pair, hours: int, minutes: int, times: str
) -> None:
    scan(pair)
    now = NOW + timedelta(hours=hours)
    visits.cancel_lapsed_visits(now=now)
    assert list_open_kinds() == ["open"]

    send(pair, "well", now=now, on=date(2026, 3, 5), minutes=minutes)

    visit = Visit.objects.get()
    assert (visit.state, format_times(visit), list_open_kinds()) == ("ended", times, [])


@pytest.mark.parametrize(("outcome", "kinds"), [("well", []), ("nobody", ["nobody"]), ("danger", ["danger"])])
def test_the_same_report_twice_counts_once(pair: Pair, outcome: str, kinds: list[str]) -> None:
    visit = send(pair, outcome, minutes=30).visit

    assert send(pair, outcome, minutes=30, now=NOW + timedelta(minutes=5)) == (visit, True)
    assert (Visit.objects.count(), VisitReport.objects.count(), list_open_kinds()) == (1, 1, kinds)


@pytest.mark.parametrize("outcome", ["nobody", "danger"])
def test_an_alarm_that_was_settled_can_be_raised_again_that_day(world: World, pair: Pair, outcome: str) -> None:
    send(pair, outcome)
    settle(world, "went", now=NOW + timedelta(hours=1))

    send(pair, outcome, now=NOW + timedelta(hours=6))

    assert list_open_kinds() == [outcome]


def test_what_she_adds_belongs_to_the_same_visit_and_reaches_the_worker(world: World, pair: Pair) -> None:
    visit = send(pair, "well", minutes=30).visit
    send(pair, "thing", words="灯坏了")
    settle(world, "arranged")

    assert send(pair, "thing", words="还想办敬老卡").visit == visit
    assert (Visit.objects.get().outcome, Visit.objects.get().to_ask, list_open_kinds()) == ("thing", True, ["found"])


def test_a_visit_that_a_worker_has_entered_earns_no_hours_twice(world: World, pair: Pair) -> None:
    entered = PastVisit(person=world.wang, helper=world.li, began_at=NOW - timedelta(hours=4), minutes=60)
    record_past_visit(visit=entered, by=world.worker, now=NOW)

    assert send(pair, "well", minutes=60).is_repeat
    send(pair, "thing", minutes=60, words="灯坏了")

    assert [visit.minutes for visit in Visit.objects.order_by("pk")] == [60, 0]
    assert list_open_kinds() == ["found"]


def test_a_workers_sheet_does_not_count_her_own_report_again(world: World, pair: Pair) -> None:
    send(pair, "well", minutes=60)
    entered = PastVisit(person=world.wang, helper=world.li, began_at=NOW - timedelta(hours=4), minutes=60)

    with pytest.raises(Refusal, match="当天已登记过"):
        record_past_visit(visit=entered, by=world.worker, now=NOW)


def test_two_visits_of_a_day_both_count_if_their_lengths_fit(pair: Pair) -> None:
    sent = [send(pair, "well", minutes=30, now=NOW + timedelta(hours=hours)) for hours in (0, 5)]

    assert [format_times(report.visit) for report in sent] == ["05 11:30-12:00", "05 16:30-17:00"]


@pytest.mark.parametrize(("seen_on", "kinds"), [(3, ["nobody"]), (4, ["nobody"]), (5, [])])
def test_a_shut_door_typed_late_alarms_unless_she_was_seen_on_a_later_day(
    pair: Pair, seen_on: int, kinds: list[str]
) -> None:
    send(pair, "well", on=date(2026, 3, seen_on))

    send(pair, "nobody", on=date(2026, 3, 4))
    assert list_open_kinds() == kinds

    take_back(pair, "well")
    assert list_open_kinds() == ["nobody"]


def test_two_shut_doors_are_one_search_that_lasts_while_either_stands(pair: Pair) -> None:
    send(pair, "nobody", on=date(2026, 3, 4))
    send(pair, "nobody")
    assert list_open_kinds() == ["nobody"]

    take_back(pair, "nobody")

    assert list_open_kinds() == ["nobody"]


@pytest.mark.parametrize(
    ("outcome", "kinds"), [("nobody", ["withdrawn"]), ("danger", ["withdrawn"]), ("thing", []), ("well", [])]
)
def test_taking_back_ends_the_task_and_the_worker_hears_of_an_alarm(pair: Pair, outcome: str, kinds: list[str]) -> None:
    send(pair, outcome, words="点错了")

    take_back(pair, outcome)
    take_back(pair, outcome)

    pair.refresh_from_db()
    assert (Visit.objects.get().state, list_open_kinds(), pair.next_due) == ("cancelled", kinds, date(2026, 3, 9))


def test_an_alarm_that_is_sent_again_replaces_the_news_of_its_withdrawal(pair: Pair) -> None:
    send(pair, "danger")
    take_back(pair, "danger")

    send(pair, "nobody")

    assert list_open_kinds() == ["nobody"]


def test_a_search_in_which_a_worker_has_failed_too_outlasts_the_report(world: World, pair: Pair) -> None:
    send(pair, "nobody")
    follow_up_outcomes.report_resident_missing(row=FollowUp.objects.get(), escalate=False, by=world.worker, now=NOW)

    take_back(pair, "nobody")

    assert list_open_kinds() == ["nobody"]


def test_a_confirmed_visit_stands_but_its_alarm_can_be_taken_back(world: World, pair: Pair) -> None:
    confirm(world, send(pair, "well", minutes=30).visit)
    send(pair, "danger")

    take_back(pair, "danger")
    with pytest.raises(Refusal, match="已经核实"):
        take_back(pair, "well")

    assert Visit.objects.values_list("state", "outcome").get() == ("confirmed", "well")


@pytest.mark.parametrize(("words", "kinds"), [("", []), ("门口的报纸没人拿", ["found"]), ("屋里有煤气味", ["danger"])])
def test_nobody_searches_for_a_neighbour_who_is_known_to_be_away(
    world: World, pair: Pair, words: str, kinds: list[str]
) -> None:
    record_time_away(person=world.wang, ends_on=date(2026, 3, 20), by=world.worker, now=later(days=1))

    send(pair, "nobody", words=words)

    assert list_open_kinds() == kinds


def test_meeting_a_neighbour_whose_visits_are_paused_asks_the_worker_to_resume(world: World, pair: Pair) -> None:
    follow_up_outcomes.pause_visits(person=world.wang, until=date(2026, 3, 20), by=world.worker, now=later(days=1))
    send(pair, "well", on=date(2026, 3, 2))
    assert list_tasks_of_kind(world.worker, "care.paused", NOW) == []

    send(pair, "well")

    assert [task.due for task in list_tasks_of_kind(world.worker, "care.paused", NOW)] == [date(2026, 3, 5)]


@pytest.mark.parametrize("died", [True, False])
def test_at_the_door_of_one_who_has_left_the_worker_is_asked_to_tell_the_helper(
    world: World, pair: Pair, *, died: bool
) -> None:
    record_departure(person=world.wang, on=date(2026, 3, 3), died=died, by=world.worker, now=later(days=2))
    settle(world, "spoke")

    send(pair, "nobody")
    assert list_open_kinds() == ["ended"]

    with pytest.raises(Refusal, match="已不住在这里"):
        send(pair, "well")
    assert send(pair, "well", on=date(2026, 3, 2), minutes=30).visit.minutes == 30


def test_a_former_helper_can_report_for_a_week_and_sees_no_name(
    world: World, pair: Pair, time_machine: TimeMachineFixture
) -> None:
    pair_ending.end_pair(pair=pair, side="home", by=world.worker, now=later(days=2))
    phone = sign_in_by_card(world.li)

    page = Page(phone, "/help/").follow("补记走访").submit(outcome="danger")
    assert "王**家" in page.text
    assert "王桂芳" not in page.response.text
    assert list_open_kinds() == ["ended", "danger"]

    time_machine.move_to(later(days=9, hours=1))
    assert phone.get(reverse("care:report", args=[pair.uuid])).status_code == 404


def test_a_refused_form_keeps_the_words(world: World, pair: Pair) -> None:
    form = Page(sign_in_by_card(world.li), reverse("care:report", args=[pair.uuid]))

    assert "请写下或录下要社区办的事" in form.send(outcome="thing").text
    refused = form.send(outcome="thing", words="灯坏了", on="2026-02-01")
    assert (refused.status, refused.main.xpath("string(.//textarea)").strip()) == (422, "灯坏了")
    assert not Visit.objects.exists()


def test_the_door_cards_address_takes_the_forms_of_earlier_versions(world: World, pair: Pair) -> None:
    phone = sign_in_by_card(world.li)
    url = reverse("care:here", args=[derive_door_code(world.wang)])

    phone.post(url)
    phone.post(url, {"outcome": "worse"})

    assert Visit.objects.values_list("how", "state", "outcome").get() == ("code", "ended", "worse")


def test_a_helper_is_sent_to_her_own_form_and_not_to_a_staff_page(
    world: World, pair: Pair, time_machine: TimeMachineFixture
) -> None:
    time_machine.move_to(later(days=10))
    page = Page(sign_in_by_card(world.li), "/help/")
    assert "原定3月9日前走访，请尽快去看看" in page.text

    refusal = page.follow("预约走访").send(starts_at="2026-03-11T10:00")
    assert "已经去过的不用预约" in refusal.text
    assert "录入帮扶记录表" not in refusal.text


def test_pairs_that_nobody_visits_are_one_task_until_each_is_visited_or_booked(world: World, pair: Pair) -> None:
    second_pair = add_second_pair(world)  # due on 1 April, and the first on 9 March

    def list_texts(days: int) -> list[str]:
        return [task.text for task in list_tasks_of_kind(world.worker, "care.unvisited", later(days=days))]

    assert [list_texts(14), list_texts(15), list_texts(320)] == [[], ["1 对逾期一周以上"], ["2 对逾期一周以上"]]

    send(pair, "well", now=later(days=320))
    booking = {"starts_at": later(days=321), "minutes": 60, "service": "company"}
    visits.plan_visit(pair=second_pair, **booking, by=world.worker, now=later(days=320))
    assert [list_texts(320), list_texts(322)] == [[], ["1 对逾期一周以上"]]


def test_the_workers_pages_show_the_words_and_the_residents_do_not(world: World, pair: Pair) -> None:
    send(pair, "thing", words="记性差了很多")
    desk = signed_in("gh-worker", "worker", world.gh)

    for url in (
        reverse("care:pair", args=[pair.uuid]),
        reverse("care:follow_up", args=[FollowUp.objects.get().uuid]),
    ):
        assert "记性差了很多" in Page(desk, url).text
    assert "记性差了很多" not in Page(sign_in_by_card(world.wang), "/help/").text
