"""A new receipt as a PDF. WeChat hands a download to another browser, so the address carries the code, encrypted."""

from __future__ import annotations

from base64 import urlsafe_b64encode
from datetime import datetime, timedelta

from cryptography.fernet import Fernet, InvalidToken
from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.crypto import salted_hmac
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import receipts
from mulin.apps.voice.models import Voice
from mulin.apps.voice.paper import render_receipts_pdf
from mulin.apps.voice.views.receipt_session import FORM_TOKENS_SESSION_KEY
from mulin.core import gate
from mulin.core.web.pages import Request, declare_page_access

PRINT_LINK_LIFETIME = timedelta(minutes=30)  # short, because it stays in the other browser's history


def find_session_secret(request: Request, voice: Voice) -> str:
    """Return the secret of a receipt that this session made, or ""."""
    number = voice.thread.number
    form_token = request.session.get(FORM_TOKENS_SESSION_KEY, {}).get(number, "")
    secret = receipts.derive_receipt_secret(number, form_token) if form_token else ""
    return secret if secret and receipts.is_receipt_secret_valid(voice, secret) else ""


def _build_cipher(number: str) -> Fernet:
    return Fernet(urlsafe_b64encode(salted_hmac("mulin.voice.print", number, algorithm="sha256").digest()))


def build_print_url(number: str, secret: str, now: datetime) -> str:
    """Return the address of a receipt's PDF, which any browser can open for a while."""
    token = _build_cipher(number).encrypt_at_time(secret.encode(), int(now.timestamp()))
    return reverse("voice:said_pdf", args=[number], query={"t": token.decode()})


def _find_linked_secret(token: str, voice: Voice, now: datetime) -> str:
    lifetime = int(PRINT_LINK_LIFETIME.total_seconds())
    try:
        secret = _build_cipher(voice.thread.number).decrypt_at_time(token.encode(), lifetime, int(now.timestamp()))
    except InvalidToken:
        return ""
    return secret.decode() if receipts.is_receipt_secret_valid(voice, secret.decode()) else ""


@declare_page_access(everybody=True)
def download_new_receipt(request: Request, number: str) -> HttpResponse:
    """Return a new receipt as a PDF, to the session that made it or to whoever has its fresh link."""
    voice = get_object_or_404(Voice.objects.select_related("thread"), thread__number=number)
    token = request.GET.get("t", "")
    secret = find_session_secret(request, voice) if gate.has_permission(request.viewer, "own", voice) else ""
    secret = secret or _find_linked_secret(token, voice, timezone.now())
    if secret:
        return render_receipts_pdf(request, [receipts.Receipt(voice, secret)], "a5")
    if not token:
        raise Http404

    messages.info(request, _("打印链接已过期。请回到原来的页面，刷新后再点“打印”。"))
    return redirect(reverse("voice:slip_door", query={"number": number}))
