"""The outgoing channels as the operator sees them, and the test message that tries one again."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from django.http import Http404
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.jobs.policies import RUN
from mulin.core.notifications import backends, channel_settings, health, receipts
from mulin.core.notifications.channel_changes import describe_channel
from mulin.core.notifications.channel_settings import ALERTS, MAIN_SETTINGS, SPEECH, Values
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.models import Channel, ChannelHealth
from mulin.core.notifications.sending import SendResult, get_unit_robot, send_message
from mulin.operations import address_parsing
from mulin.operations.gateway_check import build_fitted_test_message

_REMEDIES: dict[str, str | Promise] = {
    Failure.NOT_SET_UP: gettext_lazy("请在“消息渠道”中重新设置。"),
    Failure.NO_MONEY: gettext_lazy("请登录服务商的控制台充值。"),
    Failure.QUOTA: gettext_lazy("请在服务商的控制台提高额度，或等待额度恢复。"),
    Failure.ACCOUNT: gettext_lazy("请向服务商核对账号、密钥（邮箱为授权码）和权限，再到“消息渠道”中修改。"),
    Failure.TEMPLATE: gettext_lazy("请在服务商的控制台确认签名和模板已通过审核，且与设置一致。"),
    Failure.ROBOT_GONE: gettext_lazy("请在群里重新添加机器人（企业微信称“消息推送”），再到“消息渠道”中填写新地址。"),
    Failure.ROBOT_SECURITY: gettext_lazy("请将机器人的关键词设为“睦邻”，或核对加签密钥和本机时间。"),
    Failure.NO_ANSWER: gettext_lazy("请检查本机的网络和设置中的服务器地址。"),
    Failure.CERTIFICATE: gettext_lazy("请核对本机日期和服务器地址，并询问网络管理员是否拦截了加密连接。"),
    Failure.CLOCK: gettext_lazy("请校准本机的日期、时间和时区。"),
    Failure.IP_NOT_LISTED: gettext_lazy("请在服务商处将本机的公网 IP 加入白名单，或请账号管理员确认。"),
    Failure.INTERNAL_HOST: gettext_lazy("请改用公网邮箱。内网的邮件服务器须由技术人员接入。"),
    Failure.CONTENT: gettext_lazy("如使用模板，请核对模板变量的名称和类型。"),
    Failure.UNREGISTERED: gettext_lazy("请在服务商的控制台办理签名实名制报备，一般需要 5 至 10 个工作日。"),
    Failure.RATE_LIMITED: gettext_lazy("请稍后再试；如经常出现，请换用发送额度更高的邮箱。"),
    Failure.BAD_ADDRESS: gettext_lazy("请核对接收方的号码或地址。"),
    Failure.BLOCKED: gettext_lazy("请对方先关注公众号，并允许接收消息。"),
    Failure.TOO_SLOW: gettext_lazy("首次使用时服务可能正在加载模型，请稍后再试；如一直如此，请换用较小的模型。"),
    Failure.SERVER_FAULT: gettext_lazy(
        "请稍后再试；如仍失败，请核对模型名称，确认本机已安装 ffmpeg，并查看服务的日志。"
    ),
    Failure.WRONG_SERVICE: gettext_lazy("请核对服务地址和模型名称。"),
    Failure.MODEL_OR_FORMAT: gettext_lazy("请核对模型名称和语言，并确认本机已安装 ffmpeg。"),
    Failure.UNREADABLE_ANSWER: gettext_lazy("请确认该地址是语音转写服务，或换用其他模型。"),
    Failure.NOT_ENCRYPTED: gettext_lazy("请改用以 https:// 开头的地址。"),
    Failure.NO_SPEECH: gettext_lazy("请换一段说话清楚的录音再试。"),
    Failure.DEMO: "",
}
_ASK_PROVIDER = gettext_lazy("请稍后再试；如仍失败，请联系服务商。")


def describe_remedy(failure: str) -> str:
    """Return what the operator should do about a failure."""
    return str(_REMEDIES.get(failure, _ASK_PROVIDER))


def list_alert_recipients() -> list[tuple[Channel, str]]:
    """List the (channel, address) pairs that are told of grave faults."""
    setting = channel_settings.get_channel_settings(ALERTS).get(MAIN_SETTINGS[ALERTS], "")
    addresses = address_parsing.split_setting_list(setting)
    return [(Channel.EMAIL if "@" in address else Channel.SMS, address) for address in addresses]


@dataclass(frozen=True)
class ChannelStatus:
    """One row of the operator's table: a channel of the installation, or the robot of `unit`."""

    record: ChannelHealth
    unit: Group | None = None

    @property
    def way(self) -> str:
        """Return the channel's type."""
        return health.ROBOT if self.unit else self.record.channel

    @property
    def label(self) -> str:
        """Return the channel's name."""
        return describe_channel(self.way, self.unit.title if self.unit else "")

    @property
    def values(self) -> Values:
        """Return the settings in force, with their secrets."""
        return channel_settings.get_channel_settings(self.record.channel)

    @property
    def is_on(self) -> bool:
        """Return whether the channel is turned on, whether or not it works."""
        return MAIN_SETTINGS[self.way] in self.values

    @property
    def is_saved(self) -> bool:
        """Return whether the page decides, and not the settings file."""
        return self.record.channel in channel_settings.get_saved_channels()

    @property
    def is_in_file(self) -> bool:
        """Return whether the settings file has the channel."""
        return channel_settings.is_channel_in_file(self.record.channel)

    @property
    def is_unreadable(self) -> bool:
        """Return whether the channel was saved under a key that is lost."""
        return channel_settings.is_channel_unreadable(self.record.channel)

    @property
    def receives_only(self) -> bool:
        """Return whether it is an official account that sends nothing."""
        return self.way != SPEECH and bool(getattr(backends.load_backend(self.way), "receives_only", False))

    @property
    def origin(self) -> str:
        """Return in words whether the channel is set, and where."""
        if self.is_unreadable:
            return _("系统密钥已更换，原设置无法读取，请重新设置")
        if not self.is_on:
            return _("未开通")
        return _("已在页面上设置") if self.is_saved else _("来自设置文件")

    @property
    def urls(self) -> dict[str, str]:
        """Return the address of each action on the channel."""
        unit_query = {"unit": str(self.unit.uuid)} if self.unit else {}
        return {
            name: reverse("upkeep-channel", args=[self.way], query={"do": name, **unit_query})
            for name in ("test", "set", "remove", "restore")
        }

    @property
    def is_losing_messages(self) -> bool:
        """Return whether the last failure was of a message that the provider had accepted."""
        return bool(self.record.failure) and Failure(self.record.failure).is_lost_on_the_way

    @property
    def failure_label(self) -> str:
        """Return the tag of a failing channel."""
        if self.is_losing_messages:
            return _("无法送达")
        return _("转写失败") if self.way == SPEECH else _("发送失败")

    @property
    def problem(self) -> str:
        """Return the fault of a failing channel in one sentence."""
        sentence = (
            _("%(channel)s无法使用：%(reason)s。") if self.way == SPEECH else _("%(channel)s无法发送：%(reason)s。")
        )
        if self.is_losing_messages:
            sentence = _("%(channel)s无法送达：%(reason)s。")
        return sentence % {"channel": self.label, "reason": self.record.reason}

    @property
    def remedy(self) -> str:
        """Return what the operator should do about a failing channel."""
        if self.way == Channel.SMS and self.record.failure == Failure.PROVIDER_FAILED:
            return _("请在服务商的控制台查看发送记录，并确认签名已完成实名制报备。")
        return describe_remedy(self.record.failure)

    @property
    def reaches_residents(self) -> bool:
        """Return whether what the channel fails to deliver goes on the workers' list of calls and visits."""
        return self.way in Channel.values


def _load_health_records(channels: list[str]) -> list[ChannelHealth]:
    records = ChannelHealth.objects.in_bulk(channels, field_name="channel")
    return [records.get(channel) or ChannelHealth(channel=channel) for channel in channels]


def load_channel_statuses(channels: list[str]) -> list[ChannelStatus]:
    return [ChannelStatus(record) for record in _load_health_records(channels)]


def list_own_channels(now: datetime) -> list[ChannelStatus]:
    """List the sending channels that the settings turn on, with those that have not been used or cannot be loaded."""
    statuses = []
    for status in load_channel_statuses(health.list_configured_channels()):
        lacks_backend = status.way in Channel.values and backends.load_backend(status.way) is None
        if lacks_backend or status.is_unreadable:  # no message is ever tried, so nothing is recorded
            record = ChannelHealth(channel=status.way, failure=Failure.NOT_SET_UP, failing_since=now)
            statuses.append(ChannelStatus(record))
        elif not status.receives_only:
            statuses.append(status)
    return statuses


def list_unit_robots(viewer: Viewer) -> list[ChannelStatus]:
    """List a row for each unit at the viewer's places that is sent matters, whether or not it has a robot."""
    sent_matters = Group.objects.filter(answers=True, ended_on=None).exclude(kind=GroupKind.COMMITTEE)
    ordered_units = sent_matters.select_related("place").order_by("place_path", "pk")
    units = [unit for unit in ordered_units if viewer.can(RUN, unit.place_path)]

    records = _load_health_records([health.format_unit_robot_channel(unit.uuid) for unit in units])
    return [ChannelStatus(record, unit) for record, unit in zip(records, units, strict=True)]


def send_test_message(
    *, channel: str, to: str, form: str = "news", unit: Group | None = None, by: Viewer, now: datetime
) -> SendResult:
    """Send a test message through a channel, or to the robot of `unit`; its arrival ends the channel's fault."""
    may_test = by.can(RUN, unit.place_path) if unit else by.can_somewhere(RUN)
    if not may_test:
        raise Http404

    robot = get_unit_robot(unit.uuid) if unit else None
    if robot and not robot.url:
        return SendResult(Failure.NOT_SET_UP)

    message = build_fitted_test_message(channel, to, form, now)
    result = send_message(channel, message, now=now, robot=robot)
    if channel == Channel.SMS and result.is_accepted:
        receipts.schedule_test_receipt_check(to=to, key=message.key, now=now)
    return result
