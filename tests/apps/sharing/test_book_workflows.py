"""Waiting lists, rules, boxes, stocktaking, home delivery, and forgetting borrowers.

`town.city` is a station in 桂花新村 (`world.gh`), where Wang (王桂芳) lives, and `town.add_item` adds to it by default.
`town.village` is a station in 银杏里 (`world.yx`). It is kept by `town.keeper`, 周守书, who lives there.
"""

from __future__ import annotations

from datetime import date

import pytest
from django.http import Http404

from mulin.apps.sharing.actions import boxes, cataloguing, renewals, request_expiry, stocktaking, waiting_list
from mulin.apps.sharing.actions import stations as stations_actions
from mulin.apps.sharing.actions.cataloguing import ItemDetails, NewCopy
from mulin.apps.sharing.models import Copy, Loan, Turn
from mulin.apps.sharing.queries import stations, yearly_totals
from mulin.apps.sharing.queries import stocktaking as stocktaking_queries
from mulin.apps.timebank.models import Help
from mulin.core.dates import to_local_date
from mulin.core.notifications.models import Notification
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.records import retention
from mulin.core.refusals import Refusal
from tests.apps.sharing import station_setup
from tests.apps.sharing.station_setup import DAY, Town, as_resident, is_register_consistent
from tests.pending_notifications import deliver_all_notifications
from tests.trust.test_concurrent_submissions import run_concurrently


def request_book(town: Town, copy: Copy, person: Person, *, to_door: bool = False) -> Loan:
    return waiting_list.request_book(
        item=copy.item, person=person, station=copy.station, to_door=to_door, by=as_resident(person), now=town.now
    )


def list_loan_states() -> list[tuple[str, str]]:
    return list(Loan.objects.order_by("pk").values_list("person__name", "state"))


def test_a_returned_book_goes_to_who_asked_first_then_to_the_next(town: Town) -> None:
    book = town.add_item("老街")
    wang = town.world.wang
    li = town.world.li
    town.lend(book, town.keeper)
    first_request = request_book(town, book, wang)
    request_book(town, book, li)

    # Asking again keeps the first request.
    town.advance_clock(hours=1)
    repeated_request = request_book(town, book, wang)
    assert repeated_request == first_request

    # While readers wait, the loan is not renewed.
    town.advance_clock(days=20)
    with pytest.raises(Refusal, match="已有其他读者预约"):
        renewals.renew_loan(loan=Loan.objects.get(state="out"), by=as_resident(town.keeper), now=town.now)

    # The returned book is held for Wang.
    return_result = town.return_copy(book)
    assert return_result.reserved_for == first_request
    assert "老街" not in Notification.objects.get(person=wang).text
    out_of_turn = town.lend(book, li)
    assert out_of_turn.objections == ["此书已为排队在前的读者预留。"]

    # Wang does not fetch it, so it is held for Li.
    deliver_all_notifications(town.now)
    town.advance_clock(days=11)
    request_expiry.expire_loan_requests(now=town.now)
    assert list_loan_states() == [("周守书", "back"), ("王桂芳", "dropped"), ("李志强", "ready")]

    # It is lent to Wang all the same, and Li waits again.
    town.lend(book, wang, override=True)
    _keepers_loan, _dropped_request, *later_loans = list_loan_states()
    assert later_loans == [("李志强", "asked"), ("王桂芳", "out")]
    assert is_register_consistent()


def test_lending_a_book_that_is_still_out_returns_it_first(town: Town) -> None:
    book = town.add_item("老街")
    town.lend(book, town.world.wang)
    town.advance_clock(days=3)

    lend_result = town.lend(book, town.world.li)

    assert lend_result.was_returned_first
    assert list_loan_states() == [("王桂芳", "back"), ("李志强", "out")]


@pytest.mark.both_databases
@pytest.mark.django_db(transaction=True)
def test_of_two_simultaneous_borrowers_one_gets_the_book_and_the_other_waits() -> None:
    """A book that was lent less than five seconds ago is not returned first; the second borrower joins its queue.

    A loan is "asked" while it is in the queue, "ready" while a copy is held for it, and "out" once it is lent.
    """
    town = station_setup.town()
    people = (town.world.wang, town.world.li)
    counter_book = town.add_item("甲")
    requested_book = town.add_item("乙")
    run_concurrently(lambda turn: town.lend(counter_book, people[turn]), 2)
    run_concurrently(lambda turn: request_book(town, requested_book, people[turn]), 2)
    loan_states = sorted(Loan.objects.values_list("item__title", "state"))

    assert loan_states == [("乙", "asked"), ("乙", "ready"), ("甲", "asked"), ("甲", "out")]


def test_the_most_specific_rule_holds_alone_from_its_day(town: Town) -> None:
    book = town.add_item("老街").item
    atlas = town.add_item("地图册").item
    today = to_local_date(town.now)

    def set_rule(days: int, starts_on: date = today, **options: object) -> None:
        figures = {"most": 2, "renewals": 0, "least_age": 0, "source": f"定了{days}"}
        stations_actions.set_lending_rule(
            station=town.city, kind="book", days=days, starts_on=starts_on, **figures, **options, **town.how
        )

    set_rule(days=3, item=atlas)
    set_rule(days=10, starts_on=today + DAY)
    set_rule(days=20, everywhere=True)

    def get_loan_days(item, station, on: date) -> int:
        return stations.get_lending_terms(item, station, on).days

    tomorrow = today + DAY
    assert get_loan_days(atlas, town.city, tomorrow) == 3
    assert get_loan_days(book, town.city, today) == 20
    assert get_loan_days(book, town.city, tomorrow) == 10
    assert get_loan_days(book, town.village, tomorrow) == 20
    assert stations.get_lending_terms(atlas, town.city, today).source_label == "单件物品规则：定了3"


def test_fifty_books_travel_with_one_scan_and_what_is_lent_stays(town: Town) -> None:
    _items, copies = cataloguing.add_copies_to_catalogue(
        lines=[NewCopy(ItemDetails(f"书{index}"), town.city) for index in range(60)], **town.how
    )
    box = boxes.create_book_box(station=town.city, target=town.village, fill=50, **town.how)
    lent_copy = copies[0]
    spare_copy = copies[55]  # not among the 50 that filled the box
    town.lend(lent_copy, town.world.wang)

    refused_copies = boxes.pack_book_box(box=box, copies=[lent_copy, spare_copy], **town.how)
    assert refused_copies == [lent_copy]

    # The lent copy stays behind and the spare one goes along, so 50 - 1 + 1 = 50 books leave. A second scan at the same
    # station moves nothing.
    for _scan in range(2):
        _box, book_count = boxes.send_or_receive_book_box(box=box, station=town.city, **town.how)
        assert book_count == 50
    assert Copy.objects.filter(state="travelling").count() == 50

    with pytest.raises(Http404):
        boxes.send_or_receive_book_box(box=box, station=town.city, by=as_resident(town.keeper), now=town.now)

    for _scan in range(2):
        boxes.send_or_receive_book_box(box=box, station=town.village, by=as_resident(town.keeper), now=town.now)
    assert Copy.objects.filter(station=town.village, home=town.city, state="kept").count() == 50
    assert is_register_consistent()


def test_stocktake_over_two_days_finds_missing_foreign_and_misshelved_copies(town: Town) -> None:
    """Copies are scanned in their order on the shelf, and a call number begins with the book's class.

    A copy is misshelved if the copies scanned before and after it share a class and it has another.
    """
    first_copy = town.add_item("书0", call_number="I")
    misshelved = town.add_item("书1", call_number="R")
    third_copy = town.add_item("书2", call_number="I")
    missing = town.add_item("书3", call_number="I")
    lent_copy = town.add_item("书4", call_number="I")
    lent_but_on_shelf = town.add_item("书5", call_number="I")
    returned_later = town.add_item("书6", call_number="I")
    foreign_copy = town.add_item("别处的", town.village)
    for copy in (lent_copy, lent_but_on_shelf, returned_later):
        town.lend(copy, town.world.wang)

    town.advance_clock(hours=1)
    first_day_scans = [first_copy.barcode, misshelved.barcode, "4711"]
    stocktaking.record_stocktake_scans(station=town.city, scans=first_day_scans, **town.how)

    town.advance_clock(days=1).return_copy(returned_later)
    second_day_scans = [third_copy.barcode, third_copy.barcode, foreign_copy.barcode, lent_but_on_shelf.barcode]
    taken_back_copies = stocktaking.record_stocktake_scans(station=town.city, scans=second_day_scans, **town.how)
    assert taken_back_copies == [lent_but_on_shelf]

    stocktake = stocktaking_queries.find_running_stocktake(town.city)
    assert stocktaking_queries.compute_stocktake_findings(stocktake) == stocktaking_queries.StocktakeFindings(
        seen_count=5,  # the copies scanned: first_copy, misshelved, third_copy, foreign_copy and lent_but_on_shelf
        last_seen=lent_but_on_shelf,
        from_other_stations=[foreign_copy],
        misshelved=[misshelved],
        unknown_barcodes=["4711"],
    )
    # A copy that is lent, or was returned during the stocktake, is not missing although it was never scanned.
    assert list(stocktaking_queries.list_missing_copies(stocktake)) == [missing]

    stocktaking.finish_stocktake(station=town.city, write_off=True, **town.how)
    assert list(Copy.objects.filter(state="lost")) == [missing]

    return_result = town.return_copy(missing)
    assert return_result.was_lost
    assert is_register_consistent()


def test_books_for_one_door_are_one_errand_without_titles(town: Town) -> None:
    wang = town.world.wang
    loans = [request_book(town, town.add_item(title), wang, to_door=True) for title in ("老街", "渡口")]
    errand = Help.objects.get()

    assert (errand.served, errand.state, errand.service, errand.words) == (
        wang,
        "asked",
        "errands",
        "送书上门：到桂花图书室拿书",
    )

    # The errand is dropped only with the last of its books.
    first_loan, second_loan = loans
    waiting_list.cancel_loan_request(loan=first_loan, by=as_resident(wang), now=town.now)
    assert Help.objects.get().state == "asked"

    waiting_list.cancel_loan_request(loan=second_loan, by=as_resident(wang), now=town.now)
    assert Help.objects.get().state == "dropped"


def test_borrower_is_forgotten_thirty_days_after_the_return(town: Town) -> None:
    town.now = town.now.replace(month=3, day=1)
    book = town.add_item("老街")
    ladder = town.add_item("梯子", kind="tool")
    unreturned_book = town.add_item("渡口")
    request_book(town, book, town.world.wang)
    for copy in (book, ladder, unreturned_book):
        town.lend(copy, town.world.wang)

    town.return_copy(book)
    town.return_copy(ladder)
    category = retention.find_retention_category("sharing.borrowers")

    forgotten_after_29_days = retention.delete_expired_batch(category, now=town.now + 29 * DAY)
    assert forgotten_after_29_days == 0

    forgotten_after_31_days = retention.delete_expired_batch(category, now=town.now + 31 * DAY)
    assert forgotten_after_31_days == 2
    assert list_loan_states() == [(None, "back"), (None, "back"), ("王桂芳", "out")]
    # To share a tool fairly, a `Turn` records who used it this year once the loan names nobody. A book leaves none.
    assert [turn.item for turn in Turn.objects.all()] == [ladder.item]

    personal_data.find_personal_data_store("sharing").erase(town.world.wang, town.world.clerk, town.now)
    assert not Loan.objects.exclude(person=None).exists()
    assert not Turn.objects.exists()


def test_yearly_totals_show_only_sums_of_ten_and_more(town: Town) -> None:
    town.world.yx.kind = "village"
    town.world.yx.save()
    book = town.add_item("老街")
    for person in [town.keeper] * 10 + [town.world.wang] * 9:
        town.lend(book, person)
        town.return_copy(book)

    totals = yearly_totals.compute_annual_lending_totals(to_local_date(town.now).year)

    # The keeper's ten loans went from 桂花新村 to 银杏里, which is a village here.
    # The columns are own, lent, borrowed and missed. Wang's nine loans at home are too few to show.
    assert totals.by_community == [("桂花新村社区", [None, 10, None, None]), ("银杏里社区", [None, None, 10, None])]
    # The columns are "to village" and "to city".
    assert totals.by_kind[0] == ("图书", [10, None])
