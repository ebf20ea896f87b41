"""The office's computer is replaced: life goes on in what `mulin restore` makes of a backup."""

from __future__ import annotations

import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import urlsplit

from django.conf import settings
from django.core.cache import cache
from django.db import connection
from django.test import override_settings
from django.utils import timezone
from time_machine import escape_hatch

from mulin.operations.backup.backup_folder import BackupFolder, BackupRetention
from mulin.operations.backup.creation import create_backup_set
from tests.project.homes import Home, new_home
from tests.simulation import tables
from tests.simulation.community import Community
from tests.simulation.faults import Promise

# A restore signs everybody out, and writes into the register that it happened.
CHANGED_BY_RESTORING = {"django_session", "records_restore", "records_entry", "records_thread", "records_series"}


@contextmanager
def _use_installation(home: Home) -> Iterator[None]:
    former_name = connection.settings_dict["NAME"]
    connection.close()
    connection.settings_dict["NAME"] = urlsplit(home.url).path[1:] or str(home.folder / "mulin.sqlite3")
    try:
        with override_settings(MEDIA_ROOT=home.folder / "files"):
            yield
    finally:
        connection.close()
        connection.settings_dict["NAME"] = former_name


def restore_backup(community: Community) -> None:
    folder = Path(community.cleanup.enter_context(tempfile.TemporaryDirectory()))
    backups = BackupFolder(folder / "backups")
    counts_before = tables.count_rows(tables.list_tables())
    create_backup_set(backups, BackupRetention(), now=timezone.now())

    home = community.cleanup.enter_context(new_home(folder / "restored"))
    home.extra = {
        "MULIN_TEST_AHEAD": str(time.time() - escape_hatch.time.time()),
        "MULIN_SECRET_KEY": settings.SECRET_KEY,
    }
    process = home.run("restore", str(backups.root), "--to-home", str(home.folder))
    if process.returncode:
        community.report(Promise.VERIFIED, "restore", process.stdout[-500:] + process.stderr[-500:])
        return

    community.cleanup.enter_context(_use_installation(home))
    cache.clear()
    for table, count in tables.count_rows(tables.list_tables()).items():
        if count < counts_before[table] and table not in CHANGED_BY_RESTORING:
            community.report(Promise.STORED, f"restore {table}", f"{count} rows of {counts_before[table]}")

    community.wait(1)
