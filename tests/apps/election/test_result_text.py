"""The figures in the sentences that say why a vote is valid or void, and why a name is elected or not.

The elections have 20 voters, of whom more than half must take part. In `build_ready_state`, candidates A and B stand
for head, and W, C and D for two seats as members. `begin_count` prints the ballots and opens the box, and makes the
vote void if its figures are faulty.

A ballot paper is written with one character for each of its lines: "o" is a vote for, "-" a blank.
"""

from __future__ import annotations

import pytest

from mulin.apps.election.rules import result_text, voting
from mulin.engines.tally import Outcome, Reason
from tests.apps.election.states import (
    apply_entry,
    begin_count,
    build_opened_state,
    build_ready_state,
    build_state_with_open_seat,
    hold_vote,
    open_box,
    print_ballots,
    seal_box,
    withdraw_candidates,
)


def test_votes_are_numbered_without_the_recommendation():
    # A party branch's election begins with a round that only recommends candidates. All five are then approved.
    state = hold_vote(build_ready_state("party"), ["o-oo-"])
    for key in "ABWCD":
        state = apply_entry(state, "candidate_checked", key=key)

    # A branch needs four fifths to take part, that is 16, so the first vote is void. Printing again begins the second.
    state = begin_count(state, issued=15)
    state = print_ballots(state)

    assert [result_text.format_vote_title(state, vote) for vote in state.votes] == [
        "民主推荐",
        "第 1 次投票",
        "第 2 次投票",
    ]
    explanation = result_text.describe_valid_vote(state, state.votes[0])
    assert "不产生当选人" in explanation[0]


@pytest.mark.parametrize(
    ("build_state", "expected_start"),
    [
        # By default, those who take part are counted by the ballots returned.
        (
            lambda: begin_count(build_ready_state(), issued=14, returned=10),
            "20 人中至少需 11 人参加，实际参加 10 人，本次投票无效。",
        ),
        # With `base="entitled"`, they are counted by who is present, which is everybody who was issued a ballot.
        (
            lambda: begin_count(build_ready_state(base="entitled"), issued=10, returned=7),
            "20 人中至少需 11 人参加，实际参加 10 人，本次投票无效。",
        ),
        (
            lambda: begin_count(build_ready_state(), issued=12, returned=13),
            "收回 13 张，多于发出的 12 张，本次投票无效。",
        ),
        (
            lambda: apply_entry(print_ballots(build_ready_state()), "ballots_voided", reason="印错了"),
            "宣布作废：印错了",
        ),
        # Without B and D, three candidates are left for three seats, and there must be more candidates than seats.
        (lambda: withdraw_candidates(print_ballots(build_ready_state()), "BD"), "有候选人退出，候选人数不足"),
    ],
)
def test_a_void_vote_is_explained_by_its_cause(build_state, expected_start):
    state = build_state()
    assert result_text.describe_void_vote(state, state.votes[0]).startswith(expected_start)


def test_more_issued_than_voters_is_said_before_the_count_begins():
    state = seal_box(print_ballots(build_ready_state()))
    state = open_box(state, papers=(21, 0, 4, 21))  # issued, spoiled, left, returned
    vote = voting.compute_turnout_and_faults(state, state.running_vote, entitled=20, present=None)

    description = result_text.describe_void_vote(state, vote)
    assert description == "发出 21 张，多于有选举权的 20 人，本次投票无效。"


def test_a_valid_vote_names_the_turnout_and_the_votes_that_it_needed():
    # The first vote had 12 ballots and left one seat open. In the second, 13 ballots choose between C and D.
    state = hold_vote(build_state_with_open_seat(), ["o-"] * 13)
    first_vote, second_vote = state.votes

    turnout, first_majority = result_text.describe_valid_vote(state, first_vote)
    _turnout, second_majority = result_text.describe_valid_vote(state, second_vote)

    assert turnout.startswith("本次投票有效：20 人中至少需 11 人参加，即有选举权的人员过半数")
    # A first vote needs more than half of its ballots: 7 of 12.
    assert first_majority.startswith("当选至少需 7 票：参加投票人员过半数赞成")
    # A further vote needs a third of its ballots, rounded up: 5 of 13.
    assert second_majority.startswith("当选至少需 5 票：得票较多者再次投票")


@pytest.mark.parametrize(
    ("reason", "facts", "expected"),
    [
        (Reason.ELECTED, {}, "当选"),
        (Reason.ELECTED, {"carried": 4}, "当选（计入较高职务的 4 票，共 9 票）"),
        (Reason.TOO_FEW_VOTES, {"missing": 2}, "未当选：还差 2 票"),
        # `because` is the key of the relative who ranks first, or else the key of the post already won.
        (Reason.RELATIVE, {"because": "a"}, "未当选：近亲属A排序在前"),
        (Reason.HOLDS_POST, {"because": "head"}, "已当选主任"),
    ],
)
def test_candidate_outcome_is_described(reason, facts, expected):
    outcome = Outcome(post="member", name="C", votes=9, reason=reason, **facts)
    # `name_of` turns a candidate's key into their name. Here the candidate with the key "a" is named "A".
    assert result_text.describe_candidate_outcome(build_opened_state(), outcome, name_of=str.upper) == expected
