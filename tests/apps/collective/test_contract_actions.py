"""The days and sums that writing, signing, paying and ending a contract accept, and the nearest that they refuse.

Money is in fen, so 3000_00 is 3,000 yuan. The books of `coop` were opened on `OPENED`, 10 January 2026.

`coop.create_lease()` enters, on that day, a lease that is already signed. Unless told otherwise, it lets a new shop to
荷香商店 from 1 January to 31 December 2026 for 12,000 yuan a year. `months` is the length of a rent period: 3 by
default, and 0 if the whole term is paid at once. A period's rent is due on its first day.
`coop.pay(contract, due, fen)` pays towards the rent that is due on the day `due`.
"""

from __future__ import annotations

from dataclasses import replace

import pytest

from mulin.apps.collective import board, queries
from mulin.apps.collective.actions import assets, books, contracts, rent_payments
from mulin.apps.collective.models import Contract, LocalRule
from mulin.core.records.money import MoneyLineInput
from mulin.core.refusals import Refusal
from tests.apps.collective.cooperative import OPENED, PAPER, as_system_on, iso


def build_unsaved_contract(first, last, yearly=12_000_00, months=3):
    return Contract(starts_on=iso(first), ends_on=iso(last), yearly=yearly, months=months)


def get_rent_owed(contract, day):
    return queries.compute_rent_owed(contract, queries.get_rent_paid(contract), iso(day))


@pytest.mark.parametrize(
    ("months", "paid_through", "expected"),
    [
        (3, None, "2026-08-20"),
        (3, "2026-03-31", "2026-03-31"),
        (3, "2026-04-01", "2026-04-01"),
        (3, "2026-06-30", "2026-06-30"),
        (12, "2026-12-31", "2026-12-31"),
        pytest.param(0, "2027-12-31", "2027-12-31", id="whole-term-paid-at-once"),
    ],
)
def test_an_old_contract_is_followed_from_what_is_paid_or_from_today(months, paid_through, expected):
    """Tracking starts on `paid_through`, or without one today, 20 August. Rent due on or after that day is tracked.

    `paid_through` may be the last or the first day of a period. With quarterly rent, 31 March and 1 April both make
    the rent due on 1 April the first that is tracked.
    """
    contract = build_unsaved_contract("2025-01-01", "2027-12-31", months=months)
    paid_through_day = iso(paid_through) if paid_through else None
    start = contracts.compute_rent_tracking_start(contract, paid_through_day, iso("2026-08-20"))
    assert start == iso(expected)


@pytest.mark.parametrize(
    ("months", "paid_through", "offered"),
    [
        (3, "2026-04-02", "2026年3月31日或2026年6月30日"),
        (3, "2026-06-29", "2026年3月31日或2026年6月30日"),
        (12, "2026-12-30", "2025年12月31日或2026年12月31日"),
        pytest.param(0, "2027-12-30", "2024年12月31日或2027年12月31日", id="whole-term-is-one-period"),
    ],
)
def test_paid_through_the_middle_of_a_period_is_refused_with_both_its_ends(months, paid_through, offered):
    contract = build_unsaved_contract("2025-01-01", "2027-12-31", months=months)

    with pytest.raises(Refusal, match=offered):
        contracts.compute_rent_tracking_start(contract, iso(paid_through), iso("2026-08-20"))


@pytest.mark.parametrize(
    ("last", "yearly", "small_fen", "small"),
    [
        pytest.param("2027-12-31", 2500_00, 5000_00, True, id="two-years-and-whole-rent-at-the-limit"),
        pytest.param("2027-12-31", 2500_00, 4999_99, False, id="whole-rent-one-fen-over-the-limit"),
        pytest.param("2028-01-01", 1_00, 5000_00, False, id="one-day-longer-than-two-years"),
        pytest.param("2026-12-31", 0, 0, False, id="limit-of-zero-means-no-contract-is-small"),
    ],
)
def test_a_contract_is_small_by_its_whole_rent_and_its_term(last, yearly, small_fen, small):
    rule = LocalRule(small_fen=small_fen, small_years=2)
    assert contracts.is_small_contract(build_unsaved_contract("2026-01-01", last, yearly), rule) is small


def test_term_must_be_positive_plausible_and_at_most_twenty_years_for_a_draft(coop):
    for accepted, refused, message in (
        (("2026-01-01", "2026-01-02"), ("2026-01-01", "2026-01-01"), "须晚于起始日期"),
        (("1950-01-01", "1950-12-31"), ("1949-12-31", "1950-12-31"), "须晚于起始日期"),
        (("2026-01-01", "2126-12-31"), ("2026-01-01", "2127-01-01"), "核对起止日期的年份"),
    ):
        with pytest.raises(Refusal, match=message):
            coop.create_lease(*refused)
        contract = coop.create_lease(*accepted)
        assert contract.state == "signed"

    with pytest.raises(Refusal, match="最迟为2046年4月30日"):
        coop.draft_lease("2026-05-01", "2046-05-01")
    draft = coop.draft_lease("2026-05-01", "2046-04-30")
    assert draft.state == "draft"


def test_a_rise_that_leads_to_an_absurd_rent_is_refused(coop):
    # A rise of 10,000 basis points doubles the rent, to 10**15 fen in the second year.
    with pytest.raises(Refusal, match="租金过高"):
        coop.create_lease("2026-01-01", "2027-12-31", yearly=5 * 10**14, rise=10_000)

    contract = coop.create_lease("2026-01-01", "2027-12-31", yearly=5 * 10**14 - 1, rise=10_000)
    assert contract.state == "signed"


def test_an_old_contract_was_signed_by_the_day_the_books_were_opened(coop):
    for first, signed_on in (("2026-01-01", iso("2026-01-11")), ("2026-01-11", None)):
        with pytest.raises(Refusal, match="建账日期为2026年1月10日"):
            coop.create_lease(first, signed_on=signed_on)
    for first, signed_on in (("2026-03-01", iso("2026-01-10")), ("2026-01-10", None)):
        contract = coop.create_lease(first, signed_on=signed_on)
        assert contract.state == "signed"


def test_two_leases_of_an_asset_share_only_the_day_of_handover(coop):
    shop = [coop.add_asset()]
    coop.create_lease("2025-01-01", "2025-12-31", of=shop)
    for first, last in (("2024-01-01", "2025-01-02"), ("2025-12-30", "2026-12-31"), ("2025-03-01", "2025-04-01")):
        with pytest.raises(Refusal, match="两份合同租期重叠"):
            coop.create_lease(first, last, of=shop)
    coop.create_lease("2024-01-01", "2025-01-01", of=shop)
    coop.create_lease("2025-12-31", "2026-12-31", of=shop)

    assert shop[0].contracts.count() == 3


def test_a_lease_has_the_area_of_all_its_assets_only_if_each_has_one(coop):
    for asset_specs, expected in (
        ([("shop", 50_00), ("shop", 30_50)], ("shop", 80_50)),
        ([("shop", 50_00), ("land", 30_50)], ("", 80_50)),
        ([("shop", 50_00), ("shop", 0)], ("shop", 0)),
    ):
        leased_assets = [coop.add_asset(kind, area) for kind, area in asset_specs]
        contract = coop.create_lease(of=leased_assets)
        assert (contract.kind, contract.area) == expected


def sign_draft(contract, signed_on, starts_on, **minutes):
    contracts.sign_contract(
        contract=contract,
        signed_on=iso(signed_on),
        starts_on=iso(starts_on),
        paper=PAPER,
        **minutes,
        **as_system_on("2026-03-20"),
    )


def test_a_contract_is_signed_and_begins_no_earlier_than_it_was_allowed(coop):
    contract = coop.draft_lease("2026-03-05", "2027-03-04")
    Contract.objects.update(in_force_on=iso("2026-03-10"))
    for signed_on, starts_on, message in (
        ("2026-03-09", "2026-03-10", "不能早于批准日期（2026年3月10日）"),
        ("2026-03-10", "2026-03-09", "不能早于批准日期（2026年3月10日）"),
        ("2026-03-10", "2026-03-04", "不能早于草案中的日期"),
        ("2026-03-21", "2026-03-10", "不能晚于今天"),
    ):
        with pytest.raises(Refusal, match=message):
            sign_draft(contract, signed_on, starts_on)

    assert Contract.objects.get().next_due is None

    sign_draft(contract, "2026-03-10", "2026-03-10")
    stored = Contract.objects.get()
    assert stored.signed_on == stored.starts_on == stored.next_due == iso("2026-03-10")
    assert stored.ends_on == iso("2027-03-04")


def test_the_boards_minutes_allow_a_small_contract_from_their_day(coop):
    books.create_local_finance_thresholds(
        starts_on=iso("2026-03-20"), small_fen=12_000_00, source="县里的办法", **as_system_on(OPENED)
    )
    contract = coop.draft_lease("2026-03-20", "2027-03-19")
    for signed_on, minutes_on, message in (
        ("2026-03-20", "2026-03-21", "请填写会议日期"),
        ("2026-03-19", "2026-03-20", "倒签"),
    ):
        with pytest.raises(Refusal, match=message):
            sign_draft(contract, signed_on, "2026-03-20", minutes="第 7 页", minutes_on=iso(minutes_on))

    sign_draft(contract, "2026-03-20", "2026-03-20", minutes="第 7 页", minutes_on=iso("2026-03-20"))

    assert (contract.state, contract.ground, contract.decided_on) == ("signed", "minutes", iso("2026-03-20"))


def test_rent_is_owed_from_its_due_day_until_the_last_fen_has_come(coop):
    contract = coop.create_lease()  # 3,000 yuan a quarter

    owed_by_day = [get_rent_owed(contract, day) for day in ("2025-12-31", "2026-01-01", "2026-03-31", "2026-04-01")]
    assert owed_by_day == [0, 3000_00, 3000_00, 6000_00]

    coop.pay(contract, "2026-01-01", 1000_00)
    coop.pay(contract, "2026-01-01", 1999_99)
    assert contract.next_due == iso("2026-01-01")
    assert get_rent_owed(contract, "2026-04-01") == 3000_01

    coop.pay(contract, "2026-01-01", 1)
    assert contract.next_due == iso("2026-04-01")
    assert get_rent_owed(contract, "2026-03-31") == 0
    assert get_rent_owed(contract, "2026-04-01") == 3000_00

    with pytest.raises(Refusal, match="本期租金已交清"):
        coop.pay(contract, "2026-01-01", 1)

    with pytest.raises(Refusal, match="没有应收租金"):
        coop.pay(contract, "2026-04-02", 1)


def test_rent_paid_for_a_later_period_leaves_the_earlier_one_owed(coop):
    contract = coop.create_lease()
    coop.pay(contract, "2026-04-01", 3000_00)

    assert contract.next_due == iso("2026-01-01")
    assert get_rent_owed(contract, "2026-01-15") == 3000_00
    assert get_rent_owed(contract, "2026-07-01") == 6000_00


def test_payments_written_together_count_against_each_other(coop):
    contract = coop.create_lease()
    other_contract = coop.create_lease()
    due = iso("2026-01-01")

    def pay(*sums):
        # A payment is (contract, due day, fen, day paid, payer, receipt).
        payments = [(lease, due, fen, due, "", None) for lease, fen in sums]
        rent_payments.record_rent_payments(books=coop.books, payments=payments, **as_system_on(OPENED))

    with pytest.raises(Refusal, match="本期租金已交清"):
        pay((contract, 1000_00), (contract, 2000_00), (contract, 1))

    pay((contract, 1000_00), (other_contract, 500_00), (contract, 2000_00))
    assert queries.get_rent_paid_by_thread(coop.books) == {
        contract.thread_id: {due: 3000_00},
        other_contract.thread_id: {due: 500_00},
    }
    assert [str(lease.next_due) for lease in Contract.objects.order_by("pk")] == ["2026-04-01", "2026-01-01"]


def test_cancelled_rent_is_owed_again(coop):
    contract = coop.create_lease(months=12)
    coop.pay(contract, "2026-01-01", 12_000_00)

    assert contract.next_due is None
    assert get_rent_owed(contract, "2027-06-01") == 0

    payment_uuid = str(contract.thread.money.get().uuid)
    rent_payments.reverse_rent_payment(contract=contract, line=payment_uuid, why="记错了", **as_system_on("2026-02-01"))

    contract.refresh_from_db()
    assert contract.next_due == iso("2026-01-01")
    assert get_rent_owed(contract, "2027-06-01") == 12_000_00


def test_only_rent_that_is_followed_here_is_owed(coop):
    """Only instalments due on or after `counts_from` are tracked. No rent is tracked for a draft, or for farmland that
    is contracted to member households (`ground="households"`), which is listed only for the record.
    """
    followed_from_due_day = coop.create_lease(counts_from=iso("2026-04-01"))
    followed_from_day_after = coop.create_lease(counts_from=iso("2026-04-02"))
    farmed_lease = coop.create_lease(of=[coop.add_asset("land")], ground="households")
    draft = coop.draft_lease("2026-01-01", "2026-12-31")

    assert get_rent_owed(followed_from_due_day, "2026-12-31") == 9000_00  # three quarters
    assert get_rent_owed(followed_from_day_after, "2026-12-31") == 6000_00  # two quarters
    assert get_rent_owed(farmed_lease, "2026-12-31") == 0
    assert get_rent_owed(draft, "2026-12-31") == 0


def end_contract_early(contract, last, today):
    contracts.terminate_contract(contract=contract, on=iso(last), why="退租", **as_system_on(today))


def test_an_early_end_lies_within_the_term_and_at_most_a_month_back(coop):
    for accepted, refused, message in (
        ("2026-12-30", "2026-12-31", "须在租期内"),
        ("2026-05-15", "2026-05-14", "不能早于一个月前"),
    ):
        contract = coop.create_lease()
        with pytest.raises(Refusal, match=message):
            end_contract_early(contract, last=refused, today="2026-06-15")
        end_contract_early(contract, last=accepted, today="2026-06-15")
        assert contract.ends_on == iso(accepted)

    # A lease may end on its first day, and then costs one day's rent.
    contract = coop.create_lease(yearly=365_00, months=12)
    end_contract_early(contract, last="2026-01-01", today="2026-01-15")

    assert get_rent_owed(contract, "2027-01-01") == 1_00


def test_an_early_end_charges_the_last_period_by_its_days(coop):
    contract = coop.create_lease()
    coop.pay(contract, "2026-01-01", 3000_00)
    end_contract_early(contract, last="2026-04-13", today="2026-04-13")

    assert get_rent_owed(contract, "2027-01-01") == 428_57  # 13 of the quarter's 91 days

    end_contract_early(contract, last="2026-03-31", today="2026-04-13")
    assert Contract.objects.get().next_due is None


def test_what_an_early_end_leaves_overpaid_hides_no_arrears_on_the_board(coop):
    contract = coop.create_lease()  # 3,000 yuan a quarter
    # Only the second quarter is paid, and in full. The early end then cuts it to 13 days, so it is overpaid.
    coop.pay(contract, "2026-04-01", 3000_00)
    end_contract_early(contract, last="2026-04-13", today="2026-04-13")
    (summary,) = board.list_public_board_leases(coop.books, iso("2026-08-01"))

    assert summary["owed"] == 3000_00  # the whole first quarter: the overpayment is not set off against it
    assert summary["paid"] == 3000_00  # the payment for the second quarter


def test_keeper_voids_their_own_lease_only_within_a_week_of_listing_it(coop, world):
    contract = coop.create_lease()  # listed on 10 January, so the 17th is the seventh day after
    as_tenant = {"by": replace(world.clerk, name=contract.tenant)}
    with pytest.raises(Refusal, match="须由其他工作人员登记"):
        contracts.void_contract(contract=contract, why="录错了", **as_system_on("2026-01-18") | as_tenant)
    contracts.void_contract(contract=contract, why="录错了", **as_system_on("2026-01-17") | as_tenant)

    assert (contract.state, contract.next_due) == ("dropped", None)


def test_a_lease_with_one_fen_of_rent_on_it_cannot_be_dropped(coop):
    contract = coop.create_lease()
    coop.pay(contract, "2026-01-01", 1)
    with pytest.raises(Refusal, match="不能作废"):
        contracts.void_contract(contract=contract, why="录错了", **as_system_on("2026-01-15"))


def test_an_asset_is_disposed_of_only_after_the_last_day_of_its_lease(coop):
    shop = coop.add_asset()
    coop.create_lease(of=[shop], last="2026-06-30")
    disposal = {"books": coop.books, "assets": [shop], "state": "gone", "note": "拆了"}
    with pytest.raises(Refusal, match="尚未到期"):
        assets.set_asset_state(**disposal, **as_system_on("2026-06-30"))

    assets.set_asset_state(**disposal, **as_system_on("2026-07-01"))
    with pytest.raises(Refusal, match="已处置的资产"):
        coop.draft_lease("2026-08-01", "2027-07-31", of=[shop])


def test_a_form_sent_twice_writes_its_money_once(coop):
    contract = coop.create_lease()
    day = iso(OPENED)
    for _press in range(2):
        rent_payments.record_rent_payment(
            contract=contract, due=iso("2026-01-01"), fen=1000_00, on=day, key="a", **as_system_on(OPENED)
        )
        books.record_income_and_spending(
            books=coop.books, sums=[MoneyLineInput("tax", 30_00, day, incoming=False)], key="b", **as_system_on(OPENED)
        )

    assert board.compute_account_summary(coop.books, day, day)["closing"] == 970_00  # 1,000 of rent less 30 of tax
