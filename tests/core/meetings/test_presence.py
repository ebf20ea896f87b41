"""Who is present at a meeting, who may vote, and when the quorum is lost.

`build_meeting_state` gives a meeting of 21 entitled members that opened at `START`, 19:00. Its `present` seats have
the keys "s0", "s1" and so on. The quorum of `COUNCIL` is two thirds, which is 14 of 21.
"""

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
from tests.core.meetings.procedures import (
    COUNCIL,
    START,
    build_meeting_state,
    build_seats,
    mark_seats_left,
    minutes_after_start,
)


def build_member_seat(**facts):
    """The seat of a member who came at the start."""
    return Seat("member", office="", came_at=START, **facts)


def test_quorum_is_lost_when_one_too_many_leaves():
    left_at = minutes_after_start(42)
    before = minutes_after_start(41)
    after = minutes_after_start(50)
    state = mark_seats_left(build_meeting_state(present=16), "s0", "s1", "s2", at=left_at)

    assert compute_headcount_at(COUNCIL, state, before).ok
    assert find_quorum_lost_time(COUNCIL, state, before) is None
    assert describe_missing_quorum(COUNCIL, state, before) == ""

    headcount = compute_headcount_at(COUNCIL, state, after)
    assert (headcount.entitled, headcount.needed) == (21, 14)  # two thirds
    assert (headcount.present, headcount.counted) == (13, 13)
    assert headcount.ok is False
    assert find_quorum_lost_time(COUNCIL, state, after) == left_at

    description = describe_missing_quorum(COUNCIL, state, after)
    assert description == "19:42 起不足法定人数：应到 21 人，在场 13 人，至少需 14 人。"


def test_returning_attendee_counts_again_and_the_latest_loss_is_reported():
    away = ((minutes_after_start(10), minutes_after_start(20)),)
    returning_seat = build_member_seat(left_at=minutes_after_start(40), away=away)
    state = replace(build_meeting_state(present=13), seats={**build_seats(13), "back": returning_seat})

    for minute, present in ((9, 14), (10, 13), (19, 13), (20, 14), (39, 14), (40, 13)):
        assert compute_headcount_at(COUNCIL, state, minutes_after_start(minute)).present == present, minute
    assert find_quorum_lost_time(COUNCIL, state, minutes_after_start(15)) == minutes_after_start(10)
    assert find_quorum_lost_time(COUNCIL, state, minutes_after_start(30)) is None
    assert find_quorum_lost_time(COUNCIL, state, minutes_after_start(55)) == minutes_after_start(40)


def test_recused_attendee_is_present_but_not_counted_for_that_item():
    state = build_meeting_state(present=14)
    recused_seat = replace(state.seats["s0"], conflicts=frozenset({1}))
    state = replace(state, seats={**state.seats, "s0": recused_seat})
    headcount = compute_headcount_at(COUNCIL, state, START, item=1)

    assert (headcount.present, headcount.conflicted, headcount.counted, headcount.ok) == (14, 1, 13, False)
    assert headcount.words() == "应到 21 人，在场 14 人，其中回避 1 人"
    assert compute_headcount_at(COUNCIL, state, START, item=2).ok
    assert compute_headcount_at(COUNCIL, state, START).ok
    assert "s0" not in list_attendees_who_may_vote(COUNCIL, state, START, item=1)


def test_represented_member_is_present_as_long_as_her_proxy():
    attendees = {"a": build_member_seat(left_at=minutes_after_start(30)), "b": build_member_seat(proxy="a")}
    assert list_attendees_present(attendees, minutes_after_start(29)) == ("a", "b")
    assert list_attendees_present(attendees, minutes_after_start(30)) == ()

    recused_proxy = replace(attendees["a"], conflicts=frozenset({1}))
    state = build_meeting_state(present=0, entitled=3, seats={**attendees, "a": recused_proxy})
    assert compute_headcount_at(COUNCIL, state, START, item=1).counted == 0  # a recused proxy is recused for both


def test_two_of_one_door_count_once():
    household_seats = {"a": build_member_seat(left_at=minutes_after_start(30)), "b": build_member_seat(with_seat="a")}
    state = build_meeting_state(present=0, entitled=3, seats=household_seats)

    assert compute_headcount_at(COUNCIL, state, START).present == 1
    assert compute_headcount_at(COUNCIL, state, minutes_after_start(31)).present == 1  # the other one is still there


def test_guests_and_people_who_are_not_listed_do_not_count():
    attendees = {
        "a": build_member_seat(listed="r1"),
        "b": build_member_seat(),
        "c": Seat("guest", office="", came_at=START),
    }
    state_without_roll = build_meeting_state(present=0, entitled=3, seats=attendees)

    assert compute_headcount_at(COUNCIL, state_without_roll, START).present == 2

    roll = {"r1": RollLineState("member"), "r2": RollLineState("member")}
    state_with_roll = build_meeting_state(present=0, entitled=3, seats=attendees, roll=roll)
    headcount = compute_headcount_at(COUNCIL, state_with_roll, START)
    assert (headcount.present, headcount.entitled) == (1, 2)

    state_with_guest = replace(state_with_roll, roll={**state_with_roll.roll, "r3": RollLineState("guest")})
    assert compute_headcount_at(COUNCIL, state_with_guest, START).entitled == 2, "who only listens raises no quorum"

    open_procedure = replace(COUNCIL, eligible="anyone", quorum=None)
    assert compute_headcount_at(open_procedure, state_with_roll, START).present == 3


def test_meeting_that_never_had_a_quorum_lost_it_at_the_start():
    now = minutes_after_start(20)
    assert find_quorum_lost_time(COUNCIL, build_meeting_state(present=3), now) == START
    assert "尚未填写应到人数" in describe_missing_quorum(COUNCIL, build_meeting_state(present=3, entitled=0), now)


def test_missing_quorum_dates_from_the_opening_or_else_the_called_time():
    now = minutes_after_start(20)
    opened_late = build_meeting_state(present=3, opened_at=minutes_after_start(10))
    never_opened = build_meeting_state(present=3, opened_at=None)

    assert find_quorum_lost_time(COUNCIL, opened_late, now) == minutes_after_start(10)
    assert find_quorum_lost_time(COUNCIL, never_opened, now) == START


def test_only_somebody_who_signs_in_by_her_office_counts_by_her_line_on_the_list():
    """An office holder who is on the roll votes in the capacity of her line there, even if her seat says "guest"."""
    attendees = {
        "head": Seat("guest", office="office", came_at=START, listed="r1"),
        "other": Seat("guest", office="", came_at=START, listed="r2"),
    }
    roll = {"r1": RollLineState("member"), "r2": RollLineState("member")}
    state = build_meeting_state(present=0, seats=attendees, roll=roll)

    procedure_with_that_rule = replace(COUNCIL, edition=1)
    assert list_attendees_who_may_vote(procedure_with_that_rule, state, START) == ("head",)

    # A procedure of edition 0 is older than that rule, and its meetings are still counted as they were.
    older_procedure = replace(COUNCIL, edition=0)
    assert list_attendees_who_may_vote(older_procedure, state, START) == ()


def test_without_a_quorum_any_number_is_enough():
    headcount = compute_headcount_at(replace(COUNCIL, quorum=None), build_meeting_state(present=1), START)
    assert (headcount.ok, headcount.needed, headcount.words()) == (True, 0, "在场 1 人")
