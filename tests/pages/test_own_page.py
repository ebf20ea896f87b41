"""Her page on a phone without scripts: at most two screens in every state, with sheets that open and close."""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from django.utils import timezone
from playwright.sync_api import Page, expect
from pytest_django.live_server_helper import LiveServer

from mulin.apps.voice.actions import unit_actions
from mulin.apps.voice.models import Correction
from mulin.core.dates import to_local_date
from tests.apps.voice.own_phone import Phone, accept_and_assign, finish_with_photo
from tests.world import build_world

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]
TWO_SCREENS = 1500  # pixels of a phone that is 390 wide, without its browser's bars


def test_her_page_fits_two_screens_from_the_receipt_to_the_result(
    live_server: LiveServer, windows: Callable[..., Page], tmp_path: Path, settings: Any
) -> None:
    settings.MEDIA_ROOT = tmp_path
    world = build_world()
    phone = Phone()
    number = phone.report(world, "二单元门口下水道堵了，污水漫到路上，不好走。" * 20, phone="00000000528")
    cookies = {name: morsel.value for name, morsel in phone.client.cookies.items()}
    page = windows(live_server, "m", script=False, cookies=cookies)
    heights = {}

    def measure(state: str, address: str = "slip") -> None:
        page.goto(f"{live_server.url}/{address}/{number}/")
        box = page.locator("body").bounding_box()
        assert box is not None
        heights[state] = box["height"]

    measure("sent", "said")

    accept_and_assign(world, number)
    as_unit = {"number": number, "by": world.unit, "now": timezone.now()}
    unit_actions.make_commitment(what="疏通管道", due=to_local_date(timezone.now()) + timedelta(days=2), **as_unit)
    for day in range(6):
        unit_actions.report_matter_progress(text=f"第{day + 1}次上门，已清理一段管道", **as_unit)
    measure("running")

    words = page.get_by_label("还有什么情况")
    expect(words).to_be_hidden()
    page.get_by_role("link", name="催一催").click()
    page.get_by_role("link", name="取消").click()
    page.get_by_role("link", name="补充", exact=True).click()
    words.fill("今天更臭了")
    with page.expect_navigation():
        page.get_by_role("button", name="发给社区").click()
    assert Correction.objects.get().words.text == "今天更臭了"
    expect(words).to_be_hidden()

    finish_with_photo(world, number)
    measure("to be rated")
    with page.expect_navigation():
        page.get_by_role("button", name="解决了", exact=True).click()
    measure("just rated")

    assert {state: height for state, height in heights.items() if height > TWO_SCREENS} == {}
