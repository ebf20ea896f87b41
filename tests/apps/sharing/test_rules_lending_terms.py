"""The terms of a loan, and how many of a thing are free, on both sides of each figure."""

from __future__ import annotations

from datetime import date, datetime
from zoneinfo import ZoneInfo

import pytest

from mulin.apps.sharing.models import Loan, Rule
from mulin.apps.sharing.rules.lending_terms import (
    LendingTerms,
    count_spare_copies,
    get_requested_loan_period,
    is_loan_overlapping_period,
    select_lending_terms,
)

TERMS = LendingTerms(most=3, days=7, renewals=1, least_age=14, source_label="规矩")


def in_may(day: int, hour: int = 0, minute: int = 0) -> datetime:
    return datetime(2027, 5, day, hour, minute, tzinfo=ZoneInfo("Asia/Shanghai"))


def build_loan(starts: datetime, ends: datetime, state: str = "ready", due_day: int = 31) -> Loan:
    return Loan(state=state, asked_at=in_may(1), starts_at=starts, ends_at=ends, due_on=date(2027, 5, due_day))


def build_rule(*, pk: int, from_day: int, station: int | None = None, item: int | None = None) -> Rule:
    figures = {"most": 4, "days": 21, "renewals": 3, "least_age": 6}
    return Rule(
        pk=pk, starts_on=date(2027, 5, from_day), station_id=station, item_id=item, source=f"第{pk}条", **figures
    )


@pytest.mark.parametrize(
    ("kind", "most", "days", "renewals", "least_age"),
    [("book", 5, 30, 2, 0), ("tool", 3, 7, 1, 14), ("vehicle", 1, 2, 0, 18), ("room", 3, 3, 0, 18)],
)
def test_the_usual_terms_hold_without_a_rule(kind: str, most: int, days: int, renewals: int, least_age: int) -> None:
    assert select_lending_terms([], kind) == LendingTerms(most, days, renewals, least_age, source_label="默认规则")


@pytest.mark.parametrize(
    ("winner", "loser", "source_label"),
    [
        (
            build_rule(pk=1, from_day=1, station=1, item=1),
            build_rule(pk=2, from_day=9, station=1),
            "单件物品规则：第1条",
        ),
        (build_rule(pk=1, from_day=1, station=1), build_rule(pk=2, from_day=9), "本借用点规则：第1条"),
        (build_rule(pk=1, from_day=9), build_rule(pk=2, from_day=8), "通用规则：第1条"),
        (build_rule(pk=2, from_day=9), build_rule(pk=1, from_day=9), "通用规则：第2条"),
    ],
    ids=["item before station", "station before sub-district", "later day", "set later"],
)
def test_the_most_specific_and_then_the_latest_rule_holds(winner: Rule, loser: Rule, source_label: str) -> None:
    expected_terms = LendingTerms(most=4, days=21, renewals=3, least_age=6, source_label=source_label)

    assert select_lending_terms([winner, loser], "book") == expected_terms
    assert select_lending_terms([loser, winner], "book") == expected_terms


def test_age_is_counted_by_the_year_of_birth() -> None:
    refusal = "年满 14 岁方可借用（规矩），请由家长代借。"
    assert TERMS.describe_age_objection(2013, date(2026, 12, 31)) == refusal
    assert TERMS.describe_age_objection(2013, date(2027, 1, 1)) == ""
    assert TERMS.describe_age_objection(2012, date(2027, 1, 1)) == ""
    assert TERMS.describe_age_objection(None, date(2027, 1, 1)) == ""


def test_one_more_is_refused_from_the_limit_on() -> None:
    assert TERMS.describe_quantity_objection(2) == ""
    assert TERMS.describe_quantity_objection(3) == "同类已借 3 件，每次限借 3 件（规矩）。"
    assert TERMS.describe_quantity_objection(4) == "同类已借 4 件，每次限借 3 件（规矩）。"


def test_a_limit_of_none_means_not_for_lending() -> None:
    terms = LendingTerms(most=0, days=7, renewals=1, least_age=14, source_label="规矩")
    assert terms.describe_quantity_objection(borrowed_count=0) == "仅限现场使用，不外借（规矩）。"


def test_the_longest_loan_is_allowed_and_a_day_more_is_not() -> None:
    assert TERMS.describe_length_objection(6) == ""
    assert TERMS.describe_length_objection(7) == ""
    assert TERMS.describe_length_objection(8) == "每次最多借 7 天（规矩）。"


@pytest.mark.parametrize(
    ("days", "today", "due"),
    [
        (1, date(2027, 5, 10), date(2027, 5, 10)),
        (7, date(2027, 5, 10), date(2027, 5, 16)),
        (30, date(2026, 12, 16), date(2027, 1, 14)),
        (30, date(2027, 2, 1), date(2027, 3, 2)),
        (30, date(2028, 2, 1), date(2028, 3, 1)),
    ],
)
def test_the_day_of_lending_is_the_first_day(days: int, today: date, due: date) -> None:
    terms = LendingTerms(most=3, days=days, renewals=1, least_age=0, source_label="")
    assert terms.compute_last_day(today) == due


def test_a_loan_without_hours_runs_from_asking_to_the_end_of_its_due_day() -> None:
    without_hours = Loan(asked_at=in_may(1, 9), due_on=date(2027, 5, 10))
    with_hours = build_loan(in_may(3, 14), in_may(3, 16))

    assert get_requested_loan_period(without_hours) == (in_may(1, 9), in_may(11))
    assert get_requested_loan_period(with_hours) == (in_may(3, 14), in_may(3, 16))


@pytest.mark.parametrize(
    ("starts", "ends", "expected"),
    [
        (in_may(10, 12), in_may(10, 14), False),
        (in_may(10, 12), in_may(10, 14, 1), True),
        (in_may(10, 15, 59), in_may(10, 18), True),
        (in_may(10, 16), in_may(10, 18), False),
        (in_may(9), in_may(12), True),
    ],
)
def test_times_that_only_meet_do_not_overlap(starts: datetime, ends: datetime, *, expected: bool) -> None:
    loan = build_loan(in_may(10, 14), in_may(10, 16))
    assert is_loan_overlapping_period(loan, starts, ends, now=in_may(1)) is expected


@pytest.mark.parametrize(
    ("state", "now", "starts", "expected"),
    [
        ("out", in_may(10, 17), in_may(10, 18), False),
        ("out", in_may(11), in_may(11, 23, 59), True),
        ("out", in_may(11), in_may(12), False),
        ("ready", in_may(11), in_may(11, 9), False),
    ],
    ids=["due today", "late: today", "late: tomorrow", "never fetched"],
)
def test_a_late_thing_is_gone_until_midnight(state: str, now: datetime, starts: datetime, *, expected: bool) -> None:
    loan = build_loan(in_may(10, 14), in_may(10, 16), state, due_day=10)
    assert is_loan_overlapping_period(loan, starts, ends=in_may(13), now=now) is expected


@pytest.mark.parametrize(
    ("days", "spare_count"),
    [
        pytest.param([], 3, id="no loans"),
        pytest.param([(5, 10), (20, 25)], 3, id="loans that only touch the period"),
        pytest.param([(5, 11)], 2, id="one loan reaches into the period"),
        pytest.param([(10, 12), (12, 14), (14, 20)], 2, id="one loan after another"),
        pytest.param([(10, 13), (12, 14)], 1, id="two loans on the 12th"),
        pytest.param([(5, 20), (11, 12), (15, 16)], 1, id="two loans on the 11th and on the 15th"),
        pytest.param([(5, 20), (6, 20), (19, 25)], 0, id="three loans on the 19th"),
        pytest.param([(10, 20)] * 4, -1, id="four loans throughout"),
    ],
)
def test_spare_things_are_counted_at_the_busiest_moment(days: list[tuple[int, int]], spare_count: int) -> None:
    """Of three copies, those are spare that are not lent at the busiest moment between 10 and 20 May.

    `days` holds the days in May on which each loan starts and ends, at 00:00.
    """
    booked_loans = [build_loan(in_may(first), in_may(last)) for first, last in days]
    assert count_spare_copies(3, booked_loans, starts=in_may(10), ends=in_may(20), now=in_may(1)) == spare_count


def test_only_what_is_kept_or_out_is_not_spare() -> None:
    starts = in_may(10)
    ends = in_may(12)
    spare_by_state = {}
    for state in Loan.State.values:
        loan = build_loan(starts, ends, state)
        spare_by_state[state] = count_spare_copies(stock=1, loans=[loan], starts=starts, ends=ends, now=in_may(1))

    assert spare_by_state == {"asked": 1, "ready": 0, "out": 0, "back": 1, "lost": 1, "missed": 1, "dropped": 1}


def test_a_late_thing_is_not_spare_today() -> None:
    late_loans = [build_loan(in_may(1), in_may(6), "out", due_day=5)]
    now = in_may(10, 9)

    assert count_spare_copies(stock=1, loans=late_loans, starts=now, ends=in_may(11), now=now) == 0
    assert count_spare_copies(stock=1, loans=late_loans, starts=in_may(11), ends=in_may(12), now=now) == 1


def test_with_a_birth_date_the_least_age_is_reached_on_the_birthday():
    birth_date = date(2013, 6, 30)
    assert TERMS.describe_age_objection(2013, today=date(2027, 6, 29), birth_date=birth_date)
    assert not TERMS.describe_age_objection(2013, today=date(2027, 6, 30), birth_date=birth_date)
