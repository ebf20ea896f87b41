"""The benchmark town: the demo year with many residents and copied matters, verified and kept for the next run."""

from __future__ import annotations

import math
import os
import shutil
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from mulin import __version__
from mulin.bench import Missing
from mulin.operations.installing.schema_dump import migrate_database

SEED = 1
RESIDENT_TOLERANCE = 0.05  # households are seeded whole, so a town has a few more or fewer


@dataclass(frozen=True)
class TownSize:
    """The number of residents and matters in a benchmark town."""

    residents: int
    matters: int

    @property
    def folder(self) -> Path:
        """The temporary folder in which a town of this size is kept between runs."""
        return Path(tempfile.gettempdir()) / "mulin-bench" / f"{__version__}-{self.residents}-{self.matters}"


FULL = TownSize(50_000, 20_000)
QUICK = TownSize(1500, 600)


def set_up_django_for_benchmark_town(size: TownSize, url: str = "") -> None:
    """Set up Django in the benchmark town's folder, in a process that has not set it up yet."""
    set_up_django_in_folder(size.folder, url)


def set_up_django_in_folder(folder: Path, url: str = "") -> None:
    """Set up Django with its data in a folder, or on the PostgreSQL at `url` with its files in the folder."""
    folder.mkdir(parents=True, exist_ok=True)
    os.environ.update(
        DJANGO_SETTINGS_MODULE="mulin.project.settings",
        MULIN_MODE="test",  # requires a worker's second factor, like production, but no certificate
        MULIN_HOME=str(folder),
        DATABASE_URL=url,
    )
    import django

    django.setup()
    if url:
        _refuse_to_seed_real_database()
    _start_clock_of_new_town()


def _start_clock_of_new_town() -> None:
    """Let a town begin at the demo's fixed moment; one that was kept goes on from where it stopped."""
    from mulin.demo.clock import restart_demo_clock
    from mulin.operations.demo_marker import find_demo_marker

    if not find_demo_marker():
        restart_demo_clock()


def _refuse_to_seed_real_database() -> None:
    """Stop before invented people are written into an installation whose DATABASE_URL is in the environment."""
    from mulin.demo import build

    if not build.is_database_empty() and build.find_installed_demo() is None:
        raise Missing("The database of DATABASE_URL is not empty. Name an empty one, or unset it for a throw-away one.")


def print_progress(text: str) -> None:
    """Show a progress message on standard error if it is a terminal."""
    if sys.stderr.isatty():
        sys.stderr.write(f"\r{text:<70}\r")
        sys.stderr.flush()


def seed_benchmark_town(size: TownSize) -> list[str]:
    """Seed the benchmark town into an empty, migrated database and return the findings of `mulin verify`."""
    from mulin.bench.pages import thread_clones
    from mulin.core.records import checks
    from mulin.demo import build

    build.seed_database(
        build.DemoOptions(seed=SEED, residents=size.residents), progress=lambda step, _part: print_progress(step)
    )
    for cloned_count in thread_clones.clone_matters_to_target_count(size.matters, others=size.matters // 6, seed=SEED):
        print_progress(f"{cloned_count} 件")
    update_planner_statistics()
    return [f"{finding.where}: {finding.what}" for finding in checks.run_integrity_checks()]


def update_planner_statistics() -> None:
    """Gather the statistics that an installation has after a night, so that queries are planned as they are there."""
    from django.db import connection

    from mulin.core.records.planner_statistics import update_sqlite_statistics

    if connection.vendor == "sqlite":
        update_sqlite_statistics()
        return

    with connection.cursor() as cursor:
        cursor.execute("ANALYZE")


def _require_town_of_size(size: TownSize) -> None:
    """Refuse a town of another size, whose figures would be taken for those of this one."""
    from django.db import connection

    from mulin.apps.voice.models import Matter
    from mulin.demo import build

    demo = build.find_demo_info()
    resident_count = demo.residents if demo else 0  # as it was built, before any large table was added
    matter_count = Matter.objects.count()
    has_residents = math.isclose(resident_count, size.residents, rel_tol=RESIDENT_TOLERANCE)
    if has_residents and matter_count == size.matters:
        return

    remedy = f"Delete {size.folder}" if connection.vendor == "sqlite" else "Name an empty database in DATABASE_URL"
    raise Missing(
        f"The town has {resident_count:,} residents and {matter_count:,} matters, "
        f"not {size.residents:,} and {size.matters:,}. {remedy}, and it is built anew."
    )


def build_benchmark_town(size: TownSize) -> None:
    """Build the benchmark town unless the database already holds it.

    Raises
    ------
    Missing
        The town is of another size, or was built and fails the integrity checks.
    """
    from django.db import connection

    from mulin.demo import build

    if build.find_installed_demo():
        migrate_database()
        _require_town_of_size(size)
        return

    if connection.vendor == "sqlite":
        database_settings: dict[str, Any] = connection.settings_dict
        target = Path(str(database_settings["NAME"]))
        with build.use_scratch_database(target, size.folder / "files"):
            migrate_database()
            findings = seed_benchmark_town(size)
    else:
        migrate_database()
        findings = seed_benchmark_town(size)

    if findings:
        raise Missing("；".join(findings[:5]))
    _require_town_of_size(size)


def switch_to_database_copy(size: TownSize) -> None:
    """Switch SQLite to a copy of the database, so that writes made while measuring are not kept."""
    from django.db import connection

    if connection.vendor != "sqlite":
        return

    original = Path(str(connection.settings_dict["NAME"]))
    connection.close()
    copy = size.folder / "measured.sqlite3"
    for suffix in ("-wal", "-shm"):
        copy.with_name(copy.name + suffix).unlink(missing_ok=True)
    shutil.copyfile(original, copy)
    connection.settings_dict["NAME"] = copy


def close_database_connections() -> None:
    from django.db import connections

    connections.close_all()
