"""The street of the tests of circulars: 桂花社区 with its residents and staff, 银杏社区 with a worker, and 荷塘村."""

from __future__ import annotations

import pytest
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.places.actions import add_place
from tests.new_street import NewStreet, street  # noqa: F401 - a fixture
from tests.roll_pages import add_neighbouring_community


@pytest.fixture
def town(street: NewStreet) -> NewStreet:  # noqa: F811
    add_neighbouring_community(street)
    add_place(parent=street.street, kind="village", code="HT", name="荷塘村", by=SYSTEM, now=timezone.now())
    return street
