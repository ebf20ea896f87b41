"""Keeping a community's list of goods, and paying for them with saved hours."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date, datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.actions import notices
from mulin.apps.timebank.actions.accounts import (
    MANAGE_HOURS_PERMISSION,
    post_ledger_commands,
    require_redemption_age,
    require_still_resident,
    require_uninvolved_worker,
)
from mulin.apps.timebank.actions.redemptions import require_redemptions_covered
from mulin.apps.timebank.models import Account, Goods, Holder
from mulin.apps.timebank.queries.goods import select_goods
from mulin.apps.timebank.rules.participants import get_actor_ledger_id
from mulin.apps.timebank.rules.purchases import Purchase
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import require
from mulin.engines.ledger import Command, Posted, in_force

MOST_GOODS = 30


def offer_goods(*, community: Place, prices: Mapping[str, int], source: str, by: Viewer, now: datetime) -> None:
    """Add goods, as minutes by name, to a community's list. They replace listed goods of the same name."""
    require_permission_at(by, MANAGE_HOURS_PERMISSION, community.path)
    today = to_local_date(now)

    with transaction.atomic():
        Place.objects.select_for_update(no_key=True).get(pk=community.pk)  # so that no name is listed twice
        listed_goods = select_goods(community.path, since=today)
        for name, minutes in prices.items():
            if not listed_goods.filter(name=name, minutes=minutes, source=source).exists():
                listed_goods.filter(name=name).update(withdrawn_on=today)
                Goods.objects.create(
                    place=community, name=name, minutes=minutes, source=source, set_by=by.ref, set_at=now
                )

        require(listed_goods.count() <= MOST_GOODS, _("每个社区最多上架 %(n)s 种物品。") % {"n": MOST_GOODS})


def withdraw_goods(*, row: Goods, by: Viewer, now: datetime) -> None:
    """Take goods off their list from today."""
    gate.require_permission(by, MANAGE_HOURS_PERMISSION, row)
    Goods.objects.filter(pk=row.pk, withdrawn_on=None).update(withdrawn_on=to_local_date(now))


def redeem_goods(*, holder: Holder, goods: Goods, quantity: int, on: date, by: Viewer, now: datetime, key: str) -> None:
    """Charge a card for goods that were handed over on a day, and tell its holder."""
    gate.require_permission(by, MANAGE_HOURS_PERMISSION, holder)
    person = holder.person
    require_uninvolved_worker(by, holder.place_path, person)
    require(key, _("页面已失效，请刷新后重试。"))

    was_before_departure = person.left_on is not None and on < person.left_on
    if not was_before_departure:
        require_still_resident(person)
    require_redemption_age(person, now)

    was_listed = select_goods(holder.place_path, since=on).filter(pk=goods.pk).exists()
    require(was_listed, _("该物品当天已下架或已调价，请重新选择。"))

    timestamp = ledger_store.to_ledger_timestamp(now)
    rules = in_force(ledger_store.list_ledger_policies(), timestamp)
    purchase = Purchase(goods.uuid, quantity, on)
    payment = Command(
        key=key,
        kind="redeem",
        src=holder.account,
        dst=ledger_store.ISSUE,
        minutes=goods.minutes * quantity,
        at=timestamp,
        made_by=get_actor_ledger_id(by),
        age=rules.redeem_age if rules else None,  # checked above; the real age could never be erased from the ledger
        reason=purchase.reason,
    )

    with transaction.atomic():
        Holder.objects.select_for_update().get(pk=holder.pk)  # a request for help reserves hours under this lock
        (result,) = post_ledger_commands([payment], now=now)
        if not isinstance(result, Posted):  # the form was sent twice
            return

        require(not Account.objects.get(pk=holder.account).owed, _("该卡尚欠时长，请先抵扣或核销，再兑换物品。"))
        require_redemptions_covered(holder)
        notices.notify_goods_redeemed(holder, goods, purchase, key, now, by=by)
