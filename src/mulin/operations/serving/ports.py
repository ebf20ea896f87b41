"""Opening the port on which a server listens, and finding a free one."""

from __future__ import annotations

import errno
import socket

LOOPBACK = "127.0.0.1"
PORTS_TRIED = 100
_HIGHEST_PORT = 65535


def open_listener(bind: str) -> socket.socket:
    """Listen on `host:port`, or raise OSError. Unlike a web server's own socket, it shares no port on Windows."""
    host, _colon, port = bind.removeprefix("tcp://").rpartition(":")
    family = socket.AF_INET6 if host.startswith("[") else socket.AF_INET
    return socket.create_server((host.strip("[]"), int(port)), family=family)


def is_port_in_use(bind: str) -> bool:
    """Return whether another program listens on the address; sockets and names are left to the web server."""
    try:
        open_listener(bind).close()
    except OSError as error:
        return error.errno == errno.EADDRINUSE
    except ValueError:
        return False
    return False


def find_free_port(preferred_port: int, host: str = LOOPBACK) -> int:
    """Return the wanted port, or the next free one among the following hundred."""
    for port in range(preferred_port, min(preferred_port + PORTS_TRIED, _HIGHEST_PORT + 1)):
        try:
            open_listener(f"{host}:{port}").close()
        except OSError:
            continue
        return port
    raise OSError(f"no free port from {preferred_port} on")
