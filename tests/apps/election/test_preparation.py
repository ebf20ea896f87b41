"""The days and numbers that the steps before and after a vote accept, and the nearest values that they refuse.

Election day, `DAY`, is 20 December 2026, and a step happens on it unless `today` is given. `on` is the date that a
step records, such as when a notice was posted. A candidate is one letter; `nominate_candidates` nominates for member
unless told otherwise, and makes W and X women. The states that the tests start from are:

    build_ready_state           The list of 20 voters was posted on 30 November. A and B stand for the head's seat,
                                and W, C and D for the two members' seats.
    build_elected_state         One vote has elected A, W and C. The result is not posted.
    build_state_with_open_seat  One vote has elected A and W, and left a member's seat open. The result is not posted.

A ballot has one mark for each printed name: "o" for, "-" blank. In the first vote these are A, B, W, C and D, and in
a second vote for the open seat C and D. `outdated_notices` are the kinds of notice that have to be posted, or posted
again.
"""

from __future__ import annotations

import pytest

from mulin.apps.election.rules.state import CandidateState, Notice, Objection
from mulin.engines.tally import Reading
from tests.apps.election.states import (
    DAY,
    apply_entry,
    begin_count,
    begin_offices,
    build_elected_state,
    build_opened_state,
    build_ready_state,
    build_state_with_open_seat,
    expect_refusal,
    hold_vote,
    iso,
    moment,
    nominate_candidates,
    open_box,
    post_notice,
    print_ballots,
    seal_box,
    withdraw_candidates,
)


def build_state_with_ballots():
    return print_ballots(build_ready_state())


def open_first_box(state, *, issued, spoiled, left, returned):
    return open_box(state, papers=(issued, spoiled, left, returned))


def build_state_with_open_box():
    sealed_state = seal_box(build_state_with_ballots())
    return open_first_box(sealed_state, issued=12, spoiled=0, left=13, returned=12)


@pytest.mark.parametrize(
    ("code", "accepted", "rejected"),
    [
        ("residents", 5, 4),
        ("residents", 9, 10),
        ("villagers", 3, 2),
        ("villagers", 7, 8),
        ("party", 3, 2),
        ("party", 9, 10),
    ],
)
def test_head_deputies_and_members_together_make_the_seats(code, accepted, rejected):
    """`accepted` and `rejected` are totals, of which the head and one deputy take two seats."""
    state = build_opened_state(code, deputies=1, members=accepted - 2)
    assert state.seats == {"head": 1, "deputy": 1, "member": accepted - 2}

    with expect_refusal(f"所填名额共 {rejected} 个"):
        build_opened_state(code, deputies=1, members=rejected - 2)


@pytest.mark.parametrize(("accepted", "rejected"), [("2026-12-20", "2026-12-21"), ("2025-12-19", "2025-12-18")])
def test_notice_is_posted_today_or_within_the_past_year(accepted, rejected):
    state = post_notice(build_opened_state(), "day", on=accepted)
    assert state.notices == (Notice("day", on=iso(accepted), where="公告栏", photo=""),)

    with expect_refusal("一年以内"):
        post_notice(build_opened_state(), "day", on=rejected)


def test_posted_list_needs_at_least_one_name():
    state = post_notice(build_opened_state(), "list", listed=1)
    state = post_notice(state, "day")  # another notice leaves the number as it is
    assert state.voter_list_length == 1

    with expect_refusal("暂无人员"):
        post_notice(build_opened_state(), "list", listed=0)


def test_result_is_posted_no_earlier_than_the_end_of_the_last_vote():
    # A vote that was declared void has ended too, and that outcome may be posted.
    voided_state = apply_entry(build_state_with_ballots(), "ballots_voided", today="2026-12-18", reason="印错了")
    posted_state = post_notice(voided_state, "result", on="2026-12-18")
    assert posted_state.find_first_posting_date("result") == iso("2026-12-18")

    # The vote is held again on election day. Its result is posted that day, and this is recorded two days later.
    counted_state = hold_vote(voided_state, ["o-oo-"] * 12)
    assert counted_state.outdated_notices == {"result"}
    assert post_notice(counted_state, "result", on=DAY, today="2026-12-22").outdated_notices == set()

    for state, day in (
        (voided_state, "2026-12-17"),  # the day before it was voided
        (counted_state, "2026-12-19"),  # the day before it was counted
        (build_ready_state(), DAY),  # no vote has ended, so any day is too early
    ):
        with expect_refusal("早于选举结果产生的日期"):
            post_notice(state, "result", on=day)

    with expect_refusal("不能公布结果"):  # a new vote is running
        post_notice(print_ballots(voided_state), "result")


def test_another_day_outdates_the_notices_that_name_it_until_a_box_is_open():
    new_arrangement = {"starts_at": str(moment("2026-12-27")), "room": "食堂"}
    state = post_notice(build_state_with_ballots(), "day")
    state = post_notice(state, "candidates")
    state = apply_entry(state, "election_moved", **new_arrangement)

    assert (state.day, state.room, state.outdated_notices) == (iso("2026-12-27"), "食堂", {"day"})

    state = post_notice(state, "voting")
    state = apply_entry(state, "election_moved", **new_arrangement)
    assert state.outdated_notices == {"day", "voting"}

    with expect_refusal("不能变更日期"):
        apply_entry(build_state_with_open_box(), "election_moved", **new_arrangement)


def test_an_election_is_cancelled_only_while_nobody_is_elected_and_no_vote_runs():
    nobody_elected = hold_vote(build_ready_state(), ["-----"] * 12)
    cancelled_state = apply_entry(nobody_elected, "election_cancelled", reason="台风")
    assert cancelled_state.cancelled == "台风"

    for state, message in ((build_state_with_open_seat(), "已有人当选"), (build_state_with_ballots(), "选票已印制")):
        with expect_refusal(message):
            apply_entry(state, "election_cancelled", reason="台风")


@pytest.mark.parametrize(
    ("verb", "fact"),
    [
        ("voters_changed", {"by": 1}),  # "by" is the change in number
        ("proxy_changed", {"by": 1, "on": "2026-12-01"}),
        ("list_objected", {"on": "2026-12-01"}),
    ],
)
def test_the_register_closes_on_the_morning_of_a_vote(verb, fact):
    # The entry is accepted, and changes the state, as long as no ballots are printed or the day has not come.
    assert apply_entry(build_ready_state(), verb, today=DAY, **fact) != build_ready_state()
    assert apply_entry(build_state_with_ballots(), verb, today="2026-12-19", **fact) != build_state_with_ballots()

    for day in (DAY, "2026-12-21"):
        with expect_refusal("不能再修改"):
            apply_entry(build_state_with_ballots(), verb, today=day, **fact)


def test_added_and_struck_voters_change_the_length_of_the_list_and_outdate_it():
    state = apply_entry(build_ready_state(), "voters_changed", by=3)
    state = apply_entry(state, "voters_changed", by=-1)

    assert state.voter_list_length == 22  # 20 + 3 - 1
    assert state.outdated_notices == {"list"}


@pytest.mark.parametrize(("days", "last_day", "late_day"), [(1, "2026-12-19", DAY), (7, "2026-12-13", "2026-12-14")])
def test_a_proxy_is_given_up_to_its_last_day_and_taken_back_at_any_time(days, last_day, late_day):
    state = apply_entry(build_opened_state(proxy_days=days), "proxy_changed", by=1, on=last_day)
    assert state.proxies == 1

    with expect_refusal("已超过委托办理期限"):
        apply_entry(state, "proxy_changed", by=1, on=late_day)
    assert apply_entry(state, "proxy_changed", by=-1).proxies == 0  # taking one back has no last day


def test_proxy_list_must_be_posted_unless_it_is_empty_and_was_never_posted():
    with_proxy = apply_entry(build_opened_state(), "proxy_changed", by=1, on="2026-12-01")
    assert with_proxy.outdated_notices == {"proxies"}
    assert apply_entry(with_proxy, "proxy_changed", by=-1).outdated_notices == set()

    posted_state = post_notice(with_proxy, "proxies")
    assert apply_entry(posted_state, "proxy_changed", by=-1).outdated_notices == {"proxies"}


@pytest.mark.parametrize(
    ("accepted", "rejected", "message"),
    [("2026-11-30", "2026-11-29", "公布后才能"), ("2026-12-05", "2026-12-06", "于 12月5日 截止")],
)
def test_objections_come_within_five_days_of_the_list(accepted, rejected, message):
    state = apply_entry(build_ready_state(), "list_objected", on=accepted)
    assert state.objections == (Objection(on=iso(accepted)),)

    with expect_refusal(message):
        apply_entry(build_ready_state(), "list_objected", on=rejected)


def test_there_is_no_objection_without_a_posted_list_or_days_for_it():
    for state in (build_opened_state(), post_notice(build_opened_state("party"), "list")):
        with expect_refusal("公布后才能"):
            apply_entry(state, "list_objected", on=DAY)


def test_each_objection_is_ruled_on_once():
    state = apply_entry(build_ready_state(), "list_objected", on="2026-12-01")
    state = apply_entry(state, "list_objected", on="2026-12-02")
    state = apply_entry(state, "list_ruled", order=1, upheld=False)

    assert state.objections == (Objection(on=iso("2026-12-01"), upheld=False), Objection(on=iso("2026-12-02")))
    assert state.outdated_notices == {"rulings"}

    with expect_refusal("已处理"):
        apply_entry(state, "list_ruled", order=1, upheld=True)


@pytest.mark.parametrize(("code", "min_proposers"), [("residents", 10), ("villagers", 1)])
def test_nomination_by_voters_needs_enough_proposers(code, min_proposers):
    state = build_opened_state(code, members=4)
    nominated_state = nominate_candidates(state, "A", proposer="voters", proposers=min_proposers)
    assert set(nominated_state.candidates) == {"A"}

    with expect_refusal(f"联名人数仅 {min_proposers - 1} 人"):
        nominate_candidates(state, "A", proposer="voters", proposers=min_proposers - 1)


def test_thirty_are_nominated_at_most_beside_those_written_in():
    write_ins = [{"key": "Z", "digest": "", "woman": False, "barred": ""}]
    papers = ["-----"] * 11 + [Reading("-----", written=(("head", "Z"),))]
    state = hold_vote(build_ready_state(), papers, write_ins)
    state = nominate_candidates(state, [str(number) for number in range(25)])

    assert len(state.candidates) == 31  # the first 5, these 25, and Z

    with expect_refusal("候选人数量已达上限"):
        nominate_candidates(state, "Y")


def test_somebody_is_nominated_only_for_posts_with_an_open_seat():
    state = nominate_candidates(build_state_with_open_seat(), "X", posts="member", checked=False, kin=["A"])
    assert state.candidates["X"] == CandidateState(
        posts=("member",),
        digest="X",  # the helper gives the letter in place of the profile's hash
        woman=True,
        kin=frozenset("A"),
        votes_before_nomination=1,  # the vote that elected A and W
    )

    # The head's seat is taken, and this election has no deputy.
    for posts in ("head", "head member", "deputy", ""):
        with expect_refusal("尚有名额的职务"):
            nominate_candidates(state, "Y", posts)


def describe_candidate(state, key, *, note_only=False, kin=()):
    """Replace a candidate's profile by one that says she is a woman and has these relatives among the candidates."""
    return apply_entry(
        state, "candidate_described", key=key, digest="new", woman=True, kin=list(kin), note_only=note_only
    )


def test_describing_a_candidate_sets_her_relatives_on_both_sides():
    state = nominate_candidates(build_ready_state(), "E", kin=["C", "D"])

    state = describe_candidate(state, "C", kin="A")

    # A pair is the candidate who named a relative, then that relative. C's new profile also ends her tie to E.
    assert state.relatives == [("C", "A"), ("E", "D")]
    assert state.women == {"C", "W"}  # C by the new profile, W from the start
    assert state.candidates["C"].digest == "new"


def test_description_is_frozen_once_a_candidate_was_voted_on():
    state = nominate_candidates(build_state_with_open_seat(), "E")
    with expect_refusal("已据此投票"):
        describe_candidate(state, "C")

    state = describe_candidate(state, "E")
    state = describe_candidate(state, "C", note_only=True)
    assert state.women == {"C", "E", "W"}


@pytest.mark.parametrize(
    "change",
    [
        lambda state: nominate_candidates(state, "E", checked=False),
        lambda state: describe_candidate(state, "C"),
        lambda state: apply_entry(state, "candidate_check_lapsed", key="C"),
    ],
    ids=["nomination", "description", "lapsed_check"],
)
def test_a_change_of_candidates_outdates_their_notice_and_is_refused_once_ballots_are_printed(change):
    assert change(build_ready_state()).outdated_notices == set()

    posted_state = post_notice(build_ready_state(), "candidates")
    assert change(posted_state).outdated_notices == {"candidates"}

    with expect_refusal("选票已印制"):
        change(build_state_with_ballots())


def test_the_notice_of_candidates_is_not_hung_again_for_a_further_vote():
    state = post_notice(build_state_with_open_seat(), "candidates")
    state = nominate_candidates(state, "E")
    assert "candidates" not in state.outdated_notices
    assert state.outdated_notices == {"result"}  # that of the first vote, which was never posted


def test_a_candidate_is_checked_once_and_again_after_the_check_lapsed():
    lapsed_state = apply_entry(build_ready_state(), "candidate_check_lapsed", key="C")

    assert (lapsed_state.candidates["C"].checked, lapsed_state.candidates["C"].needs_recheck) == (False, True)
    assert apply_entry(lapsed_state, "candidate_checked", key="C") == build_ready_state()

    for state, message in (
        (build_ready_state(), "已审查"),
        (withdraw_candidates(lapsed_state, "C"), "已退出"),
        (build_ready_state("party"), "先由党员和居民推荐"),
        (build_state_with_ballots(), "选票已印制"),
    ):
        with expect_refusal(message):
            apply_entry(state, "candidate_checked", key="C")


def test_printed_ballots_hold_while_one_more_stands_than_there_are_seats():
    """The seats of all posts count together: five stand for three seats, so the ballots hold down to four."""
    state = withdraw_candidates(build_state_with_ballots(), "D")

    assert state.running_vote.ballot.struck == {"D"}
    assert state.candidates["D"].withdrawn == "本人退出"

    # Without B as well, only three stand for the three seats.
    (vote,) = withdraw_candidates(state, "B").votes
    assert (vote.phase, vote.ballot.struck, vote.ended_at) == ("void", {"B", "D"}, moment(DAY))

    with expect_refusal("已退出"):
        withdraw_candidates(state, "D")


def test_no_withdrawal_voids_a_vote_whose_box_is_open():
    state = withdraw_candidates(build_state_with_open_box(), "BCD")
    assert state.running_vote.ballot.struck == {"B", "C", "D"}


def test_somebody_elected_does_not_withdraw_while_a_further_vote_runs():
    second_vote_state = print_ballots(build_state_with_open_seat())
    with expect_refusal("产生结果后再登记"):
        withdraw_candidates(second_vote_state, "W")

    # D is not elected, and may.
    state = withdraw_candidates(second_vote_state, "D")
    assert [vote.phase for vote in state.votes] == ["counted", "void"]


def test_forty_boxes_at_most_and_none_once_one_is_open():
    state = build_state_with_ballots()
    for box in range(2, 41):
        state = apply_entry(state, "box_added", box=box, mobile=True)

    is_mobile_by_box = state.boxes
    assert len(is_mobile_by_box) == 40
    assert is_mobile_by_box[1] is False
    assert is_mobile_by_box[40] is True

    for refusing_state, message in ((state, "票箱数量已达上限"), (build_state_with_open_box(), "不能再新增")):
        with expect_refusal(message):
            apply_entry(refusing_state, "box_added", box=41, mobile=True)


def test_a_box_is_removed_only_before_it_is_sealed_and_before_any_is_open():
    state = apply_entry(build_ready_state(), "box_added", box=2, mobile=True)
    state = seal_box(print_ballots(state))  # seals box 1

    assert apply_entry(state, "box_removed", box=2).boxes == {1: False}  # box 1, which is not mobile

    opened_state = open_first_box(state, issued=1, spoiled=0, left=0, returned=1)
    for state_before, box, message in (
        (state, 1, "不能撤"),
        (opened_state, 2, "不能撤"),
        (state, 3, "该票箱不存在"),
    ):
        with expect_refusal(message):
            apply_entry(state_before, "box_removed", box=box)


def test_offices_begin_on_the_local_day_once_the_latest_result_hangs():
    # `begin_offices` posts the result first. It acts at 00:30 in Shanghai, when it is still the day before in UTC.
    assert begin_offices(build_elected_state(), today="2026-12-22").begun_on == iso("2026-12-22")

    # The bare entry below posts nothing.
    first_result_posted = post_notice(build_state_with_open_seat(), "result")
    second_result_not_posted = hold_vote(first_result_posted, ["o-"] * 12)
    second_vote_running = print_ballots(first_result_posted)
    too_few_voted = begin_count(build_ready_state(), issued=10)  # void: more than half of the 20 must vote
    for state, message in (
        (build_elected_state(), "先张贴选举结果"),
        (second_result_not_posted, "先张贴选举结果"),
        (post_notice(too_few_voted, "result"), "暂无选举结果"),
        (second_vote_running, "暂无选举结果"),
    ):
        with expect_refusal(message):
            apply_entry(state, "offices_begun", vacant=True)


def test_seat_stays_vacant_only_after_a_second_vote_and_on_request():
    with expect_refusal("请先另行选举"):
        begin_offices(build_state_with_open_seat(), vacant=True)

    after_second_vote = hold_vote(build_state_with_open_seat(), ["--"] * 12)
    with expect_refusal("缺额以后补选"):
        begin_offices(after_second_vote)
    assert begin_offices(after_second_vote, vacant=True).seated == {"head": ("A",), "member": ("W",)}


def test_two_elected_relatives_do_not_both_take_office():
    def hold_vote_with_kin(kin):
        """Elect A, W and C after C has named a relative."""
        state = describe_candidate(build_ready_state(relatives="agree"), "C", kin=kin)
        return hold_vote(state, ["o-oo-"] * 12)

    assert begin_offices(hold_vote_with_kin("B")).phase == "done"
    with expect_refusal("有近亲属"):
        begin_offices(hold_vote_with_kin("A"))


def test_the_work_is_handed_over_once_and_not_before_election_day():
    state = begin_offices(build_elected_state())
    with expect_refusal("不能早于选举日"):
        apply_entry(state, "work_handed_over", on="2026-12-19")

    handed_over_state = apply_entry(state, "work_handed_over", today="2026-12-25", on=DAY)

    assert handed_over_state.handed_on == iso(DAY)

    for refusing_state in (handed_over_state, build_elected_state()):
        with expect_refusal("没有待移交的"):
            apply_entry(refusing_state, "work_handed_over", on=DAY)
