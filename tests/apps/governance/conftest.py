"""A street whose register has to verify after each test."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from mulin.core.records import checks
from tests.core.street_setup import Street, build


@pytest.fixture
def town(db: None) -> Iterator[Street]:
    yield build()
    assert list(checks.run_integrity_checks()) == []
