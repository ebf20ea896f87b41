"""Long lists are imported in a background job: validated first, queued once, and safe against killed workers."""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path
from typing import Any, NamedTuple
from uuid import UUID

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM
from mulin.core.imports import background, registry, staging
from mulin.core.imports.desk import history_views, preview
from mulin.core.imports.models import Import
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.jobs.kinds import list_job_counters
from mulin.core.jobs.models import Job, State
from mulin.core.jobs.running import run_next_job
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.spreadsheet import file_formats  # noqa: F401 - loaded once, not by every child
from tests.child_processes import start_nursery
from tests.core.imports.import_runner import get_uploads_folder
from tests.core.street_setup import Street, build, sign_in_with_role

ADDRESS = "/desk/import/people/"
# counts as a long list under the limits of `_small_limits`
ROWS = 62
BATCH = 20


def build_people_csv(rows: int = ROWS, invalid_rows: int = 0) -> str:
    lines = []
    for index in range(rows):
        building = "99" if index < invalid_rows else "3"  # there is no building 99
        lines.append(f"住户{index},{building}-{100 + index % 40},,N{index}")
    return "\n".join(["姓名,门牌,手机,编号", *lines, ""])


class Counters(NamedTuple):
    new: int = 0
    changed: int = 0
    same: int = 0
    left_out: int = 0


def read_counters(job: Job) -> Counters:
    new, changed, same, left_out = (number for _label, number in list_job_counters(job))
    return Counters(new, changed, same, left_out)


@pytest.fixture
def town(db: None) -> Street:
    return build()


@pytest.fixture
def worker(town: Street) -> Any:
    return sign_in_with_role("worker", town.gh)


@pytest.fixture(autouse=True)
def _small_limits(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(preview, "MAX_INLINE_ROWS", 50)
    monkeypatch.setattr(history_views, "MAX_INLINE_UNDO_ROWS", 50)
    monkeypatch.setitem(registry._types._items, "people", replace(IMPORT_TYPES["people"], batch=BATCH))


def upload_list(browser: Any, text: str) -> str:
    response = browser.post(ADDRESS, {"file": SimpleUploadedFile("名单.csv", text.encode())})
    return str(response["Location"])


def read_form_fields(page: Any) -> dict[str, str]:
    form = re.search(r'<form method="post">.*?</form>', page.content.decode(), re.DOTALL)
    assert form, page.content.decode()
    return dict(re.findall(r'name="(\w+)" value="(\w+)"', form[0]))


def queue_import(browser: Any, text: str) -> tuple[str, str]:
    """Upload a list and confirm its preview. Return the URLs of the staged upload and of the job's page."""
    staged_url = upload_list(browser, text)
    page = browser.get(staged_url)

    row_count = text.count("\n") - 1
    assert f"名单共 {row_count} 行" in page.content.decode()

    response = browser.post(staged_url, read_form_fields(page))
    return staged_url, response["Location"]


def test_long_list_is_queued_and_imported_by_the_job(worker: Any) -> None:
    _staged_url, job_url = queue_import(worker, build_people_csv())

    assert not Person.objects.exists()
    assert "排队中" in worker.get(job_url).content.decode()

    finished_job = run_next_job(timezone.now)
    assert finished_job is not None
    assert (finished_job.state, finished_job.done, finished_job.size) == (State.DONE, ROWS, ROWS)
    assert read_counters(finished_job) == Counters(new=ROWS)
    assert Person.objects.count() == ROWS
    assert "查看导入结果" in worker.get(job_url).content.decode()
    assert Import.objects.get().new == ROWS
    assert list(get_uploads_folder().iterdir()) == []

    _staged_url, second_job_url = queue_import(worker, build_people_csv())
    run_next_job(timezone.now)
    _path, _slash, second_job_uuid = second_job_url.rstrip("/").rpartition("/")
    second_job = Job.objects.get(uuid=UUID(second_job_uuid))
    assert read_counters(second_job).same == ROWS, "the same list changes nothing"


def test_a_short_list_is_brought_in_at_once(worker: Any) -> None:
    staged_url = upload_list(worker, build_people_csv(preview.MAX_INLINE_ROWS))
    response = worker.post(staged_url, read_form_fields(worker.get(staged_url)))

    assert "/desk/import/past/" in response["Location"]
    assert Person.objects.count() == preview.MAX_INLINE_ROWS
    assert not Job.objects.exists()


def test_confirming_twice_queues_one_job(worker: Any) -> None:
    staged_url = upload_list(worker, build_people_csv())
    fields = read_form_fields(worker.get(staged_url))
    first_response = worker.post(staged_url, fields)
    second_response = worker.post(staged_url, fields)

    assert first_response["Location"] == second_response["Location"]
    assert Job.objects.count() == 1


def test_good_rows_come_in_and_the_page_says_which_did_not(worker: Any) -> None:
    staged_url, _job = queue_import(worker, build_people_csv(invalid_rows=2))
    finished_job = run_next_job(timezone.now)

    assert finished_job is not None
    assert read_counters(finished_job) == Counters(new=ROWS - 2, left_out=2)

    page = worker.get(staged_url, follow=True).content.decode()
    assert "有 2 行未导入" in page
    assert "第 2 行" in page
    assert "第 3 行" in page
    assert "第 4 行" not in page
    assert Import.objects.get().left_out == 2
    assert Person.objects.count() == ROWS - 2


def test_a_long_list_without_one_good_row_stores_nothing(worker: Any) -> None:
    staged_url = upload_list(worker, build_people_csv(invalid_rows=ROWS))
    # The form gives the index of each field's column, and in "whose" the community of rows that name none.
    column_form = {"name": "0", "door": "1", "whose": "GH"}
    job_url = worker.post(staged_url, column_form)["Location"]
    finished_job = run_next_job(timezone.now)

    assert finished_job is not None
    assert (finished_job.state, finished_job.refused) == (State.FAILED, True)
    assert Person.objects.count() == 0
    assert Import.objects.count() == 0
    assert "所有行均有错误" in worker.get(job_url).content.decode()
    assert staged_url in worker.get(job_url).content.decode()


def test_a_long_list_is_undone_in_the_background(worker: Any) -> None:
    queue_import(worker, build_people_csv())
    run_next_job(timezone.now)
    import_url = f"/desk/import/past/{Import.objects.get().uuid}/"
    job_url = worker.post(f"{import_url}undo/")["Location"]
    run_next_job(timezone.now)

    assert "查看撤销结果" in worker.get(job_url).content.decode()
    assert "数据已恢复到导入前" in worker.get(import_url).content.decode()
    assert not Person.objects.exists()


def test_row_that_becomes_invalid_after_validation_is_left_out_and_reported(
    worker: Any, town: Street, monkeypatch: pytest.MonkeyPatch
) -> None:
    staged_url, _job = queue_import(worker, build_people_csv())
    validate_whole_list = background._validate_whole_list

    def validate_then_register_namesakes(*args: Any) -> None:
        validate_whole_list(*args)
        for year in (1950, 1960):
            add_person(name="住户30", place=town.at("3-130"), birth_year=year, by=SYSTEM, now=timezone.now())

    monkeypatch.setattr(background, "_validate_whole_list", validate_then_register_namesakes)
    run_next_job(timezone.now)
    finished_job = Job.objects.get()

    assert finished_job.state == State.DONE
    assert read_counters(finished_job) == Counters(new=ROWS - 1, left_out=1)
    assert "第 32 行" in worker.get(staged_url, follow=True).content.decode()  # the line of 住户30


@pytest.mark.parametrize("gone", ["upload", "login", "role"])
def test_job_fails_when_upload_login_or_role_is_gone(worker: Any, gone: str) -> None:
    staged_url, _job = queue_import(worker, build_people_csv())
    login = Login.objects.get(uuid=Job.objects.get().asked_by.removeprefix("login:"))
    if gone == "upload":
        _path, _slash, upload_key = staged_url.rstrip("/").rpartition("/")
        staging.delete_staged_upload(upload_key)
    elif gone == "login":
        Login.objects.filter(pk=login.pk).update(is_active=False)
    else:
        login.role_grants.all().delete()

    finished_job = run_next_job(timezone.now)

    assert finished_job is not None
    assert finished_job.state == State.FAILED
    assert not Person.objects.exists()


def test_job_row_stores_no_names(worker: Any) -> None:
    queue_import(worker, build_people_csv(invalid_rows=1))
    queue_import(worker, build_people_csv())
    run_next_job(timezone.now)
    run_next_job(timezone.now)

    assert "住户" not in str(list(Job.objects.values_list()))
    assert "名单.csv" not in str(list(Job.objects.values_list()))


def child(word: str) -> None:
    """Run the next job in a child process and report each batch.

    `word` is "<hours to advance the clock> <media root>".
    """
    import sys
    import time
    from datetime import timedelta

    from django.conf import settings

    from mulin.core.imports.roll import resident_changes
    from mulin.core.people import actions

    hours, _, media_root = word.partition(" ")
    settings.MEDIA_ROOT = media_root
    registry.register(replace(IMPORT_TYPES["people"], batch=3))

    def register_and_report(**kwargs: Any) -> Any:
        registered = actions.bulk_register_people(**kwargs)
        sys.stdout.write("in step\n")
        sys.stdout.flush()
        time.sleep(0.02)
        return registered

    resident_changes.bulk_register_people = register_and_report
    run_next_job(lambda: timezone.now() + timedelta(hours=int(hours)))


@pytest.mark.django_db(transaction=True)
@pytest.mark.full
def test_a_worker_killed_ten_times_doubles_nobody_and_loses_nobody(tmp_path: Path, settings: Any) -> None:
    town = build()
    browser = sign_in_with_role("worker", town.gh)
    queue_import(browser, build_people_csv())

    # The nursery is a process that loads Django once and forks a worker to run `child` on each request.
    with start_nursery("core.imports.test_background_imports", "child", tmp_path) as nursery:
        for index in range(10):
            # A killed worker still holds its lease on the job, so each one starts an hour later, when that has run out.
            hours_later = index + 1
            # It is killed once it has printed one or two lines, that is, during its first or second batch.
            printed_lines = nursery.killed_after(f"{hours_later} {settings.MEDIA_ROOT}", lines=1 + index % 2)
            assert printed_lines
        list(nursery.child(f"12 {settings.MEDIA_ROOT}"))  # the eleventh worker runs to the end

    finished_job = Job.objects.get()

    # `taken` counts how often a worker claimed the job: the ten who were killed, and the last.
    assert (finished_job.state, finished_job.taken, finished_job.failure) == (State.DONE, 11, "")

    source_keys = list(Person.objects.values_list("source_key", flat=True))
    assert sorted(source_keys) == sorted(f"N{index}" for index in range(ROWS))
    assert read_counters(finished_job) == Counters(new=ROWS)
