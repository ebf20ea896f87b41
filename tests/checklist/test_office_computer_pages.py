"""Pages for the office computer itself: second place, recovery key, sharing, and a locked-out administrator.

The second place is a folder on another disk to which backups are copied; `sets_copy` is that folder, or None. Its name
ends in the code of the installation's root place, here DXA. Mulin's own data are in `tmp_path / "home"`.
"""

from __future__ import annotations

import re

import pytest
from django.test import Client

from mulin import operating_system
from mulin.core.access.models import Login, SecondFactor
from mulin.core.jobs.models import Job
from mulin.operations.backup import hourly, status
from mulin.operations.backup.refusals import Unusable
from mulin.operations.desktop import closing, sharing
from mulin.operations.serving import one_process
from tests.checklist.test_steps import list_done_steps, submit_first_form

pytestmark = pytest.mark.once

KEY = re.compile(r"(?:[0-9A-Z]{4}-){5}[0-9A-Z]{4}")
ELSEWHERE = {"REMOTE_ADDR": "192.168.1.31"}


def read_recovery_key(browser: Client) -> str:
    key_page = browser.get("/desk/setup/backup/key/")
    return KEY.search(key_page.text).group()


def choose_place(browser: Client, **typed: str):
    form_page = browser.get("/desk/setup/backup/place/")
    return submit_first_form(browser, form_page, recovery_key=read_recovery_key(browser), **typed)


def test_a_chosen_disk_gets_a_backup_at_once_and_is_found_under_another_letter(secretary, tmp_path, monkeypatch):
    disk = tmp_path / "E"
    disk.mkdir()
    monkeypatch.setattr(operating_system, "list_other_disks", lambda: [disk])

    page = choose_place(secretary, disk=str(disk))

    # The disk comes back under another drive letter.
    same_disk = disk.rename(tmp_path / "F")
    monkeypatch.setattr(operating_system, "list_other_disks", lambda: [same_disk])

    assert "与数据在同一块硬盘上" in page.text  # a warning, because this "disk" is really a folder beside the data
    assert Job.objects.get().kind == "backup"
    assert status.read_backup_settings().sets_copy == tmp_path / "F/睦邻备份-DXA"
    assert "second_place" in list_done_steps(secretary)


@pytest.mark.parametrize(
    ("typed", "cause"),
    [
        ("{tmp}/没有", "找不到文件夹"),
        ("备份", "找不到文件夹"),
        ("{tmp}/home", "不能使用睦邻的数据文件夹"),
        ("{tmp}", "另一套睦邻的备份"),
    ],
)
def test_unusable_backup_folder_is_refused(secretary, tmp_path, typed, cause):
    foreign_backup = tmp_path / "睦邻备份-DXA/sets/20260101T000000Z"
    foreign_backup.mkdir(parents=True)
    (foreign_backup / "manifest.json").write_text('{"first": "another", "heads": {}, "sequence": 1}')

    page = choose_place(secretary, folder=typed.format(tmp=tmp_path))

    assert cause in page.text
    assert status.read_backup_settings().sets_copy is None


@pytest.mark.parametrize("origin", [ELSEWHERE, {"HTTP_X_FORWARDED_FOR": "127.0.0.1"}])
def test_another_computer_neither_sees_the_key_nor_chooses_a_folder(secretary, tmp_path, origin):
    fields = {"folder": str(tmp_path), "key": "a" * 32, "recovery_key": read_recovery_key(secretary)}
    secretary.post("/desk/setup/backup/place/", fields, **origin)

    assert not KEY.search(secretary.get("/desk/setup/backup/key/", **origin).text)
    assert status.read_backup_settings().sets_copy is None


def test_the_recovery_key_lets_a_locked_out_administrator_in_at_this_computer_only(secretary):
    fields = {"username": "zhoumin", "key": read_recovery_key(secretary)}
    browser = Client(headers={"host": "127.0.0.1:8000"})

    wrong_key_page = browser.post("/in/recover/", fields | {"key": "AAAA" * 6})
    assert "恢复密钥不正确" in wrong_key_page.text

    browser.post("/in/recover/", fields, **ELSEWHERE)
    assert SecondFactor.objects.exists()

    recovered_page = browser.post("/in/recover/", fields)
    password = re.search(r"<b>((?:\w{4}-){3}\w{4})</b>", recovered_page.text).group(1)

    assert Login.objects.get().check_password(password)
    assert not SecondFactor.objects.exists()


def test_sharing_names_its_risks_needs_a_tick_and_can_be_stopped(secretary, settings, tmp_path, monkeypatch):
    settings.MULIN_DESKTOP = True
    settings.MULIN_SHARED_HOSTS = []
    restarts = []
    monkeypatch.setenv("MULIN_SETTINGS", str(tmp_path / "mulin.env"))
    monkeypatch.setenv("MULIN_HOSTS", "http://127.0.0.1:8000")
    monkeypatch.setattr(one_process, "stop_server_soon", lambda: restarts.append(True))
    monkeypatch.setattr(sharing, "list_network_addresses", lambda: ["192.168.1.20"])

    form = secretary.get("/desk/setup/network/")
    assert "传输内容不加密" in form.text

    unticked_response = submit_first_form(secretary, form)
    assert unticked_response.status_code == 422

    submit_first_form(secretary, form, understood="on")
    page = submit_first_form(secretary, form, understood="on")
    assert "http://192.168.1.20:" in page.text
    assert sharing.apply_sharing("127.0.0.1:8000") == "0.0.0.0:8000"

    submit_first_form(secretary, page)
    assert sharing.apply_sharing("127.0.0.1:8000") == "127.0.0.1:8000"
    assert len(restarts) == 2  # one to start sharing, although that form was sent twice, and one to stop it


def test_mulin_stays_open_if_the_backup_fails_or_another_computer_asks(secretary, settings, monkeypatch):
    def fail_backup(*_arguments):
        raise Unusable("磁盘已满")

    settings.MULIN_DESKTOP = True
    monkeypatch.setattr(closing, "close_soon", lambda: pytest.fail("closed"))
    monkeypatch.setattr(hourly, "back_up_changes", fail_backup)

    assert "睦邻没有关闭。磁盘已满" in secretary.post("/desk/setup/backup/?do=close").text
    assert secretary.post("/desk/setup/backup/?do=close", **ELSEWHERE).url == "/desk/setup/backup/"
