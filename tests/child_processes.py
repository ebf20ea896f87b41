"""Child processes that use the test's database, so that tests can kill them."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from django.db import connection

ROOT = Path(__file__).resolve().parent.parent

NURSERY = """
import os, sys
from mulin.operations.django_setup import prepare
prepare()
from tests.{module} import {function} as work
for line in sys.stdin:
    pid = os.fork()
    if pid == 0:
        try:
            work(line.strip())
        finally:
            os._exit(0)
    os.write(1, b"pid %d\\n" % pid)  # one write: the child writes to the same pipe
    os.waitpid(pid, 0)
    os.write(1, b"gone\\n")
"""


def build_child_environment(home: Path) -> dict[str, str]:
    """Return the environment with which a process finds the test's database; `home` becomes its home folder."""
    env = {
        **os.environ,
        "DJANGO_SETTINGS_MODULE": "mulin.project.settings",
        "MULIN_HOME": str(home),
    }
    name = connection.settings_dict["NAME"]
    if connection.vendor == "sqlite":
        (home / "mulin.sqlite3").unlink(missing_ok=True)
        (home / "mulin.sqlite3").symlink_to(name)
    else:
        env["DATABASE_URL"] = os.environ["DATABASE_URL"].replace("/mulin?", f"/{name}?")

    return env


class Nursery:
    """A process that has loaded everything and forks a child for each word it is given, so children start at once."""

    def __init__(self, process: subprocess.Popen[str]) -> None:
        self.process = process

    def _line(self) -> str:
        assert self.process.stdout is not None

        line = self.process.stdout.readline()
        assert line, "the nursery died"

        return line.strip()

    def child(self, word: str) -> Iterator[str]:
        """Start a child and yield the lines it prints, its pid first, until it exits."""
        assert self.process.stdin is not None

        self.process.stdin.write(f"{word}\n")
        self.process.stdin.flush()
        while (line := self._line()) != "gone":
            yield line

    def killed_after(self, word: str, lines: int, *, pause: float = 0) -> list[str]:
        """Let a child print a number of lines, kill it with SIGKILL after a pause, and return what it printed."""
        printed_lines: list[str] = []
        pid = 0
        is_killed = False
        for line in self.child(word):
            if line.startswith("pid "):
                pid = int(line.removeprefix("pid "))
            else:
                printed_lines.append(line)

            if pid and not is_killed and len(printed_lines) >= lines:
                time.sleep(pause)
                os.kill(pid, signal.SIGKILL)
                is_killed = True

        return printed_lines


@contextmanager
def start_nursery(module: str, function: str, home: Path) -> Iterator[Nursery]:
    """Start a nursery whose children call `tests.<module>.<function>(word)`."""
    process = subprocess.Popen(
        [sys.executable, "-c", NURSERY.format(module=module, function=function)],
        env=build_child_environment(home),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
        cwd=ROOT,
    )
    try:
        yield Nursery(process)
    finally:
        assert process.stdin is not None
        process.stdin.close()
        process.wait(30)
        assert process.stdout is not None
        process.stdout.close()
