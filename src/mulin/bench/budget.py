"""Benchmark of the most-votes and Equal Shares budget rules against pabutools and official results.

Equal Shares gives every voter the same share of the money, and then raises the shares step by step while more options
fit. The variant "add1" raises them by one unit of money at a time (`step=1`). Without `step`, a step is one percent.

A `Figure` reaches its `target` if its value is at most the target or, with `at_most=False`, at least the target.
"""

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
    polls = load_budget_polls(options)
    for poll in polls:
        if poll.rule == "equalshares/add1":
            winners = set(RULES["shares"](poll.costs, poll.ballots, poll.money).chosen)
            score = len(winners & poll.selected) - len(winners - poll.selected)  # right winners less wrong ones
            yield Figure(f"official.{poll.name}", score, target=len(poll.selected), at_most=False, note="winners")

    for name in RULES:
        yield from _compare_with_pabutools(name, polls)

    large_poll = generate_budget_poll(voters=3000, options=20)
    count_large_poll = partial(budget.equal_shares, large_poll.costs, large_poll.ballots, large_poll.money)
    timing = time_callables_in_alternation(ROUNDS, ours=count_large_poll)["ours"]
    yield Figure(
        "survey3000.cpu_s",
        timing.cpu_s,
        unit="s",
        rounds=ROUNDS,
        note="made up: 20 options, steps of one percent, as in surveys",
    )


def _compute_pabutools_winners(rule: str, poll: Poll) -> set[str]:
    """Return pabutools' winners for the same poll, with equal ballots grouped and ties in listed order."""
    election = importlib.import_module(f"{PEER}.election")
    rules = importlib.import_module(f"{PEER}.rules")
    tiebreaking = importlib.import_module(f"{PEER}.tiebreaking")

    projects = {
        project_id: election.Project(project_id, cost) for project_id, cost in poll.costs.items() if cost <= poll.money
    }
    instance = election.Instance(projects.values(), budget_limit=poll.money)
    ballots = [
        [projects[project_id] for project_id in sorted(ticks) if project_id in projects] for ticks in poll.ballots
    ]
    profile = election.ApprovalMultiProfile([election.FrozenApprovalBallot(ballot) for ballot in ballots])

    listed_order = list(projects)
    rule_options = {
        "sat_class": election.Cost_Sat,
        "tie_breaking": tiebreaking.TieBreakingRule(
            lambda _instance, _profile, project: listed_order.index(project.name)
        ),
    }
    if rule == "ticks":
        return {project.name for project in rules.greedy_utilitarian_welfare(instance, profile, **rule_options)}

    return {
        project.name
        for project in rules.method_of_equal_shares(instance, profile, voter_budget_increment=1, **rule_options)
    }


def _compare_with_pabutools(rule: str, polls: list[Poll]) -> Iterator[Figure]:
    has_peer = is_comparison_library_installed(PEER)
    our_times = []
    peer_times = []
    differing_polls = []
    tie_notes = []

    for poll in polls:
        runs: dict[str, Callable[[], object]] = {"ours": partial(RULES[rule], poll.costs, poll.ballots, poll.money)}
        outcome = RULES[rule](poll.costs, poll.ballots, poll.money)
        tie_notes += [f"{poll.name} ({' = '.join(tie)})" for tie in outcome.ties]
        if has_peer:
            runs["peer"] = partial(_compute_pabutools_winners, rule, poll)
            if _compute_pabutools_winners(rule, poll) != set(outcome.chosen):
                differing_polls.append(poll.name)

        timings = time_callables_in_alternation(ROUNDS, **runs)
        our_times.append(timings["ours"].cpu_s)
        if has_peer:
            peer_times.append(timings["peer"].cpu_s)

    yield Figure(f"{rule}.ties", len(tie_notes), note="; ".join(tie_notes))
    peer_total = sum(peer_times) if has_peer else None
    yield Figure(
        f"{rule}.cpu_s",
        sum(our_times),
        unit="s",
        rounds=ROUNDS,
        peer=PEER,
        peer_value=peer_total,
        target=peer_total,
        note=f"{len(polls)} polls",
    )
    if has_peer:
        same_count = len(polls) - len(differing_polls)
        yield Figure(
            f"{rule}.same_winners", same_count, target=len(polls), at_most=False, note="; ".join(differing_polls)
        )
        worst_ratio = max(
            our_time / max(peer_time, 1e-6) for our_time, peer_time in zip(our_times, peer_times, strict=True)
        )
        yield Figure(
            f"{rule}.worst_ratio",
            worst_ratio,
            unit="x",
            target=1,
            note="ours over the peer's, in the least favourable poll",
        )
