"""The published sums of a year, and how long loans keep their borrowers."""

from __future__ import annotations

from mulin.apps.sharing.models import Loan, Turn
from mulin.apps.sharing.queries import yearly_totals
from mulin.core.records import figures, retention
from tests.apps.sharing.station_setup import Town, reload_loan
from tests.boundary_values import day, moment

CITY = "BG/GH/"
VILLAGE = "BG/YX/"
JUNE = moment("2027-06-01")


def test_sums_below_ten_are_hidden() -> None:
    assert [yearly_totals.suppress_small_count(count) for count in (0, 9, 10, 11)] == [None, None, 10, 11]


def test_a_year_is_summed_by_community_and_by_direction(town: Town) -> None:
    town.world.yx.kind = "village"
    town.world.yx.save()
    book = town.add_item("老街")
    ladder = town.add_item("梯子", kind="tool")
    town.record_past_loans(book, 10, from_path=CITY, to_path=CITY, out_at=JUNE)
    town.record_past_loans(book, 11, from_path=CITY, to_path=VILLAGE, out_at=JUNE)
    town.record_past_loans(book, 12, from_path=CITY, to_path=VILLAGE, out_at=JUNE, state="lost")
    town.record_past_loans(ladder, 13, from_path=VILLAGE, to_path=CITY, out_at=JUNE, state="out")
    town.record_past_loans(ladder, 14, from_path=CITY, to_path=VILLAGE, closed_at=JUNE, state="missed")
    town.record_past_loans(book, from_path=CITY, to_path=VILLAGE, closed_at=JUNE, state="dropped")
    town.record_past_loans(book, from_path=CITY, to_path=VILLAGE, closed_at=moment("2028-01-01"), state="missed")
    for when in ("2026-12-31 23:59", "2027-01-01 00:00", "2027-12-31 23:59", "2028-01-01 00:00"):
        town.record_past_loans(book, from_path=CITY, to_path=CITY, out_at=moment(when))

    assert yearly_totals.compute_annual_lending_totals(2027) == yearly_totals.AnnualLendingTotals(
        homes=[("桂花新村社区", [12, 23, 13, None]), ("银杏里社区", [None, 13, 23, 14])],
        kinds=[("图书", [23, None]), ("工具", [None, 13]), ("车辆", [None, None]), ("场地", [None, None])],
        lost=12,
    )


def test_loan_figure_includes_both_end_days_and_counts_at_the_lending_place(town: Town) -> None:
    book = town.add_item("老街")
    for count, when in enumerate(("2027-02-28 23:59", "2027-03-01 00:00", "2027-03-31 23:59", "2027-04-01 00:00"), 4):
        town.record_past_loans(book, count, from_path=CITY, to_path=VILLAGE, out_at=moment(when))

    town.record_past_loans(book, 9, from_path=VILLAGE, to_path=CITY, out_at=moment("2027-03-15"))
    counts = [
        figures.find_quotable_figure("loans").ask(path, day("2027-03-01"), day("2027-03-31"))
        for path in ("BG/", CITY, VILLAGE)
    ]

    assert counts == [20, 11, None]


def test_a_borrower_is_forgotten_thirty_days_after_the_return(town: Town) -> None:
    book = town.add_item("老街")
    category = retention.find_retention_category("sharing.borrowers")
    loan = town.set_clock("2027-02-01 10:00").lend(book, town.world.wang).loan
    town.set_clock("2027-03-01 10:00").return_copy(book)

    deleted_counts = [
        retention.delete_expired_batch(category, now=moment(when)) for when in ("2027-03-31 10:00", "2027-03-31 10:01")
    ]
    assert deleted_counts == [0, 1]
    assert (reload_loan(loan).person, Turn.objects.count()) == (None, 0)


def test_anonymised_loan_leaves_a_turn_only_for_personal_use_this_year(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool")
    loan_fields = {"person": town.world.wang, "closed_at": moment("2027-01-03")}
    town.record_past_loans(ladder, 2, starts_at=moment("2027-01-01 00:00"), **loan_fields)
    town.record_past_loans(ladder, starts_at=moment("2026-12-31 23:59"), **loan_fields)
    town.record_past_loans(ladder, starts_at=moment("2027-01-02"), state="missed", **loan_fields)
    town.record_past_loans(ladder, starts_at=moment("2027-01-02"), group=town.world.committee, **loan_fields)

    assert retention.delete_expired_batch(retention.find_retention_category("sharing.borrowers"), now=JUNE) == 5
    assert list(Turn.objects.values_list("person", "year")) == [(town.world.wang.pk, 2027)] * 2
    assert Loan.objects.filter(person=None).count() == 5


def test_turns_are_deleted_a_day_after_their_year(town: Town) -> None:
    item = town.add_item("梯子", kind="tool").item
    category = retention.find_retention_category("sharing.turns")
    Turn.objects.bulk_create(Turn(item=item, person=town.world.wang, year=year) for year in (2027, 2028))

    deleted_counts = [
        retention.delete_expired_batch(category, now=moment(when)) for when in ("2028-01-01 23:59", "2028-01-02 00:00")
    ]
    assert deleted_counts == [0, 1]
    assert Turn.objects.get().year == 2028
