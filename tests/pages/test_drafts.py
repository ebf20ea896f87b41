"""What is typed survives a lost connection, and goes only when the server has it.

`windows(server, "m")` gives the browser window for the medium text size. It is the same `Page` on every call, with its
cookies replaced by those given. `sample.cookies()` signs in anew and returns the cookies of that session.
"""

from __future__ import annotations

from collections.abc import Callable
from urllib.parse import parse_qs, urlsplit

import pytest
from django.contrib.sessions.models import Session
from django.utils import timezone
from playwright.sync_api import Page, Request, expect
from pytest_django.live_server_helper import LiveServer

from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person, update_person
from mulin.core.people.models import Person
from tests.pages import samples
from tests.pages.checks import list_page_faults

pytestmark = pytest.mark.browser
WORDS = "三楼的扶手松了"
READ_DRAFT = "localStorage.getItem('draft:gallery')"


@pytest.fixture
def window(server: LiveServer, windows: Callable[..., Page]) -> Page:
    page = windows(server, "m")
    page.goto(server.url + "/robots.txt")  # the cheapest page of this origin
    page.evaluate("localStorage.clear()")
    page.goto(server.url + "/gallery/")
    return page


def type_draft(page: Page) -> Page:
    page.locator("#id_words").fill(WORDS)
    page.locator("#id_answer_1").check()
    expect(page.locator(".draft")).to_have_text("草稿已保存在本机")
    return page


def test_typed_words_come_back_after_a_crash(window: Page) -> None:
    type_draft(window).reload()
    expect(window.locator("#id_words")).to_have_value(WORDS)
    expect(window.locator("#id_answer_1")).to_be_checked()
    expect(window.locator(".draft")).to_contain_text("已恢复您上次未提交的内容")


def test_restored_draft_can_be_discarded(window: Page) -> None:
    type_draft(window).reload()
    window.locator(".draft button").click()
    expect(window.locator("#id_words")).to_have_value("")

    assert window.evaluate(READ_DRAFT) is None


def test_draft_survives_a_lost_connection(window: Page, server: LiveServer) -> None:
    type_draft(window)
    window.context.set_offline(True)
    try:
        window.evaluate("document.querySelector('form[data-draft]').noValidate = true")
        window.locator("form[data-draft] button.button--primary").click()
        window.wait_for_url("chrome-error://**")
    finally:
        window.context.set_offline(False)

    window.goto(server.url + "/gallery/")
    expect(window.locator("#id_words")).to_have_value(WORDS)


def test_draft_survives_a_refused_form_and_is_cleared_by_an_accepted_one(window: Page) -> None:
    type_draft(window)
    window.evaluate("document.querySelector('form[data-draft]').noValidate = true")
    window.locator("form[data-draft] button.button--primary").click()
    expect(window.locator("#errors").first).to_be_visible()
    expect(window.locator("#id_words")).to_have_value(WORDS)

    assert WORDS in window.evaluate(READ_DRAFT)

    window.locator("#id_door").fill("3-201")
    window.locator("#id_about").select_option("repair")
    window.locator("form[data-draft] button.button--primary").click()
    expect(window.locator(".note--success[role=status]")).to_contain_text("已收到")
    assert window.evaluate(READ_DRAFT) is None

    expect(window.locator("#id_words")).to_have_value("")


def test_secret_fields_are_never_kept(window: Page) -> None:
    window.evaluate(
        """() => {
          const form = document.querySelector("form[data-draft]");
          for (const [type, name] of [["password", "pin"], ["hidden", "token"]]) {
            form.append(Object.assign(document.createElement("input"), {type, name, value: "834921"}));
          }
        }"""
    )
    type_draft(window)

    assert "834921" not in window.evaluate(READ_DRAFT)


def test_form_is_sent_once(window: Page) -> None:
    posted_urls = []

    def note_post(request: Request) -> None:
        if request.method == "POST":
            posted_urls.append(request.url)

    window.on("request", note_post)
    type_draft(window)
    window.locator("#id_door").fill("3-201")
    window.locator("#id_about").select_option("repair")

    window.evaluate(
        """() => {
          const button = document.querySelector("form[data-draft] button.button--primary");
          button.click();
          button.click();
        }"""
    )
    expect(window.locator(".note--success[role=status]")).to_be_visible()

    assert len(posted_urls) == 1

    expect(window.locator("form[data-draft] button.button--primary")).to_be_enabled()


def test_words_typed_past_the_end_of_a_session_are_there_after_signing_in(
    server: LiveServer, windows: Callable[..., Page]
) -> None:
    sample = next(sample for sample in samples.PAGES if sample.name == "voice:voice_desk")
    page = windows(server, "m", cookies=sample.cookies(), width=1280)
    answer_url = f"{sample.url()}?do=answer"
    page.goto(server.url + answer_url)

    answer_form = page.locator("form:has(#id_text)")
    answer_form.get_by_role("textbox").fill(WORDS)
    Session.objects.all().delete()  # the session ends while the worker types
    answer_form.get_by_role("button", name="当场答复").click()
    expect(page.locator("textarea[readonly]")).to_have_value(WORDS)

    assert not list_page_faults(page, "m")

    page.get_by_role("link", name="重新登录").click()
    assert parse_qs(urlsplit(page.url).query) == {"next": [answer_url]}

    windows(server, "m", cookies=sample.cookies(), width=1280)  # signs in again, in the window of `page`
    page.goto(server.url + answer_url)
    expect(answer_form.get_by_role("textbox")).to_be_visible()
    expect(answer_form.get_by_role("textbox")).to_have_value(WORDS)

    # Another form of the same voice does not get the words.
    page.goto(f"{server.url}{sample.url()}?do=refer")
    expect(answer_form.get_by_role("textbox")).to_have_value("")


def open_as_worker(server: LiveServer, windows: Callable[..., Page], url: str) -> Page:
    sample = next(sample for sample in samples.PAGES if sample.name == "people:edit")
    page = windows(server, "m", cookies=sample.cookies(), width=1280)
    page.goto(server.url + url)
    return page


def test_a_draft_belongs_to_the_resident_for_whom_it_was_begun(
    server: LiveServer, windows: Callable[..., Page]
) -> None:
    home = Person.objects.get(name="王桂芳").place
    first = add_person(name="甄一心", place=home, by=SYSTEM, now=timezone.now())
    second = add_person(name="禹二喜", place=home, by=SYSTEM, now=timezone.now())
    page = open_as_worker(server, windows, f"/desk/say/?person={first.uuid}")
    page.locator("[name=words]").fill(WORDS)
    expect(page.locator(".draft")).to_have_text("草稿已保存在本机")

    page.goto(f"{server.url}/desk/say/?person={second.uuid}")
    expect(page.locator("[name=name]")).to_have_value("禹二喜")
    expect(page.locator("[name=words]")).to_have_value("")

    page.goto(f"{server.url}/desk/say/?person={first.uuid}")
    expect(page.locator("[name=words]")).to_have_value(WORDS)


def test_an_edit_sent_again_after_signing_in_keeps_a_colleagues_change(
    server: LiveServer, windows: Callable[..., Page]
) -> None:
    system = {"by": SYSTEM, "now": timezone.now()}
    person = add_person(name="祁松年", place=Person.objects.get(name="王桂芳").place, birth_year=1941, **system)
    url = f"/desk/people/{person.uuid}/edit/"

    page = open_as_worker(server, windows, url)
    page.locator("[name=name]").fill("祁松林")
    Session.objects.all().delete()  # the session ends while the worker types
    page.get_by_role("button", name="保存").click()
    expect(page.get_by_role("link", name="重新登录")).to_be_visible()

    # Meanwhile a colleague corrects the birth year.
    update_person(person=person, name="祁松年", birth_year=1942, **system)

    page = open_as_worker(server, windows, url)
    expect(page.locator("[name=name]")).to_have_value("祁松林")
    page.get_by_role("button", name="保存").click()
    page.wait_for_url(f"**/{person.uuid}/")

    person.refresh_from_db()
    assert (person.name, person.birth_year) == ("祁松林", 1942)
