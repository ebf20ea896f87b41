"""Session storage of the receipts opened during a visit."""

from __future__ import annotations

from django.utils import timezone

from mulin.core.access.viewers import RECEIPTS_SESSION_KEY
from mulin.core.web.pages import Request

# Form tokens by receipt number. A new receipt's secret is derived from its token, so it can be shown again.
FORM_TOKENS_SESSION_KEY = "slip-keys"
OPENED = "slips-opened"  # session key: when each secret was made or typed


def remember_receipt_in_session(request: Request, number: str, *, key: str = "") -> None:
    """Let this session act as a receipt's holder; with the form token, the next page can show its secret."""
    request.session[RECEIPTS_SESSION_KEY] = sorted({*request.session.get(RECEIPTS_SESSION_KEY, ()), number})
    request.session[OPENED] = {**request.session.get(OPENED, {}), number: timezone.now().isoformat()}
    if key:
        request.session[FORM_TOKENS_SESSION_KEY] = {**request.session.get(FORM_TOKENS_SESSION_KEY, {}), number: key}
