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
    on_sqlite = connection.vendor == "sqlite"
    connection.cursor().execute("PRAGMA query_only = ON" if on_sqlite else "SET default_transaction_read_only = on")


@contextmanager
def standby() -> Iterator[None]:
    make_read_only()
    yield
    connection.close()


@dataclass
class Commits:
    seen: int = 0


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
            with socket.socket(fileno=os.dup(database.connection.fileno())) as server_socket:
                if stored:
                    server_socket.settimeout(60)
                    server_socket.sendall(b"Q\0\0\0\x0bCOMMIT\0")
                    reply = b""
                    while not reply.endswith(b"Z\0\0\0\x05I"):  # ready for the next query
                        reply += server_socket.recv(1024)
                server_socket.shutdown(socket.SHUT_RDWR)

        original_commit()

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(database, "commit", commit)
        yield commits
    connection.close()
