"""Idempotent actions: a form's token is claimed in the transaction of its action."""

from __future__ import annotations

from datetime import datetime

from django.db import connection

from mulin.core.records.models import Once

# Raw SQL that both databases accept: the ORM cannot tell whether an insert was ignored, and is slower to compile.
_CLAIM_SQL = "INSERT INTO records_once (key, at, result) VALUES (%s, %s, '') ON CONFLICT (key) DO NOTHING"
_STORE_RESULT_SQL = "UPDATE records_once SET result = %s WHERE key = %s"


def claim_form_token(key: str, *, now: datetime) -> str | None:
    """Claim a form token; return None if it was unused, otherwise the result stored by its first use.

    Two requests with one token: the second waits for the first one's transaction on PostgreSQL and on SQLite.
    An empty token is always free.
    """
    if not key:
        return None
    with connection.cursor() as cursor:
        cursor.execute(_CLAIM_SQL, [key, connection.ops.adapt_datetimefield_value(now)])
        if cursor.rowcount == 0:  # nothing was inserted, so the token has been used
            return Once.objects.get(key=key).result
    return None


def is_form_token_used(key: str) -> bool:
    """Return whether an action was already done with this form token."""
    return bool(key) and Once.objects.filter(key=key).exists()


def store_form_token_result(key: str, result: str) -> None:
    """Store an action's result under its form token, for a repeated submission to return."""
    if key:
        with connection.cursor() as cursor:
            cursor.execute(_STORE_RESULT_SQL, [result, key])
