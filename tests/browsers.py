"""Browsers of people who are signed in, for tests of pages."""

from __future__ import annotations

from functools import lru_cache

import pytest
from django.test import Client
from django_otp import DEVICE_ID_SESSION_KEY
from django_otp.plugins.otp_totp.models import TOTPDevice

from mulin.core.access.actions import grant_role
from mulin.core.access.backend import LoginBackend
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.places.models import Place
from tests.world import NOON


def signed_in(name: str, role: str | None, place: Place) -> Client:
    """Return a browser in which the login is signed in, past its second factor."""
    client = Client()
    login = Login.objects.get(username=name)
    if role and not login.role_grants.exists():
        grant_role(login, role=role, place=place, by=SYSTEM, now=NOON)

    client.force_login(login)
    device, _new = TOTPDevice.objects.get_or_create(user=login, name="test", confirmed=True)
    session = client.session
    session[DEVICE_ID_SESSION_KEY] = device.persistent_id
    session.save()
    return client


def read_logins_once(monkeypatch: pytest.MonkeyPatch) -> None:
    """Read each login and its roles only once from now on; for walks over many pages that change neither."""
    monkeypatch.setattr(LoginBackend, "get_user", staticmethod(lru_cache(LoginBackend().get_user)))
    monkeypatch.setattr("mulin.core.access.viewers.build_login_viewer", lru_cache(build_login_viewer))
