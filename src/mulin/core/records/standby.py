"""Detection of a read-only PostgreSQL standby, and closing of connections to one."""

from __future__ import annotations

from typing import Any

from django.db import connections

READ_ONLY = "25006"  # SQLSTATE of a write that reached a standby
# Since PostgreSQL 14 the server reports both without being asked.
READ_ONLY_PARAMETERS = ("in_hot_standby", "default_transaction_read_only")


def is_read_only_error(fault: BaseException) -> bool:
    """Return whether an exception says that the database server refused a write because it is read-only."""
    return getattr(fault, "sqlstate", None) == READ_ONLY


def close_read_only_connections(**_signal: Any) -> None:
    """Close connections to a read-only standby, after a request.

    Such a connection passes Django's health check, and would refuse writes for ten minutes.
    """
    for connection in connections.all(initialized_only=True):
        raw = connection.connection
        is_open_postgresql = connection.vendor == "postgresql" and raw is not None and not raw.closed
        if not is_open_postgresql or connection.in_atomic_block:
            continue
        if any(raw.info.parameter_status(parameter) == "on" for parameter in READ_ONLY_PARAMETERS):
            connection.close()
