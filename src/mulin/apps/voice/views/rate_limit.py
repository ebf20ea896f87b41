"""The daily limit of voices for one sender. Workers who record for others have none."""

from __future__ import annotations

from datetime import datetime, timedelta

from django import forms
from django.utils.translation import gettext as _

from mulin.core.access import rate_limits
from mulin.core.records import idempotency
from mulin.core.web.pages import Request

DAILY_LIMIT = 30
DAILY_LIMIT_PER_IP = 300  # a telephone network, or the Wi-Fi of a hall, gives a whole neighbourhood one address
DAY = timedelta(days=1)


def _get_submitted_content(form: forms.Form) -> str:
    """Return a form's text followed by the hash of its recording and the sizes of its photos, to recognise a repeat."""
    words: str = form.cleaned_data.get("words") or form.cleaned_data.get("text", "")
    if recording := form.cleaned_data.get("recording"):
        words += recording.sha256
    return words + "".join(f" {photo.size}" for photo in form.cleaned_data.get("photos", ()))


def _consume_daily_attempt(request: Request, content: str, now: datetime) -> bool:
    """Count a submission, and return whether it is within the daily limits.

    The sender is the signed-in person or unit account. For anybody else only the IP address is known, which many
    share: repeated text is limited early, differing text late.
    """
    # A counter's key is "say:<sender or address> <text>"; the text is empty for a known sender.
    if sender := request.viewer.person or request.viewer.ref:
        return rate_limits.consume_rate_limit_attempt(f"say:{sender} ", limit=DAILY_LIMIT, window=DAY, now=now)

    address = rate_limits.get_client_ip(request)
    if not rate_limits.consume_rate_limit_attempt(f"say:{address} {content}", limit=DAILY_LIMIT, window=DAY, now=now):
        return False
    return rate_limits.consume_rate_limit_attempt(f"say-from:{address}", limit=DAILY_LIMIT_PER_IP, window=DAY, now=now)


def reject_over_daily_limit(request: Request, form: forms.Form, *, now: datetime, about: str = "") -> bool:
    """Count a submission and, if its sender is over the daily limit, add a form error and return True.

    The typed text stays in the form. A form without a text is told from others by what it is `about`.
    """
    if request.viewer.can_somewhere("voice.record"):
        return False
    if _consume_daily_attempt(request, about or _get_submitted_content(form), now):
        return False

    # A form that is sent again only shows its receipt and stores nothing.
    if idempotency.is_form_token_used(form.cleaned_data.get("key", "")):
        return False

    form.add_error(None, _("今日提交次数已达上限。请明天再试，或拨打值班电话，由我们为您登记。"))
    return True
