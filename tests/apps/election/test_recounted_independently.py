"""Random elections with every kind of setting aside, worked out again from the public entries alone."""

from __future__ import annotations

import json
import random
from collections import Counter

import pytest

from mulin.apps.election.actions import ballot_boxes, candidates, result_objections, results
from mulin.apps.election.rules.paper_tallies import PaperSums
from mulin.core.groups.queries import list_office_holders
from mulin.core.records import checks
from tests.apps.election.election_setup import SEVEN, Poll, make_photo

STEPS = ("recount", "annul", "object", "void", "too few", "offices", "offices")


def fill_seats(votes, seats, min_votes):
    """Most votes win; a tie across the last seat elects none of the tied."""
    ranked_counts = sorted(votes.values(), reverse=True)
    first_loser = ranked_counts[seats] if len(ranked_counts) > seats else -1
    return {key for key, vote_count in votes.items() if vote_count >= min_votes and vote_count > first_loser}


def sum_yes_votes(piles, post):
    yes_votes = Counter()
    for pile in piles:
        for line_post, key, yes, *_other_figures in pile["lines"]:
            if line_post == post:
                yes_votes[key] += yes
    return yes_votes


def recompute_elected(entries):
    """Return who is elected and whether they are in office, without using any of Mulin's code."""
    votes = []
    in_office = False
    for verb, fact in entries:
        if verb == "election_opened":
            seats = fact["seats"]
        elif verb == "ballots_printed":
            votes.append(None)
        elif verb == "result_announced":
            votes[-1] = fact["piles"]
        elif verb == "recount_ordered":
            votes[fact["vote"] - 1 :] = [None] * (len(votes) - fact["vote"] + 2)
        elif verb == "election_annulled":
            votes = [None] * len(votes)

        in_office = verb == "offices_begun" or (in_office and verb not in {"recount_ordered", "election_annulled"})

    elected = {"head": set(), "member": set()}
    for vote_index, piles in enumerate(filter(None, votes)):
        returned = sum(pile["papers"] for pile in piles)
        # Over half in the first vote; a third, rounded up, in a further one.
        min_votes = -(-returned // 3) if vote_index else returned // 2 + 1
        for post, winners in elected.items():
            winners.update(fill_seats(sum_yes_votes(piles, post), seats[post] - len(winners), min_votes))

    return elected, in_office


def count_at_random(poll, rng):
    vote = poll.state.running
    papers = []
    for _ in range(vote.papers.returned):
        marked_keys = {key for post in vote.posts for key in rng.sample(post.names, post.seats) if rng.random() < 0.8}
        papers.append("".join("o" if key in marked_keys else "-" for _post, key in vote.ballot.lines))

    yes_counts = [column.count("o") for column in zip(*papers, strict=True)]
    if rng.random() < 0.5:
        poll.add_up(PaperSums(len(papers), 0, {}, yes_counts, [0] * len(yes_counts), {}))
    else:
        poll.count(papers)

    results.announce_vote_result(photos={1: make_photo()}, **poll.how)

    assert [line.yes for line in poll.state.votes[-1].sums.lines] == yes_counts


def perform_step(poll, step, rng):
    state = poll.state
    if step == "recount" and state.counted:
        result_objections.order_recount(vote=rng.choice(state.counted).number, reason="念错", **poll.how)
        count_at_random(poll, rng)
    elif step == "annul" and state.decided:
        result_objections.annul_election(reason="贿选", **poll.how)
    elif step == "object" and state.counted:
        result_objections.object_to_result(person=None, text="不服", **poll.how)
        result_objections.rule_on_result_objection(
            order=len(state.objections) + 1, upheld=False, reason="查无实据", **poll.how
        )
    elif (
        step == "offices"
        and not state.over
        and any(state.seated.values())
        and (state.may_leave_vacant or not state.open_seats)
    ):
        poll.conclude(vacant=True)
    elif state.open_seats and not state.over:
        poll.print_ballots()
        if step == "void":
            ballot_boxes.declare_running_vote_void(reason="印错了", **poll.how)
        elif step == "too few":
            ballot_boxes.begin_ballot_count(mixed=True, **poll.open(3).how)
        else:
            count_at_random(poll.open(rng.randint(9, 12)), rng)


@pytest.mark.parametrize("seed", range(4))
def test_the_entries_alone_give_the_same_people_after_every_step(world, seed):
    rng = random.Random(seed)
    poll = Poll(world.committee).list_representatives(12, 12)
    for name, post in SEVEN.items():  # all women, so that no seat is kept
        candidates.nominate_candidate(
            who=name, posts=[post], woman=True, proposer="party", checker="选举委员会", **poll.how
        )

    for step in [step_name for random_step in rng.sample(STEPS, len(STEPS)) for step_name in ("vote", random_step)]:
        perform_step(poll, step, rng)
        entries = poll.row.thread.entries.order_by("seq").values_list("verb", "payload")
        elected, in_office = recompute_elected((verb, json.loads(payload)) for verb, payload in entries)
        file = poll.file
        assert {post: set(keys) for post, keys in file.state.seated.items()} == elected
        names = {file.get_candidate_name(key) for keys in elected.values() for key in keys if in_office}
        assert {office.holder_name for office in list_office_holders(world.committee, poll.today)} == names

    assert {"recount_ordered", "election_annulled"} & {verb for verb, _payload in entries}
    assert list(checks.run_integrity_checks()) == []
