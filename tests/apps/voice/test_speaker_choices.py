"""What a resident is told and chooses when reporting: who reads the words, calls, the door, and text messages."""

from __future__ import annotations

from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import intake, unit_actions
from mulin.apps.voice.actions.linking import link_voice_to_matter
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.receipt_tags import build_speaker_link
from mulin.core.notifications import backends, delivery
from mulin.core.notifications.message import UndeliverableError
from mulin.core.notifications.models import Notification
from mulin.core.places.models import Kind, Place
from tests.apps.voice.own_phone import Phone, accept_and_assign, finish_with_photo
from tests.apps.voice.test_urgency import LAMP, send_alarms
from tests.browsers import signed_in
from tests.world import World

MOBILE = "13922223333"
OTHER_MOBILE = "13944445555"
NOTICE = "其中的姓名、门牌和电话会先去掉"


@pytest.fixture(autouse=True)
def outbox(settings: Any, tmp_path: Path, time_machine: Any) -> Path:
    time_machine.move_to("2026-12-16T02:00:00+00:00")  # ten in the morning, outside the quiet hours
    settings.MEDIA_ROOT = tmp_path / "files"
    settings.MULIN_SMS = "file"
    settings.HOME = tmp_path
    return tmp_path / "outbox" / "sms"


@pytest.fixture
def worker(world: World) -> Phone:
    return Phone(signed_in("gh-worker", "worker", world.gh))


def deliver_messages(outbox: Path) -> list[tuple[str, str]]:
    now = timezone.now() + timedelta(minutes=1)
    delivery.schedule_delivery_if_due(now)
    return send_alarms(outbox, now)


def list_pending_ways() -> set[str]:
    return set(Notification.objects.filter(done_at=None).values_list("way", flat=True))


def report_with_messages(world: World, mobile: str = MOBILE) -> tuple[Phone, str]:
    phone = Phone()
    number = phone.report(world, LAMP, phone=mobile)
    return phone, number


def test_form_says_who_reads_and_gives_no_consent_unasked(world: World) -> None:
    phone = Phone().open("/say/")
    assert "会去掉话里的姓名、门牌和电话" in phone.text

    phone.report(world, LAMP, phone=MOBILE)
    choices = Voice.objects.values_list("words_for_unit", "unit_may_call", "wants_sms", "words_public", "spot")
    assert choices.get() == (True, False, True, False, None)


@pytest.mark.parametrize(("channel", "was_told"), [("counter", True), ("phone", True), ("box", False)])
def test_counter_tells_the_worker_to_say_who_reads(worker: Phone, channel: str, *, was_told: bool) -> None:
    assert NOTICE in worker.open("/desk/say/").text

    worker.press("保存", words=LAMP, channel=channel)
    assert Voice.objects.get().words_for_unit == was_told


def test_confidential_caller_has_no_choices_on(world: World) -> None:
    choices: dict[str, Any] = {"words_for_unit": True, "unit_may_call": True, "wants_sms": True}
    intake.record_voice(
        words=LAMP, channel="phone", place=world.gh, confidential=True, by=world.worker, now=timezone.now(), **choices
    )

    assert Voice.objects.values_list(*choices).get() == (False, False, False)


def test_counter_keeps_a_door_where_no_building_is_known_yet(world: World) -> None:
    worker = Phone(signed_in("yx-worker", "worker", world.yx))
    worker.open("/desk/say/").press("保存", words=LAMP, door="3-201", name="张三", at_home="on")

    assert Voice.objects.values_list("place", "address", "where").get() == (world.yx.pk, "3-201", "3-201")


def test_chosen_estate_stands_before_the_location(world: World) -> None:
    for code, name in (("N", "桂花北院"), ("S", "桂花南院")):
        Place.objects.create(kind=Kind.COMPOUND, code=code, name=name, parent=world.gh, path=f"BG/GH/{code}/")

    phone = Phone().open("/say/?community=GH")
    assert "桂花南院" in phone.text
    phone.press("发给社区", words=LAMP, estate="BG/GH/N/", where="东门")

    assert Voice.objects.get().where == "桂花北院东门"


def test_consent_to_a_call_needs_a_telephone_and_can_be_ended(world: World) -> None:
    phone = Phone()
    phone.report(world, LAMP, unit_may_call="on")
    assert not Voice.objects.get().unit_may_call

    phone.report(world, LAMP, unit_may_call="on", phone=MOBILE)
    assert Voice.objects.latest("pk").unit_may_call

    phone.press("改为不给看")
    assert not Voice.objects.latest("pk").unit_may_call


@pytest.mark.parametrize(("door", "where"), [("3-201", "厨房"), ("9-101", "9-101 厨房")])
def test_door_can_be_hidden_and_shown_again(world: World, door: str, where: str) -> None:
    phone = Phone()
    phone.report(world, "水管漏水", door=door, at_home="on", where="厨房")

    phone.press("改为不给看")
    assert Voice.objects.values_list("where", "spot").get() == (
        "厨房",
        world.door.parent_id if door == "3-201" else None,
    )

    phone.press("改为可以看")
    assert Voice.objects.values_list("where", "spot").get() == (where, world.door.pk if door == "3-201" else None)


@pytest.mark.parametrize(("gateway", "telephone"), [("", MOBILE), ("file", "0571-88001234"), ("file", "")])
def test_messages_are_offered_only_where_they_can_go(world: World, settings: Any, gateway: str, telephone: str) -> None:
    settings.MULIN_SMS = gateway
    phone = Phone()
    number = phone.report(world, LAMP, phone=telephone)
    assert "短信" not in phone.text

    phone.client.post(f"/slip/{number}/choice/", {"on": "sms"})
    assert not Voice.objects.get().wants_sms


def test_resident_without_a_card_is_asked_to_rate_by_text_message(world: World, outbox: Path) -> None:
    _phone, number = report_with_messages(world)
    accept_and_assign(world, number)
    finish_with_photo(world, number)

    ((address, text),) = deliver_messages(outbox)
    assert address == MOBILE
    assert "已上门劝说" in text
    assert "评价" in text
    assert list_pending_ways() == set()


def test_two_residents_of_one_matter_each_get_their_own_message(world: World, outbox: Path) -> None:
    _phone, number = report_with_messages(world)
    _other_phone, other_number = report_with_messages(world, OTHER_MOBILE)
    accept_and_assign(world, number)
    link_voice_to_matter(voice=other_number, matter=number, by=world.worker, now=timezone.now())
    finish_with_photo(world, number)

    sent = deliver_messages(outbox)
    assert [(address, text.count("已上门劝说")) for address, text in sent] == [(MOBILE, 1), (OTHER_MOBILE, 1)]


def test_registered_resident_gets_messages_at_the_number_given(world: World, worker: Phone, outbox: Path) -> None:
    worker.open("/desk/say/").press("保存", words=LAMP, door="3-201", name="王桂芳", phone=MOBILE, wants_sms="on")
    voice = Voice.objects.get(speaker=world.wang)
    accept_and_assign(world, voice.thread.number)

    assert [address for address, _text in deliver_messages(outbox)] == [MOBILE]


def test_link_in_a_message_can_stop_messages_but_give_no_consent(world: World, outbox: Path) -> None:
    _phone, number = report_with_messages(world)
    accept_and_assign(world, number)
    unit_actions.report_matter_progress(number=number, text="灯买了", by=world.worker, now=timezone.now())

    other_phone = Phone().open(build_speaker_link(Voice.objects.get()))
    assert other_phone.client.post(f"/slip/{number}/choice/", {"on": "call"}).status_code == 404
    assert Client().post(f"/slip/{number}/choice/", {"off": "sms"}).status_code == 404
    other_phone.open(f"/slip/{number}/").press("停发短信")

    assert deliver_messages(outbox) == []
    assert list_pending_ways() == {"call"}


def test_failed_message_becomes_a_call(world: World, outbox: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_args: object, **_kwargs: object) -> None:
        raise UndeliverableError

    monkeypatch.setattr(backends.FileBackend, "send", refuse)
    _phone, number = report_with_messages(world)
    accept_and_assign(world, number)
    unit_actions.report_matter_progress(number=number, text="灯买了", by=world.worker, now=timezone.now())

    assert deliver_messages(outbox) == []
    assert list_pending_ways() == {"call"}


def test_empty_addition_after_rating_names_its_field_in_chinese(world: World) -> None:
    phone = Phone()
    number = phone.report(world)
    accept_and_assign(world, number)
    finish_with_photo(world, number)
    phone.open(f"/slip/{number}/").press("解决了")
    phone.press("发送补充")

    assert "请先填写内容" in phone.text
    assert "Text" not in phone.text
