"""Actions that set up, verify and reset a worker's second factor (TOTP)."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db import transaction

from mulin.core.access import rate_limits
from mulin.core.access.actions.access_thread import open_access_register_transaction, require_permission_to_manage_login
from mulin.core.access.actions.logins import end_sessions
from mulin.core.access.models import Login, SecondFactor
from mulin.core.access.refusals import TooManyTries, WrongCode
from mulin.core.access.tokens import normalize_pin
from mulin.core.gate import Viewer

TRIES = 10
WINDOW = timedelta(minutes=15)


def start_second_factor_setup(login: Login) -> SecondFactor | None:
    """Create a fresh unconfirmed TOTP device for a login; None if one is confirmed. Writes no register entry."""
    with transaction.atomic():
        if SecondFactor.objects.filter(user=login, confirmed=True).exists():
            return None
        SecondFactor.objects.filter(user=login, confirmed=False).delete()
        phone: SecondFactor = SecondFactor.objects.create(user=login, name="totp", confirmed=False)
        return phone


def verify_second_factor_code(login: Login, *, code: str, now: datetime) -> SecondFactor:
    """Verify a TOTP code; the first correct code also confirms the device. Writes no register entry.

    A code is good once. Two requests with one code: the second waits and is refused.

    Raises
    ------
    TooManyTries
        The eleventh try in a quarter of an hour.
    WrongCode
        Wrong, too old, or used already.

    """
    bucket = f"second:{login.uuid}"
    if not rate_limits.consume_rate_limit_attempt(bucket, limit=TRIES, window=WINDOW, now=now):
        raise TooManyTries
    with transaction.atomic():
        # The lock makes a second request with the same code wait, and then find it used.
        rows = SecondFactor.objects.select_for_update().filter(user=login)
        phone: SecondFactor | None = rows.order_by("-confirmed", "pk").first()
        proved = phone is not None and phone.verify_token(normalize_pin(code))
        if phone is not None and proved and not phone.confirmed:
            phone.confirmed = True
            phone.save(update_fields=["confirmed"])
    if phone is None or not proved:
        raise WrongCode
    rate_limits.reset_rate_limit(bucket)
    return phone


def reset_second_factor(login: Login, *, by: Viewer, now: datetime) -> None:
    """Delete a login's TOTP device and end its sessions; a new one is set up at the next sign-in."""
    require_permission_to_manage_login(by, login)
    with open_access_register_transaction(login.home, by=by, now=now) as acts:
        SecondFactor.objects.filter(user=login).delete()
        end_sessions(login)
        acts.add_entry("second.reset", login=str(login.uuid))
