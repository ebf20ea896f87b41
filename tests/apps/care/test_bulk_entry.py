"""Bulk entry at the counter: returned answers, a week's visits and a stack of slips (paper reports of visits).

`NOON` is 12:00 on 2 March 2026, and `later` counts from it. Unless told otherwise, `record_need` assesses a household
at risk 2, for a visit every 7 days, valid until 1 August 2026, and `enlist_as_helper` offers room for one household.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import timedelta

import pytest
from django.http import Http404
from django.urls import reverse
from django.utils import timezone

from mulin.apps.care.actions import pair_ending, pairing, pairing_job, visits, weekly_visits
from mulin.apps.care.actions.weekly_visits import AgreedVisit, VisitSlip
from mulin.apps.care.models import Pair, Run, Visit
from mulin.apps.care.queries import weekly_visits as weekly_visits_queries
from mulin.apps.care.queries.proposals import build_pairing_run_context
from mulin.apps.timebank.models import Help
from mulin.core import event_bus
from mulin.core.dates import to_local_date
from mulin.core.events import HelpConfirmed, HelpGiven
from mulin.core.jobs.running import run_next_job
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.apps.care.town import add_neighbour, enlist_as_helper, pair_everybody, record_need
from tests.browsers import signed_in
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
TODAY = to_local_date(NOON)
HOUR = timedelta(hours=1)


@pytest.fixture
def world() -> World:
    return build_world()


@pytest.fixture
def confirmed_help() -> Iterator[list[HelpGiven]]:
    given_help: list[HelpGiven] = []
    with event_bus._handlers.override({HelpConfirmed: (lambda event: given_help.extend(event.given),)}):
        yield given_help


def create_two_pairs(world: World) -> list[Pair]:
    """Pair one helper with two households."""
    record_need(world.wang, world.worker, risk=4)
    record_need(add_neighbour(world, "周阿婆"), world.worker)
    enlist_as_helper(world.li, world.worker, capacity=2, slots=["week-pm"])
    return pair_everybody(world)


def test_slips_that_came_back_begin_the_pairs_both_sides_signed(world: World) -> None:
    record_need(world.wang, world.worker)
    record_need(add_neighbour(world, "周阿婆"), world.worker)
    enlist_as_helper(world.li, world.worker, capacity=2)
    run = pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON)
    first_pair, second_pair = pairing.adopt_pairing_run(run=run, by=world.worker, now=NOON)
    willing = {str(first_pair.uuid): ["home", "helper"], str(second_pair.uuid): ["home"]}

    with pytest.raises(Http404):
        pairing.record_pair_agreements(willing=willing, by=world.stranger, now=NOON)
    begun_count = pairing.record_pair_agreements(willing=willing, by=world.worker, now=NOON)

    assert begun_count == 1
    first_pair.refresh_from_db()
    second_pair.refresh_from_db()
    assert (first_pair.state, first_pair.next_due) == ("active", TODAY + timedelta(days=7))
    assert second_pair.state == "proposed"
    assert second_pair.home_yes_at
    assert second_pair.helper_yes_at is None

    begun_again_count = pairing.record_pair_agreements(willing=willing, by=world.worker, now=later(hours=1))
    assert begun_again_count == 0, "typed in twice"


def test_suggested_visit_times_suit_the_helper_and_do_not_overlap(world: World) -> None:
    pairs = create_two_pairs(world)
    suggestions = weekly_visits_queries.suggest_visit_times(pairs, TODAY)

    assert len({suggestion.starts_at for suggestion in suggestions}) == 2
    for suggestion in suggestions:
        assert to_local_date(suggestion.starts_at) <= TODAY + timedelta(days=7)
        local_start = suggestion.starts_at.astimezone(weekly_visits_queries.ZONE)
        assert local_start.hour >= 14, "the helper has time in the afternoon"

    agreed_visits = [
        AgreedVisit(suggestion.pair, suggestion.starts_at, suggestion.service) for suggestion in suggestions
    ]
    clashing_visit = AgreedVisit(pairs[1], suggestions[0].starts_at, "company")
    with pytest.raises(Refusal, match="已有服务安排"):
        weekly_visits.plan_weekly_visits(agreed=[agreed_visits[0], clashing_visit], by=world.worker, now=NOON)

    planned_visits = weekly_visits.plan_weekly_visits(agreed=agreed_visits, by=world.worker, now=NOON)
    planned_again = weekly_visits.plan_weekly_visits(agreed=agreed_visits, by=world.worker, now=NOON)

    assert len(planned_visits) == 2
    assert planned_again == [], "pressed twice"
    assert not weekly_visits_queries.select_pairs_needing_visit_planned(world.worker, TODAY).exists()


def test_signed_slip_counts_at_once_and_unsigned_slip_needs_confirmation(
    world: World, confirmed_help: list[HelpGiven]
) -> None:
    pairs = create_two_pairs(world)
    start = later(days=1)
    agreed_visits = [AgreedVisit(pair, start + number * HOUR, "company") for number, pair in enumerate(pairs)]
    first_visit, second_visit = weekly_visits.plan_weekly_visits(agreed=agreed_visits, by=world.worker, now=NOON)
    entered_at = start + timedelta(days=2)

    def slip(visit: Visit, began: int, ended: int, *, signed: bool = True) -> VisitSlip:
        """Fill in a slip; `began` and `ended` are minutes after `start`."""
        return VisitSlip(
            visit, start + timedelta(minutes=began), start + timedelta(minutes=ended), "well", signed=signed
        )

    # Impossible times are refused.
    for wrong_slips, message in (
        ([slip(first_visit, 50, 10)], "早于到达时间"),
        ([slip(first_visit, 0, 13 * 60)], "走访时间过长"),
        ([slip(first_visit, 0, 3 * 24 * 60)], "不能晚于当前时间"),
        ([slip(first_visit, 0, 60), slip(second_visit, 30, 90)], "两次走访时间重叠"),
    ):
        with pytest.raises(Refusal, match=message):
            weekly_visits.record_paper_visit_reports(slips=wrong_slips, by=world.worker, now=entered_at)

    # Only the signed slip confirms its visit; the visited resident is the confirmer.
    slips = [slip(first_visit, 0, 55), slip(second_visit, 60, 100, signed=False)]
    confirmed_count = weekly_visits.record_paper_visit_reports(slips=slips, by=world.worker, now=entered_at)

    assert confirmed_count == 1
    (help_given,) = confirmed_help
    assert help_given.served == str(pairs[0].person.uuid)
    assert help_given.confirmer == str(pairs[0].person.uuid)
    assert help_given.recorder == visits.get_actor_uuid(world.worker)

    # The unsigned one is confirmed by somebody other than the worker who typed it in.
    second_visit.refresh_from_db()
    with pytest.raises(Refusal):
        visits.confirm_or_deny_visit(visit=second_visit, happened=True, by=world.worker, now=entered_at)
    visits.confirm_or_deny_visit(visit=second_visit, happened=True, by=world.callback, now=entered_at)
    pairs[0].refresh_from_db()
    assert pairs[0].next_due == to_local_date(start) + timedelta(days=7)

    repeated_slip = slip(first_visit, 0, 55)
    repeated_count = weekly_visits.record_paper_visit_reports(slips=[repeated_slip], by=world.worker, now=entered_at)

    assert not repeated_count, "the same slip at another desk"
    assert len(confirmed_help) == 2
    assert not list(checks.run_integrity_checks())

    # The integrity check finds an overlap of one minute: the second visit began at minute 60.
    Visit.objects.filter(pk=first_visit.pk).update(ended_at=start + timedelta(minutes=61))
    assert [finding.what for finding in checks.run_integrity_checks()] == ["同一帮扶人的走访时间重叠"]


def test_a_slip_may_take_a_week_to_the_counter(world: World) -> None:
    (pair, _other) = create_two_pairs(world)
    (visit,) = weekly_visits.plan_weekly_visits(
        agreed=[AgreedVisit(pair, later(days=1), "company")], by=world.worker, now=NOON
    )

    cancelled_on_day_7 = visits.cancel_lapsed_visits(now=later(days=7))
    assert cancelled_on_day_7 == 0
    assert list(weekly_visits_queries.select_visits_awaiting_paper_reports(world.worker, later(days=7))) == [visit]

    cancelled_on_day_9 = visits.cancel_lapsed_visits(now=later(days=9))
    assert cancelled_on_day_9 == 1
    assert not weekly_visits_queries.select_visits_awaiting_paper_reports(world.worker, later(days=9)).exists()


def test_the_slip_of_a_visit_before_the_pair_ended_still_counts(world: World) -> None:
    first_pair, second_pair = create_two_pairs(world)
    agreed_visits = [
        AgreedVisit(first_pair, later(hours=24), "company"),
        AgreedVisit(second_pair, later(hours=27), "company"),
    ]
    earlier_visit, later_visit = weekly_visits.plan_weekly_visits(agreed=agreed_visits, by=world.worker, now=NOON)
    ended_at = later(hours=26)
    for pair in (first_pair, second_pair):
        pair_ending.end_pair(pair=pair, side="home", by=world.worker, now=ended_at)

    awaited_visits = weekly_visits_queries.select_visits_awaiting_paper_reports(world.worker, later(days=3))
    assert list(awaited_visits) == [earlier_visit]
    later_visit.refresh_from_db()
    assert later_visit.state == "cancelled"

    def slip(hour: float) -> VisitSlip:
        return VisitSlip(earlier_visit, later(hours=hour), later(hours=hour + 0.5), "well", signed=True)

    with pytest.raises(Refusal, match="当时结对已结束"):
        weekly_visits.record_paper_visit_reports(slips=[slip(26.5)], by=world.worker, now=later(days=3))
    with pytest.raises(Refusal, match="目前未结对"):
        visits.begin_visit(visit=earlier_visit, how="phone", by=world.worker, now=ended_at)

    confirmed_count = weekly_visits.record_paper_visit_reports(slips=[slip(24)], by=world.worker, now=later(days=3))
    assert confirmed_count == 1


def test_a_slip_that_comes_after_a_week_counts_unless_the_visit_was_called_off(world: World, time_machine) -> None:
    first_pair, second_pair = create_two_pairs(world)
    agreed_visits = [
        AgreedVisit(first_pair, later(hours=24), "company"),
        AgreedVisit(second_pair, later(hours=27), "company"),
    ]
    lapsed_visit, cancelled_visit = weekly_visits.plan_weekly_visits(agreed=agreed_visits, by=world.worker, now=NOON)
    visits.cancel_visit(visit=cancelled_visit, by=world.worker, now=NOON)

    lapsed_count = visits.cancel_lapsed_visits(now=later(days=9))
    assert lapsed_count == 1

    time_machine.move_to(later(days=20))
    client = signed_in("gh-worker", "worker", world.gh)
    url = reverse("care:slips")
    assert str(lapsed_visit.uuid) not in client.get(url).text
    late_slips_page = client.get(f"{url}?late=1").text
    assert str(lapsed_visit.uuid) in late_slips_page
    assert str(cancelled_visit.uuid) not in late_slips_page

    slip_values = {"outcome": "well", "began": "12:05", "ended": "12:50", "signed": "on"}
    form_data = {
        f"{name}-{visit.uuid}": value
        for visit in (lapsed_visit, cancelled_visit)
        for name, value in slip_values.items()
    }
    response = client.post(f"{url}?late=1", form_data, follow=True)

    assert "已录入 1 张回条" in response.text
    # `lapsed` marks a visit that was cancelled only because its slip had not come, and the late slip clears the mark.
    lapsed_visit.refresh_from_db()
    cancelled_visit.refresh_from_db()
    assert Visit.objects.count() == 2
    assert (lapsed_visit.state, lapsed_visit.lapsed) == ("confirmed", False)
    assert (cancelled_visit.state, cancelled_visit.lapsed) == ("cancelled", False)
    # The time bank records each confirmed visit as a `Help` with the visit's uuid.
    assert Help.objects.get().uuid == lapsed_visit.uuid


def test_household_with_lapsed_assessment_keeps_its_helper_and_is_counted(world: World) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker, capacity=2)
    pair_everybody(world)
    record_need(add_neighbour(world, "周阿婆"), world.worker, expires_on=later(days=300).date())

    # Day 200 is 18 September: the assessment of `world.wang` has lapsed, and that of 周阿婆 is still valid.
    run = pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=later(days=200))
    summary = build_pairing_run_context(run, pairing.load_pairing_proposal(run))

    assert len(summary["new"]) == 1  # 周阿婆 gets the helper
    assert summary["stays"] == 1  # `world.wang` keeps the helper
    assert summary["lapsed"] == 1  # `world.wang` again


def test_a_helper_is_at_one_door_at_a_time(world: World) -> None:
    first_pair, second_pair = create_two_pairs(world)
    first_visit, second_visit = weekly_visits.plan_weekly_visits(
        agreed=[
            AgreedVisit(first_pair, later(hours=1), "company"),
            AgreedVisit(second_pair, later(hours=2), "company"),
        ],
        by=world.worker,
        now=NOON,
    )
    visits.begin_visit(visit=first_visit, how="phone", by=world.worker, now=later(hours=1))

    with pytest.raises(Refusal, match="另一户"):
        visits.begin_visit(visit=second_visit, how="phone", by=world.worker, now=later(hours=2))


def test_answers_visits_and_slips_are_entered_through_the_pages(world: World) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    client = signed_in("gh-worker", "worker", world.gh)
    run = pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON)
    (pair,) = pairing.adopt_pairing_run(run=run, by=world.worker, now=NOON)
    pair_uuid = str(pair.uuid)

    # Both sides agree.
    client.post(reverse("care:answers"), {"home": pair_uuid, "helper": pair_uuid})
    pair.refresh_from_db()

    assert pair.state == "active"

    # The suggested visit is planned; malformed values are ignored.
    week_page = client.get(reverse("care:week")).content.decode()
    suggested_visit = re.search(r'name="agreed" value="([^"]*)"', week_page).group(1)
    assert suggested_visit.startswith(pair_uuid)

    client.post(reverse("care:week"), {"agreed": [suggested_visit, "nonsense", f"{pair_uuid} never company"]})
    visit = pair.visits.get()

    # Suggested visits lie one to seven days ahead. Eight days earlier the visit is past, so its slip is awaited.
    shift = timedelta(days=8)
    Visit.objects.update(
        planned_at=visit.planned_at - shift, starts_at=visit.starts_at - shift, ends_at=visit.ends_at - shift
    )
    assert "未交回条" in client.get(reverse("care:slips")).content.decode()

    # A slip may give any time on the visit's day, but one that ends before it began is refused.
    slip_data = {f"outcome-{visit.uuid}": "well", f"began-{visit.uuid}": "14:05", f"ended-{visit.uuid}": "14:50"}
    refused_response = client.post(
        reverse("care:slips"), {**slip_data, f"ended-{visit.uuid}": "13:00", f"signed-{visit.uuid}": "on"}
    )
    assert refused_response.status_code == 422

    refused_page = refused_response.content.decode()
    for kept_text in ("离开时间早于到达时间", 'value="14:05"', 'value="13:00"', 'value="well" selected', "checked"):
        assert kept_text in refused_page, "a stack of slips is not typed twice for one wrong time"

    visit.refresh_from_db()
    assert visit.state == "planned"

    # The corrected slip confirms the visit.
    client.post(reverse("care:slips"), {**slip_data, f"signed-{visit.uuid}": "on"})
    visit.refresh_from_db()
    assert (visit.state, visit.how, visit.confirmer) == ("confirmed", "slip", str(world.wang.uuid))


def test_helper_moves_to_the_riskier_household_and_the_old_pair_ends(world: World) -> None:
    record_need(world.wang, world.worker, risk=1)
    enlist_as_helper(world.li, world.worker)
    (old_pair,) = pair_everybody(world)

    record_need(add_neighbour(world, "周阿婆"), world.worker, risk=4)
    (new_pair,) = pair_everybody(world)
    old_pair.refresh_from_db()

    assert new_pair.person.name == "周阿婆"
    assert (old_pair.state, old_pair.end) == ("ended", "urgent")
    assert not list(checks.run_integrity_checks())


def test_a_whole_street_is_paired_in_the_background(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    client = signed_in("gh-worker", "worker", world.gh)
    monkeypatch.setattr(pairing_job, "MAX_INLINE_HOUSEHOLDS", 0)

    response = client.post(reverse("care:runs"), {"place": "GH"})

    assert not Run.objects.exists()
    assert client.get(response.url).status_code == 200

    # The job runs long after the assessment has lapsed, so it finds the household and gives it no helper.
    job = run_next_job(lambda: timezone.now() + timedelta(days=400))
    assert job is not None

    run = Run.objects.get()
    assert reverse("care:run", args=[run.uuid]) in client.get(response.url).content.decode()
    # `cover` has a row for each risk: how many households there are, and how many of them have a helper in the
    # proposal, at present, and if each simply got the nearest free helper.
    ((risk, households, helped_in_proposal, helped_now, helped_by_nearest),) = pairing.load_pairing_proposal(run).cover
    assert (risk, households) == (2, 1)
    assert (helped_in_proposal, helped_now, helped_by_nearest) == (0, 0, 0)
