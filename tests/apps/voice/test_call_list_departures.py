"""Residents who died or moved away are not called; if that entry is undone, they are on the list again."""

from __future__ import annotations

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import linking, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Voice
from mulin.core.notifications.models import Notification
from mulin.core.people.actions.moves import record_departure, undo_departure
from tests.apps.care.town import sign_in_by_card
from tests.apps.reports.briefs import create_matter
from tests.apps.voice.test_matter_workflow import record_sample_voice
from tests.browsers import signed_in
from tests.world import NOON, World

pytestmark = pytest.mark.django_db


def read_call_list(client: Client) -> str:
    return client.get("/desk/calls/").content.decode()


def test_departed_speaker_is_not_called_until_the_departure_is_undone(world: World) -> None:
    number = create_matter(world, "三幢门口台阶坏了", Speaker(person=world.wang))
    unit_actions.explain_why_matter_unsolvable(number=number, text="等拆迁", ground="征收公告", by=world.unit, now=NOON)
    caller = signed_in("callback", "callback", world.street)

    assert "王桂芳" in read_call_list(caller)

    record_departure(person=world.wang, by=world.worker, now=NOON)
    assert "王桂芳" not in read_call_list(caller)

    voice = Voice.objects.get(speaker=world.wang)
    page = caller.post(f"/desk/phone/{voice.thread.number}/", follow=True).content.decode()
    assert world.wang.phone not in page
    assert "已登记为迁出或去世" in page

    undo_departure(person=world.wang, by=world.worker, now=NOON)
    assert "王桂芳" in read_call_list(caller)


def test_departed_speaker_known_only_by_name_and_phone_is_not_called(world: World) -> None:
    number = create_matter(world, "三幢门口台阶坏了", Speaker(name="王桂芳", phone=f"+86 {world.wang.phone}"))
    unit_actions.explain_why_matter_unsolvable(number=number, text="等拆迁", ground="征收公告", by=world.unit, now=NOON)
    caller = signed_in("callback", "callback", world.street)
    worker = signed_in("gh-worker", "worker", world.gh)

    assert "王桂芳" in read_call_list(caller)
    assert "王桂芳" in worker.get("/desk/told/").text

    record_departure(person=world.wang, by=world.worker, now=NOON)
    assert "王桂芳" not in read_call_list(caller)
    assert "王桂芳" not in worker.get("/desk/told/").text

    phone_page = caller.post(f"/desk/phone/{number}/", follow=True)
    assert "已登记为迁出或去世" in phone_page.text


def test_speaker_is_notified_once_however_name_and_phone_were_written(world: World) -> None:
    number = create_matter(world, "台阶坏了", Speaker(person=world.wang))
    for name, phone in (
        ("王桂芳", world.wang.phone),
        ("赵阿三", "13900001111"),
        ("赵 阿三", "+86 139-0000-1111"),
        ("钱小四", "13900001111"),
    ):
        voice_number = record_sample_voice(world, speaker=Speaker(name=name, phone=phone)).voice.thread.number
        linking.link_voice_to_matter(voice=voice_number, matter=number, by=world.worker, now=NOON)

    unit_actions.reply_to_evaluation(number=number, text="下周来看", by=world.unit, now=NOON)

    assert Notification.objects.filter(text__contains="下周来看").count() == 3  # 王桂芳, 赵阿三 and 钱小四


def test_assessing_an_explanation_says_what_the_answer_means(world: World) -> None:
    number = create_matter(world, "三幢门口台阶坏了", Speaker(person=world.wang))
    unit_actions.explain_why_matter_unsolvable(
        number=number, text="等拆迁", ground="征收公告", by=world.unit, now=timezone.now()
    )

    caller = signed_in("callback", "callback", world.street)
    assert "接受说明请选" in caller.get(f"/desk/judge/{number}/").text

    speaker = sign_in_by_card(world.wang)
    assert "接受该说明" in speaker.get(f"/slip/{number}/").text
