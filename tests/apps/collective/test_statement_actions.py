"""Which period is owed to the wall, what a statement holds, and the days for objections.

A statement of the account must be posted ("hung") on the village's notice board after each period. `books.next_on` is
the last day of the first period that is not posted yet. The books of `coop` were opened on `OPENED` (10 January 2026)
and are posted quarterly, so `next_on` begins as 31 March 2026. Sums are in fen (0.01 yuan).
"""

from __future__ import annotations

import json

import pytest

from mulin.apps.collective import paper, queries
from mulin.apps.collective.actions import books, statements
from mulin.apps.collective.models import LocalRule
from mulin.core.refusals import Refusal
from tests.apps.collective.cooperative import OPENED, as_system_on, iso


def test_a_statement_ends_today_at_the_latest(coop):
    for first, last in (("2026-03-01", "2026-04-01"), ("2026-03-31", "2026-03-30")):
        with pytest.raises(Refusal, match="请选择公布期间"):
            coop.create_statement(first, last, on="2026-03-31")

    statement = coop.create_statement("2026-03-31", "2026-03-31", on="2026-03-31")
    assert statement.last == iso("2026-03-31")


def test_a_statement_hangs_between_its_printing_and_today_and_objections_run_fifteen_days_from_then(coop):
    for accepted, refused, objections in (
        ("2026-04-03", "2026-04-02", "2026-04-18"),
        ("2026-04-20", "2026-04-21", "2026-05-05"),
    ):
        # Without a new line, the second round would get the first round's statement again.
        coop.record_money("tax", 1_00, "2026-02-01")
        statement = coop.create_statement("2026-01-01", "2026-03-31", on="2026-04-03")
        with pytest.raises(Refusal, match="张贴日期"):
            coop.post_statement(statement, refused, on="2026-04-20")

        posted_statement = coop.post_statement(statement, accepted, on="2026-04-20")
        assert posted_statement.objections_on == iso(objections)


def test_the_days_for_objections_are_those_in_force_when_it_was_hung(coop):
    books.create_local_finance_thresholds(
        starts_on=iso("2026-04-10"), objection_days=7, source="县里的办法", **as_system_on(OPENED)
    )
    for first, posted_on, objections in (
        ("2026-01-01", "2026-04-09", "2026-04-24"),
        ("2026-01-02", "2026-04-10", "2026-04-17"),
    ):
        statement = coop.create_statement(first, "2026-03-31", on="2026-04-03")
        posted_statement = coop.post_statement(statement, posted_on, on="2026-04-20")
        assert posted_statement.objections_on == iso(objections)


def test_a_local_rule_begins_today_at_the_earliest_and_the_latest_that_has_begun_holds(db):
    """A money line of `large_fen` or more must be posted within `large_days`.

    A contract of at most `small_fen` in total and `small_years` in length needs no meeting's resolution.
    """
    with pytest.raises(Refusal, match="不能早于今天"):
        books.create_local_finance_thresholds(starts_on=iso("2026-02-28"), source="县里", **as_system_on("2026-03-01"))

    for day, large_days in (("2026-06-01", 9), ("2026-03-01", 7), ("2026-03-01", 8)):
        books.create_local_finance_thresholds(
            starts_on=iso(day), large_days=large_days, source="县里", **as_system_on("2026-03-01")
        )

    large_days_by_day = {
        "2026-02-28": 5,  # no rule has begun, so the default holds
        "2026-03-01": 8,  # of two rules that begin on one day, the one entered later holds
        "2026-05-31": 8,
        "2026-06-01": 9,
    }
    for day, large_days in large_days_by_day.items():
        assert LocalRule.get_in_force(iso(day)).large_days == large_days, day

    default_rule = LocalRule.get_in_force(iso("2026-02-28"))
    assert default_rule.small_fen == 0
    assert default_rule.small_years == 1
    assert default_rule.large_fen == 50_000_00
    assert default_rule.objection_days == 15


def test_a_quarter_stays_owed_until_a_statement_of_all_its_days_hangs(coop):
    # Each row adds a posted statement to those of the rows before it; `owed` is `next_on` afterwards.
    for first, last, owed in (
        ("2026-01-02", "2026-03-31", "2026-03-31"),
        ("2026-01-01", "2026-03-30", "2026-03-31"),
        ("2026-04-01", "2026-06-30", "2026-03-31"),
        ("2026-01-01", "2026-03-31", "2026-09-30"),  # the second quarter hangs already
    ):
        coop.create_statement("2026-07-01", "2026-09-30", on="2026-10-05")  # printed and never hung
        statement = coop.create_statement(first, last, on="2026-10-05")
        coop.post_statement(statement, "2026-10-05")
        assert coop.books.next_on == iso(owed)


def test_changing_how_often_the_account_is_posted_leaves_an_ended_period_owed(coop):
    # On 10 February the first quarter has not ended, so it gives way to the current month.
    books.set_account_posting_interval(books=coop.books, months=1, **as_system_on("2026-02-10"))
    assert coop.books.next_on == iso("2026-02-28")

    # By August, February has ended and is still not posted, so the quarter that contains it is owed.
    books.set_account_posting_interval(books=coop.books, months=3, **as_system_on("2026-08-10"))
    assert coop.books.next_on == iso("2026-03-31")


def test_later_lines_up_to_its_last_day_are_corrections_of_a_statement(coop):
    coop.record_money("subsidy", 1, "2026-03-31")  # before the period, so it is in the opening balance
    coop.record_money("subsidy", 20, "2026-04-01")  # on the first day
    coop.record_money("subsidy", 300, "2026-07-01")  # after the period, so it is left out
    coop.record_money("subsidy", 4000, "2026-06-30")  # on the last day
    statement = coop.create_statement("2026-04-01", "2026-06-30", on="2026-07-02")

    # These are entered after the statement was made. A subsidy is income and a tax is spending.
    coop.record_money("subsidy", 50_00, "2026-02-01")  # before the period: a correction
    coop.record_money("tax", 6_00, "2026-06-30")  # on the last day: a correction
    coop.record_money("tax", 7, "2026-07-01")  # after the period: no correction

    assert [line.fen for line in queries.list_statement_lines(statement)] == [20, 4000]
    assert [line.fen for line in queries.list_statement_corrections(statement)] == [50_00, 6_00]
    notice = paper.build_account_notice(statement, iso("2026-07-03"), link="")
    # The statement closed with 0.01 + 0.20 + 40 = 40.21 yuan, and 40.21 + 50 - 6 = 84.21.
    assert "更正后结余 84.21 元" in repr(notice)


def test_the_opening_balance_is_written_once_unless_it_was_cancelled(coop):
    line = coop.record_money("opening", 100_00, OPENED)
    with pytest.raises(Refusal, match="建账结余已登记"):
        coop.record_money("opening", 200_00, OPENED)
    books.reverse_money_line(books=coop.books, line=line, why="记错了", **as_system_on(OPENED))
    coop.record_money("opening", 200_00, OPENED)

    statement = coop.create_statement(OPENED, OPENED, on=OPENED)
    assert json.loads(statement.content)["closing"] == 200_00


def test_the_list_of_members_adds_up_the_shares_of_its_day(coop):
    # `shares` are in hundredths: 10 + 7.5 = 17.5. 荷三 joins only on the next day.
    for name, shares, since in (("荷大", 1000, OPENED), ("荷二", 750, "2026-03-01"), ("荷三", 500, "2026-03-02")):
        coop.add_member(name, shares, since)
    statement = statements.create_member_statement(books=coop.books, **as_system_on("2026-03-01"))

    assert "成员 2 人，共 17.5 股" in repr(paper.build_member_list_notice(statement, iso("2026-03-01"), ""))
