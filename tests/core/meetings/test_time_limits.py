"""The earliest and latest times that each step of a meeting accepts.

The meeting is called for `START`, 19:00 local time (UTC+8) on 24 November 2026. Its procedure, `COUNCIL`, needs three
days' notice and a quorum of 14 of the 21 members.

`build_meeting_state()` is that meeting, open since `START`. Its notice was posted in time, on 21 November. It has one
agenda item, numbered 1, and 14 people are signed in, in the seats "s0" to "s13".
"""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta

import pytest

from mulin.core.meetings import projection
from mulin.core.meetings.actions import deadlines
from mulin.core.meetings.queries.preparation import compute_earliest_meeting_day
from mulin.core.meetings.rules import (
    AdjournedSitting,
    AgendaItemState,
    MeetingPhase,
    PostedNotice,
    RollLineState,
    Seat,
    apply_meeting_entry,
    count_notice_days_late,
    describe_short_notice_period,
    list_meeting_action_violations,
)
from mulin.core.meetings.rules.preconditions import is_meeting_in_session
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal
from tests.core.meetings.procedures import COUNCIL, START, build_meeting_state, mark_seats_left, minutes_after_start

SECOND = timedelta(seconds=1)
YEAR = timedelta(days=366)
NOTICED = build_meeting_state(phase=MeetingPhase.NOTICED, opened_at=None)  # its notice is posted, but it is not open
CALLED = replace(NOTICED, seats={}, notices=())  # only its time is set: there is no notice, and nobody has signed in
HELD = build_meeting_state(phase=MeetingPhase.HELD, closed_at=minutes_after_start(60))
AFTER_MIDNIGHT = datetime(2026, 11, 23, 16, 0, tzinfo=UTC)  # the first moment of 24 November in local time


def parse_local_time(text):
    return datetime.fromisoformat(f"2026-{text}+08:00").astimezone(UTC)


def apply_entry(state, verb, written=START, **facts):
    payload = {name: value.isoformat() if isinstance(value, date) else value for name, value in facts.items()}
    return apply_meeting_entry(state, EntryData(verb, "login:x", "", written, payload))


def apply_call(state=CALLED, starts_at=START, **overrides):
    defaults = {
        "room": "二楼",
        "kind": "council",
        "title": "会",
        "convenor": "",
        "notice": "",
        "procedure": COUNCIL.facts(),
    }
    return apply_entry(state, "called", starts_at=starts_at, **defaults | overrides)


def apply_notice(state, posted_at):
    return apply_entry(state, "notice_posted", posted_at=posted_at, where="东门", photo="")


def sign_in(state, came_at, written=None, seat="new", **extra_facts):
    return apply_entry(
        state, "signed_in", written or came_at, seat=seat, capacity="member", office="", came_at=came_at, **extra_facts
    )


def list_violation_codes(procedure, state, act, at=START, item=None):
    """Return the code of each violation, and whether it blocks the act."""
    return [
        (violation.code, violation.blocks)
        for violation in list_meeting_action_violations(procedure, state, act, at, item)
    ]


@pytest.mark.parametrize(
    ("accepted", "beyond", "words"), [(START + YEAR, SECOND, "过晚"), (START - YEAR, -SECOND, "过早")]
)
def test_a_meeting_is_called_for_a_day_within_a_year(accepted, beyond, words):
    assert apply_call(starts_at=accepted).starts_at == accepted
    with pytest.raises(Refusal, match=words):
        apply_call(starts_at=accepted + beyond)


def test_a_call_keeps_the_figures_that_quorum_and_majority_are_counted_of():
    default_state = apply_call()
    full_state = apply_call(entitled=21, women=7, area=3000, material_by=date(2026, 11, 22))

    assert (default_state.entitled, default_state.women, default_state.area) == (0, 0, 0)
    assert default_state.material_by is None
    assert (full_state.entitled, full_state.women, full_state.area) == (21, 7, 3000)
    assert full_state.material_by == date(2026, 11, 22)
    assert apply_call(entitled=0).entitled == 0

    with pytest.raises(Refusal, match="不能小于 0"):
        apply_call(entitled=-1)


def test_another_hour_needs_a_new_notice_and_another_room_does_not():
    posted_state = replace(CALLED, notices=NOTICED.notices, items={1: AgendaItemState("路灯", unannounced=True)})
    other_room_state = apply_call(posted_state, room="三楼")
    other_hour_state = apply_call(posted_state, starts_at=START + SECOND)

    assert other_room_state.notices == NOTICED.notices
    assert other_room_state.items[1].unannounced is True
    assert other_hour_state.notices == ()
    assert other_hour_state.items[1].unannounced is False


def test_notice_period_counts_whole_local_days():
    too_late = parse_local_time("11-22T00:00")
    last_in_time = parse_local_time("11-21T23:59:59")

    assert count_notice_days_late(COUNCIL, AFTER_MIDNIGHT, parse_local_time("11-01T00:00")) == 0
    assert count_notice_days_late(COUNCIL, AFTER_MIDNIGHT, last_in_time) == 0
    assert count_notice_days_late(COUNCIL, AFTER_MIDNIGHT, too_late) == 1

    message = describe_short_notice_period(COUNCIL, START, too_late)
    assert message == "会议须提前 3 天通知，目前还差 1 天，最早可于 11月25日 召开。"
    assert apply_notice(CALLED, last_in_time).notices == (PostedNotice(last_in_time, "东门"),)

    with pytest.raises(Refusal, match="目前还差 1 天"):
        apply_notice(CALLED, too_late)


def test_a_notice_hung_within_the_last_year_and_not_in_the_future():
    for accepted, beyond, words in ((START, SECOND, "不能晚于"), (START - YEAR, -SECOND, "过早")):
        assert apply_notice(NOTICED, accepted).notices[-1].posted_at == accepted
        with pytest.raises(Refusal, match=words):
            apply_notice(NOTICED, accepted + beyond)


def test_the_first_notice_counts_for_the_opening_and_one_in_time_announces_added_items():
    # Item 2 is added after the first notice, so it needs another. The last day for that is 24 - 3 = 21 November.
    state_with_item = apply_entry(NOTICED, "item_added", order=2, title="停车", about="")
    late_state = apply_notice(state_with_item, parse_local_time("11-22T00:00"))
    timely_state = apply_notice(state_with_item, parse_local_time("11-21T23:59"))

    assert state_with_item.items[2].unannounced is True
    assert late_state.items[2].unannounced is True
    assert timely_state.items[2].unannounced is False
    # The first notice, which `NOTICED` already has, was in time. The late second one does not stop the opening.
    assert list_violation_codes(COUNCIL, late_state, "open") == []


def test_a_procedure_without_a_notice_period_opens_without_any_notice():
    assert list_violation_codes(replace(COUNCIL, notice_days=0), replace(NOTICED, notices=()), "open") == []


def test_short_notice_still_comes_before_the_meeting():
    urgent = replace(CALLED, urgent="围墙要倒")
    assert list_violation_codes(COUNCIL, urgent, "notice", at=START - SECOND) == []
    assert list_violation_codes(COUNCIL, urgent, "notice", at=START) == [("notice", True)]


@pytest.mark.parametrize(
    ("sent", "late"),
    [(parse_local_time("11-22T23:59:59"), False), (parse_local_time("11-23T00:00"), True), (None, True)],
)
def test_material_is_in_time_until_the_end_of_its_last_day(sent, late):
    facts = {"material_by": date(2026, 11, 22), "items": {1: AgendaItemState("路灯", material_at=sent)}}
    expected = [("material", True)] if late else []

    assert list_violation_codes(COUNCIL, build_meeting_state(**facts), "vote", item=1) == expected
    assert list_violation_codes(replace(COUNCIL, material_first=True), replace(NOTICED, **facts), "open") == expected
    assert list_violation_codes(COUNCIL, replace(NOTICED, **facts), "open") == []


def test_material_that_is_added_to_counts_from_the_later_day():
    def send(state, **extra_facts):
        return apply_entry(state, "material_sent", order=1, text="报价", files=[], **extra_facts)

    early_state = send(CALLED, handed_at=parse_local_time("11-20T10:00"))
    added_to_state = send(early_state)  # written at `START`
    assert early_state.items[1].material_at == parse_local_time("11-20T10:00")
    assert added_to_state.items[1].material_at == START

    assert send(CALLED, handed_at=START).items[1].material_at == START
    with pytest.raises(Refusal, match="不能晚于"):
        send(CALLED, handed_at=START + SECOND)


def test_the_party_organisation_discussed_it_today_at_the_latest():
    """An important item must first be discussed by the Party organisation, and `party_on` is the day on which it was.

    The subject "everybody" marks an item that concerns all residents. `mandate` is the assembly's authorisation for
    representatives to decide it, which holds until `mandate_until`.
    """

    def classify(party_on):
        facts = {"subject": "everybody", "party_record": "", "mandate": "M", "mandate_until": date(2027, 1, 1)}
        # The entry is written on 24 November, so that is "today".
        state = apply_entry(CALLED, "item_classified", written=AFTER_MIDNIGHT, order=1, party_on=party_on, **facts)
        return state.items[1]

    item = classify(date(2026, 11, 24))
    assert (item.party_on, item.mandate_until) == (date(2026, 11, 24), date(2027, 1, 1))
    assert classify(None).party_on is None
    with pytest.raises(Refusal, match="不能晚于"):
        classify(date(2026, 11, 25))


# Days of November; the meeting is on the 24th.
@pytest.mark.parametrize(
    ("party_on", "mandate_until", "blocked"), [(24, 24, False), (25, 24, True), (24, 23, True), (23, 25, False)]
)
def test_a_mandate_and_the_partys_discussion_hold_on_the_day_of_the_meeting(party_on, mandate_until, blocked):
    """Representatives have only "delegated" powers. They may decide this item if the Party organisation has discussed
    it by the day of the meeting (`party_on`), and their mandate has not ended before that day (`mandate_until`).
    """
    item = AgendaItemState("议题", party_on=date(2026, 11, party_on), mandate_until=date(2026, 11, mandate_until))
    delegates = replace(COUNCIL, powers="delegated")
    state = build_meeting_state(items={1: item})
    expected = [("powers", True)] if blocked else []

    assert list_violation_codes(delegates, state, "vote", item=1) == expected
    # A resolution that is recorded days later is still judged by the day of the meeting.
    assert list_violation_codes(delegates, state, "resolve", at=START + timedelta(days=5), item=1) == expected


def test_sign_in_opens_three_hours_before_the_start():
    doors_open_at = parse_local_time("11-24T16:00")

    assert sign_in(CALLED, doors_open_at).seats["new"].came_at == doors_open_at

    for written, words in ((doors_open_at - SECOND, "尚未到签到时间"), (START, "签到时间过早")):
        with pytest.raises(Refusal, match=words):
            sign_in(CALLED, doors_open_at - SECOND, written)

    procedure_without_quorum = replace(COUNCIL, quorum=None)
    assert list_violation_codes(procedure_without_quorum, NOTICED, "open", doors_open_at - SECOND) == [("early", True)]
    assert list_violation_codes(procedure_without_quorum, NOTICED, "open", doors_open_at) == []


def test_a_sign_in_that_arrives_after_the_end_lies_between_the_doors_and_the_end():
    after_the_end = minutes_after_start(90)
    for accepted, beyond in ((minutes_after_start(-180), -SECOND), (minutes_after_start(60), SECOND)):
        assert sign_in(HELD, came_at=accepted, written=after_the_end).seats["new"].came_at == accepted
        with pytest.raises(Refusal, match="已结束"):
            sign_in(HELD, came_at=accepted + beyond, written=after_the_end)

    with pytest.raises(Refusal, match="已结束"):
        sign_in(replace(HELD, phase=MeetingPhase.MINUTES), came_at=START, written=after_the_end)


def test_a_meeting_sits_from_its_opening_to_its_end():
    still_open = build_meeting_state()
    assert is_meeting_in_session(still_open, START - SECOND) is False
    assert is_meeting_in_session(still_open, START) is True
    assert is_meeting_in_session(still_open, minutes_after_start(60)) is True
    assert is_meeting_in_session(still_open, minutes_after_start(60) + SECOND) is True

    # `HELD` was closed after 60 minutes. A finished sitting counts only with `late`, for events recorded afterwards.
    assert is_meeting_in_session(HELD, START - SECOND, late=True) is False
    assert is_meeting_in_session(HELD, START, late=True) is True
    assert is_meeting_in_session(HELD, minutes_after_start(60), late=True) is True
    assert is_meeting_in_session(HELD, minutes_after_start(60) + SECOND, late=True) is False
    assert is_meeting_in_session(HELD, START) is False
    assert is_meeting_in_session(NOTICED, START) is False

    settled = build_meeting_state(items={1: AgendaItemState("路灯", disposition="换")})
    for state, act, item in ((build_meeting_state(), "vote", 1), (settled, "close", None)):
        assert list_violation_codes(COUNCIL, state, act, START - SECOND, item) == [("phase", True)]
        assert list_violation_codes(COUNCIL, state, act, START, item) == []


def test_going_and_coming_back_follow_each_other():
    """Each leaving and each return may be at the moment of the attendee's previous step, but not a second earlier."""

    def leave_at(state, at):
        return apply_entry(state, "signed_out", minutes_after_start(60), seat="s0", left_at=at)

    def return_at(state, at):
        return apply_entry(state, "came_back", minutes_after_start(60), seat="s0", at=at)

    minute_10, minute_20, minute_30 = (minutes_after_start(minutes) for minutes in (10, 20, 30))

    # "s0" came at `START`.
    arrived_state = build_meeting_state()
    assert leave_at(arrived_state, START).seats["s0"].left_at == START
    with pytest.raises(Refusal, match="不能早于"):
        leave_at(arrived_state, START - SECOND)

    # She leaves at minute 10.
    left_state = leave_at(arrived_state, minute_10)
    assert return_at(left_state, minute_10).seats["s0"].left_at is None
    with pytest.raises(Refusal, match="不能早于"):
        return_at(left_state, minute_10 - SECOND)

    # She returns at minute 20.
    returned_state = return_at(left_state, minute_20)
    absence = (minute_10, minute_20)
    assert returned_state.seats["s0"] == Seat("member", office="", came_at=START, away=(absence,))

    # She leaves again at once and returns at minute 30, and that latest return is now the limit.
    left_again_state = leave_at(returned_state, minute_20)
    returned_twice_state = return_at(left_again_state, minute_30)
    with pytest.raises(Refusal, match="不能早于"):
        leave_at(returned_twice_state, minute_30 - SECOND)


@pytest.mark.parametrize(
    ("figures", "blocks"),
    [({}, False), ({"majority": None}, True), ({"eligible": "delegates"}, True)],
    ids=["council", "hearing", "representatives"],
)
def test_too_few_stop_the_opening_of_a_hearing_and_of_representatives_only(figures, blocks):
    """The quorum is checked again at each vote, so a council may open with too few and wait for latecomers.

    A hearing never votes (`majority=None`), so it needs its quorum at the opening. So does, by law, a meeting of
    representatives (`eligible="delegates"`).
    """
    procedure = replace(COUNCIL, **figures)
    capacity = "representative" if figures.get("eligible") else "member"

    def list_violations_of_opening(present):
        seats = {str(index): Seat(capacity, office="", came_at=START) for index in range(present)}
        return list_violation_codes(procedure, replace(NOTICED, seats=seats), "open")

    # Of the 21 who are entitled, 14 make the quorum.
    assert list_violations_of_opening(present=13) == [("quorum", blocks)]
    assert list_violations_of_opening(present=14) == []


def break_off(state, at, present):
    return apply_entry(state, "broken_off", minutes_after_start(60), at=at, entitled=21, present=present)


def test_a_sitting_breaks_off_only_once_it_has_begun_and_too_few_are_there():
    # One of the 14 leaves after half an hour, and with her the quorum.
    inquorate_state = mark_seats_left(build_meeting_state(), "s0", at=minutes_after_start(30))
    state_without_quorum_rule = replace(inquorate_state, procedure=replace(COUNCIL, quorum=None))
    for state, at, present, words in (
        (inquorate_state, minutes_after_start(30) - SECOND, 14, "已达法定人数"),
        (inquorate_state, minutes_after_start(30), 14, "人数有误"),
        (build_meeting_state(present=13), START - SECOND, 0, "尚未开始"),
        (state_without_quorum_rule, minutes_after_start(30), 13, "没有法定人数要求"),
    ):
        with pytest.raises(Refusal, match=words):
            break_off(state, at, present)

    broken_at_start = break_off(build_meeting_state(present=13), START, present=13)
    assert broken_at_start.phase is MeetingPhase.INQUORATE

    broken_state = break_off(inquorate_state, minutes_after_start(40), present=13)
    assert broken_state.broken == (
        AdjournedSitting(sitting=1, at=minutes_after_start(40), entitled=21, present=13, begun_at=START),
    )
    assert broken_state.seats["s0"].left_at == minutes_after_start(30)
    assert broken_state.seats["s1"].left_at == minutes_after_start(40)


def test_nobody_of_a_broken_sitting_counts_in_the_next():
    break_at = minutes_after_start(40)
    written = minutes_after_start(60)
    broken_state = break_off(build_meeting_state(present=13), break_at, present=13)

    recalled_state = apply_call(broken_state, starts_at=minutes_after_start(45), entitled=21)

    assert recalled_state.sitting == 2
    assert recalled_state.notices == ()
    assert recalled_state.opened_at is None
    assert recalled_state.sitting_seats == {}

    # What is written afterwards belongs to the sitting in which it happened.
    seat_at_break = sign_in(recalled_state, break_at, written).seats["new"]
    seat_after_break = sign_in(recalled_state, break_at + SECOND, written).seats["new"]
    assert (seat_at_break.sitting, seat_at_break.left_at) == (1, break_at)
    assert (seat_after_break.sitting, seat_after_break.left_at) == (2, None)

    # Breaking off signed everybody out at minute 40. That can be corrected to an earlier time, but not recorded again.
    signed_out_state = apply_entry(recalled_state, "signed_out", written, seat="s0", left_at=minutes_after_start(39))
    assert signed_out_state.seats["s0"].left_at == minutes_after_start(39)
    with pytest.raises(Refusal, match="已签退"):
        apply_entry(recalled_state, "signed_out", written, seat="s0", left_at=break_at)


def test_a_sitting_that_breaks_off_began_at_its_opening_or_else_at_the_hour_called():
    opened_late = build_meeting_state(present=13, opened_at=minutes_after_start(10))
    unopened = build_meeting_state(present=13, phase=MeetingPhase.NOTICED, opened_at=None)

    for state, begun_at in ((opened_late, minutes_after_start(10)), (unopened, START)):
        (sitting,) = break_off(state, minutes_after_start(30), present=13).broken
        assert sitting.begun_at == begun_at


def test_a_line_of_the_list_is_one_seat_in_each_sitting():
    state = build_meeting_state(present=0, roll={"r1": RollLineState("member"), "r2": RollLineState("member")})
    state = sign_in(state, START, seat="a", listed="r1")
    state = sign_in(state, START, seat="b", listed="r2")
    for line, words in (("r1", "已签到"), ("r3", "没有此人")):
        with pytest.raises(Refusal, match=words):
            sign_in(state, START, listed=line)

    second_sitting = sign_in(replace(state, sitting=2), START, listed="r1")
    assert second_sitting.attendees == {"new"}


def test_no_notice_is_hung_once_the_meeting_is_open():
    # Only a meeting that is called and not yet open takes a notice. An open one gets the same message as one that has
    # not been called yet ("the time is not set").
    with pytest.raises(Refusal, match="尚未确定会议的时间"):
        apply_notice(build_meeting_state(), parse_local_time("11-20T10:00"))


def test_one_person_stands_for_as_many_as_the_procedure_allows():
    state = build_meeting_state(procedure=replace(COUNCIL, proxies=3))
    for name, holder in (("a", "s1"), ("b", "s0"), ("c", "s0"), ("d", "s0")):
        state = sign_in(state, START, seat=name, proxy=holder)

    for meeting_state, holder, words in (
        (state, "s0", "最多接受 3 人委托"),
        (state, "a", "须本人在场"),
        (build_meeting_state(), "s0", "不能委托他人参会"),
        (build_meeting_state(procedure=None), "s0", "不能委托他人参会"),
    ):
        with pytest.raises(Refusal, match=words):
            sign_in(meeting_state, START, proxy=holder)


def test_minutes_are_late_from_the_day_after_their_last():
    state = apply_entry(build_meeting_state(items={}), "closed", summary="", minutes_by=date(2026, 12, 1))
    assert list_meeting_action_violations(COUNCIL, state, "post_minutes", parse_local_time("12-01T23:59:59")) == []

    (violation,) = list_meeting_action_violations(COUNCIL, state, "post_minutes", parse_local_time("12-02T00:00"))
    assert violation.words == "纪要已逾期 1 天，应于 12月1日 前公布。"
    assert projection._get_meeting_deadline(state) == parse_local_time("12-02T00:00")


def test_deadlines_are_counted_from_the_local_date():
    procedure = replace(COUNCIL, material_days=2, summary_days=7, posting_days=15)

    assert deadlines.compute_meeting_papers_deadline(procedure, AFTER_MIDNIGHT) == "2026-11-22"
    assert deadlines.compute_minutes_deadline(procedure, AFTER_MIDNIGHT) == "2026-12-01"
    assert deadlines.compute_resolution_posting_end(procedure, AFTER_MIDNIGHT) == date(2026, 12, 9)
    assert deadlines.compute_meeting_papers_deadline(COUNCIL, START) == ""
    assert deadlines.compute_minutes_deadline(COUNCIL, START) == ""
    assert compute_earliest_meeting_day(COUNCIL, now=AFTER_MIDNIGHT) == date(2026, 11, 27)
    assert compute_earliest_meeting_day(replace(COUNCIL, notice_days=0), now=START) is None


@pytest.mark.parametrize(
    ("facts", "day_of_november"),
    [
        ({}, 21),  # the notice is due 3 days before the 24th
        ({"urgent": "围墙要倒"}, 24),  # an urgent meeting has no notice period
        ({"material_by": date(2026, 11, 22)}, 21),
        ({"material_by": date(2026, 11, 14)}, 14),
        # Late material only prevents a vote, so an item that merely informs the meeting sets no deadline for it.
        ({"material_by": date(2026, 11, 14), "items": {1: AgendaItemState("通报", purpose="inform")}}, 21),
    ],
)
def test_the_reminder_to_prepare_names_the_earlier_of_notice_and_material(facts, day_of_november):
    assert projection._compute_preparation_deadline(replace(CALLED, **facts)) == date(2026, 11, day_of_november)
