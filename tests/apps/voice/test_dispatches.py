"""A matter reaches its unit, or telling the unit is somebody's task.

`world.property` has a login and no telephone. The providers are stand-ins for their HTTP call; nothing is connected to.
"""

from __future__ import annotations

import json
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlsplit
from uuid import uuid4

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import intake, matters, unit_actions
from mulin.apps.voice.actions.meetings import on_resolution_in_force
from mulin.apps.voice.dispatch_links import find_dispatch_by_token, get_dispatch_token
from mulin.apps.voice.models import Dispatch, UnitContact
from mulin.core.access.models import Login
from mulin.core.events import ResolutionInForce
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.jobs.running import run_next_job
from mulin.core.notifications.gateways import aliyun, group_robot
from mulin.core.places.models import Place
from tests.browsers import signed_in
from tests.browsing import Page
from tests.open_tasks import list_tasks_starting_with
from tests.world import NOON, World, later

MOBILE = "13800000316"
ROBOT = "https://qyapi.weixin.qq.com/cgi-bin/webhook/send?key=made-up-key"
GAS = "3幢楼道里一股煤气味"
NIGHT = later(hours=11)  # 23:00


@pytest.fixture(autouse=True)
def _noon_on_an_office_computer(time_machine: Any, settings: Any, tmp_path: Path) -> None:
    time_machine.move_to(NOON, tick=False)
    settings.HOME = tmp_path
    settings.MULIN_ORIGIN = "http://localhost:8000"
    settings.MULIN_PRIVATE_HOSTS = ["localhost"]


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


@pytest.fixture
def outbox(world: World, settings: Any, tmp_path: Path) -> Path:
    settings.MULIN_SMS = "file"
    UnitContact.objects.create(unit=world.property, mobile=MOBILE)
    return tmp_path / "outbox" / "sms"


class Aliyun:
    """A stand-in for the provider, which answers with `code` and reports each SMS it took with `status`."""

    def __init__(self) -> None:
        self.code = "OK"
        self.status = 1  # waiting; 2 is failed and 3 delivered
        self.sent: list[dict[str, str]] = []

    def answer(self, url: str, _body: bytes, headers: dict[str, str]) -> dict[str, Any]:
        if headers["x-acs-action"] == "QuerySendDetails":
            records = [{"OutId": sms["OutId"], "SendStatus": self.status, "ErrCode": ""} for sms in self.sent]
            return {"Code": "OK", "SmsSendDetailDTOs": {"SmsSendDetailDTO": records}}
        if self.code == "OK":
            self.sent.append(dict(parse_qsl(urlsplit(url).query)))
        return {"Code": self.code}


@pytest.fixture
def provider(world: World, settings: Any, monkeypatch: pytest.MonkeyPatch) -> Aliyun:
    settings.MULIN_SMS = "aliyun"
    settings.MULIN_GATEWAYS = {
        "MULIN_SMS_ID": "id",
        "MULIN_SMS_SECRET": "secret",
        "MULIN_SMS_SIGN": "百果街道",
        "MULIN_SMS_TEMPLATE": "SMS_1",
        "MULIN_SMS_VARIABLES": "title,news,note",
        "MULIN_SMS_TEMPLATE_DISPATCH": "SMS_2",
        "MULIN_SMS_VARIABLES_DISPATCH": "event,title,place,when,token",
    }
    UnitContact.objects.create(unit=world.property, mobile=MOBILE)
    stand_in = Aliyun()
    monkeypatch.setattr(aliyun, "request_provider_json", stand_in.answer)
    return stand_in


def record_voice(world: World, words: str) -> str:
    receipt = intake.record_voice(by=Viewer(), words=words, channel="web", place=world.gh, now=timezone.now())
    return receipt.voice.thread.number


def assign(world: World, unit: Group | None, words: str = "楼道灯坏了，我是201的王桂芳", **options: Any) -> str:
    number = record_voice(world, words)
    wording = {
        "title": "楼道灯不亮",
        "description": "",
        "category": "shared",
        "klass": "ordinary",
        "where": "3幢二单元",
    }
    matters.open_matter(number=number, ask=unit, now=timezone.now(), **{"by": world.worker, **wording, **options})
    return number


def list_tasks(viewer: Viewer, now: datetime = NOON) -> list[str]:
    return [task.kind.name for task in list_tasks_starting_with("voice.", viewer, now=now)]


def run_jobs(now: datetime = NOON) -> None:
    while job := run_next_job(lambda: now):
        assert job.state == "done", job.failure


def read_messages(outbox: Path) -> list[tuple[str, str]]:
    messages = [json.loads(path.read_text("utf-8")) for path in outbox.glob("*.json")]
    return sorted((message["to"], message["text"]) for message in messages if "派单" in message["text"])


def open_page(browser: Client, number: str, query: str = "") -> Page:
    return Page(browser, f"/desk/matter/{number}/{query}")


def read_main_buttons(page: Page) -> list[str]:
    return [button.text_content().strip() for button in page.main.xpath('.//*[contains(@class, "button--primary")]')]


def list_running_units() -> list[str]:
    return sorted(Dispatch.objects.filter(ended_at=None).values_list("unit__name", flat=True))


def test_a_gas_leak_stays_urgent_until_the_unit_is_told(world: World, worker: Client) -> None:
    Group.objects.filter(pk=world.water.pk).update(phone="0571-88001234")
    number = record_voice(world, GAS)
    form = Page(worker, f"/desk/voice/{number}/?do=open")
    page = form.submit(title="3幢楼道有燃气异味", ask=str(world.water.uuid))

    assert "请通知自来水营业所。" in page.tree.text_content()
    assert "下一步： 您 告知自来水营业所， 请立即办理 紧急" in page.text
    assert page.main.xpath('.//a[.="致电 0571-88001234"]/@href') == ["tel:057188001234"]
    assert read_main_buttons(page) == ["我已告知"]
    assert list_tasks(world.worker) == ["voice.dispatch_urgent"]

    page = page.press("我已告知")
    assert "已由桂花新村居委会 · gh-worker告知（12:00）。" in page.text
    assert "下一步： 自来水营业所 签收" in page.text
    assert list_tasks(world.worker) == []

    page.press("撤回告知")
    assert list_tasks(world.worker) == ["voice.dispatch_urgent"]


def test_a_danger_without_a_unit_is_urgent_for_whoever_must_assign_it(world: World) -> None:
    number = assign(world, None, GAS)
    assert list_tasks(world.worker) == ["voice.dispatch_urgent"]

    matters.assign_matter_to_unit(number=number, unit=world.property, by=world.worker, now=NOON)
    unit_actions.decline_matter(number=number, reason="请找燃气公司", by=world.unit, now=NOON)
    assert list_tasks(world.clerk) == ["voice.dispatch_urgent"]


def test_the_public_hotline_is_not_called_the_communitys_number(world: World, worker: Client) -> None:
    Place.objects.update(phone="")

    page = open_page(worker, assign(world, world.property)).follow("复制到微信")

    assert page.main.xpath("string(.//textarea)").endswith("前办理。详情和办理结果请联系社区。")


def test_without_a_gateway_the_text_is_copied_and_copying_proves_nothing(world: World, worker: Client) -> None:
    Login.objects.filter(group=world.property).update(is_active=False)
    number = assign(world, world.property)
    page = open_page(worker, number)
    assert "桂花新村物业还不知道这件事。该单位未登记电话" in page.text

    page = page.follow("复制到微信")
    assert page.main.xpath("string(.//textarea)") == (
        "新派单：楼道灯不亮。地点：桂花新村社区 3幢二单元。请于3月9日前办理。详情和办理结果请致电社区 000-12345678。"
    )
    assert list_tasks(world.worker) == ["voice.dispatch_call"]
    assert list_tasks(world.stranger) == []

    page.press("我已告知")
    assert list_tasks(world.worker) == []


def test_opening_the_page_is_proof_only_for_the_unit_and_is_no_acceptance(world: World, worker: Client) -> None:
    number = assign(world, world.property)
    assert "已列入桂花新村物业的账号，对方尚未打开。" in open_page(worker, number).text
    assert list_tasks(world.worker) == ["voice.dispatch_call"]

    page = Page(signed_in("unit-gh-property", None, world.gh), f"/unit/matter/{number}/")
    assert page.status == 200
    assert "我已告知" not in page.text
    assert list_tasks(world.worker) == []
    assert "单位已打开（12:00）。" in open_page(worker, number).text


def test_an_sms_that_the_gateway_only_took_becomes_a_call_after_half_an_hour(
    world: World, outbox: Path, settings: Any
) -> None:
    settings.MULIN_ORIGIN = "https://baiguo.example"
    assign(world, world.property)
    run_jobs()

    link = f"https://baiguo.example/j/{get_dispatch_token(Dispatch.objects.get())}"
    text = f"新派单：楼道灯不亮。地点：桂花新村社区 3幢二单元。请于3月9日前办理。打开链接查看和反馈，无需登录：{link}"
    assert read_messages(outbox) == [(MOBILE, text)]
    assert list_tasks(world.worker, later(minutes=29)) == []
    assert list_tasks(world.worker, later(minutes=30)) == ["voice.dispatch_call"]


@pytest.mark.parametrize(("phone", "recipients"), [("0571-88001234", []), ("13900000001", ["13900000001"])])
def test_the_units_own_telephone_is_texted_only_if_it_is_a_mobile(
    world: World, outbox: Path, phone: str, recipients: list[str]
) -> None:
    world.water.phone = phone
    world.water.save()
    assign(world, world.water)
    run_jobs()

    assert [to for to, _text in read_messages(outbox)] == recipients
    assert list_tasks(world.worker) == ([] if recipients else ["voice.dispatch_call"])


def test_at_night_only_an_urgent_matter_is_sent(world: World, outbox: Path, time_machine: Any) -> None:
    time_machine.move_to(NIGHT, tick=False)
    assign(world, world.property)
    assign(world, world.property, GAS, klass="danger")

    run_jobs(NIGHT)
    assert [text[:4] for _to, text in read_messages(outbox)] == ["紧急派单"]
    assert list_tasks(world.worker, NIGHT) == ["voice.dispatch_urgent"]

    run_jobs(NIGHT + timedelta(hours=9))
    assert [text[:4] for _to, text in read_messages(outbox)] == ["新派单：", "紧急派单"]


def test_a_template_gets_only_the_end_of_the_link_and_the_receipt_is_proof(
    world: World, provider: Aliyun, settings: Any
) -> None:
    settings.MULIN_ORIGIN = "https://baiguo.example"
    assign(world, world.property)
    run_jobs()

    (sms,) = provider.sent
    assert sms["TemplateCode"] == "SMS_2"
    assert json.loads(sms["TemplateParam"]) == {
        "event": "新派单",
        "title": "楼道灯不亮",
        "place": "桂花新村社区 3幢二单元",
        "when": "2026-03-09 23:59",
        "token": get_dispatch_token(Dispatch.objects.get()),
    }

    run_jobs(later(minutes=1))
    assert Dispatch.objects.get().proof == ""

    provider.status = 3
    run_jobs(later(minutes=5))
    assert Dispatch.objects.get().proof == "receipt"
    assert list_tasks(world.worker, later(hours=1)) == []


def test_without_a_public_address_the_template_with_the_link_is_not_used(world: World, provider: Aliyun) -> None:
    assign(world, world.property)
    run_jobs()

    (sms,) = provider.sent
    assert sms["TemplateCode"] == "SMS_1"
    assert json.loads(sms["TemplateParam"])["news"] == "新派单，请于3月9日前办理。地点：桂花新村社区 3幢二单元"


def test_a_long_title_and_place_are_cut_where_the_link_shows_them(
    world: World, provider: Aliyun, settings: Any
) -> None:
    settings.MULIN_ORIGIN = "https://baiguo.example"
    assign(world, world.property, title="【急】" + "灯" * 57, where="北" * 40)
    run_jobs()

    (sms,) = provider.sent
    values = json.loads(sms["TemplateParam"])
    assert values["title"] == "（急）" + "灯" * 26 + "…"
    assert values["place"] == "桂花新村社区 " + "北" * 22 + "…"


def test_a_message_that_no_template_carries_is_a_failure(world: World, provider: Aliyun) -> None:
    assign(world, world.property, title="灯" * 60)
    run_jobs()

    assert provider.sent == []
    assert list_tasks(world.worker) == ["voice.dispatch_failed"]


def test_a_failed_sms_is_sent_again_to_a_corrected_number_with_a_new_link(
    world: World, provider: Aliyun, worker: Client
) -> None:
    number = assign(world, world.property)
    old_token = get_dispatch_token(Dispatch.objects.get())
    provider.status = 2
    run_jobs()
    run_jobs(later(minutes=1))

    assert list_tasks(world.worker) == ["voice.dispatch_failed"]
    page = open_page(worker, number)
    assert "发给桂花新村物业（尾号 0316）的短信未送达：对方未收到" in page.text

    form = page.follow("修改号码并重发")
    assert "固定电话收不到短信" in form.send(mobile="0571-88001234").text
    for _press in range(2):
        form.submit(mobile="13900000002")
    run_jobs()

    assert [sms["PhoneNumbers"] for sms in provider.sent] == [MOBILE, "13900000002"]
    assert UnitContact.objects.get().mobile == "13900000002"
    assert find_dispatch_by_token(old_token) is None
    assert list_tasks(world.worker) == []


def test_a_worker_does_not_redirect_a_unit_of_the_whole_street(world: World, outbox: Path, worker: Client) -> None:
    number = assign(world, world.water)
    open_page(worker, number, "?do=resend").submit(mobile="13900000002")
    run_jobs()

    assert [to for to, _text in read_messages(outbox)] == ["13900000002"]
    assert not UnitContact.objects.filter(unit=world.water).exists()


@pytest.mark.parametrize(("code", "sent_count"), [("isv.AMOUNT_NOT_ENOUGH", 0), ("isp.SYSTEM_ERROR", 1)])
def test_only_a_passing_refusal_is_retried(world: World, provider: Aliyun, code: str, sent_count: int) -> None:
    provider.code = code
    assign(world, world.property)
    run_jobs()
    assert list_tasks(world.worker) == ["voice.dispatch_failed"]

    provider.code = "OK"
    run_jobs(later(minutes=2))
    assert len(provider.sent) == sent_count
    assert list_tasks(world.worker) == ([] if sent_count else ["voice.dispatch_failed"])


@pytest.mark.parametrize(("code", "tasks"), [(0, []), (93000, ["voice.dispatch_failed"])])
def test_a_robots_answer_is_proof_or_failure(
    world: World, worker: Client, monkeypatch: pytest.MonkeyPatch, code: int, tasks: list[str]
) -> None:
    posts = []

    def answer(url: str, *_body_and_headers: object) -> dict[str, int]:
        posts.append(url)
        return {"errcode": code}

    monkeypatch.setattr(group_robot, "request_provider_json", answer)
    address = f"/desk/groups/{world.property.uuid}/?do=contact"
    assert "发到单位的工作群" in Page(worker, address).submit(robot_url=ROBOT).text

    form = Page(worker, address)
    assert "made-up-key" not in form.response.text
    form.submit(email="wuye@example.org")  # the robot stays

    assign(world, world.property)
    run_jobs()
    assert posts == [ROBOT]
    assert list_tasks(world.worker, later(hours=1)) == tasks


@pytest.mark.parametrize(
    "url", ["https://robot.example/send?key=a", "https://qyapi.weixin.qq.com.example/cgi-bin/webhook/send?key=a", "群"]
)
def test_a_robot_must_be_one_of_the_providers(world: World, worker: Client, url: str) -> None:
    page = Page(worker, f"/desk/groups/{world.property.uuid}/?do=contact").send(robot_url=url)

    assert "请粘贴企业微信、钉钉或飞书群机器人的完整 Webhook 地址。" in page.text
    assert not UnitContact.objects.exists()


def test_an_email_is_sent_and_is_no_proof(world: World, settings: Any, tmp_path: Path) -> None:
    settings.MULIN_EMAIL = "file"
    UnitContact.objects.create(unit=world.property, email="wuye@example.org")
    assign(world, world.property)
    run_jobs()

    assert [to for to, _text in read_messages(tmp_path / "outbox" / "email")] == ["wuye@example.org"]
    assert list_tasks(world.worker, later(minutes=30)) == ["voice.dispatch_call"]


def test_nobody_rings_about_own_work(world: World) -> None:
    assign(world, world.committee)
    assign(world, world.office, by=world.clerk)
    assert list_running_units() == []

    assign(world, world.office)
    assert list_running_units() == ["街道办事处"]


def test_a_matter_from_before_dispatches_gets_none(world: World) -> None:
    number = assign(world, world.property)
    Dispatch.objects.all().delete()

    unit_actions.accept_matter(number=number, by=world.worker, now=NOON)
    unit_actions.undo_matter_acceptance(number=number, by=world.worker, now=NOON)
    assert list_running_units() == []


def test_a_relayed_answer_is_proof_until_it_is_taken_back_and_a_workers_reply_is_none(world: World) -> None:
    number = assign(world, world.property)
    unit_actions.reply_to_evaluation(number=number, text="已安排物业", by=world.worker, now=NOON)
    assert list_tasks(world.worker) == ["voice.dispatch_call"]

    unit_actions.accept_matter(number=number, by=world.worker, now=NOON)
    assert list_tasks(world.worker) == []

    unit_actions.undo_matter_acceptance(number=number, by=world.worker, now=NOON)
    assert list_tasks(world.worker) == ["voice.dispatch_call"]


def test_a_handover_is_dispatched_and_its_undoing_gives_the_first_unit_its_dispatch_back(world: World) -> None:
    number = assign(world, world.property)
    first_dispatch = Dispatch.objects.get()
    unit_actions.accept_matter(number=number, by=world.unit, now=NOON)
    unit_actions.propose_matter_handover(number=number, unit=world.water, text="水管", by=world.unit, now=NOON)
    assert list_tasks(world.worker) == ["voice.dispatch_call"]

    unit_actions.accept_or_refuse_handover(number=number, agreed=True, text="", by=world.water_unit, now=NOON)
    assert list_running_units() == ["自来水营业所"]

    unit_actions.undo_matter_acceptance(number=number, by=world.water_unit, now=NOON)
    assert Dispatch.objects.get(unit=world.property, ended_at=None) == first_dispatch
    assert list_tasks(world.worker) == []


def test_a_resolution_is_dispatched_and_is_no_answer_of_its_unit(world: World) -> None:
    number = assign(world, None)
    duty = {"duty": str(uuid4()), "unit": str(world.water.uuid), "what": "换水管", "due": later(days=20).date()}
    on_resolution_in_force(
        ResolutionInForce(number="GH-2026-000009-1", matter=number, by=world.worker.ref, at=NOON, **duty)
    )  # type: ignore[arg-type]

    assert list_running_units() == ["自来水营业所"]
    assert list_tasks(world.worker) == ["voice.dispatch_call"]


def test_a_page_left_open_does_not_vouch_for_the_next_unit(world: World, worker: Client) -> None:
    number = assign(world, world.property)
    page = open_page(worker, number)
    matters.assign_matter_to_unit(number=number, unit=world.water, by=world.worker, now=NOON)

    assert "该派单已结束" in page.send(do="told").text
    assert list_tasks(world.worker) == ["voice.dispatch_call"]
