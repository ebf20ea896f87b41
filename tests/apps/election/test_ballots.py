"""Who is on the next ballot, how many must stand, and when the list of voters allows printing.

A candidate is one letter, and the women are W and X. A paper has one mark for each line of the ballot, the heads
first: "o" is for and "-" is blank.
"""

from __future__ import annotations

import pytest

from mulin.apps.election.rules import ballots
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


def hold_ranked_vote(state=None, **overrides):
    """A and W are elected. For the open seat C has 5 votes, D 3, E 2 and F 1; B lost the head's post with 4."""
    marks = ["o-oo---"] * 5 + ["o-o-o--"] * 3 + ["-oo--o-"] * 2 + ["-oo---o", "-oo----"]
    return hold_vote(state or build_ready_state(others="WCDEF", **overrides), marks)


def hold_second_ranked_vote():
    """After the ranked vote G joins C and D. Of twelve papers G gets 3, D 2 and C 1, so the seat stays open."""
    state = nominate_candidates(hold_ranked_vote(), "G")
    return hold_vote(state, ["--o"] * 3 + ["-o-"] * 2 + ["o--"] + ["---"] * 6)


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
    state = withdraw_candidates(hold_ranked_vote(), withdrawn_keys)
    assert summarize_next_ballot(state) == {"head": (0, ""), "member": (1, names)}
    assert ballots.build_next_ballot(state).vote == 2


def test_those_who_fill_up_with_equal_votes_all_stand():
    state = hold_vote(build_ready_state(others="WCDEF"), ["o-oo---"] * 5 + ["o-o-o--"] * 3 + ["o-o--o-", "o-o---o"] * 2)
    assert summarize_next_ballot(withdraw_candidates(state, "C"))["member"] == (1, "DEF")


def test_those_who_fill_up_are_ranked_by_their_votes_for_this_post():
    state = nominate_candidates(build_ready_state(others="WCDE"), "F", "head member")
    marks = ["o--oo---"] * 5 + ["o--o-o--"] * 3 + ["--oo--o-"] * 2 + ["--oo----"] * 2  # F: 4 as head, 0 as member
    state = withdraw_candidates(hold_vote(state, marks), "C")
    assert summarize_next_ballot(state)["member"] == (1, "DE")


@pytest.mark.parametrize(
    ("relatives", "kin", "names"), [("post", "A", "DF"), ("post", "B", "DE"), ("agree", "A", "DE")]
)
def test_a_relative_of_somebody_elected_does_not_fill_up(relatives, kin, names):
    state = nominate_candidates(build_ready_state(relatives=relatives), "E", kin=[kin])
    state = nominate_candidates(state, "F")
    state = withdraw_candidates(hold_ranked_vote(state), "C")

    assert summarize_next_ballot(state)["member"] == (1, names)


def test_somebody_nominated_after_a_vote_joins_the_next_once_checked():
    state = nominate_candidates(hold_ranked_vote(), "G")
    state = nominate_candidates(state, "H", checked=False)
    assert summarize_next_ballot(state)["member"] == (1, "CDG")


def test_only_women_stand_again_for_the_seat_that_is_kept_for_one():
    state = hold_vote(build_ready_state(others="WCDEX"), ["o--oo--"] * 8 + ["o-oo---"] * 3 + ["o--o--o"])
    assert summarize_next_ballot(state)["member"] == (1, "WX")
    assert summarize_next_ballot(withdraw_candidates(state, "X"))["member"] == (1, "W")


def test_men_fill_up_for_a_higher_post_while_a_members_seat_is_kept_for_a_woman():
    state = hold_vote(build_ready_state(heads="ABG"), ["o---oo"] * 6 + ["-o--oo"] * 5 + ["--o-o-"])
    assert summarize_next_ballot(withdraw_candidates(state, "B")) == {"head": (1, "AG"), "member": (1, "W")}


def test_the_kept_seat_is_one_of_the_lowest_post_also_where_a_deputy_is_elected():
    state = nominate_candidates(build_ready_state(deputies=1, others="WCDE"), "G", "deputy")
    state = hold_vote(state, ["o-o-o--"] * 12)

    assert summarize_next_ballot(state)["member"] == (1, "W")


def test_men_fill_up_where_more_seats_are_open_than_are_kept_for_women():
    state = hold_vote(build_ready_state(others="WCDE"), ["o--o--"] * 5 + ["o---o-"] * 4 + ["o----o"] * 3)
    assert summarize_next_ballot(withdraw_candidates(state, "C"))["member"] == (2, "WDE")


def test_a_seat_that_is_declined_is_voted_on_again():
    state = withdraw_candidates(build_elected_state(), "C")
    assert summarize_next_ballot(state) == {"head": (0, ""), "member": (1, "DB")}


def test_the_third_ballot_follows_from_the_second():
    state = hold_second_ranked_vote()

    assert summarize_next_ballot(state)["member"] == (1, "DG")
    assert ballots.build_next_ballot(state).vote == 3


def test_whoever_sat_out_the_last_vote_fills_up_with_no_votes():
    state = withdraw_candidates(hold_second_ranked_vote(), "D")
    assert summarize_next_ballot(state)["member"] == (1, "GC")


@pytest.mark.parametrize(
    ("code", "facts", "expected"),
    [
        ("villagers", {"heads": "A"}, []),
        ("villagers", {"others": "WC"}, []),
        ("villagers", {"heads": "A", "others": "WC"}, ["应选 3 名，候选人至少需 4 名，现有 3 名。"]),
        ("villagers", {"heads": "ABG", "others": "W"}, ["委员候选人至少需 2 名，现有 1 名。"]),
        ("villagers", {"margin": "each"}, []),
        ("villagers", {"margin": "each", "heads": "A"}, ["主任候选人至少需 2 名，现有 1 名。"]),
        ("villagers", {"margin": "each", "others": "WC"}, ["委员候选人至少需 3 名，现有 2 名。"]),
        ("villagers", {"others": "CDE"}, ["成员中应当有妇女，目前尚无妇女候选人。"]),
        ("party", {"others": "CDE"}, []),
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
    assert list_shortages(build_state_with_open_seat(margin="each")) == []

    state = withdraw_candidates(build_state_with_open_seat(), "BD")
    assert list_shortages(state) == ["应选 1 名，候选人至少需 2 名，现有 1 名。"]


def test_surplus_of_a_fifth_applies_only_to_a_branchs_first_vote():
    state = hold_vote(build_ready_state("party", members=5, others="CDEFGH"), ["--------"])
    for key in "ABCDEFGH":
        state = apply_entry(state, "candidate_checked", key=key)

    assert list_shortages(withdraw_candidates(state, "H")) == ["应选 6 名，候选人至少需 8 名，现有 7 名。"]

    state_after_first_vote = hold_vote(state, ["--------"] * 16)
    assert list_shortages(withdraw_candidates(state_after_first_vote, "H")) == []


def join_blocking_problems(state):
    return "".join(ballots.list_candidate_problems_blocking_vote(state))


def test_unchecked_candidates_hold_the_ballot_up_unless_they_withdrew():
    state = nominate_candidates(build_ready_state(), "EF", checked=False)

    assert join_blocking_problems(state) == "还有 2 名候选人未审查资格。"
    assert join_blocking_problems(withdraw_candidates(state, "E")) == "还有 1 名候选人未审查资格。"
    assert join_blocking_problems(withdraw_candidates(state, "EF")) == ""

    lapsed_state = apply_entry(state, "candidate_check_lapsed", key="C")
    assert join_blocking_problems(lapsed_state).startswith("1 名候选人须更换审查人重新审查")
    assert join_blocking_problems(withdraw_candidates(lapsed_state, "CEF")) == ""


def test_a_name_written_in_that_does_not_stand_again_holds_nothing_up():
    papers = ["o-oo-"] * 6 + ["o-o-o"] * 5 + [Reading("o-o--", written=(("member", "Z"),))]
    state = hold_vote(build_ready_state(), papers, written=[{"key": "Z", "digest": "", "woman": False, "barred": ""}])

    assert join_blocking_problems(state) == ""
    assert summarize_next_ballot(withdraw_candidates(state, "C"))["member"] == (1, "DB")


def test_those_recommended_stand_only_once_enough_are_confirmed():
    state_with_too_few = build_ready_state("party", heads="A", others="WC")
    assert join_blocking_problems(state_with_too_few) == "应选 3 名，候选人至少需 4 名，现有 3 名。"

    state = hold_vote(build_ready_state("party"), ["o-oo-"])
    for key in "AWC":
        state = apply_entry(state, "candidate_checked", key=key)
    assert join_blocking_problems(state).startswith("被推荐人尚不是正式候选人")
    assert join_blocking_problems(withdraw_candidates(state, "BD")) == "应选 3 名，候选人至少需 4 名，现有 3 名。"
    assert join_blocking_problems(apply_entry(state, "candidate_checked", key="B")) == ""


def test_nobody_is_recommended_by_a_void_recommendation():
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
        (build_ready_state, 20, None),
        (build_ready_state, 19, "名单公布后有改动"),
        (build_ready_state, 21, "名单公布后有改动"),
        (lambda: apply_entry(build_ready_state(), "voters_changed", by=1), 21, "名单公布后有改动"),
        (build_ready_state, 0, "暂无选民"),
        (lambda: build_opened_state("representatives", members=4), 0, "暂无居民代表"),
        (build_opened_state, 20, "名单尚未公布"),
        (lambda: build_opened_state("party"), 1, None),
        (lambda: post_notice(build_opened_state(), "list", "2026-12-01"), 20, "最早可于 12月21日 选举"),
        # Hanging it again does not restart the days.
        (lambda: post_notice(build_ready_state(), "list", "2026-12-19"), 20, None),
        (lambda: build_state_with_objections(3, ruled=1), 20, "还有 2 件申诉未处理"),
        (lambda: build_state_with_objections(1, ruled=1), 20, "处理结果尚未张贴"),
        (lambda: post_notice(build_state_with_objections(1, ruled=1), "rulings"), 20, None),
        (lambda: apply_entry(build_ready_state(), "proxy_changed", by=1, on="2026-12-01"), 20, "委托投票名单"),
    ],
)
def test_voter_list_obstacles_are_reported(build_state, listed, expected_text):
    obstacles = list(ballots.list_voter_list_obstacles(build_state(), listed))

    if expected_text:
        [obstacle] = obstacles
        assert expected_text in obstacle
    else:
        assert not obstacles
