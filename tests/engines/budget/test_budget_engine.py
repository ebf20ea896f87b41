from __future__ import annotations

import random
from fractions import Fraction

import pytest

from mulin.engines.budget import equal_shares, most_ticks


def generate_polls(count):
    rng = random.Random(2)
    for _ in range(count):
        costs = {key: rng.randint(1, 30) for key in "abcdef"}
        ballots = [rng.sample("abcdef", rng.randrange(4)) for _ in range(rng.randrange(12))]
        money = rng.randint(5, 60)
        yield costs, ballots, money


def list_payment_caps(cost, supporter_purses):
    """List the caps that raise exactly `cost` when each supporter pays the cap, or all they have if that is less."""
    poorest_first = sorted(supporter_purses)
    caps = []
    # Try each number of supporters who pay all they have; the others split the rest equally.
    for exhausted_count in range(len(poorest_first)):
        rest = cost - sum(poorest_first[:exhausted_count])
        cap = Fraction(rest, len(poorest_first) - exhausted_count)
        paid = sum(min(cap, purse) for purse in poorest_first)
        if paid == cost:
            caps.append(cap)
    return caps


def compute_equal_shares_by_definition(costs, ballots, money, total):
    """Apply the definition of equal shares voter by voter, in exact fractions.

    The voters share `total` equally. `money` is the real budget: an option that costs more is never chosen.
    """
    purses = [Fraction(total, len(ballots))] * len(ballots)
    chosen = []
    while True:
        affordable_options = []
        open_keys = [key for key in costs if key not in chosen and costs[key] <= money]
        for key in open_keys:
            supporter_purses = [purse for purse, ballot in zip(purses, ballots, strict=True) if key in ballot]
            for cap in list_payment_caps(costs[key], supporter_purses):
                share_of_cost = cap / costs[key]
                affordable_options.append((share_of_cost, key, cap))

        if not affordable_options:
            return chosen

        # The winner is the option that asks the smallest share of its cost from any one supporter.
        _share_of_cost, winner, winner_cap = min(affordable_options)
        chosen.append(winner)
        for voter, ballot in enumerate(ballots):
            if winner in ballot:
                purses[voter] = max(0, purses[voter] - winner_cap)


def has_room_for_another(costs, chosen, ticked_keys, money):
    money_left = money - sum(costs[key] for key in chosen)
    return any(costs[key] <= money_left for key in ticked_keys - set(chosen))


def test_equal_shares_is_its_definition_with_add1():
    for costs, ballots, money in generate_polls(150):
        if not ballots:
            assert equal_shares(costs, ballots, money).chosen == ()
            continue

        total = money
        chosen = compute_equal_shares_by_definition(costs, ballots, money, total)

        assert list(equal_shares(costs, ballots, money, step=0).chosen) == chosen

        # Add1 gives every voter one more, until nothing else fits or the result would overspend.
        ticked_keys = {key for ballot in ballots for key in ballot}
        while has_room_for_another(costs, chosen, ticked_keys, money):
            total += len(ballots)
            chosen_with_more = compute_equal_shares_by_definition(costs, ballots, money, total)
            if sum(costs[key] for key in chosen_with_more) > money:
                break
            chosen = chosen_with_more
        assert list(equal_shares(costs, ballots, money, step=1).chosen) == chosen


@pytest.mark.parametrize("rule", [most_ticks, equal_shares])
def test_no_overspending_and_every_loser_has_a_figure(rule):
    for costs, ballots, money in generate_polls(150):
        outcome = rule(costs, ballots, money)
        assert outcome.left >= 0
        assert outcome == rule(costs, ballots[::-1], money)
        losing_lines = outcome.lines[len(outcome.chosen) :]  # the chosen options come first
        for line in losing_lines:
            assert line.money_missing == max(0, line.cost - outcome.left)
            # `most_ticks` says how many more ticks a loser needed, and `equal_shares` how much more money its
            # supporters needed. An option that costs more than the whole budget may have neither figure.
            assert line.ticks_missing > 0 or line.shares_missing > 0 or line.cost > money


def test_the_missing_ticks_are_the_fewest_that_would_have_done():
    for costs, ballots, money in generate_polls(150):
        for line in most_ticks(costs, ballots, money).lines:
            for extra_ticks in range(1, line.ticks_missing + 1):
                extra_ballots = [[line.key]] * extra_ticks
                chosen = most_ticks(costs, ballots + extra_ballots, money).chosen
                has_enough_ticks = extra_ticks == line.ticks_missing
                assert (line.key in chosen) == has_enough_ticks


def test_a_tie_is_left_to_people_and_so_is_what_follows_it():
    costs = {"a": 3, "b": 4, "c": 4, "d": 1, "e": 1}
    # A ballot is the letters it ticks: "a" has 3 ticks and leaves 5, enough for "b" or "c" (2 ticks each), not both.
    # "d" (1 tick) would fit too, so it waits until that tie is settled. "e" has no tick, and is out.
    outcome = most_ticks(costs, ballots=["abcd", "abc", "a"], money=8)

    assert [line.state for line in outcome.lines] == ["chosen", "tied", "tied", "waiting", "out"]
    assert outcome.ties == (("b", "c"),)
    assert outcome.left == 5


def test_level_options_that_fit_together_are_no_tie():
    outcome = most_ticks({"b": 4, "c": 4}, ballots=["bc"], money=8)
    assert outcome.ties == ()


@pytest.mark.parametrize("rule", [most_ticks, equal_shares])
@pytest.mark.parametrize(("costs", "ballot"), [({"a": 0}, "a"), ({"a": 1}, "b")], ids=["zero_cost", "unknown_option"])
def test_invalid_cost_or_ballot_is_refused(rule, costs, ballot):
    with pytest.raises(ValueError, match=r"positive|no option"):
        rule(costs, [ballot], money=5)
