from __future__ import annotations

import pytest
from django.core.cache import cache

from tests.apps.sharing import shelves


@pytest.fixture
def town(db: None) -> shelves.Town:
    cache.clear()
    return shelves.town()
