"""The recovery key on paper: no disk is taken without it, and it is asked for again."""

from __future__ import annotations

import json
from datetime import date, datetime

import pytest
from django.test import Client
from django.utils import timezone

from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import ZONE
from mulin.core.jobs.models import Job
from mulin.core.records.tasks import list_open_tasks
from mulin.core.refusals import Refusal
from mulin.operations.backup import paper_key, recovery_key, second_place, status
from mulin.operations.backup.manifest import fingerprint_secret_key
from mulin.operations.backup.refusals import Unusable
from tests.checklist.test_steps import list_done_steps, submit_first_form

pytestmark = pytest.mark.once

SECRET = "k7Q-" * 16
PAPER = "98WH-W494-DMC7-W1BQ-AC6T-7R7J"
SHEET = "/desk/setup/backup/key/"
CHECK = "/desk/setup/backup/key/check/"
PLACE = "/desk/setup/backup/place/"


@pytest.fixture(autouse=True)
def _known_secret_key(settings) -> None:
    settings.SECRET_KEY = SECRET


def list_key_tasks(now: datetime | None = None) -> list[tuple[str, date]]:
    viewer = build_login_viewer(Login.objects.get(), today=timezone.localdate())
    tasks = list_open_tasks(viewer, now=now or timezone.now(), only=("upkeep.key", "upkeep.locked_disk"))
    return [(task.kind.name, task.due) for task in tasks]


def type_key(browser: Client, typed: str):
    return submit_first_form(browser, browser.get(CHECK), recovery_key=typed)


def leave_disk_of_earlier_version(settings, data_file: str) -> None:
    """Choose a disk with one set, and confirm the key by its last four characters."""
    folder = settings.HOME.parent / "E/睦邻备份-DXA"
    set_folder = folder / "sets/20260101T000000Z"
    set_folder.mkdir(parents=True)
    (set_folder / data_file).touch()
    stored = {"folder": str(folder), "kept_key": fingerprint_secret_key(SECRET)}
    (settings.HOME / "backup-choices.json").write_text(json.dumps(stored))


def test_a_disk_is_taken_only_with_the_whole_key_on_a_page_that_does_not_show_it(secretary, tmp_path):
    sheet = secretary.get(SHEET)
    assert PAPER in sheet.text
    assert f'href="{PLACE}"' in sheet.text

    form = secretary.get(PLACE)
    assert "98WH" not in form.text
    for typed, cause in (
        ("", 'aria-invalid="true"'),
        ("7R7J", "您输入了 4 位"),
        ("98WH-W494-DMX7-W1BQ-AC6T-7R7K", "第 3、6 组不正确"),
    ):
        refusal = submit_first_form(secretary, form, folder=str(tmp_path), recovery_key=typed)
        assert refusal.status_code == 422
        assert cause in refusal.text
    with pytest.raises(Refusal, match="恢复密钥"):
        second_place.create_second_place(str(tmp_path), "DXA")
    assert not list(tmp_path.glob("睦邻备份*"))
    assert not Job.objects.exists()

    submit_first_form(secretary, form, folder=str(tmp_path), recovery_key=PAPER)

    assert status.read_backup_settings().sets_copy == tmp_path / "睦邻备份-DXA"
    assert "second_place" in list_done_steps(secretary)
    assert 'name="recovery_key"' not in secretary.get(PLACE).text  # for a second disk


@pytest.mark.parametrize(
    "typed",
    [
        "98wh w494 dmc7 w1bq ac6t 7r7j",
        "98WHW494DMC7W1BQAC6T7R7J",
        " ９８ＷＨ－Ｗ４９４—ＤＭＣ７\u3000Ｗ１ＢＱ，ＡＣ６Ｔ、７Ｒ７Ｊ。",
        "9BWH-W494-DMC7-Wl8Q-ACGT-7R7J",
    ],
)
def test_what_the_check_takes_also_opens_a_backup(typed):
    assert recovery_key.is_recovery_key_of(SECRET, typed)
    assert recovery_key.decrypt_secret_keys(recovery_key.encrypt_secret_keys([SECRET]), typed) == [SECRET]


@pytest.mark.parametrize("typed", ["", "7R7J", f"{PAPER}7", "98WH-W494-DMC7-W1BQ-AC6T-7R7K", "5" * 24])
def test_what_the_check_refuses_opens_no_backup(typed):
    assert not recovery_key.is_recovery_key_of(SECRET, typed)
    with pytest.raises(Unusable, match="恢复密钥不正确"):
        recovery_key.decrypt_secret_keys(recovery_key.encrypt_secret_keys([SECRET]), typed)


def test_an_encrypted_disk_of_an_earlier_version_is_an_urgent_task_until_the_key_is_typed(secretary, settings):
    leave_disk_of_earlier_version(settings, "data.sqlite3.gz.age")
    assert list_key_tasks() == [("upkeep.locked_disk", timezone.localdate())]
    assert "以免 U 盘备份无法恢复" in secretary.get("/desk/").text
    assert "second_place" not in list_done_steps(secretary)
    assert "98WH" not in secretary.get(CHECK).text

    type_key(secretary, PAPER)

    assert list_key_tasks() == []


def test_the_pages_say_that_a_disk_is_still_readable_and_the_key_starts_its_encryption(secretary, settings):
    leave_disk_of_earlier_version(settings, "data.sqlite3.gz")
    assert list_key_tasks() == [("upkeep.key", timezone.localdate())]
    for address in ("/desk/", "/desk/setup/", "/desk/setup/backup/", "/desk/upkeep/", PLACE, CHECK):
        assert "尚未加密" in secretary.get(address).text, address

    type_key(secretary, PAPER)

    assert list_key_tasks() == []
    assert Job.objects.get().kind == "backup"


@pytest.mark.parametrize(
    ("today", "tasks"),
    [
        ((2027, 8, 29), []),
        ((2027, 8, 30), [("upkeep.key", date(2027, 9, 13))]),
        ((2028, 1, 1), [("upkeep.key", date(2027, 9, 13))]),
        ((2026, 3, 1), [("upkeep.key", date(2026, 3, 15))]),  # it was typed while the clock was a year ahead
    ],
)
def test_the_paper_is_asked_for_again_after_half_a_year(secretary, today, tasks):
    paper_key.record_key_check(date(2027, 3, 1))

    assert list_key_tasks(datetime(*today, 12, tzinfo=ZONE)) == tasks
    assert status.read_backup_settings().is_key_kept


def test_a_new_secret_key_needs_a_new_paper(secretary, settings):
    assert list_key_tasks() == []
    type_key(secretary, PAPER)

    settings.SECRET_KEY = "another" * 10

    assert not status.is_recovery_key_kept()
    assert list_key_tasks() == [("upkeep.key", timezone.localdate())]


def test_another_computer_learns_no_wrong_group_and_sends_no_key_over_the_office_network(secretary, settings):
    def send_key(typed: str) -> str:
        return secretary.post(CHECK, {"key": "a" * 32, "recovery_key": typed}, REMOTE_ADDR="192.168.1.31").text

    assert "恢复密钥不正确" in send_key("98WH-W494-DMC7-W1BQ-AC6T-7R7K")

    settings.MULIN_DESKTOP = True
    assert "请在安装睦邻的电脑上" in send_key(PAPER)
    assert not status.is_recovery_key_kept()
