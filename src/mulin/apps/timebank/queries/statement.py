"""The statement of a time-bank card: its balance, and its ledger rows as readable lines."""

from __future__ import annotations

import json
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from django.db.models import Q
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.models import Account, Goods, Posting, Service
from mulin.apps.timebank.rules.purchases import parse_purchase
from mulin.core.dates import to_act_moment
from mulin.engines.ledger import in_force, lapsing

EFFECTIVE_PHASES = ("posted", "settled")
# What a worker may take back; help has its own correction.
REVERSIBLE_KINDS = frozenset({"gift", "donate", "redeem", "grant", "carry"})
INCOMING_LABELS: dict[str, str | Promise] = {
    "earn": _("帮助邻居"),
    "exchange": _("帮助邻居"),
    "gift": _("亲属转入"),
    "join": _("从您的另一张卡转入"),
    "grant": _("公益时间池资助"),
    "carry": _("原有余额转入"),
    "reversal": _("更正退回"),
    "debt": _("更正垫付"),
    "receive": _("其他社区转入"),
    "writeoff": _("所欠时长已核销"),
}
OUTGOING_LABELS: dict[str, str | Promise] = {
    "exchange": _("接受邻居服务"),
    "gift": _("转赠亲属"),
    "join": _("转入您的另一张卡"),
    "donate": _("捐给公益时间池"),
    "redeem": _("兑换服务"),
    "surplus": _("超过上限，转入公益时间池"),
    "reversal": _("更正冲回"),
    "repay": _("归还垫付时长"),
    "lapse": _("已过期"),
    "send": _("转往其他社区"),
}


@dataclass(frozen=True)
class StatementLine:
    """One line of a card's statement: time, description, signed minutes and the resulting balance.

    `reversible_number` is its ledger row number if a worker may reverse it at the counter, else 0.
    """

    at: datetime
    what: str
    minutes: int
    balance: int
    reversible_number: int = 0


@dataclass(frozen=True)
class CardStatement:
    """A time-bank account as its holder reads it, latest line first."""

    account: int
    balance: int
    status: str
    minutes_in_review: int
    owed: int
    lines: tuple[StatementLine, ...]


def compute_expired_minutes(account: int, now: datetime) -> int:
    """Return an account's minutes that have expired under today's rules; 0 if these rules have no expiry."""
    timestamp = ledger_store.to_ledger_timestamp(now)
    rules = in_force(ledger_store.list_ledger_policies(), timestamp)
    if rules is None or rules.expiry_days is None:
        return 0

    postings: list[Any] = list(Posting.objects.filter(Q(src=account) | Q(dst=account)).order_by("number"))
    return lapsing(postings, account, timestamp, rules)


def _describe_ledger_posting(posting: Posting, basis_by_number: dict[int, str], *, is_incoming: bool) -> str:
    """Return a posting's label; for help, with the service named in its `basis`, the JSON of its evidence."""
    labels = INCOMING_LABELS if is_incoming else OUTGOING_LABELS
    label = str(labels.get(posting.kind, posting.kind))

    basis = posting.basis
    if posting.settles:
        basis = basis_by_number.get(posting.settles, basis)

    if posting.kind in {"earn", "exchange"} and basis:
        service = json.loads(basis).get("visit", {}).get("service", "")
        if service in Service.values:
            return f"{label} · {Service(service).label}"
    return label


def build_card_statement(account: int) -> CardStatement:
    """Build an account's statement with every posting that changed its balance."""
    ledger_account = Account.objects.filter(pk=account).first()
    touches_account = Q(src=account) | Q(dst=account)
    postings = list(Posting.objects.filter(touches_account, phase__in=EFFECTIVE_PHASES).order_by("-number"))
    reversed_numbers = {posting.reverses for posting in postings if posting.reverses}

    # A posting that settles a held one is described by the held one's basis.
    held_numbers = [posting.settles for posting in postings if posting.settles]
    basis_by_number: dict[int, str] = {}
    if held_numbers:
        basis_by_number = dict(Posting.objects.filter(number__in=held_numbers).values_list("number", "basis"))

    purchases = {posting.number: parse_purchase(posting.basis) for posting in postings if posting.kind == "redeem"}
    bought_goods = Goods.objects.filter(uuid__in={purchase.goods for purchase in purchases.values() if purchase})
    goods_names = dict(bought_goods.values_list("uuid", "name"))

    lines = []
    for posting in postings:
        is_incoming = posting.dst == account
        balance = posting.dst_after if is_incoming else posting.src_after
        minutes = posting.minutes if is_incoming else -posting.minutes

        at = datetime.fromtimestamp(posting.at, UTC)
        description = _describe_ledger_posting(posting, basis_by_number, is_incoming=is_incoming)
        if purchase := purchases.get(posting.reverses or posting.number):
            if not posting.reverses:
                at = to_act_moment(purchase.day, at)
                description = str(_("兑换物品"))
            description += " · " + _("%(name)s（%(n)s 份）") % {
                "name": goods_names[purchase.goods],
                "n": purchase.quantity,
            }

        is_added_by_engine = "#" in posting.key  # a further row of a command, not the command's own
        is_reversed = posting.number in reversed_numbers
        is_reversible = posting.kind in REVERSIBLE_KINDS and not is_reversed and not is_added_by_engine
        undo_number = posting.number if is_reversible else 0
        lines.append(
            StatementLine(
                at=at,
                what=description,
                minutes=minutes,
                balance=balance or 0,
                reversible_number=undo_number,
            )
        )

    if ledger_account is None:
        return CardStatement(account, balance=0, status="open", minutes_in_review=0, owed=0, lines=tuple(lines))
    return CardStatement(
        account,
        balance=ledger_account.posted,
        status=ledger_account.status,
        minutes_in_review=ledger_account.held_in,
        owed=ledger_account.owed,
        lines=tuple(lines),
    )
