"""The tour that is opened while `mulin demo` builds follows the build, and its buttons work afterwards."""

from __future__ import annotations

import signal
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.demo.fixed_demo import FixedDemo
from tests.demo.running_command import start_waiting_demo
from tests.pages.checks import AXE, check_page, list_page_faults
from tests.pages.conftest import WINDOWS
from tests.pages.offline_phone import CONTEXT

pytestmark = pytest.mark.browser
BUTTON = "button[value=table]"


def read_button_position(page: Page) -> float:
    return page.locator(BUTTON).bounding_box()["y"]


def test_reader_keeps_her_place_and_the_buttons_work_when_the_build_ends(
    browser: Browser, fixed_demo: FixedDemo, tmp_path: Path
) -> None:
    with (
        start_waiting_demo(tmp_path) as demo,
        browser.new_context(viewport=WINDOWS["m"], has_touch=True, **CONTEXT) as context,
        browser.new_context(java_script_enabled=False, **CONTEXT) as context_without_script,
    ):
        context.add_init_script(AXE)
        page = context.new_page()
        page_without_script = context_without_script.new_page()
        demo.read_until("The tour is open")
        check_page(page, f"{demo.site}/", "m", status=503)
        page_without_script.goto(f"{demo.site}/matters/")

        expect(page.locator("progress")).to_have_attribute("value", "8", timeout=240_000)
        expect(page.locator(BUTTON)).to_be_disabled()
        page.locator(BUTTON).scroll_into_view_if_needed()
        position = read_button_position(page)

        demo.let_build_finish(fixed_demo.home)
        output = demo.read_until("Ctrl-C")
        assert "Service Unavailable" not in output
        expect(page.get_by_role("status")).to_contain_text("演示已就绪")
        assert read_button_position(page) == pytest.approx(position, abs=2)

        for window in (page, page_without_script):
            window.locator(BUTTON).click()
            expect(window).to_have_url(f"{demo.site}/tour/table/?tour=table")
            expect(window.locator("h1")).to_contain_text("登记表")

        demo.process.send_signal(signal.SIGINT)
        assert demo.process.wait(60) == 0


def test_failed_build_is_told_on_the_page_and_in_the_terminal(browser: Browser, tmp_path: Path) -> None:
    with (
        start_waiting_demo(tmp_path) as demo,
        browser.new_context(viewport=WINDOWS["m"], has_touch=True, **CONTEXT) as context,
    ):
        context.add_init_script(AXE)
        page = context.new_page()
        demo.read_until("units and accounts")
        page.goto(f"{demo.site}/tour/")

        demo.let_build_fail("The disk is full.")
        demo.read_until("The disk is full.")
        assert demo.process.wait(60) == 2

        expect(page.get_by_role("status")).to_contain_text("演示数据生成失败")
        expect(page.get_by_role("status")).to_contain_text("The disk is full.")
        expect(page.locator("progress")).to_be_hidden()
        assert list_page_faults(page, "m") == []
        assert list(tmp_path.glob("*.building*")) == []
