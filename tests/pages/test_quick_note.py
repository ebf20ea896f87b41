"""随手记 on a phone: a fault with a photo is reported once, with or without a connection."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page

from mulin.apps.diary.models import DiaryEntry
from mulin.apps.voice.models import Voice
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
