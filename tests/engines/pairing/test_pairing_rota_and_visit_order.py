"""The rota of a week and the order of a round, each against trying everything."""

from __future__ import annotations

import random
from itertools import permutations, product

import pytest

from mulin.engines.pairing import Route, Slot, Wish, rota, route

WEEK = [Slot(f"{day}{part}", day, begin, begin + 60) for day in (1, 2, 3) for part, begin in (("a", 540), ("b", 840))]


def find_best_risk_by_brute_force(wishes: list[Wish]) -> int:
    """Largest sum of risks that can be placed for one helper."""
    units = [wish for wish in wishes for _ in range(wish.visits)]
    best = 0
    for slots in product([None, *WEEK], repeat=len(units)):
        placements = [(wish.household, slot.day, slot.id) for wish, slot in zip(units, slots, strict=True) if slot]
        allowed = all(slot is None or slot.id in wish.slots for wish, slot in zip(units, slots, strict=True))
        no_slot_twice = len({slot for _, _, slot in placements}) == len(placements)
        no_day_twice = len({(household, day) for household, day, _ in placements}) == len(placements)
        if allowed and no_slot_twice and no_day_twice:
            best = max(best, sum(wish.risk for wish, slot in zip(units, slots, strict=True) if slot))

    return best


@pytest.mark.parametrize("seed", range(6))
def test_the_rota_places_as_much_risk_as_can_be(seed: int) -> None:
    rng = random.Random(seed)
    wishes = [
        Wish(
            "h",
            f"k{number}",
            rng.randrange(1, 3),
            frozenset(rng.sample([slot.id for slot in WEEK], 2)),
            rng.randrange(1, 5),
        )
        for number in range(3)
    ]
    week_rota = rota(wishes, WEEK)
    by_household = {wish.household: wish for wish in wishes}

    assert sum(by_household[duty.household].risk for duty in week_rota.duties) == find_best_risk_by_brute_force(wishes)
    assert sum(wish.visits for wish in wishes) == len(week_rota.duties) + sum(
        missing_visits for _, _, missing_visits in week_rota.missing
    )


def test_no_helper_is_in_two_places_and_last_week_is_kept() -> None:
    slots_with_twin = [*WEEK, Slot("1a-again", 1, 540, 600)]
    wishes = [
        Wish("h", "a", 1, frozenset({"1a", "2a"}), usual=frozenset({"2a"})),
        Wish("h", "b", 1, frozenset({"1a-again", "2a"})),
        Wish("other", "a", 1, frozenset({"1a"})),
    ]
    week_rota = rota(wishes, slots_with_twin)

    assert {(duty.helper, duty.household, duty.slot) for duty in week_rota.duties} == {
        ("h", "a", "2a"), ("h", "b", "1a-again"), ("other", "a", "1a"),
    }  # fmt: skip

    contested_rota = rota(
        [Wish("h", "a", 1, frozenset({"1a"}), 2), Wish("h", "b", 1, frozenset({"1a-again"}), 4)], slots_with_twin
    )
    assert ([duty.household for duty in contested_rota.duties], contested_rota.missing) == (["b"], (("h", "a", 1),))
    assert rota(wishes[2:], slots_with_twin, away={("other", "1a")}).missing == (("other", "a", 1),)


def test_slots_that_overlap_in_part_are_refused() -> None:
    with pytest.raises(ValueError, match="in part"):
        rota([], [Slot("a", 1, 540, 600), Slot("b", 1, 570, 630)])
    with pytest.raises(ValueError, match="before it begins"):
        rota([], [Slot("a", 1, 600, 600)])


def compute_round_end(
    order: tuple[int, ...], stops: list[int], walk: list[list[int]], windows: list[tuple[int, int]]
) -> int | None:
    clock = 0
    position = len(stops)
    for stop in order:
        opens, closes = windows[stop]
        clock = max(clock + walk[position][stop], opens)
        if clock > closes:
            return None
        clock = clock + stops[stop]
        position = stop

    return clock + walk[position][len(stops)]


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

    assert (best_route.end if best_route else None) == (min(ends) if ends else None)
    if best_route:
        assert compute_round_end(best_route.order, stops, walk, windows) == best_route.end


def test_impossible_rounds_give_none_and_bad_input_is_refused() -> None:
    assert route([], [[0]]) == Route((), (), 0)
    assert route([60], [[0, 5], [-1, 0]]) is None
    assert route([60], [[0, -1], [5, 0]]) is None
    assert route([60, 60], [[0, 5, 5], [5, 0, 5], [5, 5, 0]], [(0, 10), (0, 10)]) is None

    with pytest.raises(ValueError, match="12"):
        route([1] * 13, [[0] * 14] * 14)

    with pytest.raises(ValueError, match="walk"):
        route([1], [[0]])

    with pytest.raises(ValueError, match="windows"):
        route([1], [[0, 1], [1, 0]], [])
