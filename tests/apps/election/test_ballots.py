"""Who is on the next ballot, how many must stand, and when the list of voters allows printing."""

from __future__ import annotations

import pytest

from mulin.apps.election.rules import ballots
from mulin.engines.tally import Reading
from tests.apps.election.states import (
    elected,
    hang,
    nominate,
    one_seat_open,
    opened,
    printed,
    ready,
    step,
    voted,
    withdraw,
)


def next_ballot(state):
    return {post.key: (post.seats, "".join(post.names)) for post in ballots.build_next_ballot(state).posts}


def too_few(state):
    return list(ballots.describe_candidate_shortages(state, ballots.build_next_ballot(state)))


def ranked(state=None, **overrides):
    """A and W are elected. For the open seat C has 5 votes, D 3, E 2 and F 1; B lost the head's post with 4."""
    marks = ["o-oo---"] * 5 + ["o-o-o--"] * 3 + ["-oo--o-"] * 2 + ["-oo---o", "-oo----"]
    return voted(state or ready(others="WCDEF", **overrides), marks)


def test_the_first_ballot_has_those_who_are_checked_and_still_stand():
    state = withdraw(nominate(nominate(ready(), "E", checked=False), "F", "head member"), "C")

    assert next_ballot(state) == {"head": (1, "ABF"), "member": (2, "WDF")}
    assert next_ballot(withdraw(ready("party"), "C")) == {"head": (1, "AB"), "member": (2, "WD")}


@pytest.mark.parametrize(
    ("gone", "names"), [("", "CD"), ("E", "CD"), ("C", "DE"), ("CD", "EF"), ("CDE", "FB"), ("CDEB", "F")]
)
def test_a_further_vote_has_one_more_than_seats_and_fills_up_with_the_next_best(gone, names):
    state = withdraw(ranked(), gone)
    assert next_ballot(state) == {"head": (0, ""), "member": (1, names)}
    assert ballots.build_next_ballot(state).vote == 2


def test_those_who_fill_up_with_equal_votes_all_stand():
    state = voted(ready(others="WCDEF"), ["o-oo---"] * 5 + ["o-o-o--"] * 3 + ["o-o--o-", "o-o---o"] * 2)
    assert next_ballot(withdraw(state, "C"))["member"] == (1, "DEF")


def test_those_who_fill_up_are_ranked_by_their_votes_for_this_post():
    state = nominate(ready(others="WCDE"), "F", "head member")
    marks = ["o--oo---"] * 5 + ["o--o-o--"] * 3 + ["--oo--o-"] * 2 + ["--oo----"] * 2  # F: 4 as head, 0 as member
    assert next_ballot(withdraw(voted(state, marks), "C"))["member"] == (1, "DE")


@pytest.mark.parametrize(
    ("relatives", "kin", "names"), [("post", "A", "DF"), ("post", "B", "DE"), ("agree", "A", "DE")]
)
def test_a_relative_of_somebody_elected_does_not_fill_up(relatives, kin, names):
    state = nominate(nominate(ready(relatives=relatives), "E", kin=[kin]), "F")
    assert next_ballot(withdraw(ranked(state), "C"))["member"] == (1, names)


def test_somebody_nominated_after_a_vote_joins_the_next_once_checked():
    assert next_ballot(nominate(nominate(ranked(), "G"), "H", checked=False))["member"] == (1, "CDG")


def test_only_women_stand_again_for_the_seat_that_is_kept_for_one():
    state = voted(ready(others="WCDEX"), ["o--oo--"] * 8 + ["o-oo---"] * 3 + ["o--o--o"])
    assert next_ballot(state)["member"] == (1, "WX")
    assert next_ballot(withdraw(state, "X"))["member"] == (1, "W")


def test_men_fill_up_for_a_higher_post_while_a_members_seat_is_kept_for_a_woman():
    state = voted(ready(heads="ABG"), ["o---oo"] * 6 + ["-o--oo"] * 5 + ["--o-o-"])
    assert next_ballot(withdraw(state, "B")) == {"head": (1, "AG"), "member": (1, "W")}


def test_the_kept_seat_is_one_of_the_lowest_post_also_where_a_deputy_is_elected():
    state = nominate(ready(deputies=1, others="WCDE"), "G", "deputy")
    assert next_ballot(voted(state, ["o-o-o--"] * 12))["member"] == (1, "W")


def test_men_fill_up_where_more_seats_are_open_than_are_kept_for_women():
    state = voted(ready(others="WCDE"), ["o--o--"] * 5 + ["o---o-"] * 4 + ["o----o"] * 3)
    assert next_ballot(withdraw(state, "C"))["member"] == (2, "WDE")


def test_a_seat_that_is_declined_is_voted_on_again():
    assert next_ballot(withdraw(elected(), "C")) == {"head": (0, ""), "member": (1, "DB")}


def test_the_third_ballot_follows_from_the_second():
    state = voted(nominate(ranked(), "G"), ["--o"] * 3 + ["-o-"] * 2 + ["o--"] + ["---"] * 6)
    assert (next_ballot(state)["member"], ballots.build_next_ballot(state).vote) == ((1, "DG"), 3)


def test_whoever_sat_out_the_last_vote_fills_up_with_no_votes():
    state = voted(nominate(ranked(), "G"), ["--o"] * 3 + ["-o-"] * 2 + ["o--"] + ["---"] * 6)
    assert next_ballot(withdraw(state, "D"))["member"] == (1, "GC")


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
def test_how_many_must_stand(code, facts, expected):
    assert too_few(ready(code, **facts)) == expected


def test_somebody_who_stands_for_two_posts_counts_once():
    state = nominate(ready(heads="", others="WC"), "A", "head member")
    assert too_few(state) == ["应选 3 名，候选人至少需 4 名，现有 3 名。"]


def test_a_further_vote_needs_one_more_than_seats_and_no_rival_for_a_filled_post():
    assert too_few(one_seat_open(margin="each")) == []
    assert too_few(withdraw(one_seat_open(), "BD")) == ["应选 1 名，候选人至少需 2 名，现有 1 名。"]


def test_the_fifth_more_is_asked_of_a_branchs_first_vote_only():
    state = voted(ready("party", members=5, others="CDEFGH"), ["--------"])
    for key in "ABCDEFGH":
        state = step(state, "candidate_checked", key=key)

    assert too_few(withdraw(state, "H")) == ["应选 6 名，候选人至少需 8 名，现有 7 名。"]
    assert too_few(withdraw(voted(state, ["--------"] * 16), "H")) == []


def against(state):
    return "".join(ballots.list_candidate_problems_blocking_vote(state))


def test_unchecked_candidates_hold_the_ballot_up_unless_they_withdrew():
    state = nominate(ready(), "EF", checked=False)

    assert [against(withdraw(state, withdrawn_keys)) for withdrawn_keys in ("", "E", "EF")] == [
        "还有 2 名候选人未审查资格。",
        "还有 1 名候选人未审查资格。",
        "",
    ]

    lapsed_state = step(state, "candidate_check_lapsed", key="C")
    assert against(lapsed_state).startswith("1 名候选人须更换审查人重新审查")
    assert against(withdraw(lapsed_state, "CEF")) == ""


def test_a_name_written_in_that_does_not_stand_again_holds_nothing_up():
    papers = ["o-oo-"] * 6 + ["o-o-o"] * 5 + [Reading("o-o--", (("member", "Z"),))]
    state = voted(ready(), papers, [{"key": "Z", "digest": "", "woman": False, "barred": ""}])
    assert (against(state), next_ballot(withdraw(state, "C"))["member"]) == ("", (1, "DB"))


def test_those_recommended_stand_only_once_enough_are_confirmed():
    assert against(ready("party", heads="A", others="WC")) == "应选 3 名，候选人至少需 4 名，现有 3 名。"

    state = voted(ready("party"), ["o-oo-"])
    for key in "AWC":
        state = step(state, "candidate_checked", key=key)
    assert against(state).startswith("被推荐人尚不是正式候选人")
    assert against(withdraw(state, "BD")) == "应选 3 名，候选人至少需 4 名，现有 3 名。"
    assert against(step(state, "candidate_checked", key="B")) == ""


def test_nobody_is_recommended_by_a_void_recommendation():
    state = withdraw(printed(ready("party")), "BD")
    assert against(state) == "应选 3 名，候选人至少需 4 名，现有 3 名。"


def objections(many, ruled=0):
    state = ready()
    for _objection in range(many):
        state = step(state, "list_objected", on="2026-12-01")
    for order in range(1, ruled + 1):
        state = step(state, "list_ruled", order=order, upheld=False)
    return state


@pytest.mark.parametrize(
    ("make", "listed", "why"),
    [
        (ready, 20, None),
        (ready, 19, "名单公布后有改动"),
        (ready, 21, "名单公布后有改动"),
        (lambda: step(ready(), "voters_changed", by=1), 21, "名单公布后有改动"),
        (ready, 0, "暂无选民"),
        (lambda: opened("representatives", members=4), 0, "暂无居民代表"),
        (opened, 20, "名单尚未公布"),
        (lambda: opened("party"), 1, None),
        (lambda: hang(opened(), "list", "2026-12-01"), 20, "最早可于 12月21日 选举"),
        (lambda: hang(ready(), "list", "2026-12-19"), 20, None),  # hanging it again does not restart the days
        (lambda: objections(3, ruled=1), 20, "还有 2 件申诉未处理"),
        (lambda: objections(1, ruled=1), 20, "处理结果尚未张贴"),
        (lambda: hang(objections(1, ruled=1), "rulings"), 20, None),
        (lambda: step(ready(), "proxy_changed", by=1, on="2026-12-01"), 20, "委托投票名单"),
    ],
)
def test_what_speaks_against_the_list(make, listed, why):
    found = list(ballots.list_voter_list_obstacles(make(), listed))
    assert [why in one for one in found] == [True] if why else not found
