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
    state = left(meeting(16), "s0", "s1", "s2", at=minutes(42))

    assert compute_headcount_at(COUNCIL, state, minutes(41)).ok
    assert find_quorum_lost_time(COUNCIL, state, minutes(41)) is None

    headcount = compute_headcount_at(COUNCIL, state, minutes(50))
    assert (headcount.entitled, headcount.present, headcount.counted, headcount.needed, headcount.ok) == (
        21,
        13,
        13,
        14,
        False,
    )
    assert find_quorum_lost_time(COUNCIL, state, minutes(50)) == minutes(42)
    assert (
        describe_missing_quorum(COUNCIL, state, minutes(50))
        == "19:42 起不足法定人数：应到 21 人，在场 13 人，至少需 14 人。"
    )
    assert describe_missing_quorum(COUNCIL, state, minutes(41)) == ""


def test_who_comes_back_counts_again_and_the_loss_is_the_latest_one():
    away = ((minutes(10), minutes(20)),)
    state = replace(meeting(13), seats={**seats(13), "back": Seat("member", "", START, minutes(40), away=away)})

    assert [compute_headcount_at(COUNCIL, state, minutes(at)).present for at in (9, 10, 19, 20, 39, 40)] == [
        14,
        13,
        13,
        14,
        14,
        13,
    ]
    assert find_quorum_lost_time(COUNCIL, state, minutes(15)) == minutes(10)
    assert find_quorum_lost_time(COUNCIL, state, minutes(30)) is None
    assert find_quorum_lost_time(COUNCIL, state, minutes(55)) == minutes(40)


def test_one_who_stands_aside_is_there_but_does_not_count_for_that_item():
    state = meeting(14)
    state = replace(state, seats={**state.seats, "s0": replace(state.seats["s0"], conflicts=frozenset({1}))})
    headcount = compute_headcount_at(COUNCIL, state, START, 1)

    assert (headcount.present, headcount.conflicted, headcount.counted, headcount.ok) == (14, 1, 13, False)
    assert headcount.words() == "应到 21 人，在场 14 人，其中回避 1 人"
    assert compute_headcount_at(COUNCIL, state, START, 2).ok
    assert compute_headcount_at(COUNCIL, state, START).ok
    assert "s0" not in list_attendees_who_may_vote(COUNCIL, state, START, 1)


def test_who_is_stood_for_is_there_as_long_as_who_stands_for_her():
    attendees = {"a": Seat("member", "", START, minutes(30)), "b": Seat("member", "", START, proxy="a")}
    assert list_attendees_present(attendees, minutes(29)) == ("a", "b")
    assert list_attendees_present(attendees, minutes(30)) == ()

    state = meeting(0, 3, seats={**attendees, "a": replace(attendees["a"], conflicts=frozenset({1}))})
    assert compute_headcount_at(COUNCIL, state, START, 1).counted == 0  # a recused proxy is recused for both


def test_two_of_one_door_count_once():
    household_seats = {"a": Seat("member", "", START, minutes(30)), "b": Seat("member", "", START, with_seat="a")}
    state = meeting(0, 3, seats=household_seats)

    assert compute_headcount_at(COUNCIL, state, START).present == 1
    assert compute_headcount_at(COUNCIL, state, minutes(31)).present == 1  # the other one is still there


def test_guests_and_people_who_are_not_listed_do_not_count():
    attendees = {
        "a": Seat("member", "", START, listed="r1"),
        "b": Seat("member", "", START),
        "c": Seat("guest", "", START),
    }

    assert compute_headcount_at(COUNCIL, meeting(0, 3, seats=attendees), START).present == 2

    state_with_roll = meeting(
        0, 3, seats=attendees, roll={"r1": RollLineState("member"), "r2": RollLineState("member")}
    )
    headcount = compute_headcount_at(COUNCIL, state_with_roll, START)
    assert (headcount.present, headcount.entitled) == (1, 2)

    state_with_guest = replace(state_with_roll, roll={**state_with_roll.roll, "r3": RollLineState("guest")})
    assert compute_headcount_at(COUNCIL, state_with_guest, START).entitled == 2, "who only listens raises no quorum"

    open_procedure = replace(COUNCIL, eligible="anyone", quorum=None)
    assert compute_headcount_at(open_procedure, state_with_roll, START).present == 3


def test_a_meeting_that_never_had_enough_lost_it_when_it_began():
    assert find_quorum_lost_time(COUNCIL, meeting(3), minutes(20)) == START
    assert "尚未填写应到人数" in describe_missing_quorum(COUNCIL, meeting(3, 0), minutes(20))


def test_too_few_are_counted_from_the_opening_or_before_it_from_the_hour_called():
    assert find_quorum_lost_time(COUNCIL, meeting(3, opened_at=minutes(10)), minutes(20)) == minutes(10)
    assert find_quorum_lost_time(COUNCIL, meeting(3, opened_at=None), minutes(20)) == START


def test_only_somebody_who_signs_in_by_her_office_counts_by_her_line_on_the_list():
    attendees = {"head": Seat("guest", "office", START, listed="r1"), "other": Seat("guest", "", START, listed="r2")}
    state = meeting(0, seats=attendees, roll={"r1": RollLineState("member"), "r2": RollLineState("member")})

    assert list_attendees_who_may_vote(replace(COUNCIL, edition=1), state, START) == ("head",)
    assert (
        list_attendees_who_may_vote(COUNCIL, state, START) == ()
    )  # meetings of the first edition are counted as they were


def test_without_a_quorum_any_number_is_enough():
    headcount = compute_headcount_at(replace(COUNCIL, quorum=None), meeting(1), START)
    assert (headcount.ok, headcount.needed, headcount.words()) == (True, 0, "在场 1 人")
