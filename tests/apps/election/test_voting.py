"""One vote: ballots that add up, turnout, tables and the majority, each limit tested on both sides."""

from __future__ import annotations

import pytest

from mulin.apps.election.rules import voting
from mulin.apps.election.rules.state import BallotFigures, CandidateState, ClosedTable
from mulin.engines.tally import Reading, Turnout
from tests.apps.election.states import (
    DAY,
    announce,
    counting,
    elected,
    hang,
    moment,
    nominate,
    one_seat_open,
    open_box,
    opened,
    pile,
    printed,
    ready,
    refused,
    seal,
    step,
    tables,
    voted,
    withdraw,
)


def two_boxes():
    """A station and a mobile box, 25 ballots."""
    return printed(step(ready(), "box_added", box=2, mobile=True))


def confirmed_branch():
    state = voted(ready("party"), ["o-oo-"] * 3)
    for key in "ABWCD":
        state = step(state, "candidate_checked", key=key)
    return state


def test_ballots_are_printed_in_the_order_of_their_entry():
    fact = {"printed": 25, "listed": 20}
    vote = step(ready(), "ballots_printed", names={"head": list("BA"), "member": list("DWC")}, **fact).running

    assert (vote.number, vote.printed, "".join(key for _post, key in vote.ballot.lines)) == (1, 25, "BADWC")

    with refused("候选人信息不一致"):
        step(ready(), "ballots_printed", names={"head": list("AB"), "member": list("WC")}, **fact)


@pytest.mark.parametrize(
    ("make", "why"),
    [
        (lambda: printed(ready()), "上一次投票尚无结果"),
        (elected, "已选满"),
        (lambda: step(ready(), "box_removed", box=1), "先设置投票站"),
        (lambda: step(step(ready(), "box_added", box=2, mobile=True), "box_removed", box=1), "先设置投票站"),
        (lambda: step(ready(), "voters_changed", by=0), "重新张贴"),
        (lambda: withdraw(ready(), "BD"), "至少需 4 名"),
    ],
)
def test_what_stops_the_printing(make, why):
    state = make()
    with refused(why):
        printed(state)


def test_a_mobile_box_has_three_keepers():
    with refused("仅填写了 2 人"):
        seal(two_boxes(), 2, keepers=2)
    vote = seal(seal(two_boxes(), 1, keepers=2), 2, keepers=3).running

    assert (vote.seals, vote.custody) == ({1: "S1", 2: "S2"}, ("D1", "D2"))


def test_a_box_keeps_its_own_seal_until_it_is_opened():
    state = seal(two_boxes())

    assert seal(state).running.custody == ("D1", "D1")

    for act, message in (
        (lambda: seal(state, 1, number="S9"), "与封箱时登记的不一致"),
        (lambda: seal(state, 2, number="S1"), "已用于其他票箱"),
        (lambda: seal(state, 3), "已开启"),
        (lambda: seal(open_box(state, (1, 0, 0, 1))), "已开启"),
        (lambda: open_box(state, (1, 0, 0, 1), seal="S9"), "与封箱时登记的不一致"),
        (lambda: open_box(state, (1, 0, 0, 1), box=2), "没有封箱记录"),
        (lambda: open_box(state, (1, 0, 0, 1), box=3), "该票箱不存在"),
        (lambda: seal(ready()), "没有进行中的投票"),
        (lambda: seal(counting(ready(), 12)), "计票已开始"),
    ):
        with refused(message):
            act()


def test_a_box_is_opened_on_election_day_at_the_earliest_but_a_recommendation_before():
    state = seal(printed(ready()))
    papers = (12, 1, 12, 11)
    with refused("尚未到选举日"):
        open_box(state, papers, today="2026-12-19")

    for state_before, day in ((state, DAY), (state, "2026-12-21"), (printed(ready("party")), "2026-12-01")):
        assert open_box(state_before, papers, today=day).running.papers == BallotFigures(
            issued=12, spoiled=1, left=12, returned=11
        )


@pytest.mark.parametrize(("left", "total"), [(9, 24), (11, 26)])
def test_issued_spoiled_and_left_make_what_was_printed(left, total):
    with refused(rf"发出 12 \+ 写错换回 3 \+ 剩余 {left} = {total} 张，与印制的 25 张不符"):
        open_box(seal(printed(ready())), (12, 3, left, 12))


def test_the_papers_of_all_boxes_are_added_before_the_count():
    def count(state):
        return step(state, "count_begun", due=20, present=None).running

    first_box_open = open_box(seal(seal(two_boxes()), 2), (9, 1, 5, 8))
    with refused("还有票箱未开启"):
        count(first_box_open)
    with refused("= 24 张，与印制的 25 张不符"):
        count(open_box(first_box_open, (4, 2, 3, 3), box=2))
    vote = count(open_box(first_box_open, (4, 2, 4, 3), box=2))
    assert (vote.phase, vote.papers, vote.turnout) == ("counting", BallotFigures(13, 3, 9, 11), Turnout(20, 13, 13, 11))


@pytest.mark.parametrize(
    ("make", "issued", "returned", "present", "faults"),
    [
        (ready, 11, 11, None, []),
        (ready, 10, 10, None, ["too_few"]),
        (ready, 20, 11, None, []),
        (ready, 20, 10, None, ["too_few"]),
        (ready, 12, 13, None, ["more_than_issued"]),
        (lambda: ready("representatives", members=4, others="WCDE"), 14, 14, 20, []),
        (lambda: ready("representatives", members=4, others="WCDE"), 14, 13, 20, ["too_few"]),
        (confirmed_branch, 16, 5, None, []),  # a branch counts those who came, not their ballots
        (confirmed_branch, 15, 15, None, ["too_few"]),
        (lambda: ready("party"), 1, 0, None, []),  # a recommendation needs no turnout
        (lambda: ready("party"), 0, 0, None, []),
        (lambda: ready("party"), 30, 30, None, []),  # and is open to residents who are on no list
        (lambda: ready("party"), 30, 31, None, ["more_than_issued"]),
    ],
)
def test_the_turnout_of_twenty_voters(make, issued, returned, present, faults):
    state = counting(hang(make(), "result") if make is confirmed_branch else make(), issued, returned, present)
    vote = state.votes[-1]

    assert list(vote.faults) == faults

    expected = ("void", moment(DAY), {"result"}) if faults else ("counting", None, set())
    assert (vote.phase, vote.ended_at, state.stale) == expected


@pytest.mark.parametrize(("present", "most"), [(None, 20), (15, 15), (25, 20)])
def test_no_more_ballots_are_issued_than_voters_are_listed_and_signed_in(present, most):
    assert counting(ready(), most, present=present).phase == "counting"
    with refused(f"发出 {most + 1} 张，但可领票的只有 {most} 人"):
        counting(ready(), most + 1, present=present)


def test_the_count_does_not_begin_on_another_list_than_the_one_that_hangs():
    with refused("重新张贴"):
        step(open_box(seal(printed(ready())), (12, 0, 13, 12)), "count_begun", due=19, present=None)


def test_figures_corrected_during_the_count_are_judged_again():
    state = counting(ready(), 12)
    assert open_box(state, (12, 0, 28, 11)).running.turnout == Turnout(20, 12, 12, 11)
    assert open_box(state, (12, 0, 28, 10)).votes[0].phase == "void"


def test_a_void_vote_keeps_its_number_and_the_next_is_still_the_first_to_elect():
    for running_state in (printed(ready()), counting(ready(), 12)):
        void_vote, next_vote = printed(step(running_state, "ballots_voided", reason="印错了")).votes
        assert (void_vote.phase, void_vote.reason, void_vote.ended_at) == ("void", "印错了", moment(DAY))
        assert (next_vote.number, next_vote.ballot.vote) == (2, 1)


def test_thirty_tables_at_most():
    state = tables(printed(ready()), *[None] * 30)
    assert len(state.running.tables) == 30

    with refused("计票桌数量已达上限"):
        tables(state, None)


def test_a_table_decides_ballots_only_while_it_is_open():
    def decide(state, number, *, struck=False):
        return step(state, "ballot_decided", table=1, number=number, struck=struck)

    state = decide(decide(decide(tables(counting(ready(), 12), None), 3), 4), 4, struck=True)
    assert state.running.decided == {(1, 3)}

    closed_state = step(state, "table_closed", table=1, papers=12, digest="d")
    assert closed_state.running.tables == {1: ClosedTable(12, "d")}
    assert step(closed_state, "table_reopened", table=1) == state == step(state, "seat_relieved")

    for act, message in (
        (lambda: decide(closed_state, 5), "已完成计票"),
        (lambda: step(state, "table_reopened", table=1), "尚未完成计票"),
        (lambda: decide(tables(printed(ready()), None), 1), "计票尚未开始"),
        (lambda: step(elected(), "seat_relieved"), "没有进行中的投票"),
    ):
        with refused(message):
            act()


@pytest.mark.parametrize(
    ("sizes", "why"),
    [
        ((7, 5), ""),
        ((7, 4), "各桌共计 11 张，与收回的 12 张不符，不能公布结果。"),
        ((7, 6), "各桌共计 13 张，与收回的 12 张不符，不能公布结果。"),
        ((None, 12, None), "第 1、3 桌尚未完成计票。"),
    ],
)
def test_the_tables_add_up_to_the_ballots_returned(sizes, why):
    assert voting.describe_obstacle_to_announcing_result(tables(counting(ready(), 14, 12), *sizes).running) == why


def test_no_result_without_a_table_even_if_no_ballot_came_back():
    assert "共计 0 张" in voting.describe_obstacle_to_announcing_result(counting(ready("party"), 1, 0).running)


@pytest.mark.parametrize(
    ("sizes", "together"),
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
def test_a_table_of_fewer_than_ten_ballots_is_published_with_the_next_smallest(sizes, together):
    assert voting.pool_small_counting_tables(tables(counting(ready(), 12), *sizes).running) == together


def test_the_result_is_the_sum_of_the_published_piles():
    state = tables(counting(ready(), 12), 7, 5)
    piles = [pile(state, ["oxoo-"] * 6 + [Reading(void=True)]), pile(state, ["o-o--"] * 3 + ["oo---", "xx-o-"], (2,))]

    assert piles[0]["lines"][:2] == [["head", "A", 6, 0, 0, 1, False], ["head", "B", 0, 6, 0, 1, False]]

    state = step(state, "result_announced", piles=piles, written=[])
    (vote,) = state.votes
    assert [table_group.tables for table_group in vote.piles] == [(1,), (2,)]
    assert (vote.sums.papers, vote.sums.void, vote.sums.void_posts) == (12, 1, {"head": 2, "member": 1})
    assert [line.yes for line in vote.sums.lines] == [9, 0, 9, 7, 0]
    assert (vote.ended_at, vote.known, state.seated) == (moment(DAY), 5, {"head": ("A",), "member": ("W", "C")})


def test_published_sums_that_do_not_add_up_are_refused():
    state = tables(counting(ready(), 12), 12)
    pile_with_wrong_line = pile(state, ["o-oo-"] * 12)
    pile_with_wrong_line["lines"][0][2] = 13
    for wrong_pile in (pile(state, ["o-oo-"] * 11), pile(state, ["o-oo-"] * 13), pile_with_wrong_line):
        with refused("票数合计不符"):
            step(state, "result_announced", piles=[wrong_pile], written=[])
    with refused("第 2 桌尚未完成计票"):
        step(tables(state, None), "result_announced", piles=[pile(state, ["o-oo-"] * 12)], written=[])


@pytest.mark.parametrize(("yes", "head"), [(7, ("A",)), (6, ())])
def test_over_half_of_the_ballots_returned_elect_void_ones_included(yes, head):
    papers = ["o----"] * yes + [Reading(void=True)] * (12 - yes)
    assert announce(counting(ready(), 20, 12), papers).seated["head"] == head


@pytest.mark.parametrize(("yes", "members"), [(4, ("W", "C")), (3, ("W",))])
def test_a_third_of_the_ballots_elects_in_a_further_vote(yes, members):
    assert voted(one_seat_open(), ["o-"] * yes + ["--"] * (12 - yes)).seated["member"] == members


def test_a_branch_asks_over_half_of_all_its_members_in_every_vote():
    assert voted(ready("party"), ["o-oo-"] * 20).seated == {"head": (), "member": ()}  # a recommendation elects nobody

    after_first_vote = voted(confirmed_branch(), ["o-oo-"] * 10 + ["o-o--"] + ["----o"] * 5)
    assert after_first_vote.seated == {"head": ("A",), "member": ("W",)}

    seated_members = [voted(after_first_vote, ["o-"] * yes + ["--"] * (16 - yes)).seated["member"] for yes in (10, 11)]
    assert seated_members == [("W",), ("W", "C")]


@pytest.mark.parametrize(("woman", "members"), [("reserved", ("C",)), ("free", ("C", "D"))])
def test_the_last_seat_is_kept_for_a_woman(woman, members):
    assert voted(ready(woman=woman), ["o--oo"] * 11 + ["o--o-"]).seated["member"] == members


def test_one_woman_fills_the_kept_seat():
    assert elected().seated["member"] == ("W", "C")


@pytest.mark.parametrize(("relatives", "members"), [("post", ("W",)), ("agree", ("W", "E"))])
def test_of_two_relatives_the_higher_post_stays(relatives, members):
    state = nominate(ready(relatives=relatives), "E", kin=["A"])
    assert voted(state, ["o-o--o"] * 12).seated["member"] == members


@pytest.mark.parametrize(
    ("figures", "votes", "members"),
    [
        ({}, [1, 4, 0, 11, 3], ("W",)),
        ({"void": "whole"}, [0, 4, 0, 11, 3], ("W",)),
        ({"two_posts": "void"}, [1, 0, 0, 11, 3], ("W",)),
        ({"two_posts": "down"}, [1, 4, 0, 11, 3], ("W", "B")),
    ],
)
def test_a_province_says_how_two_posts_and_too_many_marks_count(figures, votes, members):
    state = nominate(nominate(ready(heads="A", others="", **figures), "B", "head member"), "CW")
    # The lines are A and B for head, then B, C and W for member.
    state = voted(state, ["-oo-o"] * 4 + ["--o-o"] * 3 + ["----o"] * 4 + ["o-ooo"])
    yes = {(line.post, line.name): line.yes for line in state.votes[0].sums.lines}

    assert [yes["head", "A"], yes["head", "B"], yes["member", "C"], yes["member", "W"], yes["member", "B"]] == votes
    assert state.seated["member"] == members


@pytest.mark.parametrize(("barred", "members"), [("", ("C", "Z")), ("没有被选举权", ("C",))])
def test_a_name_written_in_is_elected_by_the_same_majority_unless_it_is_barred(barred, members):
    write_ins = [{"key": "Z", "digest": "d", "woman": True, "barred": barred}]
    state = voted(ready(), [Reading("o--o-", (("member", "Z"),))] * 7 + ["o--o-"] * 5, write_ins)

    assert state.runners["Z"] == CandidateState(("member",), "d", woman=True, written=True, withdrawn=barred)
    assert (state.seated["member"], state.votes[0].known) == (members, 6)


def test_a_post_without_a_seat_is_left_out():
    assert opened().seats == {"head": 1, "member": 2}
    assert [post.key for post in printed(one_seat_open()).running.posts] == ["member"]
