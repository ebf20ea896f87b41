"""The days and numbers that the steps before and after a vote accept, and the nearest values that they refuse."""

from __future__ import annotations

import pytest

from mulin.apps.election.rules import preparation
from mulin.apps.election.rules.state import CandidateState, Notice, Objection
from mulin.engines.tally import Reading
from tests.apps.election.states import (
    DAY,
    counting,
    elected,
    hang,
    in_office,
    iso,
    moment,
    nominate,
    one_seat_open,
    open_box,
    opened,
    printed,
    ready,
    refused,
    seal,
    step,
    voted,
    withdraw,
)


def with_open_box():
    return open_box(seal(printed(ready())), (12, 0, 13, 12))


@pytest.mark.parametrize(
    ("code", "accepted", "too"),
    [
        ("residents", 5, 4),
        ("residents", 9, 10),
        ("villagers", 3, 2),
        ("villagers", 7, 8),
        ("party", 3, 2),
        ("party", 9, 10),
    ],
)
def test_head_deputies_and_members_together_make_the_seats(code, accepted, too):
    assert opened(code, deputies=1, members=accepted - 2).seats == {"head": 1, "deputy": 1, "member": accepted - 2}
    with refused(f"所填名额共 {too} 个"):
        opened(code, deputies=1, members=too - 2)


@pytest.mark.parametrize(("accepted", "too"), [("2026-12-20", "2026-12-21"), ("2025-12-19", "2025-12-18")])
def test_a_notice_hung_today_or_within_a_year(accepted, too):
    assert hang(opened(), "day", accepted).notices == (Notice("day", iso(accepted), "公告栏", ""),)
    with refused("一年以内"):
        hang(opened(), "day", too)


def test_a_list_hangs_with_at_least_one_name():
    assert hang(hang(opened(), "list", listed=1), "day").listed == 1
    with refused("暂无人员"):
        hang(opened(), "list", listed=0)


def test_a_result_hangs_no_earlier_than_the_last_vote_ended():
    voided_state = step(printed(ready()), "ballots_voided", "2026-12-18", reason="印错了")

    assert hang(voided_state, "result", "2026-12-18").find_first_posting_date("result") == iso("2026-12-18")

    counted_state = voted(voided_state, ["o-oo-"] * 12)
    assert (counted_state.stale, hang(counted_state, "result", DAY, today="2026-12-22").stale) == ({"result"}, set())

    for state, day in ((voided_state, "2026-12-17"), (counted_state, "2026-12-19"), (ready(), DAY)):
        with refused("早于选举结果产生的日期"):
            hang(state, "result", day)

    with refused("不能公布结果"):
        hang(printed(voided_state), "result")


def test_another_day_outdates_the_notices_that_name_it_until_a_box_is_open():
    new_arrangement = {"starts_at": str(moment("2026-12-27")), "room": "食堂"}
    state = step(hang(hang(printed(ready()), "day"), "candidates"), "election_moved", **new_arrangement)

    assert (state.day, state.room, state.stale) == (iso("2026-12-27"), "食堂", {"day"})
    assert step(hang(state, "voting"), "election_moved", **new_arrangement).stale == {"day", "voting"}

    with refused("不能变更日期"):
        step(with_open_box(), "election_moved", **new_arrangement)


def test_an_election_is_cancelled_only_while_nobody_is_elected_and_no_vote_runs():
    assert step(voted(ready(), ["-----"] * 12), "election_cancelled", reason="台风").cancelled == "台风"

    for state, message in ((one_seat_open(), "已有人当选"), (printed(ready()), "选票已印制")):
        with refused(message):
            step(state, "election_cancelled", reason="台风")


@pytest.mark.parametrize(
    ("verb", "fact"),
    [
        ("voters_changed", {"by": 1}),
        ("proxy_changed", {"by": 1, "on": "2026-12-01"}),
        ("list_objected", {"on": "2026-12-01"}),
    ],
)
def test_the_register_closes_on_the_morning_of_a_vote(verb, fact):
    assert step(ready(), verb, DAY, **fact) != ready()
    assert step(printed(ready()), verb, "2026-12-19", **fact) != printed(ready())

    for day in (DAY, "2026-12-21"):
        with refused("不能再修改"):
            step(printed(ready()), verb, day, **fact)


def test_added_and_struck_voters_change_the_length_of_the_list_and_outdate_it():
    state = step(step(ready(), "voters_changed", by=3), "voters_changed", by=-1)
    assert (state.listed, state.stale) == (22, {"list"})


@pytest.mark.parametrize(("days", "last", "late"), [(1, "2026-12-19", DAY), (7, "2026-12-13", "2026-12-14")])
def test_the_last_day_for_a_proxy(days, last, late):
    state = step(opened(proxy_days=days), "proxy_changed", by=1, on=last)
    assert state.proxies == 1

    with refused("已超过委托办理期限"):
        step(state, "proxy_changed", by=1, on=late)
    assert step(state, "proxy_changed", by=-1).proxies == 0  # taking one back has no last day


def test_the_list_of_proxies_has_to_hang_unless_there_never_was_one_to_read():
    with_proxy = step(opened(), "proxy_changed", by=1, on="2026-12-01")
    assert with_proxy.stale == {"proxies"}
    assert step(with_proxy, "proxy_changed", by=-1).stale == set()
    assert step(hang(with_proxy, "proxies"), "proxy_changed", by=-1).stale == {"proxies"}


@pytest.mark.parametrize(
    ("accepted", "too", "why"),
    [("2026-11-30", "2026-11-29", "公布后才能"), ("2026-12-05", "2026-12-06", "于 12月5日 截止")],
)
def test_objections_come_within_five_days_of_the_list(accepted, too, why):
    assert step(ready(), "list_objected", on=accepted).objections == (Objection(iso(accepted)),)
    with refused(why):
        step(ready(), "list_objected", on=too)


def test_there_is_no_objection_without_a_posted_list_or_days_for_it():
    for state in (opened(), hang(opened("party"), "list")):
        with refused("公布后才能"):
            step(state, "list_objected", on=DAY)


def test_each_objection_is_ruled_on_once():
    state = step(step(ready(), "list_objected", on="2026-12-01"), "list_objected", on="2026-12-02")
    state = step(state, "list_ruled", order=1, upheld=False)

    assert (state.objections, state.stale) == (
        (Objection(iso("2026-12-01"), False), Objection(iso("2026-12-02"))),
        {"rulings"},
    )

    with refused("已处理"):
        step(state, "list_ruled", order=1, upheld=True)


@pytest.mark.parametrize(("code", "least"), [("residents", 10), ("villagers", 1)])
def test_so_many_voters_put_somebody_forward(code, least):
    state = opened(code, members=4)
    assert set(nominate(state, "A", proposer="voters", proposers=least).runners) == {"A"}

    with refused(f"联名人数仅 {least - 1} 人"):
        nominate(state, "A", proposer="voters", proposers=least - 1)


def test_thirty_are_nominated_at_most_beside_those_written_in():
    write_ins = [{"key": "Z", "digest": "", "woman": False, "barred": ""}]
    state = voted(ready(), ["-----"] * 11 + [Reading("-----", (("head", "Z"),))], write_ins)
    state = nominate(state, map(str, range(25)))

    assert len(state.runners) == 31

    with refused("候选人数量已达上限"):
        nominate(state, "Y")


def test_somebody_is_nominated_only_for_posts_with_an_open_seat():
    state = nominate(one_seat_open(), "X", checked=False, kin=["A"])
    assert state.runners["X"] == CandidateState(("member",), "X", woman=True, kin=frozenset("A"), since=1)

    for posts in ("head", "head member", "deputy", ""):
        with refused("尚有名额的职务"):
            nominate(state, "Y", posts)


def describe(state, key, *, note_only=False, kin=()):
    return step(state, "candidate_described", key=key, digest="new", woman=True, kin=list(kin), note_only=note_only)


def test_describing_a_candidate_sets_her_relatives_on_both_sides():
    state = describe(nominate(ready(), "E", kin=["C", "D"]), "C", kin="A")
    assert (state.relatives, state.women) == ([("C", "A"), ("E", "D")], {"C", "W"})
    assert state.runners["C"].digest == "new"


def test_the_words_of_somebody_who_was_voted_on_stay():
    state = nominate(one_seat_open(), "E")
    with refused("已据此投票"):
        describe(state, "C")
    assert describe(describe(state, "E"), "C", note_only=True).women == {"C", "E", "W"}


@pytest.mark.parametrize(
    "change",
    [
        lambda state: nominate(state, "E", checked=False),
        lambda state: describe(state, "C"),
        lambda state: step(state, "candidate_check_lapsed", key="C"),
    ],
)
def test_a_change_of_candidates_outdates_their_notice_and_is_refused_once_ballots_are_printed(change):
    assert (change(ready()).stale, change(hang(ready(), "candidates")).stale) == (set(), {"candidates"})
    with refused("选票已印制"):
        change(printed(ready()))


def test_the_notice_of_candidates_is_not_hung_again_for_a_further_vote():
    assert nominate(hang(one_seat_open(), "candidates"), "E").stale == {"result"}


def test_a_candidate_is_checked_once_and_again_after_the_check_lapsed():
    lapsed_state = step(ready(), "candidate_check_lapsed", key="C")

    assert (lapsed_state.runners["C"].checked, lapsed_state.runners["C"].lapsed) == (False, True)
    assert step(lapsed_state, "candidate_checked", key="C") == ready()

    for state, message in (
        (ready(), "已审查"),
        (withdraw(lapsed_state, "C"), "已退出"),
        (ready("party"), "先由党员和居民推荐"),
        (printed(ready()), "选票已印制"),
    ):
        with refused(message):
            step(state, "candidate_checked", key="C")


def test_printed_ballots_hold_while_one_more_stands_than_there_are_seats():
    state = withdraw(printed(ready()), "D")

    assert (state.running.ballot.struck, state.runners["D"].withdrawn) == ({"D"}, "本人退出")

    (vote,) = withdraw(state, "B").votes
    assert (vote.phase, vote.ballot.struck, vote.ended_at) == ("void", {"B", "D"}, moment(DAY))

    with refused("已退出"):
        withdraw(state, "D")


def test_no_withdrawal_voids_a_vote_whose_box_is_open():
    assert withdraw(with_open_box(), "BCD").running.ballot.struck == {"B", "C", "D"}


def test_somebody_elected_does_not_withdraw_while_a_further_vote_runs():
    with refused("产生结果后再登记"):
        withdraw(printed(one_seat_open()), "W")
    assert [vote.phase for vote in withdraw(printed(one_seat_open()), "D").votes] == ["counted", "void"]


def test_forty_boxes_at_most_and_none_once_one_is_open():
    state = printed(ready())
    for box in range(2, 41):
        state = step(state, "box_added", box=box, mobile=True)

    assert (len(state.boxes), state.boxes[1], state.boxes[40]) == (40, False, True)

    for refusing_state, message in ((state, "票箱数量已达上限"), (with_open_box(), "不能再新增")):
        with refused(message):
            step(refusing_state, "box_added", box=41, mobile=True)


def test_a_box_is_removed_only_before_it_is_sealed_and_before_any_is_open():
    state = seal(printed(step(ready(), "box_added", box=2, mobile=True)))

    assert step(state, "box_removed", box=2).boxes == {1: False}

    for state_before, box, message in (
        (state, 1, "不能撤"),
        (open_box(state, (1, 0, 0, 1)), 2, "不能撤"),
        (state, 3, "该票箱不存在"),
    ):
        with refused(message):
            step(state_before, "box_removed", box=box)


def test_offices_begin_on_the_local_day_once_the_latest_result_hangs():
    assert in_office(elected(), "2026-12-22").begun_on == iso("2026-12-22")

    outdated_state = voted(hang(one_seat_open(), "result"), ["o-"] * 12)
    for state, message in (
        (elected(), "先张贴选举结果"),
        (outdated_state, "先张贴选举结果"),
        (hang(counting(ready(), 10), "result"), "暂无选举结果"),
        (printed(hang(one_seat_open(), "result")), "暂无选举结果"),
    ):
        with refused(message):
            step(state, "offices_begun", vacant=True)


def test_a_seat_stays_vacant_only_after_a_second_vote_and_when_that_is_said():
    with refused("请先另行选举"):
        in_office(one_seat_open(), vacant=True)

    after_second_vote = voted(one_seat_open(), ["--"] * 12)
    with refused("缺额以后补选"):
        in_office(after_second_vote)
    assert in_office(after_second_vote, vacant=True).seated == {"head": ("A",), "member": ("W",)}


def test_two_elected_relatives_do_not_both_take_office():
    def result(kin):
        return voted(describe(ready(relatives="agree"), "C", kin=kin), ["o-oo-"] * 12)

    assert in_office(result("B")).phase == "done"
    with refused("有近亲属"):
        in_office(result("A"))


def test_the_work_is_handed_over_once_and_not_before_election_day():
    state = in_office(elected())
    with refused("不能早于选举日"):
        step(state, "work_handed_over", on="2026-12-19")

    handed_over_state = step(state, "work_handed_over", "2026-12-25", on=DAY)

    assert handed_over_state.handed_on == iso(DAY)

    for refusing_state in (handed_over_state, elected()):
        with refused("没有待移交的"):
            preparation.apply_committee_handover(refusing_state, {"on": DAY}, moment(DAY))
