"""A borrower's reservations after a departure entered by mistake, and after merging a duplicate record.

A request is a `Loan`. Its state is "asked" while it waits, "ready" once a copy is held for it or its date is agreed,
"missed" if it could not be granted, and "dropped" if it was cancelled.
"""

from __future__ import annotations

from datetime import time

import pytest

from mulin.apps.sharing.actions import reservations
from mulin.apps.sharing.models import Loan
from mulin.core.notifications.models import Notification
from mulin.core.people.actions import merge_people, record_departure, undo_departure, unmerge_people
from mulin.core.people.models import Merge, Person, Vacancy
from tests.apps.sharing.station_setup import Town, is_register_consistent, reload_loan
from tests.boundary_values import day


@pytest.fixture
def town(town: Town) -> Town:
    return town.set_clock("2027-03-01 10:00")


def list_loan_rows() -> list[tuple[object, ...]]:
    return list(Loan.objects.order_by("pk").values_list("person", "state", "why", "copy", "due_on", "confirm_by"))


def undo_and_verify(town: Town, person: Person) -> list[str]:
    """Undo a departure five minutes later, and return what the undoing reports."""
    messages: list[str] = []
    town.advance_clock(minutes=5)
    undo_departure(person=person, report=messages.append, **town.how)

    assert is_register_consistent()

    return messages


def test_undone_departure_restores_held_books_and_agreed_days(town: Town) -> None:
    book = town.add_item("老街")
    wang = town.world.wang
    town.request_book(book, wang)
    town.advance_clock(minutes=1).request_book(book, town.world.li)
    town.reserve_and_approve(town.add_room("活动室"), wang, "2027-03-05", hours=(9, 11), weeks=3)
    town.reserve_and_approve(town.add_item("梯子", kind="tool"), wang, "2027-03-06")
    rows_before = list_loan_rows()
    town.advance_clock(minutes=5)
    record_departure(person=wang, **town.how)

    assert Loan.objects.get(person=town.world.li).state == "ready"

    messages = undo_and_verify(town, wang)
    assert messages == []
    assert list_loan_rows() == rows_before
    assert not Notification.objects.filter(person=town.world.li, done_at=None)


def test_what_was_given_to_another_meanwhile_stays_given(town: Town) -> None:
    book = town.add_item("老街")
    ladder = town.add_item("梯子", kind="tool")
    wang = town.world.wang
    book_request = town.request_book(book, wang)
    (ladder_reservation,) = town.reserve_and_approve(ladder, wang, "2027-03-06")
    town.advance_clock(minutes=5)
    record_departure(person=wang, **town.how)
    town.lend(book, town.world.li)
    town.reserve_and_approve(ladder, town.world.li, "2027-03-06")

    messages = undo_and_verify(town, wang)

    assert messages == [
        "原先预留的图书已借给他人。该居民将按原顺序继续排队，并会收到通知。",
        "2027年3月6日的“梯子”已被他人预约，原预约无法恢复，将通知该居民。",
    ]
    assert reload_loan(book_request).state == "asked"
    assert reload_loan(ladder_reservation).state == "missed"


def test_a_group_hears_that_its_room_went_with_whoever_booked_it(town: Town) -> None:
    room = town.add_room("活动室")
    team = town.village.group  # it is called 书屋小组, and `town.keeper` holds its only office
    friday = day("2027-03-05")
    wish = reservations.RequestedPeriod(first=friday, last=friday, begins=time(9), ends=time(11))
    reservations.reserve_item(item=room.item, person=town.world.wang, group=team, wish=wish, **town.how)
    record_departure(person=town.world.wang, **town.how)

    # The group's office holders are told. A `Vacancy` is a task for the staff to find a successor.
    assert "预约已取消" in Notification.objects.get(person=town.keeper).text
    assert Vacancy.objects.get().title == "书屋小组借用“活动室”的经办人"

    reservations.reserve_item(item=room.item, person=town.keeper, group=team, wish=wish, **town.how)
    assert not Vacancy.objects.exists()


def test_a_merge_leaves_one_turn_and_the_freed_copy_goes_to_the_next(town: Town) -> None:
    book = town.add_item("老街", count=2)
    wang = town.world.wang
    twin = town.add_resident("王桂芳")  # a second record of Wang

    # The two copies are held for the first two requests, and Li waits.
    twin_request = town.advance_clock(minutes=1).request_book(book, twin)
    wang_request = town.advance_clock(minutes=1).request_book(book, wang)
    li_request = town.advance_clock(minutes=1).request_book(book, town.world.li)

    # The merge keeps the earlier of Wang's two requests. The copy held for the later one goes to Li.
    merge_people(keep=wang, other=twin, **town.how)

    assert reload_loan(twin_request).state == "ready"
    assert reload_loan(wang_request).state == "dropped"
    assert reload_loan(li_request).state == "ready"
    assert reload_loan(twin_request).person == wang
    assert is_register_consistent()

    # Undoing the merge restores the later request. Li keeps the copy, so that request has to wait.
    town.advance_clock(minutes=1)
    unmerge_people(merge=Merge.objects.get(), **town.how)
    assert reload_loan(twin_request).state == "ready"
    assert reload_loan(wang_request).state == "asked"
    assert reload_loan(li_request).state == "ready"
