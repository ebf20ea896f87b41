"""Dropping a cached value in every process of every server, with PostgreSQL's NOTIFY.

Notifications arrive on the connection that a process has anyway, so only a change costs a query. A process without a
connection misses them, and SQLite has none: there the value expires within its minute.
"""

from __future__ import annotations

from contextlib import suppress
from select import select
from typing import Any

from django.core.cache import cache
from django.core.signals import request_started
from django.db import connection, connections
from django.db.backends.signals import connection_created

from mulin.core.db.servers import supports_multiple_servers


def drop_cached_value(key: str) -> None:
    """Delete a cached value in this process at once, and in the others when the transaction commits."""
    cache.delete(key)
    if supports_multiple_servers():
        with connection.cursor() as cursor:
            cursor.execute("SELECT pg_notify('mulin_cache', %s)", [key])


def listen_for_cache_invalidations() -> None:
    """Make this process receive cache invalidations from its next database connection on."""
    if supports_multiple_servers():
        connection_created.connect(_start_cache_invalidation_listener)
        request_started.connect(apply_pending_cache_invalidations)


def _start_cache_invalidation_listener(connection: Any, **_signal: Any) -> None:
    is_default = connection is connections["default"]
    if is_default:
        with suppress(connection.Database.Error):  # a standby server refuses LISTEN
            connection.connection.execute("LISTEN mulin_cache")
            # `core.practices.state` listens on this connection too, for changes of the feature switches. Reading with
            # psycopg's `notifies()` would consume its notifications, whereas every handler gets every notification.
            connection.connection.add_notify_handler(_on_cache_notification)


def _on_cache_notification(notification: Any) -> None:
    if notification.channel == "mulin_cache":
        cache.delete(notification.payload)


def apply_pending_cache_invalidations(**_signal: Any) -> None:
    """Delete the cached values that other processes have invalidated since the last call."""
    database: Any = connections["default"]
    if supports_multiple_servers() and database.connection is not None:
        with suppress(database.Database.Error):  # the next query finds out that the connection is gone
            readable, _writable, _failed = select([database.connection.fileno()], [], [], 0)  # 0: do not wait
            if readable:
                database.connection.execute("SELECT 1")  # handlers run when an answer is read
