"""Fuzz the API with schemathesis, using requests that the OpenAPI document allows and ones that it forbids.

It checks that no request causes a server error, that statuses, headers and shapes are as documented, that valid
requests are answered and invalid ones refused, and that unsupported methods get 405. The seed is fixed.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest
import schemathesis
from django.core.cache import cache
from django.core.signals import request_finished, request_started
from django.db import close_old_connections
from hypothesis import HealthCheck, Phase, settings
from schemathesis import Case

from mulin.apps.voice.queries import categories
from mulin.apps.voice.rules.categories import DEFAULT_CATEGORIES
from mulin.apps.voice.views.open311 import endpoints
from mulin.portal.api import endpoints as api_endpoints
from mulin.project.wsgi import application
from tests.apps.voice.open311.conftest import build_outlined_world
from tests.portal.api.sample_data import create_sample_matters

# The document lists the current categories, but it is read before the test database exists.
cache.set(categories.KEY, {usual.code: categories.CategoryInfo(*usual, now=True) for usual in DEFAULT_CATEGORIES})
schema = schemathesis.openapi.from_wsgi("/api/openapi.json", application)


@pytest.fixture
def rows(db: None, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    cache.clear()
    create_sample_matters(build_outlined_world())
    monkeypatch.setattr(api_endpoints, "REQUESTS_PER_MINUTE", 1_000_000)
    monkeypatch.setattr(endpoints, "POSTS_PER_MINUTE", 1_000_000)
    signals = (request_started, request_finished)
    for signal in signals:  # a server closes its connection after each request; the test's transaction lives on it
        signal.disconnect(close_old_connections)

    yield
    for signal in signals:
        signal.connect(close_old_connections)


@pytest.mark.usefixtures("rows")
@schema.parametrize()
@settings(
    max_examples=10,
    derandomize=True,
    deadline=None,
    database=None,
    phases=[Phase.explicit, Phase.generate],
    suppress_health_check=list(HealthCheck),
)
def test_api_conforms_to_its_openapi_document(case: Case) -> None:
    case.call_and_validate()
