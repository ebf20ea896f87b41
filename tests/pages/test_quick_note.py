"""随手记 on a phone: a fault with a photo is reported once, with or without a connection."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page

from mulin.apps.diary.models import DiaryEntry
from mulin.apps.voice.models import Voice
from tests.pages.installations import on_both_installations
from tests.pages.offline_phone import Phone, cut_off, wait_for_store_value
from tests.pages.test_diary_without_a_connection import phone, town
from tests.world import build_jpeg

__all__ = ["phone", "town"]
pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]
READY = "form[data-note][data-open]"


def take_photo(page: Page, picture: bytes) -> None:
    page.set_input_files("input[capture]", {"name": "a.jpg", "mimeType": "image/jpeg", "buffer": picture})
    page.wait_for_selector("[data-photos] button")


def submit_report(page: Page, text: str) -> None:
    page.fill("[name=text]", text)
    page.fill("[name=door]", "北门车棚")
    page.check("[name=keep_as][value=report]")
    page.click("form[data-note] .button--primary")


@on_both_installations
def test_report_with_a_refused_photo_is_corrected_and_sent(phone: Phone) -> None:
    phone.sign_in("gh-worker")
    page = phone.page()
    page.goto(f"{phone.url}/desk/")
    page.click(".bar__main")
    page.wait_for_selector(READY)

    take_photo(page, b"no picture")
    submit_report(page, "车棚的灯不亮")
    page.wait_for_selector("[data-drafts] .field__error:has-text('文件不是照片')")

    page.click("[data-drafts] button:has-text('修改')")
    page.click("[data-photos] button")
    take_photo(page, build_jpeg())
    page.click("form[data-note] .button--primary")
    page.wait_for_selector("[data-arrived] a")
    voice = Voice.objects.get()

    assert (voice.words.text, voice.where) == ("车棚的灯不亮", "北门车棚")
    assert voice.thread.attachments.count() == 1
    assert voice.thread.number in page.inner_text("[data-arrived]")


@on_both_installations
def test_a_report_made_without_a_connection_is_sent_from_the_first_page(phone: Phone) -> None:
    phone.sign_in("gh-worker")
    page = phone.page()
    page.goto(f"{phone.url}/desk/")  # the worker has never opened the form
    wait_for_store_value(
        page, "async () => (await navigator.serviceWorker.getRegistrations())[0]?.active?.state", "activated"
    )

    cut_off(page)
    page.click(".bar__main")
    page.wait_for_selector(READY)
    take_photo(page, build_jpeg())
    submit_report(page, "扶手松了")
    page.wait_for_selector("[data-drafts] li:has-text('扶手松了')")
    assert not DiaryEntry.objects.exists()

    phone.kill()
    phone.sign_in("gh-worker")
    page = phone.page()
    page.goto(f"{phone.url}/desk/")
    page.wait_for_selector("[data-arrived] a")
    voice = Voice.objects.get()
    assert voice.words.text == "扶手松了"
    assert voice.thread.attachments.count() == 1


@on_both_installations
def test_a_note_waits_on_the_open_page_until_the_connection_is_back(phone: Phone) -> None:
    phone.sign_in("gh-worker")
    page = phone.page()
    page.goto(f"{phone.url}/desk/diary/note/")
    page.get_by_text("无网络也可记录").wait_for()

    cut_off(page)
    page.fill("[name=text]", "楼道里记的一句话")
    page.click("form[data-note] .button--primary")
    page.wait_for_selector("[data-drafts] li:has-text('楼道里记的一句话')")
    phone.context.set_offline(False)
    page.wait_for_selector("[data-arrived] a")

    entry = DiaryEntry.objects.get()
    assert (entry.text, entry.place.code) == ("楼道里记的一句话", "GH")


def test_offline_use_is_not_promised_if_the_script_did_not_start(phone: Phone) -> None:
    phone.sign_in("gh-worker")
    page = phone.page()
    page.route("**/static/diary/note.js", lambda route: route.abort())
    page.route("**/static/voice/diary.js", lambda route: route.abort())

    for path in ("note/", "note/offline/", "offline/"):
        page.goto(f"{phone.url}/desk/diary/{path}")
        text = page.inner_text("main")
        assert "保存" in text
        assert "无网络" not in text, path
