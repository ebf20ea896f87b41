"""Leases off the planned path: wrong days, remissions, changed terms, refunds, old arrears.

Amounts in the code are in fen, so 3000_00 is 3,000 yuan; in forms the field `fen` takes yuan. Unless a test says
otherwise, a lease costs 12,000 yuan a year and is paid every 3 `months`. One of `coop` runs through 2026, and one of
`village` for three years. `ago=` counts days back from today. `village.pass_resolution` has a meeting pass a draft
140 days ago.
"""

from __future__ import annotations

from uuid import uuid4

import pytest
from django.test import Client

from mulin.apps.collective import queries
from mulin.apps.collective.actions import amendments, contracts, settlements
from mulin.apps.collective.actions.transaction import books_transaction
from mulin.apps.collective.models import Contract, Payout, Stake
from mulin.apps.deliberation import actions as floor
from mulin.core.refusals import Refusal
from tests.apps.collective.cooperative import as_system_on, iso, moment
from tests.apps.collective.village import as_system, build_named_file, day
from tests.browsers import signed_in

pytestmark = pytest.mark.usefixtures("_verified")


@pytest.fixture
def send_form(world, time_machine):
    """Send a form of a contract on 15 June 2026. Return the answer's status."""
    time_machine.move_to(moment("2026-06-15"))
    client = signed_in("office-1", "office", world.street)

    def post(row, do, **typed):
        address = f"/contracts/{row.thread.number}/?do={do}"
        assert client.get(address).status_code == 200

        response = client.post(address, {"key": uuid4().hex, **typed})
        row.refresh_from_db()
        return response.status_code

    return post


def read_contract_page(contract):
    return Client().get(f"/contracts/{contract.thread.number}/").text


def list_dues_in_yuan(contract):
    contract.refresh_from_db()
    return [instalment.fen // 100 for instalment in queries.list_contract_instalments(contract)]


def test_wrong_last_day_is_corrected_publicly_and_can_be_reverted(coop, send_form):
    contract = coop.create_lease(last="2028-12-31", months=12)

    status = send_form(contract, "end", on="2026-12-31", why="要拆迁")
    assert status == 302

    status = send_form(contract, "end", on="2029-01-01", why="晚于原定")
    assert status == 422

    # The correction keeps the first reason, and the page shows both changes.
    status = send_form(contract, "end", on="2027-12-31", why="年份写错了")
    assert status == 302
    assert list_dues_in_yuan(contract) == [12_000, 12_000]
    assert contract.why == "要拆迁"
    assert "原租期至2028年12月31日 · 租期至2026年12月31日 · 要拆迁" in read_contract_page(contract)
    assert "原租期至2026年12月31日 · 租期至2027年12月31日 · 年份写错了" in read_contract_page(contract)

    status = send_form(contract, "end", on="2028-12-31", why="不拆了")
    assert status == 302
    assert list_dues_in_yuan(contract) == [12_000] * 3
    assert contract.why == ""


def test_an_end_of_an_earlier_release_is_corrected_but_not_into_the_next_lease(coop):
    contract = coop.create_lease(last="2028-12-31")
    # An earlier version of Mulin ended a lease like this: the agreed last day is kept only in the register's entry.
    with books_transaction(contract.books, contract, **as_system_on("2026-06-01")) as locked:
        contract.ends_on = iso("2026-06-30")
        contract.why = "退租"
        locked.save_with_entry(contract, "contract_ended", was="2028-12-31")

    coop.create_lease("2027-07-01", "2029-06-30", of=list(contract.assets.all()), tenant="新租户")
    with pytest.raises(Refusal, match="2027年7月1日起已租给新租户"):
        contracts.terminate_contract(
            contract=contract, on=iso("2027-07-02"), why="写错了", **as_system_on("2026-09-01")
        )

    contracts.terminate_contract(contract=contract, on=iso("2027-06-30"), why="写错了", **as_system_on("2026-09-01"))

    assert (contract.ends_on, contract.agreed_until) == (iso("2027-06-30"), iso("2028-12-31"))


def test_a_lease_called_off_before_it_began_is_refunded_and_frees_its_asset(coop, send_form):
    contract = coop.create_lease("2026-07-01", "2027-06-30")
    coop.pay(contract, due="2026-07-01", fen=3000_00)

    status = send_form(contract, "call_off", on="2026-06-15", why="没有办下执照")
    assert status == 302
    assert "多交 ¥3,000" in read_contract_page(contract)
    assert "已在起租前解除 · 没有办下执照" in Client().get(f"/collective/{coop.books.thread.number}/").text

    status = send_form(contract, "refund", fen="3000.01", on="2026-06-15", why="退还")
    assert status == 422

    status = send_form(contract, "refund", fen="3000", on="2026-06-15", why="退还")
    assert status == 302
    assert "多交 ¥" not in read_contract_page(contract)

    # The refunded payment cannot also be reversed.
    rent_line = contract.thread.money.get(kind="rent")
    status = send_form(contract, "counter", line=rent_line.uuid, why="记错了")
    assert status == 422

    # The asset can be let again for the same days.
    coop.create_lease("2026-07-01", "2027-06-30", of=list(contract.assets.all()))

    # Calling a lease off erases its rent. Once its start is a month past, only a meeting may do that, even if the
    # cancellation is dated before the start. This lease began on 15 May, and the cancellation is entered on 15 June.
    running_lease = coop.create_lease("2026-05-15")
    with pytest.raises(Refusal, match="须经会议表决"):
        settlements.cancel_contract_before_start(
            contract=running_lease, on=iso("2026-05-01"), why="晚记", **as_system_on("2026-06-15")
        )


def test_one_transfer_pays_several_periods(coop, send_form):
    contract = coop.create_lease()  # 3,000 yuan a quarter

    status = send_form(contract, "rent", due="2026-01-01", fen="6000", on="2026-06-15")
    assert status == 302

    status = send_form(contract, "rent", due="2026-07-01", fen="4000", on="2026-06-15")
    assert status == 422

    status = send_form(contract, "rent", due="2026-07-01", through="2026-10-01", fen="4000", on="2026-06-15")
    assert status == 302
    assert list(queries.get_rent_paid(contract).values()) == [3000_00, 3000_00, 3000_00, 1000_00]


def test_old_arrears_are_owed_and_what_is_unknown_is_always_said(coop, send_form):
    """Rent is tracked from `counts_from`. What the old books show as owed falls due on the day before, 9 January."""
    contract = coop.create_lease("2020-01-01", counts_from=iso("2026-01-10"))
    coop.pay(contract, due="2026-04-01", fen=3000_00)

    assert "2026年1月10日以前的租金未在此登记，交纳情况以旧账为准" in read_contract_page(contract)

    status = send_form(contract, "arrears", fen="5000", why="旧账第 3 页")
    assert status == 302

    # The page shows only arrears that were due at least a month ago. Today is 15 June, so it says "as of 15 May".
    owed = "欠租 5,000.00 元（截至2026年5月15日）；2026年1月10日以前的租金未在此登记，旧账结转欠租 5,000.00 元"
    assert owed in read_contract_page(contract)

    # The sum was entered on 15 June. It can be lowered as a mistake for a week, and after that only by a vote.
    with pytest.raises(Refusal, match="须经会议表决"):
        settlements.set_carried_over_arrears(contract=contract, fen=1, why="少收", **as_system_on("2026-06-23"))

    # Without an amount, the form pays the instalment in full: here the old arrears.
    status = send_form(contract, "rent", due="2026-01-09", on="2026-06-15")
    assert status == 302
    assert contract.next_due == iso("2026-07-01")


def test_a_sheet_brings_rises_by_a_sum_and_arrears_that_are_not_owed_twice(village):
    this_year = day().year
    first_day = f"{this_year - 3}-01-01"
    last_day = f"{this_year + 3}-12-31"
    paid_until = f"{this_year - 2}-12-31"
    # The columns: asset, tenant, first day, last day, yearly rent, rise, paid until, and owed in all.
    head = "资产编号,承租方,起始日期,终止日期,年租金（元）,递增,已交至,欠租（元）\n"
    # The rent starts at 1,000 yuan and rises by 100 a year. `paid_until` ends the second year, so 1,200 + 1,300 = 2,500
    # have fallen due since. Mulin tracks those itself, and stores as `arrears` only what is owed beyond them.
    rows = (
        ("Z02", "", 700),  # without such a day, all 700 are old arrears
        ("Z03", paid_until, 3200),  # 3,200 - 2,500 = 700
        ("Z04", paid_until, 2499),  # less than 2,500, so line 4 of the sheet is refused
    )
    text = "".join(
        f"{code},店,{first_day},{last_day},1000,每年100元,{paid_to},{owed}\n" for code, paid_to, owed in rows
    )

    # Imported as of tomorrow, so that this year's rent is past its due day even on 1 January.
    plan = village.import_list("contracts", head + text, ago=-1)

    (problem,) = plan.problems
    assert problem.line == 4
    assert "欠租为 2,500.00" in problem.what
    assert list(Contract.objects.order_by("pk").values_list("rise_fen", "arrears")) == [(100_00, 700_00)] * 2


def test_the_preview_reads_a_rise_by_a_sum_back(village, keeper):
    text = "资产编号,承租方,起始日期,终止日期,年租金（元）,递增\nZ02,店,2020-01-01,2039-12-31,1000,每两年递增100元\n"
    page = keeper.post("/desk/import/contracts/", {"file": build_named_file(text.encode(), "表.csv")}, follow=True)
    assert "每 2 年递增 100 元" in page.text


def draft_amendment_for(contract, kind, **facts):
    """Draft an amendment 160 days ago, in time for the meeting of `village.pass_resolution`."""
    amendments.draft_amendment(contract=contract, kind=kind, why="受灾", **facts, **as_system(ago=160))
    return queries.find_pending_amendment(contract)


def test_rent_is_remitted_by_its_own_motion_and_owed_again_when_that_is_revoked(village, keeper):
    contract = village.record_earlier_lease(
        "Z02", years=2, months=6, counts_from=None, starts_on=day(ago=400).replace(day=1)
    )
    second_due_day = list(queries.list_contract_instalments(contract))[1].day
    # From the second on, there are three instalments of 6,000 yuan.
    with pytest.raises(Refusal, match=r"合计只有 18,000\.00"):
        draft_amendment_for(contract, "remission", first=second_due_day, fen=18_000_01)

    remission = draft_amendment_for(contract, "remission", first=second_due_day, fen=7000_00)

    action_menu = keeper.get(f"/contracts/{contract.thread.number}/").context["action_menu"]
    assert "?do=propose" in action_menu.primary.href

    # A resolution approves a draft only if its text is the draft's own motion. This one says "no remission".
    village.pass_resolution(remission, text="不同意减免")
    assert list_dues_in_yuan(contract) == [6000] * 4

    resolution = village.pass_resolution(remission)
    assert list_dues_in_yuan(contract) == [6000, 0, 5000, 6000]  # 6,000 off the second and 1,000 off the third
    assert "经会议决定减免 7,000.00 元" in read_contract_page(contract)

    floor.revoke_resolution(number=resolution, reason="重议", **as_system())
    assert list_dues_in_yuan(contract) == [6000] * 4


def test_changed_terms_hold_from_their_period_and_the_rises_go_on(village):
    contract = village.record_earlier_lease(
        "Z02", months=12, rise_fen=500_00, counts_from=None, starts_on=day(ago=400).replace(day=1)
    )
    second_due_day = list(queries.list_contract_instalments(contract))[1].day
    later_end = contract.ends_on.replace(year=contract.ends_on.year + 4)

    assert list_dues_in_yuan(contract) == [12_000, 12_500, 13_000]

    amendment = draft_amendment_for(contract, "terms", first=second_due_day, fen=9000_00, ends_on=later_end)
    resolution = village.pass_resolution(amendment)
    assert list_dues_in_yuan(contract) == [12_000, 9000, 9500, 10_000, 10_500, 11_000, 11_500]

    floor.revoke_resolution(number=resolution, reason="重议", **as_system())
    assert list_dues_in_yuan(contract) == [12_000, 12_500, 13_000]


def test_the_pages_draft_and_withdraw_an_amendment(coop, send_form):
    contract = coop.create_lease()

    status = send_form(contract, "remit", first="2026-04-01", fen="3000", why="受淹")
    assert status == 302
    assert "从2026年4月1日那一期起共减免3000元" in read_contract_page(contract).replace(",", "")

    status = send_form(contract, "withdraw", why="金额写错")
    assert status == 302

    status = send_form(contract, "amend", first="2026-07-01", why="什么都没改")
    assert status == 422

    status = send_form(contract, "amend", ends_on="2027-12-31", why="延长")
    assert status == 302
    # The extension is only a draft until a meeting passes it, so the four quarters of 2026 are still all that is due.
    assert list_dues_in_yuan(contract) == [3000] * 4


def test_rows_without_the_optional_facts_keep_the_hashes_of_earlier_releases():
    uuid = "00000000-0000-0000-0000-000000000001"
    first = iso("2026-01-01")
    rows = (
        Contract(uuid=uuid, books_id=1, starts_on=first, ends_on=first, yearly=1),
        Stake(uuid=uuid, books_id=1, shares=1, starts_on=first),
        Payout(uuid=uuid, books_id=1, fen=1, pay_on=first),
    )

    assert [row.compute_digest()[:12] for row in rows] == ["c53a9ba3db84", "a0c4a927835a", "8d039d9ba741"]
