"""A cache for HTML that is the same for every viewer, valid until the next entry of the register.

A fragment lasts at most a minute, and only until somebody writes: withdrawn content is gone at once.
"""

from __future__ import annotations

from collections.abc import Callable
from hashlib import sha256

from django.core.cache import cache
from django.utils.safestring import SafeString
from django.utils.translation import get_language

from mulin.core.practices.state import get_feature_switches
from mulin.core.records.queries import get_latest_register_hash, pin_latest_register_hash

SECONDS = 60


def get_cached_fragment(name: str, make: Callable[[], SafeString]) -> SafeString:
    """Return a cached HTML fragment, building it if needed; `make` must not depend on the viewer."""
    register_hash = get_latest_register_hash()
    name_digest = sha256(name.encode()).hexdigest()
    key = f"mulin.built.{register_hash}.{get_feature_switches().seq}.{get_language()}.{name_digest}"
    fragment: SafeString | None = cache.get(key)
    if fragment is None:
        with pin_latest_register_hash(register_hash):
            fragment = make()
        cache.set(key, fragment, SECONDS)
    return fragment
