"""Somebody needs help, a helper is found, both say yes, a visit is planned, happens, and a third person confirms it.

`later` counts from `NOON`. Unless told otherwise, `record_need` assesses a household at risk 2, for a visit every
7 days, and `enlist_as_helper` offers room for one household. In a proposal, `lines` are the proposed pairs and `alone`
the households without a helper.
"""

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
from mulin.apps.care.queries.proposals import build_pairing_run_context
from mulin.core import event_bus, gate
from mulin.core.dates import to_local_date
from mulin.core.events import HelpConfirmed, HelpGiven
from mulin.core.people.actions import withdraw_consent
from mulin.core.people.models import Person
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.apps.care.town import add_neighbour, build_card_viewer, enlist_as_helper, pair_everybody, record_need
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
TODAY = to_local_date(NOON)


@pytest.fixture
def world() -> World:
    return build_world()


@pytest.fixture
def confirmed_help() -> Iterator[list[HelpGiven]]:
    """The help that `HelpConfirmed` events announce to other apps."""
    given_help: list[HelpGiven] = []
    with event_bus._handlers.override({HelpConfirmed: (lambda event: given_help.extend(event.given),)}):
        yield given_help


def test_from_the_need_to_confirmed_help_and_the_next_visit(world: World, confirmed_help: list[HelpGiven]) -> None:
    record_need(world.wang, world.worker)
    li = build_card_viewer(world.li)
    enlist_as_helper(world.li, world.worker)

    run = pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON)
    proposal = pairing.load_pairing_proposal(run)
    assert proposal.proven is True
    assert proposal.alone == ()
    # `cover` has a row for each risk: how many households there are, and how many of them have a helper in the
    # proposal, at present, and if each simply got the nearest free helper.
    ((risk, households, helped_in_proposal, helped_now, helped_by_nearest),) = proposal.cover
    assert (risk, households) == (2, 1)
    assert (helped_in_proposal, helped_now, helped_by_nearest) == (1, 0, 1)

    # The pair begins only when both sides have agreed.
    (pair,) = pairing.adopt_pairing_run(run=run, by=world.worker, now=NOON)
    assert my_care.list_own_helping_pairs(li) == []
    awaited_needs = [[str(need) for need in words] for _pair, words in my_care.list_pairs_awaiting_helper(li)]
    assert awaited_needs == [["陪伴聊天"]]

    pairing.answer_proposed_pair(pair=pair, side="helper", yes=True, by=li, now=NOON)
    assert my_care.list_own_helping_pairs(li) == []
    pair = pairing.answer_proposed_pair(pair=pair, side="home", yes=True, by=world.worker, now=NOON)
    assert my_care.list_own_helping_pairs(li) == [pair]
    assert pair.next_due == TODAY + timedelta(days=7)

    # The helper plans the visit and signs in with the door code.
    start = later(days=2)
    visit = visits.plan_visit(pair=pair, starts_at=start, minutes=60, service="company", by=li, now=NOON)

    door_code = my_care.derive_door_code(world.wang)
    assert my_care.find_pair_by_door_code(li, door_code) == pair
    assert my_care.find_pair_by_door_code(build_card_viewer(world.wang), door_code) is None

    visit = visits.begin_visit(visit=visit, how="code", by=li, now=start)
    visit = visits.end_visit(visit=visit, outcome="well", by=li, now=start + timedelta(minutes=50))

    # A third person confirms it, never the helper.
    with pytest.raises(Http404):
        visits.confirm_or_deny_visit(visit=visit, happened=True, by=li, now=later(days=3))
    visit = visits.confirm_or_deny_visit(visit=visit, happened=True, by=world.callback, now=later(days=3))
    assert visit.state == Visit.State.CONFIRMED
    pair.refresh_from_db()
    assert pair.next_due == TODAY + timedelta(days=9)  # the visit on day 2 + 7 days

    (help_,) = confirmed_help
    assert (help_.helper, help_.served, help_.recorder) == (str(world.li.uuid), str(world.wang.uuid), li.person)
    assert help_.confirmer not in {help_.helper, help_.recorder, ""}
    assert help_.planned_at < help_.planned_from <= help_.began < help_.ended
    assert not list(checks.run_integrity_checks())


@pytest.mark.both_databases
def test_visit_cannot_be_confirmed_by_those_who_recorded_it(world: World, confirmed_help: list[HelpGiven]) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    visit = visits.plan_visit(
        pair=pair, starts_at=later(hours=1), minutes=30, service="company", by=world.worker, now=NOON
    )
    visits.begin_visit(visit=visit, how="phone", by=world.worker, now=later(hours=1))
    visit = visits.end_visit(visit=visit, outcome="well", by=world.colleague, now=later(hours=2))

    for recorder in (world.worker, world.colleague):
        with pytest.raises(Refusal):
            visits.confirm_or_deny_visit(visit=visit, happened=True, by=recorder, now=later(hours=3))

    assert not confirmed_help

    visits.confirm_or_deny_visit(visit=visit, happened=False, by=build_card_viewer(world.wang), now=later(days=1))
    assert not confirmed_help

    pair.refresh_from_db()
    assert pair.next_due == TODAY + timedelta(days=1), "nobody came, so somebody has to go"


def test_visit_that_met_nobody_earns_nothing_and_is_due_again_the_next_day(
    world: World, confirmed_help: list[HelpGiven]
) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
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

    assert pair.next_due == TODAY + timedelta(days=1)
    assert confirmed_help == []


def test_visit_must_be_planned_ahead_and_must_not_overlap_another(world: World) -> None:
    record_need(world.wang, world.worker)
    record_need(add_neighbour(world, "周阿婆"), world.worker)
    enlist_as_helper(world.li, world.worker, capacity=2)
    first_pair, second_pair = pair_everybody(world)

    def plan(pair: Pair, **span: float) -> Visit:
        return visits.plan_visit(
            pair=pair, starts_at=later(**span), minutes=60, service="company", by=world.worker, now=NOON
        )

    plan(first_pair, hours=2)
    for pair, span in (
        (second_pair, {"hours": 2.5}),  # overlaps the first visit
        (first_pair, {"hours": 0}),  # not planned ahead
        (first_pair, {"hours": -3}),  # in the past
        (first_pair, {"days": 300}),  # too far ahead
    ):
        with pytest.raises(Refusal):
            plan(pair, **span)
    plan(second_pair, hours=3)


def test_pair_is_soon_overdue_three_days_before_and_overdue_after_its_due_day(world: World) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    all_pairs = Pair.objects.all()
    due = pair.next_due

    assert due
    assert not filter_overdue_pairs(all_pairs, due).exists()
    assert filter_overdue_pairs(all_pairs, due + timedelta(days=1)).get() == pair
    assert not filter_pairs_soon_overdue(all_pairs, due - timedelta(days=4)).exists()
    assert filter_pairs_soon_overdue(all_pairs, due - timedelta(days=3)).get() == pair

    visits.plan_visit(pair=pair, starts_at=later(days=6), minutes=30, service="company", by=world.worker, now=NOON)
    assert not filter_pairs_soon_overdue(all_pairs, due - timedelta(days=3)).exists()


def test_reported_problem_is_listed_until_followed_up_or_a_later_visit_is_fine(world: World) -> None:
    """Two outcomes report a problem here: "worse" (than last time) and "thing" (the community has to act)."""
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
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

    worrying_visit = visit("worse", days=1)
    assert filter_pairs_with_reported_problems(all_pairs).get() == pair

    with pytest.raises(Http404):
        visits.mark_visit_followed_up(visit=worrying_visit, by=build_card_viewer(world.li), now=later(days=2))
    visits.mark_visit_followed_up(visit=worrying_visit, by=world.colleague, now=later(days=2))
    assert not filter_pairs_with_reported_problems(all_pairs).exists()

    visit("thing", days=3)
    assert filter_pairs_with_reported_problems(all_pairs).get() == pair

    visit("well", days=5)
    assert not filter_pairs_with_reported_problems(all_pairs).exists(), "the next visit found nothing any more"


def test_a_forgotten_visit_did_not_take_place_and_earns_nothing(world: World, confirmed_help: list[HelpGiven]) -> None:
    """A visit can be ended for 12 hours after it began. Later than that, ending it is refused and it is cancelled."""
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    start = later(hours=1)
    visit = visits.plan_visit(pair=pair, starts_at=start, minutes=60, service="company", by=world.worker, now=NOON)
    visit = visits.begin_visit(visit=visit, how="phone", by=world.worker, now=start)

    with pytest.raises(Refusal, match="已超过签退时间"):
        visits.end_visit(visit=visit, outcome="well", by=world.worker, now=start + timedelta(hours=25))

    cancelled_after_12_hours = visits.cancel_lapsed_visits(now=start + timedelta(hours=12))
    cancelled_after_13_hours = visits.cancel_lapsed_visits(now=start + timedelta(hours=13))
    assert (cancelled_after_12_hours, cancelled_after_13_hours) == (0, 1)

    pair.refresh_from_db()
    assert pair.next_due == TODAY + timedelta(days=7)
    assert confirmed_help == []


def test_assessment_needs_consent_and_withdrawing_it_ends_the_pair(world: World) -> None:
    assessment = AssessmentInput(needs=["company"], risk=2, every=7, expires_on=TODAY + timedelta(days=90))
    with pytest.raises(Refusal):
        record_assessment(person=world.wang, said=assessment, by=world.worker, now=NOON)
    assert not world.wang.consents.exists()

    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    assert withdraw_consent(person=world.wang, purpose="care", subject="GH-2", by=world.worker, now=later(days=1)) == 0
    pair.refresh_from_db()
    assert not pair.end

    withdraw_consent(person=world.wang, purpose="care", by=build_card_viewer(world.wang), now=later(days=1))
    pair.refresh_from_db()
    assert (pair.state, pair.end) == ("ended", "consent")
    assert my_care.list_own_helping_pairs(build_card_viewer(world.li)) == []

    with pytest.raises(Refusal):
        pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=later(days=1))


def test_a_lapsed_assessment_pairs_nobody_and_says_so(world: World) -> None:
    record_need(world.wang, world.worker, expires_on=TODAY + timedelta(days=5))
    enlist_as_helper(world.li, world.worker)
    run = pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=later(days=6))
    proposal = pairing.load_pairing_proposal(run)

    assert proposal.lines == ()
    assert [unpaired.reason for unpaired in proposal.alone] == ["not_assessed"]


def test_helper_who_needs_help_is_not_paired_with_themselves(world: World) -> None:
    Person.objects.update(household=None)  # or the rule against pairing within a household would already apply
    record_need(world.li, world.worker)
    enlist_as_helper(world.li, world.worker)
    run = pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON)
    proposal = pairing.load_pairing_proposal(run)

    assert proposal.lines == ()
    # `counts` says how many helpers each rule excluded. Being the same person or living together counts as "banned".
    assert [unpaired.counts for unpaired in proposal.alone] == [{"banned": 1}]


def test_members_of_one_household_are_not_paired(world: World) -> None:
    Person.objects.filter(pk=world.li.pk).update(household=world.wang.household)
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    run = pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON)
    proposal = pairing.load_pairing_proposal(run)

    assert proposal.lines == ()
    assert [unpaired.counts for unpaired in proposal.alone] == [{"banned": 1}]


def test_every_proposed_pair_has_a_next_best_even_when_all_helpers_are_full(world: World) -> None:
    for number in range(12):
        record_need(add_neighbour(world, f"邻居{number}"), world.worker)
        enlist_as_helper(add_neighbour(world, f"义工{number}"), world.worker)

    run = pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON)
    proposal = pairing.load_pairing_proposal(run)

    assert len(proposal.lines) == 12
    # `more` is the extra walk of the next-best helper, in seconds. For a helper who is full, the pairing engine adds a
    # large penalty to that figure. The proposal must not pass the penalty off as a walk, and stores -1 instead.
    assert all(line.more <= 3600 for line in proposal.lines), "no walk is that long"
    assert all(new_pair.next_best for new_pair in build_pairing_run_context(run, proposal)["new"])


def test_only_care_staff_of_the_place_see_and_arrange_pairs(world: World) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)

    for by in (world.stranger, world.unit, build_card_viewer(add_neighbour(world, "过路人"))):
        assert not gate.filter_visible(Pair.objects.all(), by, "read").exists()
        assert not gate.filter_visible(Run.objects.all(), by, "read").exists()
        with pytest.raises(Http404):
            pairing.create_pairing_run(path="BG/GH/", by=by, now=NOON)
        with pytest.raises(Http404):
            visits.plan_visit(pair=pair, starts_at=later(hours=1), minutes=30, service="company", by=by, now=NOON)


def test_the_door_code_finds_the_running_visit_before_a_later_one_of_the_day(world: World) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    li = build_card_viewer(world.li)
    first_visit, second_visit = (
        visits.plan_visit(pair=pair, starts_at=later(hours=hours), minutes=30, service="company", by=li, now=NOON)
        for hours in (1, 4)
    )

    assert my_care.find_visit_for_day(pair, TODAY) == first_visit

    visits.begin_visit(visit=first_visit, how="code", by=li, now=later(hours=1))
    assert my_care.find_visit_for_day(pair, TODAY) == first_visit

    visits.end_visit(visit=first_visit, outcome="well", by=li, now=later(hours=2))
    assert my_care.find_visit_for_day(pair, TODAY) == second_visit
