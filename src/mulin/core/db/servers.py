"""Server identity and advisory locks, for several servers that share one PostgreSQL database."""

from __future__ import annotations

import hashlib
import platform
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from django.conf import settings
from django.db import Error, OperationalError, connection

# Advisory locks have two numbers: the street's schema, and one of these. Those from FIRST_TOKEN on name a server.
TICK = 1
JOINING = 2
FIRST_TOKEN = 16
_SERVER_ID_LENGTH = 16


def supports_multiple_servers() -> bool:
    """Return whether other servers can share this database, which requires PostgreSQL."""
    return connection.vendor == "postgresql"


def describe_server() -> str:
    """Return this server's host name and home folder, for the operator."""
    return f"{platform.node()}:{settings.HOME}"


def get_server_id() -> str:
    """Return a short hash that identifies this server in a job or a file."""
    return hashlib.sha256(describe_server().encode()).hexdigest()[:_SERVER_ID_LENGTH]


@contextmanager
def hold_cross_server_lock(lock: int) -> Iterator[None]:
    """Run the block under an advisory lock shared by all servers, or without it if the lock cannot be had in time.

    A machine that lost power holds its locks until the database notices, and must not stop the others. The wait is
    limited by the connection's `lock_timeout`, which `operations/database_settings.py` sets. A statement that times
    out would abort a surrounding transaction, so inside one the lock is not requested at all.
    """
    if not supports_multiple_servers() or connection.in_atomic_block:
        yield
        return

    with suppress(OperationalError), connection.cursor() as cursor:  # after the timeout, go on without the lock
        cursor.execute(
            "SELECT pg_advisory_lock(oid::int, %s) FROM pg_namespace WHERE nspname = current_schema()", [lock]
        )

    try:
        yield
    finally:
        with suppress(Error):
            release_advisory_lock(lock)


def hold_server_running_lock(token: int) -> None:
    """Mark this server as running by holding a shared advisory lock on its token while the connection lives."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT pg_advisory_lock_shared(oid::int, %s) FROM pg_namespace WHERE nspname = current_schema()", [token]
        )


def release_advisory_lock(lock: int, *, shared: bool = False) -> None:
    """Release a PostgreSQL advisory lock."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT CASE WHEN %s THEN pg_advisory_unlock_shared(oid::int, %s) ELSE pg_advisory_unlock(oid::int, %s) END"
            " FROM pg_namespace WHERE nspname = current_schema()",
            [shared, lock, lock],
        )


def list_running_server_tokens() -> set[int]:
    """Return the tokens of the running servers, read from the advisory locks that they hold."""
    # In `pg_locks`, `objsubid = 2` marks a lock with two numbers; `classid` is the first and `objid` the second.
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT objid::bigint FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2 AND mode = 'ShareLock'"
            " AND database = (SELECT oid FROM pg_database WHERE datname = current_database())"
            " AND classid = (SELECT oid FROM pg_namespace WHERE nspname = current_schema())"
        )
        return {token for (token,) in cursor.fetchall() if token >= FIRST_TOKEN}
