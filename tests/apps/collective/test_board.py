"""The sums of the public board, and on which days a lease stands on it.

Money is in fen and areas are in hundredths of a square metre, so 12_000_00 is 12,000 yuan. Unless told otherwise,
`coop.create_lease()` lets a new shop of 50 square metres from 1 January to 31 December 2026 for 12,000 yuan a year,
due quarterly. A lease's "price" is its yearly rent per square metre. `coop.pay(contract, due, fen)` pays towards the
rent that is due on the day `due`. `coop` is in the community `world.gh`; `world.yx` is another one of `world.street`.
"""

from __future__ import annotations

from mulin.apps.collective import board
from mulin.apps.collective.actions import books, contracts
from mulin.core.records import figures
from tests.apps.collective.cooperative import Cooperative, as_system_on, iso


def list_board_tenants(coop, day):
    return [lease["tenant"] for lease in board.list_public_board_leases(coop.books, iso(day))]


def test_the_account_of_a_period_holds_its_first_and_last_day(coop, world):
    for kind, fen, day in (
        ("subsidy", 500_00, "2026-03-31"),
        ("tax", 20_00, "2026-03-31"),
        ("subsidy", 40_00, "2026-04-01"),
        ("opening", 1000_00, "2026-04-02"),
        ("repairs", 7_00, "2026-05-01"),
        ("repairs", 1_50, "2026-06-30"),
        ("subsidy", 9000_00, "2026-07-01"),
    ):
        coop.record_money(kind, fen, day)

    coop.pay(coop.create_lease(), "2026-01-01", 300_00, on="2026-05-05")
    # Neither a reversed line nor another cooperative's money counts in the summary.
    mistaken_line = coop.record_money("wages", 99_00, "2026-05-06")
    books.reverse_money_line(books=coop.books, line=mistaken_line, why="记错了", **as_system_on("2026-08-01"))
    Cooperative(world.yx).record_money("subsidy", 77_00, "2026-05-01")

    assert board.compute_account_summary(coop.books, iso("2026-04-01"), iso("2026-06-30")) == {
        "opening": 1480_00,  # 500 - 20 before the period, and the opening balance of 1,000
        "came": [["rent", 300_00], ["subsidy", 40_00]],
        "went": [["repairs", 8_50]],
        "closing": 1811_50,
    }

    income = figures.find_quotable_figure("collective.income").ask
    assert income(world.gh.path, iso("2026-04-01"), iso("2026-06-30")) == 340  # yuan: 300 + 40
    assert income(world.street.path, iso("2026-03-31"), iso("2026-07-01")) == 9917  # 340 + 500 + 9,000 + 77


def test_each_kind_of_money_counts_as_income_or_spending(coop):
    for kind in ("yield", "subsidy", "other_in"):
        coop.record_money(kind, 100_00, "2026-02-01")
    for kind in ("repairs", "welfare", "wages", "running", "tax", "other_out"):
        coop.record_money(kind, 1_00, "2026-02-01")

    summary = board.compute_account_summary(coop.books, iso("2026-02-01"), iso("2026-02-01"))

    assert summary["closing"] == 294_00  # 3 times 100 in, 6 times 1 out


def test_arrears_are_on_the_board_from_a_month_after_their_due_day(coop):
    contract = coop.create_lease()  # 3,000 yuan a quarter
    coop.pay(contract, "2026-01-01", 1000_00)
    owed_by_day = {"2026-01-31": 0, "2026-02-01": 2000_00, "2026-04-30": 2000_00, "2026-05-01": 5000_00}

    for day, expected_owed in owed_by_day.items():
        assert board.load_lease_summary(contract, iso(day))["owed"] == expected_owed, day


def test_a_lease_is_shown_with_the_rent_and_price_of_the_day(coop):
    contract = coop.create_lease(last="2035-12-31", rise=1000)  # ten years, with a rise of 10 % a year
    first_year = board.load_lease_summary(contract, iso("2026-12-31"))
    second_year = board.load_lease_summary(contract, iso("2027-01-01"))

    assert (first_year["yearly"], first_year["price"]) == (12_000_00, 240_00)  # 12,000 / 50 = 240
    assert (second_year["yearly"], second_year["price"]) == (13_200_00, 264_00)  # 13,200 / 50 = 264
    # A lease is "long" from ten years on, and "too_long" beyond twenty.
    assert (first_year["long"], first_year["too_long"]) == (True, False)

    lease_without_area = coop.create_lease(of=[coop.add_asset(area=0)])
    assert board.load_lease_summary(lease_without_area, iso("2026-06-01"))["price"] is None


def test_an_ended_lease_stays_on_the_board_only_while_rent_is_owed(coop):
    coop.pay(coop.create_lease(months=12, tenant="交清的"), "2026-01-01", 12_000_00)
    coop.pay(coop.create_lease(months=12, tenant="欠一分的"), "2026-01-01", 11_999_99)

    assert list_board_tenants(coop, "2026-12-31") == ["交清的", "欠一分的"]
    assert list_board_tenants(coop, "2027-01-01") == ["欠一分的"]


def test_a_lease_dropped_after_more_than_a_week_stays_for_a_hundred_days(coop):
    # The leases are listed on 10 January; each tenant is named after the day on which the lease is dropped.
    for tenant, day in (("第七天", "2026-01-17"), ("第八天", "2026-01-18")):
        contract = coop.create_lease(tenant=tenant)
        contracts.void_contract(contract=contract, why="录错了", **as_system_on(day))
    draft = coop.draft_lease("2026-03-01", "2027-02-28")
    contracts.void_contract(contract=draft, why="不租了", **as_system_on("2026-01-18"))

    assert list_board_tenants(coop, "2026-01-18") == ["第八天"]
    assert list_board_tenants(coop, "2026-04-28") == ["第八天"]
    assert list_board_tenants(coop, "2026-04-29") == []


def test_prices_are_compared_within_the_community_once_it_has_two_other_leases(coop, world):
    """A summary counts in "others" the leases that it is compared with, and gives their median price as "usual"."""

    def load_price_comparison():
        day = iso("2026-06-01")
        own_summary = board.load_lease_summary(contract, day)
        listed_summary = board.list_public_board_leases(coop.books, day)[0]

        assert own_summary == listed_summary

        return {"others": own_summary["others"], "usual": own_summary["usual"]}

    contract = coop.create_lease(yearly=50_00)
    assert load_price_comparison() == {"others": 0, "usual": 0}

    # The own community has only one other lease, so the lease of the other community is compared too.
    Cooperative(world.yx).create_lease(yearly=45_000_00)  # price: 45,000 / 50 = 900
    coop.create_lease(yearly=5000_00)  # price: 5,000 / 50 = 100
    assert load_price_comparison() == {"others": 2, "usual": 500_00}  # the median of 900 and 100

    # Now the own community has two, so the lease of the other community is left out.
    coop.create_lease(yearly=10_000_00)  # price: 10,000 / 50 = 200
    assert load_price_comparison() == {"others": 2, "usual": 150_00}  # the median of 100 and 200


def test_prices_are_compared_with_running_leases_of_the_same_kind(coop):
    def lease_land(first="2026-01-01", last="2026-12-31", **terms):
        return coop.create_lease(first, last, of=[coop.add_asset("land")], **terms)

    contract = lease_land()
    lease_land("2026-03-01", "2026-05-31")
    # None of the next four is ever compared.
    lease_land(ground="households")  # land allotted to a household, for which no rent is tracked
    lease_land(ground="resolution")  # a draft, which awaits its resolution
    coop.create_lease()  # a shop
    coop.create_lease(of=[coop.add_asset("land", area=0)])  # without an area it has no price

    compared_count_by_day = {"2026-02-28": 0, "2026-03-01": 1, "2026-05-31": 1, "2026-06-01": 0}
    for day, expected_count in compared_count_by_day.items():
        assert board.load_lease_summary(contract, iso(day))["others"] == expected_count, day


def test_an_asset_is_let_from_the_first_to_the_last_day_of_a_signed_lease(coop):
    shop = [coop.add_asset()]
    coop.create_lease("2026-03-01", "2026-05-31", of=shop)
    coop.draft_lease("2026-06-01", "2026-12-31", of=shop)
    is_let_by_day = {"2026-02-28": False, "2026-03-01": True, "2026-05-31": True, "2026-06-01": False}

    for day, is_let in is_let_by_day.items():
        content = board.build_public_accounts_content(coop.books, first=iso(day), last=iso(day), today=iso(day))
        assert content["assets"][0]["let"] == is_let, day
