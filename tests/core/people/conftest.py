"""Cards are issued here only to have something to merge or erase."""

from typing import Any

import pytest


@pytest.fixture(autouse=True)
def _quick_passwords(settings: Any) -> None:
    settings.PASSWORD_HASHERS = ["tests.quick.QuickArgon2"]
