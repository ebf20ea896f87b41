"""The sums and days that the pages and forms work out themselves.

Sums are in fen (0.01 yuan). `coop.create_lease` makes a lease from 1 January to 31 December 2026 at 12,000 yuan a year,
due quarterly in advance, unless its arguments say otherwise. The books of `coop` were opened on 10 January 2026. A
statement of their account must be posted after each quarter, and none has been posted yet.
"""

from __future__ import annotations

import pytest
from django.test import Client

from mulin.apps.collective import contract_forms, forms, queries
from mulin.apps.collective.actions import contracts
from tests.apps.collective.cooperative import as_system_on, iso, moment
from tests.browsers import signed_in


@pytest.fixture
def read_context(world, time_machine):
    """The context of a page on a day, for the keeper or for everybody."""

    def context(address, day, *, keeper=True):
        time_machine.move_to(moment(day))
        client = signed_in("office-1", "office", world.street) if keeper else Client()
        response = client.get(address)

        assert response.status_code == 200

        return response.context

    return context


def test_keeper_sees_arrears_on_the_due_day_and_the_public_a_month_later(coop, read_context):
    contract = coop.create_lease(last="2027-12-31")
    for due, fen in (("2026-01-01", 3000_00), ("2026-04-01", 1000_00), ("2026-04-01", 1999_99)):
        coop.pay(contract, due, fen)

    url = f"/contracts/{contract.thread.number}/"

    assert read_context(url, "2026-04-01")["dues"] == [
        ["2026年1月1日", "3,000.00 元", "3,000.00 元", "已交清"],
        ["2026年4月1日", "3,000.00 元", "2,999.99 元", "欠租 0.01 元"],
        ["2026年7月1日", "3,000.00 元", "0.00 元", "待收"],
        ["2026年10月1日", "3,000.00 元", "0.00 元", "待收"],
    ]

    def read_second_status(day, *, keeper=True):
        _due_day, _due, _paid, status = read_context(url, day, keeper=keeper)["dues"][1]
        return status

    assert read_second_status("2026-03-31") == "待收"
    assert read_second_status("2026-04-30", keeper=False) == "待收"
    assert read_second_status("2026-05-01", keeper=False) == "欠租 0.01 元"


def test_old_arrears_stay_in_the_table_beside_the_last_six_periods(coop, read_context):
    contract = coop.create_lease(months=1, last="2026-08-31")
    for month in range(2, 9):
        coop.pay(contract, f"2026-0{month}-01", 1000_00)
    contracts.terminate_contract(contract=contract, on=iso("2026-08-10"), why="退租", **as_system_on("2026-08-10"))
    context = read_context(f"/contracts/{contract.thread.number}/", "2026-08-10")

    due_days = [due_day for due_day, *_rest in context["dues"]]
    assert due_days == [f"2026年{month}月1日" for month in (1, 3, 4, 5, 6, 7, 8)]

    _due_day, _due, _paid, january_status = context["dues"][0]
    assert january_status == "欠租 1,000.00 元"
    assert context["ahead"] == 677_42  # 21 of 31 days were paid in vain


def test_the_desk_lists_what_is_owed_today(coop, read_context):
    # Rent that fell due before `counts_from` is not tracked, so nothing is owed for January to March.
    contract = coop.create_lease(counts_from=iso("2026-04-01"))
    coop.pay(contract, "2026-04-01", 500_00)
    desk_url = f"/desk/collective/{coop.books.thread.number}/"

    # `late` lists the leases in arrears. `account_owed` says that a quarter has ended and its statement is not posted.
    day_before = read_context(desk_url, "2026-03-31")
    assert day_before["late"] == []
    assert day_before["account_owed"] is False

    due_day = read_context(desk_url, "2026-04-01")
    assert due_day["late"] == [(contract, 2500_00)]  # of 3,000 yuan a quarter
    assert due_day["account_owed"] is True


def test_the_members_page_adds_up_todays_stakes(coop, read_context):
    # `shares` are in hundredths: 10 + 7.5 = 17.5. 荷三 joins only on the next day.
    for name, shares, since in (("荷大", 1000, "2026-02-01"), ("荷二", 750, "2026-04-01"), ("荷三", 500, "2026-04-02")):
        coop.add_member(name, shares, since)
    context = read_context(f"/desk/collective/{coop.books.thread.number}/members/", "2026-04-01")

    assert context["listing"].subtitle == "成员 2 人，共 17.5 股。"


def test_the_board_shows_one_calendar_year(coop, read_context):
    for fen, day in ((1_00, "2025-12-31"), (20_00, "2026-01-01"), (300_00, "2026-12-31"), (4000_00, "2027-01-01")):
        coop.record_money("subsidy", fen, day)

    for query, opening, closing in (("", 321_00, 4321_00), ("?year=2026", 1_00, 321_00)):
        account = read_context(f"/collective/{coop.books.thread.number}/{query}", "2027-01-01", keeper=False)["board"]
        assert account["opening"] == opening
        assert account["closing"] == closing


def test_the_page_of_a_statement_adds_its_corrections_to_what_was_left(coop, read_context):
    coop.record_money("subsidy", 100_00, "2026-02-01")
    statement = coop.create_statement("2026-01-01", "2026-03-31", on="2026-04-01")
    coop.record_money("tax", 30_00, "2026-03-31")

    assert read_context(f"/statements/{statement.thread.number}/", "2026-04-02", keeper=False)["corrected"] == 70_00


def test_a_following_draft_begins_the_next_day_at_the_risen_rent(coop, read_context):
    # `rise` is in hundredths of a percent. The lease begins in 2026, so its only rise is on 1 January 2028.
    contract = coop.create_lease(last="2028-12-31", rise=250, rise_years=2)
    context = read_context(
        f"/desk/collective/{coop.books.thread.number}/?do=draft&like={contract.thread.number}", "2026-06-01"
    )
    initial = context["form"].initial

    assert initial["starts_on"] == iso("2029-01-01")
    assert initial["yearly"] == 12_300_00  # 12,000 yuan and 2.5%
    assert initial["rise"] == "每2年2.5%"


def test_rent_without_a_sum_is_what_is_left_of_its_period(coop):
    contract = coop.create_lease()
    coop.pay(contract, "2026-01-01", 1000_01)
    form = contract_forms.RentForm(
        {"key": "k", "due": "2026-01-01", "on": "2026-02-01"}, contract=contract, paid=queries.get_rent_paid(contract)
    )

    assert form.is_valid()
    assert form.cleaned_data["fen"] == 1999_99  # of 3,000 yuan a quarter


def test_the_periods_on_offer_end_today_and_the_owed_one_is_chosen(coop, time_machine):
    time_machine.move_to(moment("2026-08-20"))
    form = forms.PeriodForm(books=coop.books)

    periods = [(str(first), str(last)) for first, last in form.periods.values()]
    assert periods[:3] == [
        ("2026-07-01", "2026-08-20"),
        ("2026-04-01", "2026-06-30"),
        ("2026-01-01", "2026-03-31"),
    ]
    assert form.initial == {"period": "2026-01-01"}  # the oldest quarter whose statement is not posted
