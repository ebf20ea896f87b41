"""A request leads to no telephone number that its owner has withdrawn, or whose owner has died.

王桂芳 (`world.wang`) has the number `PHONE`. 李志强 (`world.li`) has none here.
"""

from __future__ import annotations

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.voice.actions import intake, tickets
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.notifying import get_speaker_contacts
from mulin.core.people import actions as people
from tests.apps.reports.briefs import create_matter, deliver_matter
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.world import World, build_world

PHONE = "00000001001"


@pytest.fixture
def world(db: None) -> World:
    world = build_world()
    world.li.phone = ""
    world.li.save(update_fields=["phone"])
    return world


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-colleague", "worker", world.gh)


def record_request(world: World, speaker: Speaker, words: str = "楼道灯不亮") -> str:
    fields = {"words": words, "channel": "phone", "place": world.door, "speaker": speaker}
    return intake.record_voice(by=world.worker, now=timezone.now(), **fields).voice.thread.number


def refuse_calls(world: World) -> None:
    people.withdraw_consent(person=world.wang, purpose="contact", by=world.worker, now=timezone.now())


def record_death(world: World) -> None:
    people.record_departure(person=world.wang, died=True, by=world.worker, now=timezone.now())


def press_call_button(worker: Client, number: str) -> str:
    return worker.post(reverse("voice:phone", args=[number]), follow=True).text


def test_marking_a_request_confidential_does_not_bring_a_withdrawn_number_back(world: World, worker: Client) -> None:
    number = record_request(world, Speaker(person=world.wang))
    refuse_calls(world)

    ticket = tickets.HotlineTicket("DH01", confidential=True)
    tickets.correct_hotline_ticket(number=number, ticket=ticket, by=world.worker, now=timezone.now())

    page = press_call_button(worker, number)
    assert PHONE not in page
    assert "本人已撤回电话联系的授权" in page
    assert ">拨打<" not in worker.get(reverse("voice:voice_desk", args=[number])).text


@pytest.mark.parametrize(
    ("name", "words", "is_shown"),
    [("王桂芳", "楼道灯不亮", False), ("王小明", "楼道灯不亮", True), ("王桂芳", "楼道里煤气味很重", True)],
)
def test_a_refusal_holds_for_a_request_with_her_name_and_number_unless_it_is_a_danger(
    world: World, worker: Client, name: str, words: str, *, is_shown: bool
) -> None:
    number = record_request(world, Speaker(name=name, phone=PHONE), words)

    refuse_calls(world)

    assert (PHONE in press_call_button(worker, number)) is is_shown


def test_the_call_list_looks_up_callers_without_a_record_at_once(world: World, worker: Client) -> None:
    for name in ("王桂芳", "赵一", "钱二", "孙三", "周四"):
        deliver_matter(world, create_matter(world, "灯不亮", Speaker(name=name, phone=PHONE)))
    refuse_calls(world)

    with no_query_per_row():
        page = worker.get(reverse("voice:calls")).text

    assert page.count("已撤回电话授权") == 1


def test_a_representative_who_died_is_not_rung(world: World, worker: Client) -> None:
    number = record_request(world, Speaker(person=world.li, through=world.wang))
    assert PHONE in press_call_button(worker, number)

    record_death(world)

    assert PHONE not in press_call_button(worker, number)
    assert "未留电话" in worker.get(reverse("voice:voice_desk", args=[number])).text


def test_messages_do_not_go_to_a_representative_who_refuses_calls(world: World) -> None:
    number = record_request(world, Speaker(person=world.li, through=world.wang))
    assert get_speaker_contacts([number])[number].phone == PHONE

    refuse_calls(world)

    assert get_speaker_contacts([number])[number].phone == ""


def test_the_correction_page_hides_the_number_of_a_speaker_who_died(world: World, worker: Client) -> None:
    url = f"/desk/voice/{record_request(world, Speaker(person=world.wang))}/?do=correct&part=phone"
    assert PHONE in worker.get(url).text

    record_death(world)

    page = worker.get(url)
    assert page.status_code == 200
    assert PHONE not in page.text


@pytest.mark.parametrize("page_name", ["voice:said", "voice:slip"])
def test_whoever_holds_the_receipt_does_not_learn_the_number_on_the_record(world: World, page_name: str) -> None:
    world.wang.phone = "13800001234"
    world.wang.save(update_fields=["phone"])
    fields = {"words": "楼道灯不亮", "channel": "counter", "place": world.door, "speaker": Speaker(person=world.wang)}
    receipt = intake.record_voice(by=world.worker, now=timezone.now(), **fields)
    number = receipt.voice.thread.number
    holder = Client()
    holder.post("/slip/", {"number": number, "secret": receipt.secret})

    page = holder.get(reverse(page_name, args=[number])).text

    assert "138****1234" in page
    assert "13800001234" not in page
