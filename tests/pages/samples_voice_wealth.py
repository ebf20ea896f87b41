"""Pages of collective assets."""

from __future__ import annotations

from functools import partial

from mulin.apps.collective.actions import payouts, rent_payments, statements
from mulin.apps.collective.models import Books, Contract, Payout, Statement
from mulin.core.places.models import Place
from tests.apps.collective.village import Village, as_system, day
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_voice import as_office


@world
def create_collective_assets() -> None:
    village = Village(place=Place.objects.get(path="BG/YX/"))
    contract = village.record_earlier_lease("Z02", counts_from=day(ago=200))
    village.record_earlier_lease("Z03", yearly=4000_00, years=15)
    rent_payments.record_rent_payment(contract=contract, due=contract.next_due, fen=1000_00, on=day(), **as_system())

    payout = payouts.create_payout_plan(
        books=village.books, title="年度分配", fen=9000_00, pay_on=day(), **as_system(ago=160)
    )
    village.pass_resolution(payout)
    statements.create_account_statement(books=village.books, first=day(ago=90), last=day(), **as_system())


def name_first(model):
    return lambda: {"number": model.objects.earliest("pk").thread.number}


office = partial(page, sign_in=as_office, desk=True)
office("collective:overview")
page("collective:board", name_first(Books))
office("collective:contract", name_first(Contract))
office("collective:statement", name_first(Statement))
office("collective:payout", name_first(Payout))
office("collective:desk", name_first(Books), query="?do=draft")
office("collective:contract", name_first(Contract), query="?do=rent")
office("collective:contract", name_first(Contract), query="?do=remit")
office("collective:payout", name_first(Payout), query="?do=pay_part")
for name in ("desk", "members", "contracts", "assets", "money", "statements", "payouts"):
    office(f"collective:{name}", name_first(Books))
for name in ("assets", "contracts", "stakes"):
    office(f"imports:{name}")
for name in ("collective:wall", "collective:sheet"):
    not_a_page(name, "a PDF")
