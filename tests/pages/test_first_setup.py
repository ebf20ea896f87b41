"""The first hour in a real browser: from an empty installation and one spreadsheet to a solved report."""

from __future__ import annotations

import io
import re

import openpyxl
import pytest
from django.conf import settings as django_settings
from django.core.cache import cache
from django.test import Client
from django.utils import timezone
from playwright.sync_api import Page, expect

from mulin.apps.voice.models import Matter
from mulin.core.access.models import Login, SecondFactor
from mulin.core.jobs.running import run_next_job
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records import checks
from mulin.operations.backup.recovery_key import derive_recovery_key
from mulin.operations.create_admin import create_or_reset_admin
from tests.core.access.sign_in_steps import generate_totp_code, sign_in
from tests.pages.report_form import pick_place
from tests.pages.test_matter_workflow import open_next_step, read_cookies, submit_action_form
from tests.world import build_jpeg

PASSWORD = "桂花开了满院香 2026"


def build_workbook() -> bytes:
    """A sheet for each community: one with merged cells and two spellings of an estate, one with groups."""
    book = openpyxl.Workbook()
    town = book.active
    town.title = "桂花社区"
    for row in (
        ["姓名", "家庭住址", "出生年份"],
        ["赵春兰", "桂花园3幢2单元201室", 1948],
        ["钱秋生", None, 1946],
        ["孙冬梅", "桂花苑3栋1单元101", 1970],
        ["李志强", "人民路12号", 1955],
        ["周小燕", "银河湾三号楼502", 1988],
    ):
        town.append(row)

    town.merge_cells("B2:B3")
    village = book.create_sheet("荷塘村")
    for row in (["姓名", "组别", "门牌"], ["吴根宝", "六组", "1号"], ["郑阿娥", "2", "15"]):
        village.append(row)

    file = io.BytesIO()
    book.save(file)
    return file.getvalue()


def click_and_wait(page: Page, name: str, role: str = "button") -> None:
    with page.expect_navigation():
        page.locator("main").get_by_role(role, name=name, exact=True).first.click()
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth"), page.url


def type_lines(page: Page, step: str, lines: str) -> None:
    """Open a step of the checklist, type its lines, check them and save."""
    click_and_wait(page, step, "link")
    page.locator("textarea").fill(lines)
    click_and_wait(page, "检查")
    click_and_wait(page, "保存")


def import_residents(page: Page) -> None:
    click_and_wait(page, "导入居民名单", "link")
    click_and_wait(page, "兼任并继续")
    file = {"name": "居民.xlsx", "mimeType": "application/octet-stream", "buffer": build_workbook()}
    page.get_by_label("名单文件").set_input_files(file)
    click_and_wait(page, "上传并检查")
    click_and_wait(page, "依次导入全部")

    page.get_by_label("是，统一为“桂花园”").check()
    click_and_wait(page, "按以上选择重新检查")
    # With the two spellings joined, building 3 of 桂花园 has the entrances (单元) 1 and 2.
    expect(page.get_by_role("table", name="桂花社区 · 桂花园")).to_contain_text("1、2")
    click_and_wait(page, "确认导入")
    click_and_wait(page, "继续检查“荷塘村”")
    click_and_wait(page, "确认导入")
    click_and_wait(page, "返回开通清单", "link")

    assert list(Person.objects.order_by("pk").values_list("place__name", flat=True)) == [
        "3幢2单元201",
        "3幢2单元201",
        "3幢1单元101",
        "人民路12号",
        "3号楼502",
        "6组1号",
        "2组15号",
    ]


def work_through_checklist(page: Page, checklist: str) -> None:
    type_lines(page, "填写社区和村", "桂花社区 0571-88001234\n荷塘村")
    import_residents(page)
    type_lines(page, "填写承办单位", "安和物业 0571-88005678 桂花园")
    type_lines(page, "填写工作人员", "王芳 书记 桂花社区\n吴明 安和物业 wuming")

    # Saving the staff leads to the page of their first passwords, whose main button issues them.
    with page.expect_navigation():
        page.locator("main .button--primary").click()

    page.goto(checklist)
    click_and_wait(page, "查看默认分工", "link")
    click_and_wait(page, "预览")
    expect(page.locator("main")).to_contain_text("以下小区无物业，物业类事项由居（村）委会承办：银河湾。")
    click_and_wait(page, "保存")

    click_and_wait(page, "填写值班电话", "link")
    page.get_by_role("group", name="百果街道").get_by_label("值班电话").fill("0571-88000000")
    page.get_by_role("group", name="荷塘村").get_by_label("值班电话").fill("0571-88003333")
    click_and_wait(page, "保存")

    click_and_wait(page, "保存恢复密钥", "link")
    click_and_wait(page, "已记在纸上，下一步", "link")
    page.get_by_label("纸上的恢复密钥").fill(derive_recovery_key(django_settings.SECRET_KEY))
    click_and_wait(page, "核对")

    click_and_wait(page, "备份", "link")
    click_and_wait(page, "立即备份")
    page.goto("about:blank")  # its progress bar would ask the database while the backup reads it
    while run_next_job(timezone.now):
        pass

    page.goto(checklist)
    # The step that is left is the first report, which the test goes on to make.
    expect(page.locator("main")).to_contain_text("共 9 步，已完成 8 步")


@pytest.mark.browser
def test_from_an_empty_installation_to_a_solved_report(live_server, windows, tmp_path, monkeypatch, settings) -> None:
    settings.HOME = tmp_path
    (tmp_path / "copy").mkdir()
    monkeypatch.setenv("MULIN_BACKUP_COPY_DIR", str(tmp_path / "copy"))
    monkeypatch.setenv("MULIN_BACKUP_DIR", str(tmp_path / "backups"))
    cache.clear()

    # The administrator signs in for the first time and sets the street up.
    url = live_server.url
    username, first_password = create_or_reset_admin(
        name="周敏", username="steward", street_name="百果街道", code="BG", now=timezone.now()
    )
    page = windows(live_server, "m", width=1280)  # "m" is the standard text size
    page.goto(f"{url}/in/staff/")
    page.get_by_label("登录名").fill(username)
    page.locator("[name=password]").fill(first_password)
    with page.expect_navigation():
        page.keyboard.press("Enter")

    page.locator("[name=password]").fill(PASSWORD)
    page.locator("[name=again]").fill(PASSWORD)
    with page.expect_navigation():
        page.keyboard.press("Enter")
    if page.url.endswith("/in/second/"):
        page.locator("[name=code]").fill(generate_totp_code(SecondFactor.objects.get()))
        page.keyboard.press("Enter")
    page.wait_for_url(f"{url}/desk/setup/")

    work_through_checklist(page, f"{url}/desk/setup/")
    admin_cookies = {cookie["name"]: cookie["value"] for cookie in page.context.cookies()}

    # A resident reports a fault and notes the slip's number and secret.
    page = windows(live_server, "m")
    community = Place.objects.get(name="桂花社区")
    page.goto(f"{url}/say/?community={community.code}")
    page.get_by_label("什么事").fill("门口的路灯不亮了。")
    pick_place(page, "桂花园", "3幢")
    click_and_wait(page, "发给社区")
    *_, number, _after_last_slash = page.url.split("/")
    # The secret looks like 7K2M-9QXA; the number is taken out of the text first.
    slip_text = page.locator("main").inner_text().replace(number, "")
    secret = re.findall(r"\b[0-9A-Z]{4}-[0-9A-Z]{4}\b(?!-)", slip_text)[0]

    # The administrator accepts the report, the unit finishes it, and the resident calls it solved.
    page = windows(live_server, "m", cookies=admin_cookies, width=1280)
    page.goto(f"{url}/desk/setup/")
    expect(page.locator("main")).to_contain_text("开通已完成")
    page.goto(f"{url}/desk/voice/{number}/")
    open_next_step(page, "受理")
    page.get_by_label("标题").fill("路灯不亮")
    page.get_by_text("添加公开说明").click()
    page.get_by_label(re.compile("^说明")).fill("晚上看不见台阶。")
    page.get_by_label("类别").select_option("shared")
    submit_action_form(page, "受理")  # the routing table names the unit

    unit_client = sign_in(Client(), Login.objects.get(username="wuming"))
    page = windows(live_server, "m", cookies=read_cookies(unit_client))
    page.goto(f"{url}/unit/matter/{number}/")
    page.get_by_label("办理结果").fill("灯换好了")
    page.get_by_label("照片或单据").set_input_files(
        {"name": "lamp.jpg", "mimeType": "image/jpeg", "buffer": build_jpeg()}
    )
    submit_action_form(page, "办结")

    page = windows(live_server, "m")
    page.goto(f"{url}/slip/?number={number}")
    page.get_by_label("密码").fill(secret)
    click_and_wait(page, "查询")
    click_and_wait(page, "解决了")
    assert list(Matter.objects.values_list("phase", "outcome")) == [("closed", "solved")]
    assert list(checks.run_integrity_checks()) == []
    cache.clear()
