"""The `mulin send-test` command: a test message through a gateway, which updates only the channel's health."""

from __future__ import annotations

import argparse
import sys
from dataclasses import replace
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any
from uuid import uuid4

from mulin.operations.django_setup import prepare

if TYPE_CHECKING:
    from mulin.core.notifications.message import Message
    from mulin.core.notifications.sending import SendResult

CHANNELS = ("sms", "email", "wechat")
ROBOT = "robot"
TEST_TEXT = "这是睦邻的测试消息，请忽略。"
FORMS = ("news", "date", "moved", "cancelled", "answer", "due", "dispatch", "alarm")


def add_send_test_parser(commands: Any) -> None:
    parser: argparse.ArgumentParser = commands.add_parser("send-test", help="send a test message through a gateway")
    parser.add_argument("to", help=f"a mobile number, an e-mail address, a WeChat openid, or {ROBOT}")
    parser.add_argument("--way", choices=CHANNELS, help="channel to use (default: inferred from the recipient)")
    parser.add_argument("--form", choices=FORMS, default="news", help="message template to test")
    parser.set_defaults(run=run_send_test_command)


def build_test_message(to: str, form: str, now: datetime) -> Message:
    """Build a test notification of the given template kind that nobody can mistake for a real one."""
    from django.conf import settings

    from mulin.core.notifications.message import build_text_message
    from mulin.core.notifications.template_fields import ShortMessage, TemplateKind
    from mulin.core.web.public_links import to_public_url

    short_message = ShortMessage("测试消息，请忽略", TemplateKind(form))
    if form not in (TemplateKind.NEWS, TemplateKind.ALARM):
        former_time = now if form == TemplateKind.MOVED else None
        short_message = replace(
            short_message, title="测试", event="测试", when=now + timedelta(days=1), was=former_time, place="测试地点"
        )

    message = build_text_message(to, TEST_TEXT, uuid4().hex, now, short_message)
    if form == TemplateKind.DISPATCH:
        message = replace(message, variables={**message.variables, "token": "TestLink"})
    return message if to == ROBOT else replace(message, link=to_public_url(f"{settings.MULIN_ORIGIN}/"))


def build_fitted_test_message(channel: str, to: str, form: str, now: datetime) -> Message:
    """Build a test notification as a channel's gateway would send it."""
    from mulin.core.notifications import backends

    return backends.fit_message_to_backend(backends.find_channel_backend(channel), build_test_message(to, form, now))


def _report_failure(result: SendResult) -> int:
    from django.utils.translation import override

    with override("zh-hans"):
        sys.stderr.write(f"发送失败：{result.reason}\n")
    with override("en"):
        sys.stderr.write(f"Not sent. {result.reason}. See docs/gateways.md.\n")
    return 1


def _send_test_to_robot() -> int:
    from django.utils import timezone

    from mulin.core.notifications.backends import SettingError
    from mulin.core.notifications.gateways.group_robot import find_group_robot
    from mulin.core.notifications.sending import send_message

    try:
        robot = find_group_robot()
    except SettingError as setting_error:
        sys.stderr.write(" ".join(setting_error.args) + "\n")
        return 2
    if robot is None:
        sys.stderr.write("请先配置 MULIN_ROBOT_URL。 Set MULIN_ROBOT_URL first.\n")
        return 2

    now = timezone.now()
    result = send_message(ROBOT, build_test_message(ROBOT, "news", now), now=now)
    if not result.is_accepted:
        return _report_failure(result)

    sys.stdout.write("已发送到群，请确认是否收到。 Sent to the group. Check that it arrives.\n")
    return 0


def _guess_channel(address: str) -> str:
    """Return the channel that an address belongs to, judged by its form."""
    from mulin.core.notifications import backends

    if "@" in address:
        return "email"
    return "wechat" if backends.OPENID.fullmatch(address) else "sms"


def run_send_test_command(args: argparse.Namespace) -> int:
    """Send a test message, even at night; return 0 if accepted, 1 if not, 2 if the channel is not set up."""
    prepare()
    if args.to == ROBOT:
        return _send_test_to_robot()

    from django.utils import timezone

    from mulin.core.notifications import backends
    from mulin.core.notifications.models import Channel
    from mulin.core.notifications.sending import send_message

    channel = Channel(args.way or _guess_channel(args.to))
    setting = backends.GATEWAY_SETTINGS[channel]
    setting_error = backends.find_gateway_setting_error(channel)
    gateway = None if setting_error else backends.find_channel_backend(channel)
    if gateway is None:
        sentences = setting_error or (f"请先配置 {setting}。", f"Set {setting} first.")
        sys.stderr.write(" ".join(sentences) + "\n")
        return 2

    message = build_fitted_test_message(channel, args.to, args.form, timezone.now())
    result = send_message(channel, message, now=timezone.now())
    if not result.is_accepted:
        return _report_failure(result)

    backend_name = backends.get_backend_setting(channel)
    sys.stdout.write(
        f"已提交给 {setting}={backend_name}，请确认是否收到。 Submitted to the gateway. Check that it arrives.\n"
    )
    if not message.whole:
        sys.stdout.write(
            "模板无法容纳消息内容，仍需社工电话通知。 "
            "The message does not fit the template, so a worker will still need to phone.\n"
        )
    return 0
