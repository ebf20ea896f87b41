"""Exceptional settlements with a tenant: cancellation before the start, old arrears, the due day and refunds."""

from __future__ import annotations

from datetime import date, datetime

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.collective import queries
from mulin.apps.collective.actions.contracts import (
    Ground,
    State,
    compute_rent_tracking_start,
    drop_pending_amendment,
    require_actor_not_tenant,
    require_plausible_first_due_date,
    update_next_rent_due_date,
)
from mulin.apps.collective.actions.transaction import books_transaction
from mulin.apps.collective.board_text import format_yuan
from mulin.apps.collective.models import REFUND, Contract
from mulin.apps.collective.rules import law, rent
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import money
from mulin.core.refusals import require

_ALREADY_BEGUN = gettext_lazy("合同已起租，请使用“提前终止”。")


def require_contract_cancellable(contract: Contract, today: date) -> None:
    """Refuse to cancel a contract that is not signed, began on the day of its signing, or began over a month ago.

    A backdated cancellation erases the rent that has fallen due since the start. Once the start is a month past, that
    rent is shown publicly as overdue, and only a meeting may waive it.
    """
    require(contract.state == State.SIGNED and contract.starts_on != contract.signed_on, _ALREADY_BEGUN)
    require(contract.starts_on > rent.get_public_arrears_cutoff(today), _("起租已超过一个月，减免租金须经会议表决。"))


def cancel_contract_before_start(
    *, contract: Contract, on: date, why: str, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Record that a signed contract was cancelled before it began. No rent is due and its assets are free.

    `on` is the day of the cancellation, which may be recorded later, even after the agreed start has passed.
    """
    with books_transaction(contract.books, contract, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_actor_not_tenant(contract, by)
        require_contract_cancellable(contract, locked.today)
        require(on < contract.starts_on, _ALREADY_BEGUN)
        earliest_day = contract.signed_on or on
        require(earliest_day <= on <= locked.today, _("解除日期不能早于签订日期，也不能晚于今天。"))

        contract.state = State.DROPPED
        contract.why = why
        contract.called_off_on = on
        contract.next_due = None
        drop_pending_amendment(locked, contract, why)
        locked.save_with_entry(contract, "contract_called_off", on=on.isoformat(), why=why)


def require_arrears_enterable(contract: Contract, today: date) -> None:
    """Refuse carried-over arrears for a contract that cannot have any."""
    require(contract.earns_rent and contract.ground == Ground.BEFORE, _("只有建账前签订的合同可以补录旧欠。"))

    # Carried-over arrears are due on the day before the contract's rent tracking starts (`counts_from`).
    # Tracking starts in the future if the tenant has paid ahead, and such a tenant cannot be in arrears.
    rent_tracking_start = queries.get_arrears_due_date(contract) + rent.DAY
    is_paid_ahead = rent_tracking_start > today
    require(not is_paid_ahead, _("租金已交至今天之后，不应有欠租，请核对。"))


def set_carried_over_arrears(
    *, contract: Contract, fen: int, why: str, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Set a contract's rent arrears from earlier accounts; after a week, lowering them needs a rent waiver."""
    with books_transaction(contract.books, contract, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_actor_not_tenant(contract, by)
        require_arrears_enterable(contract, locked.today)
        require(fen != contract.arrears, _("内容与原来相同，未作修改。"))

        old_arrears = contract.arrears
        first_entered_on = contract.arrears_on or locked.today
        contract.arrears = fen
        contract.arrears_on = first_entered_on
        if fen < old_arrears:
            days_since_entry = (locked.today - first_entered_on).days
            require(days_since_entry <= law.MISTAKE_DAYS, _("旧欠登记已超过一周，如需调低金额，须经会议表决。"))

        update_next_rent_due_date(contract, queries.get_rent_paid(contract))
        locked.save_with_entry(contract, "arrears_set", was=old_arrears, fen=fen, why=why)


def require_due_day_correctable(contract: Contract) -> None:
    """Refuse to correct the due day of a contract under which no rent is tracked."""
    require(contract.earns_rent, _("只有已签订的租赁合同才能更正交租日期。"))


def _compute_default_tracking_start(contract: Contract) -> date:
    """Return where tracking begins for an old contract that was entered without saying how far it was paid."""
    entered_on = to_local_date(contract.thread.opened_at)
    return min(entered_on, compute_rent_tracking_start(contract, None, entered_on))


def _move_default_tracking_start(contract: Contract, paid: dict[date, int], today: date) -> None:
    """Track the period that was running when the contract was entered, if its rent is in fact still to come."""
    start = _compute_default_tracking_start(contract)
    would_drop_payment = any(fen and period < start for period, fen in paid.items())

    # Rent whose day has passed untracked may well have been paid, so it must not turn into arrears.
    added = (
        instalment
        for instalment in rent.list_instalments(contract.terms, start)
        if instalment.day < (contract.counts_from or start)
    )
    would_invent_arrears = any(instalment.due_on < today for instalment in added)

    # Old arrears are booked on the day before the start, which must then stay.
    if not (would_drop_payment or would_invent_arrears or contract.arrears_on):
        contract.counts_from = start


def correct_rent_due_day(
    *, contract: Contract, first_due_on: date | None, why: str, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Record, in public, the due day that a signed contract names; None means each period's first day."""
    with books_transaction(contract.books, contract, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_actor_not_tenant(contract, by)
        require_due_day_correctable(contract)
        old_due_on = contract.first_due_on or contract.starts_on
        new_due_on = first_due_on or contract.starts_on
        require(new_due_on != old_due_on, _("内容与原来相同，未作修改。"))

        has_default_start = contract.counts_from == _compute_default_tracking_start(contract)
        contract.first_due_on = None if new_due_on == contract.starts_on else new_due_on
        require_plausible_first_due_date(contract)

        paid = queries.get_rent_paid(contract)
        if has_default_start:
            _move_default_tracking_start(contract, paid, locked.today)
        update_next_rent_due_date(contract, paid)
        locked.save_with_entry(
            contract,
            "due_day_corrected",
            was=old_due_on.isoformat(),
            first_due_on=new_due_on.isoformat(),
            counts_from=str(contract.counts_from or ""),
            why=why,
        )


def require_rent_overpaid(overpaid_fen: int) -> None:
    """Refuse a refund to a tenant who has paid no more than is due."""
    require(overpaid_fen > 0, _("没有多交的租金。如需减免租金，须经会议表决。"))


def refund_rent(
    *,
    contract: Contract,
    fen: int,
    on: date,
    why: str,
    by: Viewer,
    now: datetime,
    receipt: bytes | None = None,
    key: str = "",
) -> None:
    """Record a refund of overpaid rent, latest period first. Rent that is still due cannot be refunded."""
    with books_transaction(contract.books, contract, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_actor_not_tenant(contract, by)
        overpayments = rent.list_overpayments(
            queries.list_contract_instalments(contract), queries.get_rent_paid(contract)
        )
        max_fen = sum(instalment.fen for instalment in overpayments)
        require_rent_overpaid(max_fen)
        require(
            0 < fen <= max_fen,
            _("退还金额不能超过多交的 %(most)s。如需减免租金，须经会议表决。") % {"most": format_yuan(max_fen)},
        )

        lines = [
            money.MoneyLineInput(
                REFUND, instalment.fen, on, incoming=False, what=why, about=instalment.day.isoformat(), receipt=receipt
            )
            for instalment in rent.allocate_to_instalments(reversed(overpayments), fen)
        ]
        money.record_money_lines(contract.thread, lines, by=by, now=now)
