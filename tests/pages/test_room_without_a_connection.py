"""The meeting room without a connection: work goes on, and what was written offline arrives once."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from django.core.cache import cache
from playwright.sync_api import Page, Playwright, expect
from pytest_django.live_server_helper import LiveServer

from mulin.apps.deliberation.models import Motion, Remark
from mulin.apps.voice.models import Voice
from mulin.core.meetings.models import AgendaItem, Attendance
from mulin.core.records import checks
from tests.apps.deliberation.meeting_setup import NAMES, Evening, create_evening
from tests.pages.offline_phone import Phone, cut_off

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]


class Laptop(Phone):
    """The laptop of the person who takes the minutes."""

    evening: Evening

    def open(self) -> Page:
        page = self.page()
        page.goto(self.url + self.evening.address)
        page.wait_for_selector("#room[data-open]")
        return page


@pytest.fixture
def laptop(
    playwright: Playwright, browser_type_launch_args: dict[str, Any], live_server: LiveServer, tmp_path: Path
) -> Iterator[Laptop]:
    cache.clear()
    device = Laptop(playwright, tmp_path / "profile", browser_type_launch_args, live_server.url)
    device.evening = create_evening()
    cookies = device.evening.keeper.cookies.items()
    device.context.add_cookies([{"name": key, "value": cookie.value, "url": device.url} for key, cookie in cookies])  # type: ignore[misc]

    yield device
    device.context.close()
    cache.clear()


def enter_text(page: Page, field: str, text: str) -> None:
    """Type into a field, press Enter, and wait until it is empty again, which shows that the text was stored."""
    page.fill(f"#{field}", text)
    page.press(f"#{field}", "Enter")
    expect(page.locator(f"#{field}")).to_have_value("")


def enter_remark(page: Page, speaker: str, words: str) -> None:
    """Record a remark; the speaker is given by name or by seat number."""
    page.fill("#who", speaker)
    page.fill("#words", words)
    page.click("#say [value=remark]")
    expect(page.locator("#words")).to_have_value("")


def test_remarks_and_a_motion_written_without_a_connection_are_there_once(laptop: Laptop) -> None:
    page = laptop.open()
    for name in NAMES:
        enter_text(page, "coming", name)
    expect(page.locator(".room__seats li")).to_have_count(6)
    page.click("#begin button")
    page.wait_for_selector("#room[data-phase=open][data-ready]")

    cut_off(page)
    page = laptop.open()  # the browser was closed and opened again: the room is still there
    # A speaker is given by seat or by name; the seats follow the order of NAMES.
    enter_remark(page, "1", "北门晚上没有灯")
    enter_remark(page, "沈国强", "垃圾没人收")
    enter_remark(page, "3", "车没地方停")

    page.click("#move summary")
    page.fill("#mover", "1")
    page.fill("#moves", "北门装道闸")
    page.press("#moves", "Enter")
    expect(page.locator("[data-drafts] li")).to_have_count(4)
    expect(page.locator("#motion")).to_contain_text("北门装道闸")
    enter_text(page, "seconder", "2")
    assert Remark.objects.count() == 0
    assert Motion.objects.count() == 0

    # Back online, the drafts arrive and the motion is put to the vote.
    laptop.context.set_offline(False)
    expect(page.locator("[data-drafts]")).to_have_text("", timeout=45_000)
    page.click("[data-keep=vote] button")
    page.fill("#hand-yes", "5")
    page.fill("#hand-no", "1")
    page.press("#hand-no", "Enter")
    expect(page.locator(".room__moved[data-state=passed]")).to_contain_text("北门装道闸")

    remarks = set(Remark.objects.values_list("text__text", "seat__name"))
    assert remarks == {("北门晚上没有灯", "陆春梅"), ("垃圾没人收", "沈国强"), ("车没地方停", "顾秀英")}
    assert Voice.objects.count() == Remark.objects.count() == 3
    assert Motion.objects.get().state == "passed"
    assert list(checks.run_integrity_checks()) == []


def test_whole_evening_recorded_offline_arrives_on_reconnecting(laptop: Laptop) -> None:
    """After the room was opened once online, sign-ins, the opening, a motion and its vote all work offline."""
    page = laptop.open()
    page.wait_for_selector("#room[data-ready]")
    cut_off(page)
    for name in NAMES[:5]:
        enter_text(page, "coming", name)

    page.click("#begin button")
    enter_remark(page, "陆春梅", "灯坏了")
    page.click("#move summary")
    page.fill("#mover", "陆春梅")
    page.fill("#moves", "换灯")
    page.press("#moves", "Enter")
    enter_text(page, "seconder", "沈国强")
    page.click("[data-keep=vote] button")
    page.fill("#hand-yes", "5")
    page.press("#hand-yes", "Enter")
    expect(page.locator("#hand-yes")).to_have_value("")

    laptop.context.set_offline(False)
    expect(page.locator("[data-drafts]")).to_have_text("", timeout=45_000)

    assert Attendance.objects.count() == 5
    assert Remark.objects.get().seat.name == "陆春梅"
    assert Motion.objects.get().state == "passed"
    assert list(checks.run_integrity_checks()) == []


# Holds back every reply of the server for 1.5 seconds.
SLOW = """
  const quick = window.fetch, late = () => new Promise((go) => setTimeout(go, 1500));
  window.fetch = async (...asked) => { const answer = await quick(...asked); await late(); return answer; };
"""


def test_on_a_slow_line_seats_are_given_in_the_order_of_coming(laptop: Laptop) -> None:
    laptop.context.add_init_script(SLOW)
    page = laptop.open()
    for name in NAMES[:5]:
        enter_text(page, "coming", name)
        page.wait_for_timeout(400)
    expect(page.locator(".room__seats li:not([data-expected])")).to_have_count(5)

    assert list(Attendance.objects.order_by("pk").values_list("name", flat=True)) == list(NAMES[:5])
    assert list(Attendance.objects.order_by("came_at", "pk").values_list("name", flat=True)) == list(NAMES[:5])


def test_meeting_is_recorded_by_keyboard(laptop: Laptop) -> None:
    page = laptop.open()
    expect(page.locator("#coming")).to_be_focused()
    for initials in ("lcm", "sgq", "gxy", "fjp"):  # of four names, in pinyin
        page.keyboard.type(initials)
        page.keyboard.press("Enter")
        expect(page.locator("#coming")).to_have_value("")

    page.click("#begin button")
    expect(page.locator("#who")).to_be_focused()
    for hand in ("1+", "2+", "3-"):  # seats 1 and 2 ask to speak in favour, seat 3 against
        page.keyboard.type(hand)
        page.keyboard.press("Enter")
        expect(page.locator("#who")).to_have_value("")

    expect(page.locator("#queue li")).to_have_count(3)

    # While nobody has the floor, the down arrow gives it to the next speaker. Saving the speaker's words ends the turn.
    page.focus("#words")
    page.keyboard.press("ArrowDown")
    expect(page.locator("[data-speaker]")).to_have_text("1 陆春梅")
    expect(page.locator("[data-call]")).to_contain_text("3 顾秀英")  # against, after one who was for

    page.keyboard.type("道闸好")
    page.keyboard.press("Enter")
    expect(page.locator("#said-1")).to_contain_text("道闸好")

    page.focus("#words")
    page.keyboard.press("ArrowDown")
    expect(page.locator("[data-speaker]")).to_have_text("3 顾秀英")
    for _repeat in range(12):  # a key that is held down acts only once, so nothing more happens
        page.keyboard.down("ArrowDown")

    page.keyboard.up("ArrowDown")
    page.keyboard.type("a b")
    expect(page.locator("#words")).to_have_value("a b")

    # While somebody has the floor, the down arrow only moves the focus to the button that calls the next speaker.
    # Enter on that button records the current speech, even one without words, and passes the floor on.
    page.fill("#words", "")
    page.keyboard.press("ArrowDown")
    expect(page.locator("[data-call]")).to_be_focused()
    expect(page.locator("[data-speaker]")).to_have_text("3 顾秀英")
    for _repeat in range(12):  # held down, it again acts only once
        page.keyboard.down("Enter")

    page.keyboard.up("Enter")
    expect(page.locator("#said-1 li")).to_have_count(2)  # the speeches of 陆春梅 and 顾秀英 on the first item
    expect(page.locator("[data-speaker]")).to_have_text("2 沈国强")

    # Escape leads back to the sign-in, where an unknown name stays in the field.
    page.keyboard.press("Escape")
    expect(page.locator("#coming")).to_be_focused()
    page.keyboard.type("没有这个人")
    page.keyboard.press("Enter")
    expect(page.locator("#come [data-wrong]")).to_contain_text("未找到")
    expect(page.locator("#coming")).to_have_value("没有这个人")


def test_a_result_stays_with_its_item_when_a_colleague_was_quicker(laptop: Laptop) -> None:
    for name in NAMES[:5]:
        laptop.evening.post_act("come", who=name)

    laptop.evening.post_act("open")
    page = laptop.open()
    page.click("#result summary")
    page.fill("#settled", "装道闸")

    laptop.evening.post_act("result", item=1, text="先不装")
    enter_text(page, "coming", NAMES[5])  # brings the colleague's entry without waiting for the next poll
    page.wait_for_selector("#room[data-item='2']")
    page.click("#result .button--primary")
    expect(page.locator("#room")).to_contain_text("已登记结果")

    assert not AgendaItem.objects.get(order=2).disposition


def test_an_item_that_a_colleague_removed_leaves_the_open_page(laptop: Laptop) -> None:
    page = laptop.open()
    evening = laptop.evening

    # The agenda is 第1件事 and 第2件事. Posting a `reason` to an item's page removes that item.
    evening.keeper.post(f"/desk/meetings/{evening.number}/items/1/", {"reason": "写错了"})
    enter_text(page, "coming", NAMES[0])  # brings the colleague's entry without waiting for the next poll

    # The second item is now shown as number 1, and `#work`, the forms for recording the current item, has moved to it.
    expect(page.locator(".room__item > summary h2")).to_have_text(["1 第2件事"])
    expect(page.locator("#item-2 #work")).to_have_count(1)
