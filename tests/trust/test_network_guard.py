"""The guard that every test runs under; and that no module has what it takes to speak to another machine."""

from __future__ import annotations

import ast
import socket
import urllib.request
from urllib.error import URLError

import pytest

from tests.network_guard import Outbound, block_outbound_connections, is_local_address
from tests.source_code import list_nodes
from tests.trust.test_forbidden_code import SOURCE, list_modules

CLIENTS = {
    "aiohttp", "ftplib", "http.client", "httpx", "imaplib", "poplib", "requests", "smtplib", "socket", "ssl",
    "telnetlib", "urllib.request", "urllib3", "websocket", "xmlrpc",
}  # fmt: skip
PLUGS = {
    "core/notifications/gateways/provider.py": "loaded only if the operator names an SMS or WeChat provider",
    "core/notifications/gateways/smtp.py": "loaded only if the operator names a mail server",
    "core/notifications/gateways/speech.py": "connects only if the operator names a transcription server",
    "core/tls.py": "chooses the root certificates for the others, and opens nothing",
    "core/storage/s3.py": "loaded only if the operator names an object store",
    "bench/pages/streaming_load.py": "a bench, which asks the servers it started on the loopback address",
    "bench/pages/mornings.py": "names the errors of the bench's client, and opens nothing",
    "bench/pages/twenty_staff.py": "a bench, which asks the server it started on the loopback address",
    "district/client.py": "asks the streets that were added, and only where MULIN_DISTRICT is set",
    "operations/desktop/sharing.py": "asks for this computer's own name and addresses",
    "operations/serving/ports.py": "opens the port that the server listens on",
}


@pytest.mark.parametrize("host", ["192.0.2.1", "2001:db8::1", "example.org", "10.0.0.1", "0.0.0.1"])
def test_what_leaves_the_machine_is_refused_and_noted(host: str) -> None:
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    with block_outbound_connections() as attempts, socket.socket(family) as client:
        with pytest.raises(Outbound):
            client.connect((host, 80))
        with pytest.raises(Outbound):
            socket.getaddrinfo(host, 80)
    assert len(attempts) == 2


def test_what_a_library_swallows_is_noted_too() -> None:
    with block_outbound_connections() as attempts:
        with pytest.raises(URLError):
            urllib.request.urlopen("http://192.0.2.1/", timeout=1)
        assert attempts


def test_loopback_and_unix_sockets_stay() -> None:
    assert all(
        is_local_address(address)
        for address in (("127.0.0.1", 1), ("::1", 1, 0, 0), ("localhost", 1), "/run/x", b"\0x")
    )

    with socket.socket() as server, socket.socket() as client:
        server.bind(("127.0.0.1", 0))
        server.listen()
        client.connect(server.getsockname())


def test_this_test_runs_under_the_guard(outbound: list[str]) -> None:
    with socket.socket() as client, pytest.raises(Outbound):
        client.connect(("192.0.2.1", 80))
    assert outbound.pop() == "('192.0.2.1', 80)"


def list_imported_modules(text: str) -> set[str]:
    """Every module a text imports, and the packages these lie in."""
    names: set[str] = set()
    for node in list_nodes(text):
        if isinstance(node, ast.Import):
            names |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom) and node.module and not node.level:
            names |= {node.module, *(f"{node.module}.{alias.name}" for alias in node.names)}
    return names | {name.partition(".")[0] for name in names}


def test_no_module_has_the_means_to_go_out() -> None:
    clients_by_module = {
        str(path.relative_to(SOURCE)): CLIENTS & list_imported_modules(path.read_text("utf-8"))
        for path in list_modules()
    }
    assert {module for module, names in clients_by_module.items() if names} == set(PLUGS)
    assert CLIENTS & list_imported_modules("from urllib import request")
