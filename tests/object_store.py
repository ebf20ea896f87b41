"""An S3-compatible store for tests: moto's server on loopback, and a new bucket for each test."""

from __future__ import annotations

import socket
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from django.conf import settings
from django.test import override_settings

from mulin.core import storage
from mulin.operations.storage_settings import build_storage_settings


@contextmanager
def start_store() -> Iterator[str]:
    """Run the server, and give its address."""
    from moto.server import ThreadedMotoServer  # slow to import, and most runs need none

    server = ThreadedMotoServer(ip_address="127.0.0.1", port=0, verbose=False)
    server.start()
    try:
        _host, port = server.get_host_and_port()
        yield f"http://127.0.0.1:{port}"
    finally:
        server.stop()


def use_storage(variables: dict[str, str]) -> Any:
    """Make this process store its files as these MULIN_S3_* variables say; without any, in its folder."""
    return override_settings(STORAGES=settings.STORAGES | {"default": build_storage_settings(variables)})


def make_bucket(endpoint: str) -> dict[str, str]:
    """Create a bucket and return the settings of a street that uses it."""
    values = {"ENDPOINT": endpoint, "BUCKET": uuid.uuid4().hex, "PREFIX": "a", "ACCESS_KEY": "k", "SECRET_KEY": "s"}
    variables = {f"MULIN_S3_{name}": value for name, value in values.items()}
    with use_storage(variables):
        storage.get_storage_backend().bucket.create()  # type: ignore[attr-defined]
    return variables


@contextmanager
def make_store_unreachable(variables: dict[str, str]) -> Iterator[None]:
    """The store refuses connections: its address is a port that we hold and do not listen on."""
    with socket.socket() as unused_socket:
        unused_socket.bind(("127.0.0.1", 0))
        _host, port = unused_socket.getsockname()
        with use_storage(variables | {"MULIN_S3_ENDPOINT": f"http://127.0.0.1:{port}"}):
            yield
