"""A guard against connections to other machines: an attempt fails the test, even if the error is caught."""

from __future__ import annotations

import socket
from collections.abc import Iterator
from contextlib import contextmanager
from ipaddress import ip_address
from typing import Any

import pytest

NAMES = {"localhost", "", None}


class Outbound(OSError):  # noqa: N818 - named by what it is
    """Something wanted to leave the machine."""


def is_local_address(address: Any) -> bool:
    """Whether an address is this machine: a Unix socket, a loopback address or its name."""
    host = address[0] if isinstance(address, tuple) else None
    if host is None or host in NAMES:
        return True
    try:
        host_without_zone, _separator, _zone = str(host).partition("%")  # as in fe80::1%eth0
        return ip_address(host_without_zone).is_loopback
    except ValueError:
        return False


@contextmanager
def block_outbound_connections() -> Iterator[list[str]]:
    """Refuse every connection and name look-up to another machine; yield the addresses that were tried."""
    attempts: list[str] = []

    def add_guard(original: Any, *, name_only: bool = False) -> Any:
        def guarded(*args: Any, **kwargs: Any) -> Any:
            # A look-up takes the host first; a socket's method takes its address last.
            address = (args[0],) if name_only else args[-1]
            if not is_local_address(address):
                attempts.append(repr(address))
                raise Outbound(f"outbound: {address!r}")
            return original(*args, **kwargs)

        return guarded

    with pytest.MonkeyPatch.context() as patch:
        for name in ("connect", "connect_ex", "sendto"):
            patch.setattr(socket.socket, name, add_guard(getattr(socket.socket, name)))
        for name in ("getaddrinfo", "gethostbyname"):
            patch.setattr(socket, name, add_guard(getattr(socket, name), name_only=True))
        yield attempts
