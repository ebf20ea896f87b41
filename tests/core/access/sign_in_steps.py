"""Signing in as the real pages do, for tests of pages."""

from __future__ import annotations

import time

from django.contrib.auth.models import AnonymousUser
from django.http import HttpRequest
from django.test import Client
from django.utils import timezone
from django_otp.oath import TOTP

from mulin.core.access import actions, sessions
from mulin.core.access.models import Login, SecondFactor


def generate_totp_code(phone: SecondFactor, steps: int = 0) -> str:
    """What the phone shows now, or some half minutes from now."""
    totp = TOTP(phone.bin_key)
    totp.time = time.time() + 30 * steps
    return f"{totp.token():06d}"


def sign_in(client: Client, login: Login, *, how: str = sessions.PASSWORD) -> Client:
    """Open a session as the pages do; a staff login also gets its second factor."""
    factor = None
    if login.kind == Login.Kind.STAFF and how == sessions.PASSWORD:
        factor = SecondFactor.objects.filter(user=login, confirmed=True).first()
        if factor is None:
            phone = actions.start_second_factor_setup(login)
            assert phone is not None
            factor = actions.verify_second_factor_code(login, code=generate_totp_code(phone), now=timezone.now())

    request = HttpRequest()
    request.session = client.session
    request.user = AnonymousUser()
    sessions.start_session(request, login, method=how, factor=factor)
    request.session.save()
    client.cookies[sessions.settings.SESSION_COOKIE_NAME] = request.session.session_key
    return client
