"""Unconfirmed uploads expire completely, even if the process that wrote them was killed."""

from __future__ import annotations

import os
from datetime import datetime, timedelta
from pathlib import Path
from uuid import UUID

import pytest
from django.utils import timezone

from mulin.core.imports import staging
from mulin.operations.tick import run_minute_tick
from tests.core.imports.import_runner import get_uploads_folder
from tests.core.street_setup import build

OWNER = "login:1"


@pytest.fixture
def now(settings: object, tmp_path: Path) -> datetime:
    settings.MEDIA_ROOT = tmp_path  # type: ignore[attr-defined]
    return timezone.now()


def list_upload_suffixes() -> set[str]:
    return {path.suffix for path in get_uploads_folder().iterdir()}


def stage_list(now: datetime) -> staging.StagedUpload:
    return staging.stage_upload("姓名\n甲".encode(), kind="people", owner=OWNER, name="名单.csv", now=now)


@pytest.mark.django_db
def test_unconfirmed_upload_is_deleted_after_a_day(now: datetime) -> None:
    build()  # the sub-district, for the periodic tick to run on
    staged = stage_list(now)
    staging.save_upload_problems(staged.uuid, [])  # a list without problems gets no ".problems" file
    run_minute_tick(now + timedelta(hours=23))

    assert list_upload_suffixes() == {".data", ".json"}

    run_minute_tick(now + staging.UPLOAD_LIFETIME)
    assert list_upload_suffixes() == set()


def test_orphaned_files_of_an_upload_are_deleted_too(now: datetime) -> None:
    """A process was killed between writing the two files, or the upload was dropped while its errors were saved."""
    staged = stage_list(now)
    (get_uploads_folder() / f"{staged.uuid}.json").unlink()
    (get_uploads_folder() / f"{staged.uuid}.problems").write_bytes(b"[]")
    for path in get_uploads_folder().iterdir():
        os.utime(path, (now.timestamp(), now.timestamp()))  # files have the real time, not that of the tests

    deleted_count = staging.delete_expired_uploads(now=now + timedelta(hours=1))
    assert deleted_count == 0, "perhaps it is only just being written"

    deleted_count = staging.delete_expired_uploads(now=now + staging.UPLOAD_LIFETIME + timedelta(minutes=1))
    assert deleted_count == 2
    assert list_upload_suffixes() == set()

    deleted_count = staging.delete_expired_uploads(now=now)
    assert deleted_count == 0


def test_upload_expires_by_its_recorded_time_and_not_by_the_age_of_its_file(now: datetime) -> None:
    staged = stage_list(now)
    os.utime(get_uploads_folder() / f"{staged.uuid}.data", (0, 0))  # dates the file to 1970

    deleted_count = staging.delete_expired_uploads(now=now)

    assert deleted_count == 0
    assert staging.find_staged_upload(UUID(staged.uuid), owner=OWNER, now=now) == staged


def test_upload_whose_data_file_is_gone_is_not_found(now: datetime) -> None:
    staged = stage_list(now)
    (get_uploads_folder() / f"{staged.uuid}.data").unlink()
    assert staging.find_staged_upload(UUID(staged.uuid), owner=OWNER, now=now) is None
