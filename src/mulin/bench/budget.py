"""Benchmark of the most-votes and Equal Shares budget rules against pabutools and official results."""

from __future__ import annotations

import importlib
from collections.abc import Callable, Iterator
from functools import partial

from mulin.bench import Figure, Options, is_comparison_library_installed, time_callables_in_alternation
from mulin.bench.pabulib import Poll, generate_budget_poll, load_budget_polls
from mulin.engines import budget

TITLE = "Budget: most ticks and Equal Shares with add1, beside pabutools and official results"
PEER = "pabutools"
ROUNDS = 3
RULES: dict[str, Callable[..., budget.Outcome]] = {
    "ticks": budget.most_ticks,
    "shares": partial(budget.equal_shares, step=1),
}


def run(options: Options) -> Iterator[Figure]:
    """Measure the speed of the participatory budget rules and check their winners."""
    found = load_budget_polls(options)
    for poll in found:
        if poll.rule == "equalshares/add1":
            chosen = set(RULES["shares"](poll.costs, poll.ballots, poll.money).chosen)
            right = len(chosen & poll.selected) - len(chosen - poll.selected)
            yield Figure(f"official.{poll.name}", right, target=len(poll.selected), at_most=False, note="winners")
    for name in RULES:
        yield from _compare_with_pabutools(name, found)
    large = generate_budget_poll(3000, 20)
    took = time_callables_in_alternation(3, ours=lambda: budget.equal_shares(large.costs, large.ballots, large.money))[
        "ours"
    ]
    yield Figure(
        "survey3000.cpu_s", took.cpu_s, "s", 3, note="made up: 20 options, steps of one percent, as in surveys"
    )


def _compute_pabutools_winners(rule: str, poll: Poll) -> set[str]:
    """Return pabutools' winners for the same poll, with equal ballots grouped and ties in listed order."""
    election, rules, ties = (importlib.import_module(f"{PEER}.{part}") for part in ("election", "rules", "tiebreaking"))
    projects = {key: election.Project(key, cost) for key, cost in poll.costs.items() if cost <= poll.money}
    instance = election.Instance(projects.values(), budget_limit=poll.money)
    ticked = [[projects[key] for key in sorted(ticks) if key in projects] for ticks in poll.ballots]
    profile = election.ApprovalMultiProfile([election.FrozenApprovalBallot(one) for one in ticked])
    order = list(projects)
    how = {
        "sat_class": election.Cost_Sat,
        "tie_breaking": ties.TieBreakingRule(lambda _i, _p, one: order.index(one.name)),
    }
    if rule == "ticks":
        return {one.name for one in rules.greedy_utilitarian_welfare(instance, profile, **how)}
    return {one.name for one in rules.method_of_equal_shares(instance, profile, voter_budget_increment=1, **how)}


def _compare_with_pabutools(rule: str, found: list[Poll]) -> Iterator[Figure]:
    there = is_comparison_library_installed(PEER)
    ours = []
    theirs = []
    differing = []
    tied = []
    for poll in found:
        runs: dict[str, Callable[[], object]] = {"ours": partial(RULES[rule], poll.costs, poll.ballots, poll.money)}
        outcome = RULES[rule](poll.costs, poll.ballots, poll.money)
        tied += [f"{poll.name} ({' = '.join(tie)})" for tie in outcome.ties]
        if there:
            runs["peer"] = partial(_compute_pabutools_winners, rule, poll)
            differing += [poll.name] if _compute_pabutools_winners(rule, poll) != set(outcome.chosen) else []
        took = time_callables_in_alternation(ROUNDS, **runs)
        ours.append(took["ours"].cpu_s)
        theirs += [took["peer"].cpu_s] if there else []
    yield Figure(f"{rule}.ties", len(tied), note="; ".join(tied))
    peer = sum(theirs) if there else None
    yield Figure(f"{rule}.cpu_s", sum(ours), "s", ROUNDS, PEER, peer, peer, note=f"{len(found)} polls")
    if there:
        same = len(found) - len(differing)
        yield Figure(f"{rule}.same_winners", same, target=len(found), at_most=False, note="; ".join(differing))
        worst = max(one / max(other, 1e-6) for one, other in zip(ours, theirs, strict=True))
        yield Figure(
            f"{rule}.worst_ratio", worst, "x", target=1, note="ours over the peer's, in the least favourable poll"
        )
