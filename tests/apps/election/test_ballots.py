"""Who is on the next ballot, how many must stand, and when the list of voters allows printing.

A candidate is one letter, and the women are W and X. `build_ready_state` gives a village's election on 20 December
2026 with 20 listed voters. By default A and B (`heads`) stand for the head's seat, and W, C and D (`others`) for the
two seats of `members`. Its other keywords override the rules. A winner needs more than half of the papers, or a third
in a further vote. If no woman is elected, the last member's seat is kept for one.

A further vote lists the best losers, one more than there are open seats. If some withdraw, the next best fill up:
first those who stood for that post, and then those who lost another.

A "party" election begins with a recommendation round, so its first `hold_vote` elects nobody. Only the candidates who
are confirmed after that round ("candidate_checked") stand in the election itself.

A paper that is written out has one mark for each line of the ballot, the heads first: "o" is for and "-" is blank.
"""

from __future__ import annotations

import pytest

from mulin.apps.election.rules import ballots
from mulin.core.refusals import Refusal
from mulin.engines.tally import Reading
from tests.apps.election.states import (
    apply_entry,
    build_elected_state,
    build_opened_state,
    build_ready_state,
    build_state_with_open_seat,
    hold_vote,
    nominate_candidates,
    post_notice,
    print_ballots,
    withdraw_candidates,
)


def summarize_next_ballot(state):
    """Return for each post its open seats and the letters of those who stand."""
    return {post.key: (post.seats, "".join(post.names)) for post in ballots.build_next_ballot(state).posts}


def list_shortages(state):
    return list(ballots.describe_candidate_shortages(state, ballots.build_next_ballot(state)))


def hold_vote_for(state, papers_by_choice):
    """Hold a vote in which, for example, {"AW": 5, "": 1} is five papers for A and W, and one blank paper."""
    keys = [key for _post, key in ballots.build_next_ballot(state).lines]
    papers = []
    for chosen_keys, paper_count in papers_by_choice.items():
        marks = "".join("o" if key in chosen_keys else "-" for key in keys)
        papers += [marks] * paper_count
    return hold_vote(state, papers)


def hold_ranked_vote(state=None, **overrides):
    """A and W are elected. For the open seat C has 5 votes, D 3, E 2 and F 1; B lost the head's post with 4."""
    papers_by_choice = {"AWC": 5, "AWD": 3, "BWE": 2, "BWF": 1, "BW": 1}
    return hold_vote_for(state or build_ready_state(others="WCDEF", **overrides), papers_by_choice)


def hold_second_ranked_vote():
    """After the ranked vote G joins C and D. Of twelve papers G gets 3, D 2 and C 1, so the seat stays open."""
    state = nominate_candidates(hold_ranked_vote(), "G")
    return hold_vote_for(state, {"G": 3, "D": 2, "C": 1, "": 6})


def test_the_first_ballot_has_those_who_are_checked_and_still_stand():
    state = nominate_candidates(build_ready_state(), "E", checked=False)
    state = nominate_candidates(state, "F", "head member")
    state = withdraw_candidates(state, "C")

    assert summarize_next_ballot(state) == {"head": (1, "ABF"), "member": (2, "WDF")}

    party_state = withdraw_candidates(build_ready_state("party"), "C")
    assert summarize_next_ballot(party_state) == {"head": (1, "AB"), "member": (2, "WD")}


@pytest.mark.parametrize(
    ("withdrawn_keys", "names"), [("", "CD"), ("E", "CD"), ("C", "DE"), ("CD", "EF"), ("CDE", "FB"), ("CDEB", "F")]
)
def test_a_further_vote_has_one_more_than_seats_and_fills_up_with_the_next_best(withdrawn_keys, names):
    """B has more votes than D, E and F, but comes after them because they were for the head's post."""
    state = withdraw_candidates(hold_ranked_vote(), withdrawn_keys)
    assert summarize_next_ballot(state) == {"head": (0, ""), "member": (1, names)}
    assert ballots.build_next_ballot(state).vote == 2


def test_those_who_fill_up_with_equal_votes_all_stand():
    state = hold_vote_for(build_ready_state(others="WCDEF"), {"AWC": 5, "AWD": 3, "AWE": 2, "AWF": 2})
    assert summarize_next_ballot(withdraw_candidates(state, "C"))["member"] == (1, "DEF")


def test_those_who_fill_up_are_ranked_by_their_votes_for_this_post():
    state = nominate_candidates(build_ready_state(others="WCDE"), "F", "head member")
    # The lines are A, B and F for head, then W, C, D, E and F for member. A and W are elected.
    # As members, C gets 5 votes, D 3, E 2 and F none. The 4 votes of F are for head.
    marks = ["o--oo---"] * 5 + ["o--o-o--"] * 3 + ["--oo--o-"] * 2 + ["--oo----"] * 2
    state = withdraw_candidates(hold_vote(state, marks), "C")
    assert summarize_next_ballot(state)["member"] == (1, "DE")


@pytest.mark.parametrize(
    ("relatives", "kin", "names"), [("post", "A", "DF"), ("post", "B", "DE"), ("agree", "A", "DE")]
)
def test_a_relative_of_somebody_elected_does_not_fill_up(relatives, kin, names):
    """E is next in line and is related to `kin`, of whom A is elected and B is not.

    Under the rule "post", only one of two relatives can be elected. Under "agree" both can, and agree who withdraws.
    """
    state = nominate_candidates(build_ready_state(relatives=relatives), "E", kin=[kin])
    state = nominate_candidates(state, "F")
    state = withdraw_candidates(hold_ranked_vote(state), "C")

    assert summarize_next_ballot(state)["member"] == (1, names)


def test_somebody_nominated_after_a_vote_joins_the_next_once_checked():
    state = nominate_candidates(hold_ranked_vote(), "G")
    state = nominate_candidates(state, "H", checked=False)
    assert summarize_next_ballot(state)["member"] == (1, "CDG")


def build_state_with_late_nominee():
    """C stands again for a member's seat, D has withdrawn, B lost the head's post, and G is nominated since."""
    return nominate_candidates(withdraw_candidates(build_state_with_open_seat(), "D"), "G")


def test_somebody_nominated_after_a_vote_takes_nobodys_place():
    assert summarize_next_ballot(build_state_with_late_nominee())["member"] == (1, "CBG")


def test_a_stored_ballot_on_which_a_late_nominee_filled_up_is_still_replayed():
    """Earlier releases printed "CG" for today's "CBG": the late G took the place of B."""

    def replay_printing(names):
        printing = {"names": {"head": [], "member": list(names)}, "printed": 25, "listed": 20}
        return apply_entry(build_state_with_late_nominee(), "ballots_printed", **printing)

    assert replay_printing("CG").votes[-1].ballot.posts[-1].names == ("C", "G")
    with pytest.raises(Refusal, match="候选人信息不一致"):
        replay_printing("CB")


def test_only_women_stand_again_for_the_seat_that_is_kept_for_one():
    # A and C are elected. D has a majority too, with 8 of 12, but the last seat is kept for a woman.
    state = hold_vote_for(build_ready_state(others="WCDEX"), {"ACD": 8, "AWC": 3, "ACX": 1})
    assert summarize_next_ballot(state)["member"] == (1, "WX")
    assert summarize_next_ballot(withdraw_candidates(state, "X"))["member"] == (1, "W")


def test_men_fill_up_for_a_higher_post_while_a_members_seat_is_kept_for_a_woman():
    # No head has the 7 votes needed. C is elected, and the other member's seat is kept for a woman.
    state = hold_vote_for(build_ready_state(heads="ABG"), {"ACD": 6, "BCD": 5, "GC": 1})
    assert summarize_next_ballot(withdraw_candidates(state, "B")) == {"head": (1, "AG"), "member": (1, "W")}


def test_the_kept_seat_is_one_of_the_lowest_post_also_where_a_deputy_is_elected():
    state = nominate_candidates(build_ready_state(deputies=1, others="WCDE"), "G", "deputy")
    state = hold_vote_for(state, {"AGC": 12})  # three men are elected: a head, the deputy and one member

    assert summarize_next_ballot(state)["member"] == (1, "W")


def test_men_fill_up_where_more_seats_are_open_than_are_kept_for_women():
    # No member has the 7 votes needed. W stands again for the kept seat, and C and D for the other; E replaces C.
    state = hold_vote_for(build_ready_state(others="WCDE"), {"AC": 5, "AD": 4, "AE": 3})
    assert summarize_next_ballot(withdraw_candidates(state, "C"))["member"] == (2, "WDE")


def test_a_seat_that_is_declined_is_voted_on_again():
    # A, W and C were elected. D lost the member's seat and so comes before B, who lost the head's.
    state = withdraw_candidates(build_elected_state(), "C")
    assert summarize_next_ballot(state) == {"head": (0, ""), "member": (1, "DB")}


def test_the_third_ballot_follows_from_the_second():
    state = hold_second_ranked_vote()

    assert summarize_next_ballot(state)["member"] == (1, "DG")  # the two best, in the order of the last ballot
    assert ballots.build_next_ballot(state).vote == 3


def test_whoever_sat_out_the_last_vote_fills_up_with_no_votes():
    """Only the last vote ranks those who could fill up, and somebody who was not on its ballot counts as having 0.

    G and D would stand in the third vote, but D withdraws. C had 1 vote in the second vote. E had 2 in the first, but
    did not stand in the second. So C, and not E, is added after G.
    """
    state = withdraw_candidates(hold_second_ranked_vote(), "D")
    assert summarize_next_ballot(state)["member"] == (1, "GC")


@pytest.mark.parametrize(
    ("code", "facts", "expected"),
    [
        # By default, the whole ballot needs one candidate more than its 3 seats, and each post one for each seat.
        ("villagers", {"heads": "A"}, []),
        ("villagers", {"others": "WC"}, []),
        ("villagers", {"heads": "A", "others": "WC"}, ["应选 3 名，候选人至少需 4 名，现有 3 名。"]),
        ("villagers", {"heads": "ABG", "others": "W"}, ["委员候选人至少需 2 名，现有 1 名。"]),
        # With the margin "each", every post needs one candidate more than its seats.
        ("villagers", {"margin": "each"}, []),
        ("villagers", {"margin": "each", "heads": "A"}, ["主任候选人至少需 2 名，现有 1 名。"]),
        ("villagers", {"margin": "each", "others": "WC"}, ["委员候选人至少需 3 名，现有 2 名。"]),
        # A village needs a woman among the candidates, and a party branch does not.
        ("villagers", {"others": "CDE"}, ["成员中应当有妇女，目前尚无妇女候选人。"]),
        ("party", {"others": "CDE"}, []),
        # A branch needs a fifth more candidates than seats, rounded up: 6 for 5 seats, and 8 for 6 seats.
        ("party", {"members": 4, "others": "CDEF"}, []),
        ("party", {"members": 5, "others": "CDEFGH"}, []),
        ("party", {"members": 5, "others": "CDEFG"}, ["应选 6 名，候选人至少需 8 名，现有 7 名。"]),
    ],
)
def test_minimum_number_of_candidates(code, facts, expected):
    assert list_shortages(build_ready_state(code, **facts)) == expected


def test_somebody_who_stands_for_two_posts_counts_once():
    state = nominate_candidates(build_ready_state(heads="", others="WC"), "A", "head member")
    assert list_shortages(state) == ["应选 3 名，候选人至少需 4 名，现有 3 名。"]


def test_a_further_vote_needs_one_more_than_seats_and_no_rival_for_a_filled_post():
    """In `build_state_with_open_seat`, A and W are elected, and C and D stand again for the other member's seat."""
    assert list_shortages(build_state_with_open_seat(margin="each")) == []

    # B, who lost the head's post, would fill up for D. Without both, only C is left.
    state = withdraw_candidates(build_state_with_open_seat(), "BD")
    assert list_shortages(state) == ["应选 1 名，候选人至少需 2 名，现有 1 名。"]


def test_surplus_of_a_fifth_applies_only_to_a_branchs_first_vote():
    # The recommendation round needs no turnout, so one blank paper completes it.
    state = hold_vote_for(build_ready_state("party", members=5, others="CDEFGH"), {"": 1})
    for key in "ABCDEFGH":
        state = apply_entry(state, "candidate_checked", key=key)

    assert list_shortages(withdraw_candidates(state, "H")) == ["应选 6 名，候选人至少需 8 名，现有 7 名。"]

    # Sixteen of the 20 voters are the four fifths that make a branch's vote valid. All six seats stay open.
    state_after_first_vote = hold_vote_for(state, {"": 16})
    assert list_shortages(withdraw_candidates(state_after_first_vote, "H")) == []


def join_blocking_problems(state):
    return "".join(ballots.list_candidate_problems_blocking_vote(state))


def test_unchecked_candidates_hold_the_ballot_up_unless_they_withdrew():
    state = nominate_candidates(build_ready_state(), "EF", checked=False)

    assert join_blocking_problems(state) == "还有 2 名候选人未审查资格。"
    assert join_blocking_problems(withdraw_candidates(state, "E")) == "还有 1 名候选人未审查资格。"
    assert join_blocking_problems(withdraw_candidates(state, "EF")) == ""

    lapsed_state = apply_entry(state, "candidate_check_lapsed", key="C")
    assert join_blocking_problems(lapsed_state).startswith("1 名候选人的审查人或其家庭成员已成为候选人，须换人重新审查")
    assert join_blocking_problems(withdraw_candidates(lapsed_state, "CEF")) == ""


def test_a_name_written_in_that_does_not_stand_again_holds_nothing_up():
    # All twelve papers are for A and W, who are elected. For the other seat C has 6 votes, D 5 and the written-in Z 1.
    for_c = ["o-oo-"] * 6
    for_d = ["o-o-o"] * 5
    for_z = [Reading("o-o--", written=(("member", "Z"),))]
    # The result records Z as a new candidate. `barred` would be the reason why Z cannot be elected, and `digest` a hash
    # of the candidate's details.
    candidate_z = {"key": "Z", "digest": "", "woman": False, "barred": ""}
    state = hold_vote(build_ready_state(), for_c + for_d + for_z, written=[candidate_z])

    # Z's eligibility has not been checked. That does not block the next vote, but B and not Z fills up for C.
    assert join_blocking_problems(state) == ""
    assert summarize_next_ballot(withdraw_candidates(state, "C"))["member"] == (1, "DB")


def test_those_recommended_stand_only_once_enough_are_confirmed():
    state_with_too_few = build_ready_state("party", heads="A", others="WC")
    assert join_blocking_problems(state_with_too_few) == "应选 3 名，候选人至少需 4 名，现有 3 名。"

    state = hold_vote_for(build_ready_state("party"), {"AWC": 1})  # the recommendation round
    for key in "AWC":
        state = apply_entry(state, "candidate_checked", key=key)
    assert join_blocking_problems(state).startswith("被推荐人尚不是正式候选人")
    assert join_blocking_problems(withdraw_candidates(state, "BD")) == "应选 3 名，候选人至少需 4 名，现有 3 名。"
    assert join_blocking_problems(apply_entry(state, "candidate_checked", key="B")) == ""


def test_nobody_is_recommended_by_a_void_recommendation():
    """Two withdrawals after printing void the recommendation round, so nobody is said to await confirmation."""
    state = withdraw_candidates(print_ballots(build_ready_state("party")), "BD")
    assert join_blocking_problems(state) == "应选 3 名，候选人至少需 4 名，现有 3 名。"


def build_state_with_objections(count, ruled=0):
    state = build_ready_state()
    for _objection in range(count):
        state = apply_entry(state, "list_objected", on="2026-12-01")
    for order in range(1, ruled + 1):
        state = apply_entry(state, "list_ruled", order=order, upheld=False)
    return state


@pytest.mark.parametrize(
    ("build_state", "listed", "expected_text"),
    [
        pytest.param(build_ready_state, 20, None, id="as-posted"),
        pytest.param(build_ready_state, 19, "名单公布后有改动", id="shorter-than-posted"),
        pytest.param(build_ready_state, 21, "名单公布后有改动", id="longer-than-posted"),
        pytest.param(
            lambda: apply_entry(build_ready_state(), "voters_changed", by=1),
            21,
            "名单公布后有改动",
            id="one-voter-added-since-posting",
        ),
        pytest.param(build_ready_state, 0, "暂无选民", id="no-voters"),
        pytest.param(
            lambda: build_opened_state("representatives", members=4), 0, "暂无居民代表", id="no-representatives"
        ),
        pytest.param(build_opened_state, 20, "名单尚未公布", id="not-posted"),
        pytest.param(lambda: build_opened_state("party"), 1, None, id="a-branch-need-not-post-its-list"),
        pytest.param(
            lambda: post_notice(build_opened_state("party"), "list", "2026-12-22", today="2026-12-22"),
            20,
            "最早可于 12月22日 选举，请变更选举日。如张贴日期",
            id="posted-after-the-day-under-rules-without-a-period",
        ),
        pytest.param(
            lambda: post_notice(build_opened_state(), "list", "2026-12-01"),
            20,
            "最早可于 12月21日 选举",
            id="posted-one-day-late",
        ),
        pytest.param(
            lambda: post_notice(build_ready_state(), "list", "2026-12-19"),
            20,
            None,
            id="posting-again-does-not-restart-the-days",
        ),
        pytest.param(lambda: build_state_with_objections(3, ruled=1), 20, "还有 2 件申诉未处理", id="objections-open"),
        pytest.param(lambda: build_state_with_objections(1, ruled=1), 20, "处理结果尚未张贴", id="ruling-not-posted"),
        pytest.param(
            lambda: post_notice(build_state_with_objections(1, ruled=1), "rulings"), 20, None, id="ruling-posted"
        ),
        pytest.param(
            lambda: apply_entry(build_ready_state(), "proxy_changed", by=1, on="2026-12-01"),
            20,
            "委托投票名单",
            id="one-proxy-added-and-not-posted",
        ),
    ],
)
def test_voter_list_obstacles_are_reported(build_state, listed, expected_text):
    """`listed` is the current length of the list, which must be posted 20 days before the election.

    `build_ready_state` posted it on 30 November with 20 names, and `build_opened_state` has not posted it.
    """
    obstacles = list(ballots.list_voter_list_obstacles(build_state(), listed))

    if expected_text:
        [obstacle] = obstacles
        assert expected_text in obstacle
    else:
        assert not obstacles
