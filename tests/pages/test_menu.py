"""The staff frame in a browser: its numbers, its drop-down menu, and its measures with a mouse.

"m" is the standard text size. `check_page` opens a page and asserts the rules for all pages, such as the least sizes of
text and of click targets, and that the accessibility checker axe finds nothing.
"""

from __future__ import annotations

from collections.abc import Callable

import pytest
from playwright.sync_api import Browser, Page, expect
from pytest_django.live_server_helper import LiveServer

from tests.pages import samples
from tests.pages.checks import AXE, check_page
from tests.pages.offline_phone import CONTEXT

pytestmark = pytest.mark.browser


def get_worker_cookies() -> dict[str, str]:
    sample = next(sample for sample in samples.PAGES if sample.name == "menu")
    return sample.cookies()


def test_menu_counts_are_fetched_once_and_again_after_a_form(server: LiveServer, windows: Callable[..., Page]) -> None:
    page = windows(server, "m", cookies=get_worker_cookies(), width=1280)
    page.goto(server.url + "/privacy/")
    page.evaluate("sessionStorage.clear()")
    answers = iter([{"desk": 7}, {"desk": 6}, {"desk": 5}])  # the server's replies, in order
    page.route("**/desk/menu/counts/", lambda route: route.fulfill(json=next(answers)))
    badge = page.locator(".side [data-count=desk]")

    try:
        page.goto(server.url + "/gallery/?density=desk")
        expect(badge).to_have_text("7")
        page.reload(wait_until="networkidle")
        expect(badge).to_have_text("7")
        page.locator("form[data-draft]").evaluate("(form) => { form.noValidate = true; form.requestSubmit(); }")
        expect(badge).to_have_text("6")
        page.evaluate("document.dispatchEvent(new Event('mulin:saved'))")
        expect(badge).to_have_text("5")
    finally:  # the window is used by the next test
        page.unroute("**/desk/menu/counts/")


def test_with_a_mouse_the_frame_keeps_its_measures_and_menus_close(server: LiveServer, browser: Browser) -> None:
    with browser.new_context(viewport={"width": 1280, "height": 800}, **CONTEXT) as context:
        context.add_init_script(AXE)
        context.add_cookies(
            [{"name": name, "value": value, "url": server.url} for name, value in get_worker_cookies().items()]
        )
        page = context.new_page()
        page.route("**/desk/menu/counts/", lambda route: route.fulfill(json={}))
        check_page(page, server.url + "/gallery/?density=desk", "m", desk=True)

        # No text may be smaller than 16px, except on a staff page with a wide screen and a mouse, where 14px is
        # allowed. The times in a timeline are such small text.
        font_size = page.locator(".timeline time").first.evaluate("(one) => getComputedStyle(one).fontSize")
        assert font_size == "14px"

        account_menu = page.locator(".me > summary")
        sign_out_button = page.get_by_role("button", name="退出登录")
        account_menu.click()
        expect(sign_out_button).to_be_visible()
        page.keyboard.press("Escape")
        expect(sign_out_button).to_be_hidden()
        account_menu.click()
        page.locator("h1").click()
        expect(sign_out_button).to_be_hidden()
