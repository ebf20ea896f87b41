from __future__ import annotations

import random
from dataclasses import replace
from typing import Any, NamedTuple

import pytest

from mulin.core.meetings import rules as meetings
from mulin.engines import tally
from mulin.engines.tally import Ballot, Base, Line, Post, Reading, Rules, Share, Sums, Turnout, Twice, Voids, WriteIns

# A reading has one mark for each printed name, in order: "o" for, "x" against, "-" blank, "?" unclear or void.
# The marks on TWO_POSTS are thus for: A as chair, B as chair, B as member, C as member, D as member.
# A name needs more than half of the papers by default, which is 21 of 41.
TWO_POSTS = Ballot((Post("chair", seats=1, names=("A", "B")), Post("member", seats=2, names=("B", "C", "D"))))
FULL_TURNOUT = Turnout(due=41, present=41, issued=41, returned=41)


class Decision(NamedTuple):
    """A decided vote; `reasons` reads like "A:elected B:outvoted"."""

    reasons: str
    result: Any
    next_ballot: Ballot | None


def decide_vote(posts, rules=None, turnout=FULL_TURNOUT, **facts):
    """Decide a vote of 41 papers given as {post: (seats, {name: votes})}."""
    rules = rules or Rules()
    ballot_posts = []
    lines = []
    for post, (seats, votes_by_name) in posts.items():
        ballot_posts.append(Post(post, seats, names=tuple(votes_by_name)))
        for name, votes in votes_by_name.items():
            lines.append(Line(post, name, yes=votes, no=0, blank=41 - votes, void=0))

    ballot = Ballot(tuple(ballot_posts))
    sums = Sums(papers=41, void=0, void_posts=dict.fromkeys(posts, 0), lines=tuple(lines))
    result = tally.decide(ballot, rules, sums, turnout, **facts)
    next_ballot = tally.second_vote(ballot, rules, result, women=facts.get("women", ()))
    reasons = " ".join(f"{outcome.name}:{outcome.reason}" for outcome in result.outcomes)
    return Decision(reasons, result, next_ballot)


def test_meetings_count_with_the_same_share():
    assert meetings.Share is Share


@pytest.mark.parametrize(
    ("rules", "marks", "counts_as"),
    [
        # Two votes for the one chair.
        (Rules(), "oo-ox", "??-ox"),
        (Rules(too_many=Voids.BALLOT), "oo-ox", "?????"),
        # An unclear mark for the chair.
        (Rules(), "o?-ox", "o?-ox"),
        (Rules(unclear=Voids.POST), "o?-ox", "??-ox"),
        (Rules(unclear=Voids.BALLOT), "o?-ox", "?????"),
        # The second and third marks are both for B, as the chair and as a member.
        (Rules(), "-ooo-", "-ooo-"),  # both votes count
        (Rules(twice=Twice.HIGHER), "-ooo-", "-o?o-"),  # only the vote for the higher post counts
        (Rules(twice=Twice.LINES), "-ooo-", "-??o-"),  # both votes for B are void, but the one for C counts
        (Rules(twice=Twice.POSTS), "-ooo-", "?????"),  # all marks under the two posts are void
        (Rules(twice=Twice.BALLOT), "-ooo-", "?????"),  # the whole paper is void
    ],
)
def test_faulty_marks_void_what_the_rules_say(rules, marks, counts_as):
    assert tally.effective(TWO_POSTS, rules, Reading(marks)).marks == counts_as


@pytest.mark.parametrize(
    ("write_ins", "marks", "votes"),
    [
        pytest.param(WriteIns.FREE, "--o--", 1, id="free_with_a_seat_left"),
        pytest.param(WriteIns.FREE, "o-oo-", 0, id="free_but_one_vote_too_many"),
        pytest.param(WriteIns.NEVER, "--ox-", 0, id="never"),
        pytest.param(WriteIns.AFTER_AGAINST, "--o--", 0, id="without_the_needed_vote_against"),
        pytest.param(WriteIns.AFTER_AGAINST, "--ox-", 1, id="with_the_needed_vote_against"),
    ],
)
def test_write_in_counts_only_where_the_rules_allow(write_ins, marks, votes):
    reading = Reading(marks, written=(("member", "Z"),))

    sums = tally.count(TWO_POSTS, Rules(write_ins=write_ins), [reading])

    assert sum(line.yes for line in sums.lines if line.written) == votes


def test_a_struck_line_spoils_nothing():
    """Three votes for the two members' seats would void that post, but the one for the struck-out D is not counted."""
    ballot = replace(TWO_POSTS, struck=frozenset("D"))
    assert tally.effective(ballot, Rules(), Reading("o-ooo")).marks == "o-oo?"
    # Nor does it matter if two typists read the mark for D differently.
    assert not tally.differences(ballot, Reading("o-ooo"), Reading("o-oo-"))


@pytest.mark.parametrize(
    "reading",
    [Reading("o"), Reading("o-1--"), Reading("-----", written=(("king", "Z"),))],
    ids=["too_few_marks", "unknown_mark", "unknown_post"],
)
def test_a_reading_of_another_ballot_is_refused(reading):
    with pytest.raises(ValueError, match=r"one mark|written in"):
        tally.count(TWO_POSTS, Rules(), [reading])


def test_sums_that_do_not_add_up_are_refused():
    with pytest.raises(ValueError, match="do not add up"):
        Sums(papers=41, void=0, void_posts={"member": 0}, lines=(Line("member", "A", yes=30, no=5, blank=5, void=0),))


def test_two_typists_readings_are_reconciled():
    write_in_y = ("member", "Y")
    write_in_z = ("member", "Z")
    first_readings = {
        1: Reading("o----", (write_in_y, write_in_z)),
        2: Reading("o----"),
        3: Reading(void=True),
        5: Reading("-----"),
    }
    second_readings = {
        1: Reading("o----", (write_in_z, write_in_y)),
        2: Reading("o----", (write_in_z,)),
        3: Reading("-----"),
    }
    table = tally.reconcile(TWO_POSTS, first_readings, second_readings)

    assert list(table.agreed) == [1]
    assert list(table.disputed) == [2, 3]
    assert table.waiting == (5,)
    assert table.skipped == (4,)
    assert table.disputed[2] == (tally.Difference("member", "Z", first="-", second="o"),)

    settled_table = tally.reconcile(TWO_POSTS, first_readings, second_readings, decided={2: Reading("-o---")})
    assert settled_table.agreed[2].marks == "-o---"


@pytest.mark.parametrize(
    ("turnout", "fault"),
    [
        (Turnout(due=50, present=41, issued=40, returned=41), "more_than_issued"),
        (Turnout(due=82, present=41, issued=41, returned=41), "too_few"),
        (Turnout(due=40, present=41, issued=41, returned=41), "more_than_due"),
        (Turnout(due=50, present=42, issued=42, returned=42), "not_all_counted"),
    ],
)
def test_a_void_vote_elects_nobody_and_is_repeated(turnout, fault):
    reasons, result, next_ballot = decide_vote({"member": (1, {"A": 41, "B": 0})}, turnout=turnout)

    assert result.faults == (fault,)
    assert reasons == "A:vote_void B:vote_void"
    assert next_ballot.vote == 1  # the first vote again, not a second one


@pytest.mark.parametrize(
    ("base", "needed"), [(Base.RETURNED, 21), (Base.ISSUED, 23), (Base.PRESENT, 24), (Base.DUE, 26)]
)
def test_the_majority_is_taken_of_its_base(base, needed):
    turnout = Turnout(due=50, present=46, issued=44, returned=41)

    reasons, result, _next_ballot = decide_vote(
        {"member": (2, {"A": needed, "B": needed - 1})}, Rules(base=base), turnout
    )

    assert reasons == "A:elected B:too_few_votes"
    assert result.needed == needed


def test_only_the_tied_stand_again():
    reasons, _result, next_ballot = decide_vote({"member": (2, {"A": 30, "B": 22, "C": 22, "D": 21})})
    assert reasons == "A:elected B:tied C:tied D:outvoted"
    assert next_ballot.posts == (Post("member", seats=1, names=("B", "C"), held=("A",)),)


@pytest.mark.parametrize(("votes", "complete"), [(14, True), (13, False)])  # of 41 papers
def test_a_third_is_enough_in_the_second_vote(votes, complete):
    rules = Rules(second_majority=Share(1, 3))
    next_ballot = decide_vote({"member": (2, {"A": 30, "B": 20, "C": 9, "D": 9, "E": 8})}, rules).next_ballot

    # Only A reaches 21 votes, so one seat stays open. One name more than the open seats stands again, as does anybody
    # who is level with the last of them: B and C, and D with as many votes as C.
    assert next_ballot.posts[0].names == ("B", "C", "D")

    papers = [Reading("o--")] * votes + [Reading("---")] * (41 - votes)
    sums = tally.count(next_ballot, rules, papers)
    result = tally.decide(next_ballot, rules, sums, FULL_TURNOUT)

    assert result.complete is complete


@pytest.mark.parametrize(
    ("womens_votes", "reasons", "standing_again"),
    [
        ({"W": 29, "X": 3}, "A:elected W:elected B:outvoted X:too_few_votes", None),
        ({"W": 21, "X": 3}, "A:elected B:seat_kept W:womans_seat X:too_few_votes", None),
        ({"W": 20, "X": 3}, "A:elected B:seat_kept W:too_few_votes X:too_few_votes", ("W", "X")),
        ({"W": 21, "X": 21}, "A:elected B:seat_kept W:tied X:tied", ("W", "X")),
    ],
)
def test_one_seat_is_reserved_for_a_woman(womens_votes, reasons, standing_again):
    """A and B both have the 21 votes needed, but one of the two seats must go to a woman, W or X.

    "seat_kept" means that a candidate is not elected, because the seat is kept for a woman. "womans_seat" means that a
    woman is elected to it although a man had more votes. If no woman wins it, the women stand again.
    """
    posts = {"member": (2, {"A": 30, "B": 25, **womens_votes})}

    decision = decide_vote(posts, Rules(women=1), women="WX")

    assert decision.reasons == reasons
    if standing_again is None:
        assert decision.next_ballot is None
    else:
        assert decision.next_ballot.posts[0].names == standing_again


def test_a_woman_in_the_chair_frees_the_seat():
    decision = decide_vote({"chair": (1, {"W": 30}), "member": (1, {"A": 30})}, Rules(women=1), women="W")
    assert decision.result.complete


def test_of_relatives_the_higher_post_stays_then_more_votes():
    posts = {"chair": (1, {"A": 21}), "member": (2, {"B": 40, "C": 30, "D": 25, "E": 22})}
    decision = decide_vote(posts, relatives=[("A", "B"), ("D", "C")])
    assert decision.reasons == "A:elected B:relative C:elected D:relative E:elected"


def test_level_relatives_are_tied_for_one_seat():
    reasons, _result, next_ballot = decide_vote({"member": (2, {"A": 30, "B": 30, "C": 22})}, relatives=[("A", "B")])
    assert reasons == "A:tied_relatives B:tied_relatives C:elected"
    assert next_ballot.posts[0].seats == 1


def test_votes_are_carried_down_only_by_rule():
    posts = {"chair": (1, {"A": 25, "B": 15}), "member": (1, {"A": 3, "B": 10, "C": 22})}
    without_rule = decide_vote(posts)
    carried_down = decide_vote(posts, Rules(twice=Twice.HIGHER, carry_down=True))

    assert without_rule.result.seated == {"chair": ("A",), "member": ("C",)}
    assert carried_down.result.seated == {"chair": ("A",), "member": ("B",)}  # B's 15 + 10 beat C's 22


def test_a_member_who_wins_the_chair_later_leaves_her_seat():
    # B is elected as a member, but nobody as the chair. The next ballot has only A and B for the chair.
    next_ballot = decide_vote({"chair": (1, {"A": 20, "B": 20}), "member": (1, {"B": 30, "C": 5})}).next_ballot
    paper_for_b = Reading("-o")
    sums = tally.count(next_ballot, Rules(), [paper_for_b] * 41)
    result = tally.decide(next_ballot, Rules(), sums, FULL_TURNOUT)

    assert (result.seated, result.open_seats) == ({"chair": ("B",), "member": ()}, {"chair": 0, "member": 1})
    assert [outcome.name for outcome in result.vacated] == ["B"]


def draw_ballot(rng):
    """Draw a ballot of seven lines, on which at most one person is struck out."""
    chair = Post("chair", seats=1, names=tuple(rng.sample("ABCD", 2)))
    members = Post("member", seats=3, names=tuple(rng.sample("ABCDEFG", 5)))
    struck_count = rng.randrange(2)
    return Ballot((chair, members), struck=frozenset(rng.sample("ABCDEFG", struck_count)))


def draw_paper(rng):
    marks = "".join(rng.choices("ox-?", weights=[8, 2, 9, 1], k=7))
    write_ins = (("member", "Z"),) if rng.random() < 0.2 else ()
    return Reading(marks, write_ins)


def collect_outcomes(result):
    return {(outcome.post, outcome.name, outcome.reason) for outcome in result.outcomes}


def test_random_votes_keep_the_invariants():
    rng = random.Random(1)
    turnout = Turnout(due=9, present=9, issued=9, returned=9)
    for _ in range(400):
        ballot = draw_ballot(rng)
        rules = Rules(majority=rng.choice([None, Share(1, 3)]), twice=rng.choice(list(Twice)), women=rng.randrange(2))
        women = rng.sample("ABCDEFGZ", 3)
        relatives = [tuple(rng.sample("ABCDEFG", 2)) for _ in range(2)]
        papers = [draw_paper(rng) for _ in range(9)]

        # Counting at two tables gives the same sums as counting at one.
        sums = tally.count(ballot, rules, papers)
        sums_by_table = [tally.count(ballot, rules, papers[4:]), tally.count(ballot, rules, papers[:4])]
        assert sums == tally.total(ballot, sums_by_table)

        # Nobody holds two seats, no two relatives sit together, and a complete result has its woman.
        result = tally.decide(ballot, rules, sums, turnout, women=women, relatives=relatives)
        names = [outcome.name for outcome in result.elected]
        assert len(set(names)) == len(names)
        assert not any(set(pair) <= set(names) for pair in relatives)
        assert all(0 <= result.tied_seats[key] <= result.open_seats[key] for key in ("chair", "member"))
        if result.complete and rules.women:
            assert set(names) & set(women)

        next_ballot = tally.second_vote(ballot, rules, result, women=women)
        assert (next_ballot is None) == result.complete

        # The printed order never decides.
        reversed_sums = replace(sums, lines=sums.lines[::-1])
        reversed_result = tally.decide(ballot, rules, reversed_sums, turnout, women=women, relatives=relatives)
        assert collect_outcomes(reversed_result) == collect_outcomes(result)
