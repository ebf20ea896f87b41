"""What automatic checks miss: the focus, what a screen reader says, and drafts on a shared computer.

`windows(server, "m")` gives a browser page at the standard text size, "m". It is phone-sized unless `width` is given.
"""

from __future__ import annotations

from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect
from pytest_django.live_server_helper import LiveServer

from tests.pages import samples

pytestmark = pytest.mark.browser
WORDS = "已经请物业换了灯泡"
# Whether the focused element is at least partly hidden behind `.bar`, the bar that is fixed to the foot of the screen.
BELOW_THE_BAR = """() => document.activeElement.getBoundingClientRect().bottom
  > document.querySelector(".bar").getBoundingClientRect().top"""


def get_sample(name: str) -> samples.Sample:
    return next(sample for sample in samples.PAGES if sample.name == name)


def test_outcome_takes_the_focus_and_a_mistake_leads_to_its_question(
    server: LiveServer, windows: Callable[..., Page]
) -> None:
    page = windows(server, "m")
    page.goto(server.url + "/gallery/")
    form = page.locator("form[data-draft]")
    form.evaluate("(form) => { form.noValidate = true; form.requestSubmit(); }")
    expect(page.locator(".summary:focus")).to_be_visible()
    page.locator(".summary:focus a[href='#id_answer_0']").click()
    expect(page.locator("#id_answer_0")).to_be_focused()
    expect(page.locator("fieldset:has(#id_answer_0) legend")).to_be_in_viewport(ratio=0.9)

    # A browser without `scroll-padding` can leave the focused field behind the bar. After each Tab, the page's script
    # must then scroll it into view.
    page.evaluate("document.documentElement.style.scrollPadding = '0'")
    page.locator("#id_answer_0").evaluate("(one) => one.scrollIntoView(false)")
    assert page.evaluate(BELOW_THE_BAR)
    page.evaluate("dispatchEvent(new KeyboardEvent('keydown', {key: 'Tab'}))")
    page.wait_for_function(f"() => !({BELOW_THE_BAR})()")

    page.locator("#id_words").fill(WORDS)
    page.locator("#id_door").fill("3-201")
    page.locator("#id_about").select_option("repair")
    page.locator("#id_answer_1").check()
    form.locator("button.button--primary").click()
    expect(page.locator("[data-outcome=success]")).to_be_focused()


def test_long_field_keeps_a_draft_for_its_writer_until_it_is_sent(
    server: LiveServer, windows: Callable[..., Page]
) -> None:
    sample = get_sample("voice:voice_desk")
    page = windows(server, "m", cookies=sample.cookies(), width=1280)
    answer_url = f"{server.url}{sample.url()}?do=answer"
    refer_url = f"{server.url}{sample.url()}?do=refer"
    page.goto(answer_url)
    box = page.locator("#id_text")

    box.fill(WORDS)
    page.goto(refer_url)
    expect(box).to_have_value("")
    page.goto(answer_url)
    expect(box).to_be_visible()
    expect(box).to_have_value(WORDS)
    assert WORDS not in page.evaluate("JSON.stringify(localStorage)")

    page.evaluate("sessionStorage.setItem('draft-owner', 'a colleague')")
    page.reload()
    expect(box).to_have_value("")

    box.fill(WORDS)
    page.locator("form:has(#id_text) .button--primary").click()
    expect(page.locator("[data-outcome=success]")).to_be_visible()
    page.wait_for_function("(words) => !JSON.stringify(sessionStorage).includes(words)", arg=WORDS)


def test_chinese_is_marked_on_an_english_page_and_a_hint_says_one_sentence(
    server: LiveServer, windows: Callable[..., Page]
) -> None:
    page = windows(server, "m", cookies={"language": "en"})
    page.goto(server.url + get_sample("voice:say").url())
    expect(page.locator("header").get_by_role("link", name="中文")).to_be_in_viewport()

    counter = get_sample("voice:intake")
    page = windows(server, "m", cookies=counter.cookies() | {"language": "en"})
    page.goto(server.url + counter.url())
    # A `[data-hint]` is an area that is redrawn while one types. The page's script copies the sentence in its
    # `data-says` to the live region, so that a screen reader says only that and not the whole area.
    page.locator("[data-hint]").evaluate(
        """(hint) => { hint.innerHTML = '<p id="mixed" data-says="One is listed.">Reported by 王奶奶 today</p>'; }"""
    )
    expect(page.locator("#mixed [lang=zh-Hans]")).to_have_text("王奶奶")
    expect(page.locator("#mixed")).to_have_text("Reported by 王奶奶 today")
    expect(page.locator("p[aria-live]")).to_have_text("One is listed.")
