"""A real `mulin serve` over the test's database, for tests that send it requests or kill it."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest

from tests.child_processes import ROOT, build_child_environment
from tests.ports import find_free_port

SECRET = "k7Q-" * 16
PRODUCTION = {
    "MULIN_MODE": "production",
    "MULIN_SECRET_KEY": SECRET,
    "MULIN_HOSTS": "127.0.0.1",
    "MULIN_HTTPS": "0",
    "MULIN_BACKUP": "off",
}
PATIENCE = 240.0  # seconds a server may take to start


def list_child_pids(pid: int) -> list[int]:
    child_pids = Path(f"/proc/{pid}/task/{pid}/children").read_text(encoding="ascii").split()
    return [int(child_pid) for child_pid in child_pids]


def is_worker(pid: int) -> bool:
    return b"\0work\0" in Path(f"/proc/{pid}/cmdline").read_bytes()


class Server:
    """`mulin serve` in a process of its own."""

    def __init__(self, process: subprocess.Popen[bytes], port: int, log: Path) -> None:
        self.process = process
        self.port = port
        self.log = log

    def part(self, what: str) -> int:
        """The pid of a part: the worker, the web master, or a web process; waits until it is there."""
        deadline = time.monotonic() + PATIENCE
        wants_worker = what == "worker"
        while time.monotonic() < deadline:
            try:
                child_pids = list_child_pids(self.process.pid)
                part_pids = [pid for pid in child_pids if is_worker(pid) == wants_worker]
                if what == "web process":
                    part_pids = [pid for master in part_pids for pid in list_child_pids(master)]
                if part_pids:
                    return part_pids[0]
            except FileNotFoundError:
                pass  # a process ended while it was being read

            time.sleep(0.05)

        pytest.fail(f"no {what} came back")

    def kill(self) -> None:
        """Kill all of the server's processes with SIGKILL, as in a power cut."""
        for master in [self.process.pid, *list_child_pids(self.process.pid)]:
            for pid in [*list_child_pids(master), master]:
                with suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
        self.process.wait(60)

    def answers(self) -> None:
        """Wait until the home page is served; if it never is, fail with the end of the server's log."""
        deadline = time.monotonic() + PATIENCE
        while self.process.poll() is None and time.monotonic() < deadline:
            try:
                urllib.request.urlopen(f"http://127.0.0.1:{self.port}/", timeout=10)
            except OSError:
                time.sleep(0.05)
            else:
                return

        pytest.fail(f"the server does not come up: {self.log.read_text(encoding='utf-8')[-2000:]}")


@contextmanager
def start_server(env: dict[str, str], port: int, log: Path) -> Iterator[Server]:
    """Run the server in an environment until the block ends; it may not answer yet."""
    command = [sys.executable, "-m", "mulin", "serve", "--bind", f"127.0.0.1:{port}", "--workers", "1"]
    with log.open("wb") as log_file:
        process = subprocess.Popen(command, env=env, cwd=ROOT, stderr=log_file, stdout=log_file)
    try:
        yield Server(process, port, log)
    finally:
        process.terminate()
        process.wait(60)


@contextmanager
def run_live_server(home: Path, port: int = 0) -> Iterator[Server]:
    """Run the server over the test's database until the block ends, on `port` if one is given."""
    environment = build_child_environment(home) | PRODUCTION
    with start_server(environment, port or find_free_port(), home / "log") as server:
        server.answers()
        yield server
