"""Figures of home visits that need no database."""

from __future__ import annotations

import pytest

from mulin.apps.care import distances
from mulin.apps.care.actions.assessments import AssessmentInput, HelperOffer, validate_assessment, validate_helper_offer
from mulin.apps.care.rules.capacity import ReadyPair, list_pairs_within_capacity
from mulin.apps.care.rules.due import compute_first_visit_due, compute_next_visit_due
from mulin.core.people.models import Person
from mulin.core.records.indicator_definitions import MonthRange
from tests.boundary_values import day, refusal_of

TODAY = day("2026-03-02")


def test_the_first_visit_is_due_by_the_rhythm_and_within_a_week() -> None:
    due_by_interval = {3: "2026-03-05", 7: "2026-03-09", 14: "2026-03-09", 30: "2026-03-09"}
    for interval, expected_day in due_by_interval.items():
        assert str(compute_first_visit_due(TODAY, interval)) == expected_day


def test_the_next_visit_is_due_by_the_rhythm_or_tomorrow_if_nobody_was_met() -> None:
    due_by_interval = {3: "2026-03-05", 7: "2026-03-09", 14: "2026-03-16", 30: "2026-04-01"}
    for interval, expected_day in due_by_interval.items():
        assert str(compute_next_visit_due(TODAY, interval, "well")) == expected_day

    assert compute_next_visit_due(TODAY, 30, "nobody") == day("2026-03-03")


# A `ReadyPair` is a pair of helper and resident that both have agreed to and that has yet to begin. `active` maps each
# helper's id to the ids of their running pairs, and `capacity` to the most pairs that they take.
def test_pairs_begin_in_their_order_until_the_helper_is_full() -> None:
    ready_pairs = [ReadyPair(1, helper=7), ReadyPair(2, helper=7), ReadyPair(3, helper=7)]
    active = {7: {10}}  # helper 7 already has pair 10

    assert list_pairs_within_capacity(ready_pairs, active, capacity={7: 1}) == []
    assert list_pairs_within_capacity(ready_pairs, active, capacity={7: 2}) == ready_pairs[:1]
    assert list_pairs_within_capacity(ready_pairs, active, capacity={7: 3}) == ready_pairs[:2]
    assert list_pairs_within_capacity(ready_pairs, active={}, capacity={7: 3}) == ready_pairs


def test_a_place_is_free_only_if_the_pair_that_frees_it_can_begin() -> None:
    """Ann takes one pair and has one. She has room for her new pair only if Bob's new pair replaces her old one."""
    ann, bob = 7, 8
    anns_old_pair_id, bobs_old_pair_id = 10, 20
    active = {ann: {anns_old_pair_id}, bob: {bobs_old_pair_id}}
    bobs_new_pair = ReadyPair(1, helper=bob, replaced_pair_ids=frozenset({anns_old_pair_id}))
    anns_new_pair = ReadyPair(2, helper=ann)
    ready_pairs = [bobs_new_pair, anns_new_pair]

    assert list_pairs_within_capacity(ready_pairs, active, capacity={ann: 1, bob: 2}) == [bobs_new_pair, anns_new_pair]
    # If Bob is full too, his new pair cannot begin, and so Ann stays full.
    assert list_pairs_within_capacity(ready_pairs, active, capacity={ann: 1, bob: 1}) == []


@pytest.mark.parametrize(
    ("expiry_day", "is_refused"),
    [("2026-03-02", True), ("2026-03-03", False), ("2027-03-03", False), ("2027-03-04", True)],
    ids=["today", "tomorrow", "in_366_days", "in_367_days"],
)
def test_an_assessment_holds_from_tomorrow_for_at_most_366_days(expiry_day: str, *, is_refused: bool) -> None:
    assessment = AssessmentInput(needs=["company"], risk=2, every=7, expires_on=day(expiry_day))

    refusal = refusal_of(validate_assessment, Person(), assessment, TODAY)

    assert bool(refusal) is is_refused


def test_helper_takes_one_to_three_households_and_needs_valid_training() -> None:
    accepted_capacities = [
        capacity
        for capacity in range(5)
        if not refusal_of(validate_helper_offer, Person(), HelperOffer("party", TODAY, capacity), TODAY)
    ]
    assert accepted_capacities == [1, 2, 3]

    untrained_offer = HelperOffer("party", trained_until=day("2026-03-01"))
    assert "须完成培训" in refusal_of(validate_helper_offer, Person(), untrained_offer, TODAY)


@pytest.mark.parametrize(
    ("visited", "in_time"),
    [
        (["2026-03-09", "2026-03-23"], True),
        (["2026-03-10", "2026-03-23"], False),
        (["2026-03-09", "2026-03-24"], False),
        (["2026-03-09", "2026-03-18"], True),
        (["2026-03-09", "2026-03-17"], False),
        ([], False),
    ],
)
def test_a_month_is_visited_in_time_if_no_due_day_passes_in_it(visited: list[str], *, in_time: bool) -> None:
    march = MonthRange(day("2026-03-01"), day("2026-03-31"))
    visit_days = map(day, visited)

    # The first visit is due on 9 March, and each later one 14 days after the last.
    assert distances._were_visits_on_time(day("2026-03-09"), interval=14, visit_days=visit_days, span=march) is in_time
