"""Random elections with every kind of setting aside, worked out again from the public entries alone.

Twelve representatives elect one head and four members from `SEVEN`, which maps seven names to the post that each
stands for. A vote is valid if at least nine take part. Entries and ballots identify a candidate by a key, not by name.
`poll.file` loads the election afresh, with its candidates' names, and `poll.state` is short for `poll.file.state`.
"""

from __future__ import annotations

import json
import math
import random
from collections import Counter

import pytest

from mulin.apps.election.actions import ballot_boxes, candidates, result_objections, results
from mulin.apps.election.rules.paper_tallies import PaperSums
from mulin.core.groups.queries import list_office_holders
from mulin.core.records import checks
from tests.apps.election.election_setup import SEVEN, Poll, make_photo

# What may happen between two votes; `perform_step` carries each out. Beginning the offices is tried twice.
STEPS = ("recount", "annul", "object", "void", "too few", "offices", "offices")


def fill_seats(yes_by_candidate, seats, min_yes):
    """The highest counts win; a tie across the last seat elects none of the tied."""
    ranked_counts = sorted(yes_by_candidate.values(), reverse=True)
    best_losing_count = ranked_counts[seats] if len(ranked_counts) > seats else -1
    return {key for key, yes in yes_by_candidate.items() if yes >= min_yes and yes > best_losing_count}


def sum_yes_votes(piles, post):
    """A pile is the published sums of one or more counting tables."""
    yes_votes = Counter()
    for pile in piles:
        for line_post, key, yes, *_other_figures in pile["lines"]:
            if line_post == post:
                yes_votes[key] += yes
    return yes_votes


def recompute_elected(entries):
    """Return who is elected and whether they are in office, without using any of Mulin's code."""
    votes = []  # the piles of each vote; None while it has no result that stands
    in_office = False
    for verb, fact in entries:
        if verb == "election_opened":
            seats = fact["seats"]
        elif verb == "ballots_printed":
            votes.append(None)
        elif verb == "result_announced":
            votes[-1] = fact["piles"]
        elif verb == "offices_begun":
            in_office = True
        elif verb == "recount_ordered":
            # That vote and all later ones are set aside, and the recount is a new vote. Entries refer to a vote by its
            # position, counted from 1, so the votes that are set aside keep their places in the list.
            for vote_index in range(fact["vote"] - 1, len(votes)):
                votes[vote_index] = None
            votes.append(None)
            in_office = False
        elif verb == "election_annulled":
            votes = [None] * len(votes)
            in_office = False

    standing_results = [piles for piles in votes if piles]
    return elect_from_votes(standing_results, seats), in_office


def elect_from_votes(votes, seats):
    elected = {"head": set(), "member": set()}
    for vote_index, piles in enumerate(votes):
        returned = sum(pile["papers"] for pile in piles)
        # Over half in the first vote; a third, rounded up, in a further one.
        min_yes = returned // 2 + 1 if vote_index == 0 else math.ceil(returned / 3)
        for post, winners in elected.items():
            open_seats = seats[post] - len(winners)
            winners.update(fill_seats(sum_yes_votes(piles, post), open_seats, min_yes))

    return elected


def draw_paper(vote, rng):
    """Return a random ballot paper, with one character for each line of the ballot: "o" in favour, "-" blank.

    For each post it picks as many candidates as there are seats, and marks each four times out of five. Despite its
    name, `post.names` holds the candidates' keys.
    """
    marked_keys = set()
    for post in vote.posts:
        picked_keys = rng.sample(post.names, post.seats)
        marked_keys |= {key for key in picked_keys if rng.random() < 0.8}
    return "".join("o" if key in marked_keys else "-" for _post, key in vote.ballot.lines)


def count_at_random(poll, rng):
    vote = poll.state.running_vote
    papers = [draw_paper(vote, rng) for _ in range(vote.papers.returned)]

    yes_counts = [marks_of_line.count("o") for marks_of_line in zip(*papers, strict=True)]

    # Half of the counts are entered as sums from a tally sheet, the others paper by paper.
    if rng.random() < 0.5:
        no_counts = [0] * len(yes_counts)
        poll.add_up(PaperSums(papers=len(papers), void=0, spoiled={}, yes=yes_counts, no=no_counts, written={}))
    else:
        poll.count(papers)

    results.announce_vote_result(photos={1: make_photo()}, **poll.how)

    assert [line.yes for line in poll.state.votes[-1].sums.lines] == yes_counts


def can_begin_offices(state):
    if state.is_over or not any(state.seated.values()):
        return False
    return state.may_leave_vacant or not state.open_seats


def hold_vote_if_due(poll, step, rng):
    """Hold a vote if seats are open. It ends without a result if `step` is "void" or "too few"."""
    state = poll.state
    if not state.open_seats or state.is_over:
        return

    poll.print_ballots()
    if step == "void":
        ballot_boxes.declare_running_vote_void(reason="印错了", **poll.how)
    elif step == "too few":
        poll.open(issued=3)  # only three take a ballot, so beginning the count makes the vote void
        ballot_boxes.begin_ballot_count(mixed=True, **poll.how)  # `mixed` confirms that the ballots were shuffled
    else:
        poll.open(issued=rng.randint(9, 12))
        count_at_random(poll, rng)


def perform_step(poll, step, rng):
    """Carry out one of `STEPS`, or "vote". A step that the election does not allow now becomes an ordinary vote."""
    state = poll.state
    # `counted_votes` are the votes whose published totals still stand.
    if step == "recount" and state.counted_votes:
        result_objections.order_recount(vote=rng.choice(state.counted_votes).number, reason="念错", **poll.how)
        count_at_random(poll, rng)
    elif step == "annul" and state.counted_votes:
        result_objections.annul_election(reason="贿选", **poll.how)
    elif step == "object" and state.counted_votes:
        new_objection_order = len(state.objections) + 1  # objections are numbered from 1
        result_objections.object_to_result(person=None, text="不服", **poll.how)
        result_objections.rule_on_result_objection(
            order=new_objection_order, upheld=False, reason="查无实据", **poll.how
        )
    elif step == "offices" and can_begin_offices(state):
        poll.conclude(vacant=True)
    else:  # "vote", "void", "too few", or a step that is not allowed now
        hold_vote_if_due(poll, step, rng)


@pytest.mark.parametrize("seed", range(4))
def test_the_entries_alone_give_the_same_people_after_every_step(world, seed):
    rng = random.Random(seed)
    poll = Poll(world.committee).list_representatives(listed=12, came=12)
    # If no woman is elected, the last seat is reserved for one. `recompute_elected` does not know that rule, so all
    # the candidates are women.
    for name, post in SEVEN.items():
        candidates.nominate_candidate(
            who=name, posts=[post], woman=True, proposer="party", checker="选举委员会", **poll.how
        )

    # Each item of `STEPS` is taken in random order, after a vote if one is due.
    steps = []
    for shuffled_step in rng.sample(STEPS, len(STEPS)):
        steps += ["vote", shuffled_step]

    for step in steps:
        perform_step(poll, step, rng)
        entries = poll.row.thread.entries.order_by("seq").values_list("verb", "payload")
        elected, in_office = recompute_elected((verb, json.loads(payload)) for verb, payload in entries)

        file = poll.file
        assert {post: set(keys) for post, keys in file.state.seated.items()} == elected

        elected_keys = elected["head"] | elected["member"]
        serving_keys = elected_keys if in_office else set()
        serving_names = {file.get_candidate_name(key) for key in serving_keys}
        assert {office.holder_name for office in list_office_holders(world.committee, poll.today)} == serving_names

    verbs = {verb for verb, _payload in entries}
    assert "recount_ordered" in verbs or "election_annulled" in verbs
    assert list(checks.run_integrity_checks()) == []
