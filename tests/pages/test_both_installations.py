"""Everyday journeys in a browser, in a sub-district's installation and in one that a community runs by itself.

The journeys without a connection are in the files named after them.
"""

from __future__ import annotations

from collections.abc import Callable

import pytest
from django.utils import timezone
from playwright.sync_api import Page, expect
from pytest_django.live_server_helper import LiveServer

from mulin.apps.voice.models import Voice
from mulin.core.people.models import Mark
from mulin.core.places.models import Place
from mulin.core.worklog.models import Note
from tests.browsers import signed_in
from tests.pages.installations import ONE_COMMUNITY, on_both_installations, town
from tests.pages.report_form import pick_place
from tests.pages.test_matter_workflow import read_cookies

__all__ = ["town"]
pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]
Window = Callable[..., Page]


def open_desk(server: LiveServer, windows: Window, path: str, role: str = "worker") -> Page:
    client = signed_in("gh-worker", role, Place.objects.get(code="GH"))
    page = windows(server, "m", cookies=read_cookies(client), width=1280)  # "m" is the standard text size
    page.goto(server.url + path)
    return page


@on_both_installations
def test_a_resident_reports_a_fault(town: LiveServer, windows: Window) -> None:
    page = windows(town, "m")
    page.goto(f"{town.url}/say/?community=GH")

    page.get_by_label("什么事").fill("门口的路灯不亮了。")
    pick_place(page, "别处", words="3 幢门口")
    page.get_by_role("button", name="发给社区").click()
    page.wait_for_url("**/said/**")

    voice = Voice.objects.get()
    assert (voice.words.text, voice.place.code) == ("门口的路灯不亮了。", "GH")


@on_both_installations
def test_a_worker_records_a_request(town: LiveServer, windows: Window) -> None:
    page = open_desk(town, windows, "/desk/say/")

    page.get_by_label("门牌").fill("3-201")
    page.keyboard.press("Tab")
    page.keyboard.type("王桂芳")
    page.keyboard.press("Tab")
    page.keyboard.type("门口的石阶松了")
    page.keyboard.press("Enter")
    expect(page.get_by_text("已登记，编号")).to_be_visible()

    voice = Voice.objects.get()
    assert (voice.words.text, voice.speaker.name) == ("门口的石阶松了", "王桂芳")


@on_both_installations
def test_a_worker_writes_up_an_event(town: LiveServer, windows: Window) -> None:
    page = open_desk(town, windows, "/desk/worklog/new/")

    page.locator("[name=category][value=work]").check()
    page.locator("[name=title]").fill("社区例会")
    page.locator("[name=day]").fill(str(timezone.localdate()))
    page.locator("[name=names]").fill("王桂芳")
    page.locator("[name=note-0]").fill("第一条")
    page.get_by_role("button", name="添加一条").click()
    page.keyboard.type("第二条")
    with page.expect_navigation():
        page.get_by_role("button", name="保存记录").click()

    assert list(Note.objects.values_list("text", flat=True)) == ["第一条", "第二条"]


@on_both_installations
def test_a_cell_is_edited_twice_and_the_second_edit_undone(town: LiveServer, windows: Window) -> None:
    page = open_desk(town, windows, "/desk/people/?q=王桂芳&cols=mark.contact")
    status = page.locator("[data-cells] [role=status]")
    for name, number in (("王小军", "13900000001"), ("方敏", "13700000003")):
        page.locator('td[data-column="mark.contact"] a').click()
        page.keyboard.insert_text(f"{name} {number}")
        page.keyboard.press("Enter")
        expect(status).to_contain_text(name)

    page.get_by_role("button", name="撤销").click()

    expect(status).to_contain_text("已撤销")
    assert dict(Mark.objects.values_list("kind", "value")) == {"contact": "王小军", "contact_phone": "13900000001"}


@pytest.mark.parametrize("town", [ONE_COMMUNITY], indirect=True)
def test_scripts_start_on_the_menus_pages_while_these_are_still_empty(town: LiveServer, windows: Window) -> None:
    """The walk over all pages sees them only in a sub-district with many records."""
    page = open_desk(town, windows, "/desk/", role="secretary")
    urls = page.locator("nav.side a[href^='/']").evaluate_all("links => links.map((link) => link.href)")
    assert f"{town.url}/desk/people/" in urls

    for url in dict.fromkeys(urls):
        response = page.goto(url)
        assert response is not None
        assert response.ok, url
