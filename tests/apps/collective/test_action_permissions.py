"""Who may call each action of collective."""

from __future__ import annotations

from datetime import timedelta
from functools import partial

from mulin.apps.collective.actions import (
    amendments,
    assets,
    books,
    contracts,
    deciding,
    members,
    payouts,
    settling,
    statements,
)
from mulin.apps.collective.actions.transaction import books_transaction
from mulin.apps.collective.models import Asset, Books, Contract, Stake
from mulin.core.records import money
from tests.actions.scene import Scene, who_may
from tests.apps.collective.village import PAPER
from tests.world import photo

KEEPER = "collective.keep"
NOT_THE_TENANT = "collective.keep but not tenant"
NOT_THE_MEMBER = "collective.keep but not member"
GROUNDS = ("resolution", "resolution", "before")


def open_books(s: Scene) -> Books:
    return books.open_books(place=s.world.gh, kind="collective", name="桂花合作社", **s.system)


@who_may(
    {
        books.open_books: "collective.keep and places.edit",
        books.set_rule: "rules.set anywhere",
        books.set_months: KEEPER,
        books.record: KEEPER,
        books.counter: KEEPER,
        assets.list_assets: KEEPER,
        assets.note: KEEPER,
        assets.answer: KEEPER,
        assets.remove: KEEPER,
        statements.of_account: KEEPER,
        statements.post: KEEPER,
    }
)
def test_books_and_assets(s: Scene) -> None:
    open_here = partial(s.do, books.open_books, place=s.world.gh, kind="collective", name="桂花合作社", by=s.secretary)
    row = open_here()
    open_here(allowed=KEEPER)  # its group is there by now
    s.do(books.set_rule, starts_on=s.today, source="区里的办法", small_fen=100000, by=s.clerk)
    do = partial(s.do, books=row, by=s.secretary)
    do(books.set_months, months=1)
    do(books.record, sums=[money.MoneyLineInput("opening", 100000, s.today, incoming=True)])
    do(books.counter, line=str(money.list_money_lines(row.thread).get().uuid), why="记错了")
    shop = Asset(name="店面", kind=Asset.Kind.POND)
    do(assets.list_assets, rows=[shop])
    do(assets.note, said={"code": "Z2", "name": "东鱼塘", "where": "村东", "kind": Asset.Kind.POND})
    do(assets.answer, assets=[shop], state="", note="还在")
    do(assets.remove, rows=[shop])
    statement = do(statements.of_account, first=s.today, last=s.today)
    s.do(statements.post, statement=statement, on=s.today, where="公开栏", photo=photo(), by=s.secretary)


@who_may(
    {
        contracts.write: KEEPER,
        deciding.propose: "collective.keep and meeting.call",
        contracts.drop: KEEPER,
        contracts.sign: NOT_THE_TENANT,
        contracts.file_paper: KEEPER,
        contracts.pay: NOT_THE_TENANT,
        contracts.pay_all: NOT_THE_TENANT,
        contracts.counter: NOT_THE_TENANT,
        contracts.end: NOT_THE_TENANT,
        amendments.draft: NOT_THE_TENANT,
        amendments.withdraw: KEEPER,
        settling.set_arrears: NOT_THE_TENANT,
        settling.call_off: NOT_THE_TENANT,
        settling.refund: NOT_THE_TENANT,
    }
)
def test_contracts(s: Scene) -> None:
    do, row, today = partial(s.do, by=s.secretary), open_books(s), s.today
    s.party("tenant", s.world.li)
    books.set_rule(starts_on=today, source="区里的办法", small_fen=10**7, small_years=3, **s.system)
    ponds = [Asset(name=name, kind=Asset.Kind.POND) for name in ("东塘", "西塘", "南塘")]
    assets.list_assets(books=row, rows=ponds, **s.system)
    terms = {"tenant": "李志强", "starts_on": today, "ends_on": today + timedelta(days=700), "yearly": 120000}
    written = [
        (Contract(ground=ground, months=3, **terms), [pond]) for ground, pond in zip(GROUNDS, ponds, strict=True)
    ]
    small, large, old = do(contracts.write, books=row, contracts=written)

    do(deciding.propose, row=large, procedure="member_assembly")
    do(contracts.drop, contract=large, why="不租了")
    do(contracts.file_paper, contract=old, paper=PAPER)
    do(
        contracts.sign,
        contract=small,
        signed_on=today,
        starts_on=today,
        paper=PAPER,
        minutes="理事会",
        minutes_on=today,
    )
    do(contracts.pay, contract=small, due=today, fen=100, on=today)
    do(contracts.pay_all, books=row, payments=[(small, today, 100, today, "", None)])
    do(contracts.counter, contract=small, line=str(money.list_money_lines(small.thread).first().uuid), why="记错了")
    do(contracts.end, contract=small, on=today + timedelta(days=30), why="提前解除")
    do(amendments.draft, contract=small, kind="remission", first=today, fen=100, why="受灾")
    do(amendments.withdraw, contract=small, why="不减了")
    do(settling.set_arrears, contract=old, fen=500, why="旧账第 3 页")
    later = Contract(ground="before", signed_on=today, **terms | {"starts_on": today + timedelta(days=9)})
    contracts.write(books=row, contracts=[(later, [ponds[1]])], **s.system)
    contracts.pay(contract=later, due=later.starts_on, fen=100, on=today, **s.system)
    do(settling.call_off, contract=later, on=today, why="不租了")
    do(settling.refund, contract=later, fen=100, on=today, why="退还")
    s.wait(days=100)  # too late to call it a slip of the pen
    do(contracts.drop, contract=old, why="记错了", allowed=NOT_THE_TENANT)


@who_may(
    {
        members.admit: NOT_THE_MEMBER,
        members.set_account: NOT_THE_MEMBER,
        members.change: NOT_THE_MEMBER,
        members.end: KEEPER,
        members.set_household: NOT_THE_MEMBER,
        members.keep_in_household: KEEPER,
        members.remove: KEEPER,
        members.strike: KEEPER,
        statements.of_members: KEEPER,
        payouts.plan: KEEPER,
        payouts.pay: KEEPER,
        payouts.take_return: KEEPER,
        payouts.withdraw: KEEPER,
    }
)
def test_members_and_payouts(s: Scene) -> None:
    do, row = partial(s.do, by=s.secretary), open_books(s)
    s.party("member", s.world.wang)
    hers, dead, twice, wrong = stakes = [
        Stake(person=person, name=person.name, shares=100, starts_on=s.today, why="股改")
        for person in (s.world.wang, s.world.li, s.person("荷大"), s.person("荷二"))
    ]
    do(members.admit, books=row, rows=stakes)
    do(members.set_account, stake=hers, account="62220000111122")
    do(members.set_household, stake=hers, household="7")
    elder = Stake(name="荷老", household="7", shares=100, starts_on=s.today, why="股改")
    members.admit(books=row, rows=[elder], **s.system)
    do(members.keep_in_household, stake=elder, on=s.today, why="章程")
    do(members.change, stake=hers, shares=200, why="继承")
    do(members.end, stake=dead, on=s.today, reason="died", why="去世")
    do(members.remove, books=row, rows=[twice])
    do(members.strike, stake=wrong)
    do(statements.of_members, books=row)

    books.record(books=row, sums=[money.MoneyLineInput("opening", 100000, s.today, incoming=True)], **s.system)
    payout = do(payouts.plan, books=row, title="分红", fen=50000, pay_on=s.today)
    with books_transaction(row, payout, **s.system) as held:  # spares the assembly, whose actions have their own tables
        payouts.share(held, payout)
        payout.save()
    do(payouts.pay, payout=payout, on=s.today)
    do(payouts.take_return, payout=payout, payments=[str(hers.uuid)], on=s.today, why="银行退回")
    do(payouts.withdraw, payout=payout, why="记错了")
