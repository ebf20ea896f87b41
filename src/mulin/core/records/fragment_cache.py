"""Parts of pages that are built once and kept for at most a minute, and only until somebody writes.

`built` is for what looks the same to everybody and changes with the register. `until_changed` is for a viewer's own
pages, which also change without an entry.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Sequence
from datetime import datetime
from hashlib import sha256
from typing import Any, TypeVar
from uuid import uuid4

from django.core.cache import cache
from django.db import connection, transaction
from django.db.backends.signals import connection_created
from django.db.models import Func, TextField
from django.dispatch import receiver
from django.utils.safestring import SafeString
from django.utils.translation import get_language

from mulin.core.gate import Viewer
from mulin.core.records.models import Chain
from mulin.core.records.queries import as_of, head
from mulin.core.records.writing import REGISTER

SECONDS = 60
Part = TypeVar("Part")


def built(name: str, make: Callable[[], SafeString]) -> SafeString:
    """A part of a page; `make` must not know who looks."""
    state = head()
    key = f"mulin.built.{state}.{get_language()}.{sha256(name.encode()).hexdigest()}"
    found: SafeString | None = cache.get(key)
    if found is None:
        with as_of(state):
            found = make()
        cache.set(key, found, SECONDS)
    return found


class _Connection(threading.local):
    """A name for this thread's connection to the database."""

    def __init__(self) -> None:
        self.name = uuid4().hex


_opened = _Connection()


@receiver(connection_created)
def _connected(**_: Any) -> None:
    _opened.name = uuid4().hex


class _Version(Func):
    """A text that changes with every commit to any table, by whichever process."""

    template = "CAST(pg_current_snapshot() AS text)"
    output_field = TextField()

    def as_sqlite(self, compiler: Any, connection: Any) -> tuple[str, Sequence[Any]]:  # type: ignore[override] # noqa: ARG002
        """Commits of other connections, and changes by this one."""
        return "(SELECT data_version || ' ' || total_changes() FROM pragma_data_version)", ()


def until_changed(make: Callable[[], Part], viewer: Viewer, *asked: object, now: datetime) -> Part:
    """What `make` gives, or gave in this minute to the same viewer and question (`asked`, as it prints).

    Any write to the database ends it at once; what only the clock changes is seen from the next minute on.
    """
    found = Chain.objects.filter(name=REGISTER).values_list("head", _Version())
    state, version = next(iter(found), ("", ""))
    with as_of(state):
        if not version or not transaction.get_autocommit():  # a version says nothing of a transaction's own writes
            return make()
        counter = _opened.name if connection.vendor == "sqlite" else ""  # there each connection counts for itself
        named = f"{counter} {version} {viewer!r} {asked} {get_language()} {now:%Y-%m-%dT%H:%M}"
        key = f"mulin.unchanged.{sha256(named.encode()).hexdigest()}"
        part: Part | None = cache.get(key)
        if part is None:
            part = make()
            cache.set(key, part, SECONDS)
        return part
