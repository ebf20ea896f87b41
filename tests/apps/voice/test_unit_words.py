"""A unit's words on a matter are read for a danger, as a resident's are."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date, timedelta
from pathlib import Path
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import assistance, attention, finishing, intake, matters, unit_actions
from mulin.apps.voice.dispatch_links import get_dispatch_token
from mulin.apps.voice.models import Dispatch, Voice
from mulin.apps.voice.personal_data import erase_voice
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.refusals import Refusal
from tests.apps.voice.test_urgency import add_words, outbox, send_alarms
from tests.browsers import signed_in
from tests.browsing import Page
from tests.open_tasks import list_tasks_starting_with
from tests.world import World

__all__ = ["outbox"]
GAS = "到现场发现是燃气管漏气，煤气味很重，我们处理不了"


def open_matter(world: World, words: str = "2幢楼下的水管滴水") -> str:
    now = timezone.now()
    number = intake.record_voice(by=Viewer(), words=words, place=world.gh, channel="web", now=now).voice.thread.number
    wording = {"title": words, "description": "", "category": "shared", "klass": "ordinary"}
    matters.open_matter(number=number, ask=world.property, by=world.worker, now=now, **wording)
    return number


def list_danger_tasks(world: World) -> list[tuple[str, str]]:
    tasks = list_tasks_starting_with(("voice.danger", "voice.possible_danger"), world.worker, now=timezone.now())
    return [(task.kind.name, task.text) for task in tasks]


def as_unit(world: World, number: str) -> dict[str, Any]:
    return {"number": number, "by": world.unit, "now": timezone.now()}


def in_days(days: int) -> date:
    return to_local_date(timezone.now()) + timedelta(days=days)


def finish(world: World, number: str, text: str) -> None:
    finishing.finish_matter(text=text, photos=[], without_photo=True, **as_unit(world, number))


def ask_for_more_time(world: World, number: str, text: str) -> None:
    unit_actions.make_commitment(what="修水管", due=in_days(1), **as_unit(world, number))
    unit_actions.propose_commitment_date(text=text, due=in_days(3), **as_unit(world, number))


def report_progress(world: World, number: str, text: str) -> None:
    unit_actions.accept_matter(**as_unit(world, number))
    unit_actions.report_matter_progress(text=text, **as_unit(world, number))


def report_as_assistant(world: World, number: str, text: str) -> None:
    by_worker: dict[str, Any] = {"number": number, "unit": world.water, "by": world.worker, "now": timezone.now()}
    assistance.add_assisting_unit(text="查总阀", **by_worker)
    assistance.report_assistance(text=text, **by_worker)


def hand_over(world: World, number: str, text: str) -> None:
    unit_actions.accept_matter(**as_unit(world, number))
    unit_actions.propose_matter_handover(unit=world.water, text=text, **as_unit(world, number))


def refuse_handover(world: World, number: str, text: str) -> None:
    hand_over(world, number, "")
    unit_actions.accept_or_refuse_handover(number=number, agreed=False, text=text, by=world.worker, now=timezone.now())


ANSWERS: dict[str, Callable[[World, str, str], object]] = {
    "accept": lambda world, number, text: unit_actions.accept_matter(text=text, **as_unit(world, number)),
    "decline": lambda world, number, text: unit_actions.decline_matter(reason=text, **as_unit(world, number)),
    "promise": lambda world, number, text: unit_actions.make_commitment(
        what=text, due=in_days(1), **as_unit(world, number)
    ),
    "plan": lambda world, number, text: unit_actions.set_next_milestone(
        text=text, due=in_days(1), **as_unit(world, number)
    ),
    "hand over": hand_over,
    "call": lambda world, number, text: unit_actions.request_call_to_reporting_resident(
        text=text, **as_unit(world, number)
    ),
    "more time": ask_for_more_time,
    "progress": report_progress,
    "assistance": report_as_assistant,
    "refuse handover": refuse_handover,
    "finish": finish,
}


@pytest.mark.parametrize("answer", ANSWERS)
def test_gas_in_any_answer_is_an_urgent_task_and_an_alarm(world: World, outbox: Path, answer: str) -> None:
    number = open_matter(world)

    ANSWERS[answer](world, number, GAS)

    assert list_danger_tasks(world) == [("voice.danger", f"单位反馈：{GAS}")]
    to_duty = [text for to, text in send_alarms(outbox, timezone.now()) if to == "13800000001"]
    assert len(to_duty) == 1
    assert "紧急诉求（燃气）" in to_duty[0]


def test_plumber_without_a_login_is_told_whom_to_ring_and_the_worker_reads_his_words(world: World) -> None:
    number = open_matter(world)
    link = Page(Client(), f"/j/{get_dispatch_token(Dispatch.objects.get())}")
    assert "先到室外" not in link.text

    returned = link.press("退回这件事", text=GAS)

    assert "先到室外" in returned.text
    worker = signed_in("gh-worker", "worker", world.gh)
    task_url = list_tasks_starting_with("voice.danger", world.worker, now=timezone.now())[0].kind.url(number)
    assert f"请先向该单位核实： 不在服务范围。{GAS}" in Page(worker, task_url).text
    assert "不能代替报警" in Page(worker, f"/desk/matter/{number}/").text


@pytest.mark.parametrize(
    ("text", "is_alarm"),
    [
        ("已更换水管接头", False),
        ("现场发现燃气软管漏气，已更换，复测正常", False),
        ("已修复燃气泄漏", False),
        ("燃气泄漏处理完毕", False),
        ("水管已修好，但楼道里煤气味很重", True),
        ("楼道里煤气味很重，水管已修好", True),
        ("发现燃气泄漏，已联系燃气公司来修", True),
        ("发现燃气泄漏，已到场但无法处理", True),
    ],
)
def test_only_what_is_not_mended_is_an_alarm(world: World, text: str, *, is_alarm: bool) -> None:
    finish(world, open_matter(world), text)

    assert [name for name, _text in list_danger_tasks(world)] == (["voice.danger"] if is_alarm else [])


@pytest.mark.parametrize(
    ("answer", "text", "is_alarm"),
    [
        ("progress", "确认燃气泄漏，正在抢修", False),
        ("progress", "煤气味越来越重", True),
        ("progress", "配电箱也在冒火花", True),
        ("decline", "燃气泄漏不归我们", True),
    ],
)
def test_known_danger_is_raised_again_only_with_news(world: World, answer: str, text: str, *, is_alarm: bool) -> None:
    number = open_matter(world, "楼道里有煤气味")
    assert list_danger_tasks(world) == []

    ANSWERS[answer](world, number, text)

    assert [name for name, _text in list_danger_tasks(world)] == (["voice.danger"] if is_alarm else [])


def test_vague_words_make_a_task_to_check(world: World) -> None:
    report_progress(world, open_matter(world), "楼道里有个电池鼓起来了")

    assert list_danger_tasks(world) == [("voice.possible_danger", "单位反馈：楼道里有个电池鼓起来了")]
    assert Voice.objects.get().danger == ""


def test_a_later_danger_of_the_resident_is_quoted_in_her_own_words(world: World) -> None:
    number = open_matter(world)
    report_progress(world, number, GAS)
    attention.lower_voice_urgency(number=number, by=world.worker, now=timezone.now())
    assert list_danger_tasks(world) == []

    add_words(number, "三楼着火了")

    assert list_danger_tasks(world) == [("voice.danger", "三楼着火了")]
    assert Voice.objects.get().open_unit_warning == ""


def test_a_refused_answer_raises_nothing(world: World) -> None:
    number = open_matter(world)

    with pytest.raises(Refusal):
        unit_actions.make_commitment(what=GAS, due=in_days(-1), **as_unit(world, number))

    assert list_danger_tasks(world) == []


def test_erasure_takes_the_warning_and_a_later_one_becomes_a_report_of_its_own(world: World) -> None:
    number = open_matter(world)
    report_progress(world, number, "302室有煤气味")
    erase_voice(Voice.objects.get(), by=SYSTEM, now=timezone.now())
    assert Voice.objects.get().unit_warning == ""

    unit_actions.report_matter_progress(text=GAS, **as_unit(world, number))

    assert list_danger_tasks(world) == [("voice.danger", GAS)]


def test_chat_preview_marks_dangers_and_ticks_the_sure_one(world: World) -> None:
    chat = "张三：明天几点停水\n李四：楼道里煤气味很重\n王五：灶上的火灭了气还在跑"
    form = Page(signed_in("gh-worker", "worker", world.gh), "/desk/say/chat/")

    preview = form.send(text=chat, community=world.gh.path)

    assert "可能涉及危险的消息：2 条" in preview.text
    assert "煤气味很重 紧急，请立即提醒发言人： 闻到燃气味，先到室外" in preview.text
    assert "气还在跑 可能涉及危险，请向发言人核实。" in preview.text
    assert preview.main.xpath(".//input[starts-with(@name, 'take')][@checked]/@name") == ["take1"]
    assert not Voice.objects.exists()
