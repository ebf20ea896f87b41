"""Everyday tasks, done from 待办 with what the pages offer: four presses, or five through 更多操作."""

from __future__ import annotations

import io
import re
from datetime import date
from typing import Any
from urllib.parse import urljoin

import lxml.html
import openpyxl
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import unit_actions
from mulin.apps.voice.models import Commitment, Voice
from tests.apps.voice.test_matter_workflow import open_sample_matter, record_sample_voice
from tests.browsers import signed_in
from tests.staff_pages import read_rows
from tests.world import World, build_jpeg, build_world, later

pytestmark = pytest.mark.django_db

DESK = "//main | //nav[@class='side'] | //header[@class='top']"
PHONE = "//main | //nav[@class='bar']"


class Walk:
    """A user who starts at 待办 and whose presses are counted. A closed menu costs one; typing costs none."""

    def __init__(self, browser: Client, screen: str = DESK) -> None:
        self.browser = browser
        self.screen = screen
        self.presses = 0
        self._load(browser.get("/desk/"))

    def _load(self, answer: Any) -> None:
        assert answer.status_code == 200

        self.answer = answer
        if "html" in answer["Content-Type"]:
            self.page = lxml.html.fromstring(answer.text)

    def _resolve(self, address: str) -> str:
        return urljoin(self.answer.wsgi_request.get_full_path(), address)

    def press(self, tag: str, label: str) -> Any:
        """Count a press on the nearest such element, and return it."""
        elements = [element for part in self.page.xpath(self.screen) for element in part.iter(tag)]
        matches = [element for element in elements if re.match(label, " ".join(element.text_content().split()))]
        assert matches, f"the page offers no {label}"

        closed_menus = [len(element.xpath("ancestor::details[not(@open)]")) for element in matches]
        fewest_menus = min(closed_menus)
        self.presses += 1 + fewest_menus
        return matches[closed_menus.index(fewest_menus)]

    def search(self, words: str) -> None:
        """Type into the first search box on the screen and press Enter."""
        box = next(field for part in self.page.xpath(self.screen) for field in part.xpath(".//input[@name='q']"))
        self.presses += 1
        address = self._resolve(box.xpath("ancestor::form")[0].get("action", ""))
        self._load(self.browser.get(address, {"q": words}, follow=True))

    def follow(self, label: str) -> None:
        """Press a link."""
        link = self.press("a", label)
        self._load(self.browser.get(self._resolve(link.get("href")), follow=True))

    def submit(self, label: str, **typed: object) -> None:
        """Press a button, which posts its form with what was typed."""
        button = self.press("button", label)
        if button.get("form"):
            form = self.page.get_element_by_id(button.get("form"))
        else:
            form = button.xpath("ancestor::form")[0]

        address = self._resolve(button.get("formaction") or form.get("action"))
        button_value = {button.get("name"): button.get("value")} if button.get("name") else {}
        values = dict(form.form_values()) | button_value | typed
        self._load(self.browser.post(address, values, follow=True))


@pytest.fixture
def world(time_machine: Any) -> World:
    time_machine.move_to(later(days=1, hours=-3))
    return build_world()


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


@pytest.mark.parametrize(
    ("screen", "entry", "presses"), [(DESK, "查找居民", 3), (PHONE, "居民$", 3)], ids=["desk", "phone"]
)
def test_ring_a_resident(worker: Client, screen: str, entry: str, presses: int) -> None:
    walk = Walk(worker, screen)
    walk.follow(entry)
    walk.submit("拨打.*王桂芳")
    phone_link = walk.press("a", "000-?0000-?1001")

    assert phone_link.get("href") == "tel:00000001001"
    assert walk.presses == presses


@pytest.mark.parametrize(
    ("screen", "entry", "presses"), [(DESK, "查看楼栋", 3), (PHONE, "楼栋$", 3)], ids=["desk", "phone"]
)
def test_see_who_lives_in_a_building(worker: Client, screen: str, entry: str, presses: int) -> None:
    walk = Walk(worker, screen)
    for label in (entry, "3 幢", "住户名单"):
        walk.follow(label)

    assert {row[0] for row in read_rows(walk.answer.text)} == {"王桂芳", "李志强"}
    assert walk.presses == presses


def test_export_one_firms_overdue_matters_of_last_month(world: World, time_machine: Any) -> None:
    for title, unit, days in (
        ("上月的灯", world.property, 0),
        ("上月的水", world.water, 0),
        ("本月的灯", world.property, 31),
    ):
        number = record_sample_voice(world, now=later(days=days)).voice.thread.number
        open_sample_matter(world, number, title=title, ask=unit, now=later(days=days, hours=1))

    time_machine.move_to(later(days=50))
    walk = Walk(signed_in("office-1", "office", world.street))
    for label in ("事项", "逾期", "桂花新村物业.*上月", "导出 1 件"):
        walk.follow(label)

    sheet = openpyxl.load_workbook(io.BytesIO(walk.answer.getvalue())).worksheets[0]
    titles = {"上月的灯", "上月的水", "本月的灯"} & {cell for row in sheet.values for cell in row}

    assert titles == {"上月的灯"}
    assert walk.presses == 4


def test_report_a_fault_with_a_photo_from_a_phone(worker: Client) -> None:
    walk = Walk(worker, PHONE)
    walk.follow("随手记")
    camera = walk.press("label", "拍照").find("input")
    choice = walk.press("label", "登记为诉求").for_element
    picture = SimpleUploadedFile("lamp.jpg", build_jpeg(), "image/jpeg")
    walk.submit("保存", text="路灯不亮", **{camera.name: picture, choice.name: choice.get("value")})
    voice = Voice.objects.get()

    assert (voice.words.text, voice.state) == ("路灯不亮", "waiting")
    assert walk.presses == 4

    voice_page = worker.get(f"/desk/voice/{voice.thread.number}/").text
    _frame, _main_tag, main_part = voice_page.partition("<main")
    assert "<img" in main_part


def test_find_what_is_mine_today(world: World, worker: Client) -> None:
    # Here the task of taking up a report goes to whoever recorded it, provided that she has a role that permits it.
    # `signed_in` is called only to grant the colleague that role.
    signed_in("gh-colleague", "worker", world.gh)
    record_sample_voice(world, "水管漏了", by=world.worker)
    record_sample_voice(world, "铁门夜里响", by=world.colleague)
    walk = Walk(worker)
    walk.follow("我的 ?1$")

    assert [row[0] for row in read_rows(walk.answer.text)] == ["受理新诉求：水管漏了"]
    assert walk.presses == 1


def open_resident_action(worker: Client, screen: str, on_record: str, in_list: str) -> Walk:
    """Reach an action on 王桂芳: at a desk by the top bar's search, on a phone by the list of residents."""
    walk = Walk(worker, screen)
    if screen == PHONE:
        walk.follow("居民$")
        walk.search("王桂芳")
        walk.follow(f"{in_list} 王桂芳")
    else:
        walk.search("王桂芳")
        walk.follow("王桂芳")
        walk.follow(on_record)
    return walk


@pytest.mark.parametrize("screen", [DESK, PHONE], ids=["desk", "phone"])
def test_record_that_a_resident_moved_out(world: World, worker: Client, screen: str) -> None:
    walk = open_resident_action(worker, screen, on_record="迁出或去世登记", in_list="迁出登记")
    walk.submit("迁出或去世登记")
    world.wang.refresh_from_db()

    assert world.wang.left_on == date(2026, 3, 3)
    assert walk.presses == 4

    frequent_links = walk.page.xpath("//nav[contains(@class, 'frequent')]/a")
    assert [link.text_content().strip() for link in frequent_links][:2] == ["编辑档案", "迁回登记"]


@pytest.mark.parametrize("screen", [DESK, PHONE], ids=["desk", "phone"])
def test_change_a_telephone_number(world: World, worker: Client, screen: str) -> None:
    walk = open_resident_action(worker, screen, on_record="编辑档案", in_list="编辑")
    walk.submit("保存", phone="000-0000-1999")
    world.wang.refresh_from_db()

    assert world.wang.phone.endswith("1999")
    assert walk.presses == 4


def test_issue_a_card(worker: Client) -> None:
    walk = open_resident_action(worker, DESK, on_record="发放或补办邻里卡", in_list="")
    walk.press("button", "发卡")
    assert walk.presses == 4


@pytest.fixture
def promised(world: World) -> list[str]:
    """The numbers of two matters that the property firm has promised for 5 March."""
    numbers = []
    for title in ("楼道灯", "单元门"):
        number = record_sample_voice(world, title).voice.thread.number
        numbers.append(number)
        open_sample_matter(world, number, title=title, ask=world.property)
        unit_actions.make_commitment(
            number=number, what=f"修{title}", due=date(2026, 3, 5), by=world.unit, now=timezone.now()
        )
    return numbers


@pytest.mark.usefixtures("promised")
@pytest.mark.parametrize(
    ("name", "role", "labels", "presses"),
    [
        ("unit-gh-property", None, ("办理并报办结", "办理并报办结：修楼道灯"), 4),
        ("gh-worker", "worker", ("事项", "楼道灯"), 5),
    ],
)
def test_ask_for_an_extension(world: World, name: str, role: str | None, labels: tuple[str, str], presses: int) -> None:
    walk = Walk(signed_in(name, role, world.gh))
    for label in (*labels, "申请延期"):
        walk.follow(label)
    walk.submit("申请延期", due="2026-03-09", text="灯还没到")

    assert Commitment.objects.get(what="修楼道灯").wanted_on == date(2026, 3, 9)
    assert walk.presses == presses


@pytest.mark.parametrize(("button", "due"), [("同意延期", date(2026, 3, 9)), ("不同意", date(2026, 3, 5))])
def test_decide_one_of_several_extensions(
    world: World, worker: Client, promised: list[str], button: str, due: date
) -> None:
    for number in promised:
        unit_actions.propose_commitment_date(
            number=number, due=date(2026, 3, 9), text="没到货", by=world.unit, now=timezone.now()
        )

    walk = Walk(worker)
    for label in ("审核延期", "楼道灯", "审核延期"):
        walk.follow(label)

    # Enter in a field presses the form's first button, and does nothing if that button is disabled.
    first_button = walk.page.xpath("//main//form//button")[0]
    assert "disabled" in first_button.attrib, "Enter must not decide"

    walk.submit(button)
    commitment = Commitment.objects.get(what="修楼道灯")
    is_extension_undecided = commitment.asks
    assert commitment.due_on == due
    assert is_extension_undecided is False
    assert walk.presses == 4


@pytest.mark.usefixtures("promised")
@pytest.mark.parametrize("act", ["答复反映人", "反馈进展"])
def test_write_on_a_running_matter(worker: Client, act: str) -> None:
    walk = Walk(worker)
    for label in ("事项", "楼道灯", act):
        walk.follow(label)
    walk.submit(act, text="师傅明天上午来")

    assert "师傅明天上午来" in walk.page.get_element_by_id("history").text_content()
    assert walk.presses == 5


def test_the_shortcuts_open_and_are_offered_only_to_those_who_may(world: World, worker: Client) -> None:
    links = Walk(worker).page.xpath("//ul[@class='start__acts']//a")
    titles = ["查找居民", "查看楼栋", "走访逾期名单", "活动报名", "发布活动", "借书还书", "写公告"]

    assert [link.text for link in links] == titles
    assert {worker.get(link.get("href"), follow=True).status_code for link in links} == {200}
    for name, role, place in (("unit-gh-property", None, world.gh), ("callback", "callback", world.street)):
        assert "快捷办理" not in signed_in(name, role, place).get("/desk/").text
