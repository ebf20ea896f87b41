"""A community alone on an office computer."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.core.access import tokens
from mulin.core.access.actions import first_admin
from mulin.core.places.models import Kind
from mulin.operations.installing.community_alone import create_community_alone
from tests.core.access.sign_in_steps import sign_in
from tests.fast_hasher import use_quick_hasher


@pytest.fixture
def secretary(db: None, settings: Any, tmp_path: Path) -> Client:
    """The browser of whoever set 稻香社区 up, at the computer on which it runs."""
    use_quick_hasher(settings)
    settings.PRODUCTION = True
    settings.ALLOWED_HOSTS = settings.MULIN_PRIVATE_HOSTS = ["127.0.0.1"]
    settings.MULIN_PUBLIC_ORIGIN = ""
    settings.HOME = tmp_path / "home"
    settings.HOME.mkdir()

    now = timezone.now()
    create_community_alone("稻香社区", Kind.COMMUNITY, "DX", now)
    macs = tokens.compute_macs_for_all_keys(first_admin.PURPOSE, first_admin.create_first_admin_link(now=now))
    login = first_admin.create_first_admin_login(
        macs, name="周敏", username="zhoumin", password="桂花开了满院香 2026", now=now
    )
    return sign_in(Client(headers={"host": "127.0.0.1:8000"}), login)
