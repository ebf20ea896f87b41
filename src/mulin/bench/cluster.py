"""A temporary PostgreSQL server for benchmarks."""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import quote

from mulin.bench import Missing, Options


@dataclass
class TemporaryPostgres:
    """A throwaway PostgreSQL cluster with durable commits, reached over a Unix socket."""

    folder: Path
    binaries: Path
    user: str | None
    url: str = field(init=False)

    def __post_init__(self) -> None:
        self.url = f"postgresql://mulin@/postgres?host={quote(str(self.folder), safe='')}"

    @classmethod
    @contextmanager
    def run_temporarily(cls) -> Iterator[TemporaryPostgres]:
        """Start a new PostgreSQL cluster, and stop and delete it when the context ends."""
        debian_initdbs = sorted(Path("/usr/lib/postgresql").glob("*/bin/initdb"), reverse=True)
        initdb = str(debian_initdbs[0]) if debian_initdbs else shutil.which("initdb")
        if initdb is None:
            raise Missing("PostgreSQL is not installed. On Debian, as root: apt-get install postgresql")

        user = None
        folder = Path(tempfile.mkdtemp(prefix="mulin-pg-"))
        if os.geteuid() == 0:  # initdb refuses to be root
            user = "postgres"
            shutil.chown(folder, user)

        server = cls(folder, Path(initdb).parent, user)
        try:
            server.run_program(
                "initdb", "-D", str(folder / "data"), "-A", "trust", "-U", "mulin", "-E", "UTF8", "--locale=C"
            )
            server.start()
            yield server
        finally:
            server.run_program("pg_ctl", "-D", str(folder / "data"), "-m", "immediate", "stop", check=False)
            shutil.rmtree(folder, ignore_errors=True)

    def run_program(self, program: str, *arguments: str, check: bool = True) -> str:
        """Run a PostgreSQL program as the cluster's user and return its output."""
        process = subprocess.run(  # noqa: S603 - its own programs
            [str(self.binaries / program), *arguments],
            check=check,
            capture_output=True,
            text=True,
            cwd="/",
            user=self.user,
            extra_groups=[] if self.user else None,
        )
        return process.stdout

    def start(self) -> None:
        """Start the PostgreSQL server and wait until it accepts connections."""
        settings = f"-k {self.folder} -c listen_addresses='' -c fsync=on -c synchronous_commit=on"
        data_folder = str(self.folder / "data")
        self.run_program("pg_ctl", "-D", data_folder, "-w", "-o", settings, "-l", str(self.folder / "log"), "start")

    def crash(self) -> None:
        """Stop the PostgreSQL server without a checkpoint and start it again."""
        self.run_program("pg_ctl", "-D", str(self.folder / "data"), "-m", "immediate", "stop")
        self.start()

    def run_pgbench(self, text: str, seconds: float) -> float:
        """Run an SQL script in pgbench with eight clients and return the transactions per second."""
        script = self.folder / "transfer.sql"
        script.write_text(text)
        script.chmod(0o644)

        connection_options = ("-h", str(self.folder), "-U", "mulin")
        output = self.run_program(
            "pgbench",
            *connection_options,
            "-n",  # no vacuum
            "-c8",  # clients
            "-j2",  # threads
            f"-T{max(1, round(seconds))}",
            "-f",
            str(script),
            "postgres",
        )
        after_label = output.split("tps = ")[1]  # the line reads "tps = 1234.5 (without initial connection time)"
        return float(after_label.split()[0])


@contextmanager
def provide_database_url(options: Options, configured_url: str = "") -> Iterator[str]:
    """Yield the DATABASE_URL to benchmark: empty for SQLite, else the given one or a temporary server's."""
    if options.database != "postgresql":
        yield ""
    elif configured_url:
        yield configured_url
    else:
        with TemporaryPostgres.run_temporarily() as server:
            yield server.url
