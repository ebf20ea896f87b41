"""Actions on payouts: the plan, each member's portion by the stakes on the decision day, and payment.

Amounts are in fen (0.01 yuan). `Payout.payable` is the total due to the members. `Payout.unpaid` is the stored sum
owed to households that a payment left out or whose money came back. `Payout.paid` is a property that follows from
`state` and `unpaid`. For example, with a `payable` of 1000:

    no payment yet              state DECIDED, unpaid 0,   paid 0
    one household left out      state DECIDED, unpaid 300, paid 700
    every household paid        state PAID,    unpaid 0,   paid 1000
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterable, Sequence
from datetime import date, datetime
from typing import Any

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.collective import board, households, queries
from mulin.apps.collective.actions.transaction import BooksTransaction, books_transaction
from mulin.apps.collective.board_text import format_yuan
from mulin.apps.collective.models import RETURNED, SHARED, Books, Payout, Portion, Stake
from mulin.apps.collective.rules import apportionment
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import direct_recipients, private_notices
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.records import money
from mulin.core.refusals import require

State = Payout.State


def hash_payout_portions(portions: Iterable[Portion]) -> str:
    """Return one SHA-256 hash over the shareholding and amount of every member's portion of a payout."""
    text = " ".join(f"{portion.stake.uuid}:{portion.fen}" for portion in portions)
    return hashlib.sha256(text.encode()).hexdigest()


def _list_member_stakes_with_shares(books: Books) -> QuerySet[Stake]:
    return books.stakes.filter(shares__gt=0).exclude(kind=Stake.Kind.COLLECTIVE)


def create_payout_plan(
    *,
    books: Books,
    title: str,
    fen: int,
    pay_on: date,
    by: Viewer,
    now: datetime,
    reserve: int = 0,
    welfare: int = 0,
    source: str = Payout.Source.GAIN,
    key: str = "",
) -> Payout:
    """Create a payout plan for at most the account's balance less what other plans have yet to pay.

    `fen` is the total, of which `reserve` goes to the reserve fund and `welfare` to the welfare fund.
    """
    with books_transaction(books, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return books.payouts.get(thread__number=locked.earlier_result)

        require(
            queries.filter_stakes_held_on_day(_list_member_stakes_with_shares(books), locked.today).exists(),
            _("尚未登记成员和份额，无法分配。"),
        )
        require(reserve + welfare < fen, _("提取公积金、公益金后已无可分配金额。"))
        require(pay_on >= locked.today, _("计划发放日期不能早于今天。"))

        open_payouts = books.payouts.filter(state__in=[State.DRAFT, State.DECIDED])
        committed_fen = sum(open_payout.fen - open_payout.paid for open_payout in open_payouts)
        balance_fen = board.compute_account_summary(books, locked.today, locked.today)["closing"]
        available_fen = balance_fen - committed_fen
        require(fen <= available_fen, _("扣除其他方案后，账面结余仅 %(left)s。") % {"left": format_yuan(available_fen)})

        payout = Payout(
            books=books, title=title, fen=fen, reserve=reserve, welfare=welfare, pay_on=pay_on, source=source
        )
        payout.thread = locked.open_thread("payout", f"{books.group.name}{title}", payout.state)
        locked.save_with_entry(payout, "payout_planned")

    return payout


def _notify_payout_recipients(locked: BooksTransaction, payout: Payout, *, text: str, short_text: str) -> None:
    """Notify a payout's recipients, omitting amounts because a go-between may read the message aloud."""
    # Each decision replaces the message about the one before.
    private_notices.cancel_pending_private_notices([payout.thread.number], now=locked.writer.now)

    living_portions = payout.portions.filter(stake__person__left_on=None).select_related("stake__person")
    drafts = [
        direct_recipients.build_person_addressee(portion.stake.person)
        for portion in living_portions.order_by("pk")
        if portion.stake.person
    ]
    about = payout.thread.number
    details = notifications.MessageDetails(short=ShortMessage(short_text, title=payout.title))
    notifications.queue_notifications(
        app=direct_recipients.APP, about=about, text=text, drafts=drafts, now=locked.writer.now, details=details
    )


def allocate_payout_portions(locked: BooksTransaction, payout: Payout) -> bool:
    """Divide an approved payout among members; return False if none has shares. The caller saves the payout."""
    decided_on = payout.decided_on or locked.today
    stakes = list(
        queries.filter_stakes_held_on_day(locked.books.stakes.filter(shares__gt=0), decided_on).order_by("pk")
    )
    if all(stake.kind == Stake.Kind.COLLECTIVE for stake in stakes):
        return False

    shares = [stake.shares for stake in stakes]
    amounts = apportionment.apportion_by_stakes(payout.shared_fen, shares)
    portions = [Portion(payout=payout, stake=stake, fen=fen) for stake, fen in zip(stakes, amounts, strict=True)]
    Portion.objects.bulk_create(portions, batch_size=500)

    # The portions of the collective's own shares stay in the account.
    collective_amounts = [portion.fen for portion in portions if portion.stake.kind == Stake.Kind.COLLECTIVE]
    payout.state = State.DECIDED
    payout.members = len(stakes) - len(collective_amounts)
    payout.shares = sum(shares)
    payout.retained = sum(collective_amounts)
    payout.odd = apportionment.count_fen_left_by_rounding(payout.shared_fen, shares)
    payout.proof = hash_payout_portions(portions)

    _notify_payout_recipients(
        locked,
        payout,
        text=f"“{payout.title}”已通过。您可凭邻里卡登录查看金额，也可到服务台查询。",
        short_text="已通过，金额可到服务台查询",
    )
    return True


def stop_revoked_payout(locked: BooksTransaction, payout: Payout) -> None:
    """Stop further payment of a payout whose resolution was revoked. The caller saves the payout.

    A payout that has been paid in part is closed as paid; one with nothing paid becomes a draft again.
    """
    if payout.paid:
        payout.state = State.PAID
        return

    _notify_payout_recipients(
        locked, payout, text=f"“{payout.title}”的决议已撤销，暂不发放。", short_text="决议已撤销，暂不发放"
    )
    payout.portions.all().delete()
    payout.state = State.DRAFT
    payout.members = 0
    payout.shares = 0
    payout.odd = 0
    payout.proof = ""
    payout.retained = 0
    payout.unpaid = 0


def _set_unpaid_households(payout: Payout, payments: Sequence[households.HouseholdPayment]) -> None:
    """Mark exactly these payments as still owed; with none, the payout becomes paid. The caller saves the payout."""
    payout.portions.filter(unpaid=True).update(unpaid=False)
    portions = [portion for payment in payments for portion in payment.portions]
    for portion in portions:
        portion.unpaid = True
    Portion.objects.bulk_update(portions, ["unpaid"], batch_size=200)

    payout.unpaid = sum(payment.fen for payment in payments)
    payout.state = State.DECIDED if payments else State.PAID


def require_payout_payable(payout: Payout) -> None:
    """Refuse to pay a payout that is not decided, or has been paid in full."""
    require(payout.state == State.DECIDED, _("决议生效后才能发放，且不能重复发放。"))


def record_payout_payment(
    *,
    payout: Payout,
    on: date,
    by: Viewer,
    now: datetime,
    receipt: bytes | None = None,
    without: Collection[str] = (),
    key: str = "",
) -> None:
    """Record payment to all unpaid households, except those in `without`, as one line of the account."""
    with books_transaction(payout.books, payout, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_payout_payable(payout)
        earliest_day = payout.in_force_on or on
        require(
            on >= earliest_day, _("发放日期不能早于决议生效日期（%(day)s）。") % {"day": format_full_date(earliest_day)}
        )

        outstanding_payments = households.filter_outstanding_payments(
            payout, households.list_household_payments(payout)
        )
        skipped_payments = [payment for payment in outstanding_payments if payment.key in without]
        is_every_key_outstanding = len(skipped_payments) == len(set(without))
        require(is_every_key_outstanding, _("名单已有变动，请重新勾选。"))
        require(
            not skipped_payments or len(skipped_payments) < len(outstanding_payments),
            _("请只勾选未发放的户，不能全选。"),
        )

        # `paid` is computed from `state` and `unpaid`, so it is read before `_set_unpaid_households` changes them.
        owed_before_fen = payout.payable - payout.paid
        _set_unpaid_households(payout, skipped_payments)
        paid_now_fen = owed_before_fen - payout.unpaid
        line = money.MoneyLineInput(SHARED, paid_now_fen, on, incoming=False, what=payout.title, receipt=receipt)
        money.record_money_lines(payout.thread, [line], by=by, now=now)
        payout.pay_on = on
        facts: dict[str, Any] = {"unpaid": payout.unpaid} if skipped_payments else {}
        locked.save_with_entry(payout, "payout_paid", **facts)


def record_returned_payments(
    *, payout: Payout, payments: Collection[str], on: date, why: str, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Record that some households' payments came back, as when a bank rejects an account, and are owed again.

    `payments` holds the keys of those payments.
    """
    with books_transaction(payout.books, payout, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        all_payments = households.list_household_payments(payout) if payout.paid else []
        # A household's portions are marked unpaid together, so its first one stands for all.
        unpaid_payments = [payment for payment in all_payments if payment.portions[0].unpaid]
        made_payments = [payment for payment in all_payments if not payment.portions[0].unpaid]
        returned_payments = [payment for payment in made_payments if payment.key in payments]
        require(returned_payments and len(returned_payments) == len(set(payments)), _("只有已发放的款项才能登记退回。"))
        paid_lines = money.list_unreversed_money_lines(money.list_money_lines(payout.thread))
        require(on >= min(line.day for line in paid_lines), _("退回日期不能早于发放日期。"))

        returned_fen = sum(payment.fen for payment in returned_payments)
        line = money.MoneyLineInput(RETURNED, returned_fen, on, incoming=True, what=why)
        money.record_money_lines(payout.thread, [line], by=by, now=now)

        _set_unpaid_households(payout, [*returned_payments, *unpaid_payments])
        if payout.revoked:
            stop_revoked_payout(locked, payout)

        locked.save_with_entry(payout, "payout_returned", fen=line.fen, why=why)


def require_payout_withdrawable(payout: Payout) -> None:
    """Refuse to withdraw a payout that a meeting has decided and nobody has been paid from."""
    # A payout with a recorded payment is either PAID or, while some households are still owed, has an `unpaid` sum.
    has_recorded_payment = payout.state == State.PAID or payout.unpaid > 0
    require(payout.state == State.DRAFT or has_recorded_payment, _("方案已通过，如不再发放，须先撤销决议。"))


def withdraw_payout(*, payout: Payout, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Drop an undecided payout plan, or reverse a plan's payments that were recorded by mistake."""
    with books_transaction(payout.books, payout, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_payout_withdrawable(payout)
        if payout.state == State.DRAFT:
            payout.state = State.DROPPED
            payout.why = why
            locked.save_with_entry(payout, "payout_dropped")
            return

        for line in money.list_unreversed_money_lines(money.list_money_lines(payout.thread)):
            money.reverse_money_line(payout.thread, str(line.uuid), why=why, by=by, now=now)

        # Return the payout to how it stood before the first payment, when no household was marked as left out.
        payout.portions.filter(unpaid=True).update(unpaid=False)
        payout.unpaid = 0
        payout.state = State.DECIDED
        if payout.revoked:
            stop_revoked_payout(locked, payout)

        locked.save_with_entry(payout, "payout_unpaid")
