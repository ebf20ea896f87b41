"""The published sums of a year, and how long loans keep their borrowers.

A loan's `from_path` is the community that lends, and its `to_path` that of the borrower. `record_past_loans` writes one
loan that was returned, unless `count` and `state` say otherwise. A sum below ten is published as None.

Whoever has had a tool, vehicle or room less often this year goes first. So that this count outlives the anonymising of
a loan, such a use leaves a `Turn`. The loan of a book leaves none.
"""

from __future__ import annotations

from mulin.apps.sharing.models import Loan, Turn
from mulin.apps.sharing.queries import yearly_totals
from mulin.core.records import figures, retention
from tests.apps.sharing.station_setup import Town, reload_loan
from tests.boundary_values import day, moment

CITY = "BG/GH/"  # 桂花新村社区
VILLAGE = "BG/YX/"  # 银杏里社区
JUNE = moment("2027-06-01")


def test_sums_below_ten_are_hidden() -> None:
    assert [yearly_totals.suppress_small_count(count) for count in (0, 9, 10, 11)] == [None, None, 10, 11]


def test_a_year_is_summed_by_community_and_by_direction(town: Town) -> None:
    town.world.yx.kind = "village"
    town.world.yx.save()
    book = town.add_item("老街")
    ladder = town.add_item("梯子", kind="tool")
    town.record_past_loans(book, count=10, from_path=CITY, to_path=CITY, out_at=JUNE)
    town.record_past_loans(book, count=11, from_path=CITY, to_path=VILLAGE, out_at=JUNE)
    town.record_past_loans(book, count=12, from_path=CITY, to_path=VILLAGE, out_at=JUNE, state="lost")
    town.record_past_loans(ladder, count=13, from_path=VILLAGE, to_path=CITY, out_at=JUNE, state="out")
    # A request that could not be granted ("missed") counts for the community of whoever asked.
    town.record_past_loans(ladder, count=14, from_path=CITY, to_path=VILLAGE, closed_at=JUNE, state="missed")
    # Neither a request that was given up nor one of another year adds to those 14.
    town.record_past_loans(book, from_path=CITY, to_path=VILLAGE, closed_at=JUNE, state="dropped")
    town.record_past_loans(book, from_path=CITY, to_path=VILLAGE, closed_at=moment("2028-01-01"), state="missed")
    # Two of these four lie within the year.
    for when in ("2026-12-31 23:59", "2027-01-01 00:00", "2027-12-31 23:59", "2028-01-01 00:00"):
        town.record_past_loans(book, from_path=CITY, to_path=CITY, out_at=moment(when))

    assert yearly_totals.compute_annual_lending_totals(2027) == yearly_totals.AnnualLendingTotals(
        # The columns: borrowed at home, lent to others, borrowed from others, asked for in vain.
        by_community=[
            ("桂花新村社区", [12, 23, 13, None]),  # 10 + 2 books at home; 11 + 12 books lent; 13 ladders borrowed
            ("银杏里社区", [None, 13, 23, 14]),
        ],
        # For books, tools, vehicles and rooms: from city to village, and from village to city.
        by_kind=[("图书", [23, None]), ("工具", [None, 13]), ("车辆", [None, None]), ("场地", [None, None])],
        lost_count=12,
    )


def test_loan_figure_includes_both_end_days_and_counts_at_the_lending_place(town: Town) -> None:
    book = town.add_item("老街")
    count_by_moment = {"2027-02-28 23:59": 4, "2027-03-01 00:00": 5, "2027-03-31 23:59": 6, "2027-04-01 00:00": 7}
    for when, count in count_by_moment.items():
        town.record_past_loans(book, count, from_path=CITY, to_path=VILLAGE, out_at=moment(when))
    town.record_past_loans(book, count=9, from_path=VILLAGE, to_path=CITY, out_at=moment("2027-03-15"))

    loan_figure = figures.find_quotable_figure("loans")
    march = day("2027-03-01"), day("2027-03-31")

    assert loan_figure.ask("BG/", *march) == 20  # 5 + 6 + 9
    assert loan_figure.ask(CITY, *march) == 11
    assert loan_figure.ask(VILLAGE, *march) is None  # 9 is too few to publish


def test_a_borrower_is_forgotten_thirty_days_after_the_return(town: Town) -> None:
    book = town.add_item("老街")
    category = retention.find_retention_category("sharing.borrowers")
    loan = town.set_clock("2027-02-01 10:00").lend(book, town.world.wang).loan
    town.set_clock("2027-03-01 10:00").return_copy(book)

    deleted_after_thirty_days = retention.delete_expired_batch(category, now=moment("2027-03-31 10:00"))
    deleted_a_minute_later = retention.delete_expired_batch(category, now=moment("2027-03-31 10:01"))

    assert deleted_after_thirty_days == 0
    assert deleted_a_minute_later == 1
    assert reload_loan(loan).person is None
    assert Turn.objects.count() == 0


def test_anonymised_loan_leaves_a_turn_only_for_personal_use_this_year(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool")
    loan_fields = {"person": town.world.wang, "closed_at": moment("2027-01-03")}
    town.record_past_loans(ladder, count=2, starts_at=moment("2027-01-01 00:00"), **loan_fields)

    # These leave no turn: a use of last year, a request that was not granted, and a use for a group.
    town.record_past_loans(ladder, starts_at=moment("2026-12-31 23:59"), **loan_fields)
    town.record_past_loans(ladder, starts_at=moment("2027-01-02"), state="missed", **loan_fields)
    town.record_past_loans(ladder, starts_at=moment("2027-01-02"), group=town.world.committee, **loan_fields)

    category = retention.find_retention_category("sharing.borrowers")
    anonymised_count = retention.delete_expired_batch(category, now=JUNE)

    assert anonymised_count == 5
    assert list(Turn.objects.values_list("person", "year")) == [(town.world.wang.pk, 2027)] * 2
    assert Loan.objects.filter(person=None).count() == 5


def test_turns_are_deleted_a_day_after_their_year(town: Town) -> None:
    item = town.add_item("梯子", kind="tool").item
    category = retention.find_retention_category("sharing.turns")
    Turn.objects.bulk_create(Turn(item=item, person=town.world.wang, year=year) for year in (2027, 2028))

    deleted_on_the_first_day = retention.delete_expired_batch(category, now=moment("2028-01-01 23:59"))
    deleted_on_the_second_day = retention.delete_expired_batch(category, now=moment("2028-01-02 00:00"))

    assert deleted_on_the_first_day == 0
    assert deleted_on_the_second_day == 1
    assert Turn.objects.get().year == 2028
