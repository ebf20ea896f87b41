"""The top bar's search, by keyboard."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect
from pytest_django.live_server_helper import LiveServer

from mulin.core.places.models import Place
from tests.browsers import signed_in
from tests.pages.installations import town
from tests.pages.test_matter_workflow import read_cookies

__all__ = ["town"]
pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]


def test_enter_opens_the_tinted_line_and_never_an_unseen_one(town: LiveServer, windows: Callable[..., Page]) -> None:
    client = signed_in("gh-worker", "worker", Place.objects.get(code="GH"))
    page = windows(town, "m", cookies=read_cookies(client), width=1280)
    page.goto(town.url + "/desk/")
    field = page.locator("[data-search]")
    tinted_line = page.locator("[data-hits] .hit--current")

    field.fill("请两天假")
    expect(tinted_line).to_contain_text("请假代岗")
    page.keyboard.press("ArrowDown")
    expect(tinted_line).not_to_contain_text("请假代岗")
    expect(tinted_line.locator("a").first).to_be_focused()
    page.keyboard.press("Escape")
    expect(tinted_line).to_have_count(0)
    expect(field).to_be_focused()

    field.fill("王桂芳")
    expect(tinted_line).to_contain_text("王桂芳")
    with page.expect_navigation():
        page.keyboard.press("Enter")
    expect(page.locator("h1")).to_contain_text("王桂芳")

    field.fill("停水")
    expect(tinted_line).to_contain_text("发布停水通知")
    with page.expect_navigation():
        field.evaluate("(field) => { field.value = '停电'; field.form.requestSubmit(); }")
    expect(page.locator("main .hit").first).to_contain_text("发布停电通知")
    page.wait_for_load_state("networkidle")
