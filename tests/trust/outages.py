"""What a failover does to a connection. On PostgreSQL each fault is the driver's own; SQLite imitates it."""

from __future__ import annotations

import os
import socket
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

import pytest
from django.db import OperationalError, connection, connections

# Two messages of PostgreSQL's wire protocol: a type letter, the length in four bytes, and the content.
_COMMIT_QUERY = b"Q\0\0\0\x0bCOMMIT\0"
_READY_FOR_QUERY = b"Z\0\0\0\x05I"


@contextmanager
def refused() -> Iterator[None]:
    """Point the connection at a database that cannot be reached."""
    connection.close()
    with tempfile.TemporaryDirectory() as empty, pytest.MonkeyPatch.context() as patch:
        patch.setitem(connection.settings_dict, "HOST", empty)
        patch.setitem(connection.settings_dict, "NAME", f"{empty}/gone/mulin")
        yield
    connection.close()


def make_read_only() -> None:
    """Let the open connection refuse writes as a standby does."""
    if connection.vendor == "sqlite":
        connection.cursor().execute("PRAGMA query_only = ON")
    else:
        connection.cursor().execute("SET default_transaction_read_only = on")


@contextmanager
def standby() -> Iterator[None]:
    make_read_only()
    yield
    connection.close()


@dataclass
class Commits:
    seen: int = 0


def _hang_up_on_postgresql(descriptor: int, *, commit_first: bool) -> None:
    """Shut the connection's socket behind the driver's back, optionally after the server has confirmed a COMMIT."""
    with socket.socket(fileno=os.dup(descriptor)) as server_socket:
        if commit_first:
            server_socket.settimeout(60)
            server_socket.sendall(_COMMIT_QUERY)
            reply = b""
            while not reply.endswith(_READY_FOR_QUERY):
                reply += server_socket.recv(1024)
        server_socket.shutdown(socket.SHUT_RDWR)


@contextmanager
def lose_commit(nth: int, *, stored: bool) -> Iterator[Commits]:
    """Hang up on the nth COMMIT: after the server has carried it out, or before it arrives."""
    database = connections["default"]
    commits = Commits()
    original_commit = database.commit

    def commit() -> None:
        commits.seen += 1
        if commits.seen == nth and database.vendor == "sqlite":
            if stored:
                database.connection.commit()
            raise OperationalError("server closed the connection unexpectedly")

        if commits.seen == nth:
            _hang_up_on_postgresql(database.connection.fileno(), commit_first=stored)

        original_commit()

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(database, "commit", commit)
        yield commits
    connection.close()
