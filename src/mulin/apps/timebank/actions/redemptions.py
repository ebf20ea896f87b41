"""Redeeming saved hours for help; the hours pass to the helper only when the help is approved."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from django.db import transaction
from django.db.models import Sum
from django.utils.translation import gettext as _

from mulin.apps.timebank.actions import helping
from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION, require_redemption_age, require_still_resident
from mulin.apps.timebank.models import Account, Help, Holder, Service
from mulin.apps.timebank.rules.refusal_text import describe_ledger_refusal, format_minutes
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.records import idempotency
from mulin.core.refusals import require

State = Help.State
UNPAID = (State.ASKED, State.PLANNED, State.GIVEN, State.CONFIRMED)


def _sum_reserved_minutes(person: Person) -> int:
    """Return the minutes that a person has agreed to pay (`redeemed`) for help that is not yet approved."""
    unpaid_sessions = Help.objects.filter(served=person, from_card=True, state__in=UNPAID)
    return unpaid_sessions.aggregate(n=Sum("redeemed"))["n"] or 0


def _get_free_minutes(person: Person) -> int:
    """Return a card's balance, less what the ledger holds for pending transfers; refuse a card that is not open."""
    card = Account.objects.filter(pk__in=Holder.objects.filter(person=person).values("account")).first()
    if card is None:
        return 0

    require(card.status == "open", describe_ledger_refusal(f"account_{card.status}"))
    return card.posted - card.held_out


def _require_minutes_within(minutes: int, most_minutes: int) -> None:
    require(minutes <= most_minutes, describe_ledger_refusal(code="floor", detail=f"room={max(0, most_minutes)}"))


def _require_reserve_kept(person: Person, minutes_left: int) -> None:
    if reserved_minutes := _sum_reserved_minutes(person):
        message = _("卡内须保留 %(time)s，用于已兑换但未完成的服务。如需使用这部分时长，请先取消该服务。")
        require(minutes_left >= reserved_minutes, message % {"time": format_minutes(reserved_minutes)})


def require_redemptions_covered(holder: Holder) -> None:
    """Refuse if a transfer in this transaction left too few minutes to pay for the holder's open redemptions."""
    card = Account.objects.get(pk=holder.account)
    _require_reserve_kept(holder.person, card.posted - card.held_out)


def require_gift_covered(person: Person, minutes: int) -> None:
    """Refuse unless a person's card holds this many minutes, besides those reserved for help."""
    free_minutes = _get_free_minutes(person)
    _require_minutes_within(minutes, free_minutes)
    _require_reserve_kept(person, free_minutes - minutes)


def require_spendable_minutes(person: Person, minutes: int, now: datetime) -> None:
    """Refuse unless a person may spend this many minutes on top of those reserved for other help."""
    require_still_resident(person)
    require_redemption_age(person, now)
    require(minutes > 0, _("时长须大于 0 分钟。"))

    _require_minutes_within(minutes, _get_free_minutes(person) - _sum_reserved_minutes(person))
    require(timedelta(minutes=minutes) <= helping.MAX_HELP_DURATION, _("单次预约最长 12 小时，请分次预约。"))


def redeem_hours(
    *,
    holder: Holder,
    minutes: int,
    by: Viewer,
    now: datetime,
    service: str = "",
    words: str = "",
    on: date | None = None,
    key: str = "",
) -> Help:
    """Request help to be paid with at most this many minutes; if nobody helps, they stay on the card."""
    gate.require_permission(by, MANAGE_HOURS_PERMISSION, holder)
    with transaction.atomic():
        saved_uuid = idempotency.claim_form_token(key, now=now)
        if saved_uuid is not None:
            return Help.objects.get(uuid=saved_uuid)

        person = Holder.objects.select_for_update().get(pk=holder.pk).person
        require_spendable_minutes(person, minutes, now)
        help_session = helping.request_or_offer_help(
            person=person,
            service=service or Service.VISIT,
            words=words,
            is_offer=False,
            from_card=True,
            on=on,
            by=by,
            now=now,
        )
        help_session.redeemed = minutes
        help_session.save(update_fields=["redeemed"])
        idempotency.store_form_token_result(key, str(help_session.uuid))

    return help_session
