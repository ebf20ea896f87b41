"""The desk by keyboard: / searches, Enter saves, an Enter that chooses a Chinese word does not."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect
from pytest_django.live_server_helper import LiveServer

from tests.pages.samples import Sample
from tests.pages.samples_voice import as_worker

pytestmark = pytest.mark.browser
# Adds a text box to a form of the page. `data-enter` marks a box in which Enter saves. The form is not really sent; it
# counts its submissions in `data-saved`.
ADD_TEXTAREA = """() => {
  const form = document.querySelector("form.line");
  form.append(Object.assign(document.createElement("textarea"), {name: "text", id: "planted"}));
  document.querySelector("#planted").dataset.enter = "";
  form.addEventListener("submit", (e) => {
    e.preventDefault();
    form.dataset.saved = String(+(form.dataset.saved || 0) + 1);
  });
}"""


@pytest.fixture
def window(server: LiveServer, windows: Callable[..., Page]) -> Page:
    """Open the gallery of UI components in the staff's layout, on a desktop screen."""
    page = windows(server, size="m", width=1280)  # "m" is the standard text size
    page.goto(server.url + "/gallery/?density=desk")
    return page


def test_slash_goes_to_the_search_but_may_be_typed(window: Page) -> None:
    window.keyboard.press("/")
    search = window.locator("[data-search]")
    expect(search).to_be_focused()
    window.keyboard.type("3/201")
    expect(search).to_have_value("3/201")
    window.keyboard.press("Escape")
    expect(search).not_to_be_focused()


def test_single_keys_can_be_turned_off_and_stay_so(window: Page) -> None:
    window.locator("[data-keys-off]").check()
    window.reload()
    window.keyboard.press("/")
    expect(window.locator("[data-search]")).not_to_be_focused()
    window.locator("[data-keys-off]").uncheck()


def test_enter_saves_and_shift_enter_breaks_the_line(window: Page) -> None:
    window.evaluate(ADD_TEXTAREA)
    text = window.locator("#planted")
    form = window.locator("form.line")
    text.fill("灯")
    text.press("Shift+Enter")
    expect(text).to_have_value("灯\n")

    assert form.get_attribute("data-saved") is None

    text.press("Enter")
    expect(form).to_have_attribute("data-saved", "1")


def test_enter_that_chooses_a_word_does_not_save(window: Page) -> None:
    window.evaluate(ADD_TEXTAREA)
    window.evaluate(
        """() => document.querySelector("#planted").dispatchEvent(
          new KeyboardEvent("keydown", {key: "Enter", isComposing: true, bubbles: true, cancelable: true}))"""
    )

    assert window.locator("form.line").get_attribute("data-saved") is None


def test_one_press_ticks_every_box_of_the_table(server: LiveServer, windows: Callable[..., Page]) -> None:
    matter_list = Sample("voice:desk", sign_in=as_worker)
    window = windows(server, "m", width=1280, cookies=matter_list.cookies())
    window.goto(server.url + matter_list.url())
    checkbox_count = window.locator("tbody [type=checkbox]").count()

    assert checkbox_count > 1

    window.locator("[data-tick-page]").check()
    assert window.locator("tbody [type=checkbox]:checked").count() == checkbox_count
    assert window.locator(".filters [type=checkbox]:checked").count() == 0, "boxes of another form stay as they are"
