"""The ports on which tests start their servers."""

from __future__ import annotations

import socket

from tests.ports import find_free_port


def test_servers_that_start_together_get_different_ports_below_those_of_clients() -> None:
    ports = {find_free_port() for _server in range(20)}

    assert len(ports) == 20
    assert max(ports) < 32768


def test_the_port_of_a_running_server_is_not_given_out_again() -> None:
    port = find_free_port()

    with socket.create_server(("127.0.0.1", port)):
        assert port not in {find_free_port() for _server in range(200)}
