"""The outgoing channels as the operator sees them, and the test message that tries one again."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from django.http import Http404
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.jobs.policies import RUN
from mulin.core.notifications import backends, health
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.models import ChannelHealth
from mulin.core.notifications.sending import SendResult, send_message
from mulin.operations.gateway_check import build_test_message

_CHECK_SETTINGS = gettext_lazy("请运行 mulin check 查看有误的设置项，修改后重启睦邻。")
_REMEDIES: dict[str, str | Promise] = {
    Failure.NOT_SET_UP: _CHECK_SETTINGS,
    Failure.NO_MONEY: gettext_lazy("请登录服务商的控制台充值。"),
    Failure.QUOTA: gettext_lazy("请在服务商的控制台提高额度，或等待额度恢复。"),
    Failure.ACCOUNT: gettext_lazy("请在服务商的控制台核对账号、密钥、权限和 IP 白名单；如修改了设置，请重启睦邻。"),
    Failure.TEMPLATE: gettext_lazy("请在服务商的控制台确认签名和模板已通过审核，且与设置一致。"),
    Failure.ROBOT_GONE: gettext_lazy("请在群里重新添加机器人，将新地址设为 MULIN_ROBOT_URL，并重启睦邻。"),
    Failure.ROBOT_SECURITY: gettext_lazy("请将机器人的关键词设为“睦邻”，或核对加签密钥 MULIN_ROBOT_SECRET。"),
    Failure.NO_ANSWER: gettext_lazy("请检查本机的网络和设置中的服务器地址。"),
}
_ASK_PROVIDER = gettext_lazy("请稍后再试；如仍失败，请联系服务商。")


@dataclass(frozen=True)
class ChannelStatus:
    """One row of the operator's table of channels. A unit's own robot is not the operator's to mend or to test."""

    label: str
    record: ChannelHealth
    is_of_unit: bool = False

    @property
    def problem(self) -> str:
        """Return the fault of a failing channel in one sentence."""
        return _("%(channel)s无法发送：%(reason)s。") % {"channel": self.label, "reason": self.record.reason}

    @property
    def remedy(self) -> str:
        """Return what the operator should do about a failing channel."""
        return str(_REMEDIES.get(self.record.failure, _ASK_PROVIDER))


def list_own_channels(now: datetime) -> list[ChannelStatus]:
    """List the sending channels that the settings turn on, with those that have not been used or cannot be loaded."""
    channels = health.list_configured_channels()
    records = ChannelHealth.objects.in_bulk(channels, field_name="channel")

    statuses = []
    for channel in channels:
        record = records.get(channel) or ChannelHealth(channel=channel)
        if channel != health.ROBOT:
            backend = backends.load_backend(channel)
            if getattr(backend, "receives_only", False):
                continue
            if backend is None:  # no message is ever tried, so nothing is recorded
                record = ChannelHealth(channel=channel, failure=Failure.NOT_SET_UP, failing_since=now)
        statuses.append(ChannelStatus(str(health.CHANNEL_LABELS[channel]), record))
    return statuses


def list_unit_robots() -> list[ChannelStatus]:
    """List the robots of existing units to which something has been sent."""
    records = ChannelHealth.objects.filter(channel__startswith=health.UNIT_ROBOT_PREFIX)
    records_by_unit = {record.channel.removeprefix(health.UNIT_ROBOT_PREFIX): record for record in records}
    units = Group.objects.filter(uuid__in=list(records_by_unit), ended_on=None).order_by("place_path", "pk")
    return [
        ChannelStatus(_("%(unit)s的群机器人") % {"unit": unit.title}, records_by_unit[str(unit.uuid)], is_of_unit=True)
        for unit in units
    ]


def send_test_message(*, channel: str, to: str, by: Viewer, now: datetime) -> SendResult:
    """Send a test message through one of the installation's channels; its success ends the channel's fault."""
    if not by.can_somewhere(RUN):
        raise Http404

    message = build_test_message(to, "news", now)
    fitted_message = backends.fit_message_to_backend(backends.find_channel_backend(channel), message)
    return send_message(channel, fitted_message, now=now)
