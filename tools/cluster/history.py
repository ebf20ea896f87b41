"""The register as each database node holds it, read past Mulin."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress

import psycopg

from tools.cluster.config import ClusterError, Machine
from tools.cluster.counting import Link, find_forks
from tools.cluster.local import LocalCluster

REGISTER = "SELECT seq, hash FROM street_trial0.records_entry"
# Mulin connects to no standby, so only what a primary shows can have reached a page.
HEAD_OF_A_PRIMARY = f"{REGISTER} WHERE NOT pg_is_in_recovery() ORDER BY seq DESC LIMIT 1"
INTERVAL = 0.5  # seconds between two looks
LOOKS = 7200  # an hour of them, which no trial reaches


def read_register(running: LocalCluster, server: Machine) -> list[Link]:
    with running.connect(server) as admin:
        return admin.execute(REGISTER).fetchall()


def count_forks(running: LocalCluster, heads: set[Link]) -> int:
    """Both nodes must hold the same register, and in it every head that a primary showed on the way."""
    if not heads:
        raise ClusterError("No node ever showed its register, so nothing is known of its history.")

    def read_registers() -> list[list[Link]]:
        return [read_register(running, server) for server in running.cluster.servers]

    with suppress(ClusterError):  # the standby applies the last entries a moment later
        running.processes.wait_for("equal registers", lambda: not find_forks(heads, read_registers()), 20)

    first, second = read_registers()
    print(f"entries of the register: {len(first)} and {len(second)}; heads seen on the way: {len(heads)}")
    return len(find_forks(heads, [first, second]))


@contextmanager
def watch_heads(running: LocalCluster) -> Iterator[set[Link]]:
    """Collect the register's last entry from every node that acts as a primary, on either side of a cut."""
    heads: set[Link] = set()
    stop = threading.Event()

    def watch_node(server: Machine) -> None:
        for _look in range(LOOKS):
            with suppress(psycopg.OperationalError), running.connect(server) as admin:  # it may be restarting
                heads.update(admin.execute(HEAD_OF_A_PRIMARY).fetchall())
            if stop.wait(INTERVAL):
                return

    watchers = [threading.Thread(target=watch_node, args=[server], daemon=True) for server in running.cluster.servers]
    for watcher in watchers:
        watcher.start()

    try:
        yield heads
    finally:
        stop.set()
        for watcher in watchers:
            watcher.join(timeout=10)
