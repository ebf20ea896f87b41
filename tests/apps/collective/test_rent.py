"""Due days, instalments, rises, arrears and prices, with a case on each side of every figure. Sums are fen."""

from __future__ import annotations

from dataclasses import replace
from datetime import date

import pytest

from mulin.apps.collective.rules import rent
from mulin.apps.collective.rules.rent import Instalment, RentBalance, RentTerms
from mulin.core.dates import add_months

iso = date.fromisoformat


def build_terms(first, last, yearly=12_000_00, **more):
    """Build a lease's terms; a `rise` is in hundredths of a percent, and `months=0` is all the rent at once."""
    return RentTerms(iso(first), iso(last), yearly, **more)


def list_schedule(lease, since=None):
    """Return the due day, the last day covered and the sum of each instalment."""
    since_day = iso(since) if since else None
    instalments = rent.list_instalments(lease, since_day)
    return [(str(instalment.day), str(instalment.last_day), instalment.fen) for instalment in instalments]


@pytest.mark.parametrize(
    ("day", "months", "expected"),
    [
        ("2026-05-15", 0, "2026-05-15"),
        ("2026-11-15", 1, "2026-12-15"),
        ("2026-12-15", 1, "2027-01-15"),
        ("2026-01-15", -1, "2025-12-15"),
        ("2026-01-28", 1, "2026-02-28"),
        ("2026-01-29", 1, "2026-02-28"),
        ("2026-01-31", 1, "2026-02-28"),
        ("2028-01-29", 1, "2028-02-29"),
        ("2028-01-30", 1, "2028-02-29"),
        ("2026-01-31", 2, "2026-03-31"),
        ("2026-01-31", 3, "2026-04-30"),
        ("2026-04-30", 1, "2026-05-30"),
        ("2024-02-29", 48, "2028-02-29"),
    ],
)
def test_adding_months_keeps_the_day_or_takes_the_last_of_the_month(day, months, expected):
    assert add_months(iso(day), months) == iso(expected)


@pytest.mark.parametrize(
    ("day", "months", "first", "last"),
    [
        ("2026-01-01", 3, "2026-01-01", "2026-03-31"),
        ("2026-03-31", 3, "2026-01-01", "2026-03-31"),
        ("2026-04-01", 3, "2026-04-01", "2026-06-30"),
        ("2026-09-30", 3, "2026-07-01", "2026-09-30"),
        ("2026-12-31", 3, "2026-10-01", "2026-12-31"),
        ("2026-02-10", 1, "2026-02-01", "2026-02-28"),
        ("2028-02-10", 1, "2028-02-01", "2028-02-29"),
        ("2026-12-01", 1, "2026-12-01", "2026-12-31"),
    ],
)
def test_the_month_or_quarter_of_a_day(day, months, first, last):
    assert rent.get_accounting_period(iso(day), months) == (iso(first), iso(last))


@pytest.mark.parametrize(
    ("first", "years", "last"),
    [("2026-05-01", 1, "2027-04-30"), ("2026-01-01", 20, "2045-12-31"), ("2027-03-01", 1, "2028-02-29")],
)
def test_a_term_ends_on_the_day_before_its_anniversary(first, years, last):
    assert rent.compute_term_end(iso(first), years) == iso(last)


@pytest.mark.parametrize(
    ("rise", "rise_years", "day", "expected"),
    [
        (0, 1, "2030-05-15", 10_000_00),
        (300, 1, "2025-01-01", 10_000_00),  # before it begins
        (300, 1, "2027-05-14", 10_000_00),
        (300, 1, "2027-05-15", 10_300_00),
        (300, 1, "2028-05-14", 10_300_00),
        (300, 1, "2028-05-15", 10_609_00),
        (500, 3, "2029-05-14", 10_000_00),
        (500, 3, "2029-05-15", 10_500_00),
        (500, 3, "2032-05-14", 10_500_00),
        (500, 3, "2032-05-15", 11_025_00),
        (500, 3, "2050-01-01", 11_025_00),  # it rises no further after its end
    ],
)
def test_rent_rises_on_the_anniversary_and_compounds(rise, rise_years, day, expected):
    lease = build_terms("2026-05-15", "2035-05-14", 10_000_00, rise=rise, rise_years=rise_years)
    assert rent.compute_yearly_rent(lease, iso(day)) == expected


def test_each_rise_is_rounded_to_the_fen_before_the_next():
    lease = build_terms("2026-01-01", "2029-12-31", yearly=1005, rise=1000)

    # 10 % more each year: 1105.5, 1216.6, 1338.7; unrounded it would be 1337.7
    assert [due.fen for due in rent.list_instalments(lease)] == [1005, 1106, 1217, 1339]


# The rent is 12,000 yuan a year and paid yearly, unless a case says otherwise. If a lease ends within a period, that
# period is charged by its days and rounded half up.
@pytest.mark.parametrize(
    ("lease", "expected"),
    [
        pytest.param(
            build_terms("2026-05-01", "2028-04-30"),
            [("2026-05-01", "2027-04-30", 12_000_00), ("2027-05-01", "2028-04-30", 12_000_00)],
            id="yearly and ahead",
        ),
        pytest.param(
            build_terms("2026-05-01", "2027-04-30", 1000_03, months=3),
            [
                ("2026-05-01", "2026-07-31", 250_00),
                ("2026-08-01", "2026-10-31", 250_01),
                ("2026-11-01", "2027-01-31", 250_01),
                ("2027-02-01", "2027-04-30", 250_01),
            ],
            id="quarters add up to the year",
        ),
        pytest.param(
            build_terms("2026-01-31", "2026-04-29", 1000_00, months=1),
            [
                ("2026-01-31", "2026-02-27", 83_33),
                ("2026-02-28", "2026-03-30", 83_33),
                ("2026-03-31", "2026-04-29", 83_34),
            ],
            id="monthly from a 31st",
        ),
        pytest.param(
            build_terms("2026-01-01", "2027-06-30", 1000_00, months=6, rise=1000),
            [
                ("2026-01-01", "2026-06-30", 500_00),
                ("2026-07-01", "2026-12-31", 500_00),
                ("2027-01-01", "2027-06-30", 550_00),
            ],
            id="half-years rise with the year",
        ),
        pytest.param(
            build_terms("2026-01-01", "2026-01-10", 365_00), [("2026-01-01", "2026-01-10", 10_00)], id="ten of 365 days"
        ),
        # 365 yuan * 10 / 366 = 9.973
        pytest.param(
            build_terms("2028-01-01", "2028-01-10", 365_00), [("2028-01-01", "2028-01-10", 9_97)], id="ten of 366 days"
        ),
        pytest.param(
            build_terms("2026-01-01", "2026-12-30", 365_00), [("2026-01-01", "2026-12-30", 364_00)], id="one day short"
        ),
        pytest.param(
            build_terms("2026-01-01", "2026-01-01", 365_00),
            [("2026-01-01", "2026-01-01", 1_00)],
            id="ended on its first day",
        ),
        # A month is 1212 / 12 = 101 fen, and 15 of April's 30 days are 50.5 fen.
        pytest.param(
            build_terms("2026-04-01", "2026-04-15", 12_12, months=1),
            [("2026-04-01", "2026-04-15", 51)],
            id="half a fen of a short period",
        ),
        # A lease that ends on its anniversary means whole years, so that last day alone begins no new period.
        pytest.param(
            build_terms("2026-05-01", "2027-05-01", 366_00), [("2026-05-01", "2027-04-30", 366_00)], id="1 May to 1 May"
        ),
        # One day longer, the new period does begin: 2 of its 366 days at 366 yuan are 2 yuan.
        pytest.param(
            build_terms("2026-05-01", "2027-05-02", 366_00),
            [("2026-05-01", "2027-04-30", 366_00), ("2027-05-01", "2027-05-02", 2_00)],
            id="1 May to 2 May",
        ),
        pytest.param(
            build_terms("2026-01-01", "2029-01-10", 365_00, months=0, rise=10_000),
            [("2026-01-01", "2029-01-10", 2635_00)],  # 365 + 730 + 1460, and ten days of 2920
            id="all at once",
        ),
        pytest.param(build_terms("2026-01-01", "2027-12-31", 0), [], id="no rent"),
    ],
)
def test_what_falls_due_on_which_day(lease, expected):
    assert list_schedule(lease) == expected


@pytest.mark.parametrize(
    ("months", "since", "days"),
    [
        (6, "2020-01-01", ["2026-05-15", "2026-11-15", "2027-05-15"]),
        (6, "2026-05-15", ["2026-05-15", "2026-11-15", "2027-05-15"]),
        (6, "2026-05-16", ["2026-11-15", "2027-05-15"]),
        (6, "2026-11-15", ["2026-11-15", "2027-05-15"]),
        (6, "2026-11-16", ["2027-05-15"]),
        (6, "2027-05-16", []),
        (0, "2026-05-15", ["2026-05-15"]),
        (0, "2026-05-16", []),
    ],
)
def test_due_days_from_a_day_on_include_that_day(months, since, days):
    lease = build_terms("2026-05-15", "2027-11-14", months=months)
    assert [due_day for due_day, _until, _fen in list_schedule(lease, since)] == days


JANUARY = date(2026, 1, 1)
APRIL = date(2026, 4, 1)
JULY = date(2026, 7, 1)
QUARTERS = (
    Instalment(JANUARY, date(2026, 3, 31), 300),
    Instalment(APRIL, date(2026, 6, 30), 400),
    Instalment(JULY, date(2026, 9, 30), 500),
)


# A `RentBalance` is what is due, paid, owed and paid ahead.
@pytest.mark.parametrize(
    ("paid", "day", "expected"),
    [
        pytest.param({}, "2025-12-31", RentBalance(0, 0, 0, 0), id="before the first due day"),
        pytest.param({}, "2026-01-01", RentBalance(300, 0, 300, 0), id="on the first due day"),
        pytest.param({}, "2026-03-31", RentBalance(300, 0, 300, 0), id="before the second"),
        pytest.param({}, "2026-04-01", RentBalance(700, 0, 700, 0), id="on the second"),
        pytest.param({JANUARY: 299}, "2026-01-01", RentBalance(300, 299, 1, 0), id="one fen short"),
        pytest.param({JANUARY: 300}, "2026-01-01", RentBalance(300, 300, 0, 0), id="paid exactly"),
        pytest.param({JANUARY: 301}, "2026-01-01", RentBalance(300, 300, 0, 1), id="one fen too much"),
        pytest.param(
            {JANUARY: 700}, "2026-04-01", RentBalance(700, 300, 400, 400), id="overpaid hides no later arrears"
        ),
        pytest.param(
            {APRIL: 700}, "2026-04-01", RentBalance(700, 400, 300, 300), id="overpaid hides no earlier arrears"
        ),
        pytest.param({JULY: 500}, "2026-04-01", RentBalance(700, 0, 700, 500), id="paid ahead hides no arrears"),
        pytest.param({JANUARY: 100, APRIL: 150}, "2027-01-01", RentBalance(1200, 250, 950, 0), id="parts of two"),
    ],
)
def test_each_due_day_is_settled_by_its_own_payments_only(paid, day, expected):
    assert rent.compute_rent_balance(QUARTERS, paid, iso(day)) == expected


def test_unpaid_gives_what_is_left_of_each_due_day():
    assert list(rent.list_unpaid_instalments(QUARTERS, {})) == list(QUARTERS)

    _january, april, _july = QUARTERS
    unpaid = rent.list_unpaid_instalments(QUARTERS, {JANUARY: 300, APRIL: 399, JULY: 501})
    assert list(unpaid) == [replace(april, fen=1)]


@pytest.mark.parametrize(
    ("today", "due_by"), [("2026-06-15", "2026-05-15"), ("2026-03-31", "2026-02-28"), ("2027-01-01", "2026-12-01")]
)
def test_arrears_become_public_after_a_month(today, due_by):
    assert rent.get_public_arrears_cutoff(iso(today)) == iso(due_by)


# `area` is in hundredths of a square metre. For example, 10,000 yuan for 50 m² are 200 yuan a square metre, and 220
# after the rise of 10 %.
@pytest.mark.parametrize(
    ("area", "day", "expected"),
    [
        (50_00, "2026-12-31", 200_00),
        (50_00, "2027-01-01", 220_00),
        (6_00, "2026-01-01", 1666_67),
        (3_00, "2026-01-01", 3333_33),
    ],
)
def test_the_price_is_the_years_rent_for_one_square_metre(area, day, expected):
    lease = build_terms("2026-01-01", "2028-12-31", yearly=10_000_00, rise=1000)
    assert rent.compute_unit_price(lease, area, iso(day)) == expected


@pytest.mark.parametrize(
    ("others", "expected"), [([], 0), ([70], 70), ([900, 10, 20], 20), ([10, 30], 20), ([900, 10, 21, 20], 21)]
)
def test_the_usual_price_is_the_median(others, expected):
    assert rent.compute_median_price(others) == expected


@pytest.mark.parametrize(
    ("own", "usual", "cheap"), [(2000, 3000, True), (2001, 3000, False), (0, 1, True), (0, 0, False)]
)
def test_up_to_two_thirds_of_the_usual_price_is_cheap(own, usual, cheap):
    assert rent.is_underpriced(own, usual) is cheap


@pytest.mark.parametrize(
    ("last", "long", "too_long"),
    [
        ("2036-04-29", False, False),
        ("2036-04-30", True, False),
        ("2046-04-30", True, False),
        ("2046-05-01", True, True),
    ],
)
def test_ten_years_are_long_and_more_than_twenty_too_long(last, long, too_long):
    lease = build_terms("2026-05-01", last)
    assert rent.is_long_lease(lease) == long
    assert rent.exceeds_legal_term(lease) == too_long
