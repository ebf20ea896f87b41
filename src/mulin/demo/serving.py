"""Serving the demo locally: one process with eight request threads and the job worker as another thread."""

from __future__ import annotations

import socket

from mulin.operations.serving import worker
from mulin.operations.serving.web import GunicornServer

HOST = "127.0.0.1"


def find_free_port(wanted: int) -> int:
    """Return the wanted local port, or the next free one among the following hundred."""
    for port in range(wanted, min(wanted + 100, 65536)):
        with socket.socket() as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                probe.bind((HOST, port))
            except OSError:
                continue
            return port
    raise OSError(f"no free port from {wanted} on")


def _start_job_worker(server: object) -> None:  # noqa: ARG001  its one argument is what the web server asks for
    worker.start_worker_thread()


def serve_demo(port: int) -> None:
    """Serve the demo on localhost until the server is stopped."""
    GunicornServer(bind=f"{HOST}:{port}", name="mulin-demo", post_worker_init=_start_job_worker).run()
