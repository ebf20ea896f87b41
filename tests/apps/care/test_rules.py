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
    assert {interval: str(compute_first_visit_due(TODAY, interval)) for interval in due_by_interval} == due_by_interval


def test_the_next_visit_is_due_by_the_rhythm_or_tomorrow_if_nobody_was_met() -> None:
    due_by_interval = {3: "2026-03-05", 7: "2026-03-09", 14: "2026-03-16", 30: "2026-04-01"}
    assert {
        interval: str(compute_next_visit_due(TODAY, interval, "well")) for interval in due_by_interval
    } == due_by_interval
    assert compute_next_visit_due(TODAY, 30, "nobody") == day("2026-03-03")


def test_pairs_begin_in_their_order_until_the_helper_is_full() -> None:
    ready_pairs = [ReadyPair(1, helper=7), ReadyPair(2, helper=7), ReadyPair(3, helper=7)]
    assert [list_pairs_within_capacity(ready_pairs, {7: {10}}, {7: capacity}) for capacity in (1, 2, 3)] == [
        [],
        ready_pairs[:1],
        ready_pairs[:2],
    ]
    assert list_pairs_within_capacity(ready_pairs, {}, {7: 3}) == ready_pairs


def test_a_place_is_free_only_if_the_pair_that_frees_it_can_begin() -> None:
    freeing_pair = ReadyPair(1, helper=8, ends=frozenset({10}))
    waiting_pair = ReadyPair(2, helper=7)

    assert list_pairs_within_capacity([freeing_pair, waiting_pair], {7: {10}, 8: {20}}, {7: 1, 8: 2}) == [
        freeing_pair,
        waiting_pair,
    ]
    assert list_pairs_within_capacity([freeing_pair, waiting_pair], {7: {10}, 8: {20}}, {7: 1, 8: 1}) == []


def test_an_assessment_holds_from_tomorrow_for_at_most_366_days() -> None:
    days = ("2026-03-02", "2026-03-03", "2027-03-03", "2027-03-04")
    refused = [
        bool(refusal_of(validate_assessment, Person(), AssessmentInput(["company"], 2, 7, day(expiry_day)), TODAY))
        for expiry_day in days
    ]

    assert refused == [True, False, False, True]


def test_helper_takes_one_to_three_households_and_needs_valid_training() -> None:
    accepted_capacities = [
        capacity
        for capacity in range(5)
        if not refusal_of(validate_helper_offer, Person(), HelperOffer("party", TODAY, capacity), TODAY)
    ]
    assert accepted_capacities == [1, 2, 3]
    assert "须完成培训" in refusal_of(validate_helper_offer, Person(), HelperOffer("party", day("2026-03-01")), TODAY)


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
    assert distances._were_visits_on_time(TODAY, 14, map(day, visited), march) is in_time
