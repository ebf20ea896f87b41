"""A throw-away PostgreSQL cluster: made in a temporary folder, reached over a Unix socket, gone afterwards."""

from __future__ import annotations

import os
import pwd
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import quote, urlsplit, urlunsplit

import psycopg


class NoPostgres(RuntimeError):  # noqa: N818
    """PostgreSQL is not installed here."""


def binaries() -> Path:
    """Return the folder that holds initdb and pg_ctl."""
    for folder in sorted(Path("/usr/lib/postgresql").glob("*/bin"), reverse=True):
        if (folder / "initdb").exists():
            return folder
    initdb = shutil.which("initdb")
    if initdb:
        return Path(initdb).parent
    raise NoPostgres("PostgreSQL is not installed. On Debian, as root: apt-get install postgresql")


def _find_unprivileged_user() -> str | None:
    """Return the user to run PostgreSQL as, because initdb refuses to run as root."""
    if os.geteuid() != 0:
        return None

    for name in ("postgres", "nobody"):
        try:
            pwd.getpwnam(name)
        except KeyError:
            continue
        return name

    raise NoPostgres("no other user than root to run PostgreSQL as")


@contextmanager
def cluster(*, durable: bool = False) -> Iterator[str]:
    """Start a cluster and yield the URL of its database `mulin`."""
    bin_folder = binaries()
    user = _find_unprivileged_user()
    folder = Path(tempfile.mkdtemp(prefix="mulin-pg-"))
    try:
        if user:
            shutil.chown(folder, user)

        def run(*command: str) -> None:
            extra_groups = [] if user else None  # another user does not keep root's groups
            subprocess.run(command, check=True, capture_output=True, cwd="/", user=user, extra_groups=extra_groups)

        data_folder = folder / "data"
        sync_options = [] if durable else ["--no-sync"]
        run(
            str(bin_folder / "initdb"), "-D", str(data_folder), "-A", "trust", "-U", "mulin",
            "-E", "UTF8", "--locale=C.UTF-8", *sync_options,
        )  # fmt: skip

        settings = [f"-k {folder}", "-c listen_addresses=''", "-c max_connections=60"]
        if not durable:
            settings += ["-c fsync=off", "-c synchronous_commit=off", "-c full_page_writes=off"]
            # Autovacuum would not count a test's uncommitted rows, and the resulting query plans would take minutes.
            settings += ["-c autovacuum=off"]
            settings += ["-c wal_level=minimal -c max_wal_senders=0 -c max_wal_size=4GB"]

        run(
            str(bin_folder / "pg_ctl"), "-D", str(data_folder), "-w", "-o", " ".join(settings),
            "-l", str(folder / "log"), "start",
        )  # fmt: skip
        try:
            run(str(bin_folder / "createdb"), "-h", str(folder), "-U", "mulin", "mulin")
            yield f"postgresql://mulin@/mulin?host={quote(str(folder), safe='')}"
        finally:
            run(str(bin_folder / "pg_ctl"), "-D", str(data_folder), "-m", "immediate", "stop")
    finally:
        shutil.rmtree(folder, ignore_errors=True)


@contextmanager
def empty_database(url: str, name: str) -> Iterator[str]:
    """Create an empty database beside the one at `url`, and yield its URL."""
    with psycopg.connect(url, autocommit=True) as admin_connection:
        admin_connection.execute(f'CREATE DATABASE "{name}" TEMPLATE template0')
    try:
        yield urlunsplit(urlsplit(url)._replace(path=f"/{name}"))
    finally:
        with psycopg.connect(url, autocommit=True) as admin_connection:
            admin_connection.execute(f'DROP DATABASE "{name}" WITH (FORCE)')
