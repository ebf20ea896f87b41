"""`make streets`: the time to add a street, and the memory and connections of many idle ones on one server."""

from __future__ import annotations

import os
import time
from statistics import median

from tools.cluster.config import ClusterError
from tools.cluster.local import ask_status, start_on_loopback
from tools.cluster.processes import measure_cpu, measure_pss
from tools.cluster.trial import say

REST = 60  # seconds between the last page and the measurement, in which every worker ticks once
PAGES = ("/", "/say/", "/matters/", "/in/")
CONNECTIONS = "SELECT count(*) FROM pg_stat_activity WHERE usename LIKE 'street%'"


def measure_streets(number: int) -> None:
    with start_on_loopback() as running:
        server = running.cluster.servers[0]
        processes = running.processes
        # A street that starts by day catches up on its night. Its drill would slow down the adding of the next one.
        running.settings["MULIN_BACKUP"] = "off"
        streets = []
        seconds = []
        for index in range(number):
            started_at = time.monotonic()
            street = running.add_loopback_street(server, index)
            seconds.append(time.monotonic() - started_at)
            streets.append(street)
            say(f"{street.key} added in {seconds[-1]:.1f} s, load {os.getloadavg()[0]:.1f}")

        for street in streets:
            busy = f"SELECT 1 FROM {street.schema}.jobs_job WHERE state IN ('waiting', 'running')"  # noqa: S608
            processes.wait_for(f"the jobs of {street.key}", lambda busy=busy: not running.query(busy))
            for page in PAGES:
                if (status := ask_status(server.at(street.port), page)) != 200:
                    raise ClusterError(f"{page} of {street.key} answered {status}.")

        cpu_before = measure_cpu(processes.list_all())
        time.sleep(REST)
        cpu_seconds = measure_cpu(processes.list_all()) - cpu_before
        sizes = {name: measure_pss(processes.list_members(name)) / 1e6 for name in processes.running}
        street_sizes = [sizes.pop(f"{street.key}-{server.name}") for street in streets]

        total_size = sum(street_sizes)
        median_size = median(street_sizes)
        print(f"{number} idle streets on one server: {total_size:.0f} MB (PSS), {median_size:.0f} MB each (median)")
        for name, size in sizes.items():
            print(f"{name}: {size:.0f} MB")

        print(f"all of it at rest: {100 * cpu_seconds / REST:.0f} % of one core")
        [(connection_count,)] = running.query(CONNECTIONS)
        print(f"database connections: {connection_count}")
        [(database_bytes,)] = running.query("SELECT pg_database_size(current_database())")
        print(f"database: {database_bytes / 1e6:.0f} MB")
        print(f"seconds to add a street: first {seconds[0]:.1f}, median {median(seconds):.1f}")
        print(
            f"{os.cpu_count()} cores; load of the last 1, 5 and 15 minutes:",
            *(f"{load:.1f}" for load in os.getloadavg()),
        )
