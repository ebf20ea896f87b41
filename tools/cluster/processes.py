"""The processes that a trial starts. They are ended by their ids, each with all that it started."""

from __future__ import annotations

import os
import signal
import subprocess
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from tools.cluster.config import ClusterError


def _read_status(pid: int) -> list[str]:
    """Return the fields of /proc/PID/stat from the state on (state, parent, group, ...); none if it is gone."""
    try:
        return Path(f"/proc/{pid}/stat").read_text(encoding="utf-8", errors="replace").rpartition(")")[2].split()
    except OSError:
        return []


def is_alive(pid: int) -> bool:
    return _read_status(pid)[:1] not in ([], ["Z"])


def list_family(pid: int) -> list[int]:
    """A process, its group and their descendants; PostgreSQL leaves the group of Patroni."""
    statuses = {int(folder.name): _read_status(int(folder.name)) for folder in Path("/proc").glob("[0-9]*")}
    family = [other_pid for other_pid, status in statuses.items() if other_pid == pid or status[2:3] == [str(pid)]]
    # The list grows while it is read, so that the descendants of descendants are found too.
    for member in family:
        family += [
            other_pid
            for other_pid, status in statuses.items()
            if status[1:2] == [str(member)] and other_pid not in family
        ]
    return family


def measure_pss(pids: list[int]) -> int:
    """Their proportional set size in bytes: a shared page counts once over all who share it."""
    total = 0
    for pid in pids:
        with suppress(OSError):
            lines = Path(f"/proc/{pid}/smaps_rollup").read_text(encoding="ascii").splitlines()
            total += sum(int(line.split()[1]) * 1024 for line in lines if line.startswith("Pss:"))
    return total


def measure_cpu(pids: list[int]) -> float:
    """The seconds of CPU that they and their ended children have used."""
    return sum(int(ticks) for pid in pids for ticks in _read_status(pid)[11:15]) / os.sysconf("SC_CLK_TCK")


def find_postmasters(folder: Path) -> list[int]:
    """The PostgreSQL that runs in a data folder. Patroni detaches it, so it is nobody's descendant."""
    with suppress(OSError, ValueError):
        pid = int((folder / "postmaster.pid").read_text(encoding="utf-8").split("\n")[0])
        if str(folder).encode() in Path(f"/proc/{pid}/cmdline").read_bytes():
            return [pid]
    return []


class Processes:
    def __init__(self, logs: Path) -> None:
        self.logs = logs
        self.running: dict[str, subprocess.Popen[bytes]] = {}
        self.data: dict[str, Path] = {}

    def start(
        self, name: str, command: list[str], env: dict[str, str], *, user: str | None = None, data: Path | None = None
    ) -> None:
        if data:
            self.data[name] = data
        with (self.logs / f"{name}.log").open("ab") as log:
            self.running[name] = subprocess.Popen(  # noqa: S603 - our own commands
                command, env=env, cwd=self.logs, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                start_new_session=True, user=user, group=user, extra_groups=[] if user else None,
            )  # fmt: skip

    def list_members(self, name: str) -> list[int]:
        heads = [self.running[name].pid]
        if name in self.data:
            heads += find_postmasters(self.data[name])
        return list(dict.fromkeys(pid for head in heads for pid in list_family(head)))

    def list_all(self) -> list[int]:
        return [pid for name in self.running for pid in self.list_members(name)]

    def kill(self, name: str) -> None:
        """End it without warning, as a lost machine would."""
        members = self.list_members(name)
        for pid in members:
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        self.running.pop(name).wait()

        deadline = time.monotonic() + 10
        while any(map(is_alive, members)) and time.monotonic() < deadline:
            time.sleep(0.02)

    def stop_all(self) -> None:
        """PostgreSQL is asked first, so that it gives its shared memory back. Nothing else has anything to save."""
        for name in reversed(list(self.running)):
            if name in self.data:
                self.running[name].kill()  # or Patroni would start it again
                for pid in find_postmasters(self.data[name]):
                    with suppress(ProcessLookupError):
                        os.kill(pid, signal.SIGQUIT)
                    deadline = time.monotonic() + 10
                    while is_alive(pid) and time.monotonic() < deadline:
                        time.sleep(0.05)

            self.kill(name)

    def wait_for(self, description: str, ready: Callable[[], object], seconds: float = 240) -> None:
        deadline = time.monotonic() + seconds
        while not ready():
            for name, process in self.running.items():
                if process.poll() is not None:
                    log_tail = (self.logs / f"{name}.log").read_text(encoding="utf-8", errors="replace")[-1500:]
                    raise ClusterError(f"{name} ended with status {process.returncode}:\n{log_tail}")
            if time.monotonic() > deadline:
                raise ClusterError(f"Waited {seconds:.0f} s in vain for {description}.")
            time.sleep(0.3)
