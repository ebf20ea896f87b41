"""Opening days, reminders, and changes to what a loan depends on. 1 March 2027 is a Monday.

A book is lent for 30 days and a tool for 7, counting the first day, and a renewal starts that period anew. Lent on
1 March, a book is therefore due on 30 March and a tool on 7 March. A requested book is held for 10 days after the
reader has been told. A deadline on which the station is shut moves to its next open day. The stations are always open
unless a test sets their hours. 3 to 5 April are public holidays ("PH").

Things are added to the station `town.city` (桂花图书室) by default. The other station, `town.village` (银杏书屋), is
run by a team whose only office holder is `town.keeper`. At `town.city`, that resident is an ordinary reader.
"""

from __future__ import annotations

from datetime import date

import pytest
from time_machine import TimeMachineFixture

from mulin.apps.sharing.actions import cataloguing, lending, renewals, reservations, waiting_list
from mulin.apps.sharing.models import Copy, Loan, Station
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import appoint_to_office, end_office_term
from mulin.core.groups.models import Office
from mulin.core.notifications.models import Notification
from mulin.core.places.models import Facility
from mulin.core.records import calendar, retention
from mulin.core.records import tasks as records_tasks
from mulin.operations.tick import run_minute_tick
from tests.apps.sharing.station_setup import Town, as_resident, is_register_consistent, reload_loan, sign_in_with_card
from tests.boundary_values import refusal_of
from tests.browsers import signed_in
from tests.browsing import Page
from tests.pending_notifications import (
    deliver_pending_notifications,
    list_pending_texts,
    send_and_lose_pending_notifications,
)

TWICE_A_WEEK = "We,Sa 13:00-17:00; PH off"


@pytest.fixture
def town(town: Town) -> Town:
    return town.set_clock("2027-03-01 10:00")


def set_facility(station: Station, **columns: object) -> None:
    Facility.objects.filter(pk=station.facility_id).update(**columns)
    station.facility.refresh_from_db()


def tick_and_deliver(town: Town, person, when: str = "") -> list[str]:
    """Run the minute's jobs, at `when` if given; deliver the person's notifications and return their texts."""
    if when:
        town.set_clock(when)
    run_minute_tick(town.now)
    return deliver_pending_notifications(person, town.now)


def list_setback_tasks(town: Town) -> list[str]:
    run_minute_tick(town.now)
    return [task.text for task in records_tasks.list_open_tasks(town.world.clerk, now=town.now, only="sharing.setback")]


def set_state(town: Town, copy: Copy, state: str) -> None:
    cataloguing.update_copy_state_and_barcode(copy=copy, state=state, barcode=copy.barcode, **town.how)


def test_what_is_lent_or_renewed_is_due_on_an_open_day(town: Town) -> None:
    set_facility(town.city, hours=TWICE_A_WEEK)
    town.set_clock("2027-03-06 14:00")
    book_loan = town.lend(town.add_item("book", kind="book"), town.world.wang).loan
    ladder_loan = town.lend(town.add_item("tool", kind="tool"), town.world.wang).loan

    assert book_loan.due_on == date(2027, 4, 7)  # its 30th day is Sunday 4 April
    assert ladder_loan.due_on == date(2027, 3, 13)  # its 7th day is Friday 12 March

    town.set_clock("2027-03-11 10:00")
    renewed_loan = renewals.renew_loan(loan=ladder_loan, **town.how)
    assert renewed_loan.due_on == date(2027, 3, 17)  # the 7th day from the renewal is a Wednesday


def test_a_thing_that_is_promised_to_the_next_is_due_on_an_open_day_before(town: Town) -> None:
    set_facility(town.city, hours=TWICE_A_WEEK)
    ladder = town.add_item("梯子", kind="tool")
    town.reserve_and_approve(ladder, town.world.li, "2027-03-11")
    town.set_clock("2027-03-06 14:00")

    loan = town.lend(ladder, town.world.wang).loan

    assert loan.due_on == date(2027, 3, 10)
    assert list_setback_tasks(town) == []


@pytest.mark.time_machine("2027-03-01T09:00+08:00")
def test_a_thing_wanted_on_a_shut_day_is_fetched_before_and_returned_after(town: Town) -> None:
    set_facility(town.city, hours=TWICE_A_WEEK)
    ladder = town.add_item("梯子", kind="tool")
    wang = town.world.wang

    # The station opens on Wednesdays and Saturdays. For Tuesday the 2nd the ladder would have to be fetched last
    # Saturday, so the refusal names the next open day.
    assert "3月3日才能领取" in refusal_of(town.reserve, ladder, wang, "2027-03-02")

    # For Tuesday the 9th it is fetched on Saturday the 6th and returned on Wednesday the 10th.
    (loan,) = town.reserve_and_approve(ladder, wang, "2027-03-09")
    assert "请于3月6日领取，3月10日归还" in deliver_pending_notifications(wang, town.now)[0]

    # The ladder is away from the 6th to the 10th, so a request for one of those days fails at once ("missed").
    (overlapping_request,) = town.reserve(ladder, town.world.li, "2027-03-08")
    (later_request,) = town.reserve(ladder, town.world.li, "2027-03-11")
    assert overlapping_request.state == "missed"
    assert later_request.state == "asked"

    town.set_clock("2027-03-06 14:00")
    lending.hand_over_reservation(loan=loan, copy=ladder, **town.how)
    assert (reload_loan(loan).state, reload_loan(loan).due_on) == ("out", date(2027, 3, 10))


def test_the_holidays_form_names_the_loans_that_it_moves_before_and_after_saving(town: Town, time_machine) -> None:
    time_machine.move_to(town.now)
    set_facility(town.city, hours="Mo-Su 09:00-17:00; PH off")
    open_loans = [town.lend(town.add_item(title), town.world.wang).loan for title in ("老街", "渡口")]
    client = signed_in("office-1", "office", town.world.street)
    due = open_loans[0].due_on
    form_values = {"year": 2027, "days": f"{due}，放假，庙会", "source": "街道的通知"}
    expected_move = "桂花图书室 3月30日 → 3月31日 × 2"

    trial = client.post("/desk/calendar/", form_values | {"trial": "on"})
    assert expected_move in trial.text
    assert due not in calendar.load_working_calendar().days

    saved = client.post("/desk/calendar/", form_values, follow=True)
    assert expected_move in saved.text

    run_minute_tick(town.now)
    assert [reload_loan(loan).due_on for loan in open_loans] == [date(2027, 3, 31)] * 2


@pytest.mark.time_machine("2027-03-01T09:00+08:00")
def test_new_hours_and_a_new_holiday_move_the_dates_and_notify_borrowers(town: Town) -> None:
    wang = town.world.wang
    li = town.world.li
    open_loans = [town.lend(town.add_item(title), wang).loan for title in ("老街", "渡口")]
    held_request = town.request_book(town.add_item("河"), town.keeper)
    (ladder_reservation,) = town.reserve_and_approve(town.add_item("梯子", kind="tool"), li, "2027-03-09")
    deliver_pending_notifications(li, town.now)
    set_facility(town.city, hours=TWICE_A_WEEK)

    # The books were due on Tuesday 30 March, and the held one was to be fetched by Thursday 11 March. The ladder is
    # wanted on Tuesday 9 March, so it is fetched on the open day before and returned on the one after.
    assert tick_and_deliver(town, wang) == [
        "您在桂花图书室借的2本书，因原定日期不开放，改为3月31日到期，请在当天关门前归还。"
    ]
    assert tick_and_deliver(town, town.keeper) == ["开放时间有调整。您预约的书已在桂花图书室留好，请在3月13日前领取。"]
    assert tick_and_deliver(town, li) == ["开放时间有调整。您在桂花图书室预约的“梯子”，请于3月6日领取，3月10日归还。"]

    calendar.record_calendar_days(
        year=2027, days=[calendar.EnteredDay(date(2027, 3, 31), works=False)], source="庙会", by=SYSTEM, now=town.now
    )
    assert "改为4月7日到期" in tick_and_deliver(town, wang)[0]  # the 3rd is a holiday too
    assert [reload_loan(loan).due_on for loan in open_loans] == [date(2027, 4, 7)] * 2
    assert reload_loan(held_request).due_on == date(2027, 3, 13)
    assert reload_loan(ladder_reservation).due_on == date(2027, 3, 10)
    assert tick_and_deliver(town, wang) == []


def test_task_is_raised_when_no_open_day_is_left_for_fetching(town: Town) -> None:
    town.reserve_and_approve(town.add_item("梯子", kind="tool"), town.world.li, "2027-03-02")
    set_facility(town.city, hours=TWICE_A_WEEK)

    assert list_setback_tasks(town) == ["梯子 · 交接当天借用点不开放"]

    texts = tick_and_deliver(town, town.world.li)
    assert not any("请于" in text for text in texts)


@pytest.mark.time_machine("2027-03-01T09:00+08:00")
def test_borrower_is_reminded_before_and_after_the_due_day_and_again_after_a_renewal(town: Town) -> None:
    wang = town.world.wang
    book = town.add_item("老街")
    loan = town.lend(book, wang).loan

    # The first reminder comes three days before the due day.
    assert tick_and_deliver(town, wang, "2027-03-26 23:59") == []
    assert tick_and_deliver(town, wang, "2027-03-27 00:00") == [
        "您在桂花图书室借的1本书，3月30日到期，请在当天关门前归还。"
    ]
    assert tick_and_deliver(town, wang, "2027-03-30 23:59") == []

    renewals.renew_loan(loan=loan, **town.how)  # on 30 March, so the 30th day is 28 April
    assert "4月28日到期，请" in tick_and_deliver(town, wang, "2027-04-25 09:00")[0]
    assert "已于4月28日到期，请尽快归还" in tick_and_deliver(town, wang, "2027-04-29 09:00")[0]
    assert tick_and_deliver(town, wang, "2027-05-12 09:00") == []

    # Another reminder comes once the book is more than 14 days late. While undelivered, it is withdrawn by the return.
    town.set_clock("2027-05-13 09:00")
    run_minute_tick(town.now)
    assert len(list_pending_texts(wang, town.now)) == 1

    town.return_copy(book)
    assert not Notification.objects.filter(done_at=None).exists()

    # The reminders are forgotten with the borrower.
    town.advance_clock(days=31)
    retention.delete_expired_batch(retention.find_retention_category("sharing.borrowers"), now=town.now)
    assert not Notification.objects.exists()


@pytest.mark.time_machine("2027-03-01T09:00+08:00")
def test_held_book_waits_until_the_reader_has_been_told(town: Town) -> None:
    wang = town.world.wang
    book = town.add_item("老街")
    town.lend(book, town.world.li)
    loan = town.request_book(book, wang)
    town.return_copy(book)

    # The book has been ready since 1 March, but the message reaches her only now, and her 10 days begin with it.
    assert tick_and_deliver(town, wang, "2027-04-12 09:00") == ["您预约的书已在桂花图书室留好，请在4月22日前领取。"]

    run_minute_tick(town.set_clock("2027-04-22 23:59").now)
    assert reload_loan(loan).state == "ready"
    assert "4月22日仍未领取，已不再保留" in tick_and_deliver(town, wang, "2027-04-23 00:00")[0]
    assert reload_loan(loan).state == "dropped"


def test_undelivered_book_stays_held_and_raises_a_task(town: Town) -> None:
    wang = town.world.wang
    book = town.add_item("老街")
    loan = waiting_list.request_book(
        item=book.item, person=wang, station=town.city, to_door=True, by=as_resident(wang), now=town.now
    )
    town.set_clock("2027-03-12 09:00")

    assert list_setback_tasks(town) == ["桂花图书室 · 暂无人送书上门"]
    assert reload_loan(loan).state == "ready"


@pytest.mark.time_machine("2027-03-01T09:00+08:00")
def test_requested_book_returned_at_another_station_is_sent_back(town: Town) -> None:
    wang = town.world.wang
    book = town.add_item("老街")
    town.lend(book, town.world.li)
    loan = town.request_book(book, wang)

    returned_elsewhere = town.return_copy(book, town.village)
    assert returned_elsewhere.home_station_request == loan
    assert "您预约的书目前在银杏书屋" in deliver_pending_notifications(wang, town.now)[0]
    assert list_setback_tasks(town) == ["桂花图书室 · 图书在其他借用点，需调回"]

    book.refresh_from_db()
    lend_result = town.lend(book, town.keeper)
    assert lend_result.objections == ["桂花图书室有读者预约了此书，请送回。"]

    returned_home = town.return_copy(book, town.city)
    assert returned_home.reserved_for == loan
    assert tick_and_deliver(town, wang) == ["您预约的书已在桂花图书室留好，请在3月11日前领取。"]
    assert list_setback_tasks(town) == []
    assert is_register_consistent()


def test_who_waits_for_a_book_hears_that_it_is_late_and_then_that_it_is_lost(town: Town) -> None:
    wang = town.world.wang
    book = town.add_item("老街")
    open_loan = town.lend(book, town.world.li).loan
    town.request_book(book, wang)

    # The book is due on 30 March, and the next reader is told once it is more than three days late.
    assert tick_and_deliver(town, wang, "2027-04-02 09:00") == []
    assert "上一位读者逾期未还" in tick_and_deliver(town, wang, "2027-04-03 09:00")[0]

    lending.mark_loan_lost(loan=open_loan, **town.how)
    assert "暂时无法借阅" in deliver_pending_notifications(wang, town.now)[0]
    assert list_setback_tasks(town) == ["桂花图书室 · 已损坏、遗失或剔除"]


def test_of_two_ladders_one_breaks_and_who_asked_last_is_warned_until_it_is_mended(town: Town) -> None:
    wang = town.world.wang
    li = town.world.li
    ladder = town.add_item("梯子", kind="tool", count=2)
    for person in (wang, li):
        town.advance_clock(minutes=1).reserve_and_approve(ladder, person, "2027-03-09", weeks=3)
        deliver_pending_notifications(person, town.now)

    set_state(town, ladder, "broken")

    assert tick_and_deliver(town, wang) == []
    assert len(tick_and_deliver(town, li)) == 1
    assert tick_and_deliver(town, li) == [], "the warning is not repeated"

    set_state(town, ladder, "kept")
    assert deliver_pending_notifications(li, town.now) == ["您预约的“梯子”已可借用，请按预约日期领取。"]


def test_next_borrower_is_warned_when_the_previous_one_is_late(town: Town) -> None:
    li = town.world.li
    ladder = town.add_item("梯子", kind="tool")
    town.lend(ladder, town.world.wang)
    town.reserve_and_approve(ladder, li, "2027-03-15")
    deliver_pending_notifications(li, town.now)

    # The ladder was due on 7 March. A late thing is expected to stay out for two more working days: from Wednesday
    # the 10th that is Friday, but from Thursday the 11th it is Monday the 15th, which is Li's day.
    assert tick_and_deliver(town, li, "2027-03-10 09:00") == []

    texts = tick_and_deliver(town, li, "2027-03-11 09:00")
    assert "3月15日使用的“梯子”仍被他人借用，可能无法按时还回桂花图书室" in texts[0]
    assert list_setback_tasks(town) == ["梯子 · 上一位借用人尚未归还"]

    town.return_copy(ladder)
    assert deliver_pending_notifications(li, town.now) == ["您预约的“梯子”已可借用，请按预约日期领取。"]


def test_keeper_sees_the_next_reservation_before_renewing_over_it(town: Town) -> None:
    li = town.world.li
    ladder = town.add_item("梯子", kind="tool")
    loan = town.lend(ladder, town.world.wang).loan
    town.reserve_and_approve(ladder, li, "2027-03-08")
    deliver_pending_notifications(li, town.now)
    client = signed_in("office-1", "office", town.world.street)

    assert "相关安排（1）" in client.get(f"/desk/lend/loan/{loan.uuid}/?do=renew").text

    town.set_clock("2027-03-05 10:00")
    renewals.renew_loan(loan=loan, override=True, **town.how)
    assert "前来领取前请先" in deliver_pending_notifications(li, town.now)[0]


@pytest.mark.time_machine("2027-03-01T09:00+08:00")
def test_a_closed_station_warns_its_borrowers_and_keeps_their_turns(town: Town) -> None:
    wang = town.world.wang
    li = town.world.li
    town.lend(town.add_item("老街"), wang)
    book = town.add_item("渡口")
    held_request = town.request_book(book, li)
    set_facility(town.city, ends_on=date(2027, 2, 28))

    assert "已停用" in refusal_of(town.request_book, book, town.keeper)
    assert list_setback_tasks(town) == ["桂花图书室 · 借用点已停用"]

    # Wang, who has a book, and Li, for whom one is held, each get one warning that the station is closed.
    assert len(tick_and_deliver(town, wang)) == 1
    assert len(tick_and_deliver(town, li)) == 1

    # While the station is closed, nothing is due and nothing lapses.
    town.set_clock("2027-04-12 09:00")
    assert tick_and_deliver(town, wang) == []
    assert tick_and_deliver(town, li) == []

    set_facility(town.city, ends_on=None)
    assert tick_and_deliver(town, li) == [
        "您预约的书已在桂花图书室留好，请在4月22日前领取。",
        "桂花图书室已恢复开放，可正常借还。",
    ]
    assert reload_loan(held_request).state == "ready"


def test_station_without_a_keeper_raises_a_task_and_warns_borrowers(town: Town) -> None:
    town.lend(town.add_item("老街", town.village), town.world.wang)
    end_office_term(office=Office.objects.get(person=town.keeper), by=SYSTEM, now=town.now)

    assert list_setback_tasks(town) == ["银杏书屋 · 借用点没有管理员"]
    assert "无人值守" in tick_and_deliver(town, town.world.wang)[0]

    # Any office in the station's group makes its holder a keeper, whatever its title.
    appoint_to_office(
        group=town.village.group,
        title="组员",
        person=town.world.li,
        starts_on=date(2027, 3, 1),
        by=SYSTEM,
        now=town.now,
    )
    assert list_setback_tasks(town) == []
    assert tick_and_deliver(town, town.world.wang) == ["银杏书屋已恢复开放，可正常借还。"]


@pytest.mark.time_machine("2027-03-01T09:00+08:00")
def test_weekly_reservation_lapses_only_after_the_borrower_was_asked(town: Town) -> None:
    wang = town.world.wang
    town.reserve_and_approve(town.add_room("活动室"), wang, "2027-03-06", hours=(14, 16), weeks=30)
    deliver_pending_notifications(wang, town.now)

    # A weekly reservation must be confirmed within 91 days, by 31 May, and the question is queued 14 days before that.
    # It reaches her only on 5 July, so she has 14 days from then.
    run_minute_tick(town.set_clock("2027-05-17 09:00").now)

    assert "请在7月19日前告知桂花图书室" in tick_and_deliver(town, wang, "2027-07-05 09:00")[0]
    assert not Loan.objects.filter(why="silent").exists()

    run_minute_tick(town.set_clock("2027-07-20 00:00").now)
    assert Loan.objects.filter(why="silent").count() == 10  # the Saturdays from 24 July to 25 September


def test_the_dates_of_a_room_that_was_closed_by_mistake_are_asked_for_again(town: Town) -> None:
    wang = town.world.wang
    hall = town.add_room("活动室")
    weekly_loans = town.reserve_and_approve(hall, wang, "2027-03-06", hours=(14, 16), weeks=2)
    deliver_pending_notifications(wang, town.now)
    Facility.objects.filter(name="活动室").update(ends_on=date(2027, 2, 28))

    assert "届时已停用" in tick_and_deliver(town, wang)[0]

    Facility.objects.filter(name="活动室").update(ends_on=None)
    assert "“活动室”已恢复使用" in tick_and_deliver(town, wang, "2027-03-08 09:00")[0]
    assert [reload_loan(loan).state for loan in weekly_loans] == ["missed", "asked"]
    assert tick_and_deliver(town, wang) == []


def test_a_request_is_not_agreed_to_once_its_hours_are_over(town: Town) -> None:
    (loan,) = town.reserve(town.add_room("活动室"), town.world.wang, "2027-03-01", hours=(14, 16))
    town.set_clock("2027-03-01 16:00")

    refusal = refusal_of(reservations.approve_reservation, loan=loan, **town.how)

    assert "时间已过" in refusal


def test_a_held_book_waits_if_its_message_was_lost(town: Town) -> None:
    wang = town.world.wang
    book = town.add_item("河")
    town.lend(book, town.world.li)
    loan = town.request_book(book, wang)
    town.return_copy(book)
    send_and_lose_pending_notifications(wang, town.now)

    (text,) = tick_and_deliver(town, wang, "2027-03-20 09:00")

    assert "留好" in text
    assert reload_loan(loan).state == "ready"


def test_her_page_says_why_a_book_cannot_be_renewed_and_has_no_button_for_it(
    town: Town, time_machine: TimeMachineFixture
) -> None:
    wang = town.world.wang
    awaited_book = town.add_item("老街")
    town.lend(awaited_book, wang)
    free_loan = town.lend(town.add_item("新城"), wang).loan
    waiting_list.request_book(item=awaited_book.item, person=town.world.li, station=free_loan.station, **town.how)
    time_machine.move_to("2027-03-20T10:00+08:00")

    page = Page(sign_in_with_card(wang), "/borrow/mine/")

    assert "暂不能续借：已有其他读者预约此书。" in page.text
    assert page.main.xpath('.//form[button[@value="renew"]]/@action') == [f"/desk/lend/loan/{free_loan.uuid}/"]
