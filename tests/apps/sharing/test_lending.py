"""Lending and renewing at the desk, tested on both sides of each limit.

By default a person may have 5 books for 30 days, 3 tools for 7 days and 1 vehicle for 2 days, counting the day of
lending. `town.lend` is a keeper's scan of a copy for a person, and `town.how` holds the `by` and `now` of a staff
member's action. `town.due_days` returns the deadlines of the staff's open tasks of one kind.

`due_on` is a loan's last day. A tool or vehicle also has `ends_at`, the midnight at the end of that day, from which it
can be reserved by others. A book has no `ends_at`.
"""

from __future__ import annotations

from typing import NamedTuple

import pytest

from mulin.apps.sharing.actions import lending, renewals
from mulin.apps.sharing.models import Copy, Loan
from mulin.apps.sharing.queries import loans, stations
from mulin.core.dates import start_of_day
from mulin.core.people.models import Person
from mulin.core.places.models import Facility
from mulin.core.records.day_corrections import list_date_corrections
from tests.apps.sharing.station_setup import Town, reload_loan
from tests.boundary_values import day, moment, refusal_of

DEFAULT_RULE_SUFFIX = "（默认规则）。"


@pytest.fixture
def town(town: Town) -> Town:
    return town.set_clock("2027-03-01 10:00")


class RenewalOutcome(NamedTuple):
    refusal: str
    due_on: str
    renewals: int


def try_renew(town: Town, loan: Loan, when: str, **options: bool) -> RenewalOutcome:
    """Try to renew; return the refusal, and the due day and number of renewals afterwards."""
    town.set_clock(when)
    refusal = refusal_of(renewals.renew_loan, loan=loan, **town.how, **options)
    loan = reload_loan(loan)
    return RenewalOutcome(refusal, str(loan.due_on), loan.renewals)


@pytest.mark.parametrize("when", ["2027-03-01 00:00", "2027-03-01 23:59"])
def test_a_book_is_lent_for_30_days_a_tool_for_7_and_a_vehicle_for_2(town: Town, when: str) -> None:
    town.set_clock(when)
    for kind in ("book", "tool", "vehicle"):
        town.lend(town.add_item(kind, kind=kind), town.world.wang)

    assert list(Loan.objects.order_by("pk").values_list("due_on", "out_at", "ends_at", "overruled")) == [
        (day("2027-03-30"), moment(when), None, False),
        (day("2027-03-07"), moment(when), moment("2027-03-08"), False),
        (day("2027-03-02"), moment(when), moment("2027-03-03"), False),
    ]


def test_sixth_book_is_refused_and_only_the_borrowers_open_book_loans_count(town: Town) -> None:
    wang = town.world.wang
    *first_five_books, sixth_book, seventh_book = [town.add_item(f"书{index}") for index in range(7)]
    town.lend(town.add_item("梯子", kind="tool"), wang)
    town.request_book(town.add_item("等的书"), wang)
    town.lend(town.add_item("书4"), town.world.li)

    for book in first_five_books:
        lend_result = town.lend(book, wang)
        assert lend_result.objections == []

    refused_result = town.lend(sixth_book, wang)
    assert refused_result.loan is None
    assert refused_result.objections == [f"同类已借 5 件，每次限借 5 件{DEFAULT_RULE_SUFFIX}"]
    assert refused_result.cannot_override is False

    town.return_copy(first_five_books[0])
    loan_within_limit = town.lend(sixth_book, wang).loan
    assert loan_within_limit.overruled is False

    loan_over_limit = town.lend(seventh_book, wang, override=True).loan
    assert loan_over_limit.overruled is True


def test_a_tool_is_lent_from_14_and_a_vehicle_from_18(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool")
    tricycle = town.add_item("三轮车", kind="vehicle")

    tool_at_13 = town.lend(ladder, town.add_resident("小满", born=2014))
    assert (tool_at_13.loan, tool_at_13.cannot_override) == (None, False)

    tool_at_14 = town.lend(ladder, town.add_resident("小雪", born=2013))
    assert tool_at_14.loan.state == "out"

    vehicle_at_17 = town.lend(tricycle, town.add_resident("立夏", born=2010), override=True)
    assert (vehicle_at_17.loan, vehicle_at_17.cannot_override) == (None, True)

    vehicle_at_18 = town.lend(tricycle, town.add_resident("立秋", born=2009))
    assert vehicle_at_18.loan.state == "out"


def test_a_second_scan_within_five_seconds_is_no_return(town: Town) -> None:
    # If a copy that is out is scanned for somebody else, it is normally returned first and then lent. Within five
    # seconds the two are taken to want it at the same time: the second joins a book's queue, and is refused a tool.
    book = town.add_item("老街")
    ladder = town.add_item("梯子", kind="tool")
    for copy in (book, ladder):
        town.lend(copy, town.world.wang)

    town.set_clock("2027-03-01 10:00:04.999")
    queued_result = town.lend(book, town.world.li)
    assert queued_result.loan.state == "asked"

    refused_result = town.lend(ladder, town.world.li, override=True)
    assert (refused_result.objections, refused_result.cannot_override) == (["刚被他人借走。"], True)

    lend_result = town.set_clock("2027-03-01 10:00:05").lend(book, town.world.li)
    assert lend_result.was_returned_first
    assert lend_result.loan.state == "out"


def test_a_book_is_renewed_twice_for_30_days_from_that_day(town: Town) -> None:
    loan = town.lend(town.add_item("老街"), town.world.wang).loan

    # Neither the day of lending nor a second try on one day counts as a renewal.
    on_the_first_day = try_renew(town, loan, "2027-03-01 23:59")
    assert on_the_first_day == RenewalOutcome(refusal="", due_on="2027-03-30", renewals=0)

    first_renewal = try_renew(town, loan, "2027-03-02 00:00")
    assert first_renewal == RenewalOutcome(refusal="", due_on="2027-03-31", renewals=1)

    again_that_day = try_renew(town, loan, "2027-03-02 18:00")
    assert again_that_day == RenewalOutcome(refusal="", due_on="2027-03-31", renewals=1)

    second_renewal = try_renew(town, loan, "2027-04-05 10:00")
    assert second_renewal == RenewalOutcome(refusal="", due_on="2027-05-04", renewals=2)

    # A third renewal needs an override.
    third_try = try_renew(town, loan, "2027-05-01 10:00")
    assert third_try == RenewalOutcome(refusal=f"最多续借 2 次{DEFAULT_RULE_SUFFIX}", due_on="2027-05-04", renewals=2)
    assert reload_loan(loan).overruled is False
    assert reload_loan(loan).ends_at is None

    overridden = try_renew(town, loan, "2027-05-01 10:00", override=True)
    assert overridden == RenewalOutcome(refusal="", due_on="2027-05-30", renewals=3)
    assert reload_loan(loan).overruled

    town.return_copy(loan.copy)
    after_return = try_renew(town, loan, "2027-05-02 10:00")
    assert after_return == RenewalOutcome(refusal="当前未借出，无需续借。", due_on="2027-05-30", renewals=3)


def test_scanning_a_book_for_its_borrower_renews_it(town: Town) -> None:
    book = town.add_item("老街")
    town.lend(book, town.world.wang)
    lend_result = town.set_clock("2027-03-20 10:00").lend(book, town.world.wang)

    assert lend_result.already_borrowed
    assert lend_result.loan.due_on == day("2027-04-18")
    assert Loan.objects.count() == 1


def test_renewing_never_shortens_a_loan_and_does_nothing_on_its_first_day(town: Town) -> None:
    loan = town.lend(town.add_item("老街"), town.world.wang).loan
    town.set_rule("2027-03-01", days=40)

    on_the_first_day = try_renew(town, loan, "2027-03-01 18:00")
    assert on_the_first_day == RenewalOutcome(refusal="", due_on="2027-03-30", renewals=0)

    town.set_rule("2027-03-02", days=10)
    would_shorten = try_renew(town, loan, "2027-03-10 10:00")
    assert would_shorten == RenewalOutcome(refusal="", due_on="2027-03-30", renewals=0)

    adds_a_day = try_renew(town, loan, "2027-03-22 10:00")
    assert adds_a_day == RenewalOutcome(refusal="", due_on="2027-03-31", renewals=1)


def test_only_a_reader_who_waits_at_the_same_station_stops_a_renewal(town: Town) -> None:
    city_copy = town.add_item("老街")
    village_copy = town.add_item("老街", town.village)
    loan = town.lend(city_copy, town.world.wang).loan
    town.lend(village_copy, town.keeper)
    town.request_book(village_copy, town.world.li)

    wanted_elsewhere = try_renew(town, loan, "2027-03-02 10:00")
    assert wanted_elsewhere == RenewalOutcome(refusal="", due_on="2027-03-31", renewals=1)

    town.request_book(city_copy, town.add_resident("小满"))
    wanted_here = try_renew(town, loan, "2027-03-03 10:00")
    assert wanted_here == RenewalOutcome(refusal="已有其他读者预约此书。", due_on="2027-03-31", renewals=1)


# The ladder is due on 7 March. Renewed on the 5th for 7 days it would be due on the 11th, but it has to be back on the
# day before the one for which it is `promised` to Li.
@pytest.mark.parametrize(
    ("promised", "refusal", "due", "ends"),
    [
        pytest.param("2027-03-08", "后续时段已被他人预约。", "2027-03-07", "2027-03-08", id="no_day_to_add"),
        pytest.param("2027-03-09", "", "2027-03-08", "2027-03-09", id="one_day_added"),
        pytest.param("2027-03-13", "", "2027-03-11", "2027-03-12", id="renewed_in_full"),
    ],
)
def test_a_tool_is_renewed_up_to_the_eve_of_a_promised_day(
    town: Town, promised: str, refusal: str, due: str, ends: str
) -> None:
    ladder = town.add_item("梯子", kind="tool")
    loan = town.lend(ladder, town.world.wang).loan
    town.reserve_and_approve(ladder, town.world.li, promised)

    outcome = try_renew(town, loan, "2027-03-05 10:00")

    assert (outcome.refusal, outcome.due_on) == (refusal, due)
    assert reload_loan(loan).ends_at == moment(ends)


def test_a_tool_is_lent_up_to_the_eve_of_a_promised_day(town: Town) -> None:
    def lend_before(promised: str, **options: bool) -> lending.LendResult:
        """Lend Wang a new ladder that is promised to a new neighbour for that day, and take it back."""
        ladder = town.add_item(f"梯子 {promised} {options}", kind="tool")
        neighbour = town.add_resident(f"邻居{Loan.objects.count()}")
        town.reserve_and_approve(ladder, neighbour, promised)
        lend_result = town.lend(ladder, town.world.wang, **options)
        town.return_copy(ladder)
        return lend_result

    for promised, due in (("2027-03-02", "2027-03-01"), ("2027-03-07", "2027-03-06"), ("2027-03-08", "2027-03-07")):
        lend_result = lend_before(promised)
        assert lend_result.loan.due_on == day(due)

    promised_for_today = lend_before("2027-03-01")
    assert promised_for_today.objections == ["今天已被他人预约。"]

    overridden = lend_before("2027-03-01", override=True)
    assert overridden.loan.due_on == day("2027-03-01")


def test_a_promised_thing_is_handed_over_from_the_day_before_until_its_end(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool")
    (loan,) = town.reserve_and_approve(ladder, town.world.wang, "2027-03-10", "2027-03-11")

    for when in ("2027-03-08 23:59", "2027-03-12 00:00"):
        town.set_clock(when)
        refusal = refusal_of(lending.hand_over_reservation, loan=loan, copy=ladder, **town.how)
        assert "最早可在借用前一天" in refusal

    town.set_clock("2027-03-09 00:00")
    lending.hand_over_reservation(loan=loan, copy=ladder, **town.how)
    assert Loan.objects.values_list("state", "due_on", "starts_at", "ends_at").get() == (
        "out",
        day("2027-03-11"),
        moment("2027-03-09"),
        moment("2027-03-12"),
    )


def test_the_limit_does_not_hold_back_what_was_promised(town: Town) -> None:
    promised_vehicle = town.add_item("三轮车", kind="vehicle")
    other_vehicle = town.add_item("板车", kind="vehicle")
    town.reserve_and_approve(promised_vehicle, town.world.wang, "2027-03-01")
    town.lend(other_vehicle, town.world.wang)  # this brings her to the limit of one vehicle
    loan = town.lend(promised_vehicle, town.world.wang).loan

    assert (loan.due_on, loan.overruled) == (day("2027-03-01"), False)


def test_a_key_that_is_back_before_the_hour_leaves_the_room_promised(town: Town) -> None:
    hall = town.add_room("礼堂")

    without_reservation = town.lend(hall, town.world.wang, override=True)
    assert without_reservation.objections == ["场地须先预约，再领取钥匙。"]

    (loan,) = town.reserve_and_approve(hall, town.world.wang, "2027-03-01", hours=(14, 16))
    town.lend(hall, town.world.wang)
    town.set_clock("2027-03-01 13:59").return_copy(hall)
    assert (reload_loan(loan).state, reload_loan(loan).out_at) == ("ready", None)

    town.lend(hall, town.world.wang)
    town.set_clock("2027-03-01 14:00").return_copy(hall)
    assert (reload_loan(loan).state, reload_loan(loan).closed_at) == ("back", moment("2027-03-01 14:00"))


def test_a_return_ends_only_the_loan_of_that_copy(town: Town) -> None:
    wang_copy = town.add_item("老街")
    li_copy = town.add_item("老街")
    wang_loan = town.lend(wang_copy, town.world.wang).loan
    li_loan = town.lend(li_copy, town.world.li).loan
    town.return_copy(li_copy)

    repeated_return = town.return_copy(li_copy)

    assert repeated_return.loan is None
    assert reload_loan(wang_loan).state == "out"
    assert reload_loan(li_loan).state == "back"


def test_only_an_agreed_request_is_handed_over_and_only_its_own_thing(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool")
    drill = town.add_item("电钻", kind="tool")
    (asked_loan,) = town.reserve(drill, town.world.li, "2027-03-01")
    (agreed_loan,) = town.reserve_and_approve(ladder, town.world.wang, "2027-03-01")

    for loan in (asked_loan, agreed_loan):
        assert refusal_of(lending.hand_over_reservation, loan=loan, copy=drill, **town.how) == "当前不能办理借出。"


def test_return_condition_needs_a_lent_copy_and_damage_needs_a_note(town: Town) -> None:
    held_loan = town.request_book(town.add_item("老街"), town.world.wang)

    assert refusal_of(lending.record_return_condition, loan=held_loan, **town.how) == "该件尚未借出。"

    loan = town.lend(town.add_item("梯子", kind="tool"), town.world.wang).loan
    assert "损坏情况" in refusal_of(lending.record_return_condition, loan=loan, broken=True, **town.how)

    lending.record_return_condition(loan=loan, **town.how)
    returned = reload_loan(loan)
    assert (returned.state, returned.copy.state, returned.photo) == ("back", "kept", None)

    lending.record_return_condition(loan=loan, broken=True, condition_note="断了一档", **town.how)
    damaged = reload_loan(loan)
    assert (damaged.look_back, damaged.copy.state) == ("断了一档", "broken")


def test_a_book_is_returned_anywhere_and_a_tool_only_at_home(town: Town) -> None:
    book = town.add_item("老街")
    ladder = town.add_item("梯子", kind="tool")

    return_result = town.return_copy(book, town.village)
    assert return_result.copy.station == town.village

    refusal = refusal_of(town.return_copy, ladder, town.village)
    assert refusal == "“梯子”属于桂花图书室，请到该借用点办理借还。"


def test_nothing_withdrawn_is_lent_and_nothing_to_somebody_who_left(town: Town) -> None:
    book = town.add_item("老街")
    departed_person = town.world.li
    departed_person.left_on = day("2027-02-01")

    lend_result = town.lend(book, departed_person)
    (objection,) = lend_result.objections
    assert objection.startswith("档案显示“李志强”已迁出或去世")

    Copy.objects.update(state="withdrawn")
    assert refusal_of(town.lend, book, town.world.wang).startswith("《老街》已剔除")


def test_a_loss_counts_until_the_thing_turns_up(town: Town) -> None:
    book = town.add_item("老街")
    loan = town.lend(book, town.world.wang).loan
    town.set_clock("2027-04-10 10:00")

    lending.mark_loan_lost(loan=loan, on=day("2027-04-02"), **town.how)
    assert reload_loan(loan).state == "lost"
    assert reload_loan(loan).closed_at == start_of_day(day("2027-04-02"))
    assert [correction.at for correction in list_date_corrections(loan)] == [town.now]
    assert loans.count_lendable_copies(book.item) == 0

    town.return_copy(book)
    assert reload_loan(loan).state == "back"
    assert Copy.objects.get().state == "kept"
    assert loans.count_lendable_copies(book.item) == 1


def test_a_loss_is_refused_once_a_colleague_has_taken_the_thing_back(town: Town) -> None:
    book = town.add_item("老街")
    loan = town.lend(book, town.world.wang).loan
    town.return_copy(book)

    assert refusal_of(lending.mark_loan_lost, loan=loan, **town.how) == "当前未借出，不能登记遗失。"
    assert Copy.objects.get().state == "kept"


def test_a_loan_is_late_from_the_day_after_its_due_day_and_is_followed_up_within_14_days(town: Town) -> None:
    town.lend(town.add_item("老街"), town.world.wang)  # due on 30 March
    town.set_clock("2027-03-03 10:00").lend(town.add_item("渡口"), town.world.li)  # due on 1 April

    def list_late_borrowers(on: str) -> list[str]:
        late_loans = Loan.objects.filter(loans.build_overdue_filter(day(on)))
        return sorted(late_loans.values_list("person__name", flat=True))

    assert list_late_borrowers("2027-03-30") == []
    assert list_late_borrowers("2027-03-31") == ["王桂芳"]

    # A station has one task for all its late loans, which is due 14 days after the earliest of their due days.
    assert town.set_clock("2027-03-30 23:59").due_days("sharing.late") == []
    assert town.set_clock("2027-03-31 00:00").due_days("sharing.late") == ["2027-04-13"]
    assert town.set_clock("2027-04-20 10:00").due_days("sharing.late") == ["2027-04-13"]

    # The loan of somebody who has left is late at once.
    Person.objects.filter(name="李志强").update(left_on=day("2027-03-04"))
    assert list_late_borrowers("2027-03-04") == ["李志强"]


def test_a_rule_holds_from_its_day_for_its_kind_and_is_never_backdated(town: Town) -> None:
    assert refusal_of(town.set_rule, "2027-02-28") == "生效日期不能早于今天。"

    town.set_rule("2027-03-01", days=20)
    town.set_rule("2027-03-05", days=10, most=4, renewals=3, least_age=6)
    town.set_rule("2027-03-01", days=1, item=town.add_item("地图册").item)

    assert stations.get_terms_by_kind(town.city, day("2027-02-28"))["book"].days == 30
    assert stations.get_terms_by_kind(town.city, day("2027-03-04"))["book"].days == 20

    terms = stations.get_terms_by_kind(town.city, day("2027-03-05"))
    book_terms = terms["book"]
    assert terms["tool"].days == 7
    assert (book_terms.most, book_terms.days, book_terms.renewals, book_terms.least_age) == (4, 10, 3, 6)

    town.set_clock("2027-03-05 00:00")
    loan = town.lend(town.add_item("老街"), town.world.wang).loan
    assert loan.due_on == day("2027-03-14")


def test_a_station_serves_on_the_last_day_of_its_facility(town: Town) -> None:
    Facility.objects.filter(pk=town.city.facility_id).update(ends_on=day("2027-03-01"))
    assert list(stations.list_active_stations(day("2027-03-01"))) == [town.city, town.village]
    assert list(stations.list_active_stations(day("2027-03-02"))) == [town.village]


def test_a_return_typed_late_has_its_day_and_shows_the_time_of_typing(town: Town) -> None:
    copy = town.set_clock("2027-03-01 15:00").add_item("老街往事")
    loan = town.lend(copy, town.add_resident("沈国强")).loan
    assert loan
    town.set_clock("2027-05-06 10:00")

    refusal = refusal_of(lending.record_return_condition, loan=loan, on=day("2027-02-28"), **town.how)
    assert refusal == "日期须在 2027年3月1日 至今天之间。"
    lending.record_return_condition(loan=loan, on=day("2027-03-20"), **town.how)

    assert reload_loan(loan).closed_at == moment("2027-03-20 00:00")
    assert [correction.at for correction in list_date_corrections(loan)] == [town.now]
