"""The residents' report form on a phone: its height, and choosing photos."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect
from pytest_django.live_server_helper import LiveServer

from tests.world import build_jpeg

PHONE = {"width": 390, "height": 844}


@pytest.mark.browser
@pytest.mark.parametrize("address", ["/say/", "/say/?community=GH"])
@pytest.mark.parametrize("script", [True, False])
@pytest.mark.parametrize(("size", "screens"), [("m", 1), ("xl", 2)])
def test_form_fits_its_screens(
    server: LiveServer, windows: Callable[..., Page], *, address: str, script: bool, size: str, screens: int
) -> None:
    window = windows(server, size, script=script)
    window.set_viewport_size(PHONE)
    window.goto(server.url + address)

    last_line = window.locator(".say__readers").bounding_box()
    bottom_bar = window.locator("nav.bar").bounding_box()
    assert last_line["y"] + last_line["height"] <= screens * PHONE["height"] - bottom_bar["height"]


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
