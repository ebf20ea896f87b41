"""Bare books on fixed days, for tests that write their dates out."""

from __future__ import annotations

from datetime import date, datetime
from itertools import count
from typing import Any
from zoneinfo import ZoneInfo

from mulin.apps.collective.actions import assets, books, contracts, members, rent_payments, statements
from mulin.apps.collective.models import KINDS, Asset, Contract, Stake, Statement
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.places.models import Place
from mulin.core.records import money

iso = date.fromisoformat
OPENED = "2026-01-10"
PAPER = b"%PDF-1.4 %%EOF"


def moment(day: str) -> datetime:
    """Half past midnight in Shanghai, when it is still the day before in UTC."""
    return datetime.fromisoformat(f"{day}T00:30").replace(tzinfo=ZoneInfo("Asia/Shanghai"))


def as_system_on(day: str) -> dict[str, Any]:
    return {"by": SYSTEM, "now": moment(day)}


class Cooperative:
    """Books that were opened on 10 January 2026 and hold nothing yet."""

    def __init__(self, place: Place, name: str = "合作社") -> None:
        self.place = place
        self._numbers = count(1)
        self.books = books.open_account_books(place=place, kind="collective", name=name, **as_system_on(OPENED))

    def add_asset(self, kind: str = "shop", area: int = 50_00) -> Asset:
        asset = Asset(name=f"资产{next(self._numbers)}", kind=kind, area=area)
        assets.save_assets(books=self.books, rows=[asset], **as_system_on(OPENED))
        return asset

    def create_lease(self, first="2026-01-01", last="2026-12-31", *, of=None, on=OPENED, **terms: Any) -> Contract:
        """Signed before the books began, at 3,000 yuan a quarter, unless `terms` say otherwise."""
        usual_terms = {
            "tenant": "荷香商店",
            "yearly": 12_000_00,
            "months": 3,
            "ground": "before",
            "signed_on": iso(OPENED),
        }
        contract = Contract(starts_on=iso(first), ends_on=iso(last), **usual_terms | terms)
        leased_assets = of or [self.add_asset()]
        contracts.create_contracts(books=self.books, contracts=[(contract, leased_assets)], **as_system_on(on))
        return contract

    def draft_lease(self, first: str, last: str, **more: Any) -> Contract:
        return self.create_lease(first, last, ground="resolution", signed_on=None, **more)

    def pay(self, row: Contract, due: str, fen: int, on: str = "2026-01-15") -> None:
        rent_payments.record_rent_payment(contract=row, due=iso(due), fen=fen, on=iso(on), **as_system_on(on))
        row.refresh_from_db()

    def record_money(self, kind: str, fen: int, day: str) -> str:
        """Write a line of money; gives its uuid."""
        books.record_income_and_spending(
            books=self.books,
            sums=[money.MoneyLineInput(kind, fen, iso(day), KINDS[kind].incoming)],
            **as_system_on(day),
        )
        return str(self.books.thread.money.latest("pk").uuid)

    def add_member(self, name: str, shares: int = 100, since: str = OPENED, born: int | None = 1960) -> Stake:
        person = add_person(name=name, place=self.place, birth_year=born, **as_system_on(OPENED))
        stake = Stake(person=person, name=name, shares=shares, starts_on=iso(since), why="股改")
        members.admit_members(books=self.books, rows=[stake], **as_system_on(OPENED))
        return stake

    def create_statement(self, first: str, last: str, on: str) -> Statement:
        return statements.create_account_statement(
            books=self.books, first=iso(first), last=iso(last), **as_system_on(on)
        )

    def post_statement(self, row: Statement, day: str, on: str = "") -> Statement:
        statements.record_statement_posting(
            statement=row, on=iso(day), where="公开栏", photo=PAPER, **as_system_on(on or day)
        )
        self.books.refresh_from_db()
        return row
