"""Many at once, as it is done at a counter: answers that came back, a week's visits, a stack of slips."""

from __future__ import annotations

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
from mulin.apps.care.queries.proposals import build_pairing_run_context as told_of
from mulin.apps.timebank.models import Help
from mulin.core import event_bus
from mulin.core.dates import to_local_date
from mulin.core.events import HelpConfirmed, HelpGiven
from mulin.core.jobs.running import run_next_job
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.apps.care.town import helps, needs, paired, person
from tests.browsers import signed_in
from tests.world import NOON, World, build, later

pytestmark = pytest.mark.django_db
TODAY = to_local_date(NOON)
HOUR = timedelta(hours=1)


@pytest.fixture
def world() -> World:
    return build()


@pytest.fixture
def told() -> Iterator[list[HelpGiven]]:
    heard: list[HelpGiven] = []
    with event_bus._handlers.override({HelpConfirmed: (lambda event: heard.extend(event.given),)}):
        yield heard


def two(world: World) -> list[Pair]:
    """One helper with two households."""
    needs(world.wang, world.worker, risk=4)
    needs(person(world, "周阿婆"), world.worker)
    helps(world.li, world.worker, capacity=2, slots=["week-pm"])
    return paired(world)


def test_slips_that_came_back_begin_the_pairs_both_sides_signed(world: World) -> None:
    needs(world.wang, world.worker)
    needs(person(world, "周阿婆"), world.worker)
    helps(world.li, world.worker, capacity=2)
    one, other = pairing.adopt_pairing_run(
        run=pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON), by=world.worker, now=NOON
    )
    willing = {str(one.uuid): ["home", "helper"], str(other.uuid): ["home"]}
    with pytest.raises(Http404):
        pairing.record_pair_agreements(willing=willing, by=world.stranger, now=NOON)
    assert pairing.record_pair_agreements(willing=willing, by=world.worker, now=NOON) == 1
    one.refresh_from_db()
    other.refresh_from_db()
    assert (one.state, one.next_due) == ("active", TODAY + timedelta(days=7))
    assert (other.state, bool(other.home_yes_at), other.helper_yes_at) == ("proposed", True, None)
    assert pairing.record_pair_agreements(willing=willing, by=world.worker, now=later(hours=1)) == 0, "typed in twice"


def test_the_weeks_hours_suit_both_and_nobody_is_at_two_doors(world: World) -> None:
    rows = two(world)
    found = weekly_visits_queries.suggest_visit_times(rows, TODAY)
    assert len({one.starts_at for one in found}) == 2
    assert all(to_local_date(one.starts_at) <= TODAY + timedelta(days=7) for one in found)
    assert all(one.starts_at.astimezone(weekly_visits_queries.ZONE).hour >= 14 for one in found), (
        "she has time in the afternoon"
    )
    agreed = [AgreedVisit(one.pair, one.starts_at, one.service) for one in found]
    with pytest.raises(Refusal, match="已有服务安排"):
        weekly_visits.plan_weekly_visits(
            agreed=[agreed[0], AgreedVisit(rows[1], found[0].starts_at, "company")], by=world.worker, now=NOON
        )
    assert len(weekly_visits.plan_weekly_visits(agreed=agreed, by=world.worker, now=NOON)) == 2
    assert weekly_visits.plan_weekly_visits(agreed=agreed, by=world.worker, now=NOON) == [], "pressed twice"
    assert not weekly_visits_queries.select_pairs_needing_visit_planned(world.worker, TODAY).exists()


def test_a_signed_slip_counts_at_once_and_one_without_is_asked_about(world: World, told: list[HelpGiven]) -> None:
    rows = two(world)
    start = later(days=1)
    agreed = [AgreedVisit(row, start + number * HOUR, "company") for number, row in enumerate(rows)]
    one, other = weekly_visits.plan_weekly_visits(agreed=agreed, by=world.worker, now=NOON)
    then = start + timedelta(days=2)

    def slip(visit: Visit, began: int, ended: int, *, signed: bool = True) -> VisitSlip:
        return VisitSlip(
            visit, start + timedelta(minutes=began), start + timedelta(minutes=ended), "well", signed=signed
        )

    for wrong, why in (
        ([slip(one, 50, 10)], "早于到达时间"),
        ([slip(one, 0, 13 * 60)], "走访时间过长"),
        ([slip(one, 0, 3 * 24 * 60)], "不能晚于当前时间"),
        ([slip(one, 0, 60), slip(other, 30, 90)], "两次走访时间重叠"),
    ):
        with pytest.raises(Refusal, match=why):
            weekly_visits.record_paper_visit_reports(slips=wrong, by=world.worker, now=then)
    assert (
        weekly_visits.record_paper_visit_reports(
            slips=[slip(one, 0, 55), slip(other, 60, 100, signed=False)], by=world.worker, now=then
        )
        == 1
    )
    assert [(help_.served, help_.confirmer, help_.recorder) for help_ in told] == [
        (str(rows[0].person.uuid), str(rows[0].person.uuid), visits.get_actor_uuid(world.worker))
    ]
    other.refresh_from_db()
    with pytest.raises(Refusal):
        visits.confirm_or_deny_visit(visit=other, happened=True, by=world.worker, now=then)
    visits.confirm_or_deny_visit(visit=other, happened=True, by=world.callback, now=then)
    rows[0].refresh_from_db()
    assert rows[0].next_due == to_local_date(start) + timedelta(days=7)
    assert not weekly_visits.record_paper_visit_reports(slips=[slip(one, 0, 55)], by=world.worker, now=then), (
        "the same slip at another desk"
    )
    assert len(told) == 2
    assert not list(checks.run_integrity_checks())
    Visit.objects.filter(pk=one.pk).update(ended_at=start + timedelta(minutes=61))  # the other began a minute before
    assert [found.what for found in checks.run_integrity_checks()] == ["同一帮扶人的走访时间重叠"]


def test_a_slip_may_take_a_week_to_the_counter(world: World) -> None:
    (pair, _other) = two(world)
    (visit,) = weekly_visits.plan_weekly_visits(
        agreed=[AgreedVisit(pair, later(days=1), "company")], by=world.worker, now=NOON
    )
    assert visits.cancel_lapsed_visits(now=later(days=7)) == 0
    assert list(weekly_visits_queries.select_visits_awaiting_paper_reports(world.worker, later(days=7))) == [visit]
    assert visits.cancel_lapsed_visits(now=later(days=9)) == 1
    assert not weekly_visits_queries.select_visits_awaiting_paper_reports(world.worker, later(days=9)).exists()


def test_the_slip_of_a_visit_before_the_pair_ended_still_counts(world: World) -> None:
    one, other = two(world)
    hours = ((one, 24), (other, 27))
    before, after = weekly_visits.plan_weekly_visits(
        agreed=[AgreedVisit(pair, later(hours=hour), "company") for pair, hour in hours], by=world.worker, now=NOON
    )
    ended = later(hours=26)
    for pair in (one, other):
        pair_ending.end_pair(pair=pair, side="home", by=world.worker, now=ended)
    assert list(weekly_visits_queries.select_visits_awaiting_paper_reports(world.worker, later(days=3))) == [before]
    after.refresh_from_db()
    assert after.state == "cancelled"

    def slip(hour: float) -> VisitSlip:
        return VisitSlip(before, later(hours=hour), later(hours=hour + 0.5), "well", signed=True)

    with pytest.raises(Refusal, match="当时结对已结束"):
        weekly_visits.record_paper_visit_reports(slips=[slip(26.5)], by=world.worker, now=later(days=3))
    with pytest.raises(Refusal, match="目前未结对"):
        visits.begin_visit(visit=before, how="phone", by=world.worker, now=ended)
    assert weekly_visits.record_paper_visit_reports(slips=[slip(24)], by=world.worker, now=later(days=3)) == 1


def test_a_slip_that_comes_after_a_week_counts_unless_the_visit_was_called_off(world: World, time_machine) -> None:
    agreed = [AgreedVisit(pair, later(hours=hour), "company") for pair, hour in zip(two(world), (24, 27), strict=True)]
    lapsed, off = weekly_visits.plan_weekly_visits(agreed=agreed, by=world.worker, now=NOON)
    visits.cancel_visit(visit=off, by=world.worker, now=NOON)
    assert visits.cancel_lapsed_visits(now=later(days=9)) == 1
    time_machine.move_to(later(days=20))
    client = signed_in("gh-worker", "worker", world.gh)
    page = reverse("care:slips")
    assert str(lapsed.uuid) not in client.get(page).text
    assert [str(one.uuid) in client.get(f"{page}?late=1").text for one in (lapsed, off)] == [True, False]
    said = {"outcome": "well", "began": "12:05", "ended": "12:50", "signed": "on"}
    typed = {f"{name}-{one.uuid}": value for one in (lapsed, off) for name, value in said.items()}
    assert "已录入 1 张回条" in client.post(f"{page}?late=1", typed, follow=True).text
    assert list(Visit.objects.order_by("pk").values_list("state", "lapsed")) == [
        ("confirmed", False),
        ("cancelled", False),
    ]
    assert Help.objects.get().uuid == lapsed.uuid


def test_whose_assessment_has_run_out_keeps_her_helper_and_is_counted(world: World) -> None:
    needs(world.wang, world.worker)
    helps(world.li, world.worker, capacity=2)
    paired(world)
    needs(person(world, "周阿婆"), world.worker, expires_on=later(days=300).date())
    run = pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=later(days=200))
    shown = told_of(run, pairing.load_pairing_proposal(run))
    assert (len(shown["new"]), shown["stays"], shown["lapsed"]) == (1, 1, 1)


def test_a_helper_is_at_one_door_at_a_time(world: World) -> None:
    one, other = two(world)
    first, second = weekly_visits.plan_weekly_visits(
        agreed=[AgreedVisit(one, later(hours=1), "company"), AgreedVisit(other, later(hours=2), "company")],
        by=world.worker,
        now=NOON,
    )
    visits.begin_visit(visit=first, how="phone", by=world.worker, now=later(hours=1))
    with pytest.raises(Refusal, match="另一户"):
        visits.begin_visit(visit=second, how="phone", by=world.worker, now=later(hours=2))


def test_the_pages_do_it(world: World) -> None:
    needs(world.wang, world.worker)
    helps(world.li, world.worker)
    client = signed_in("gh-worker", "worker", world.gh)
    (pair,) = pairing.adopt_pairing_run(
        run=pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON), by=world.worker, now=NOON
    )
    name = str(pair.uuid)
    client.post(reverse("care:answers"), {"home": name, "helper": name})
    pair.refresh_from_db()
    assert pair.state == "active"
    text = client.get(reverse("care:week")).content.decode()
    value = text.partition('name="agreed" value="')[2].partition('"')[0]
    assert value.startswith(name)
    client.post(reverse("care:week"), {"agreed": [value, "nonsense", f"{name} never company"]})
    visit = pair.visits.get()
    Visit.objects.update(  # two days later
        planned_at=visit.planned_at - timedelta(days=9),
        starts_at=visit.starts_at - timedelta(days=8),
        ends_at=visit.ends_at - timedelta(days=8),
    )
    assert "未交回条" in client.get(reverse("care:slips")).content.decode()
    said = {f"outcome-{visit.uuid}": "well", f"began-{visit.uuid}": "14:05", f"ended-{visit.uuid}": "14:50"}
    wrong = client.post(reverse("care:slips"), {**said, f"ended-{visit.uuid}": "13:00", f"signed-{visit.uuid}": "on"})
    assert wrong.status_code == 422
    typed = wrong.content.decode()
    for kept in ("离开时间早于到达时间", 'value="14:05"', 'value="13:00"', 'value="well" selected', "checked"):
        assert kept in typed, "a stack of slips is not typed twice for one wrong time"
    visit.refresh_from_db()
    assert visit.state == "planned"
    client.post(reverse("care:slips"), {**said, f"signed-{visit.uuid}": "on"})
    visit.refresh_from_db()
    assert (visit.state, visit.how, visit.confirmer) == ("confirmed", "slip", str(world.wang.uuid))


def test_who_needs_her_more_has_her_and_the_other_waits_for_somebody(world: World) -> None:
    needs(world.wang, world.worker, risk=1)
    helps(world.li, world.worker)
    (before,) = paired(world)
    needs(person(world, "周阿婆"), world.worker, risk=4)
    (after,) = paired(world)
    before.refresh_from_db()
    assert (after.person.name, before.state, before.end) == ("周阿婆", "ended", "urgent")
    assert not list(checks.run_integrity_checks())


def test_a_whole_street_is_paired_in_the_background(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    needs(world.wang, world.worker)
    helps(world.li, world.worker)
    client = signed_in("gh-worker", "worker", world.gh)
    monkeypatch.setattr(pairing_job, "MAX_INLINE_HOUSEHOLDS", 0)
    waits = client.post(reverse("care:runs"), {"place": "GH"})
    assert not Run.objects.exists()
    assert client.get(waits.url).status_code == 200
    assert run_next_job(lambda: timezone.now() + timedelta(days=400)) is not None
    run = Run.objects.get()
    assert reverse("care:run", args=[run.uuid]) in client.get(waits.url).content.decode()
    assert pairing.load_pairing_proposal(run).cover == ((2, 1, 0, 0, 0),), "her assessment has lapsed by then"
