"""An official account that is set up, with WeChat's API on loopback."""

from __future__ import annotations

from collections.abc import Iterator
from threading import Thread
from typing import Any

import pytest
from django.core.cache import cache

from mulin.core.notifications.gateways import wechat
from tests.apps.voice.wechat.fake_wechat import SETTINGS, Api


@pytest.fixture(autouse=True)
def api(settings: Any, monkeypatch: pytest.MonkeyPatch) -> Iterator[Api]:
    settings.MULIN_WECHAT = "official"
    settings.MULIN_GATEWAYS = dict(SETTINGS)
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    cache.clear()
    with Api() as server:
        monkeypatch.setattr(wechat, "API", f"http://127.0.0.1:{server.server_port}")
        Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
        yield server
        server.shutdown()
