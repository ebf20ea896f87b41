from dataclasses import replace

from mulin.core.meetings.rules import (
    RollLineState,
    Seat,
    compute_headcount_at,
    describe_missing_quorum,
    find_quorum_lost_time,
    list_attendees_present,
    list_attendees_who_may_vote,
)
from tests.core.meetings.procedures import COUNCIL, START, left, meeting, minutes, seats


def test_enough_are_there_until_one_too_many_goes():
    held = left(meeting(16), "s0", "s1", "s2", at=minutes(42))
    assert compute_headcount_at(COUNCIL, held, minutes(41)).ok
    assert find_quorum_lost_time(COUNCIL, held, minutes(41)) is None
    count = compute_headcount_at(COUNCIL, held, minutes(50))
    assert (count.entitled, count.present, count.counted, count.needed, count.ok) == (21, 13, 13, 14, False)
    assert find_quorum_lost_time(COUNCIL, held, minutes(50)) == minutes(42)
    assert (
        describe_missing_quorum(COUNCIL, held, minutes(50))
        == "19:42 起不足法定人数：应到 21 人，在场 13 人，至少需 14 人。"
    )
    assert describe_missing_quorum(COUNCIL, held, minutes(41)) == ""


def test_who_comes_back_counts_again_and_the_loss_is_the_latest_one():
    away = ((minutes(10), minutes(20)),)
    held = replace(meeting(13), seats={**seats(13), "back": Seat("member", "", START, minutes(40), away=away)})
    assert [compute_headcount_at(COUNCIL, held, minutes(at)).present for at in (9, 10, 19, 20, 39, 40)] == [
        14,
        13,
        13,
        14,
        14,
        13,
    ]
    assert find_quorum_lost_time(COUNCIL, held, minutes(15)) == minutes(10)
    assert find_quorum_lost_time(COUNCIL, held, minutes(30)) is None
    assert find_quorum_lost_time(COUNCIL, held, minutes(55)) == minutes(40)


def test_one_who_stands_aside_is_there_but_does_not_count_for_that_item():
    held = meeting(14)
    held = replace(held, seats={**held.seats, "s0": replace(held.seats["s0"], conflicts=frozenset({1}))})
    count = compute_headcount_at(COUNCIL, held, START, 1)
    assert (count.present, count.conflicted, count.counted, count.ok) == (14, 1, 13, False)
    assert count.words() == "应到 21 人，在场 14 人，其中回避 1 人"
    assert compute_headcount_at(COUNCIL, held, START, 2).ok
    assert compute_headcount_at(COUNCIL, held, START).ok
    assert "s0" not in list_attendees_who_may_vote(COUNCIL, held, START, 1)


def test_who_is_stood_for_is_there_as_long_as_who_stands_for_her():
    there = {"a": Seat("member", "", START, minutes(30)), "b": Seat("member", "", START, proxy="a")}
    assert list_attendees_present(there, minutes(29)) == ("a", "b")
    assert list_attendees_present(there, minutes(30)) == ()
    held = meeting(0, 3, seats={**there, "a": replace(there["a"], conflicts=frozenset({1}))})
    assert compute_headcount_at(COUNCIL, held, START, 1).counted == 0  # who stands aside stands aside for both


def test_two_of_one_door_count_once():
    door = {"a": Seat("member", "", START, minutes(30)), "b": Seat("member", "", START, with_seat="a")}
    held = meeting(0, 3, seats=door)
    assert compute_headcount_at(COUNCIL, held, START).present == 1
    assert compute_headcount_at(COUNCIL, held, minutes(31)).present == 1  # the other one is still there


def test_guests_and_people_who_are_not_listed_do_not_count():
    there = {
        "a": Seat("member", "", START, listed="r1"),
        "b": Seat("member", "", START),
        "c": Seat("guest", "", START),
    }
    assert compute_headcount_at(COUNCIL, meeting(0, 3, seats=there), START).present == 2
    listed = meeting(0, 3, seats=there, roll={"r1": RollLineState("member"), "r2": RollLineState("member")})
    count = compute_headcount_at(COUNCIL, listed, START)
    assert (count.present, count.entitled) == (1, 2)
    more = replace(listed, roll={**listed.roll, "r3": RollLineState("guest")})
    assert compute_headcount_at(COUNCIL, more, START).entitled == 2, "who only listens raises no quorum"
    anyone = replace(COUNCIL, eligible="anyone", quorum=None)
    assert compute_headcount_at(anyone, listed, START).present == 3


def test_a_meeting_that_never_had_enough_lost_it_when_it_began():
    assert find_quorum_lost_time(COUNCIL, meeting(3), minutes(20)) == START
    assert "尚未填写应到人数" in describe_missing_quorum(COUNCIL, meeting(3, 0), minutes(20))


def test_too_few_are_counted_from_the_opening_or_before_it_from_the_hour_called():
    assert find_quorum_lost_time(COUNCIL, meeting(3, opened_at=minutes(10)), minutes(20)) == minutes(10)
    assert find_quorum_lost_time(COUNCIL, meeting(3, opened_at=None), minutes(20)) == START


def test_only_somebody_who_signs_in_by_her_office_counts_by_her_line_on_the_list():
    there = {"head": Seat("guest", "office", START, listed="r1"), "other": Seat("guest", "", START, listed="r2")}
    held = meeting(0, seats=there, roll={"r1": RollLineState("member"), "r2": RollLineState("member")})
    assert list_attendees_who_may_vote(replace(COUNCIL, edition=1), held, START) == ("head",)
    assert (
        list_attendees_who_may_vote(COUNCIL, held, START) == ()
    )  # meetings of the first edition are counted as they were


def test_without_a_quorum_any_number_is_enough():
    count = compute_headcount_at(replace(COUNCIL, quorum=None), meeting(1), START)
    assert (count.ok, count.needed, count.words()) == (True, 0, "在场 1 人")
