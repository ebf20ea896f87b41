"""Transfers that need no approval: donating to the pool, repaying, and taking back a wrong entry."""

from __future__ import annotations

import uuid
from datetime import datetime

from django.db import transaction
from django.db.models import Q
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.actions import notices
from mulin.apps.timebank.actions.accounts import (
    MANAGE_HOURS_PERMISSION,
    post_ledger_commands,
    require_still_resident,
)
from mulin.apps.timebank.actions.redemptions import redeem_hours, require_redemptions_covered
from mulin.apps.timebank.models import Account, Holder, Posting
from mulin.apps.timebank.queries.statement import REVERSIBLE_KINDS
from mulin.apps.timebank.rules.participants import get_actor_ledger_id, is_viewer_among_participants
from mulin.core.access.second_person import require_second_person
from mulin.core.gate import Viewer
from mulin.core.refusals import require
from mulin.engines.ledger import Command

__all__ = ["donate_minutes_to_public_pool", "redeem_hours", "repay_time_bank_debt", "reverse_ledger_posting"]


def _require_owner_or_worker(holder: Holder, by: Viewer) -> None:
    """Raise 404 unless the actor owns the account or is a worker of its place."""
    if str(holder.person.uuid) != by.person and not by.can(MANAGE_HOURS_PERMISSION, holder.place_path):
        raise Http404


def donate_minutes_to_public_pool(*, holder: Holder, minutes: int, by: Viewer, now: datetime, key: str) -> None:
    """Donate minutes to the public pool, for neighbours who have none."""
    _require_owner_or_worker(holder, by)
    require_still_resident(holder.person)
    require(key, _("页面已失效，请刷新后重试。"))

    donation = Command(
        key=key,
        kind="donate",
        src=holder.account,
        dst=ledger_store.POOL,
        minutes=minutes,
        at=ledger_store.to_ledger_timestamp(now),
        made_by=get_actor_ledger_id(by),
    )
    with transaction.atomic():
        post_ledger_commands([donation], now=now)
        require_redemptions_covered(holder)


def get_reversible_posting(holder: Holder, number: int, by: Viewer) -> Posting:
    """Return a posting of a card that the actor may reverse; refuse whoever had a part in it."""
    posting = Posting.objects.filter(
        Q(src=holder.account) | Q(dst=holder.account), pk=number, kind__in=REVERSIBLE_KINDS
    ).first()
    if posting is None or not by.can(MANAGE_HOURS_PERMISSION, holder.place_path):
        raise Http404

    accounts = [account for account in (posting.src, posting.dst) if account is not None]
    parties = Holder.objects.filter(account__in=accounts)
    people = [party.person for party in parties]
    is_own_card = is_viewer_among_participants(by, people)
    responsible_id = posting.approved_by or posting.made_by
    require_second_person(
        by,
        MANAGE_HOURS_PERMISSION,
        holder.place_path,
        is_barred=lambda viewer: is_viewer_among_participants(viewer, [responsible_id, *people]),
        why=_("此事与您本人有关，请交由同事办理。") if is_own_card else _("该记录由您登记，请交由其他同事更正。"),
    )
    return posting


def reverse_ledger_posting(*, holder: Holder, number: int, by: Viewer, now: datetime) -> None:
    """Reverse a mistaken gift, donation, purchase, grant or old balance with a new ledger row; the old row stays."""
    posting = get_reversible_posting(holder, number, by)

    # The ledger accepts a reversal only with two different people on it. These are the person responsible for the
    # mistaken posting (`made_by`) and the actor, as the colleague who agrees to take it back (`approved_by`).
    reversal = Command(
        key=f"{posting.key}:back"[-64:],  # the longest key that the ledger takes
        kind="reversal",
        reverses=posting.key,
        at=ledger_store.to_ledger_timestamp(now),
        made_by=posting.approved_by or posting.made_by,
        approved_by=get_actor_ledger_id(by),
        reason="correction",
    )
    with transaction.atomic():
        post_ledger_commands([reversal], now=now)
        notices.withdraw_posting_notices(posting.key, now)


def require_repayable_minutes(card: Account) -> int:
    """Return how much of a card's debt its balance can repay, and refuse if that is nothing."""
    available_minutes = card.posted - card.held_out  # the balance, less what is on hold
    minutes = min(card.owed, available_minutes)
    require(minutes > 0, _("无法抵扣：该卡不欠时长，或没有可用余额。"))
    return minutes


def repay_time_bank_debt(*, holder: Holder, by: Viewer, now: datetime) -> int:
    """Repay a card's debt from corrected hours, as far as its balance allows; return the minutes repaid."""
    _require_owner_or_worker(holder, by)
    with transaction.atomic():
        Holder.objects.select_for_update().get(pk=holder.pk)  # only to lock the row
        card = Account.objects.get(pk=holder.account)
        minutes = require_repayable_minutes(card)

        repayment = Command(
            key=str(uuid.uuid4()),
            kind="repay",
            src=holder.account,
            dst=ledger_store.DEBT,
            minutes=minutes,
            at=ledger_store.to_ledger_timestamp(now),
            made_by=get_actor_ledger_id(by),
        )
        post_ledger_commands([repayment], now=now)

    return minutes
