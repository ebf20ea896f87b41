"""The residents' report form on a phone: its height, the place picker, and choosing photos."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect
from pytest_django.live_server_helper import LiveServer

from mulin.apps.voice.models import Voice
from tests.pages.checks import list_page_faults
from tests.world import build_jpeg

SCREEN = {"width": 390, "height": 750}  # what a browser's own bars leave of a common phone
HEIGHT = "document.documentElement.scrollHeight"


@pytest.mark.browser
@pytest.mark.parametrize("address", ["/say/", "/say/?community=GH"])
@pytest.mark.parametrize("script", [True, False])
@pytest.mark.parametrize(("size", "screens"), [("m", 1), ("xl", 2)])
def test_form_fits_its_screens(
    server: LiveServer, windows: Callable[..., Page], *, address: str, script: bool, size: str, screens: int
) -> None:
    window = windows(server, size, script=script)
    window.set_viewport_size(SCREEN)
    window.goto(server.url + address)

    assert window.evaluate(HEIGHT) <= screens * SCREEN["height"]


@pytest.mark.browser
def test_a_photo_and_a_home_are_reported_without_a_script(server: LiveServer, windows: Callable[..., Page]) -> None:
    window = windows(server, "m", script=False)
    window.set_viewport_size(SCREEN)
    window.goto(server.url + "/say/?community=GH")
    window.locator("#id_photos").set_input_files({"name": "a.jpg", "mimeType": "image/jpeg", "buffer": build_jpeg()})

    window.get_by_role("link", name="在哪里").click()
    expect(window.get_by_label("门牌")).to_be_hidden()
    window.get_by_text("我家里").click()
    window.get_by_label("门牌").fill("3-201")
    window.get_by_role("button", name="选好了").click()

    expect(window.get_by_text("照片1")).to_be_visible()
    assert window.evaluate(HEIGHT) <= SCREEN["height"]
    window.get_by_label("可以看").check()
    window.get_by_role("button", name="发给社区").click()
    expect(window.get_by_text("现在有人身危险吗？")).to_be_visible()

    voice = Voice.objects.latest("pk")
    assert (voice.spot.path, voice.thread.attachments.count()) == ("BG/GH/3/201/", 1)


@pytest.mark.browser
@pytest.mark.parametrize("size", ["m", "xl"])
def test_open_picker_passes_the_checks_of_a_page(server: LiveServer, windows: Callable[..., Page], size: str) -> None:
    window = windows(server, size)
    window.goto(server.url + "/say/?community=GH")
    window.get_by_role("link", name="在哪里").click()
    window.get_by_text("我家里").click()

    assert not list_page_faults(window, size, axe=True, desk=False, frame=False)


@pytest.mark.browser
def test_enter_in_the_telephone_sends_the_report(server: LiveServer, windows: Callable[..., Page]) -> None:
    window = windows(server, "m")
    window.goto(server.url + "/say/?community=GH")
    window.get_by_label("什么事").fill("楼道灯不亮")
    window.get_by_label("您的电话").press("Enter")

    window.wait_for_url("**/said/**")


@pytest.mark.browser
def test_photos_add_up_and_each_can_be_removed(server: LiveServer, windows: Callable[..., Page]) -> None:
    window = windows(server, "m")
    window.goto(server.url + "/say/")
    photos = window.locator("#id_photos")
    for name in ("first.jpg", "second.jpg"):
        photos.set_input_files({"name": name, "mimeType": "image/jpeg", "buffer": build_jpeg()})

    remove_buttons = window.get_by_role("button", name="删除这张照片")
    expect(remove_buttons).to_have_count(2)
    remove_buttons.first.click()
    assert photos.evaluate("input => [...input.files].map(file => file.name)") == ["second.jpg"]
