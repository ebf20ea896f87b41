"""Detection of a read-only PostgreSQL standby, and closing of connections to one."""

from __future__ import annotations

from typing import Any

from django.db import connections

READ_ONLY = "25006"  # SQLSTATE of a write that reached a standby
READ_ONLY_PARAMETERS = (
    "in_hot_standby",
    "default_transaction_read_only",
)  # the server reports both unasked, since PostgreSQL 14


def is_read_only_error(fault: BaseException) -> bool:
    """Return whether an exception says that the database server refused a write because it is read-only."""
    return getattr(fault, "sqlstate", None) == READ_ONLY


def close_read_only_connections(**_signal: Any) -> None:
    """Close connections to a read-only standby, after a request.

    Such a connection passes Django's health check, and would refuse writes for ten minutes.
    """
    for one in connections.all(initialized_only=True):
        raw = one.connection
        if one.vendor != "postgresql" or raw is None or raw.closed or one.in_atomic_block:
            continue
        if any(raw.info.parameter_status(sign) == "on" for sign in READ_ONLY_PARAMETERS):
            one.close()
