"""The session state between the password and the second factor."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime, timedelta

from django.conf import settings
from django.http import HttpRequest
from django.utils.crypto import constant_time_compare
from django.utils.http import url_has_allowed_host_and_scheme

from mulin.core.access.models import Login
from mulin.core.registry import Registry

KEY = "access.pending"
TIMEOUT = timedelta(minutes=10)
_LANDINGS: Registry[object, Callable[[Login], str]] = Registry()


def start_pending_sign_in(request: HttpRequest, login: Login, *, onward: str, now: datetime) -> None:
    """Store in a fresh session that the password was right, until the remaining sign-in steps are done."""
    request.session.flush()
    request.session[KEY] = {
        "login": str(login.uuid),
        "at": int(now.timestamp()),
        "hash": login.get_session_auth_hash(),
        "next": onward,
    }


def find_pending_login(request: HttpRequest, *, now: datetime) -> Login | None:
    """Return the half-signed-in login; None after ten minutes, a password change or its being disabled."""
    pending = request.session.get(KEY)
    if not pending or now.timestamp() - pending["at"] >= TIMEOUT.total_seconds():
        return None
    login = Login.objects.select_related("group", "person").filter(uuid=pending["login"], is_active=True).first()
    if login is None or not constant_time_compare(pending["hash"], login.get_session_auth_hash()):
        return None
    return login


def get_pending_next_url(request: HttpRequest) -> str:
    """Return the URL the user wanted before entering the password."""
    pending = request.session.get(KEY)
    return str(pending["next"]) if pending else ""


def clean_redirect_url(request: HttpRequest, target: str) -> str:
    """Return a redirect URL if it is on this host, and "" otherwise."""
    allowed_hosts = {request.get_host()}
    is_safe = url_has_allowed_host_and_scheme(target, allowed_hosts, require_https=request.is_secure())
    return target if is_safe else ""


def register_landing_page(choose: Callable[[Login], str]) -> None:
    """Register a function that may choose a login's first page after sign-in; it returns "" to pass."""
    _LANDINGS.add(choose, choose)


def get_landing_url(login: Login) -> str:
    """Return a login's first page: a registered choice, else `MULIN_LANDING` for its kind, else the home page."""
    for choose in _LANDINGS.values():
        if url := choose(login):
            return url

    urls_by_kind: dict[str, str] = getattr(settings, "MULIN_LANDING", {})
    return urls_by_kind.get(login.kind, "/")
