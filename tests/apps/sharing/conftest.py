from __future__ import annotations

import pytest
from django.core.cache import cache

from tests.apps.sharing import station_setup


@pytest.fixture
def town(db: None) -> station_setup.Town:
    cache.clear()
    return station_setup.town()
