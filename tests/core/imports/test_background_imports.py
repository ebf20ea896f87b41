"""Long lists in the background: one press one job, all checked first, killed workers double nothing."""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path
from typing import Any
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
from tests.child_processes import nursery
from tests.core.street_setup import Street, build, client

ADDRESS = "/desk/import/people/"
# long, with the limits of `_small_limits`
ROWS = 62
BATCH = 20


def the_list(rows: int = ROWS, wrong: int = 0) -> str:
    lines = [f"住户{index},{'99' if index < wrong else '3'}-{100 + index % 40},,N{index}" for index in range(rows)]
    return "\n".join(["姓名,门牌,手机,编号", *lines, ""])


@pytest.fixture
def town(db: None) -> Street:
    return build()


@pytest.fixture
def worker(town: Street) -> Any:
    return client("worker", town.gh)


@pytest.fixture(autouse=True)
def _small_limits(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(preview, "MAX_INLINE_ROWS", 50)
    monkeypatch.setattr(history_views, "MAX_INLINE_UNDO_ROWS", 50)
    monkeypatch.setitem(registry._types._items, "people", replace(IMPORT_TYPES["people"], batch=BATCH))


def upload(browser: Any, text: str) -> str:
    return str(browser.post(ADDRESS, {"file": SimpleUploadedFile("名单.csv", text.encode())})["Location"])


def hidden(page: Any) -> dict[str, str]:
    form = re.search(r'<form method="post">.*?</form>', page.content.decode(), re.DOTALL)
    assert form, page.content.decode()
    return dict(re.findall(r'name="(\w+)" value="(\w+)"', form[0]))


def bring(browser: Any, text: str) -> tuple[str, str]:
    """Upload, look, press the button: addresses of the upload and of the job's page."""
    staged = upload(browser, text)
    page = browser.get(staged)
    assert f"名单共 {text.count(chr(10)) - 1} 行" in page.content.decode()
    return staged, browser.post(staged, hidden(page))["Location"]


def test_from_the_button_to_the_people(worker: Any) -> None:
    _staged, job = bring(worker, the_list())
    assert not Person.objects.exists()
    assert "排队中" in worker.get(job).content.decode()
    done = run_next_job(timezone.now)
    assert done is not None
    assert (done.state, done.done, done.size) == (State.DONE, ROWS, ROWS)
    assert [number for _word, number in list_job_counters(done)] == [ROWS, 0, 0, 0]
    assert Person.objects.count() == ROWS
    assert "查看导入结果" in worker.get(job).content.decode()
    assert Import.objects.get().new == ROWS
    assert list(staging.get_uploads_folder().iterdir()) == []
    _staged, again = bring(worker, the_list())
    run_next_job(timezone.now)
    assert list_job_counters(Job.objects.get(uuid=UUID(again.split("/")[-2])))[2][1] == ROWS, (
        "the same list changes nothing"
    )


def test_a_short_list_is_brought_in_at_once(worker: Any) -> None:
    staged = upload(worker, the_list(preview.MAX_INLINE_ROWS))
    assert "/desk/import/past/" in worker.post(staged, hidden(worker.get(staged)))["Location"]
    assert Person.objects.count() == preview.MAX_INLINE_ROWS
    assert not Job.objects.exists()


def test_the_same_press_twice_is_one_job(worker: Any) -> None:
    staged = upload(worker, the_list())
    fields = hidden(worker.get(staged))
    assert worker.post(staged, fields)["Location"] == worker.post(staged, fields)["Location"]
    assert Job.objects.count() == 1


def test_good_rows_come_in_and_the_page_says_which_did_not(worker: Any) -> None:
    staged, _job = bring(worker, the_list(wrong=2))
    done = run_next_job(timezone.now)
    assert done is not None
    assert [number for _word, number in list_job_counters(done)] == [ROWS - 2, 0, 0, 2]
    page = worker.get(staged, follow=True).content.decode()
    assert "有 2 行未导入" in page
    assert [f"第 {line} 行" in page for line in (2, 3, 4)] == [True, True, False]
    assert (Import.objects.get().left_out, Person.objects.count()) == (2, ROWS - 2)


def test_a_long_list_without_one_good_row_stores_nothing(worker: Any) -> None:
    staged = upload(worker, the_list(wrong=ROWS))
    job = worker.post(staged, {"name": "0", "door": "1", "whose": "GH"})["Location"]
    done = run_next_job(timezone.now)
    assert done is not None
    assert (done.state, done.refused) == (State.FAILED, True)
    assert (Person.objects.count(), Import.objects.count()) == (0, 0)
    assert "所有行均有错误" in worker.get(job).content.decode()
    assert staged in worker.get(job).content.decode()


def test_a_long_list_is_undone_in_the_background(worker: Any) -> None:
    bring(worker, the_list())
    run_next_job(timezone.now)
    page = f"/desk/import/past/{Import.objects.get().uuid}/"
    job = worker.post(f"{page}undo/")["Location"]
    run_next_job(timezone.now)
    assert "查看撤销结果" in worker.get(job).content.decode()
    assert "数据已恢复到导入前" in worker.get(page).content.decode()
    assert not Person.objects.exists()


def test_a_row_that_fits_no_more_is_left_out_and_told(
    worker: Any, town: Street, monkeypatch: pytest.MonkeyPatch
) -> None:
    staged, _job = bring(worker, the_list())
    real = background._validate_whole_list

    def then_somebody_registers(*args: Any) -> None:
        real(*args)
        for year in (1950, 1960):
            add_person(name="住户30", place=town.at("3-130"), birth_year=year, by=SYSTEM, now=timezone.now())

    monkeypatch.setattr(background, "_validate_whole_list", then_somebody_registers)
    run_next_job(timezone.now)
    done = Job.objects.get()
    assert done.state == State.DONE
    assert [number for _word, number in list_job_counters(done)] == [ROWS - 1, 0, 0, 1]
    assert "第 32 行" in worker.get(staged, follow=True).content.decode()


@pytest.mark.parametrize("gone", ["upload", "login", "role"])
def test_what_is_gone_in_the_meantime(worker: Any, gone: str) -> None:
    staged, _job = bring(worker, the_list())
    login = Login.objects.get(uuid=Job.objects.get().asked_by.removeprefix("login:"))
    if gone == "upload":
        staging.delete_staged_upload(staged.rstrip("/").rpartition("/")[2])
    elif gone == "login":
        Login.objects.filter(pk=login.pk).update(is_active=False)
    else:
        login.role_grants.all().delete()
    done = run_next_job(timezone.now)
    assert done is not None
    assert done.state == State.FAILED
    assert not Person.objects.exists()


def test_no_name_in_the_row_of_the_job(worker: Any) -> None:
    bring(worker, the_list(wrong=1))
    bring(worker, the_list())
    run_next_job(timezone.now)
    run_next_job(timezone.now)
    assert "住户" not in str(list(Job.objects.values_list()))
    assert "名单.csv" not in str(list(Job.objects.values_list()))


def child(word: str) -> None:
    """In a process of its own: bring lists in, with a clock that many hours ahead; says when it is within a step."""
    import sys  # noqa: PLC0415
    import time  # noqa: PLC0415
    from datetime import timedelta  # noqa: PLC0415

    from django.conf import settings  # noqa: PLC0415

    from mulin.core.imports.roll import people  # noqa: PLC0415
    from mulin.core.people import actions  # noqa: PLC0415

    hours, _, files = word.partition(" ")
    settings.MEDIA_ROOT = files
    registry.register(replace(IMPORT_TYPES["people"], batch=3))

    def aloud(**what: Any) -> Any:
        done = actions.bulk_register_people(**what)
        sys.stdout.write("in step\n")
        sys.stdout.flush()
        time.sleep(0.02)
        return done

    people.bulk_register_people = aloud
    run_next_job(lambda: timezone.now() + timedelta(hours=int(hours)))


@pytest.mark.django_db(transaction=True)
@pytest.mark.full
def test_a_worker_killed_ten_times_doubles_nobody_and_loses_nobody(tmp_path: Path, settings: Any) -> None:
    town = build()
    browser = client("worker", town.gh)
    bring(browser, the_list())
    with nursery("core.imports.test_background_imports", "child", tmp_path) as cradle:
        for index in range(10):
            assert cradle.killed_after(f"{index + 1} {settings.MEDIA_ROOT}", 1 + index % 2)
        list(cradle.child(f"12 {settings.MEDIA_ROOT}"))
    done = Job.objects.get()
    assert (done.state, done.taken, done.failure) == (State.DONE, 11, "")
    names = list(Person.objects.values_list("source_key", flat=True))
    assert sorted(names) == sorted(f"N{index}" for index in range(ROWS))
    assert [number for _word, number in list_job_counters(done)] == [ROWS, 0, 0, 0]
