"""Actions on payouts: the plan, each member's portion by the stakes on the decision day, and payment."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterable, Sequence
from datetime import date, datetime

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.collective import board, households, queries
from mulin.apps.collective.actions.transaction import BooksTransaction, books_transaction
from mulin.apps.collective.board_text import format_full_date, format_yuan
from mulin.apps.collective.models import RETURNED, SHARED, Books, Payout, Portion, Stake
from mulin.apps.collective.rules import apportionment
from mulin.core.gate import Viewer
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import direct_recipients, private_notices
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.records import money
from mulin.core.refusals import require

State = Payout.State


def hash_payout_portions(portions: Iterable[Portion]) -> str:
    """Return one SHA-256 hash over the shareholding and amount of every member's portion of a payout."""
    return hashlib.sha256(" ".join(f"{portion.stake.uuid}:{portion.fen}" for portion in portions).encode()).hexdigest()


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
    """Create a payout plan for at most the account's balance less the amounts reserved by other plans."""
    with books_transaction(books, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return books.payouts.get(thread__number=locked.earlier_result)

        require(
            queries.filter_stakes_held_on_day(_list_member_stakes_with_shares(books), locked.today).exists(),
            _("尚未登记成员和份额，无法分配。"),
        )
        require(reserve + welfare < fen, _("提取公积金、公益金后已无可分配金额。"))
        require(pay_on >= locked.today, _("计划发放日期不能早于今天。"))

        reserved_fen = sum(
            open_payout.fen - open_payout.paid
            for open_payout in books.payouts.filter(state__in=[State.DRAFT, State.DECIDED])
        )
        available_fen = board.compute_account_summary(books, locked.today, locked.today)["closing"] - reserved_fen
        require(fen <= available_fen, _("扣除其他方案后，账面结余仅 %(left)s。") % {"left": format_yuan(available_fen)})

        payout = Payout(
            books=books, title=title, fen=fen, reserve=reserve, welfare=welfare, pay_on=pay_on, source=source
        )
        payout.thread = locked.open_thread("payout", f"{books.group.name}{title}", payout.state)
        locked.save_with_entry(payout, "payout_planned")

    return payout


def _notify_payout_recipients(locked: BooksTransaction, payout: Payout, text: str, news: str) -> None:
    """Notify a payout's recipients, omitting amounts because a go-between may read the message aloud."""
    private_notices.cancel_pending_private_notices(
        [payout.thread.number], now=locked.writer.now
    )  # each decision replaces the one before
    living_portions = payout.portions.filter(stake__person__left_on=None).select_related("stake__person")
    drafts = [
        direct_recipients.build_person_addressee(portion.stake.person)
        for portion in living_portions.order_by("pk")
        if portion.stake.person
    ]
    about = payout.thread.number
    details = notifications.MessageDetails(short=ShortMessage(news, title=payout.title))
    notifications.queue_notifications(
        app=direct_recipients.APP, about=about, text=text, drafts=drafts, now=locked.writer.now, details=details
    )


def allocate_payout_portions(held: BooksTransaction, row: Payout) -> bool:
    """Divide an approved payout among members; return False if none has shares. The caller saves the payout."""
    decided_on = row.decided_on or held.today
    stakes = list(queries.filter_stakes_held_on_day(held.books.stakes.filter(shares__gt=0), decided_on).order_by("pk"))
    if all(stake.kind == Stake.Kind.COLLECTIVE for stake in stakes):
        return False

    shares = [stake.shares for stake in stakes]
    amounts = apportionment.apportion_by_stakes(row.shared, shares)
    portions = [Portion(payout=row, stake=stake, fen=fen) for stake, fen in zip(stakes, amounts, strict=True)]
    Portion.objects.bulk_create(portions, batch_size=500)

    collective_amounts = [portion.fen for portion in portions if portion.stake.kind == Stake.Kind.COLLECTIVE]
    row.state = State.DECIDED
    row.members = len(stakes) - len(collective_amounts)
    row.shares = sum(shares)
    row.retained = sum(collective_amounts)
    row.odd = apportionment.count_fen_left_by_rounding(row.shared, shares)
    row.proof = hash_payout_portions(portions)

    _notify_payout_recipients(
        held, row, f"“{row.title}”已通过。您可凭邻里卡登录查看金额，也可到服务台查询。", "已通过，金额可到服务台查询"
    )
    return True


def stop_revoked_payout(held: BooksTransaction, row: Payout) -> None:
    """Stop further payment of a payout whose resolution was revoked. The caller saves the payout."""
    if row.paid:
        row.state = State.PAID
        return

    _notify_payout_recipients(held, row, f"“{row.title}”的决议已撤销，暂不发放。", "决议已撤销，暂不发放")
    row.portions.all().delete()
    row.state = State.DRAFT
    row.members = 0
    row.shares = 0
    row.odd = 0
    row.proof = ""
    row.retained = row.unpaid = 0


def _set_unpaid_households(payout: Payout, payments: Sequence[households.HouseholdPayment]) -> None:
    payout.portions.filter(unpaid=True).update(unpaid=False)
    portions = [portion for payment in payments for portion in payment.portions]
    for portion in portions:
        portion.unpaid = True
    Portion.objects.bulk_update(portions, ["unpaid"], batch_size=200)

    payout.unpaid = sum(payment.fen for payment in payments)
    payout.state = State.DECIDED if payments else State.PAID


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
    row = payout
    with books_transaction(row.books, row, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require(row.state == State.DECIDED, _("决议生效后才能发放，且不能重复发放。"))
        since = row.in_force_on or on
        require(on >= since, _("发放日期不能早于决议生效日期（%(day)s）。") % {"day": format_full_date(since)})
        waiting = households.filter_outstanding_payments(row, households.list_household_payments(row))
        left = [one for one in waiting if one.key in without]
        owed = row.payable - row.paid
        require(len(left) == len(set(without)), _("名单已有变动，请重新勾选。"))
        require(not left or len(left) < len(waiting), _("请只勾选未发放的户，不能全选。"))
        _set_unpaid_households(row, left)
        line = money.MoneyLineInput(SHARED, owed - row.unpaid, on, incoming=False, what=row.title, receipt=receipt)
        money.record_money_lines(row.thread, [line], by=by, now=now)
        row.pay_on = on
        locked.save_with_entry(row, "payout_paid", **({"unpaid": row.unpaid} if left else {}))


def record_returned_payments(
    *, payout: Payout, payments: Collection[str], on: date, why: str, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Record that some households' payments came back, as when a bank rejects an account, and are owed again."""
    row = payout
    with books_transaction(row.books, row, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        listed = households.list_household_payments(row) if row.paid else []
        back = [one for one in listed if one.key in payments and not one.portions[0].unpaid]
        require(back and len(back) == len(set(payments)), _("只有已发放的款项才能登记退回。"))
        first = min(line.day for line in money.list_unreversed_money_lines(money.list_money_lines(row.thread)))
        require(on >= first, _("退回日期不能早于发放日期。"))
        line = money.MoneyLineInput(RETURNED, sum(one.fen for one in back), on, incoming=True, what=why)
        money.record_money_lines(row.thread, [line], by=by, now=now)
        _set_unpaid_households(row, [*back, *(one for one in listed if one.portions[0].unpaid)])
        if row.revoked:
            stop_revoked_payout(locked, row)

        locked.save_with_entry(row, "payout_returned", fen=line.fen, why=why)


def withdraw_payout(*, payout: Payout, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Drop an undecided payout plan, or reverse a plan's payments that were recorded by mistake."""
    row = payout
    with books_transaction(row.books, row, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require(row.state in {State.DRAFT, State.PAID} or row.unpaid, _("方案已通过，如不再发放，须先撤销决议。"))
        if row.state == State.DRAFT:
            row.state = State.DROPPED
            row.why = why
            locked.save_with_entry(row, "payout_dropped")
            return

        for line in money.list_unreversed_money_lines(money.list_money_lines(row.thread)):
            money.reverse_money_line(row.thread, str(line.uuid), why=why, by=by, now=now)

        _set_unpaid_households(row, [])
        row.state = State.DECIDED
        if row.revoked:
            stop_revoked_payout(locked, row)

        locked.save_with_entry(row, "payout_unpaid")
