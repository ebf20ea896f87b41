"""`mulin start` migrates the data of an earlier version only once it has been backed up."""

from __future__ import annotations

import pytest

from mulin.operations.backup import creation
from mulin.operations.desktop import server
from mulin.operations.django_setup import NotReady
from mulin.operations.serving import preflight
from mulin.project import cli


@pytest.fixture
def commands(transactional_db, settings, monkeypatch, tmp_path) -> list[tuple[str, int]]:
    """The names and exit statuses of the commands that an upgrade runs; only the backup really runs."""
    settings.HOME = tmp_path
    monkeypatch.setenv("MULIN_BACKUP_DIR", str(tmp_path / "backups"))
    monkeypatch.delenv("MULIN_TRACEBACK", raising=False)
    monkeypatch.setattr(preflight, "count_pending_migrations", lambda: 1)
    finished_commands = []

    def run_command(name: str) -> int:
        status = cli.main([name]) if name == "backup" else 0
        finished_commands.append((name, status))
        return status

    monkeypatch.setattr(server, "_run_command", run_command)
    return finished_commands


def test_an_unexpected_error_in_the_backup_stops_the_upgrade(commands, monkeypatch):
    def fail(*_args, **_kwargs):
        raise ZeroDivisionError

    assert cli.main(["backup"]) == 0  # an earlier backup is no substitute
    monkeypatch.setattr(creation, "create_backup_set", fail)

    with pytest.raises(NotReady, match="升级前的备份失败"):
        server._upgrade_database()
    assert commands == [("backup", 1)]


def test_a_wrong_backup_setting_stops_the_upgrade(commands, monkeypatch):
    monkeypatch.setenv("MULIN_BACKUP_KEEP", "many")

    with pytest.raises(NotReady, match="升级前的备份失败"):
        server._upgrade_database()
    assert commands == [("backup", 2)]


def test_a_backup_that_could_not_be_copied_is_enough(commands, monkeypatch, tmp_path):
    monkeypatch.setenv("MULIN_BACKUP_COPY_DIR", str(tmp_path / "unplugged"))

    server._upgrade_database()

    assert commands == [("backup", 1), ("migrate", 0)]
