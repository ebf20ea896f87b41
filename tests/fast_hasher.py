"""Passwords hashed with little work, so that tests may try often."""

from typing import Any

from django.contrib.auth.hashers import Argon2PasswordHasher


class QuickArgon2(Argon2PasswordHasher):
    """The same algorithm, quick."""

    time_cost = 1
    memory_cost = 8
    parallelism = 1


def use_quick_hasher(settings: Any) -> None:
    """Hash passwords and PINs with little work for the rest of a test; `settings` is the fixture."""
    _default_hasher, *other_hashers = settings.PASSWORD_HASHERS
    settings.PASSWORD_HASHERS = ["tests.fast_hasher.QuickArgon2", *other_hashers]
