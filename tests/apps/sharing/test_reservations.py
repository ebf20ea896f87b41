"""Asking for tools, vehicles and rooms by the day: limits, whose turn it is, and weekly takers.

A `Loan` begins as "asked", and is "ready" once approved, "out" once collected and "back" once returned. It ends as
"missed" if the request could not be granted, and as "dropped" if it was cancelled or not taken up; `why` gives the
reason. An approved room counts as used once its day is over, even if nobody collected the key, so it becomes "back".
"""

from __future__ import annotations

from datetime import time

import pytest

from mulin.apps.sharing.actions import request_expiry, reservations, waiting_list
from mulin.apps.sharing.actions.reservations import RequestedPeriod
from mulin.apps.sharing.models import Loan, Turn
from mulin.apps.sharing.queries import loans
from mulin.core.notifications.models import Notification
from mulin.core.places.models import Facility
from tests.apps.sharing.station_setup import Town, reload_loan
from tests.boundary_values import day, moment, refusal_of
from tests.pending_notifications import deliver_all_notifications

BACKWARDS_REFUSAL = "结束时间不能早于开始时间。"
WEEKS_REFUSAL = "每周预约最多连续 52 周。"


def read_state_and_reason(loan: Loan) -> tuple[str, str]:
    stored_loan = reload_loan(loan)
    return stored_loan.state, stored_loan.why


@pytest.fixture
def town(town: Town) -> Town:
    return town.set_clock("2027-03-01 07:00")


@pytest.mark.parametrize(
    ("first_day", "last_day", "hours", "weeks", "refusal"),
    [
        ("2027-02-28", "2027-03-01", (), 1, "该日期已过，请重新选择。"),
        ("2027-03-01", "2027-03-01", (), 1, ""),
        ("2028-03-01", "2028-03-01", (), 1, ""),
        ("2028-03-01", "2028-03-02", (), 1, "最多可提前一年预约，请核对年份。"),
        ("2027-03-03", "2027-03-02", (), 1, BACKWARDS_REFUSAL),
        ("2027-03-02", "2027-03-02", ("09:00", "09:00"), 1, BACKWARDS_REFUSAL),
        ("2027-03-02", "2027-03-03", ("20:00", "08:00"), 1, ""),
        ("2027-03-01", "2027-03-01", ("06:00", "07:00"), 1, "该时间已过，请重新选择。"),
        ("2027-03-01", "2027-03-01", ("06:00", "07:01"), 1, ""),
        ("2027-03-02", "2027-03-02", (), 0, WEEKS_REFUSAL),
        ("2027-03-02", "2027-03-02", (), 52, ""),
        ("2027-03-02", "2027-03-02", (), 53, WEEKS_REFUSAL),
        ("2027-03-02", "2027-03-07", (), 2, ""),
        ("2027-03-02", "2027-03-08", (), 2, "每周预约的单次时长须少于一周。"),
        ("2027-03-02", "2027-03-08", (), 1, ""),
    ],
)
def test_requested_period_is_validated(
    first_day: str, last_day: str, hours: tuple[str, ...], weeks: int, refusal: str
) -> None:
    times = [time.fromisoformat(hour) for hour in hours]  # none, or the beginning and the end
    wish = RequestedPeriod(day(first_day), day(last_day), *times, weeks=weeks)

    assert refusal_of(wish.list_spans, moment("2027-03-01 07:00")) == refusal


def test_a_wish_covers_whole_days_or_its_hours_every_seven_days() -> None:
    now = moment("2027-03-01 07:00")
    first_day = day("2027-03-02")
    two_whole_days = RequestedPeriod(first_day, day("2027-03-03"))
    three_afternoons = RequestedPeriod(first_day, first_day, begins=time(14), ends=time(16), weeks=3)

    assert two_whole_days.list_spans(now) == [(moment("2027-03-02"), moment("2027-03-04"))]
    assert three_afternoons.list_spans(now) == [
        (moment("2027-03-02 14:00"), moment("2027-03-02 16:00")),
        (moment("2027-03-09 14:00"), moment("2027-03-09 16:00")),
        (moment("2027-03-16 14:00"), moment("2027-03-16 16:00")),
    ]


def test_a_tool_is_reserved_for_at_most_seven_days_both_ends_counted(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool")
    wang = town.world.wang

    assert "每次最多借 7 天" in refusal_of(town.reserve, ladder, wang, "2027-03-10", "2027-03-17")

    (loan,) = town.reserve(ladder, wang, "2027-03-10", "2027-03-16")
    assert (loan.due_on, loan.ends_at, loan.overruled) == (day("2027-03-16"), moment("2027-03-17"), False)
    assert refusal_of(town.reserve, ladder, wang, "2027-03-10", "2027-03-16") == "该时段已预约过，请勿重复提交。"

    overlong_request = {
        "item": ladder.item,
        "person": wang,
        "wish": RequestedPeriod(day("2027-04-10"), day("2027-04-17")),
        **town.how,
    }
    assert "每次最多借 7 天" in refusal_of(reservations.reserve_item, **overlong_request)

    (overlong_loan,) = reservations.reserve_item(override=True, **overlong_request)
    assert overlong_loan.overruled


def test_three_requests_for_tools_are_open_at_once_and_a_weekly_one_counts_once(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool")
    wang = town.world.wang
    # Neither her request for another kind of thing nor a neighbour's counts against Wang.
    town.reserve(town.add_item("三轮车", kind="vehicle"), wang, "2027-03-02")
    town.reserve(ladder, town.world.li, "2027-03-02")
    weekly_loans = town.reserve(ladder, wang, "2027-03-02", weeks=4)

    assert refusal_of(town.reserve, ladder, wang, "2027-03-03") == ""
    assert refusal_of(town.reserve, ladder, wang, "2027-03-04") == ""
    assert "已借 3 件，每次限借 3 件" in refusal_of(town.reserve, ladder, wang, "2027-03-05")

    waiting_list.cancel_loan_request(loan=weekly_loans[1], **town.how)
    assert [reload_loan(loan).state for loan in weekly_loans] == ["asked", "dropped", "asked", "asked"]

    waiting_list.cancel_loan_request(loan=weekly_loans[0], whole_series=True, **town.how)
    assert refusal_of(town.reserve, ladder, wang, "2027-03-05") == ""


def test_a_request_that_was_lent_out_meanwhile_is_not_called_cancelled(town: Town) -> None:
    book = town.add_item("老街")
    request = town.request_book(book, town.world.wang)
    town.lend(book, town.world.wang)

    assert "未能取消" in refusal_of(waiting_list.cancel_loan_request, loan=request, **town.how)


def test_a_day_is_missed_once_the_last_copy_is_promised_and_counts_once(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool", count=2)
    wang = town.world.wang

    for person in (town.keeper, town.world.li):
        (loan,) = town.reserve_and_approve(ladder, person, "2027-03-10", "2027-03-11")
        assert loan.state == "ready"

    for requested_day, state in (
        ("2027-03-09", "asked"),
        ("2027-03-10", "missed"),
        ("2027-03-11", "missed"),
        ("2027-03-11", "missed"),  # asked for a second time
        ("2027-03-12", "asked"),
    ):
        (loan,) = town.reserve(ladder, wang, requested_day)
        assert loan.state == state, requested_day

    assert Loan.objects.filter(state="missed", why="taken", closed_at=town.now).count() == 2


def test_a_room_is_taken_to_the_minute(town: Town) -> None:
    hall = town.add_room("礼堂")
    town.reserve_and_approve(hall, town.world.wang, "2027-03-02", hours=(14, 16))
    # Requests that are not approved book nothing.
    town.reserve(hall, town.world.li, "2027-03-02", hours=(9, 20))
    town.reserve(hall, town.keeper, "2027-03-02", hours=(9, 14))

    def count_bookings(begins: str, ends: str) -> int:
        period = moment(f"2027-03-02 {begins}"), moment(f"2027-03-02 {ends}")
        return len(loans.list_room_loan_bookings([hall.item.facility_id], *period))

    assert count_bookings("09:00", "14:00") == 0
    assert count_bookings("09:00", "14:01") == 1
    assert count_bookings("15:59", "18:00") == 1
    assert count_bookings("16:00", "18:00") == 0


def test_a_room_is_lent_up_to_its_last_day(town: Town) -> None:
    hall = town.add_room("礼堂")
    wang = town.world.wang
    Facility.objects.filter(name="礼堂").update(ends_on=day("2027-03-09"))

    assert "届时已停用" in refusal_of(town.reserve, hall, wang, "2027-03-03", weeks=2)

    reserved_loans = town.reserve_and_approve(hall, wang, "2027-03-02", weeks=2)
    request_expiry.expire_loan_requests(now=town.now)
    assert [reload_loan(loan).state for loan in reserved_loans] == ["ready", "ready"]

    # The room now closes before the second date, 9 March.
    Facility.objects.filter(name="礼堂").update(ends_on=day("2027-03-08"))
    request_expiry.expire_loan_requests(now=town.now)
    assert [reload_loan(loan).state for loan in reserved_loans] == ["ready", "missed"]

    # The first date, 2 March, was the room's last day, so that booking counts as used.
    Facility.objects.filter(name="礼堂").update(ends_on=day("2027-03-02"))
    request_expiry.expire_loan_requests(now=moment("2027-03-03"))
    assert reload_loan(reserved_loans[0]).state == "back"


def test_of_equals_the_earlier_request_goes_first(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool")
    (later_request,) = town.set_clock("2027-03-01 09:01").reserve(ladder, town.world.wang, "2027-03-10")
    (earlier_request,) = town.set_clock("2027-03-01 09:00").reserve(ladder, town.world.li, "2027-03-10")
    (next_day_request,) = town.reserve(ladder, town.keeper, "2027-03-11")

    later_result = reservations.approve_reservation(loan=later_request, **town.how)
    earlier_result = reservations.approve_reservation(loan=earlier_request, **town.how)

    assert later_result == reservations.ApprovalResult(
        approved=[], unavailable=[], behind_other_request=[later_request]
    )
    assert earlier_result == reservations.ApprovalResult(
        approved=[earlier_request], unavailable=[], behind_other_request=[]
    )
    assert read_state_and_reason(later_request) == ("missed", "earlier")
    assert read_state_and_reason(next_day_request) == ("asked", "")


def test_of_three_who_want_two_ladders_only_the_last_is_behind(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool", count=2)
    Turn.objects.create(item=ladder.item, person=town.world.wang, year=2027)  # she has had it once already
    (last_in_turn,) = town.reserve(ladder, town.world.wang, "2027-03-10")
    (first_in_turn,) = town.reserve(ladder, town.world.li, "2027-03-10")
    (second_in_turn,) = town.reserve(ladder, town.keeper, "2027-03-10")

    result = reservations.approve_reservation(loan=last_in_turn, **town.how)
    assert result.behind_other_request == [last_in_turn]

    result = reservations.approve_reservation(loan=second_in_turn, **town.how)
    assert result.approved == [second_in_turn]
    assert reload_loan(last_in_turn).state == "asked"

    result = reservations.approve_reservation(loan=first_in_turn, **town.how)
    assert result.approved == [first_in_turn]
    assert read_state_and_reason(last_in_turn) == ("missed", "turn")


def test_turns_are_what_a_taker_had_or_was_promised_in_that_year(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool")
    wang = town.world.wang
    li = town.world.li
    for state in Loan.State.values:
        town.record_past_loans(ladder, person=wang, state=state, starts_at=moment("2027-06-01"))

    for when in ("2026-12-31 23:59", "2027-01-01 00:00", "2027-12-31 23:59", "2028-01-01 00:00"):
        town.record_past_loans(ladder, person=li, starts_at=moment(when))

    town.record_past_loans(ladder, person=li, group=town.world.committee, starts_at=moment("2027-06-01"))
    Turn.objects.bulk_create(Turn(item=ladder.item, person=li, year=year) for year in (2026, 2027))

    assert loans.count_item_uses_per_borrower(ladder.item, 2027) == {
        ("person", wang.pk): 4,  # ready, out, back and lost
        ("person", li.pk): 3,  # two loans and one turn of 2027
        ("group", town.world.committee.pk): 1,
    }


def test_a_request_ends_the_day_after_its_last_day(town: Town) -> None:
    wang = town.world.wang
    reserved_loans = [
        *town.reserve(town.add_item("电钻", kind="tool"), wang, "2027-03-02"),
        *town.reserve_and_approve(town.add_item("梯子", kind="tool"), wang, "2027-03-02"),
        *town.reserve_and_approve(town.add_room("礼堂"), wang, "2027-03-02", hours=(14, 16)),
    ]
    request_expiry.expire_loan_requests(now=moment("2027-03-02 23:59"))

    stored_loans = [reload_loan(loan) for loan in reserved_loans]
    assert [(loan.state, loan.confirm_by) for loan in stored_loans] == [
        ("asked", None),
        ("ready", None),
        ("ready", None),
    ]

    request_expiry.expire_loan_requests(now=moment("2027-03-03 00:00"))
    stored_loans = [reload_loan(loan) for loan in reserved_loans]
    assert [(loan.state, loan.why, loan.out_at) for loan in stored_loans] == [
        ("missed", "lapsed", None),  # the drill was never approved
        ("dropped", "lapsed", None),  # the ladder was never collected
        ("back", "", moment("2027-03-02 14:00")),  # the room counts as used from the start of its booking
    ]


def test_a_request_is_to_be_answered_the_next_day_and_its_dates_count_once(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool")
    book = town.add_item("老街")
    town.set_clock("2027-02-20 10:00").lend(book, town.keeper)
    town.request_book(book, town.world.wang)
    town.set_clock("2027-03-01 07:00").reserve(ladder, town.world.wang, "2027-03-10", weeks=3)
    town.set_clock("2027-03-04 07:00").reserve(ladder, town.world.li, "2027-03-11")

    # A station has one task for all its requests, which is due the day after the earliest.
    assert town.due_days("sharing.asked") == ["2027-03-02"]

    sizes = {name: size for name, _title, size in loans.count_loans_per_tab(town.city, day("2027-03-04"))}
    assert sizes == {
        "asked": 2,  # Wang's and Li's requests for the ladder
        "waiting": 1,  # Wang, in the queue for the book
        "out": 1,  # the book
        "held": 0,
        "late": 0,
        "agreed": 0,
    }

    requests = loans.group_loans_by_request(loans.list_open_loans(ladder.item))
    assert [date_count for _loan, date_count in requests] == [3, 1]


def count_reminders() -> int:
    return Notification.objects.filter(text__contains="如需继续使用").count()


def test_a_weekly_taker_has_91_days_to_confirm_and_is_reminded_14_days_before(town: Town) -> None:
    # `confirm_by` is 91 days after the approval on 1 March. Only later dates need confirming, so the first one is
    # booked on that very day to show that it is kept.
    reserved_loans = town.reserve_and_approve(town.add_room("礼堂"), town.world.wang, "2027-05-31", weeks=3)

    assert {reload_loan(loan).confirm_by for loan in reserved_loans} == {day("2027-05-31")}

    request_expiry.expire_loan_requests(now=moment("2027-05-16 23:59"))
    assert count_reminders() == 0

    request_expiry.expire_loan_requests(now=moment("2027-05-17 00:00"))
    assert count_reminders() == 1

    deliver_all_notifications(moment("2027-05-17 09:00"))
    request_expiry.expire_loan_requests(now=moment("2027-05-31 23:59"))
    assert count_reminders() == 1
    assert [reload_loan(loan).state for loan in reserved_loans] == ["ready"] * 3

    request_expiry.expire_loan_requests(now=moment("2027-06-01 00:00"))
    assert [read_state_and_reason(loan) for loan in reserved_loans] == [
        ("back", ""),
        ("dropped", "silent"),
        ("dropped", "silent"),
    ]


def test_confirming_gives_91_days_from_that_day(town: Town) -> None:
    reserved_loans = town.reserve_and_approve(town.add_room("礼堂"), town.world.wang, "2027-09-01", weeks=2)
    request_expiry.expire_loan_requests(now=moment("2027-05-17"))
    town.set_clock("2027-05-20 00:30")

    confirm_by = reservations.confirm_weekly_reservation(loan=reserved_loans[0], **town.how)

    assert confirm_by == day("2027-08-19")
    assert set(Loan.objects.values_list("confirm_by", "reminded")) == {(day("2027-08-19"), False)}


def test_a_late_reminder_still_leaves_14_days(town: Town) -> None:
    town.reserve_and_approve(town.add_room("礼堂"), town.world.wang, "2027-09-01", weeks=2)

    request_expiry.expire_loan_requests(now=moment("2027-06-10 10:00"))

    assert count_reminders() == 1
    assert set(Loan.objects.values_list("state", "confirm_by")) == {("ready", day("2027-06-24"))}
