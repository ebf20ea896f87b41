"""The restore drill: restoring the latest backup in a scratch location, testing it and recording the result."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from urllib.parse import urlsplit, urlunsplit

from django.conf import settings
from django.db import connection

from mulin.operations import storage_settings
from mulin.operations.backup import opening
from mulin.operations.backup.backup_folder import BackupFolder, open_scratch_folder
from mulin.operations.backup.manifest import read_manifest
from mulin.operations.backup.refusals import Unusable
from mulin.operations.backup.status import DrillResult, save_restore_drill_result

PARTS = "sha256"
RESTORE = "restore"
COUNTS = "counts and heads"
VERIFY = "verify"
SIGN_IN = "sign-in"


def run_restore_drill(
    shelf: BackupFolder, *, now: datetime, identity: Path | None = None, name: str = ""
) -> DrillResult:
    """Restore the newest or the named backup set, smoke-test and discard the copy, and save the result.

    Raises
    ------
    Unusable
        There is no set yet.
    """
    sets = [one for one in shelf.list_complete_sets() if name in {"", one.name}]
    if name and not sets:
        raise Unusable(f"{shelf.sets} 中没有名为 {name} 的备份。 There is no set of that name.")
    if not sets:
        raise Unusable("暂无备份，请先运行 mulin backup。 There is no backup yet: run mulin backup first.")
    began = time.monotonic()
    checked, wrong = _restore_and_smoke_test_backup(sets[-1], identity)
    done = DrillResult(sets[-1].name, now, time.monotonic() - began, tuple(checked), tuple(wrong))
    save_restore_drill_result(shelf.root, done)
    return done


def _restore_and_smoke_test_backup(folder: Path, identity: Path | None) -> tuple[list[str], list[str]]:
    """Restore a backup set in a subprocess and smoke-test it; return the checks made and the problems found."""
    try:
        closed = read_manifest(folder)
        _files, damaged = opening.check_backup_set_integrity(folder, closed)
    except Unusable as no:
        return [], [str(no)]
    if damaged or (closed.recipient and identity is None):  # the server cannot read what it sealed
        return [PARTS], damaged[:20]
    with open_scratch_folder(settings.HOME) as plain, _create_scratch_database(closed.schema) as database:
        home = plain / "home"
        env = {
            **os.environ,
            "MULIN_HOME": str(home),
            "MULIN_FILMS": "",
            "MULIN_DESKTOP": "",
            **dict.fromkeys(storage_settings.S3_VARIABLES, ""),
            **database,
        }  # the proxy's folder and the object store are the living installation's
        command = [sys.executable, "-m", "mulin", "restore", str(folder), "--to-home", str(home), "--without-films"]
        command += ["--identity", str(identity)] if identity else []
        told = _run_subprocess(command, env)
        if told.returncode:
            return [PARTS], [line for line in told.stderr.splitlines() if line.strip()][-20:] or ["restore"]
        told = _run_subprocess([sys.executable, "-m", "mulin.operations.backup.smoke_test"], env)
        if told.returncode:
            return [PARTS, RESTORE, COUNTS, VERIFY], [told.stderr.strip()[-400:]]
    seen = json.loads(told.stdout)
    signed = [SIGN_IN] if seen["signed_in"] else []
    return [PARTS, RESTORE, COUNTS, VERIFY, *signed, *seen["pages"].values()], seen["wrong"]


def _run_subprocess(command: list[str], env: dict[str, str]) -> subprocess.CompletedProcess[str]:
    env = env | {"PYTHONIOENCODING": "utf-8"}
    return subprocess.run(command, env=env, capture_output=True, encoding="utf-8", check=False)  # noqa: S603 - ourselves


@contextmanager
def _create_scratch_database(schema: str) -> Iterator[dict[str, str]]:
    """Yield environment variables for an empty database: a new SQLite file or PostgreSQL database."""
    if connection.vendor == "sqlite":
        yield {"DATABASE_URL": ""}
        return
    name = f"mulin_drill_{os.getpid()}"
    own = connection.copy()
    try:
        with own.cursor() as cursor:
            try:
                cursor.execute("SELECT pg_advisory_lock(0, %s)", [os.getpid()])  # a pid says nothing to another machine
                cursor.execute(  # other streets drill on the same server, under roles of their own
                    "SELECT datname FROM pg_database WHERE datname ~ '^mulin_drill_[0-9]+$' "
                    "AND pg_get_userbyid(datdba) = current_user"
                )
                # Drop the scratch databases that killed drills left behind.
                for (old,) in cursor.fetchall():
                    pid = int(old.rpartition("_")[2])
                    cursor.execute("SELECT pg_try_advisory_xact_lock(0, %s)", [pid])
                    if cursor.fetchone()[0] and (not _is_process_alive(pid) or old == name):
                        cursor.execute(f'DROP DATABASE IF EXISTS "{old}" WITH (FORCE)')
                cursor.execute(f'CREATE DATABASE "{name}" TEMPLATE template0')
            except Exception as error:
                raise Unusable(
                    "演练需创建临时数据库，但权限不足。 The drill needs a scratch database: "
                    f"ALTER ROLE {own.settings_dict['USER']} CREATEDB"
                ) from error
        parts = urlsplit(os.environ["DATABASE_URL"])
        kept = [one for one in parts.query.split("&") if one and not one.startswith("schema=")]
        kept += [f"schema={schema}"] if schema else []
        yield {"DATABASE_URL": urlunsplit(parts._replace(path=f"/{name}", query="&".join(kept)))}
    finally:
        with own.cursor() as cursor:
            cursor.execute(f'DROP DATABASE IF EXISTS "{name}" WITH (FORCE)')
        own.close()


def _is_process_alive(pid: int) -> bool:
    return Path(f"/proc/{pid}").exists()
