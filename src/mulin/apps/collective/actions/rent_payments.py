"""Actions to record and reverse the rent received under a contract."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from itertools import accumulate

from django.utils.translation import gettext_lazy as _

from mulin.apps.collective import queries
from mulin.apps.collective.actions.contracts import require_actor_not_tenant, truncate_text, update_next_rent_due_date
from mulin.apps.collective.actions.transaction import books_transaction
from mulin.apps.collective.board_text import format_yuan
from mulin.apps.collective.models import RENT, Books, Contract
from mulin.apps.collective.rules import rent
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_full_chinese_date
from mulin.core.people.named_people import require_named_people_present
from mulin.core.places.normalization import build_name_key
from mulin.core.records import money
from mulin.core.refusals import Refusal, require


def _spread_payment_over_instalments(
    contract: Contract, due: date, fen: int, through: date | None
) -> list[rent.Instalment]:
    """Return the part of a payment that is booked on each due date, from `due` on.

    `through` is the last due date that the payment is for, if the bookkeeper named one. Without it, a payment is spread
    only if it pays whole instalments. For example, with 100 due each month:

        200                     is booked as 100 + 100
        150 with `through`      is booked as 100 + 50
        150 without `through`   is left as 150 on `due`, which `record_rent_payments` refuses as too much
    """
    instalments = queries.list_contract_instalments(contract, since=due)
    unpaid_instalments = list(rent.list_unpaid_instalments(instalments, queries.get_rent_paid(contract)))
    if through:
        require(through >= due, _("截止期次不能早于租金期次。"))
        unpaid_instalments = [instalment for instalment in unpaid_instalments if instalment.day <= through]
        max_fen = sum(instalment.fen for instalment in unpaid_instalments)
        require(fen <= max_fen, _("所选期次的未收租金合计仅 %(left)s。") % {"left": format_yuan(max_fen)})

    parts = rent.allocate_to_instalments(unpaid_instalments, fen)
    starts_at_due_date = bool(parts) and parts[0].day == due  # false if nothing is owed on `due`
    running_totals = accumulate(instalment.fen for instalment in unpaid_instalments)  # 100, 200, 300, ...
    pays_whole_instalments = fen in running_totals
    if starts_at_due_date and (through or pays_whole_instalments):
        return parts
    return [rent.Instalment(day=due, last_day=due, fen=fen)]


def record_rent_payment(
    *,
    contract: Contract,
    due: date,
    fen: int,
    on: date,
    by: Viewer,
    now: datetime,
    payer: str = "",
    receipt: bytes | None = None,
    through: date | None = None,
    key: str = "",
) -> None:
    """Record rent received against a due date. `payer` is given when somebody other than the tenant paid.

    One transfer is spread over the periods up to `through`; without that date, only if it pays each
    of them exactly.
    """
    with books_transaction(contract.books, contract, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_named_people_present(payer, place_path=contract.place_path, on=on, by=by)
        parts = _spread_payment_over_instalments(contract, due, fen, through)
        payments = [(contract, instalment.day, instalment.fen, on, payer, receipt) for instalment in parts]
        record_rent_payments(books=contract.books, payments=payments, by=by, now=now)
        contract.refresh_from_db(fields=["next_due"])


# The contract, the due date, the amount in fen, the day of payment, the payer (or "") and the receipt.
RentPayment = tuple[Contract, date, int, date, str, bytes | None]


def _describe_rent_payment(contract: Contract, due: date, payer: str) -> str:
    """Return the text of a payment's line in the books: what is let, the period, and who paid if not the tenant."""
    is_paid_by_other = payer and build_name_key(payer) != build_name_key(contract.tenant)
    payer_note = f"，由{payer}代交" if is_paid_by_other else ""
    is_arrears = due == queries.get_arrears_due_date(contract)
    period = "旧账转来的欠租" if is_arrears else f"{format_full_chinese_date(due)}起的租金"
    return f"{truncate_text(contract.what, 50)}，{period}{payer_note}"


def record_rent_payments(
    *, books: Books, payments: Sequence[RentPayment], by: Viewer, now: datetime, key: str = ""
) -> None:
    """Record several rent payments in one transaction, each against its own due date."""
    with books_transaction(books, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        contract_ids = {contract.pk for contract, *_details in payments}
        locked_contracts = books.contracts.select_related("thread").in_bulk(contract_ids)
        paid_by_thread = queries.get_rent_paid_by_thread(books)

        lines = []
        for contract, due, fen, on, payer, receipt in payments:
            locked_contract = locked_contracts[contract.pk]
            paid_by_due = paid_by_thread[contract.thread_id]
            require_actor_not_tenant(locked_contract, by)
            _require_within_amount_due(locked_contract, paid_by_due, due, fen)
            paid_by_due[due] = paid_by_due.get(due, 0) + fen

            description = _describe_rent_payment(locked_contract, due, payer)
            line = money.MoneyLineInput(
                kind=RENT, fen=fen, day=on, incoming=True, what=description, about=due.isoformat(), receipt=receipt
            )
            lines.append((locked_contract.thread, line))

        money.record_money_for_threads(lines, by=by, now=now)
        for locked_contract in locked_contracts.values():
            update_next_rent_due_date(locked_contract, paid_by_thread[locked_contract.thread_id])
            locked_contract.save(update_fields=["next_due"])


def _require_within_amount_due(contract: Contract, paid: dict[date, int], due: date, fen: int) -> None:
    instalments = queries.list_contract_instalments(contract)
    due_fen = next((instalment.fen for instalment in instalments if instalment.day == due), None)
    if due_fen is None:
        raise Refusal(_("该合同在所选日期没有应收租金。"))

    unpaid_fen = due_fen - paid.get(due, 0)
    require(unpaid_fen > 0, _("本期租金已交清，请核对是否重复登记。确属多交的，请计入下一期。"))
    require(fen <= unpaid_fen, _("本期未收租金仅 %(left)s，超出部分请计入下一期。") % {"left": format_yuan(unpaid_fen)})


def reverse_rent_payment(*, contract: Contract, line: str, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Reverse a rent payment that was recorded by mistake, so that the rent is owed again."""
    with books_transaction(contract.books, contract, by=by, now=now):
        require_actor_not_tenant(contract, by)
        money.reverse_money_line(contract.thread, line, why=why, by=by, now=now, key=key)
        paid = queries.get_rent_paid(contract)
        require(all(fen >= 0 for fen in paid.values()), _("该笔租金已退还，请先冲销退款。"))
        update_next_rent_due_date(contract, paid)
        contract.save(update_fields=["next_due"])
