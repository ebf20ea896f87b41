"""Certificates of all apps, which share one table so that one page can verify any number.

An app that certifies something with a register number registers here how its minutes are recounted.
"""

from __future__ import annotations

import secrets
from collections.abc import Callable

from mulin import canon
from mulin.core.people.models import Proof
from mulin.core.registry import Registry

MinutesCounter = Callable[[Proof], int | None]
_counters: Registry[str, MinutesCounter] = Registry()


def register(kind: str, counter: MinutesCounter) -> None:
    """Register a thread kind's function to recount certified minutes of service; None means records are gone."""
    _counters.add(kind, counter)


def recount_certificate_minutes(proof: Proof) -> int | None:
    """Recount the minutes of service on a certificate from current records; None without a thread or records."""
    return _counters[proof.thread.kind](proof) if proof.thread else None


def generate_certificate_number() -> str:
    """Return an unguessable certificate number, grouped for printing."""
    return canon.compute_check_code(secrets.token_hex(16))
