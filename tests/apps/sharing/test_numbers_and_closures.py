"""Twenty tables as one thing with a number, a group as borrower, and a station that closes for two weeks."""

from __future__ import annotations

from collections import Counter
from uuid import uuid4

import pytest
from django.test import Client
from django.urls import reverse

from mulin.apps.sharing.actions import closures, lending, renewals, request_expiry, reservations
from mulin.apps.sharing.actions.reservations import RequestedPeriod
from mulin.apps.sharing.models import Copy, Loan
from mulin.apps.sharing.queries import loans
from mulin.core.notifications.models import Notification
from mulin.core.records import tasks
from mulin.core.refusals import Refusal
from tests.apps.sharing.station_setup import Town, as_resident, is_register_consistent, reload_loan, sign_in_with_card
from tests.boundary_values import day, moment
from tests.browsers import signed_in


def count_pieces() -> dict[str, int]:
    counts = Counter[str]()
    for state, quantity in Loan.objects.values_list("state", "quantity"):
        counts[state] += quantity
    return dict(counts)


def reserve_tables(town: Town, table: Copy, person, quantity: int, first: str = "2027-03-06") -> Loan:
    wish = RequestedPeriod(day(first), day(first))
    (loan,) = reservations.reserve_item(
        item=table.item, person=person, quantity=quantity, wish=wish, by=as_resident(person), now=town.now
    )
    return loan


def list_messages(person) -> list[str]:
    return list(Notification.objects.filter(person=person).order_by("pk").values_list("text", flat=True))


def test_a_committee_borrows_twelve_of_twenty_tables_and_brings_them_back_in_parts(town: Town, time_machine) -> None:
    time_machine.move_to(moment("2027-03-05 10:00"))
    table = town.set_clock("2027-03-05 09:00").add_item("折叠桌", town.village, kind="tool", count=20)
    worker = signed_in("gh-worker", "worker", town.world.gh)
    keeper = sign_in_with_card(town.keeper)
    item_url = reverse("sharing:item", args=[table.item.uuid])
    assert Client().get(item_url).text.count("银杏书屋") == 1

    typed = {"key": uuid4().hex, "quantity": 12, "first": "2027-03-06"}
    assert "请填写借用人，或选择借用组织" in worker.post(item_url, typed).text
    own_page = worker.post(item_url, typed | {"group": town.world.committee.uuid}, follow=True)
    assert "12 件" in own_page.text

    loan = Loan.objects.get()
    assert (loan.person, loan.group, loan.to_path) == (None, town.world.committee, town.world.gh.path)

    def send(action: str, **fields: object) -> None:
        response = keeper.post(reverse("sharing:loan", args=[loan.uuid]), {"do": action, "on": "2027-03-05", **fields})
        assert response.status_code == 302

    def list_followed() -> list[str]:
        found = tasks.list_open_tasks(town.world.worker, now=town.now, only="sharing.borrowed")
        return [str(task.due) for task in found]

    send("agree")
    assert list_followed() == ["2027-03-06"]

    send("hand", count=12)
    assert count_pieces() == {"out": 12}
    assert "共 20 件，目前在架 8 件" in Client().get(item_url).text
    assert loans.count_item_uses_per_borrower(table.item, 2027) == {("group", town.world.committee.pk): 1}
    listed = keeper.get(reverse("sharing:loans", args=[town.village.uuid])).text
    assert "12 件" in listed
    assert "每周一次" not in listed

    send("look", count=9)
    assert count_pieces() == {"out": 3, "back": 9}
    assert "借还情况" in keeper.get(reverse("sharing:loan", args=[loan.uuid])).text

    send("lose", count=1)
    send("look", count=2, broken="on", look="桌腿松了")
    assert count_pieces() == {"back": 11, "lost": 1}
    assert Counter(Copy.objects.values_list("state", flat=True)) == {"kept": 17, "broken": 2, "lost": 1}
    assert list_followed() == []
    assert is_register_consistent()


def test_a_request_gets_no_more_than_is_left(town: Town) -> None:
    table = town.set_clock("2027-03-01 09:00").add_item("折叠桌", kind="tool", count=20)
    first = reserve_tables(town, table, town.world.wang, 12)
    rival = reserve_tables(town, table, town.world.li, 9)

    assert reservations.approve_reservation(loan=rival, **town.how).behind_other_request == [rival]
    reservations.approve_reservation(loan=first, **town.how)
    assert reload_loan(rival).state == "missed"

    assert reserve_tables(town, table, town.world.li, 9).answer == "该时段只剩 8 件。"
    assert reserve_tables(town, table, town.world.li, 8).state == "asked"
    with pytest.raises(Refusal, match="最多可借 20 件"):
        reserve_tables(town, table, town.world.li, 21, "2027-03-20")


def test_pieces_go_out_by_scan_or_by_number_and_are_renewed_together(town: Town) -> None:
    table = town.set_clock("2027-03-01 09:00").add_item("折叠桌", kind="tool", count=4)
    loan = reserve_tables(town, table, town.world.wang, 4)
    reservations.approve_reservation(loan=loan, **town.how)

    town.set_clock("2027-03-05 09:00").lend(table, town.world.wang)
    town.advance_clock(minutes=1).lend(table, town.world.wang)
    assert count_pieces() == {"ready": 3, "out": 1}

    with pytest.raises(Refusal, match="1 至 3"):
        lending.hand_over_reservation(loan=loan, count=4, **town.how)
    lending.hand_over_reservation(loan=loan, count=3, **town.how)

    renewals.renew_loan(loan=loan, **town.set_clock("2027-03-06 09:00").how)
    assert list(Loan.objects.values_list("due_on", flat=True)) == [day("2027-03-12")] * 4


def close(town: Town, first: str, last: str) -> None:
    closures.close_station_temporarily(station=town.city, first=day(first), last=day(last), **town.how)


def test_due_dates_and_holds_wait_for_the_end_of_a_closure(town: Town, time_machine) -> None:
    town.set_clock("2027-06-10 09:00")
    loan = town.lend(town.add_item("三国演义"), town.world.wang).loan
    assert loan.due_on == day("2027-07-09")

    time_machine.move_to(moment("2027-06-28 09:00"))
    worker = signed_in("gh-worker", "worker", town.world.gh)
    url = reverse("sharing:rules", args=[town.city.uuid])
    assert worker.post(url, {"do": "close", "first": "2027-07-01", "last": "2027-07-14"}).status_code == 302

    assert reload_loan(loan).due_on == day("2027-07-15")
    assert list_messages(town.world.wang) == [
        "您在桂花图书室借的1本书，因原定日期不开放，改为7月15日到期，请在当天关门前归还。7月1日至7月14日暂停开放。"
    ]
    for page in (reverse("sharing:catalogue"), reverse("nearby:facility", args=[town.city.uuid])):
        assert "7月1日至7月14日暂停开放" in Client().get(page).text

    town.city.facility.refresh_from_db()
    hold = town.set_clock("2027-07-02 09:00").request_book(town.add_item("水浒传"), town.world.li)
    assert hold.due_on == day("2027-07-15")
    assert "暂停开放" in list_messages(town.world.li)[-1]

    closures.reopen_station(station=town.city, **town.set_clock("2027-07-08 09:00").how)
    assert town.city.facility.closed_to == day("2027-07-07")
    assert reload_loan(loan).due_on == day("2027-07-15")
    assert is_register_consistent()


def test_nobody_is_chased_while_the_station_is_closed(town: Town) -> None:
    town.set_clock("2027-06-01 09:00").lend(town.add_item("三国演义"), town.world.wang)  # due on 30 June
    close(town, "2027-07-01", "2027-07-14")

    request_expiry.expire_loan_requests(now=town.set_clock("2027-07-02 09:00").now)
    assert (list_messages(town.world.wang), town.due_days("sharing.late")) == ([], [])

    request_expiry.expire_loan_requests(now=town.set_clock("2027-07-15 09:00").now)
    assert "6月30日到期，请尽快归还" in list_messages(town.world.wang)[0]
    assert len(town.due_days("sharing.late")) == 1


def test_a_long_closure_that_is_entered_late_makes_nobody_overdue(town: Town) -> None:
    loan = town.set_clock("2027-06-04 09:00").lend(town.add_item("三国演义"), town.world.wang).loan
    close(town.set_clock("2027-08-01 09:00"), "2027-07-01", "2027-09-20")
    assert reload_loan(loan).due_on == day("2027-09-21")


def test_a_room_cannot_be_had_during_a_closure(town: Town, time_machine) -> None:
    time_machine.move_to(moment("2027-06-20 09:00"))
    room = town.set_clock("2027-06-20 09:00").add_room("阅览室")
    town.reserve_and_approve(room, town.world.wang, "2027-07-03", hours=(14, 16))
    close(town, "2027-07-01", "2027-07-14")
    assert "7月3日暂停开放" in list_messages(town.world.wang)[-1]

    dates = town.reserve(room, town.world.li, "2027-07-10", hours=(9, 11), weeks=2)
    assert [(loan.state, loan.answer) for loan in dates] == [("missed", "7月1日至7月14日暂停开放。"), ("asked", "")]
