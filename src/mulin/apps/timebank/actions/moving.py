"""Transfers that need no approval: donating to the pool, repaying, and taking back a wrong entry."""

from __future__ import annotations

import uuid
from datetime import datetime

from django.db import transaction
from django.db.models import Q
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.timebank import book
from mulin.apps.timebank.actions.accounts import VERB, carry_out, need_another, need_here
from mulin.apps.timebank.actions.redeeming import need_covered, redeem
from mulin.apps.timebank.models import Account, Holder, Posting
from mulin.apps.timebank.queries.statement import UNDONE
from mulin.apps.timebank.rules.people import known_as, took_part
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal, require
from mulin.engines.ledger import Command

__all__ = ["donate", "redeem", "repay", "take_back"]


def _own(holder: Holder, by: Viewer) -> None:
    """Raise 404 unless the actor owns the account or is a worker of its place."""
    if str(holder.person.uuid) != by.person and not by.can(VERB, holder.place_path):
        raise Http404


def donate(*, holder: Holder, minutes: int, by: Viewer, now: datetime, key: str) -> None:
    """Donate minutes to the public pool, for neighbours who have none."""
    _own(holder, by)
    need_here(holder.person)
    require(key, _("请重新打开这一页。"))
    move = Command(key, "donate", holder.account, book.POOL, minutes, at=book.seconds(now), made_by=known_as(by))
    with transaction.atomic():
        carry_out([move], now=now)
        need_covered(holder)


def take_back(*, holder: Holder, number: int, by: Viewer, now: datetime) -> None:
    """Reverse a mistaken gift, donation, use or grant with a new ledger row; the old row stays."""
    row = Posting.objects.filter(Q(src=holder.account) | Q(dst=holder.account), pk=number, kind__in=UNDONE).first()
    if row is None or not by.can(VERB, holder.place_path):
        raise Http404
    need_another(by, *(one.person for one in Holder.objects.filter(account__in=[row.src, row.dst])))
    if took_part(by, {row.approved_by or row.made_by}):
        raise Refusal(_("这一笔是您记的，要请另一位同事来更正。"))
    back = Command(
        f"{row.key}:back"[-64:],
        "reversal",
        reverses=row.key,
        at=book.seconds(now),
        made_by=row.approved_by or row.made_by,
        approved_by=known_as(by),
        reason="correction",
    )
    carry_out([back], now=now)


def repay(*, holder: Holder, by: Viewer, now: datetime) -> int:
    """Repay what a correction lent to a card, as far as its balance allows; return the minutes repaid."""
    _own(holder, by)
    with transaction.atomic():
        Holder.objects.select_for_update().get(pk=holder.pk)
        card = Account.objects.get(pk=holder.account)
        minutes = min(card.owed, card.posted - card.held_out)
        require(minutes > 0, _("没有可以还的。"))
        at, who = book.seconds(now), known_as(by)
        carry_out(
            [Command(str(uuid.uuid4()), "repay", holder.account, book.DEBT, minutes, at=at, made_by=who)], now=now
        )
    return minutes
