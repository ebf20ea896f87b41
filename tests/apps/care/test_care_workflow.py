"""Somebody needs help, a helper is found, both say yes, a visit is planned, happens, and a third person confirms it."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta

import pytest
from django.http import Http404

from mulin.apps.care.actions import pairing, visits
from mulin.apps.care.actions.assessments import AssessmentInput, record_assessment
from mulin.apps.care.models import Pair, Run, Visit
from mulin.apps.care.queries import my_care
from mulin.apps.care.queries.due import (
    filter_overdue_pairs,
    filter_pairs_soon_overdue,
    filter_pairs_with_reported_problems,
)
from mulin.apps.care.queries.proposals import build_pairing_run_context as told_of
from mulin.core import event_bus, gate
from mulin.core.dates import to_local_date
from mulin.core.events import HelpConfirmed, HelpGiven
from mulin.core.people.actions import withdraw_consent
from mulin.core.people.models import Person
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.apps.care.town import helps, needs, paired, person, seen_by
from tests.world import NOON, World, build, later

pytestmark = pytest.mark.django_db
TODAY = to_local_date(NOON)


@pytest.fixture
def world() -> World:
    return build()


@pytest.fixture
def told() -> Iterator[list[HelpGiven]]:
    """The help that `HelpConfirmed` events announce to other apps."""
    given_help: list[HelpGiven] = []
    with event_bus._handlers.override({HelpConfirmed: (lambda event: given_help.extend(event.given),)}):
        yield given_help


def test_from_the_need_to_confirmed_help_and_the_next_visit(world: World, told: list[HelpGiven]) -> None:
    needs(world.wang, world.worker)
    li = seen_by(world.li)
    helps(world.li, world.worker)

    run = pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON)
    proposal = pairing.load_pairing_proposal(run)
    assert (proposal.proven, proposal.cover, proposal.alone) == (True, ((2, 1, 1, 0, 1),), ())

    (pair,) = pairing.adopt_pairing_run(run=run, by=world.worker, now=NOON)
    assert my_care.list_own_helping_pairs(li) == []
    assert [[str(need) for need in words] for _pair, words in my_care.list_pairs_awaiting_helper(li)] == [
        ["有人说说话"]
    ]

    pairing.answer_proposed_pair(pair=pair, side="helper", yes=True, by=li, now=NOON)
    assert my_care.list_own_helping_pairs(li) == []
    pair = pairing.answer_proposed_pair(pair=pair, side="home", yes=True, by=world.worker, now=NOON)
    assert my_care.list_own_helping_pairs(li) == [pair]
    assert pair.next_due == TODAY + timedelta(days=7)

    start = later(days=2)
    visit = visits.plan_visit(pair=pair, starts_at=start, minutes=60, service="company", by=li, now=NOON)

    assert my_care.find_pair_by_door_code(li, my_care.derive_door_code(world.wang)) == pair
    assert my_care.find_pair_by_door_code(seen_by(world.wang), my_care.derive_door_code(world.wang)) is None

    visit = visits.begin_visit(visit=visit, how="code", by=li, now=start)
    visit = visits.end_visit(visit=visit, outcome="well", by=li, now=start + timedelta(minutes=50))

    with pytest.raises(Http404):
        visits.confirm_or_deny_visit(visit=visit, happened=True, by=li, now=later(days=3))
    visit = visits.confirm_or_deny_visit(visit=visit, happened=True, by=world.callback, now=later(days=3))
    assert visit.state == Visit.State.CONFIRMED
    pair.refresh_from_db()
    assert pair.next_due == TODAY + timedelta(days=9)

    (help_,) = told
    assert (help_.helper, help_.served, help_.recorder) == (str(world.li.uuid), str(world.wang.uuid), li.person)
    assert help_.confirmer not in {help_.helper, help_.recorder, ""}
    assert help_.planned_at < help_.planned_from <= help_.began < help_.ended
    assert not list(checks.run_integrity_checks())


def test_who_wrote_it_down_does_not_confirm_it(world: World, told: list[HelpGiven]) -> None:
    needs(world.wang, world.worker)
    helps(world.li, world.worker)
    (pair,) = paired(world)
    visit = visits.plan_visit(
        pair=pair, starts_at=later(hours=1), minutes=30, service="company", by=world.worker, now=NOON
    )
    visits.begin_visit(visit=visit, how="phone", by=world.worker, now=later(hours=1))
    visit = visits.end_visit(visit=visit, outcome="well", by=world.colleague, now=later(hours=2))

    for recorder in (world.worker, world.colleague):
        with pytest.raises(Refusal):
            visits.confirm_or_deny_visit(visit=visit, happened=True, by=recorder, now=later(hours=3))

    assert not told

    visits.confirm_or_deny_visit(visit=visit, happened=False, by=seen_by(world.wang), now=later(days=1))
    assert not told

    pair.refresh_from_db()
    assert pair.next_due == TODAY + timedelta(days=1), "nobody came, so somebody has to go"


def test_nothing_is_earned_where_nobody_was_met_and_somebody_looks_again_the_next_day(
    world: World, told: list[HelpGiven]
) -> None:
    needs(world.wang, world.worker)
    helps(world.li, world.worker)
    (pair,) = paired(world)
    visit = visits.plan_visit(
        pair=pair, starts_at=later(hours=1), minutes=30, service="company", by=world.worker, now=NOON
    )

    with pytest.raises(Refusal):
        visits.end_visit(visit=visit, outcome="well", by=world.worker, now=later(hours=1))

    visits.begin_visit(visit=visit, how="phone", by=world.worker, now=later(hours=1))
    with pytest.raises(Refusal, match="离开时间"):
        visits.end_visit(visit=visit, outcome="well", by=world.worker, now=NOON)

    visit = visits.end_visit(visit=visit, outcome="nobody", by=world.worker, now=later(hours=2))
    with pytest.raises(Refusal):
        visits.confirm_or_deny_visit(visit=visit, happened=True, by=world.callback, now=later(days=1))

    pair.refresh_from_db()

    assert (pair.next_due, told) == (TODAY + timedelta(days=1), [])


def test_a_visit_is_planned_beforehand_and_nobody_is_in_two_places(world: World) -> None:
    needs(world.wang, world.worker)
    needs(person(world, "周阿婆"), world.worker)
    helps(world.li, world.worker, capacity=2)
    first_pair, second_pair = paired(world)

    def plan(pair: Pair, **span: float) -> Visit:
        return visits.plan_visit(
            pair=pair, starts_at=later(**span), minutes=60, service="company", by=world.worker, now=NOON
        )

    plan(first_pair, hours=2)
    for pair, span in (
        (second_pair, {"hours": 2.5}),
        (first_pair, {"hours": 0}),
        (first_pair, {"hours": -3}),
        (first_pair, {"days": 300}),
    ):
        with pytest.raises(Refusal):
            plan(pair, **span)
    plan(second_pair, hours=3)


def test_late_is_said_in_one_place_and_risk_before_it(world: World) -> None:
    needs(world.wang, world.worker)
    helps(world.li, world.worker)
    (pair,) = paired(world)
    all_pairs = Pair.objects.all()
    due = pair.next_due

    assert due
    assert not filter_overdue_pairs(all_pairs, due).exists()
    assert filter_overdue_pairs(all_pairs, due + timedelta(days=1)).get() == pair
    assert not filter_pairs_soon_overdue(all_pairs, due - timedelta(days=4)).exists()
    assert filter_pairs_soon_overdue(all_pairs, due - timedelta(days=3)).get() == pair

    visits.plan_visit(pair=pair, starts_at=later(days=6), minutes=30, service="company", by=world.worker, now=NOON)
    assert not filter_pairs_soon_overdue(all_pairs, due - timedelta(days=3)).exists()


def test_what_a_visit_found_is_on_a_list_until_somebody_asked(world: World) -> None:
    needs(world.wang, world.worker)
    helps(world.li, world.worker)
    (pair,) = paired(world)
    all_pairs = Pair.objects.all()

    def visit(outcome: str, days: int) -> Visit:
        start = later(days=days)
        planned_visit = visits.plan_visit(
            pair=pair, starts_at=start, minutes=30, service="company", by=world.worker, now=NOON
        )
        visits.begin_visit(visit=planned_visit, how="phone", by=world.worker, now=start)
        return visits.end_visit(
            visit=planned_visit, outcome=outcome, by=world.worker, now=start + timedelta(minutes=20)
        )

    worrying_visit = visit("worse", 1)
    assert filter_pairs_with_reported_problems(all_pairs).get() == pair

    with pytest.raises(Http404):
        visits.mark_visit_followed_up(visit=worrying_visit, by=seen_by(world.li), now=later(days=2))
    visits.mark_visit_followed_up(visit=worrying_visit, by=world.colleague, now=later(days=2))
    assert not filter_pairs_with_reported_problems(all_pairs).exists()

    visit("thing", 3)
    assert filter_pairs_with_reported_problems(all_pairs).get() == pair

    visit("well", 5)
    assert not filter_pairs_with_reported_problems(all_pairs).exists(), "the next visit found nothing any more"


def test_a_forgotten_visit_did_not_take_place_and_earns_nothing(world: World, told: list[HelpGiven]) -> None:
    needs(world.wang, world.worker)
    helps(world.li, world.worker)
    (pair,) = paired(world)
    start = later(hours=1)
    visit = visits.plan_visit(pair=pair, starts_at=start, minutes=60, service="company", by=world.worker, now=NOON)
    visit = visits.begin_visit(visit=visit, how="phone", by=world.worker, now=start)

    with pytest.raises(Refusal, match="已超过签退时间"):
        visits.end_visit(visit=visit, outcome="well", by=world.worker, now=start + timedelta(hours=25))
    assert (
        visits.cancel_lapsed_visits(now=start + timedelta(hours=12)),
        visits.cancel_lapsed_visits(now=start + timedelta(hours=13)),
    ) == (0, 1)

    pair.refresh_from_db()
    assert (pair.next_due, told) == (TODAY + timedelta(days=7), [])


def test_without_her_yes_nothing_is_written_and_taking_it_back_ends_it(world: World) -> None:
    assessment = AssessmentInput(needs=["company"], risk=2, every=7, expires_on=TODAY + timedelta(days=90))
    with pytest.raises(Refusal):
        record_assessment(person=world.wang, said=assessment, by=world.worker, now=NOON)
    assert not world.wang.consents.exists()

    needs(world.wang, world.worker)
    helps(world.li, world.worker)
    (pair,) = paired(world)
    withdraw_consent(person=world.wang, purpose="care", by=seen_by(world.wang), now=later(days=1))
    pair.refresh_from_db()
    assert (pair.state, pair.end, my_care.list_own_helping_pairs(seen_by(world.li))) == ("ended", "consent", [])

    with pytest.raises(Refusal):
        pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=later(days=1))


def test_a_lapsed_assessment_pairs_nobody_and_says_so(world: World) -> None:
    needs(world.wang, world.worker, expires_on=TODAY + timedelta(days=5))
    helps(world.li, world.worker)
    proposal = pairing.load_pairing_proposal(
        pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=later(days=6))
    )

    assert (proposal.lines, [unpaired.reason for unpaired in proposal.alone]) == ((), ["not_assessed"])


def test_who_helps_and_is_helped_is_not_sent_to_her_own_door(world: World) -> None:
    Person.objects.update(household=None)
    needs(world.li, world.worker)
    helps(world.li, world.worker)
    proposal = pairing.load_pairing_proposal(pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON))

    assert (proposal.lines, [unpaired.counts for unpaired in proposal.alone]) == ((), [{"banned": 1}])


def test_nobody_is_proposed_to_somebody_she_lives_with(world: World) -> None:
    Person.objects.filter(pk=world.li.pk).update(household=world.wang.household)
    needs(world.wang, world.worker)
    helps(world.li, world.worker)
    proposal = pairing.load_pairing_proposal(pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON))

    assert (proposal.lines, [unpaired.counts for unpaired in proposal.alone]) == ((), [{"banned": 1}])


def test_where_nobody_has_room_left_a_change_moves_others_too(world: World) -> None:
    for number in range(12):
        needs(person(world, f"邻居{number}"), world.worker)
        helps(person(world, f"义工{number}"), world.worker)

    run = pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON)
    proposal = pairing.load_pairing_proposal(run)

    assert len(proposal.lines) == 12
    assert all(line.more <= 3600 for line in proposal.lines), "no walk is that long"
    assert all(new_pair.next_best for new_pair in told_of(run, proposal)["new"])


def test_only_those_who_arrange_help_there_do(world: World) -> None:
    needs(world.wang, world.worker)
    helps(world.li, world.worker)
    (pair,) = paired(world)

    for by in (world.stranger, world.unit, seen_by(person(world, "过路人"))):
        assert not gate.filter_visible(Pair.objects.all(), by, "read").exists()
        assert not gate.filter_visible(Run.objects.all(), by, "read").exists()
        with pytest.raises(Http404):
            pairing.create_pairing_run(path="BG/GH/", by=by, now=NOON)
        with pytest.raises(Http404):
            visits.plan_visit(pair=pair, starts_at=later(hours=1), minutes=30, service="company", by=by, now=NOON)


def test_the_door_code_finds_the_running_visit_before_a_later_one_of_the_day(world: World) -> None:
    needs(world.wang, world.worker)
    helps(world.li, world.worker)
    (pair,) = paired(world)
    li = seen_by(world.li)
    first_visit, second_visit = (
        visits.plan_visit(pair=pair, starts_at=later(hours=hours), minutes=30, service="company", by=li, now=NOON)
        for hours in (1, 4)
    )

    assert my_care.find_visit_for_day(pair, TODAY) == first_visit

    visits.begin_visit(visit=first_visit, how="code", by=li, now=later(hours=1))
    assert my_care.find_visit_for_day(pair, TODAY) == first_visit

    visits.end_visit(visit=first_visit, outcome="well", by=li, now=later(hours=2))
    assert my_care.find_visit_for_day(pair, TODAY) == second_visit
