"""Who may call each action of collective.

`@who_may` gives each action a line that says who may call it. `s.do(action, by=...)` first tries the call as several
other people, rolling each try back, and then makes it as `by`. The test fails if the action accepts somebody whom its
line does not allow or refuses somebody whom it does, or if an action of the table is never called.

In a line, a word with a dot is a permission. "but not tenant" refuses the person whom `s.party` has given that name,
whatever permissions they hold. `allowed=` replaces the table's line for one call.
"""

from __future__ import annotations

from datetime import timedelta
from functools import partial

from mulin.apps.collective.actions import (
    amendments,
    assets,
    books,
    contracts,
    members,
    payouts,
    rent_payments,
    resolutions,
    settlements,
    statements,
)
from mulin.apps.collective.actions.transaction import books_transaction
from mulin.apps.collective.models import Asset, Books, Contract, Stake
from mulin.core.records import money
from tests.actions.scenarios import Scene, who_may
from tests.apps.collective.village import PAPER
from tests.world import build_jpeg

KEEPER = "collective.keep"
NOT_THE_TENANT = "collective.keep but not tenant"
NOT_THE_MEMBER = "collective.keep but not member"
# The legal grounds of three contracts. One that needs a "resolution" starts as a draft; one from "before" the books
# were opened is entered as signed.
GROUNDS = ("resolution", "resolution", "before")


def open_books(s: Scene) -> Books:
    return books.open_account_books(place=s.world.gh, kind="collective", name="桂花合作社", **s.system)


@who_may(
    {
        books.open_account_books: "collective.keep and places.edit",
        books.create_local_finance_thresholds: "rules.set anywhere",
        books.set_account_posting_interval: KEEPER,
        books.record_income_and_spending: KEEPER,
        books.reverse_money_line: KEEPER,
        assets.save_assets: KEEPER,
        assets.add_or_update_asset: KEEPER,
        assets.set_asset_state: KEEPER,
        assets.undo_asset_import: KEEPER,
        statements.create_account_statement: KEEPER,
        statements.record_statement_posting: KEEPER,
    }
)
def test_who_may_keep_books_and_assets(s: Scene) -> None:
    open_here = partial(
        s.do, books.open_account_books, place=s.world.gh, kind="collective", name="桂花合作社", by=s.secretary
    )
    # Books belong to a group. The first call has to create the group 桂花合作社, which takes "places.edit" as well.
    # The second call finds that group, so "collective.keep" is enough.
    account_books = open_here()
    open_here(allowed=KEEPER)
    s.do(books.create_local_finance_thresholds, starts_on=s.today, source="区里的办法", small_fen=100000, by=s.clerk)
    do = partial(s.do, books=account_books, by=s.secretary)
    do(books.set_account_posting_interval, months=1)
    do(books.record_income_and_spending, sums=[money.MoneyLineInput("opening", 100000, s.today, incoming=True)])
    do(books.reverse_money_line, line=str(money.list_money_lines(account_books.thread).get().uuid), why="记错了")
    asset = Asset(name="店面", kind=Asset.Kind.POND)
    do(assets.save_assets, rows=[asset])
    do(assets.add_or_update_asset, said={"code": "Z2", "name": "东鱼塘", "where": "村东", "kind": Asset.Kind.POND})
    do(assets.set_asset_state, assets=[asset], state="", note="还在")  # an empty `state` keeps the present one
    do(assets.undo_asset_import, rows=[asset])
    statement = do(statements.create_account_statement, first=s.today, last=s.today)
    s.do(
        statements.record_statement_posting,
        statement=statement,
        on=s.today,
        where="公开栏",
        photo=build_jpeg(),
        by=s.secretary,
    )


@who_may(
    {
        contracts.create_contracts: KEEPER,
        resolutions.propose_draft_to_meeting: "collective.keep and meeting.call",
        contracts.void_contract: KEEPER,
        contracts.sign_contract: NOT_THE_TENANT,
        contracts.upload_signed_copy: KEEPER,
        rent_payments.record_rent_payment: NOT_THE_TENANT,
        rent_payments.record_rent_payments: NOT_THE_TENANT,
        rent_payments.reverse_rent_payment: NOT_THE_TENANT,
        contracts.terminate_contract: NOT_THE_TENANT,
        amendments.draft_amendment: NOT_THE_TENANT,
        amendments.withdraw_amendment: KEEPER,
        settlements.set_carried_over_arrears: NOT_THE_TENANT,
        settlements.cancel_contract_before_start: NOT_THE_TENANT,
        settlements.correct_rent_due_day: NOT_THE_TENANT,
        settlements.refund_rent: NOT_THE_TENANT,
    }
)
def test_who_may_handle_contracts_and_rent(s: Scene) -> None:
    do = partial(s.do, by=s.secretary)
    account_books = open_books(s)
    today = s.today
    s.party("tenant", s.world.li)

    # Under these thresholds every contract below is small, so the board's minutes can take the place of a resolution.
    books.create_local_finance_thresholds(
        starts_on=today, source="区里的办法", small_fen=10**7, small_years=3, **s.system
    )
    ponds = [Asset(name=name, kind=Asset.Kind.POND) for name in ("东塘", "西塘", "南塘")]
    assets.save_assets(books=account_books, rows=ponds, **s.system)

    _east_pond, west_pond, _south_pond = ponds
    terms = {"tenant": "李志强", "starts_on": today, "ends_on": today + timedelta(days=700), "yearly": 120000}
    new_contracts = [
        (Contract(ground=ground, months=3, **terms), [pond]) for ground, pond in zip(GROUNDS, ponds, strict=True)
    ]
    signed_contract, voided_contract, old_contract = do(
        contracts.create_contracts, books=account_books, contracts=new_contracts
    )

    do(resolutions.propose_draft_to_meeting, row=voided_contract, procedure="member_assembly")
    do(contracts.void_contract, contract=voided_contract, why="不租了")
    do(contracts.upload_signed_copy, contract=old_contract, paper=PAPER)
    do(
        contracts.sign_contract,
        contract=signed_contract,
        signed_on=today,
        starts_on=today,
        paper=PAPER,
        minutes="理事会",
        minutes_on=today,
    )

    do(rent_payments.record_rent_payment, contract=signed_contract, due=today, fen=100, on=today)
    do(
        rent_payments.record_rent_payments,
        books=account_books,
        payments=[(signed_contract, today, 100, today, "", None)],  # contract, due, fen, paid on, payer, receipt
    )
    do(
        rent_payments.reverse_rent_payment,
        contract=signed_contract,
        line=str(money.list_money_lines(signed_contract.thread).first().uuid),
        why="记错了",
    )

    do(contracts.terminate_contract, contract=signed_contract, on=today + timedelta(days=30), why="提前解除")
    do(amendments.draft_amendment, contract=signed_contract, kind="remission", first=today, fen=100, why="受灾")
    do(amendments.withdraw_amendment, contract=signed_contract, why="不减了")

    do(settlements.set_carried_over_arrears, contract=old_contract, fen=500, why="旧账第 3 页")
    do(settlements.correct_rent_due_day, contract=old_contract, first_due_on=today + timedelta(days=9), why="原件")
    future_contract = Contract(ground="before", signed_on=today, **terms | {"starts_on": today + timedelta(days=9)})
    contracts.create_contracts(books=account_books, contracts=[(future_contract, [west_pond])], **s.system)
    rent_payments.record_rent_payment(
        contract=future_contract, due=future_contract.starts_on, fen=100, on=today, **s.system
    )
    do(settlements.cancel_contract_before_start, contract=future_contract, on=today, why="不租了")
    do(settlements.refund_rent, contract=future_contract, fen=100, on=today, why="退还")

    s.wait(days=100)  # too late to call it a slip of the pen
    do(contracts.void_contract, contract=old_contract, why="记错了", allowed=NOT_THE_TENANT)


@who_may(
    {
        members.admit_members: NOT_THE_MEMBER,
        members.set_bank_account: NOT_THE_MEMBER,
        members.change_member_shares: NOT_THE_MEMBER,
        members.end_membership: KEEPER,
        members.set_member_household: NOT_THE_MEMBER,
        members.leave_deceased_stake_to_household: KEEPER,
        members.delete_mistaken_stakes: KEEPER,
        members.remove_mistaken_member: KEEPER,
        statements.create_member_statement: KEEPER,
        payouts.create_payout_plan: KEEPER,
        payouts.record_payout_payment: KEEPER,
        payouts.record_returned_payments: KEEPER,
        payouts.withdraw_payout: KEEPER,
    }
)
def test_who_may_handle_members_and_payouts(s: Scene) -> None:
    """Nobody may act on their own stake. The "member" holds `own_stake`, so only the calls on that one bar her."""
    do = partial(s.do, by=s.secretary)
    account_books = open_books(s)
    s.party("member", s.world.wang)
    stakes = [
        Stake(person=person, name=person.name, shares=100, starts_on=s.today, why="股改")
        for person in (s.world.wang, s.world.li, s.person("荷大"), s.person("荷二"))
    ]
    own_stake, ended_stake, duplicate_stake, mistaken_stake = stakes

    do(members.admit_members, books=account_books, rows=stakes)
    do(members.set_bank_account, stake=own_stake, account="62220000111122")
    do(members.set_member_household, stake=own_stake, household="7")

    # When a member dies, their stake can stay with their household. That needs a stake with a `household`.
    household_stake = Stake(name="荷老", household="7", shares=100, starts_on=s.today, why="股改")
    members.admit_members(books=account_books, rows=[household_stake], **s.system)
    do(members.leave_deceased_stake_to_household, stake=household_stake, on=s.today, why="章程")

    do(members.change_member_shares, stake=own_stake, shares=200, why="继承")
    do(members.end_membership, stake=ended_stake, on=s.today, reason="died", why="去世")
    do(members.delete_mistaken_stakes, books=account_books, rows=[duplicate_stake])
    do(members.remove_mistaken_member, stake=mistaken_stake)
    do(statements.create_member_statement, books=account_books)

    books.record_income_and_spending(
        books=account_books, sums=[money.MoneyLineInput("opening", 100000, s.today, incoming=True)], **s.system
    )
    payout = do(payouts.create_payout_plan, books=account_books, title="分红", fen=50000, pay_on=s.today)
    # A payout can be paid only after the members' assembly has passed it, which divides it among the stakes.
    # This block divides it directly, without an assembly.
    with books_transaction(account_books, payout, **s.system) as locked:
        payouts.allocate_payout_portions(locked, payout)
        payout.save()
    do(payouts.record_payout_payment, payout=payout, on=s.today)
    # Each household gets one payment, which is identified by the uuid of the household's first stake.
    payment_key = str(own_stake.uuid)
    do(payouts.record_returned_payments, payout=payout, payments=[payment_key], on=s.today, why="银行退回")
    do(payouts.withdraw_payout, payout=payout, why="记错了")
