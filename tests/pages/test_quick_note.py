"""随手记 on a phone: a fault with a photo is reported once, with or without a connection."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone
from playwright.sync_api import Page

from mulin.apps.diary.models import DiaryEntry
from mulin.apps.voice.models import Voice
from mulin.core.people.models import Person
from tests.pages.installations import on_both_installations
from tests.pages.offline_phone import Phone, cut_off, wait_for_store_value, wait_until_all_sent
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

    for path in ("note/", "note/offline/", "offline/"):
        page.goto(f"{phone.url}/desk/diary/{path}")
        text = page.inner_text("main")
        assert "保存" in text
        assert "无网络" not in text, path


def test_a_visit_with_words_is_three_presses_and_no_draft_replaces_its_door(phone: Phone) -> None:
    phone.sign_in("gh-worker")
    page = phone.page()
    other_note = f"{phone.url}/desk/diary/write/?visit=door&door=9-909"
    page.goto(other_note)
    page.wait_for_selector(READY)
    page.fill("[name=text]", "别家的半句")
    wait_for_store_value(page, "async o => JSON.stringify(await kept.noted('notes:' + o)).includes('半句')", True)
    person = Person.objects.get(name="王桂芳")
    page.goto(f"{phone.url}/desk/people/{person.uuid}/")

    page.get_by_role("link", name="登记走访").click()
    page.wait_for_selector(READY)
    assert "半句" not in page.inner_text("main")
    page.get_by_label("联系上本人").click()
    page.keyboard.insert_text("精神不错")
    page.click(".jot__save button")

    page.wait_for_selector("[data-arrived] a")
    columns = ("text", "people", "visit_result", "is_shared")
    assert DiaryEntry.objects.values_list(*columns).get() == ("精神不错", person.pk, "seen", True)

    page.goto(other_note)
    page.wait_for_selector(READY)
    assert page.input_value("[name=text]") == "别家的半句"


def test_an_unclear_name_is_asked_about_and_the_photo_stays(phone: Phone) -> None:
    phone.sign_in("gh-worker")
    page = phone.open()
    take_photo(page, build_jpeg())
    page.fill("[name=door]", "王桂芳 9-909")
    page.click(".jot__save button")

    page.click("[data-questions] label:has-text('王桂芳')")
    page.click(".jot__save button")
    page.wait_for_selector("[data-arrived] a")

    assert DiaryEntry.objects.get(people__name="王桂芳").photos.count() == 1


def test_what_the_released_scripts_queued_arrives_and_is_private(phone: Phone) -> None:
    phone.sign_in("gh-worker")
    phone.open().evaluate(
        """async () => {
          const { owner, community } = await kept.noted("who"), at = "2026-03-02T02:00:00.000Z";
          const typed = "2026-03-02T10:00", both = { owner, written_at: at }, place = { door: "3-201", community };
          await kept.put({ ...both, uuid: kept.uuid(), after: [], heard_at: typed, heard_utc: at,
            values: { ...place, text: "日记", heard_at: typed, way: "spot", whom: "", due_on: "", follow_on: "" } });
          await kept.put({ ...both, uuid: kept.uuid(), box: "/desk/diary/note/", heard_at: at, photos: [],
            values: { ...place, text: "随手记", keep_as: "diary", visit: "door", result: "unanswered" } });
          await kept.note("typing:" + owner, { ...place, text: "半句" });
        }"""
    )
    page = phone.open()
    wait_until_all_sent(page)

    entries = DiaryEntry.objects.filter(is_shared=False, heard_at="2026-03-02T02:00Z")
    rows = set(entries.values_list("text", "visit_result", "things__way"))
    assert rows == {("日记", "", "spot"), ("随手记", "unanswered", None)}

    page.click("[data-drafts] li:has-text('半句') button")
    assert page.is_checked("[name=private]")


def test_the_next_slip_keeps_the_day_and_the_way_but_not_the_result(phone: Phone) -> None:
    phone.sign_in("gh-worker")
    page = phone.open()
    day = timezone.localdate() - timedelta(days=1)
    page.get_by_text("日期不是今天？").click()
    page.fill("[name=on]", day.isoformat())
    page.check("[name=how][value=call]")
    page.focus("[name=door]")

    for result in ("missed", "seen"):
        assert page.locator("[name=result]:checked").count() == 0
        page.keyboard.insert_text("王桂芳")
        page.check(f"[name=result][value={result}]")
        page.get_by_role("button", name=day.isoformat()).click()
        page.wait_for_selector("[name=door]:focus")
        page.wait_for_selector("[data-arrived] a")

    entries = DiaryEntry.objects.order_by("pk").values_list("heard_at__date", "visit_result")
    assert list(entries) == [(day, "unanswered"), (day, "called")]
    assert page.locator("[data-arrived] p").count() == 1
