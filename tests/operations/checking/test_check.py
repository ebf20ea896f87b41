"""`mulin check` names what was made wrong on purpose, and nothing else."""

from __future__ import annotations

import dataclasses
import re
import shutil
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.db import OperationalError, connection
from django.utils import timezone

from mulin.apps.voice.actions import intake
from mulin.core.gate import SYSTEM
from mulin.core.records import appendonly
from mulin.core.records.models import Once
from mulin.demo import build
from mulin.operations import migrating
from mulin.operations.backup import snapshot, status
from mulin.operations.checking import capacity, command, database, environment, machine
from mulin.operations.checking.finding import UNSAFE, WARNING, Finding
from mulin.operations.checking.variables import KNOWN_VARIABLES
from mulin.operations.storage_settings import S3_VARIABLES
from mulin.project.cli import main
from tests import world

pytestmark = pytest.mark.both_databases

SOURCE = Path(__file__).resolve().parents[3] / "src" / "mulin"
NOW = timezone.now()


@pytest.fixture(autouse=True)
def _sound_installation(settings: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    tmp_path.chmod(0o700)
    settings.SILENCED_SYSTEM_CHECKS = ["async.E001", "mail.E001"]  # set off by browser tests, and by the tests' mailer
    settings.PRODUCTION = True
    settings.MULIN_MODE = "production"
    settings.HOME = tmp_path
    settings.SECRET_KEY = "aB3dE6gH9jK2mN5pQ8rS" * 3
    settings.SECRET_KEY_FALLBACKS = []
    settings.ALLOWED_HOSTS = ["mulin.example.cn"]
    settings.HTTPS = True

    now = timezone.now()
    backup = status.BackupSummary("x", at=now, seconds=1, size=1, files=1, sets=1, encrypted=False, keys_at=now)
    drill = status.DrillResult("x", at=now, seconds=1, checked=(), wrong=())
    monkeypatch.setattr(status, "find_latest_backup", lambda _root=None: backup)
    monkeypatch.setattr(status, "find_latest_restore_drill", lambda _root=None: drill)
    monkeypatch.setenv("MULIN_BACKUP_DIR", "/srv/backups")
    monkeypatch.delenv("MULIN_MODE")
    for name in ("MULIN_TEST_AHEAD", "MULIN_TEST_NOW"):  # the clock of the tests is no setting
        monkeypatch.delenv(name, raising=False)

    monkeypatch.setattr(capacity, "check_machine_capacity", list)  # no findings, whatever machine runs the tests
    monkeypatch.setenv("MULIN_WORKERS", "1")
    monkeypatch.setattr(migrating, "list_owned_tables", list)  # owns none
    monkeypatch.setattr(shutil, "which", lambda name, **_options: f"/usr/bin/{name}")


def run_checks() -> dict[str, int]:
    return {finding.code: finding.level for finding in command.run_deployment_checks(NOW)}


@pytest.mark.django_db
def test_sound_installation_has_no_findings() -> None:
    assert run_checks() == {}


def build_settings_change(**changes: Any) -> Callable[[Any], None]:
    def change(settings: Any) -> None:
        for name, value in changes.items():
            setattr(settings, name, value)

    return change


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("change", "code", "level"),
    [
        (build_settings_change(DEBUG=True), "debug", UNSAFE),
        (build_settings_change(PRODUCTION=False, MULIN_MODE="demo"), "mode", UNSAFE),
        (build_settings_change(SECRET_KEY="short"), "key", UNSAFE),
        (build_settings_change(SECRET_KEY="ab" * 40), "key", UNSAFE),
        (build_settings_change(SECRET_KEY_FALLBACKS=["old"]), "key", UNSAFE),
        (build_settings_change(ALLOWED_HOSTS=[]), "hosts", UNSAFE),
        (build_settings_change(ALLOWED_HOSTS=["*"]), "hosts", UNSAFE),
        (build_settings_change(HTTPS=False), "https", WARNING),
        (build_settings_change(MULIN_SMS="flie"), "port", UNSAFE),
    ],
)
def test_unsafe_setting_is_reported_with_its_level(
    settings: Any, change: Callable[[Any], None], code: str, level: int
) -> None:
    change(settings)
    assert run_checks().get(code) == level


def test_a_mistyped_variable_is_named_with_what_was_meant() -> None:
    (finding,) = environment.check_unknown_variables({"MULIN_HOST": "x", "MULIN_HOSTS": "y", "HOME": "z"})
    assert finding.code == "unknown"
    assert "MULIN_HOSTS" in finding.zh
    assert "MULIN_HOSTS" in finding.en


def test_every_variable_the_code_reads_is_known() -> None:
    variable_pattern = re.compile(r"""(?:environ(?:\.\w+)?[\[(]|getenv\()\s*["'](MULIN_\w+)""")
    variables = {
        name for path in SOURCE.rglob("*.py") for name in variable_pattern.findall(path.read_text(encoding="utf-8"))
    }

    assert "MULIN_BACKUP_DIR" in variables
    assert variables - KNOWN_VARIABLES == set()
    assert set(S3_VARIABLES) <= KNOWN_VARIABLES


def raise_operational_error(*_: object) -> None:
    raise OperationalError


@pytest.mark.django_db
def test_pending_migrations_and_unreachable_database_are_unsafe(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(database, "count_pending_migrations", lambda: 2)
    assert run_checks() == {"migrations": UNSAFE}

    monkeypatch.setattr(database, "count_pending_migrations", raise_operational_error)
    assert run_checks() == {"database": UNSAFE}


@pytest.mark.django_db
def test_demo_data_in_production_is_unsafe() -> None:
    demo = build.DemoInfo(timezone.localdate(), seed=1, residents=3, actions=5)
    Once.objects.create(key=build.BUILT_KEY, result=demo.text, at=NOW)
    assert run_checks() == {"demo": UNSAFE}


@pytest.mark.django_db
def test_missing_append_only_trigger_is_unsafe() -> None:
    on_table = "" if connection.vendor == "sqlite" else " ON records_entry"
    connection.cursor().execute(f"DROP TRIGGER records_entry_no_update{on_table}")
    (finding,) = command.run_deployment_checks(NOW)

    assert (finding.code, finding.level) == ("locks", UNSAFE)
    assert "records_entry_no_update" in finding.en

    appendonly.install_append_only_triggers()
    assert run_checks() == {}


@pytest.mark.django_db
def test_database_role_that_owns_the_tables_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.undo()  # the fixture says that the role owns no table
    expected_codes = ["owner"] if connection.vendor == "postgresql" else []

    assert [finding.code for finding in database._check_table_ownership()] == expected_codes

    monkeypatch.setattr(connection, "vendor", "postgresql")
    monkeypatch.setattr(migrating, "list_owned_tables", lambda: ["voice_voice"])
    assert [finding.code for finding in database._check_table_ownership()] == ["owner"]


@pytest.mark.django_db
def test_clock_behind_the_last_entry_is_unsafe() -> None:
    place = world.build_world().gh
    intake.record_voice(by=SYSTEM, now=NOW + timedelta(minutes=6), words="话", channel="counter", place=place)

    # The last entry may be up to five minutes ahead of the clock. It is six ahead, and two minutes later only four.
    assert run_checks() == {"clock": UNSAFE}
    assert {finding.code for finding in command.run_deployment_checks(NOW + timedelta(minutes=2))} == set()


def test_data_folder_readable_by_others_is_reported(tmp_path: Path) -> None:
    assert list(machine.check_data_folder_permissions(tmp_path)) == []
    tmp_path.chmod(0o750)
    assert [finding.code for finding in machine.check_data_folder_permissions(tmp_path)] == ["home"]


@pytest.mark.parametrize(("free_megabytes", "levels"), [(3000, []), (1000, [WARNING]), (100, [UNSAFE])])
def test_low_disk_space_is_a_warning_and_then_unsafe(free_megabytes: int, levels: list[int]) -> None:
    findings = machine.check_disk_space(free_megabytes * 2**20)
    assert [finding.level for finding in findings] == levels


def test_disabled_old_or_misplaced_backups_are_reported(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    def list_backup_findings() -> list[str]:
        return [finding.code for finding in machine.check_backups(NOW)]

    # `tmp_path` is the data folder (`settings.HOME`), so one failed disk would take the backups along.
    monkeypatch.setenv("MULIN_BACKUP_DIR", str(tmp_path / "backups"))
    assert list_backup_findings() == ["backup-place"]

    # The folder is right again, but there is no backup, and the last trial restore (drill) found something wrong.
    monkeypatch.setenv("MULIN_BACKUP_DIR", "/srv/backups")
    monkeypatch.setattr(status, "find_latest_backup", lambda _root=None: None)
    drill = status.find_latest_restore_drill(None)
    assert drill, "no drill"
    failed_drill = dataclasses.replace(drill, wrong=("x",))
    monkeypatch.setattr(status, "find_latest_restore_drill", lambda _root=None: failed_drill)
    assert list_backup_findings() == ["backup-old", "drill"]

    # If backups are off, or their settings cannot be read, only that is reported and the two faults above are not.
    monkeypatch.setenv("MULIN_BACKUP", "off")
    assert list_backup_findings() == ["backup"]

    monkeypatch.delenv("MULIN_BACKUP")
    monkeypatch.setenv("MULIN_BACKUP_KEEP", "often")
    assert list_backup_findings() == ["backup"]


def test_check_and_backup_find_the_newest_tools_outside_the_path(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    for version in ("9.6", "16", "15"):
        (tmp_path / version / "bin").mkdir(parents=True)
        for name in ("pg_dump", "pg_restore"):
            (tmp_path / version / "bin" / name).touch()

    monkeypatch.setattr(snapshot, "VERSIONS", tmp_path)
    monkeypatch.setattr(connection, "vendor", "postgresql")
    monkeypatch.setattr(shutil, "which", lambda _name, **_options: None)

    assert snapshot.locate_postgres_tool("pg_dump") == str(tmp_path / "16/bin/pg_dump")
    assert list(machine._check_postgres_tools()) == []


def test_missing_postgres_tools_and_fonts_are_reported(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(snapshot, "VERSIONS", tmp_path)
    monkeypatch.setattr(connection, "vendor", "postgresql")
    monkeypatch.setattr(shutil, "which", lambda _name, **_options: None)
    assert [finding.code for finding in machine._check_postgres_tools()] == ["pg-tools"]

    def raise_no_font() -> None:
        raise machine.NoFont

    monkeypatch.setattr(machine, "FontBook", raise_no_font)
    assert [finding.code for finding in machine._check_chinese_fonts()] == ["fonts"]


@pytest.mark.django_db
def test_the_status_is_the_worst_level(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch, settings: Any
) -> None:
    exit_code = main(["check"])
    assert exit_code == 0
    assert "all checks passed" in capsys.readouterr().out

    settings.HTTPS = False
    exit_code = main(["check"])
    assert exit_code == WARNING

    settings.SECRET_KEY = "short"
    exit_code = main(["check"])
    assert exit_code == UNSAFE
    output = capsys.readouterr().out
    assert "太短" in output
    assert "is too short" in output

    def raise_missing_setting() -> None:
        raise ImproperlyConfigured("MULIN_SECRET_KEY is missing")

    monkeypatch.setattr("django.setup", raise_missing_setting)
    exit_code = main(["check"])
    assert exit_code == UNSAFE
    assert "MULIN_SECRET_KEY" in capsys.readouterr().out


def test_finding_prints_problem_and_remedy_in_both_languages() -> None:
    text = str(Finding(WARNING, code="x", zh="一", en="one", do_zh="二", do_en="two"))
    assert text == "! [x] 一二\n    one two"


def test_low_memory_and_unsynchronised_clock_are_reported() -> None:
    memory_findings = capacity.check_free_memory("MemFree: 9 kB\nMemAvailable:   200000 kB\n")
    assert [finding.code for finding in memory_findings] == ["memory"]
    assert not list(capacity.check_free_memory("MemFree: 9 kB\nMemAvailable:  2000000 kB\n"))

    clock_findings = capacity.check_clock_sync("NTP=yes\nNTPSynchronized=no\n")
    assert [finding.code for finding in clock_findings] == ["clock-sync"]
    assert not list(capacity.check_clock_sync("NTP=no\nNTPSynchronized=yes\n"))


@pytest.mark.postgresql
@pytest.mark.django_db
def test_more_threads_than_database_connections_is_a_warning(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MULIN_THREADS", "10000")
    assert run_checks() == {"connections": WARNING}


@pytest.mark.django_db
def test_alerts_without_a_gateway_and_a_missing_backup_copy_are_warnings(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setenv("MULIN_ALERT_TO", "00000000001")
    monkeypatch.setenv("MULIN_BACKUP_COPY_DIR", str(tmp_path))
    assert run_checks() == {"alerts": WARNING, "backup-copy": WARNING}
