"""Ports for the servers that tests start in processes of their own."""

from __future__ import annotations

import os
from itertools import cycle

from mulin.operations.serving import ports

# Linux gives clients the ports from 32768 on. While a server starts on such a port, a client may be given the same one:
# the server then cannot listen, and a client that waits for it connects to itself.
_FIRST_PORT = 20_000
_BLOCK_SIZE = 100
_BLOCK_COUNT = 120

# Each process of a run has its own block, and goes through it, because a server takes seconds to claim its port.
_block_start = _FIRST_PORT + os.getpid() % _BLOCK_COUNT * _BLOCK_SIZE
_own_ports = cycle(range(_block_start, _block_start + _BLOCK_SIZE))


def find_free_port() -> int:
    """Return a port of loopback that stays free while a server starts or restarts on it."""
    return next(port for port in _own_ports if not ports.is_port_in_use(f"{ports.LOOPBACK}:{port}"))
