"""Sums over all matters, cached for each state of the register."""

from __future__ import annotations

import hashlib
from collections.abc import Callable
from datetime import datetime

from django.core.cache import cache
from django.db.models import Count, Q

from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.matter import Phase
from mulin.core.records.queries import get_latest_register_hash

CACHE_SECONDS = 60
SETTLED_SECONDS = 3600


def get_cached_count[Sums](count: Callable[[], Sums], *asked: object, now: datetime) -> Sums:
    """Return the result of `count`, cached per minute, latest register entry and query parameters (`asked`).

    Only lateness changes without an entry, so a new entry shows at once and lateness within a minute.
    """
    fingerprint = f"{get_latest_register_hash()} {asked} {now:%Y-%m-%dT%H:%M}"
    key = "mulin.counted." + hashlib.sha256(fingerprint.encode()).hexdigest()

    result: Sums | None = cache.get(key)
    if result is None:
        result = count()
        cache.set(key, result, CACHE_SECONDS)
    return result


def count_closed_matters_by_outcome(within: Q) -> dict[str, int]:
    """Count closed matters by outcome, using a single index.

    The result is cached by the register's head alone, since no matter closes without an entry.
    """
    outcome_counts = (
        Matter.objects.filter(within, phase=Phase.CLOSED).order_by().values_list("outcome").annotate(n=Count("pk"))
    )
    register_head = get_latest_register_hash()
    if not register_head:
        return dict(outcome_counts)

    key = "mulin.settled." + hashlib.sha256(f"{register_head} {within}".encode()).hexdigest()
    counts: dict[str, int] | None = cache.get(key)
    if counts is None:
        counts = dict(outcome_counts)
        cache.set(key, counts, SETTLED_SECONDS)
    return counts
