"""The question whether somebody is in danger now: who is asked, and what each answer and silence lead to."""

from __future__ import annotations

from datetime import timedelta
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import alarms, attention, danger_question, intake
from mulin.apps.voice.models import EmergencyPhones, Voice
from mulin.apps.voice.personal_data import erase_voice
from mulin.apps.voice.queries.dispatch_content import list_photos_for_unit
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.jobs.models import Job
from mulin.operations.tick import run_minute_tick
from tests import sounds
from tests.apps.voice.intake_channels import OfficialAccount
from tests.apps.voice.own_phone import Phone
from tests.apps.voice.test_urgency import GAS, LAMP, accept_voice, add_words, list_tasks, record_voice, send_alarms
from tests.browsers import signed_in
from tests.world import World, build_jpeg

BATTERY = "电池在楼道充电，鼓起来了还有怪味"
QUESTION = "现在有人身危险吗？"
FIRE_ADVICE = "着火冒烟，先离开，马上打电话"
REMINDER = "仅在此填写不能代替报告"


@pytest.fixture(autouse=True)
def outbox(world: World, settings: Any, tmp_path: Path) -> Path:
    settings.MEDIA_ROOT = tmp_path / "files"
    settings.MULIN_SMS = "file"
    settings.HOME = tmp_path
    EmergencyPhones.objects.create(place=world.street, duty="13800000001")
    return tmp_path / "outbox" / "sms"


@pytest.fixture
def worker(world: World) -> Phone:
    return Phone(signed_in("gh-worker", "worker", world.gh))


def wait_minutes(minutes: int) -> int:
    return danger_question.request_calls_after_silence(now=timezone.now() + timedelta(minutes=minutes))


def test_possible_danger_is_saved_and_asked_about_without_advice(world: World) -> None:
    phone = Phone()
    phone.report(world, BATTERY)

    assert QUESTION in phone.text
    assert "119" not in phone.text
    assert list_tasks(world.worker) == ["voice.waiting"]
    assert not Job.objects.filter(kind=alarms.JOB).exists()


@pytest.mark.parametrize("words", [GAS, LAMP])
def test_sure_danger_and_plain_words_get_no_question(world: World, words: str) -> None:
    phone = Phone()
    phone.report(world, words)

    assert QUESTION not in phone.text
    assert wait_minutes(3) == 0


def test_yes_raises_one_alarm_and_shows_the_advice(world: World, outbox: Path) -> None:
    phone = Phone()
    number = phone.report(world, BATTERY)
    phone.press("有危险")
    phone.client.post(f"/slip/{number}/danger/", {"danger": "yes"})

    assert FIRE_ADVICE in phone.text
    assert QUESTION not in phone.text
    assert list_tasks(world.worker) == ["voice.danger"]
    assert wait_minutes(3) == 0
    assert send_alarms(outbox, timezone.now()) == [
        ("13800000001", f"桂花新村社区紧急诉求（火情）：请立即打开待办处置。（{number}）")
    ]


def test_no_is_shown_to_staff_and_can_be_changed(world: World, worker: Phone) -> None:
    phone = Phone()
    number = phone.report(world, BATTERY)
    phone.press("没有危险")

    assert wait_minutes(3) == 0
    assert "反映人称没有危险" in worker.open(f"/desk/voice/{number}/").text

    phone.press("改为有危险")
    assert Voice.objects.get().danger == "fire"


def test_no_ends_no_alarm(world: World) -> None:
    phone = Phone()
    number = phone.report(world, BATTERY)
    add_words(number, GAS)
    phone.press("没有危险")

    assert list_tasks(world.worker) == ["voice.danger"]


@pytest.mark.parametrize(
    ("telephone", "news", "on_page"),
    [
        ("13922223333", "请立即致电反映人核实", "请立即致电反映人核实"),
        ("", "未留电话，请打开待办核实", "必要时到现场查看"),
    ],
)
def test_silence_tells_the_duty_worker_once(
    world: World, worker: Phone, outbox: Path, *, telephone: str, news: str, on_page: str
) -> None:
    number = Phone().report(world, BATTERY, phone=telephone)
    assert wait_minutes(1) == 0

    later = timezone.now() + timedelta(minutes=2)
    run_minute_tick(later)
    assert wait_minutes(3) == 0
    assert send_alarms(outbox, later) == [("13800000001", f"桂花新村社区诉求可能涉及危险：{news}。（{number}）")]
    assert list_tasks(world.worker) == ["voice.possible_danger"]
    assert on_page in worker.open(f"/desk/voice/{number}/").text

    worker.press("没有危险")
    assert "已核实没有危险" in worker.text
    assert list_tasks(world.worker) == ["voice.waiting"]


def test_late_answer_calls_off_the_message(world: World, outbox: Path) -> None:
    phone = Phone()
    phone.report(world, BATTERY)
    wait_minutes(2)
    phone.press("没有危险")

    assert send_alarms(outbox, timezone.now() + timedelta(minutes=3)) == []
    assert list_tasks(world.worker) == ["voice.waiting"]


def test_quick_acceptance_leaves_the_resident_s_question_open(world: World) -> None:
    accept_voice(world, Phone().report(world, BATTERY))

    assert wait_minutes(2) == 1


def test_recording_alone_is_in_question_until_heard(world: World) -> None:
    record_voice(world, LAMP, recording=sounds.build_wav())
    number = record_voice(world, "", recording=sounds.build_wav())

    assert wait_minutes(2) == 1
    attention.record_recordings_heard(number=number, by=world.worker, now=timezone.now())
    assert "voice.possible_danger" not in list_tasks(world.worker)


def report_photo(world: World) -> tuple[Phone, str]:
    phone = Phone()
    photo: Any = SimpleUploadedFile("a.jpg", build_jpeg())
    return phone, phone.report(world, "", photos=photo)


def test_silence_about_a_photo_makes_a_task_and_wakes_nobody(world: World, worker: Phone, outbox: Path) -> None:
    phone, number = report_photo(world)
    assert QUESTION in phone.text

    wait_minutes(3)
    assert list_tasks(world.worker) == ["voice.possible_danger"]
    assert send_alarms(outbox, timezone.now() + timedelta(minutes=30)) == []
    assert "请查看照片后判断" in worker.open(f"/desk/voice/{number}/").text

    phone.press("有危险")
    assert [address for address, _text in send_alarms(outbox, timezone.now())] == ["13800000001"]


def test_words_after_a_photo_are_asked_about_like_any(world: World, outbox: Path) -> None:
    _phone, number = report_photo(world)
    wait_minutes(3)
    add_words(number, BATTERY)

    assert wait_minutes(3) == 1
    assert len(send_alarms(outbox, timezone.now() + timedelta(minutes=3))) == 1


def test_photo_that_a_worker_has_accepted_needs_no_check(world: World) -> None:
    _phone, number = report_photo(world)
    assert not list_photos_for_unit(Voice.objects.all()).exists()

    accept_voice(world, number)
    wait_minutes(3)
    assert "voice.possible_danger" not in list_tasks(world.worker)


def test_addition_is_asked_about_also_on_a_phone_that_only_remembers(world: World) -> None:
    phone = Phone()
    number = phone.report(world, LAMP)
    phone.lose_session()
    phone.open(f"/slip/{number}/").press("发给社区", text=BATTERY)
    assert QUESTION in phone.text

    phone.press("有危险")
    assert FIRE_ADVICE in phone.text


def test_stranger_cannot_answer(world: World) -> None:
    number = record_voice(world, BATTERY)
    other_worker = signed_in("yx-worker", "worker", world.yx)

    assert Client().post(f"/slip/{number}/danger/", {"danger": "no"}).status_code == 404
    assert other_worker.post(f"/desk/danger/{number}/", {"do": "no"}).status_code == 404
    assert Voice.objects.get().danger_question == "asked"


def test_worker_who_types_it_gets_the_question(worker: Phone) -> None:
    worker.open("/desk/say/").press("保存", words=BATTERY)
    assert QUESTION in worker.text
    assert FIRE_ADVICE not in worker.text

    worker.press("有危险")
    assert worker.url.startswith("/desk/say/")
    assert FIRE_ADVICE in worker.text
    assert QUESTION not in worker.text


def test_old_and_ended_reports_ask_nobody_and_an_import_sends_no_message(world: World) -> None:
    record_voice(world, BATTERY, channel="import", has_ended=True)
    record_voice(world, BATTERY, channel="counter", heard_at=timezone.now() - timedelta(days=4))
    record_voice(world, BATTERY, channel="import")

    assert wait_minutes(3) == 0
    assert list(Voice.objects.order_by("pk").values_list("danger_question", flat=True)) == ["", "", "unanswered"]
    assert not Job.objects.filter(kind=alarms.JOB).exists()


@pytest.mark.parametrize(("answer", "danger", "reply"), [("有危险！", "fire", FIRE_ADVICE), ("没有", "", "照常办理")])
def test_wechat_account_asks_and_takes_the_answer(
    world: World, tmp_path: Path, *, answer: str, danger: str, reply: str
) -> None:
    account = OfficialAccount(world, tmp_path)
    first_reply = account.say(BATTERY).said
    assert QUESTION in first_reply
    assert "承办单位能看到您反映的内容" in first_reply
    assert "119" not in first_reply

    assert reply in account.say(answer).said
    assert Voice.objects.get().danger == danger
    assert wait_minutes(3) == 0


def test_withdrawn_and_erased_reports_make_no_call(world: World) -> None:
    number = record_voice(world, BATTERY)
    intake.withdraw_voice(number=number, by=Viewer(slips=frozenset({number})), now=timezone.now(), forget=True)
    record_voice(world, BATTERY)
    erase_voice(Voice.objects.latest("pk"), by=SYSTEM, now=timezone.now())

    assert wait_minutes(3) == 0
    assert list(Voice.objects.values_list("possible_danger", flat=True)) == ["", ""]


@pytest.mark.parametrize(("words", "is_promised"), [(GAS, False), (LAMP, True)])
def test_urgent_receipt_promises_no_reply_by_the_next_day(world: World, words: str, *, is_promised: bool) -> None:
    phone = Phone()
    number = phone.report(world, words)

    for address in (f"/said/{number}/", f"/slip/{number}/"):
        assert ("最迟" in phone.open(address).text) == is_promised, address


@pytest.mark.parametrize(("words", "is_shown"), [("想给孩子申请低保", True), (LAMP, False)])
def test_duty_to_report_is_named_only_where_it_may_apply(
    world: World, worker: Phone, words: str, *, is_shown: bool
) -> None:
    phone = Phone()
    assert REMINDER not in phone.open("/say/").text
    number = phone.report(world, words)
    assert (REMINDER in phone.text) == is_shown

    for address in (f"/desk/voice/{number}/", f"/desk/voice/{number}/?do=open"):
        assert (REMINDER in worker.open(address).text) == is_shown, address

    worker.open("/desk/say/").press("保存", words=words, key=uuid4().hex)
    assert (REMINDER in worker.text) == is_shown
