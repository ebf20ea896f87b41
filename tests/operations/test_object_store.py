"""With the files in an S3-compatible store: reports, erasure, staging, films, backups and moves."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from django.db import connection
from django.utils import timezone

from mulin.apps.culture import ffmpeg
from mulin.apps.culture.actions import lessons, recording_uploads
from mulin.apps.culture.models import Lesson
from mulin.apps.voice.models import Voice
from mulin.core import storage
from mulin.core.imports import staging
from mulin.core.jobs.running import run_next_job
from mulin.core.people.changes.erasure import erase_person
from mulin.core.records import attachments, file_checks
from mulin.core.records.models import Attachment
from mulin.operations.backup import creation, restore_drill
from mulin.operations.backup.backup_folder import BackupFolder, BackupRetention
from mulin.operations.moving.files import move_stored_files
from mulin.operations.moving.target import NotMoved
from mulin.operations.serving import peer_checks
from tests.object_store import make_bucket, make_store_unreachable, start_store, use_storage
from tests.project.homes import Town, new_home, populate_town
from tests.trust.test_database_busy import read_carried_form
from tests.trust.test_failover import open_form, pick_photo
from tests.world import build_jpeg, build_world

pytestmark = [pytest.mark.full, pytest.mark.django_db(transaction=True)]


@pytest.fixture(scope="module")
def endpoint() -> Iterator[str]:
    with start_store() as address:
        yield address


@pytest.fixture
def store(endpoint: str) -> Iterator[dict[str, str]]:
    variables = make_bucket(endpoint)
    with use_storage(variables):
        yield variables


@pytest.fixture
def town(store: dict[str, str]) -> Town:
    return populate_town()


def list_names() -> list[str]:
    """List the stored files, except those in "servers/", in which the running servers keep their own notes."""
    return [file.name for file in storage.list_files() if not file.name.startswith("servers/")]


def run_all_jobs(*, later: timedelta = timedelta()) -> None:
    while job := run_next_job(lambda: timezone.now() + later):
        assert job.state == "done", job.failure


def test_a_report_keeps_its_photo_while_the_store_is_away(store: dict[str, str], settings: Any) -> None:
    client, fields = open_form(build_world())
    with make_store_unreachable(store):
        response = client.post("/say/", fields | {"photos": pick_photo()})
    assert response.status_code == 503
    assert Voice.objects.count() == 0

    _address, carried_fields = read_carried_form(response.content.decode())
    response = client.post("/say/", carried_fields)
    assert response.status_code == 302

    attachment = Attachment.objects.get()
    assert list_names() == [attachment.path]
    assert not list(settings.MEDIA_ROOT.iterdir())

    photo = client.get(f"/say/photo/{attachment.uuid}/").getvalue()
    assert photo.startswith(b"\xff\xd8\xff")  # a JPEG

    with make_store_unreachable(store):
        assert client.get(f"/say/photo/{attachment.uuid}/").status_code == 503, "not 404: the photo is not gone"


def test_streets_of_one_bucket_see_only_their_own_files(store: dict[str, str]) -> None:
    storage.save_file("ab/one.jpg", b"0123456789")

    assert storage.read_file("ab/one.jpg", range(2, 5)) == b"234"

    # The `store` fixture's own prefix is "a". These others contain it, begin like it or lie inside it.
    for prefix in ("", "ab", "a/b"):
        with use_storage(store | {"MULIN_S3_PREFIX": prefix}):
            assert list_names() == []
            assert storage.read_file("ab/one.jpg") is None
    with use_storage(store | {"MULIN_S3_BUCKET": "misspelt"}), pytest.raises(storage.StorageUnavailable):
        storage.read_file("ab/one.jpg")


def test_an_erased_photo_leaves_the_store(town: Town) -> None:
    assert list_names() == [town.photo.path]
    attachments.delete_attachment(town.photo, by=town.world.worker, now=timezone.now())
    assert list_names() == []


def test_what_was_erased_while_the_store_was_away_goes_when_it_is_back(town: Town, store: dict[str, str]) -> None:
    staging.stage_upload("姓名\n李志强\n".encode(), kind="people", owner="a", name="名单.csv", now=timezone.now())
    with make_store_unreachable(store):
        attachments.delete_attachment(town.photo, by=town.world.worker, now=timezone.now())
        erase_person(person=town.world.li, by=town.world.worker, now=timezone.now())
    assert len(list_names()) == 3  # the photo, and the two files of the staged list

    run_all_jobs(later=timedelta(minutes=1))
    assert list_names() == []


def test_a_staged_list_is_encrypted_and_goes_with_a_person_in_it_or_after_a_day(town: Town) -> None:
    now = timezone.now()

    def stage_list_of(name: str) -> Any:
        return staging.stage_upload(f"姓名\n{name}\n".encode(), kind="people", owner="a", name="名单.csv", now=now)

    upload_with_him = stage_list_of("李志强")
    other_upload = stage_list_of("别人")

    stored_bytes = storage.read_file(f"imports/{upload_with_him.uuid}.data")
    assert stored_bytes
    assert "李志强".encode() not in stored_bytes
    assert upload_with_him.data.decode() == "姓名\n李志强\n"

    erase_person(person=town.world.li, by=town.world.worker, now=now)
    assert set(staging.load_all_uploads()) == {other_upload.uuid}

    deleted_count = staging.delete_expired_uploads(now=now + timedelta(days=1))
    assert deleted_count == 1
    assert list_names() == [town.photo.path]


def test_a_recording_arrives_in_pieces_on_one_server_and_is_finished_on_another(
    town: Town, settings: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(ffmpeg, "is_ffmpeg_installed", lambda: False)
    recording = b"ID3" + bytes(range(256)) * 40
    by = town.world.worker
    now = timezone.now()
    number = lessons.create_lesson(
        words=lessons.LessonContent("量血压", "先歇五分钟。"), place=town.world.gh, by=by, now=now
    ).number

    def send_chunk(*, start: int, end: int) -> int:
        """Send these bytes of the recording, and return how many have arrived in all."""
        return recording_uploads.receive_upload_chunk(
            number=number, size=len(recording), mark="m", offset=start, data=[recording[start:end]], by=by, now=now
        )

    after_first_chunk = send_chunk(start=0, end=1000)
    after_repeating_it = send_chunk(start=0, end=1000)
    after_the_rest = send_chunk(start=1000, end=len(recording))

    assert after_first_chunk == 1000
    assert after_repeating_it == 1000
    assert after_the_rest == 10243  # 3 + 256 * 40

    settings.HOME = tmp_path  # the other server has a home of its own
    run_all_jobs()
    name = f"lessons/{Lesson.objects.get().sound}"
    assert storage.read_file(name) == recording
    assert set(list_names()) == {town.photo.path, name}


def test_verify_and_backup_name_a_photo_that_the_store_lost(town: Town, tmp_path: Path) -> None:
    assert list(file_checks.verify_attachment_files()) == []

    storage.delete_file(town.photo.path)
    (finding,) = file_checks.verify_attachment_files()
    assert town.photo.path in str(finding)

    backup = creation.create_backup_set(BackupFolder(tmp_path), BackupRetention(), now=timezone.now())
    assert backup.manifest.missing == [town.photo.path]


def test_no_backup_is_made_without_the_store(town: Town, store: dict[str, str], tmp_path: Path) -> None:
    with make_store_unreachable(store), pytest.raises(storage.StorageUnavailable):
        creation.create_backup_set(BackupFolder(tmp_path), BackupRetention(), now=timezone.now())
    assert BackupFolder(tmp_path).list_complete_sets() == []


def test_a_backup_comes_back_into_an_unused_prefix_without_what_was_erased_since(
    town: Town, store: dict[str, str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    shelf = BackupFolder(tmp_path / "backups")
    now = timezone.now()
    kept_photo = attachments.create_attachment(town.photo.thread, build_jpeg("navy"), role="photo", now=now)
    old_backup = creation.create_backup_set(shelf, BackupRetention(), now=now - timedelta(hours=1))

    assert (old_backup.manifest.files, old_backup.manifest.missing) == (2, [])

    # The first photo is erased. The old backup, with the newer one's keys, is refused in the prefix that is in use.
    attachments.delete_attachment(town.photo, by=town.world.worker, now=now)
    new_backup = creation.create_backup_set(shelf, BackupRetention(), now=timezone.now())
    with new_home(tmp_path / "new") as home:
        arguments = ("restore", str(old_backup.folder), "--keys", str(new_backup.keys), "--to-home", str(home.folder))
        home.extra = store  # further environment variables of its commands
        refused_run = home.run(*arguments)
        assert refused_run.returncode == 2
        assert "Set a different MULIN_S3_PREFIX" in refused_run.stderr

        home.extra = store | {"MULIN_S3_PREFIX": "again"}
        home.succeeds(*arguments)
        assert not (home.folder / "files").exists()

    with use_storage(home.extra):
        assert list_names() == [kept_photo.path]
        assert list(file_checks.verify_attachment_files()) == []

    # A drill, too, restores somewhere else.
    for name, value in store.items():
        monkeypatch.setenv(name, value)
    drill = restore_drill.run_restore_drill(shelf, now=timezone.now())
    assert drill.wrong == ()
    assert list_names() == [kept_photo.path], "the drill leaves the living store alone"


def move_files(*, into_store: bool) -> int:
    moved_count, _source, _target = move_stored_files(into_store=into_store, progress=print)
    return moved_count


def test_files_move_into_the_store_and_back_and_erased_ones_stay_away(store: dict[str, str]) -> None:
    # Two photos are stored in the home folder, while no store is set.
    with use_storage({}):
        town = populate_town()
        kept_photo = attachments.create_attachment(
            town.photo.thread, build_jpeg("navy"), role="photo", now=timezone.now()
        )
        with pytest.raises(NotMoved, match="No object store is configured"):
            move_files(into_store=True)
    assert "refers to files that are not in" in peer_checks.check_storage_matches_database()

    first_move_count = move_files(into_store=True)
    assert first_move_count == 2
    assert peer_checks.check_storage_matches_database() == ""
    assert list(file_checks.verify_attachment_files()) == []

    # A second move does not bring back a photo that has been erased since.
    attachments.delete_attachment(town.photo, by=town.world.worker, now=timezone.now())
    second_move_count = move_files(into_store=True)
    assert second_move_count == 1
    assert list_names() == [kept_photo.path]

    # The move back takes a newer photo along.
    newer_photo = attachments.create_attachment(kept_photo.thread, build_jpeg("teal"), role="photo", now=timezone.now())
    move_back_count = move_files(into_store=False)
    assert move_back_count == 2

    with use_storage({}):
        assert set(list_names()) == {kept_photo.path, newer_photo.path}


def test_the_prefix_of_another_street_is_refused(town: Town) -> None:
    # An installation claims its prefix by writing its own id into the file `OWNER`.
    other_installations_id = b"0" * 64
    storage.save_file(peer_checks.OWNER, other_installations_id)
    assert "another sub-district's files" in peer_checks.check_storage_matches_database()

    with pytest.raises(NotMoved, match="another sub-district's files"):
        move_files(into_store=True)


@pytest.mark.postgresql
def test_a_second_server_joins_only_through_the_same_store(town: Town, store: dict[str, str]) -> None:
    try:
        problem = peer_checks.WorkerPresence().join_servers()
        assert problem == ""
        assert peer_checks.find_server_conflict() == ""
        for other_store in ({}, store | {"MULIN_S3_PREFIX": "b"}):
            with use_storage(other_store):
                problem = peer_checks.WorkerPresence().join_servers()
                assert "does not share the files" in problem
    finally:
        connection.close()
