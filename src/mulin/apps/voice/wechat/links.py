"""The card and receipts that a WeChat user may open; linking writes no register entry.

A sender is the list of an openid's MACs, the one under the server's current key first.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db import transaction
from django.db.models import F, Q, QuerySet

from mulin.apps.voice.models import Voice, WeChatLink, WeChatMessage
from mulin.core.access import tokens
from mulin.core.access.actions.logins import end_sessions
from mulin.core.access.models import Card, Login
from mulin.core.people.merging import MergeContext
from mulin.core.people.models import Person

Sender = Sequence[str]


def hash_openid(openid: str) -> Sender:
    """Return the MACs that stand for an openid in tables and sessions."""
    return tokens.compute_macs_for_all_keys("wechat", openid)


def list_usable_cards() -> QuerySet[Card]:
    """Return the cards with which somebody can sign in."""
    cards = Card.objects.filter(revoked_at=None, locked_at=None, person__left_on=None, person__login__is_active=True)
    return cards.select_related("person__place", "person__login")


def find_linked_card(sender: Sender) -> Card | None:
    """Return the card linked to a WeChat user, if it can still sign in."""
    linked = WeChatLink.objects.filter(sender_mac__in=sender).values("card")
    return list_usable_cards().filter(pk__in=linked).first()


def list_linked_receipts(sender: Sender) -> QuerySet[Voice]:
    """Return the voices whose receipts a WeChat user linked and that are still valid, newest first."""
    linked = WeChatLink.objects.filter(sender_mac__in=sender, slip_mac=F("voice__slip_mac")).exclude(slip_mac="")
    voices = Voice.objects.filter(pk__in=linked.values("voice"), speaker__left_on=None)
    return voices.select_related("thread").order_by("-pk")


def link_receipt_to_wechat(sender: Sender, voice: Voice, now: datetime) -> None:
    """Let a WeChat user open a voice's receipt, replacing whoever linked it before."""
    current_mac = sender[0]
    values = {"sender_mac": current_mac, "slip_mac": voice.slip_mac, "linked_at": now}
    WeChatLink.objects.update_or_create(voice=voice, defaults=values)


def link_card_to_wechat(sender: Sender, card: Card, now: datetime) -> None:
    """Let a WeChat user sign in with a card; each user has one card, and each card one user."""
    with transaction.atomic():
        of_sender = Q(sender_mac__in=sender)
        other_cards_of_sender = of_sender & ~Q(card=card) & ~Q(card=None)
        other_senders_of_card = Q(card=card) & ~of_sender
        delete_wechat_links(WeChatLink.objects.filter(other_cards_of_sender | other_senders_of_card))

        current_mac = sender[0]
        WeChatLink.objects.update_or_create(card=card, defaults={"sender_mac": current_mac, "linked_at": now})


def delete_wechat_links(rows: QuerySet[WeChatLink]) -> None:
    """Delete WeChat links and end the sessions of the people whose cards they linked."""
    with transaction.atomic():
        for login in Login.objects.filter(person__in=rows.exclude(card=None).values("card__person")):
            end_sessions(login)
        WeChatMessage.objects.filter(sender_mac__in=rows.values("sender_mac")).update(sender_mac="")
        rows.delete()


def list_person_wechat_links(*people: Person) -> QuerySet[WeChatLink]:
    """Return the WeChat links of these people's cards and voices."""
    return WeChatLink.objects.filter(Q(card__person__in=people) | Q(voice__speaker__in=people))


def delete_merged_wechat_links(work: MergeContext) -> None:
    """Delete the WeChat links of two merged person records, so that neither opens what the other held."""
    delete_wechat_links(list_person_wechat_links(work.kept, work.other))
