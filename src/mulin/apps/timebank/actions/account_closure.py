"""Closing a time-bank card: debts are repaid, and the rest goes to an heir or to the public pool."""

from __future__ import annotations

import uuid
from datetime import datetime

from django.db import transaction
from django.db.models import Q
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION, get_or_open_account, post_ledger_commands
from mulin.apps.timebank.models import Account, Application, Help, Holder
from mulin.apps.timebank.rules.participants import get_actor_ledger_id
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal, require
from mulin.engines.ledger import Command, in_force


def _compute_heir_remaining_minute_limit(heir: Holder, now: datetime) -> int | None:
    """Return how many more minutes an heir's time-bank card may hold under today's rules; None if unlimited."""
    rules = in_force(ledger_store.list_ledger_policies(), ledger_store.to_ledger_timestamp(now))
    heir_card = Account.objects.get(pk=heir.account)
    if rules is None or rules.store_cap is None:
        return None
    return max(0, rules.store_cap - heir_card.posted - heir_card.held_in)


def require_card_can_close(holder: Holder, card: Account) -> None:
    """Refuse a closed card, one with minutes on hold or unapproved help, and one whose debt exceeds its balance."""
    require(card.status != "closed", _("该卡已注销。"))
    require(not card.held_in and not card.held_out, _("该卡还有一笔记录待复核，复核后才能注销。"))

    open_applications = Application.objects.filter(person=holder.person, state=Application.State.ASKED)
    require(
        not open_applications.filter(kind=Application.Kind.CARRY).exists(), _("该卡的原有余额待审核，请先处理再注销。")
    )

    unapproved_helps = Help.objects.filter(state__in=[Help.State.GIVEN, Help.State.CONFIRMED])
    unapproved_count = unapproved_helps.filter(
        Q(helper=holder.person) | Q(served=holder.person, from_card=True)
    ).count()
    if unapproved_count:
        text = ngettext(
            "还有 %(n)s 次服务待确认或审核。请先处理再注销，以免时长丢失。",
            "还有 %(n)s 次服务待确认或审核。请先处理再注销，以免时长丢失。",
            unapproved_count,
        )
        raise Refusal(text % {"n": unapproved_count})

    if card.owed > card.posted:
        shortfall = format_minutes(card.owed - card.posted)
        raise Refusal(_("该卡尚欠 %(short)s。请先申请核销，经同事审核通过后再注销。") % {"short": shortfall})


def close_time_bank_card(
    *, row: Holder, by: Viewer, now: datetime, heir: Person | None = None, relation: str = ""
) -> tuple[int, int]:
    """Close the card of somebody who moved away or died; return the minutes given to the heir and to the pool.

    Everything is posted together or not at all. What the heir may not store goes to the public pool.
    """
    gate.require_permission(by, MANAGE_HOURS_PERMISSION, row)
    with transaction.atomic():
        row = Holder.objects.select_for_update().get(pk=row.pk)
        card = Account.objects.get(pk=row.account)
        require_card_can_close(row, card)

        commands = list[Command]()
        timestamp = ledger_store.to_ledger_timestamp(now)
        actor_id = get_actor_ledger_id(by)

        def add_ledger_command(kind: str, dst: int = 0, minutes: int = 0) -> None:
            gift_relation = relation if kind == "gift" else None
            commands.append(
                Command(
                    key=str(uuid.uuid4()),
                    kind=kind,
                    src=row.account,
                    dst=dst,
                    minutes=minutes,
                    at=timestamp,
                    made_by=actor_id,
                    relation=gift_relation,
                )
            )

        if card.status == "frozen":
            add_ledger_command("thaw")
        if card.owed:
            add_ledger_command("repay", ledger_store.DEBT, card.owed)

        remaining_minutes = card.posted - card.owed  # `posted` is the balance
        heir_minutes = 0
        if heir is not None and remaining_minutes:
            require(relation, _("请选择与持卡人的关系。"))
            heir_holder = get_or_open_account(heir, by=by, now=now)
            heir_limit = _compute_heir_remaining_minute_limit(heir_holder, now)
            heir_minutes = remaining_minutes if heir_limit is None else min(remaining_minutes, heir_limit)
            if heir_minutes:
                add_ledger_command("gift", heir_holder.account, heir_minutes)

        pool_minutes = remaining_minutes - heir_minutes
        if pool_minutes:
            add_ledger_command("donate", ledger_store.POOL, pool_minutes)

        add_ledger_command("close")
        post_ledger_commands(commands, now=now)
    return heir_minutes, pool_minutes
