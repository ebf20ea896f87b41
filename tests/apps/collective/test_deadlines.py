"""When each task of the keeper appears and is due, and when an ending lease goes to which meeting.

Money is in fen. The books of `coop` were opened on `OPENED`, 10 January 2026. By default, `coop.create_lease()` is a
signed lease from 1 January to 31 December 2026, with 3,000 yuan due on the first day of each quarter.
"""

from __future__ import annotations

import pytest

from mulin.apps.collective.actions import assets, books, contracts, payouts, resolutions
from mulin.core.meetings import actions as meetings
from mulin.core.meetings import queries as meeting_queries
from mulin.core.meetings.models import AgendaItem
from mulin.core.records import tasks as records_tasks
from tests.apps.collective.cooperative import OPENED, as_system_on, iso, moment


@pytest.fixture
def due_days(world):
    """The due days of the tasks of one kind, as they stand on a day."""

    def list_due_days(kind, day):
        tasks = records_tasks.list_open_tasks(world.clerk, now=moment(day), only=f"collective.{kind}")
        return sorted(str(task.due) for task in tasks)

    return list_due_days


def test_rent_is_a_task_from_its_due_day(coop, due_days):
    coop.pay(coop.create_lease(), due="2026-01-01", fen=3000_00)

    assert due_days("rent", "2026-03-31") == []
    assert due_days("rent", "2026-04-01") == ["2026-04-01"]


def test_rent_owed_from_before_the_lease_was_typed_does_not_arrive_overdue(coop, due_days):
    coop.create_lease()
    assert due_days("rent", "2026-01-20") == ["2026-01-10"]


def test_a_quarters_account_is_a_task_once_it_is_over_and_due_fifteen_days_later(coop, due_days):
    assert due_days("account", "2026-03-31") == []
    assert due_days("account", "2026-04-01") == ["2026-04-15"]


def test_a_missing_asset_is_explained_within_a_week(coop, due_days):
    """All missing assets of the books share one task, which is due a week after the first of them went missing."""
    for day in ("2026-03-02", "2026-03-05"):
        assets.save_assets(books=coop.books, rows=[], missing=[coop.add_asset()], **as_system_on(day))
    assert due_days("missing", "2026-03-05") == ["2026-03-09"]


def test_fifty_thousand_yuan_are_posted_within_five_days(coop, due_days):
    coop.record_money("opening", 900_000_00, OPENED)
    coop.record_money("repairs", 49_999_99, "2026-02-01")
    mistaken_line = coop.record_money("tax", 60_000_00, "2026-02-02")
    books.reverse_money_line(books=coop.books, line=mistaken_line, why="记错了", **as_system_on("2026-02-02"))
    coop.record_money("repairs", 50_000_00, "2026-02-10")

    assert due_days("large", "2026-02-10") == ["2026-02-15"]


def test_a_large_sum_is_measured_by_the_rule_of_its_day(coop, due_days):
    books.create_local_finance_thresholds(
        starts_on=iso("2026-03-01"), large_fen=100_00, large_days=10, source="县里", **as_system_on(OPENED)
    )
    for day in ("2026-02-28", "2026-03-01"):
        coop.record_money("subsidy", 100_00, day)

    assert due_days("large", "2026-03-02") == ["2026-03-11"]


def test_a_large_sum_is_posted_only_by_a_statement_that_holds_it(coop, due_days):
    def create_statement(first, last):
        return coop.create_statement(first, last, on="2026-02-20")

    # One statement is posted before the sum is written, and two leave its day out.
    coop.post_statement(create_statement("2026-02-01", "2026-02-20"), "2026-02-20")
    coop.record_money("repairs", 50_000_00, "2026-02-10")
    for first, last in (("2026-02-01", "2026-02-09"), ("2026-02-11", "2026-02-20")):
        coop.post_statement(create_statement(first, last), "2026-02-20")
    statement = create_statement("2026-02-10", "2026-02-10")

    assert due_days("large", "2026-02-20") == ["2026-02-15"]

    coop.post_statement(statement, "2026-02-20")
    assert due_days("large", "2026-02-20") == []


def test_a_lease_is_ending_from_ninety_days_before_until_its_last_day(coop, due_days):
    coop.create_lease()
    # Farmland that is contracted to member households is listed only for the record, so it gets no task.
    coop.create_lease(of=[coop.add_asset("land")], ground="households")

    assert due_days("ending", "2026-10-01") == []
    assert due_days("ending", "2026-10-02") == ["2026-12-31"]
    assert due_days("ending", "2026-12-31") == ["2026-12-31"]
    assert due_days("ending", "2027-01-01") == []


def test_a_lease_is_not_ending_while_a_draft_follows_it(coop, due_days):
    shop = [coop.add_asset()]
    coop.create_lease(of=shop)
    draft = coop.draft_lease("2027-01-01", "2027-12-31", of=shop)

    assert due_days("ending", "2026-11-01") == []

    contracts.void_contract(contract=draft, why="不租了", **as_system_on("2026-11-01"))
    assert due_days("ending", "2026-11-01") == ["2026-12-31"]


def test_the_tick_puts_a_lease_on_the_agenda_from_ninety_days_before_until_its_last_day(coop):
    ended, last_day, in_ninety, in_ninety_one = (
        coop.create_lease(last=day) for day in ("2026-10-01", "2026-10-02", "2026-12-31", "2027-01-01")
    )
    resolutions.put_expiring_contracts_on_agenda(now=moment("2026-10-02"))
    agenda_numbers = set(AgendaItem.objects.values_list("about", flat=True))

    assert ended.thread.number not in agenda_numbers
    assert last_day.thread.number in agenda_numbers
    assert in_ninety.thread.number in agenda_numbers
    assert in_ninety_one.thread.number not in agenda_numbers


def test_a_draft_joins_a_meeting_only_if_its_material_lies_open_for_ten_days(coop):
    def propose(day):
        draft = coop.draft_lease("2026-06-01", "2027-05-31")
        return resolutions.propose_draft_to_meeting(row=draft, procedure="member_delegates", **as_system_on(day))

    meeting = propose("2026-03-01")
    meetings.call_meeting(
        number=meeting.thread.number, starts_at=moment("2026-03-21"), room="礼堂", **as_system_on("2026-03-01")
    )
    meeting_of_timely_draft = propose("2026-03-11")
    meeting_of_late_draft = propose("2026-03-12")

    assert meeting_of_timely_draft == meeting
    assert meeting_of_late_draft != meeting


def test_the_material_of_a_plan_holds_last_years_account_and_this_years(coop):
    coop.add_member("荷大")
    for fen, day in ((1_00, "2025-12-31"), (20_00, "2026-01-01"), (300_00, "2026-12-31"), (4000_00, "2027-01-01")):
        coop.record_money("subsidy", fen, day)

    payout = payouts.create_payout_plan(
        books=coop.books, title="分配", fen=100_00, pay_on=iso("2027-03-01"), **as_system_on("2027-02-01")
    )
    meeting = resolutions.propose_draft_to_meeting(
        row=payout, procedure="member_delegates", **as_system_on("2027-02-01")
    )
    _plan, last_year, this_year = meeting_queries.load_meeting_state(meeting).items[1].material.split("\n\n")

    assert last_year.split("\n") == [
        "2026年1月1日至2026年12月31日",
        "期初结余：1.00 元",
        "收入：补助和补偿：320.00 元",
        "期末结余：321.00 元",
    ]
    assert this_year.split("\n") == [
        "2027年1月1日至2027年2月1日",
        "期初结余：321.00 元",
        "收入：补助和补偿：4,000.00 元",
        "期末结余：4,321.00 元",
    ]
