"""The USB disk of an office computer: when it gets a set, what lies on it, and what a wrong clock does."""

from __future__ import annotations

import errno
import io
import json
import shutil
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from mulin.core import clock, jobs, storage
from mulin.core.gate import SYSTEM
from mulin.core.jobs.models import Job, State
from mulin.core.jobs.running import run_next_job
from mulin.core.people.models import Person
from mulin.operations.backup import (
    choices,
    creation,
    disk_key,
    file_pool,
    hourly,
    manifest,
    paper_key,
    schedule,
    second_place,
    status,
    streams,
)
from mulin.operations.backup.backup_folder import BackupFolder, BackupRetention, format_backup_set_name
from mulin.operations.backup.refusals import Unusable
from mulin.operations.desktop.forms import RestoreForm
from tests.operations.backup_disks import choose_disk, read_backed_up_files
from tests.project.homes import populate_town

MORNING = datetime(2027, 3, 1, 1, tzinfo=UTC)
DAY = 24 * 60  # minutes


@pytest.fixture
def disk(transactional_db, settings, tmp_path, monkeypatch) -> BackupFolder:
    settings.HOME = tmp_path / "home"
    populate_town()
    return choose_disk(tmp_path, monkeypatch)


def look_in(minutes: int) -> None:
    schedule.keep_backups_current(MORNING + timedelta(minutes=minutes))


def list_set_times(disk: BackupFolder) -> list[str]:
    return [folder.name[9:13] for folder in disk.list_complete_sets()]


def explain_missing_copy() -> str:
    return second_place.explain_missing_copy(status.read_backup_settings())


@pytest.mark.both_databases
def test_a_change_reaches_the_disk_within_the_hour_and_at_the_next_start(disk):
    look_in(0)
    jobs.enqueue_job(schedule.DRILL, by=SYSTEM, now=MORNING)  # bookkeeping
    look_in(60)
    Person.objects.update(birth_year=1951)  # writes no register entry
    look_in(90)
    assert list_set_times(disk) == ["0100"]

    look_in(120)
    Person.objects.update(birth_year=1952)
    hourly._last_looks.clear()  # as in a new process
    look_in(125)

    assert list_set_times(disk) == ["0100", "0300", "0305"]
    assert not Job.objects.filter(kind=schedule.BACKUP).exists()


def test_a_disk_is_served_when_it_comes_back_under_any_letter_or_takes_turns_with_another(disk, tmp_path):
    second_disk = shutil.copytree(tmp_path / "E", tmp_path / "second")
    look_in(0)
    first_disk = (tmp_path / "E").rename(tmp_path / "drawer")
    (tmp_path / "E").mkdir()  # the empty mount point
    jobs.enqueue_job(schedule.BACKUP, by=SYSTEM, now=MORNING)
    job = run_next_job(lambda: MORNING + timedelta(minutes=30))
    look_in(60)
    assert job.state == State.FAILED
    assert "未连接" in explain_missing_copy()
    assert list((tmp_path / "E").iterdir()) == []

    first_disk.rename(tmp_path / "F")
    moved_disk = BackupFolder(tmp_path / "F/社区/睦邻备份-BG")
    look_in(61)
    assert list_set_times(moved_disk) == ["0100", "0130"]
    repeated_job = Job.objects.get(kind=schedule.BACKUP, state=State.WAITING)
    repeated_job.delete()

    (tmp_path / "F").rename(first_disk)
    second_disk.rename(tmp_path / "F")
    look_in(62)
    assert list_set_times(moved_disk) == ["0130"]

    [foreign_set] = moved_disk.list_complete_sets()
    manifest.write_manifest(foreign_set, replace(manifest.read_manifest(foreign_set), first="another"))
    paths_before = set(moved_disk.root.rglob("*"))
    look_in(2 * DAY)
    assert set(moved_disk.root.rglob("*")) == paths_before
    assert "另一套睦邻" in explain_missing_copy()


def test_a_full_disk_keeps_its_last_set_and_says_so(disk, monkeypatch):
    class FullFile(io.BytesIO):
        def write(self, _data):
            raise OSError(errno.ENOSPC, "No space left on device")

    look_in(0)
    storage.save_file("new.jpg", b"photo")
    Person.objects.update(birth_year=1951)
    create_file = streams.create_owner_only_file
    for minutes, ending in ((60, ".keys"), (120, "jsonl.gz.age")):

        def fill_up(path, ending=ending):
            is_full = path.is_relative_to(disk.root) and path.name.endswith(ending)
            return FullFile() if is_full else create_file(path)

        with monkeypatch.context() as patch:
            patch.setattr(streams, "create_owner_only_file", fill_up)
            look_in(minutes)
        assert "备份盘已满" in explain_missing_copy()
        assert len(read_backed_up_files(disk.root)) == len(list(disk.sets.glob("files/*/*"))) == 1

    look_in(180)
    assert read_backed_up_files(disk.root)["new.jpg"] == b"photo"
    assert "已满" not in explain_missing_copy()


def test_a_content_is_stored_once_in_pieces_and_goes_with_its_last_set(disk, monkeypatch):
    monkeypatch.setenv("MULIN_BACKUP_KEEP", "1,0,1")
    monkeypatch.setattr(file_pool, "PIECE_BYTES", 100_000)
    film = b"a" * 100_000 + b"b" * 100_000 + b"c"
    for name in ("film.mp4", "again.mp4"):
        storage.save_file(name, film)
    look_in(0)
    assert len(list(disk.sets.glob("files/*/*"))) == 4  # with the photo
    assert read_backed_up_files(disk.root)["again.mp4"] == film

    for name in ("film.mp4", "again.mp4"):
        storage.delete_file(name)
    look_in(2 * DAY)
    for root in (disk.root, status.read_backup_settings().root):
        assert len(list(root.glob("sets/files/*/*"))) == 1


def write_plain_set_of_format_2(disk: BackupFolder) -> Path:
    backup = creation.create_backup_set(disk, BackupRetention(), now=MORNING - timedelta(days=5))
    [(name, _stamp, [piece])] = file_pool.read_file_list(backup.folder)
    (backup.folder / "files" / name).parent.mkdir(parents=True)
    (disk.sets / "files" / piece.name).rename(backup.folder / "files" / name)
    (backup.folder / "files.jsonl").unlink()
    file_list = creation.write_file_list_part(backup.folder, [(name, piece.size, piece.sha256)])
    parts = [*backup.manifest.parts[:-1], file_list]
    manifest.write_manifest(backup.folder, replace(backup.manifest, format=2, parts=parts))
    return backup.folder


def test_all_on_the_disk_is_encrypted_and_each_set_opens_with_the_key_of_its_time(disk, settings):
    settings.SECRET_KEY = "former" * 10
    paper_key.record_key_check(MORNING.date())
    old_set = write_plain_set_of_format_2(disk)
    files = read_backed_up_files(old_set)
    look_in(0)
    plain_names = {
        path.name for path in disk.root.rglob("*") if path.is_file() and not path.read_bytes().startswith(b"age-")
    }
    assert plain_names - {".lock"} == {"manifest.json", "files.jsonl", "recovery.bin"}

    form = RestoreForm({"folder": str(disk.root), "without_key": "on"}, backups=[])
    assert "必须输入恢复密钥" in form.errors["key"][0]

    lone_set = shutil.copytree(old_set, settings.HOME / "copied" / old_set.name)
    form = RestoreForm({"folder": str(lone_set), "without_key": "on"}, backups=[])
    assert "缺少照片和附件" in form.errors["folder"][0]

    settings.SECRET_KEY = "present" * 10
    look_in(60)
    assert read_backed_up_files(disk.root) == files
    with pytest.raises(Unusable, match="必须输入恢复密钥"):
        read_backed_up_files(old_set)

    settings.SECRET_KEY = "former" * 10
    assert read_backed_up_files(old_set) == files


def list_encryption(disk: BackupFolder) -> list[bool]:
    return [manifest.read_manifest(folder).needs_recovery_key for folder in disk.list_complete_sets()]


def test_a_readable_disk_stays_readable_until_the_key_is_typed_and_is_then_encrypted_whole(disk, settings):
    choices.update_backup_choices(settings.HOME, kept_on="")  # as an earlier version left it
    old_set = write_plain_set_of_format_2(disk)
    files = read_backed_up_files(old_set)
    look_in(0)

    assert list_encryption(disk) == [False, False]
    assert not list(disk.root.rglob("*.age"))
    assert all((folder / "recovery.bin").is_file() for folder in disk.list_complete_sets())
    assert RestoreForm({"folder": str(disk.root), "without_key": "on"}, backups=[]).is_valid()

    paper_key.record_key_check(MORNING.date())
    look_in(60)  # no data has changed

    assert list_encryption(disk) == [True, True]
    assert all((folder / "recovery.bin").is_file() for folder in disk.list_complete_sets())
    assert read_backed_up_files(disk.root) == files


def test_of_two_disks_without_a_kept_key_each_stays_as_it_is(disk, settings, tmp_path):
    readable_disk = shutil.copytree(tmp_path / "E", tmp_path / "second")
    look_in(0)
    choices.update_backup_choices(settings.HOME, kept_on="")
    Person.objects.update(birth_year=1951)
    look_in(60)
    assert list_encryption(disk) == [True, True]
    assert [path.suffix for path in disk.list_keys_files()] == [".age", ".age"]
    assert paper_key.find_key_request(MORNING.date()).is_urgent

    (tmp_path / "E").rename(tmp_path / "drawer")
    assert paper_key.find_key_request(MORNING.date()).is_urgent

    readable_disk.rename(tmp_path / "E")
    look_in(61)
    assert list_encryption(disk) == [False]
    assert "尚未加密" in paper_key.find_key_request(MORNING.date()).reason


def test_printed_recovery_keys_keep_their_disk_key():
    public_key = disk_key.derive_disk_key("98wh w494 dmc7 w1bq ac6t 7r7j").to_public()
    assert str(public_key) == "age1c64zuu29vf2atv5ynj9s6wgtp86vmx8kxd3pwku509x4tjmxeg6sk2mv0j"


def test_a_set_of_a_wrong_year_neither_stays_newest_nor_holds_up_the_next(disk):
    look_in(365 * DAY)
    shutil.rmtree(status.read_backup_settings().root)  # the disk goes on with a new computer
    for minutes, name in ((0, "20270301T010000Z"), (-365 * DAY, "20260301T010000Z"), (5, "20270301T010500Z")):
        look_in(minutes)
        assert disk.list_complete_sets()[-1].name == name
    assert (disk.sets / "20270301T010000Z").exists()


def add_empty_set(shelf: BackupFolder, days: float) -> Path:
    now = MORNING + timedelta(days=days)
    folder = shelf.sets / format_backup_set_name(now)
    with shelf.lock_folder():
        header = {"first": "own", "heads": {}, "sequence": shelf.next_sequence(now)}
        folder.mkdir()
        (folder / "manifest.json").write_text(json.dumps(header))
        (shelf.keys / f"{folder.name}.keys").touch()
        shelf.prune_expired(BackupRetention(), now)
    return folder


@pytest.mark.parametrize("wrong_day", [365, -365])
def test_a_confirmed_wrong_year_prunes_no_good_set_and_its_own_expire(tmp_path, wrong_day):
    shelf = BackupFolder(tmp_path)
    good_sets = [add_empty_set(shelf, day) for day in range(3)]
    wrong_sets = [add_empty_set(shelf, wrong_day + days) for days in (0, 0.1, 1)]
    assert all(folder.exists() for folder in good_sets)

    for day in range(5, 20):
        add_empty_set(shelf, day)
    assert not any(folder.exists() for folder in wrong_sets)


def test_hourly_sets_and_keys_are_thinned_the_next_day_unless_the_date_is_doubted(tmp_path, monkeypatch):
    shelf = BackupFolder(tmp_path)
    with monkeypatch.context() as patch:
        patch.setattr(clock, "is_date_doubted", lambda _now: True)
        for hours in (0, 3, 6, 24):
            add_empty_set(shelf, hours / 24)
    assert list_set_times(shelf) == ["0100", "0400", "0700", "0100"]

    add_empty_set(shelf, 27 / 24)
    assert list_set_times(shelf) == ["0700", "0100", "0400"]
    assert len(shelf.list_keys_files()) == 3
