"""Remembering a computer on which a worker gave her second factor, so that her password suffices there for a time.

Only a signed cookie is kept. Whatever ends all her sessions also ends it: a new password, a reset, or her own request.
"""

from __future__ import annotations

from datetime import timedelta

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.utils.crypto import constant_time_compare

from mulin.core.access.models import Login, SecondFactor
from mulin.core.clock import JUMP_THRESHOLD, get_time_reached, read_clock

LIFETIME = timedelta(days=30)
SALT = "mulin.access.remembered"
_NAME_DIGITS = 12  # of the login's uuid, in the cookie's name


def _get_cookie_name(login: Login) -> str:
    """Return the login's own cookie name, because colleagues share a computer."""
    prefix = "__Host-" if settings.SESSION_COOKIE_SECURE else ""
    return f"{prefix}remembered-{login.uuid.hex[:_NAME_DIGITS]}"


def _compute_cookie_value(login: Login, factor: SecondFactor) -> str:
    return f"{factor.pk}.{login.get_session_auth_hash()}"


def remember_computer(response: HttpResponse, login: Login, factor: SecondFactor) -> None:
    """Set the cookie that stands in for a login's second factor."""
    response.set_signed_cookie(
        _get_cookie_name(login),
        _compute_cookie_value(login, factor),
        salt=SALT,
        max_age=LIFETIME,
        secure=bool(settings.SESSION_COOKIE_SECURE),
        httponly=True,
        samesite="Strict",
    )


def is_computer_remembered(request: HttpRequest, login: Login, factor: SecondFactor) -> bool:
    """Return whether the request comes from a browser that the login had remembered, and not too long ago."""
    # The signature's age is measured by the clock, and a wrong one must not lengthen the cookie's life.
    reading = read_clock()
    lag = get_time_reached(reading) - reading
    name = _get_cookie_name(login)
    is_from_the_future = request.get_signed_cookie(name, default="", salt=SALT, max_age=-lag - JUMP_THRESHOLD)
    if is_from_the_future:
        return False

    value = request.get_signed_cookie(name, default="", salt=SALT, max_age=LIFETIME - lag)
    return constant_time_compare(value or "", _compute_cookie_value(login, factor))
