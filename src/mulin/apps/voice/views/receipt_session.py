"""Session storage of the receipts opened during a visit."""

from __future__ import annotations

from django.utils import timezone

from mulin.core.access.viewers import RECEIPTS_SESSION_KEY
from mulin.core.web.pages import Request

KEYS = "slip-keys"  # session key: form tokens by number, from which a fresh secret can be shown again in this visit
OPENED = "slips-opened"  # session key: when each secret was made or typed


def remember_receipt(request: Request, number: str, *, key: str = "") -> None:
    """Let this session act as a receipt's holder; with the form token, the next page can show its secret."""
    request.session[RECEIPTS_SESSION_KEY] = sorted({*request.session.get(RECEIPTS_SESSION_KEY, ()), number})
    request.session[OPENED] = {**request.session.get(OPENED, {}), number: timezone.now().isoformat()}
    if key:
        request.session[KEYS] = {**request.session.get(KEYS, {}), number: key}
