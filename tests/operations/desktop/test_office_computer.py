"""One secretary at one computer, with no command typed: from the first page to a report, a dead computer, and back."""

from __future__ import annotations

import os
import re
import sqlite3
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

import pytest

from mulin.operations import settings_file
from tests.engines.typeset.pdf_text import extract_pdf_text
from tests.operations.desktop.browser import PATIENCE, Browser, build_upload
from tests.operations.desktop.computers import Computer, WineComputer
from tests.operations.desktop.linux_computer import LinuxComputer, build_root
from tests.world import build_jpeg
from tools import bundle

pytestmark = [pytest.mark.full, pytest.mark.once]

PASSWORD = "桂花开了满院香 2026"
IDENTITY_NUMBER = "990101193001010011"
ROLL = f"姓名,住址,身份证号\n赵桂明,3幢201,{IDENTITY_NUMBER}\n".encode("gbk")
WRITERS = 8
ARCHIVES = Path(__file__).parents[2] / "promises/installations"


@dataclass
class Papers:
    """What the secretary and a resident keep on paper."""

    codes: list[str]
    recovery_key: str = ""
    number: str = ""
    secret: str = ""


@pytest.fixture
def windows(tmp_path: Path) -> Computer:
    return WineComputer(tmp_path, Path(os.environ["WINDOWS_ZIP"]))


@pytest.fixture(scope="module", params=["x86_64", "aarch64"])
def machine(request: pytest.FixtureRequest) -> str:
    return request.param


@pytest.fixture(scope="module")
def linux_root(machine: str, tmp_path_factory: pytest.TempPathFactory) -> Path:
    return build_root(tmp_path_factory.mktemp(machine), machine)


@pytest.fixture
def linux(tmp_path: Path, linux_root: Path, machine: str) -> Computer:
    name = bundle.name_bundle(bundle.SYSTEMS[f"linux-{machine}"])
    return LinuxComputer(tmp_path, Path(os.environ["LINUX_BUNDLES"], f"{name}.tar.gz"), linux_root, machine)


def set_up_community(browser: Browser, link: str) -> Papers:
    """Go through the first pages: name the community, create the first login, and import the list of residents.

    `browser.submit` sends the form that has the first of the given fields. `browser.wait` follows a page that reloads
    itself while work goes on, until that work is done.
    """
    assert "欢迎使用睦邻" in browser.open(link).text
    # No other browser gets in, by the link or by the page that it led to.
    assert Browser().open(link).status == 403
    assert Browser().open(browser.page.url).status == 403

    refusal_page = browser.submit(do="create", name="稻香")
    assert "无法判断是社区、村还是街道" in refusal_page.text
    browser.submit(do="create", name="稻香社区")
    browser.wait()

    browser.submit(name="周敏", username="zhoumin", password=PASSWORD, again=PASSWORD)
    codes = browser.submit(do="print").tree.xpath("//ol/li/text()")
    checklist_page = browser.submit(code=codes[0])
    assert "开通清单" in checklist_page.text

    browser.open("/desk/setup/phones/")
    # The field is named after the community's path, DXA/DX. DX are the initials of 稻香 (Dao Xiang), and DXA is the
    # code of the top place, which is created above a community that stands alone.
    browser.submit(phone_DXA_DX="0571-88001234")
    browser.open("/desk/import/people/")
    browser.submit(file=build_upload("居民.csv", ROLL))
    browser.wait()
    # The file has only been previewed. Sending the preview's form, which is found by its `key`, imports it.
    form_key = browser.page.tree.xpath("//main//input[@name='key']/@value")[0]
    browser.submit(key=form_key)
    browser.wait()
    return Papers(codes)


def make_report(site: str, **typed: object) -> Browser:
    resident = Browser()
    resident.open(site)
    resident.open("/say/")
    receipt_page = resident.submit(**typed)

    assert "/said/" in receipt_page.url, resident.page.text
    return resident


def make_first_report(browser: Browser, papers: Papers) -> None:
    resident = make_report(browser.page.url, words="楼下的路灯坏了", photos=build_upload("灯.jpg", build_jpeg()))
    papers.number = re.search(r"DX-\d{4}-\d{6}-\w", resident.page.text)[0]
    papers.secret = re.search(r"(?<![\w-])[0-9A-Z]{4}-[0-9A-Z]{4}(?![\w-])", resident.page.text)[0]

    receipt = extract_pdf_text(resident.open("slip.pdf").body)
    assert "88001234" in receipt
    assert "稻香社区" in receipt
    assert "127.0.0.1" not in receipt


def open_slip(site: str, papers: Papers) -> Browser:
    resident = Browser()
    resident.open(site)
    resident.open("/slip/")
    resident.submit(secret=papers.secret, number=papers.number)
    return resident


def solve_first_report(browser: Browser, papers: Papers) -> None:
    browser.open(f"/desk/voice/{papers.number}/?do=open")
    browser.submit(title="路灯不亮", category="shared")
    browser.open(f"/desk/matter/{papers.number}/?do=deliver")
    browser.submit(without_photo="on", text="灯换好了")

    open_slip(browser.page.url, papers).submit(solved="yes")
    assert "居民确认已解决" in browser.open("/matters/").text


def secure_backups(browser: Browser, computer: Computer, papers: Papers) -> None:
    key_page = browser.open("/desk/setup/backup/key/")
    papers.recovery_key = key_page.tree.xpath("//p[contains(@class, 'card number')]/b/text()")[0]

    browser.open(key_page.tree.xpath("//a[contains(., '下一步')]/@href")[0])
    if isinstance(computer, LinuxComputer):  # its disk is mounted, so it is offered
        assert computer.stick_as_typed in browser.page.text
    browser.submit(recovery_key=papers.recovery_key, folder=computer.stick_as_typed)
    browser.wait()
    assert list(computer.stick.glob("睦邻备份-DXA/sets/*/manifest.json")), browser.page.text


def back_up_and_close(browser: Browser, computer: Computer) -> None:
    browser.open(browser.open("/desk/").tree.xpath("//a[contains(., '备份并关闭')]/@href")[0])
    assert "已备份，睦邻已关闭" in browser.submit().text
    assert computer.window.wait(PATIENCE) == 0


def restore_backup(browser: Browser, link: str, computer: Computer, papers: Papers) -> None:
    browser.open(link)
    browser.open("/restore/")

    refusal_page = browser.submit(key="AAAA-" * 6, folder=computer.stick_as_typed)
    assert "恢复密钥不正确" in refusal_page.text

    progress_page = browser.submit(key=papers.recovery_key.lower().replace("-", " "))
    assert "此后录入的内容已丢失" in progress_page.text
    browser.wait()


def assert_everything_is_back(browser: Browser, papers: Papers) -> None:
    code_page = browser.submit(username="zhoumin", password=PASSWORD)
    assert "第 2 个" in code_page.text
    browser.submit(code=papers.codes[1])
    assert "最近核对密钥" in browser.open("/desk/setup/backup/").text  # it was typed for the restore

    links = browser.open("/desk/people/").tree.xpath("//main//a/@href")
    record = next(link for link in links if len(link) == len("/desk/people/") + 37)  # a uuid and a slash
    browser.open(record)
    number_page = browser.open(f"{record}number/show/", browser.read_token())
    assert IDENTITY_NUMBER in number_page.text
    assert "居民确认已解决" in browser.open("/matters/").text

    resident = open_slip(browser.page.url, papers)
    assert "楼下的路灯坏了" in resident.page.text
    picture = resident.page.tree.xpath("//main//img[contains(@src, '/photo/')]/@src")[0]
    assert resident.open(picture).body.startswith(b"\xff\xd8")  # a JPEG


def count_rows(computer: Computer, table: str) -> int:
    with closing(sqlite3.connect(computer.home / "mulin.sqlite3")) as database:
        return database.execute(f"SELECT COUNT(*) FROM {table}").fetchone()[0]  # noqa: S608


def walk_through_loss_and_restore(computer: Computer) -> None:
    browser = Browser()
    with computer.double_click() as link:
        papers = set_up_community(browser, link)
        make_first_report(browser, papers)
        solve_first_report(browser, papers)
        with ThreadPoolExecutor(WRITERS) as pool:
            reports = [
                pool.submit(make_report, browser.page.url, words=f"{building} 幢的门坏了")
                for building in range(WRITERS)
            ]
            for report in reports:
                report.result()  # raises what failed in its thread
        secure_backups(browser, computer, papers)
        make_report(browser.page.url, words="下班前井盖松了")
        if isinstance(computer, WineComputer):  # its window is closed as by a power cut
            back_up_and_close(browser, computer)

    computer.lose_everything()

    browser = Browser()
    with computer.double_click() as link:
        restore_backup(browser, link, computer, papers)
        assert_everything_is_back(browser, papers)
        back_up_and_close(browser, computer)
    assert count_rows(computer, "voice_voice") == 2 + WRITERS


def test_from_the_first_page_to_a_report_and_back_from_a_dead_computer(tmp_path: Path) -> None:
    walk_through_loss_and_restore(Computer(tmp_path))


@pytest.mark.windows
def test_loss_and_restore_work_on_windows_and_the_drill_and_check_pass(windows: Computer) -> None:
    walk_through_loss_and_restore(windows)

    for command in ("backup", "drill", "verify"):
        process = windows.run(command)
        assert process.returncode == 0, process.stdout + process.stderr
    assert "Traceback" not in windows.run("check").stderr


@pytest.mark.linux
def test_loss_and_restore_work_from_a_linux_bundle(linux: Computer) -> None:
    walk_through_loss_and_restore(linux)


def walk_through_upgrade(computer: Computer, commit: str, home_as_typed: str) -> None:
    """Start on an invented installation as an earlier commit wrote it, which must be backed up and then migrated."""
    subprocess.run(["tar", "-xf", ARCHIVES / f"{commit}.tar.xz", "-C", computer.folder], check=True)
    computer.home.parent.mkdir(parents=True, exist_ok=True)
    (computer.folder / "home").rename(computer.home)
    # This row marks a database as the demo, which the server refuses to serve in production.
    with closing(sqlite3.connect(computer.home / "mulin.sqlite3")) as database, database:
        database.execute("DELETE FROM records_once WHERE key = 'demo:built'")
    values = {"MULIN_MODE": "production", "MULIN_HOSTS": "http://127.0.0.1:8000", "MULIN_HTTPS": "0"}
    values |= {"MULIN_HOME": home_as_typed, "MULIN_SECRET_KEY": settings_file.DEMO_SECRET_KEY}
    computer.settings.parent.mkdir(parents=True, exist_ok=True)
    settings_file.update_settings_file(computer.settings, values)
    migrations_before = count_rows(computer, "django_migrations")

    with computer.double_click() as address:
        assert "工作人员登录" in Browser().open(address).text

    manifest = min(computer.home.glob("backups/sets/*/manifest.json"))
    assert f'"django_migrations":{migrations_before},' in manifest.read_text("utf-8")
    assert count_rows(computer, "django_migrations") > migrations_before


@pytest.mark.windows
def test_a_newer_zip_backs_up_and_then_migrates(windows: Computer) -> None:
    walk_through_upgrade(windows, "613e4a60", f"Z:{windows.home}")  # version 0.3.0


@pytest.mark.linux
def test_a_newer_linux_bundle_backs_up_and_then_migrates(linux: Computer) -> None:
    walk_through_upgrade(linux, "1e18c5b63", str(linux.home))  # a later one, as migrating under qemu is slow


@pytest.mark.windows
def test_the_first_page_leads_to_the_demo(windows: Computer) -> None:
    browser = Browser()
    with windows.double_click() as link:
        browser.open(link)
        browser.submit(do="demo")

        assert browser.wait().url.endswith("/tour/"), browser.page.text
        assert "正在生成演示数据" in browser.page.text
        assert browser.wait_until_available("/matters/").status == 200
    assert not (windows.home / "mulin.sqlite3").exists()
