"""A caller who asks for confidentiality after the request was taken is named on none of its pages.

In `receipt`, the caller names herself in the words, the location and a supplement.
"""

from __future__ import annotations

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.voice.actions import intake, matters, tickets, unit_actions
from mulin.apps.voice.actions.confidential import unlink_confidential_caller
from mulin.apps.voice.actions.finishing import finish_matter
from mulin.apps.voice.models import Voice
from tests.apps.voice.test_callbacks_and_me_too import build_intake_fields
from tests.browsers import signed_in
from tests.world import World, build_jpeg, build_world

NAME = "甄秀兰"
PHONE = "13800001234"


@pytest.fixture
def world(db: None) -> World:
    return build_world()


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-colleague", "worker", world.gh)


@pytest.fixture
def receipt(world: World) -> intake.Receipt:
    by_worker = {"by": world.worker, "now": timezone.now()}
    receipt = intake.record_voice(
        words=f"{NAME}说楼上搭建",
        where=f"{NAME}家楼上",
        channel="phone",
        place=world.gh,
        speaker=intake.Speaker(name=NAME, phone=PHONE),
        **by_worker,
    )
    number = receipt.voice.thread.number
    intake.add_voice_supplement(number=number, words=f"请回电{NAME} {PHONE}", **by_worker)
    tickets.correct_hotline_ticket(number=number, ticket=tickets.HotlineTicket("DH01", confidential=True), **by_worker)
    return receipt


def accept_request(world: World, number: str) -> None:
    wording = {"title": "楼顶搭建", "description": "楼顶有人搭建", "category": "shared", "klass": "ordinary"}
    matters.open_matter(number=number, ask=world.property, by=world.worker, now=timezone.now(), **wording)


def assert_masked(page: str, *masked_texts: str) -> None:
    assert [text for text in masked_texts if text not in page] == []
    assert NAME not in page
    assert PHONE not in page


def test_the_requests_page(receipt: intake.Receipt, worker: Client) -> None:
    url = reverse("voice:voice_desk", args=[receipt.voice.thread.number])

    assert_masked(worker.get(url).text, "***说楼上搭建", "***家楼上", "请回电*** ***")
    assert_masked(worker.get(url, {"do": "locate"}).text, 'value="***家楼上"')


def test_the_matters_page(world: World, receipt: intake.Receipt, worker: Client) -> None:
    number = receipt.voice.thread.number
    accept_request(world, number)

    page = worker.get(reverse("voice:matter_desk", args=[number])).text

    assert_masked(page, "***说楼上搭建", "***家楼上", "请回电*** ***")


@pytest.mark.parametrize("page_name", ["voice:said", "voice:slip"])
def test_the_receipts_pages(receipt: intake.Receipt, page_name: str) -> None:
    number = receipt.voice.thread.number
    holder = Client()
    holder.post("/slip/", {"number": number, "secret": receipt.secret})

    assert_masked(holder.get(reverse(page_name, args=[number])).text, "***说楼上搭建")


def test_the_comment_of_a_follow_up_call(world: World, receipt: intake.Receipt, worker: Client) -> None:
    number = receipt.voice.thread.number
    accept_request(world, number)
    photos = [unit_actions.Photo(build_jpeg())]
    finish_matter(number=number, text="已拆除", photos=photos, by=world.worker, now=timezone.now())
    answers = {"heard": "yes", "solved": "yes", "satisfied": 5, "how": "phone", "comment": f"{NAME}表示感谢"}

    worker.post(reverse("voice:judge_desk", args=[number]), answers)

    assert_masked(worker.get(reverse("voice:calls")).text, "***表示感谢")
    assert_masked(worker.get(reverse("voice:matter_desk", args=[number])).text, "***表示感谢")


def test_the_counter_neither_lists_nor_prefills_the_caller(world: World, worker: Client) -> None:
    worker.post(
        "/desk/say/", build_intake_fields(world, name=NAME, phone=PHONE, words=f"{NAME}说楼上搭建"), follow=True
    )

    voice = Voice.objects.get()
    unlink_confidential_caller(voice)  # without a ticket number, which would take it off this page
    voice.save()

    assert_masked(worker.get("/desk/say/", {"anew": voice.thread.number}).text, "***说楼上搭建")
