"""Personal details on their way to a matter's public page: typed by staff, by a unit, or released by a resident."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import Any

import pytest
from django import forms
from django.http import HttpRequest, HttpResponse
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import finishing, intake, linking, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Commitment, Matter, Voice
from mulin.core.access.viewers import ViewerMiddleware
from mulin.core.forms.public_text import PublicTextField
from mulin.core.records import checks
from mulin.core.records.models import Entry, Sealed
from tests.browsers import signed_in
from tests.browsing import Page
from tests.open_tasks import list_tasks_starting_with
from tests.world import World, build_world

pytestmark = pytest.mark.django_db

ACCUSATION = "5幢302的李志强是个骗子，欠钱不还，她电话13699990000"
WORDING = {"title": "邻里纠纷", "description": "", "category": "shared", "klass": "ordinary"}


@pytest.fixture
def world() -> World:
    return build_world()


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


def record_voice(world: World, words: str = "楼道灯坏了", *, public: bool = False) -> str:
    speaker = Speaker(person=world.wang)
    receipt = intake.record_voice(
        by=world.worker,
        now=timezone.now(),
        words=words,
        channel="counter",
        place=world.door,
        speaker=speaker,
        words_public=public,
    )
    return receipt.voice.thread.number


def open_matter(world: World, number: str = "", **wording: Any) -> str:
    number = number or record_voice(world)
    matters.open_matter(number=number, ask=world.property, by=world.worker, now=timezone.now(), **WORDING | wording)
    return number


def read_public_page(number: str) -> str:
    return Client().get(f"/t/{number}/").text


def read_tick(page: str) -> str:
    (value,) = re.findall(r'_confirmed" value="([\w.]+)"', page)
    return str(value)


def list_task_urls(world: World, name: str) -> list[str]:
    return [task.url for task in list_tasks_starting_with(f"voice.{name}", world.worker, now=timezone.now())]


def test_staff_are_warned_and_may_remove_the_details(world: World, worker: Client) -> None:
    number = open_matter(world)
    url = f"/desk/matter/{number}/?do=report"
    typed = {"do": "report", "text": "已请物业疏通，请联系李志强 136 9999 0000。"}

    warning = worker.post(url, typed)
    assert warning.status_code == 422
    assert "含居民姓名“李志强”和电话号码，公开后人人可见。" in warning.text
    assert "请联系李志强 136 9999 0000。</textarea>" in warning.text

    shortened = worker.post(url, typed | {"text_remove": "1", "text_confirmed": read_tick(warning.text)})
    assert "已请物业疏通。</textarea>" in shortened.text
    assert not Entry.objects.filter(verb="progress").exists()


def test_a_confirmation_holds_only_for_the_details_that_were_shown(world: World, worker: Client) -> None:
    number = open_matter(world)
    url = f"/desk/matter/{number}/?do=report"
    tick = read_tick(worker.post(url, {"text": "感谢李志强"}).text)

    assert worker.post(url, {"text": "感谢李志强和王桂芳", "text_confirmed": tick}).status_code == 422
    assert worker.post(url, {"text": "感谢李志强", "text_confirmed": "on"}).status_code == 422
    assert worker.post(url, {"text": "多谢李志强帮忙", "text_confirmed": tick}).status_code == 302
    assert "多谢李志强帮忙" in read_public_page(number)


def test_an_edit_asks_only_about_new_details(world: World, worker: Client) -> None:
    number = open_matter(world, description="李志强已同意")
    url = f"/desk/matter/{number}/?do=edit"
    typed = {"title": "楼道灯", "based_on": Matter.objects.get().version}

    assert "含居民姓名“王桂芳”，" in worker.post(url, typed | {"description": "李志强和王桂芳已同意"}).text
    assert worker.post(url, typed | {"description": "李志强已同意换灯"}).status_code == 302


@pytest.mark.parametrize(
    ("login", "role", "warning"),
    [("gh-worker", "worker", "含居民姓名“李志强”和电话号码"), ("unit-water", None, "含电话号码")],
)
def test_only_staff_learn_from_a_warning_who_is_on_the_roll(
    world: World, login: str, role: str | None, warning: str
) -> None:
    class NoteForm(forms.Form):
        text = PublicTextField()

    def show_form(_request: HttpRequest) -> HttpResponse:
        return HttpResponse(NoteForm({"text": "李志强 13699990000"}).errors["text"][0])

    request = signed_in(login, role, world.gh).get("/").wsgi_request
    assert ViewerMiddleware(show_form)(request).text == f"{warning}，公开后人人可见。"


def test_a_units_result_counts_at_once_and_only_a_worker_reads_the_details(world: World, worker: Client) -> None:
    number = open_matter(world)
    unit = signed_in("unit-gh-property", None, world.gh)
    text = "已换好，李志强家的也换了，他电话13699990000"

    response = unit.post(f"/unit/matter/{number}/?do=deliver", {"text": text, "without_photo": "on"}, follow=True)

    assert Matter.objects.get().phase == "done"
    assert "已换好，某居民家的也换了" in read_public_page(number)
    assert "李志强" not in response.text
    assert not Entry.objects.filter(payload__contains="13699990000").exists()

    (url,) = list_task_urls(world, "withheld_text")
    page = worker.get(url).text
    assert text in page
    assert unit.get(f"/unit/matter/{number}/?do=withheld").status_code == 404

    (shown,) = re.findall(r'name="based_on" value="([\w-]+)"', page)
    worker.post(url, {"based_on": shown})
    assert list_task_urls(world, "withheld_text") == []
    assert not Sealed.objects.filter(text__contains="李志强").exists()
    assert not list(checks.run_integrity_checks())


def test_what_a_unit_adds_meanwhile_is_not_erased_unread(world: World, worker: Client) -> None:
    number = open_matter(world)
    due = timezone.localdate() + timedelta(days=2)
    unit_actions.make_commitment(number=number, what="去李志强家修", due=due, by=world.unit, now=timezone.now())
    shown = str(Matter.objects.get().withheld_text.uuid)
    finishing.finish_matter(
        number=number, text="13699990000", photos=[], without_photo=True, by=world.unit, now=timezone.now()
    )

    page = worker.post(f"/desk/matter/{number}/?do=withheld", {"based_on": shown}).text

    assert "去李志强家修<br>13699990000" in page
    assert Commitment.objects.get().what == "去某居民家修"
    assert "（个人信息已略去）" in read_public_page(number)


def test_accepting_shows_what_becomes_public_of_released_words(world: World, worker: Client) -> None:
    number = record_voice(world, ACCUSATION, public=True)
    url = f"/desk/voice/{number}/?do=open"

    form = worker.get(url).text
    assert not re.search("原话(和反映人|全文)?不公开", form)
    assert "保存后人人可见" in form
    assert re.search(rf'name="public_words"[^>]*>\s*{ACCUSATION}</textarea>', form)

    assert "含居民姓名“李志强”" in worker.post(url, WORDING | {"public_words": ACCUSATION}).text
    shortened = worker.post(url, WORDING | {"public_words": ACCUSATION, "public_words_remove": "1"}).text
    assert re.search(r'name="public_words"[^>]*>\s*5幢某居民是个骗子，欠钱不还</textarea>', shortened)
    assert "不能改写" in worker.post(url, WORDING | {"public_words": "邻居很好"}).text
    worker.post(url, WORDING | {"public_words": "某居民欠钱不还"})

    page = read_public_page(number)
    assert "某居民欠钱不还" in page
    assert "骗子" not in page
    assert Voice.objects.get().words.text == ACCUSATION
    assert not list(checks.run_integrity_checks())


def test_one_press_does_not_publish_words_about_somebody_who_is_not_on_the_roll(world: World, worker: Client) -> None:
    number = record_voice(world, "5幢302的上官小红是个骗子，她电话13699990000", public=True)

    answer = Page(worker, f"/desk/voice/{number}/?do=open").send(**WORDING)

    assert "公开后人人可见" in answer.text
    assert "上官小红" not in read_public_page(number)


def test_words_that_the_accepting_form_did_not_show_wait_for_a_worker(world: World, worker: Client) -> None:
    number = record_voice(world, ACCUSATION, public=True)
    worker.post(f"/desk/voice/{number}/?do=open", WORDING)

    page = read_public_page(number)
    assert "邻里纠纷" in page
    assert "欠钱不还" not in page
    assert len(list_task_urls(world, "released_words")) == 1


def test_words_released_later_wait_for_a_worker(world: World, worker: Client) -> None:
    number = open_matter(world, record_voice(world, ACCUSATION))
    unit = signed_in("unit-gh-property", None, world.gh)
    intake.set_voice_publication_consent(number=number, public=True, by=world.worker, now=timezone.now())
    assert "欠钱不还" not in read_public_page(number) + unit.get(f"/unit/matter/{number}/").text

    (url,) = list_task_urls(world, "released_words")
    worker.post(url, {"text": ""})
    assert list_task_urls(world, "released_words") == []
    assert "欠钱不还" not in read_public_page(number)

    worker.post(url, {"text": "欠钱不还"})
    for page in (read_public_page(number), unit.get(f"/unit/matter/{number}/").text):
        assert "欠钱不还" in page
        assert "李志强" not in page

    intake.withdraw_voice(number=number, forget=True, by=world.worker, now=timezone.now())
    assert not Sealed.objects.filter(text__contains="欠钱").exists()


def test_released_words_of_a_linked_report_wait_too(world: World) -> None:
    number = open_matter(world)
    second_number = record_voice(world, ACCUSATION, public=True)
    assert list_task_urls(world, "released_words") == []

    linking.link_voice_to_matter(voice=second_number, matter=number, by=world.worker, now=timezone.now())

    assert "欠钱不还" not in read_public_page(number)
    assert list_task_urls(world, "released_words") == [f"/desk/voice/{second_number}/?do=review_words"]


def test_words_that_an_earlier_version_published_stay_public_without_a_task(world: World) -> None:
    number = open_matter(world, record_voice(world, "灯坏了三天了"))
    Voice.objects.update(words_public=True)  # the new columns hold their defaults

    assert "灯坏了三天了" in read_public_page(number)
    assert list_task_urls(world, "released_words") == []
