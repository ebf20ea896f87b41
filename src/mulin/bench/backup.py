"""Benchmark of backup, restore and restore drill on a full-size town: durations and sizes."""

from __future__ import annotations

import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

from mulin.bench import Figure, Missing, Options
from mulin.bench.cluster import provide_database_url
from mulin.bench.pages import town
from mulin.bench.pages.town import FULL, QUICK, TownSize

A_MINUTE = 60.0
FOR_MB = 150
TITLE = "Backup: a set of a whole sub-district, its restore with every check, and the nightly drill"


def run(options: Options) -> Iterator[Figure]:
    """Build or reuse the benchmark town, then time the backup, restore and drill commands."""
    size, rounds = (QUICK, 1) if options.quick else (FULL, 3)
    with ExitStack() as stack:
        url = stack.enter_context(provide_database_url(options))
        town.set_up_django_for_benchmark_town(size, url)
        town.build_benchmark_town(size)
        town.close_database_connections()
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="mulin-bench-")))
        yield from _bench_backup_commands(size, url, folder, rounds)


def _bench_backup_commands(size: TownSize, url: str, folder: Path, rounds: int) -> Iterator[Figure]:
    env = {**os.environ, "MULIN_HOME": str(size.folder), "DATABASE_URL": url, "MULIN_BACKUP_DIR": str(folder)}
    took: dict[str, list[float]] = {"backup": [], "restore": [], "drill": []}
    for turn in range(rounds):
        took["backup"].append(_time_mulin_command(["backup"], env))
        if not url:  # PostgreSQL is restored into another database, which the drill makes and drops
            home = str(folder / f"home{turn}")
            took["restore"].append(
                _time_mulin_command(["restore", str(folder), "--to-home", home], {**env, "DATABASE_URL": ""})
            )
        took["drill"].append(_time_mulin_command(["drill"], env))
    drilled = A_MINUTE
    if not url:
        files = [size.folder / "mulin.sqlite3", *(size.folder / "files").rglob("*")]
        mb = sum(path.stat().st_size for path in files if path.is_file()) / 1e6
        yield Figure("mb", round(mb, 1), "MB", note="database and files")
        drilled = round(A_MINUTE * mb / FOR_MB, 1)
    kept = sum(path.stat().st_size for path in (folder / "sets").rglob("*") if path.is_file()) / rounds
    yield Figure("set.mb", round(kept / 1e6, 1), "MB", note="one set, before the files are shared between sets")
    for name, target in (("backup", None), ("restore", None), ("drill", drilled)):
        if took[name]:
            note = "restore, verify, one sign-in, one page of every app; 60 s for 150 MB" if name == "drill" else ""
            yield Figure(f"{name}.s", round(statistics.median(took[name]), 2), "s", rounds, target=target, note=note)
    yield Figure("load", round(os.getloadavg()[0], 1), note="of the machine, when this ended")


def _time_mulin_command(words: list[str], env: dict[str, str]) -> float:
    began = time.perf_counter()
    done = subprocess.run(  # noqa: S603 - ourselves
        [sys.executable, "-m", "mulin", *words], env=env, capture_output=True, text=True, check=False
    )
    if done.returncode:
        raise Missing(f"mulin {words[0]}: {(done.stdout + done.stderr)[-600:]}")
    return time.perf_counter() - began
