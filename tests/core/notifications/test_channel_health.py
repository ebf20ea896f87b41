"""A channel is judged by what happens to all its messages."""

from __future__ import annotations

from smtplib import SMTPDataError, SMTPSenderRefused

import pytest

from mulin.core.access.models import Login
from mulin.core.jobs.models import Job
from mulin.core.notifications import health, sending
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.gateways import smtp
from mulin.core.notifications.gateways.aliyun import AliyunSms
from mulin.core.notifications.message import build_text_message
from mulin.core.notifications.models import Channel
from tests.browsers import signed_in
from tests.core.notifications.test_delivery import at
from tests.core.notifications.test_gateways import provider, read_delivery_states, world  # noqa: F401 - fixtures
from tests.core.notifications.test_receipts import check_receipts, list_faults, send_notice

# ruff: noqa: F811

NUMBERS = ("13800000001", "13800000002", "13800000003")
TASK = "排查消息发送失败的原因"


def send_sms(number, text="停水"):
    return sending.send_message("sms", build_text_message(number, text, number, at(10)), now=at(10))


def lose_messages(sent_at):
    for number in NUMBERS:
        health.record_channel_failure("sms", Failure.NOT_DELIVERED, "", at(18), blamed=number, sent_at=sent_at)


@pytest.mark.parametrize(
    ("code", "cause"), [("PORT_NOT_REGISTERED", "短信签名未完成实名制报备"), ("MK:0012", "服务商已接收，但未能送达")]
)
def test_blocked_texts_are_the_channels_fault_until_one_arrives(world, provider, time_machine, code, cause):
    provider.receipt = {"SendStatus": 2, "ErrCode": code}
    for hour, number in enumerate(NUMBERS, start=10):
        assert list_faults() == []
        world.wang.phone = number
        world.wang.save()
        send_notice(world, Channel.SMS, hour)
        check_receipts(at(hour, 2))

    time_machine.move_to(at(13))
    Login.objects.create(username="operator", display_name="管理员", kind=Login.Kind.STAFF, created_at=at(9))
    operator = signed_in("operator", "steward", world.street)
    operator.post("/desk/upkeep/channels/sms/", {"to": "13800000009"})  # accepted, like all the others
    page = operator.get("/desk/upkeep/channels/").text

    assert cause in page
    assert "实名制报备" in page
    assert "关机" not in page
    assert "最近成功" not in page
    assert TASK in operator.get("/desk/tasks/").text
    assert read_delivery_states() == {(Channel.CALL, "")}
    assert "短信目前无法送达" in signed_in("gh-worker", "worker", world.gh).get("/desk/told/").text
    assert "13800000009" not in str(list(Job.objects.values()))

    provider.receipt = {"SendStatus": 1}
    check_receipts(at(13, 3))
    assert len(list_faults()) == 1

    provider.receipt = {"SendStatus": 3}
    check_receipts(at(13, 10))
    assert list_faults() == []


@pytest.mark.usefixtures("db")
@pytest.mark.parametrize(
    ("code", "messages", "cause"),
    [
        ("isv.SMS_CONTENT_ILLEGAL", [(number, "停水") for number in NUMBERS], ""),
        (
            "isv.SMS_CONTENT_ILLEGAL",
            [(NUMBERS[0], text) for text in ("停水", "停电", "停气")],
            "服务商不接受这条消息的内容",
        ),
        ("isv.UNHEARD_OF", [(NUMBERS[0], "停水")] * 4, ""),
        ("isv.UNHEARD_OF", [(number, "停水") for number in NUMBERS], "服务商暂时拒绝发送"),
        ("isv.MOBILE_NUMBER_ILLEGAL", [(number, "停水") for number in NUMBERS], "服务商暂时拒绝发送"),
    ],
)
def test_only_a_row_of_different_refusals_is_a_fault(provider, code, messages, cause):
    provider.answers = [{"Code": code}] * len(messages)
    results = [send_sms(number, text) for number, text in messages]

    assert results[0].is_worth_retrying == (code == "isv.UNHEARD_OF")
    assert list_faults() == ([("sms", f"{cause}（错误码 {code}）")] if cause else [])

    send_sms(NUMBERS[0])
    assert list_faults() == []


@pytest.mark.usefixtures("db")
def test_receipts_count_in_the_order_of_sending():
    health.record_message_arrival("sms", at(11))
    lose_messages(sent_at=at(10))  # telephones that were off
    assert list_faults() == []

    lose_messages(sent_at=at(13))
    health.record_message_arrival("sms", at(12))
    health.record_channel_failure("sms", Failure.NO_ANSWER, "", at(19))
    health.record_channel_success("sms", at(20))
    assert list_faults() == [("sms", "服务商已接收，但未能送达")]


@pytest.mark.parametrize(
    ("variable", "value", "is_accepted"),
    [
        ("title", "养老服务问卷调查", False),
        ("news", "殡葬补贴已发放", False),
        ("news", "养老补贴已发放", True),
        ("phone", "138 0000 0001", False),
        ("phone", "0512-00000000", True),
    ],
)
def test_alibaba_cloud_gets_nothing_that_it_bars(variable, value, is_accepted):
    assert AliyunSms.accepts(variable, variable, value) is is_accepted


@pytest.mark.parametrize(
    "fault",
    [SMTPDataError(550, b"Sender frequency limited"), SMTPSenderRefused(550, b"Ip frequency limited", "a@example.org")],
)
def test_qq_mails_limit_of_rate_passes(settings, monkeypatch, db, fault):
    def refuse(*_arguments):
        raise fault

    settings.MULIN_EMAIL = "smtp"
    settings.MULIN_GATEWAYS = {"MULIN_EMAIL_HOST": "127.0.0.1", "MULIN_EMAIL_FROM": "a@example.org"}
    monkeypatch.setattr(smtp.SmtpMail, "_transmit", refuse)

    result = sending.send_message("email", build_text_message("b@example.org", "停水", "k", at(10)), now=at(10))

    assert (result.reason, result.is_worth_retrying) == ("发送过于频繁，被服务商暂时限制（错误码 550）", True)
    assert list_faults() == []
