"""A provider's refusals and later receipts: what is retried, what is called sent, and what the health record says."""

from __future__ import annotations

from datetime import datetime
from typing import Any

import pytest

from mulin.core.jobs import running
from mulin.core.notifications import actions, direct_recipients, health, receipts, sending
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.message import build_text_message
from mulin.core.notifications.models import Channel, ChannelHealth, Notification, Pace, Wish
from mulin.core.refusals import Refusal
from tests.apps.voice.wechat.fake_wechat import TOKEN, Phone
from tests.core.notifications.test_delivery import at, run_delivery
from tests.core.notifications.test_gateways import (  # noqa: F401 - fixtures
    OPENID,
    Provider,
    deliver_matter_news,
    provider,
    read_delivery_states,
    world,
)
from tests.world import World

# ruff: noqa: F811

pytestmark = pytest.mark.both_databases


@pytest.fixture(autouse=True)
def _template_with_news(provider: Provider, settings: Any) -> None:
    settings.MULIN_GATEWAYS["MULIN_WECHAT_VARIABLES"] = "thing1:news"


def send_notice(world: World, way: str, hour: int = 10) -> None:
    """Send Wang one short notice through a channel."""
    Wish.objects.update_or_create(person=world.wang, defaults={"way": way, "address": OPENID, "set_at": at(9)})
    drafts = [direct_recipients.build_person_addressee(world.wang)]
    actions.queue_notifications(app=direct_recipients.APP, about=f"N-{hour}", text="停水", drafts=drafts, now=at(hour))
    run_delivery(at(hour))


def check_receipts(now: datetime) -> None:
    receipts.schedule_receipt_checks_if_due(now)
    while job := running.run_next_job(lambda: now):
        assert job.state == "done", job.failure


def list_faults() -> list[tuple[str, str]]:
    return [(record.channel, record.reason) for record in health.list_failing_channels()]


@pytest.fixture
def report_delivery(settings: Any, time_machine: Any) -> Any:
    """A function that posts WeChat's report on a template message to the official account's address."""
    settings.MULIN_GATEWAYS["MULIN_WECHAT_TOKEN"] = TOKEN
    time_machine.move_to(at(10))
    phone = Phone()
    phone.openid = OPENID

    def post_report(message_id: str, status: str) -> None:
        response = phone.post(phone.compose("event", Event="TEMPLATESENDJOBFINISH", MsgID=message_id, Status=status))
        assert response.content == b"success"

    return post_report


def test_an_account_without_money_is_a_fault_until_the_next_success(world: World, provider: Provider) -> None:
    provider.answers = [{"Code": "isv.AMOUNT_NOT_ENOUGH"}]
    send_notice(world, Channel.SMS)
    run_delivery(at(10, 2))

    assert len(provider.sent) == 1
    assert read_delivery_states() == {(Channel.CALL, "")}
    assert list_faults() == [("sms", "账户余额不足或已停机（错误码 isv.AMOUNT_NOT_ENOUGH）")]

    send_notice(world, Channel.SMS, hour=11)

    assert list_faults() == []
    assert ChannelHealth.objects.values_list("succeeded_at", "failed_at").get() == (at(11), at(10))


def test_one_bad_number_neither_makes_nor_hides_a_fault(world: World, provider: Provider) -> None:
    codes = ["isv.MOBILE_NUMBER_ILLEGAL", "isv.SMS_TEMPLATE_ILLEGAL", "isv.MOBILE_NUMBER_ILLEGAL"]
    provider.answers = [{"Code": code} for code in codes]
    send_notice(world, Channel.SMS)
    assert list_faults() == []

    send_notice(world, Channel.SMS, hour=11)
    send_notice(world, Channel.SMS, hour=12)
    assert list_faults() == [("sms", "签名或模板不可用（错误码 isv.SMS_TEMPLATE_ILLEGAL）")]


def test_a_code_that_quotes_a_number_is_not_kept(world: World, provider: Provider) -> None:
    provider.answers = [{"Code": "busy:13900000000"}]
    send_notice(world, Channel.SMS)

    assert ChannelHealth.objects.get().reason == "服务商暂时拒绝发送"
    assert list_faults() == []


def test_a_landline_reaches_no_gateway_and_cannot_be_chosen(world: World, settings: Any, tmp_path: Any) -> None:
    settings.MULIN_SMS = "file"
    settings.HOME = tmp_path
    world.wang.phone = "0571-88001234"

    result = sending.send_message("sms", build_text_message(world.wang.phone, "停水", "k", at(10)), now=at(10))

    assert (result.reason, result.is_worth_retrying) == ("不是手机号码，收不到短信", False)
    assert not list(tmp_path.iterdir())
    assert not ChannelHealth.objects.exists()
    with pytest.raises(Refusal, match="座机"):
        actions.set_notification_preference(
            person=world.wang, way=Channel.SMS, address="", pace=Pace.ONCE, by=world.worker, now=at(9)
        )


def test_an_sms_that_did_not_arrive_goes_on_the_call_list(world: World, provider: Provider) -> None:
    provider.receipt = {"SendStatus": 1}  # the carrier has not answered yet
    send_notice(world, Channel.SMS)
    check_receipts(at(10, 2))
    assert read_delivery_states() == {(Channel.SMS, "sent")}

    provider.receipt = {"SendStatus": 2, "ErrCode": "MOBILE_NOT_ON_SERVICE"}
    check_receipts(at(10, 4))

    assert set(Notification.objects.values_list("way", "outcome", "done_at", "receipt_due_at")) == {
        (Channel.CALL, "", None, None)
    }
    assert ChannelHealth.objects.get().code == "MOBILE_NOT_ON_SERVICE"
    assert list_faults() == []


def test_a_delivered_sms_is_not_asked_about_again(world: World, provider: Provider) -> None:
    send_notice(world, Channel.SMS)
    check_receipts(at(10, 2))

    assert set(Notification.objects.values_list("outcome", "receipt_due_at")) == {("sent", None)}


def test_lost_news_is_not_told_after_what_has_overtaken_it(world: World, provider: Provider) -> None:
    deliver_matter_news(world, Channel.SMS)
    Notification.objects.filter(pk=Notification.objects.latest("pk").pk).update(outcome="told")
    provider.receipt = {"SendStatus": 2}
    check_receipts(at(10, 2))

    assert list(Notification.objects.order_by("pk").values_list("outcome", flat=True)) == ["lapsed", "told"]


@pytest.mark.parametrize(
    ("status", "state"),
    [
        ("success", (Channel.WECHAT, "sent")),
        ("failed:user block", (Channel.CALL, "")),
        ("failed: system failed", (Channel.CALL, "")),
    ],
)
def test_wechats_report_decides(world: World, report_delivery: Any, status: str, state: tuple[str, str]) -> None:
    send_notice(world, Channel.WECHAT)
    report_delivery("7001", status)
    report_delivery("7001", status)  # WeChat repeats an event whose answer came late

    assert read_delivery_states() == {state}
    assert list_faults() == []


def test_wechat_recovers_with_a_report_of_success(world: World, report_delivery: Any) -> None:
    for openid in ("first", "second", "third"):
        receipts.record_undelivered_wechat_message(
            openid=openid, receipt_id="6999", failure=Failure.PROVIDER_FAILED, now=at(9)
        )
    send_notice(world, Channel.WECHAT)
    assert list_faults() == [("wechat", "服务商已接收，但未能送达")]

    report_delivery("7001", "success")
    assert list_faults() == []


def test_a_report_on_another_message_takes_nothing_back(world: World, report_delivery: Any) -> None:
    send_notice(world, Channel.WECHAT)
    report_delivery("6999", "failed:user block")

    assert read_delivery_states() == {(Channel.WECHAT, "sent")}


def test_a_report_that_overtakes_the_answer_counts(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    send_message = sending.send_message

    def send_and_report(*args: Any, **kwargs: Any) -> sending.SendResult:
        result = send_message(*args, **kwargs)
        receipts.record_undelivered_wechat_message(
            openid=OPENID, receipt_id="7001", failure=Failure.BLOCKED, now=at(10)
        )
        return result

    monkeypatch.setattr(sending, "send_message", send_and_report)
    send_notice(world, Channel.WECHAT)

    assert read_delivery_states() == {(Channel.CALL, "")}


@pytest.mark.parametrize(
    ("answer", "minute", "tries", "state"),
    [
        (None, 9, 2, (Channel.WECHAT, "sent")),  # the answer was lost, and WeChat still drops a repeat
        (None, 10, 1, (Channel.CALL, "")),
        ({"errcode": -1}, 10, 2, (Channel.WECHAT, "sent")),  # refused, so nothing can double
    ],
)
def test_no_retry_doubles_a_wechat_message(
    world: World, provider: Provider, *, answer: object, minute: int, tries: int, state: tuple[str, str]
) -> None:
    provider.answers = [answer]
    send_notice(world, Channel.WECHAT)
    run_delivery(at(10, minute))

    assert len(provider.sent) == tries
    assert read_delivery_states() == {state}
