"""Signing in through WeChat's web authorisation, and the page that links and unlinks a card and receipts."""

from __future__ import annotations

import secrets
from contextlib import suppress
from datetime import datetime, timedelta

from django.contrib import auth, messages
from django.db.models import Q, QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.crypto import constant_time_compare
from django.utils.translation import gettext as _
from django.views.decorators.cache import never_cache

from mulin.apps.voice.models import Voice, WeChatLink
from mulin.apps.voice.views.receipt_session import OPENED_AT_SESSION_KEY
from mulin.apps.voice.wechat import links
from mulin.core.access import pending_sign_in, sessions
from mulin.core.access.models import Card
from mulin.core.access.viewers import RECEIPTS_SESSION_KEY
from mulin.core.notifications.official_account import get_sign_in_account_or_404
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, get_posted_action, serve_button

AUTHORISATION_SESSION_KEY = "wechat.asked"  # the authorisation under way
SENDER = "wechat.sender"  # session key: the WeChat user whom it identified
AUTHORISATION_TIMEOUT = timedelta(minutes=10)  # to come back from WeChat
SESSION_LENGTH = timedelta(hours=2)  # signing in again takes one press, so a visit need not outlast its link for long


def _get_session_wechat_user(request: Request, now: datetime) -> links.Sender:
    """Return the hashed openid of the WeChat user identified in this session; empty once that has expired."""
    identified = request.session.get(SENDER)
    if identified and now.timestamp() < identified["until"]:
        macs: links.Sender = identified["macs"]
        return macs
    return []


def _sign_in_with_wechat_links(request: Request, sender: links.Sender) -> bool:
    """Sign in with a WeChat user's linked card and open their receipts; return whether anything was linked."""
    card = links.find_linked_card(sender)
    numbers = set(links.list_linked_receipts(sender).values_list("thread__number", flat=True))
    was_signed_in = bool(request.viewer.ref)

    if card:
        sessions.start_session(request, card.person.login, method=sessions.CARD)
    if numbers:
        request.session[RECEIPTS_SESSION_KEY] = sorted({*request.session.get(RECEIPTS_SESSION_KEY, ()), *numbers})
    # A session that rests on WeChat alone is kept short. A card always starts a new session. Receipts are only added
    # to the present one, so a user who had signed in before keeps the time limit of that sign-in.
    rests_on_wechat = card or (numbers and not was_signed_in)
    if rests_on_wechat:
        request.session.set_expiry(int(SESSION_LENGTH.total_seconds()))
    return bool(card or numbers)


def _start_authorisation(request: Request, now: datetime) -> str:
    """Remember in the session what the visitor asked for; return the `state` that WeChat must send back."""
    state = secrets.token_hex(16)
    request.session[AUTHORISATION_SESSION_KEY] = {
        "state": state,
        "until": int((now + AUTHORISATION_TIMEOUT).timestamp()),
        "link": "link" in request.GET,
        "next": pending_sign_in.clean_redirect_url(request, request.GET.get("next", "")),
    }
    return state


@declare_page_access(everybody=True)
@never_cache
def sign_in_with_wechat(request: Request) -> HttpResponse:
    """Redirect to WeChat's authorisation and handle the return; with `link`, only identify the user for linking."""
    account = get_sign_in_account_or_404()
    now = timezone.now()
    is_back_from_wechat = "state" in request.GET
    if not is_back_from_wechat:
        state = _start_authorisation(request, now)
        return redirect(account.authorize_url(request.build_absolute_uri(request.path), state))

    authorisation = request.session.pop(AUTHORISATION_SESSION_KEY, None)
    is_valid = (
        authorisation
        and now.timestamp() < authorisation["until"]
        and constant_time_compare(authorisation["state"], request.GET["state"])
    )
    openid = ""
    if is_valid and request.GET.get("code"):
        with suppress(OSError):
            openid = account.openid(request.GET["code"])
    if not openid:
        messages.error(request, _("微信授权失败，请重试。"))
        return redirect("voice:wechat")

    sender = links.hash_openid(openid)
    request.session.cycle_key()
    signed_in = False
    if not authorisation["link"]:
        signed_in = _sign_in_with_wechat_links(request, sender)
    request.session[SENDER] = {"macs": sender, "until": int((now + SESSION_LENGTH).timestamp())}

    if signed_in and authorisation["next"]:
        return redirect(authorisation["next"])
    return redirect(reverse("voice:wechat"))


def _find_session_card(request: Request) -> Card | None:
    """Return the card whose PIN was entered in this session, or None."""
    if not request.viewer.person:
        return None
    card_uuid = request.session.get(sessions.CARD_SHOWN)
    return links.list_usable_cards().filter(uuid=card_uuid).first() if card_uuid else None


def _list_session_receipts(request: Request) -> list[Voice]:
    """Return the voices whose receipts were issued or entered in this session and not replaced since."""
    opened_at_by_number = request.session.get(OPENED_AT_SESSION_KEY, {})
    numbers = request.viewer.slips & opened_at_by_number.keys()  # a `slip` is a receipt
    # `slip_mac` is the hash of the receipt's secret, and is empty if the voice has no valid receipt. `left_on` is the
    # day on which a registered speaker moved away or died; their receipts can no longer be used through WeChat.
    voices = Voice.objects.filter(thread__number__in=numbers).exclude(slip_mac="").filter(speaker__left_on=None)

    def is_receipt_unreplaced(voice: Voice) -> bool:
        # `slip_printed_at` is when the current receipt was issued, on paper or on screen. It is None if there is none.
        if not voice.slip_printed_at:
            return False
        return voice.slip_printed_at <= datetime.fromisoformat(opened_at_by_number[voice.thread.number])

    return [voice for voice in voices.select_related("thread").order_by("-pk") if is_receipt_unreplaced(voice)]


def _list_removable_wechat_links(request: Request, sender: links.Sender) -> QuerySet[WeChatLink]:
    """Return the links a visitor may remove: their WeChat's and, for a lost phone, their card's and receipts'."""
    removable = Q(sender_mac__in=sender) | Q(voice__in=_list_session_receipts(request))
    if person := request.viewer.person:
        removable |= Q(card__person__uuid=person) | Q(voice__speaker__uuid=person)
    return WeChatLink.objects.filter(removable)


def _link_to_wechat_user(
    request: Request, sender: links.Sender, card: Card | None, receipts: list[Voice], now: datetime
) -> None:
    for voice in receipts:
        links.link_receipt_to_wechat(sender, voice, now)

    if card:
        links.link_card_to_wechat(sender, card, now)
        # Replacing a link ended the card holder's sessions, but this one must stay.
        card.person.login.refresh_from_db()
        auth.update_session_auth_hash(request, card.person.login)


@declare_page_access(everybody=True, post=True)
@never_cache
def manage_wechat_links(request: Request) -> HttpResponse:
    """Show the card and receipts that this WeChat user can open, and link or unlink them."""
    get_sign_in_account_or_404()
    now = timezone.now()
    sender = _get_session_wechat_user(request, now)
    card = links.find_linked_card(sender)
    receipts = list(links.list_linked_receipts(sender))

    session_card = _find_session_card(request)
    new_card = session_card if session_card != card else None
    new_receipts = [voice for voice in _list_session_receipts(request) if voice not in receipts]
    removable_links = _list_removable_wechat_links(request, sender)

    def remove_links(_form: object) -> None:
        links.delete_wechat_links(removable_links)
        auth.logout(request)

    def add_links(_form: object) -> None:
        if sender and (new_card or new_receipts):
            _link_to_wechat_user(request, sender, new_card, new_receipts, now)
            messages.success(request, _("绑定成功，以后可在微信中一键登录。"))

    buttons = {
        "link": Action(_("绑定当前微信"), add_links, success=""),
        "unlink": Action(_("解除绑定并退出"), remove_links, success=_("已解除绑定并退出。")),
    }
    if get_posted_action(request) in buttons:
        return serve_button(request, buttons, reverse("voice:wechat"))
    if request.method == "POST":
        return redirect("voice:wechat")

    context = {
        "recognised": bool(sender),
        "card": card,
        "receipts": receipts,
        "new_card": new_card,
        "new_receipts": new_receipts,
        "linked": removable_links.exists(),
    }
    return render(request, "voice/wechat.html", context)
