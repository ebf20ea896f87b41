"""Nightly backups and drills are queued once, run by the worker and reported with figures."""

from __future__ import annotations

import json
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest
from django.utils import timezone

from mulin.core import jobs
from mulin.core.gate import SYSTEM
from mulin.core.jobs import running
from mulin.core.jobs.models import Job, State
from mulin.operations import nightly
from mulin.operations.backup import schedule, status
from mulin.operations.backup.backup_folder import BackupFolder
from tests.project.homes import populate_town

NIGHT = datetime(2026, 3, 3, 2, 1, tzinfo=ZoneInfo("Asia/Shanghai"))


@pytest.fixture
def backup_environment(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Iterator[pytest.MonkeyPatch]:
    monkeypatch.setenv("MULIN_BACKUP_DIR", str(tmp_path / "backups"))
    with nightly._added_hours.override(clear=True):
        yield monkeypatch


def list_scheduled_kinds() -> list[str]:
    return [kind for _hour, kind in nightly.list_nightly_job_schedule()]


def test_nightly_jobs_are_queued_only_when_backups_are_on(backup_environment: pytest.MonkeyPatch, db: None) -> None:
    backup_environment.setenv("MULIN_BACKUP", "off")
    schedule.register_backup_jobs()

    assert schedule.BACKUP not in list_scheduled_kinds()
    assert schedule.DRILL not in list_scheduled_kinds()

    backup_environment.setenv("MULIN_BACKUP", "on")
    schedule.register_backup_jobs()
    schedule.register_backup_jobs()
    assert list_scheduled_kinds().count(schedule.DRILL) == 1

    for _ in range(2):
        nightly.queue_due_nightly_jobs(NIGHT)
    assert Job.objects.filter(kind=schedule.BACKUP).count() == 1
    assert not Job.objects.filter(kind=schedule.DRILL).exists(), "the drill is not due before half past three"


def test_the_worker_makes_the_set_and_says_what_it_holds(
    backup_environment: pytest.MonkeyPatch, transactional_db: None, tmp_path: Path
) -> None:
    populate_town()  # stores one photo
    job = jobs.enqueue_job(schedule.BACKUP, by=SYSTEM, now=timezone.now())

    job_that_ran = running.run_next_job(timezone.now)

    assert job_that_ran
    job.refresh_from_db()
    assert job.state == State.DONE

    latest_backup = status.find_latest_backup()
    assert latest_backup is not None
    assert json.loads(job.told)["files"] == 1  # `told` holds the counters that a job reports as its result
    assert latest_backup.files == 1
    assert BackupFolder(tmp_path / "backups").list_complete_sets()


def test_invalid_setting_becomes_the_jobs_failure(
    backup_environment: pytest.MonkeyPatch, transactional_db: None, tmp_path: Path
) -> None:
    backup_environment.setenv("MULIN_BACKUP_RECIPIENT", "age1nonsense")
    job = jobs.enqueue_job(schedule.BACKUP, by=SYSTEM, now=timezone.now())
    running.run_next_job(timezone.now)
    job.refresh_from_db()

    assert "MULIN_BACKUP_RECIPIENT" in job.failure
    assert not BackupFolder(tmp_path / "backups").list_complete_sets()
