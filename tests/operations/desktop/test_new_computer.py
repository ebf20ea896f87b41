"""`mulin restore` on a computer without settings, and over an installation that was set up and never used."""

from __future__ import annotations

import shutil
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest
from django.utils import timezone

from mulin import operating_system
from mulin.core.access import actions
from mulin.core.access.models import Login
from mulin.operations import settings_file
from mulin.operations.backup import choices, creation, recovery_key
from mulin.operations.backup.backup_folder import BackupFolder, BackupRetention
from mulin.operations.installing import empty_home
from tests.operations.desktop.computers import Computer
from tests.project.homes import populate_town
from tests.schema_dump import create_home_tables

pytestmark = [pytest.mark.full, pytest.mark.once]

SECRET = "k7Q-" * 16
RECOVERY_KEY = "98WH-W494-DMC7-W1BQ-AC6T-7R7J"


@pytest.fixture
def computer(transactional_db, settings, tmp_path) -> Computer:
    """A new computer, with the backup of a street whose secret key was once changed."""
    settings.SECRET_KEY = SECRET
    settings.SECRET_KEY_FALLBACKS = ["former"]
    Login.objects.update(place=populate_town().world.gh)
    actions.start_second_factor_setup(Login.objects.get(username="gh-worker"))

    computer = Computer(tmp_path)
    creation.create_backup_set(BackupFolder(computer.stick / "睦邻备份-BG"), BackupRetention(), now=timezone.now())
    return computer


def read_settings(computer: Computer) -> dict[str, str]:
    return settings_file.read_settings_file(computer.settings)


def count_second_factors(home: Path) -> int:
    with closing(sqlite3.connect(home / "mulin.sqlite3")) as database:
        (count,) = database.execute("SELECT COUNT(*) FROM otp_totp_totpdevice").fetchone()
    return count


def test_printed_recovery_keys_stay_valid() -> None:
    assert recovery_key.derive_recovery_key(SECRET) == RECOVERY_KEY


def test_without_the_key_staff_can_sign_in_and_a_key_found_later_is_added(computer):
    wrong_key_run = computer.run("restore", str(computer.stick), "--recovery-key", "AAAA-" * 6)
    assert wrong_key_run.returncode == 2
    assert not computer.home.exists()
    assert "恢复密钥不正确" in wrong_key_run.stderr

    restore_run = computer.run("restore", str(computer.stick))
    assert restore_run.returncode == 0, restore_run.stderr
    assert "回执查询码、邻里卡" in restore_run.stdout  # the warning that receipt codes and neighbour cards stop working
    assert read_settings(computer)["MULIN_HOME"] == str(computer.home)
    # Under a new secret key no code of a second factor would fit, which would lock staff out. So the restore has
    # removed the worker's second factor.
    assert count_second_factors(computer.home) == 0

    repeated_run = computer.run("restore", str(computer.stick))
    assert "不会覆盖" in repeated_run.stderr

    late_key_run = computer.run("restore", str(computer.stick), "--recovery-key", RECOVERY_KEY)
    assert "数据未改动" in late_key_run.stdout
    assert read_settings(computer)["MULIN_SECRET_KEY_FALLBACKS"] == f"{SECRET},former"


def test_an_unused_installation_is_put_aside_unless_it_is_running(computer):
    init_run = computer.run("init", "--street", "稻香社区")
    assert init_run.returncode == 0

    # Instead of the key on paper, `--recovery-key` also takes the former computer's settings file.
    former_settings = computer.folder / "former.env"
    former_settings.write_text(f"MULIN_SECRET_KEY={SECRET}\n")
    command = ("restore", str(computer.stick), "--recovery-key", str(former_settings))
    with operating_system.lock_file(computer.home / empty_home.RUNNING_LOCK):
        blocked_run = computer.run(*command)
    assert "正在运行" in blocked_run.stderr

    restore_run = computer.run(*command)

    assert restore_run.returncode == 0, restore_run.stderr
    assert "!" not in restore_run.stdout  # every warning begins with "!"
    assert empty_home.read_site_name(computer.home) == "百果街道"
    replaced_home = next(computer.home.glob("replaced-*"))
    assert empty_home.read_site_name(replaced_home) == "稻香社区"
    assert read_settings(computer)["MULIN_SECRET_KEY"] == SECRET
    assert choices.read_backup_choices(computer.home).kept_on == ""  # a file says nothing about the paper
    assert count_second_factors(computer.home) == 1


@pytest.mark.django_db
def test_a_community_a_file_or_a_damaged_database_counts_as_data(tmp_path):
    unused = tmp_path / "unused"
    create_home_tables(unused)
    with_file, with_places, damaged = (shutil.copytree(unused, tmp_path / name) for name in "abc")
    (with_file / "files").mkdir()
    (with_file / "files/photo.jpg").touch()
    (damaged / "mulin.sqlite3").write_bytes(b"no database" * 100)
    # An unused installation has places of only one name, so a second name counts as data. Only `name` is looked at,
    # so a table of that one column stands in for the real one.
    with closing(sqlite3.connect(with_places / "mulin.sqlite3")) as database:
        database.executescript(
            "DROP TABLE places_place; CREATE TABLE places_place (name); INSERT INTO places_place VALUES ('街'), ('区')"
        )

    assert not empty_home.holds_data(unused)
    assert empty_home.holds_data(with_file)
    assert empty_home.holds_data(with_places)
    assert empty_home.holds_data(damaged)
