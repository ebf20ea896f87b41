"""One vote: ballots that add up, turnout, tables and the majority, each limit tested on both sides.

A paper is a character for each printed name, in the ballot's order: "o" for, "x" against, "-" blank.
`build_ready_state` has 20 voters and one station. A and B stand for head, and W (a woman), C and D for two members'
seats, in that order on the ballot. Box n is sealed with the number "Sn" and its handover has the digest "Dn".
"""

from __future__ import annotations

from typing import NamedTuple

import pytest

from mulin.apps.election.rules import voting
from mulin.apps.election.rules.state import BallotFigures, CandidateState, ClosedTable
from mulin.engines.tally import Reading, Turnout
from tests.apps.election.states import (
    DAY,
    add_tables,
    announce_result,
    apply_entry,
    begin_count,
    build_elected_state,
    build_opened_state,
    build_pile,
    build_ready_state,
    build_state_with_open_seat,
    expect_refusal,
    hold_vote,
    moment,
    nominate_candidates,
    open_box,
    post_notice,
    print_ballots,
    seal_box,
    withdraw_candidates,
)


class Papers(NamedTuple):
    """The ballots of one box, as `open_box` takes them."""

    issued: int
    spoiled: int
    left: int
    returned: int


def build_state_with_two_boxes():
    """A station and a mobile box, 25 ballots."""
    return print_ballots(apply_entry(build_ready_state(), "box_added", box=2, mobile=True))


def build_confirmed_branch():
    """A party branch after its recommendation, with all five candidates confirmed."""
    state = hold_vote(build_ready_state("party"), ["o-oo-"] * 3)
    for key in "ABWCD":
        state = apply_entry(state, "candidate_checked", key=key)
    return state


def test_ballots_are_printed_in_the_order_of_their_entry():
    def print_in_order(heads, members):
        names = {"head": list(heads), "member": list(members)}
        return apply_entry(build_ready_state(), "ballots_printed", names=names, printed=25, listed=20)

    vote = print_in_order(heads="BA", members="DWC").running_vote

    assert (vote.number, vote.printed) == (1, 25)
    assert [key for _post, key in vote.ballot.lines] == ["B", "A", "D", "W", "C"]

    with expect_refusal("候选人信息不一致"):
        print_in_order(heads="AB", members="WC")


def build_state_with_mobile_box_only():
    state = apply_entry(build_ready_state(), "box_added", box=2, mobile=True)
    return apply_entry(state, "box_removed", box=1)


@pytest.mark.parametrize(
    ("build_state", "message"),
    [
        (lambda: print_ballots(build_ready_state()), "上一次投票尚无结果"),
        (build_elected_state, "已选满"),
        (lambda: apply_entry(build_ready_state(), "box_removed", box=1), "先设置投票站"),
        (build_state_with_mobile_box_only, "先设置投票站"),
        # `by` is the change in the list's length. Even if that is 0, the posted list is out of date.
        (lambda: apply_entry(build_ready_state(), "voters_changed", by=0), "重新张贴"),
        # A ballot needs one candidate more than its three seats, and only A, W and C are left.
        (lambda: withdraw_candidates(build_ready_state(), "BD"), "至少需 4 名"),
    ],
    ids=["vote_running", "seats_filled", "no_box", "mobile_box_only", "list_changed", "too_few_candidates"],
)
def test_what_stops_the_printing(build_state, message):
    state = build_state()
    with expect_refusal(message):
        print_ballots(state)


def test_a_mobile_box_has_three_keepers():
    with expect_refusal("仅填写了 2 人"):
        seal_box(build_state_with_two_boxes(), box=2, keepers=2)

    state = seal_box(build_state_with_two_boxes(), box=1, keepers=2)
    vote = seal_box(state, box=2, keepers=3).running_vote

    assert (vote.seals, vote.custody) == ({1: "S1", 2: "S2"}, ("D1", "D2"))


def test_a_box_keeps_its_own_seal_until_it_is_opened():
    state = seal_box(build_state_with_two_boxes())

    # Sealing a box again under the same number records a further handover, and `custody` lists every handover.
    assert seal_box(state).running_vote.custody == ("D1", "D1")

    papers = Papers(issued=1, spoiled=0, left=0, returned=1)
    with expect_refusal("与封箱时登记的不一致"):
        seal_box(state, box=1, number="S9")
    with expect_refusal("已用于其他票箱"):
        seal_box(state, box=2, number="S1")
    # Sealing has one refusal for a box that does not exist and for one that has been opened.
    with expect_refusal("已开启"):
        seal_box(state, box=3)

    opened_state = open_box(state, papers)
    with expect_refusal("已开启"):
        seal_box(opened_state)

    with expect_refusal("与封箱时登记的不一致"):
        open_box(state, papers, seal="S9")
    with expect_refusal("没有封箱记录"):
        open_box(state, papers, box=2)
    with expect_refusal("该票箱不存在"):
        open_box(state, papers, box=3)

    # Nothing is sealed before the ballots are printed, or once the count has begun.
    with expect_refusal("没有进行中的投票"):
        seal_box(build_ready_state())
    counting_state = begin_count(build_ready_state(), issued=12)
    with expect_refusal("计票已开始"):
        seal_box(counting_state)


def test_a_box_is_opened_on_election_day_at_the_earliest_but_a_recommendation_before():
    """Election day is 20 December."""
    state = seal_box(print_ballots(build_ready_state()))
    papers = Papers(issued=12, spoiled=1, left=12, returned=11)
    with expect_refusal("尚未到选举日"):
        open_box(state, papers, today="2026-12-19")

    for state_before, day in (
        (state, DAY),
        (state, "2026-12-21"),
        (print_ballots(build_ready_state("party")), "2026-12-01"),
    ):
        vote = open_box(state_before, papers, today=day).running_vote
        assert vote.papers == BallotFigures(issued=12, spoiled=1, left=12, returned=11)


@pytest.mark.parametrize(("left", "total"), [(9, 24), (11, 26)])
def test_issued_spoiled_and_left_make_what_was_printed(left, total):
    state = seal_box(print_ballots(build_ready_state()))
    with expect_refusal(rf"发出 12 \+ 写错换回 3 \+ 剩余 {left} = {total} 张，与印制的 25 张不符"):
        open_box(state, Papers(issued=12, spoiled=3, left=left, returned=12))


def test_the_papers_of_all_boxes_are_added_before_the_count():
    def count(state):
        return apply_entry(state, "count_begun", due=20, present=None).running_vote

    state = seal_box(build_state_with_two_boxes(), box=1)
    state = seal_box(state, box=2)
    first_box_open = open_box(state, Papers(issued=9, spoiled=1, left=5, returned=8))
    with expect_refusal("还有票箱未开启"):
        count(first_box_open)
    with expect_refusal("= 24 张，与印制的 25 张不符"):
        count(open_box(first_box_open, Papers(issued=4, spoiled=2, left=3, returned=3), box=2))

    vote = count(open_box(first_box_open, Papers(issued=4, spoiled=2, left=4, returned=3), box=2))
    assert vote.phase == "counting"
    assert vote.papers == BallotFigures(issued=13, spoiled=3, left=9, returned=11)
    assert vote.turnout == Turnout(due=20, present=13, issued=13, returned=11)


def build_ready_representatives():
    return build_ready_state("representatives", members=4, others="WCDE")


def build_ready_branch():
    """A party branch before its recommendation."""
    return build_ready_state("party")


def build_branch_ready_to_elect():
    return post_notice(build_confirmed_branch(), "result")


@pytest.mark.parametrize(
    ("build_state", "issued", "returned", "present", "faults"),
    [
        (build_ready_state, 11, 11, None, []),  # villagers need over half of the ballots back
        (build_ready_state, 10, 10, None, ["too_few"]),
        (build_ready_state, 20, 11, None, []),
        (build_ready_state, 20, 10, None, ["too_few"]),
        (build_ready_state, 12, 13, None, ["more_than_issued"]),
        (build_ready_representatives, 14, 14, 20, []),  # representatives need over two thirds
        (build_ready_representatives, 14, 13, 20, ["too_few"]),
        (build_branch_ready_to_elect, 16, 5, None, []),  # a branch needs four fifths to come, whatever they return
        (build_branch_ready_to_elect, 15, 15, None, ["too_few"]),
        (build_ready_branch, 1, 0, None, []),  # a recommendation needs no turnout
        (build_ready_branch, 0, 0, None, []),
        (build_ready_branch, 30, 30, None, []),  # and is open to residents who are on no list
        (build_ready_branch, 30, 31, None, ["more_than_issued"]),
    ],
)
def test_the_turnout_of_twenty_voters(build_state, issued, returned, present, faults):
    state = build_state()

    state = begin_count(state, issued, returned, present)
    vote = state.votes[-1]

    assert list(vote.faults) == faults
    if faults:
        assert (vote.phase, vote.ended_at) == ("void", moment(DAY))
        assert state.outdated_notices == {"result"}  # the notice that must be posted anew
    else:
        assert (vote.phase, vote.ended_at) == ("counting", None)
        assert state.outdated_notices == set()


@pytest.mark.parametrize(("present", "max_issued"), [(None, 20), (15, 15), (25, 20)])
def test_no_more_ballots_are_issued_than_voters_are_listed_and_signed_in(present, max_issued):
    assert begin_count(build_ready_state(), issued=max_issued, present=present).phase == "counting"
    with expect_refusal(f"发出 {max_issued + 1} 张，但可领票的只有 {max_issued} 人"):
        begin_count(build_ready_state(), issued=max_issued + 1, present=present)


def test_the_count_does_not_begin_on_another_list_than_the_one_that_hangs():
    state = seal_box(print_ballots(build_ready_state()))
    state = open_box(state, Papers(issued=12, spoiled=0, left=13, returned=12))
    with expect_refusal("重新张贴"):
        apply_entry(state, "count_begun", due=19, present=None)  # the posted list has 20


def test_figures_corrected_during_the_count_are_judged_again():
    state = begin_count(build_ready_state(), issued=12)  # of 40 printed

    still_enough = open_box(state, Papers(issued=12, spoiled=0, left=28, returned=11))
    assert still_enough.running_vote.turnout == Turnout(due=20, present=12, issued=12, returned=11)

    too_few = open_box(state, Papers(issued=12, spoiled=0, left=28, returned=10))
    assert too_few.votes[0].phase == "void"


def test_a_void_vote_keeps_its_number_and_the_next_is_still_the_first_to_elect():
    for running_state in (print_ballots(build_ready_state()), begin_count(build_ready_state(), issued=12)):
        voided_state = apply_entry(running_state, "ballots_voided", reason="印错了")
        void_vote, next_vote = print_ballots(voided_state).votes
        assert (void_vote.phase, void_vote.reason, void_vote.ended_at) == ("void", "印错了", moment(DAY))
        assert (next_vote.number, next_vote.ballot.vote) == (2, 1)


def test_thirty_tables_at_most():
    open_tables = [None] * 30
    state = add_tables(print_ballots(build_ready_state()), *open_tables)
    assert len(state.running_vote.tables) == 30

    with expect_refusal("计票桌数量已达上限"):
        add_tables(state, None)


def test_a_table_decides_ballots_only_while_it_is_open():
    def decide(state, number, *, struck=False):
        return apply_entry(state, "ballot_decided", table=1, number=number, struck=struck)

    state = add_tables(begin_count(build_ready_state(), issued=12), None)  # one open table
    state = decide(state, 3)
    state = decide(state, 4)
    state = decide(state, 4, struck=True)
    assert state.running_vote.ruled_ballots == {(1, 3)}  # table 1, ballot 3

    closed_state = apply_entry(state, "table_closed", table=1, papers=12, digest="d")
    assert closed_state.running_vote.tables == {1: ClosedTable(papers=12, digest="d")}
    assert apply_entry(closed_state, "table_reopened", table=1) == state
    assert apply_entry(state, "seat_relieved") == state

    with expect_refusal("已完成计票"):
        decide(closed_state, 5)
    with expect_refusal("尚未完成计票"):
        apply_entry(state, "table_reopened", table=1)

    state_before_count = add_tables(print_ballots(build_ready_state()), None)
    with expect_refusal("计票尚未开始"):
        decide(state_before_count, 1)

    elected_state = build_elected_state()
    with expect_refusal("没有进行中的投票"):
        apply_entry(elected_state, "seat_relieved")


@pytest.mark.parametrize(
    ("sizes", "message"),
    [
        ((7, 5), ""),
        ((7, 4), "各桌共计 11 张，与收回的 12 张不符，不能公布结果。"),
        ((7, 6), "各桌共计 13 张，与收回的 12 张不符，不能公布结果。"),
        ((None, 12, None), "第 1、3 桌尚未完成计票。"),
    ],
)
def test_the_tables_add_up_to_the_ballots_returned(sizes, message):
    """`sizes` are the ballots counted at each table; None is a table that is still open."""
    state = add_tables(begin_count(build_ready_state(), issued=14, returned=12), *sizes)
    assert voting.describe_obstacle_to_announcing_result(state.running_vote) == message


def test_no_result_without_a_table_even_if_no_ballot_came_back():
    state = begin_count(build_ready_state("party"), issued=1, returned=0)
    assert "共计 0 张" in voting.describe_obstacle_to_announcing_result(state.running_vote)


@pytest.mark.parametrize(
    ("sizes", "pools"),
    [
        ((3,), [(1,)]),
        ((10, 10), [(1,), (2,)]),
        ((10, 9), [(1, 2)]),
        ((30, 9, 20), [(1,), (2, 3)]),
        ((20, 30, 9), [(1, 3), (2,)]),
        ((5, 30, 5), [(1, 3), (2,)]),
        ((5, 30, 4), [(1, 2, 3)]),
        ((6, 7, 8, 40), [(1, 2, 3), (4,)]),
    ],
)
def test_a_table_of_fewer_than_ten_ballots_is_published_with_the_next_smallest(sizes, pools):
    """`pools` hold the numbers of the tables that are published together."""
    state = add_tables(begin_count(build_ready_state(), issued=12), *sizes)
    assert voting.pool_small_counting_tables(state.running_vote) == pools


def test_the_result_is_the_sum_of_the_published_piles():
    state = add_tables(begin_count(build_ready_state(), issued=12), 7, 5)
    for_a_w_c_against_b = "oxoo-"
    for_a_w = "o-o--"
    for_both_heads = "oo---"
    for_c_against_both_heads = "xx-o-"
    piles = [
        build_pile(state, [for_a_w_c_against_b] * 6 + [Reading(void=True)], numbers=(1,)),
        build_pile(state, [for_a_w] * 3 + [for_both_heads, for_c_against_both_heads], numbers=(2,)),
    ]

    # A line is [post, name, votes for, against, blank, void, whether the name is written in].
    line_of_a, line_of_b, *_member_lines = piles[0]["lines"]
    assert line_of_a == ["head", "A", 6, 0, 0, 1, False]
    assert line_of_b == ["head", "B", 0, 6, 0, 1, False]

    state = apply_entry(state, "result_announced", piles=piles, written=[])
    (vote,) = state.votes
    assert [table_group.tables for table_group in vote.piles] == [(1,), (2,)]
    # The void paper is void for both posts, and `for_both_heads` is void for the head only.
    assert (vote.sums.papers, vote.sums.void, vote.sums.void_posts) == (12, 1, {"head": 2, "member": 1})
    # A and W each have 6 votes from the first table and 3 from the second; C has 6 and 1.
    assert [line.yes for line in vote.sums.lines] == [9, 0, 9, 7, 0]  # A, B, W, C, D
    assert (vote.ended_at, vote.candidate_count) == (moment(DAY), 5)
    assert state.seated == {"head": ("A",), "member": ("W", "C")}


def test_published_sums_that_do_not_add_up_are_refused():
    state = add_tables(begin_count(build_ready_state(), issued=12), 12)
    pile_with_wrong_line = build_pile(state, ["o-oo-"] * 12)
    yes_column = 2
    pile_with_wrong_line["lines"][0][yes_column] = 13
    for wrong_pile in (build_pile(state, ["o-oo-"] * 11), build_pile(state, ["o-oo-"] * 13), pile_with_wrong_line):
        with expect_refusal("票数合计不符"):
            apply_entry(state, "result_announced", piles=[wrong_pile], written=[])

    state_with_open_table = add_tables(state, None)
    valid_pile = build_pile(state, ["o-oo-"] * 12)
    with expect_refusal("第 2 桌尚未完成计票"):
        apply_entry(state_with_open_table, "result_announced", piles=[valid_pile], written=[])


@pytest.mark.parametrize(("yes", "head"), [(7, ("A",)), (6, ())])
def test_over_half_of_the_ballots_returned_elect_void_ones_included(yes, head):
    papers = ["o----"] * yes + [Reading(void=True)] * (12 - yes)
    state = announce_result(begin_count(build_ready_state(), issued=20, returned=12), papers)

    assert state.seated["head"] == head


@pytest.mark.parametrize(("yes", "members"), [(4, ("W", "C")), (3, ("W",))])
def test_a_third_of_the_ballots_elects_in_a_further_vote(yes, members):
    """W has one of the two members' seats; C and D stand again for the other."""
    papers = ["o-"] * yes + ["--"] * (12 - yes)
    state = hold_vote(build_state_with_open_seat(), papers)

    assert state.seated["member"] == members


def test_a_branch_asks_over_half_of_all_its_members_in_every_vote():
    after_recommendation = hold_vote(build_ready_state("party"), ["o-oo-"] * 20)
    assert after_recommendation.seated == {"head": (), "member": ()}  # a recommendation elects nobody

    # Over half of the 20 members is 11. A and W have 10 + 1 votes, C has 10 and D has 5.
    for_a_w_c = ["o-oo-"] * 10
    for_a_w = ["o-o--"]
    for_d = ["----o"] * 5
    after_first_vote = hold_vote(build_confirmed_branch(), for_a_w_c + for_a_w + for_d)
    assert after_first_vote.seated == {"head": ("A",), "member": ("W",)}

    # C and D stand again for the open seat, so "o-" is for C. Only 16 members vote, but 11 votes are still needed.
    for yes, members in ((10, ("W",)), (11, ("W", "C"))):
        after_second_vote = hold_vote(after_first_vote, ["o-"] * yes + ["--"] * (16 - yes))
        assert after_second_vote.seated["member"] == members


@pytest.mark.parametrize(("woman", "members"), [("reserved", ("C",)), ("free", ("C", "D"))])
def test_the_last_seat_is_kept_for_a_woman(woman, members):
    state = hold_vote(build_ready_state(woman=woman), ["o--oo"] * 11 + ["o--o-"])  # nobody votes for W, the woman
    assert state.seated["member"] == members


def test_one_woman_fills_the_kept_seat():
    assert build_elected_state().seated["member"] == ("W", "C")


@pytest.mark.parametrize(("relatives", "members"), [("post", ("W",)), ("agree", ("W", "E"))])
def test_of_two_relatives_the_higher_post_stays(relatives, members):
    # E is a relative of A, and both win. Under the rule "post", A's higher post displaces E at once. Under "agree",
    # the count seats both, and they must settle between them who withdraws before they take office.
    state = nominate_candidates(build_ready_state(relatives=relatives), "E", kin=["A"])
    assert hold_vote(state, ["o-o--o"] * 12).seated["member"] == members  # the marks are for A, W and E


@pytest.mark.parametrize(
    ("figures", "head_votes", "members"),
    [
        pytest.param({}, {"A": 1, "B": 4}, ("W",), id="default"),
        pytest.param({"void": "whole"}, {"A": 0, "B": 4}, ("W",), id="too_many_marks_void_the_whole_paper"),
        pytest.param({"two_posts": "void"}, {"A": 1, "B": 0}, ("W",), id="marks_under_two_posts_are_both_void"),
        pytest.param({"two_posts": "down"}, {"A": 1, "B": 4}, ("W", "B"), id="votes_for_head_are_carried_down"),
    ],
)
def test_a_province_says_how_two_posts_and_too_many_marks_count(figures, head_votes, members):
    """By default, a paper that marks one person under two posts counts only for the higher (`two_posts="higher"`).

    Too many marks under one post make only that post void (`void="post"`). Seven of the 12 papers elect. With "down",
    B loses as head and those 4 votes count towards the member's seat too: 3 + 4 = 7. The published line still shows 3.
    """
    state = build_ready_state(heads="A", others="", **figures)
    state = nominate_candidates(state, "B", "head member")
    state = nominate_candidates(state, "CW")
    # The lines are A and B for head, then B, C and W for member.
    b_under_both_posts = ["-oo-o"] * 4  # for W as well
    b_as_member = ["--o-o"] * 3  # for W as well
    only_w = ["----o"] * 4
    too_many_members = ["o-ooo"]  # A's only vote, and three marks for the two members' seats

    state = hold_vote(state, b_under_both_posts + b_as_member + only_w + too_many_members)

    lines = state.votes[0].sums.lines
    assert {line.name: line.yes for line in lines if line.post == "head"} == head_votes
    # Under every rule, `too_many_members` counts for no member. B has the 3 of `b_as_member`, and W has 4 + 3 + 4.
    assert {line.name: line.yes for line in lines if line.post == "member"} == {"B": 3, "C": 0, "W": 11}
    assert state.seated["member"] == members


@pytest.mark.parametrize(("barred", "members"), [("", ("C", "Z")), ("没有被选举权", ("C",))])
def test_a_name_written_in_is_elected_by_the_same_majority_unless_it_is_barred(barred, members):
    write_ins = [{"key": "Z", "digest": "d", "woman": True, "barred": barred}]
    paper_with_write_in = Reading("o--o-", written=(("member", "Z"),))
    state = hold_vote(build_ready_state(), [paper_with_write_in] * 7 + ["o--o-"] * 5, write_ins)

    assert state.candidates["Z"] == CandidateState(("member",), "d", woman=True, is_write_in=True, withdrawn=barred)
    assert state.seated["member"] == members
    assert state.votes[0].candidate_count == 6  # the five printed candidates and Z


def test_a_post_without_a_seat_is_left_out():
    assert build_opened_state().seats == {"head": 1, "member": 2}

    vote = print_ballots(build_state_with_open_seat()).running_vote
    assert [post.key for post in vote.posts] == ["member"]
