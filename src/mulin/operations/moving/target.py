"""The target database of a move: its URL, its Django connection alias, and the error of a failed move."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any
from urllib.parse import parse_qsl, urlencode, urlsplit, urlunsplit

from django.db import connections

MoveProgress = Callable[[str, int, int], None]
TARGET = "target"
TEMPORARY_SUFFIX = "_moving"


class NotMoved(Exception):  # noqa: N818 - named by what it is
    """A failed move; the message gives the reason in Chinese and English."""


def replace_url_schema(url: str, schema: str) -> str:
    """Return a PostgreSQL URL with its `schema` parameter replaced.

    Examples
    --------
    >>> replace_url_schema("postgresql://u@h/d?schema=a&host=x", "b")
    'postgresql://u@h/d?host=x&schema=b'
    """
    parts = urlsplit(url)
    query = [(key, value) for key, value in parse_qsl(parts.query) if key != "schema"]
    return urlunsplit(parts._replace(query=urlencode([*query, ("schema", schema)])))


@contextmanager
def register_target_connection(entry: dict[str, Any]) -> Iterator[None]:
    """Add the move's target to Django's database connections for the duration of the block."""
    # Django fills in an entry's defaults only for a whole DATABASES setting, which must have a "default".
    completed_settings = connections.configure_settings({"default": {}, TARGET: entry})
    connections.settings[TARGET] = completed_settings[TARGET]
    try:
        yield
    finally:
        connections[TARGET].close()
        del connections[TARGET]
        del connections.settings[TARGET]
