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


def compute_equal_shares_by_definition(costs, ballots, money, total):
    """Apply the definition of equal shares voter by voter, in exact fractions."""
    purses = [Fraction(total, len(ballots))] * len(ballots)
    chosen = []
    while True:
        offers = []
        for key in (key for key in costs if key not in chosen and costs[key] <= money):
            supporter_purses = sorted(purse for purse, ballot in zip(purses, ballots, strict=True) if key in ballot)
            caps = [
                Fraction(costs[key] - sum(supporter_purses[:exhausted]), len(supporter_purses) - exhausted)
                for exhausted in range(len(supporter_purses))
            ]
            offers += [
                (cap / costs[key], key)
                for cap in caps
                if sum(min(cap, purse) for purse in supporter_purses) == costs[key]
            ]

        if not offers:
            return chosen

        price_share, key = min(offers)
        chosen.append(key)
        purses = [
            max(0, purse - price_share * costs[key]) if key in ballot else purse
            for purse, ballot in zip(purses, ballots, strict=True)
        ]


def test_equal_shares_is_its_definition_with_add1():
    for costs, ballots, money in generate_polls(150):
        if not ballots:
            assert equal_shares(costs, ballots, money).chosen == ()
            continue

        total = money
        chosen = compute_equal_shares_by_definition(costs, ballots, money, money)

        assert list(equal_shares(costs, ballots, money, step=0).chosen) == chosen

        ticked_keys = {key for ballot in ballots for key in ballot}
        while any(sum(costs[key] for key in (*chosen, extra_key)) <= money for extra_key in ticked_keys - set(chosen)):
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
        for line in outcome.lines[len(outcome.chosen) :]:
            assert line.money_missing == max(0, line.cost - outcome.left)
            assert line.ticks_missing > 0 or line.shares_missing > 0 or line.cost > money


def test_the_missing_ticks_are_the_fewest_that_would_have_done():
    for costs, ballots, money in generate_polls(150):
        for line in most_ticks(costs, ballots, money).lines:
            for extra_ticks in range(1, line.ticks_missing + 1):
                chosen = most_ticks(costs, ballots + [[line.key]] * extra_ticks, money).chosen
                assert (line.key in chosen) == (extra_ticks == line.ticks_missing)


def test_a_tie_is_left_to_people_and_so_is_what_follows_it():
    outcome = most_ticks({"a": 3, "b": 4, "c": 4, "d": 1, "e": 1}, ["abcd", "abc", "a"], 8)
    assert [line.state for line in outcome.lines] == ["chosen", "tied", "tied", "waiting", "out"]
    assert (outcome.ties, outcome.left) == ((("b", "c"),), 5)
    assert most_ticks({"b": 4, "c": 4}, ["bc"], 8).ties == ()


@pytest.mark.parametrize("rule", [most_ticks, equal_shares])
@pytest.mark.parametrize(("costs", "ballot"), [({"a": 0}, "a"), ({"a": 1}, "b")])
def test_invalid_cost_or_ballot_is_refused(rule, costs, ballot):
    with pytest.raises(ValueError, match=r"positive|no option"):
        rule(costs, [ballot], 5)
