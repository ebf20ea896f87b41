"""The rota of a week and the order of a round, each against trying everything."""

from __future__ import annotations

import random
from itertools import permutations, product

import pytest

from mulin.engines.pairing import Route, Slot, Wish, rota, route

# Six slots of an hour on three days, at 9:00 (minute 540) and at 14:00 (minute 840).
WEEK = [
    Slot("1a", day=1, begin=540, end=600),
    Slot("1b", day=1, begin=840, end=900),
    Slot("2a", day=2, begin=540, end=600),
    Slot("2b", day=2, begin=840, end=900),
    Slot("3a", day=3, begin=540, end=600),
    Slot("3b", day=3, begin=840, end=900),
]
WEEK_WITH_TWIN_SLOT = [*WEEK, Slot("1a-again", day=1, begin=540, end=600)]  # the same hour as "1a"


def find_best_risk_by_brute_force(wishes: list[Wish]) -> int:
    """Largest sum of risks that can be placed for one helper."""
    wish_of_each_visit = [wish for wish in wishes for _ in range(wish.visits)]
    best = 0
    # Each visit takes one slot of the week, or None if it is left out.
    for slots in product([None, *WEEK], repeat=len(wish_of_each_visit)):
        placements = [(wish, slot) for wish, slot in zip(wish_of_each_visit, slots, strict=True) if slot]
        allowed = all(slot.id in wish.slots for wish, slot in placements)
        no_slot_twice = len({slot.id for _wish, slot in placements}) == len(placements)
        no_day_twice = len({(wish.household, slot.day) for wish, slot in placements}) == len(placements)
        if allowed and no_slot_twice and no_day_twice:
            best = max(best, sum(wish.risk for wish, _slot in placements))

    return best


@pytest.mark.parametrize("seed", range(6))
def test_the_rota_places_as_much_risk_as_can_be(seed: int) -> None:
    rng = random.Random(seed)
    slot_ids = [slot.id for slot in WEEK]
    wishes = [
        Wish(
            helper="h",
            household=f"k{number}",
            visits=rng.randrange(1, 3),
            slots=frozenset(rng.sample(slot_ids, 2)),
            risk=rng.randrange(1, 5),
        )
        for number in range(3)
    ]
    week_rota = rota(wishes, WEEK)
    by_household = {wish.household: wish for wish in wishes}

    placed_risk = sum(by_household[duty.household].risk for duty in week_rota.duties)
    assert placed_risk == find_best_risk_by_brute_force(wishes)

    missing_visits = sum(count for _helper, _household, count in week_rota.missing)
    assert sum(wish.visits for wish in wishes) == len(week_rota.duties) + missing_visits


def test_usual_slot_is_kept_and_two_helpers_may_visit_at_one_hour() -> None:
    wishes = [
        Wish(helper="h", household="a", visits=1, slots=frozenset({"1a", "2a"}), usual=frozenset({"2a"})),
        Wish(helper="h", household="b", visits=1, slots=frozenset({"1a-again", "2a"})),
        Wish(helper="other", household="a", visits=1, slots=frozenset({"1a"})),
    ]

    week_rota = rota(wishes, WEEK_WITH_TWIN_SLOT)

    assert {(duty.helper, duty.household, duty.slot) for duty in week_rota.duties} == {
        ("h", "a", "2a"), ("h", "b", "1a-again"), ("other", "a", "1a"),
    }  # fmt: skip


def test_higher_risk_gets_a_helper_who_is_wanted_twice_at_one_hour() -> None:
    wishes = [
        Wish(helper="h", household="a", visits=1, slots=frozenset({"1a"}), risk=2),
        Wish(helper="h", household="b", visits=1, slots=frozenset({"1a-again"}), risk=4),
    ]

    week_rota = rota(wishes, WEEK_WITH_TWIN_SLOT)

    assert [duty.household for duty in week_rota.duties] == ["b"]
    assert week_rota.missing == (("h", "a", 1),)  # helper, household, visits left out


def test_visit_is_left_out_when_its_helper_is_away() -> None:
    wish = Wish(helper="other", household="a", visits=1, slots=frozenset({"1a"}))

    week_rota = rota([wish], WEEK_WITH_TWIN_SLOT, away={("other", "1a")})

    assert week_rota.missing == (("other", "a", 1),)  # helper, household, visits left out


def test_slots_that_overlap_in_part_are_refused() -> None:
    with pytest.raises(ValueError, match="in part"):
        rota([], [Slot("a", day=1, begin=540, end=600), Slot("b", day=1, begin=570, end=630)])


def test_slot_without_length_is_refused() -> None:
    with pytest.raises(ValueError, match="before it begins"):
        rota([], [Slot("a", day=1, begin=600, end=600)])


def compute_round_end(
    order: tuple[int, ...], stops: list[int], walk: list[list[int]], windows: list[tuple[int, int]]
) -> int | None:
    """Return when the helper is home again, or None if this order misses a window.

    All figures are seconds: `stops` has the length of each visit, `windows` its earliest and latest beginning.
    """
    home = len(stops)  # the last row and column of `walk`
    clock = 0
    position = home
    for stop in order:
        opens, closes = windows[stop]
        clock = max(clock + walk[position][stop], opens)
        if clock > closes:
            return None
        clock = clock + stops[stop]
        position = stop

    return clock + walk[position][home]


@pytest.mark.parametrize("seed", range(12))
def test_a_round_ends_as_early_as_any_order_allows(seed: int) -> None:
    rng = random.Random(seed)
    count = seed % 6 + 1
    stops = [rng.randrange(300, 1800) for _ in range(count)]
    walk = [[rng.randrange(30, 900) for _ in range(count + 1)] for _ in range(count + 1)]
    windows = []
    for _ in range(count):
        begin = rng.randrange(0, 3000)
        windows.append((begin, begin + rng.randrange(600, 6000)))

    all_ends = [compute_round_end(order, stops, walk, windows) for order in permutations(range(count))]
    ends = [end for end in all_ends if end is not None]
    best_route = route(stops, walk, windows)

    if ends:
        assert best_route.end == min(ends)
        assert compute_round_end(best_route.order, stops, walk, windows) == best_route.end
    else:
        assert best_route is None


def test_impossible_rounds_give_none_and_bad_input_is_refused() -> None:
    # Home is the last row and column of `walk`, and -1 means that there is no way.
    assert route(stops=[], walk=[[0]]) == Route(order=(), arrivals=(), end=0)
    assert route(stops=[60], walk=[[0, 5], [-1, 0]]) is None
    assert route(stops=[60], walk=[[0, -1], [5, 0]]) is None
    # Both visits must begin in the first ten seconds, and each takes a minute.
    assert route(stops=[60, 60], walk=[[0, 5, 5], [5, 0, 5], [5, 5, 0]], windows=[(0, 10), (0, 10)]) is None

    with pytest.raises(ValueError, match="12"):  # the most stops that a round may have
        route(stops=[1] * 13, walk=[[0] * 14] * 14)

    with pytest.raises(ValueError, match="walk"):
        route(stops=[1], walk=[[0]])

    with pytest.raises(ValueError, match="windows"):
        route(stops=[1], walk=[[0, 1], [1, 0]], windows=[])
