"""Entries in a stairwell without a connection, the browser killed, opened again: each arrives once.

In the scripts, `kept` is the phone's store of drafts and `o` is the login that owns them. `phone.page()` returns the
browser's first tab as it is. `phone.open()` loads the diary in that tab, as a worker does who comes back to it.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, timedelta
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Dialog, Playwright
from pytest_django.live_server_helper import LiveServer

from mulin.apps.diary.models import DiaryEntry
from tests.pages.installations import on_both_installations, town
from tests.pages.offline_phone import (
    HOME,
    Phone,
    count_drafts,
    cut_off,
    get_store_owner,
    wait_for_store_value,
    wait_until_all_sent,
    write_draft,
    write_online,
)

__all__ = ["town"]


def lose_notes(route: Any) -> None:
    if route.request.method == "POST":
        route.abort()
    else:
        route.continue_()


@pytest.fixture
def phone(
    playwright: Playwright, browser_type_launch_args: dict[str, Any], town: LiveServer, tmp_path: Path
) -> Iterator[Phone]:
    device = Phone(playwright, tmp_path / "profile", browser_type_launch_args, town.url)
    yield device
    device.context.close()


@pytest.mark.browser
@pytest.mark.django_db(transaction=True)
@on_both_installations
@pytest.mark.parametrize("entry_count", [4, pytest.param(40, marks=pytest.mark.soak)])
def test_entries_survive_a_dead_connection_and_a_killed_browser(phone: Phone, entry_count: int) -> None:
    # The diary is opened once with a connection, so that the phone keeps it, and then again without.
    phone.sign_in("gh-worker")
    page = phone.open()
    page.wait_for_selector("[data-outbox][data-ready]", state="attached")
    cut_off(phone.page())
    page = phone.open()

    # The entries are not written in the order in which things were heard. As 7 has no factor in common with 4 or 40,
    # each number comes once: for four entries the order is 0, 3, 2, 1.
    numbers = [(7 * index) % entry_count for index in range(entry_count)]
    for number in numbers:
        write_draft(page, f"第{number}件", str(date(2026, 3, 2) + timedelta(days=number)))
    assert count_drafts(page) == entry_count

    page.fill("[name=text]", "没写完的半句")
    wait_for_store_value(page, "async o => JSON.stringify(await kept.noted('notes:' + o)).includes('半句')", True)

    # The drafts and the half-typed sentence survive the browser's death.
    phone.kill()
    cut_off(phone.page())
    page = phone.open()
    assert count_drafts(page) == entry_count
    assert page.input_value("[name=text]") == "没写完的半句"
    stored_drafts = page.evaluate("async o => kept.of(o, '*')", get_store_owner(page))

    phone.context.set_offline(False)  # the session ended with the browser: the worker is asked to sign in
    page.wait_for_selector("[data-outbox] a[href*='/in/']")
    assert count_drafts(page) == entry_count
    assert DiaryEntry.objects.count() == 0

    phone.sign_in("gh-colleague")  # a colleague on the same phone neither sees nor sends them
    page = phone.open()
    page.wait_for_timeout(500)
    assert count_drafts(page) == 0
    assert DiaryEntry.objects.count() == 0

    phone.sign_in("gh-worker")
    second_tab = phone.context.new_page()  # two tabs send at the same time
    second_tab.goto(phone.url + HOME)
    page = phone.open()
    wait_until_all_sent(page)
    texts = list(DiaryEntry.objects.order_by("heard_at").values_list("text", flat=True))
    assert texts == [f"第{number}件" for number in range(entry_count)]

    # As if the server's replies had been lost.
    page.evaluate("async all => { for (const one of all) await kept.put(one); }", stored_drafts)
    page = phone.open()
    wait_until_all_sent(page)
    assert DiaryEntry.objects.count() == entry_count
    assert set(DiaryEntry.objects.values_list("author", flat=True)) == {f"login:{get_store_owner(page)}"}


@pytest.mark.browser
@pytest.mark.django_db(transaction=True)
def test_a_server_that_dies_in_mid_send_gets_each_entry_once(phone: Phone) -> None:
    phone.sign_in("gh-worker")
    page = phone.open()
    failures = ["request lost", "answer lost", "answer lost"]  # of the first three tries; later ones get through

    def die(route: Any) -> None:
        if not failures:
            route.continue_()
            return

        failure = failures.pop(0)
        if failure == "answer lost":
            route.fetch()  # the server gets the entry, but the page gets no answer
        route.abort()

    page.route(f"**{HOME}", die)
    for number in range(3):
        write_online(page, f"断线{number}")

    # Each "online" event makes the page try again.
    for _ in range(4):
        page.evaluate("dispatchEvent(new Event('online'))")
        page.wait_for_timeout(400)
    wait_until_all_sent(page)

    assert sorted(DiaryEntry.objects.values_list("text", flat=True)) == ["断线0", "断线1", "断线2"]


@pytest.mark.browser
@pytest.mark.django_db(transaction=True)
def test_signing_out_asks_before_it_leaves_entries_behind(phone: Phone) -> None:
    phone.sign_in("gh-worker")
    page = phone.open()
    page.route(f"**{HOME}", lose_notes)
    write_online(page, "还没送出")

    dialog_messages: list[str] = []

    def note_and_dismiss(dialog: Dialog) -> None:
        dialog_messages.append(dialog.message)
        dialog.dismiss()

    # The worker declines the question and stays signed in.
    page.once("dialog", note_and_dismiss)
    page.goto(phone.url + "/desk/menu/")
    with page.expect_navigation(url=f"**{HOME}"), page.expect_event("dialog"):
        page.click("main form[data-kept-owner] button")

    page.wait_for_selector("[data-note][data-open]")

    assert "1" in dialog_messages[0]  # the number of unsent entries

    # The second time the worker signs out: the entry is kept on the phone, but not shown.
    draft_owner = get_store_owner(page)
    page.once("dialog", lambda dialog: dialog.accept())
    page.goto(phone.url + "/desk/menu/")
    page.click("main form[data-kept-owner] button")
    page.wait_for_url(lambda url: "/desk/" not in url)
    page.goto(phone.url + "/desk/diary/offline/")
    assert page.evaluate("async o => (await kept.of(o, '*')).length", draft_owner) == 1
    assert page.locator("[data-drafts] li").count() == 0

    phone.sign_in("gh-worker")
    page.unroute(f"**{HOME}")
    wait_until_all_sent(phone.open())
    assert DiaryEntry.objects.get().text == "还没送出"


@pytest.mark.browser
@pytest.mark.django_db(transaction=True)
def test_signing_out_on_the_account_page_asks_and_leaves_nothing_to_read(phone: Phone) -> None:
    phone.sign_in("gh-worker")
    page = phone.open()
    page.route(f"**{HOME}", lose_notes)
    write_online(page, "还没送出")
    page.evaluate("localStorage.setItem('draft:half', '{}')")
    questions: list[str] = []

    def note_and_accept(dialog: Dialog) -> None:
        questions.append(dialog.message)
        dialog.accept()

    page.on("dialog", note_and_accept)
    page.goto(phone.url + "/mine/")
    with page.expect_navigation():
        page.click("main a[href='/in/']")
    with page.expect_navigation():
        page.click("form[action='/in/out/'] button")

    assert [question.partition("。")[0] for question in questions] == ["还有 1 条记录未上传"]

    page.goto(phone.url + "/desk/diary/offline/")
    assert page.evaluate("kept.noted('who')") is None
    assert page.evaluate("localStorage.getItem('draft:half')") is None


@pytest.mark.browser
@pytest.mark.django_db(transaction=True)
def test_two_keys_create_a_voice_from_the_selected_words(phone: Phone) -> None:
    phone.sign_in("gh-worker")
    page = phone.open()
    write_online(page, "王桂芳说灯不亮，她儿子欠着债。")
    wait_until_all_sent(page)
    page.click("[data-arrived] a")
    page.wait_for_selector("[data-draw-from]")
    page.wait_for_load_state()  # the keys work once the script is there

    # Select 灯不亮.
    page.evaluate(
        """() => { const text = document.querySelector('[data-draw-from]').firstChild, range = document.createRange();
        range.setStart(text, 4); range.setEnd(text, 7);
        getSelection().removeAllRanges(); getSelection().addRange(range); }"""
    )
    page.keyboard.press("v")
    page.wait_for_selector("form .button--primary:focus")
    page.keyboard.press("Enter")
    page.wait_for_selector(".note--success")

    voice = DiaryEntry.objects.get().drawn.get().voice

    assert (voice.words.text, voice.channel) == ("灯不亮", "diary")


@pytest.mark.browser
@pytest.mark.django_db(transaction=True)
def test_a_browser_without_service_workers_is_warned_beforehand(phone: Phone) -> None:
    phone.sign_in("gh-worker")
    page = phone.open()
    page.wait_for_selector("[data-outbox][data-ready]", state="attached")
    warning = page.get_by_text("无法离线打开随手记")

    assert warning.is_hidden()

    page.add_init_script("delete Navigator.prototype.serviceWorker")
    page.reload()
    warning.wait_for()
