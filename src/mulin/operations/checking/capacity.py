"""Checks of the resources that installations on one machine share: memory, clock, PostgreSQL connections."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from django.db import connection

from mulin.operations.checking.finding import UNSAFE, WARNING, Finding
from mulin.operations.django_setup import NotReady
from mulin.operations.serving import sizes

SPARE_MB = 400  # for a drill, a newspaper or a long list
# The connections that a role may open, those that others use, this role's name, and whether it may create a database.
CONNECTION_LIMITS_SQL = """
SELECT current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int,
       (SELECT count(*) FROM pg_stat_activity WHERE datname IS NOT NULL AND usename IS NOT NULL
        AND (datname, application_name) <> (current_database(), current_setting('application_name'))),
       rolname, rolcreatedb OR rolsuper
FROM pg_roles WHERE rolname = current_user
"""


def check_machine_capacity() -> Iterator[Finding]:
    """Check the worker settings, and the free memory and clock sync where the system reports them."""
    try:
        sizes.compute_max_connections()
    except NotReady as error:
        yield Finding.from_message(UNSAFE, "settings", str(error))

    with suppress(OSError):
        yield from check_free_memory(Path("/proc/meminfo").read_text(encoding="ascii"))

    with suppress(OSError, subprocess.SubprocessError):
        process = subprocess.run(["timedatectl", "show"], capture_output=True, text=True, timeout=5, check=True)  # noqa: S607
        yield from check_clock_sync(process.stdout)


def check_free_memory(meminfo: str) -> Iterator[Finding]:
    """Yield a warning if the text of /proc/meminfo shows too little available memory."""
    match = re.search(r"^MemAvailable:\s+(\d+) kB", meminfo, re.MULTILINE)
    if match is None:
        return

    free_mb = int(match[1]) // 1024
    if free_mb < SPARE_MB:
        yield Finding(
            WARNING, "memory", f"内存只剩 {free_mb} MB。", f"Only {free_mb} MB of memory is available.",
            "请调低 MULIN_WORKERS，或增加内存。", "Lower MULIN_WORKERS or add memory.",
        )  # fmt: skip


def check_clock_sync(timedatectl: str) -> Iterator[Finding]:
    """Yield a warning if the output of timedatectl shows that the clock follows no time server."""
    if "NTPSynchronized=no" in timedatectl:
        yield Finding(
            WARNING, "clock-sync", "系统时间未自动同步，会影响时限计算。",
            "The clock is not synchronised with a time server.",
            "请运行 timedatectl set-ntp true。", "Run `timedatectl set-ntp true`.",
        )  # fmt: skip


def check_postgres_capacity() -> Iterator[Finding]:
    """Check that PostgreSQL has enough free connections, and that the role can create a drill database."""
    if connection.vendor != "postgresql":
        return

    with connection.cursor() as cursor:
        cursor.execute(CONNECTION_LIMITS_SQL)
        limit, used_by_others, role, may_create = cursor.fetchone()

    with suppress(NotReady):  # reported with the machine
        needed = sizes.compute_max_connections()
        available = limit - used_by_others
        if needed > available:
            yield Finding(
                WARNING, "connections", f"本系统最多需要 {needed} 个数据库连接，只剩 {available} 个。",
                f"This installation needs up to {needed} database connections; only {available} are available.",
                "请调低 MULIN_WORKERS、MULIN_THREADS，或调高 max_connections。",
                "Lower MULIN_WORKERS and MULIN_THREADS, or raise max_connections.",
            )  # fmt: skip

    if not may_create:
        yield Finding(
            WARNING, "drill-right", "恢复演练无法创建临时数据库。", "The drill cannot create its scratch database.",
            f"请运行 ALTER ROLE {role} CREATEDB", f"Run: ALTER ROLE {role} CREATEDB",
        )  # fmt: skip
