"""Why a message did not go out or did not arrive, and whether the channel or one recipient is at fault."""

from __future__ import annotations

from django.db import models
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _


class Failure(models.TextChoices):
    """The causes of a failed message, in words that staff can act on."""

    NOT_SET_UP = "not_set_up", _("该渠道未开通或配置不完整")
    NO_MONEY = "no_money", _("账户余额不足或已停机")
    QUOTA = "quota", _("发送额度已用完")
    ACCOUNT = "account", _("账号、密钥或权限有误")
    TEMPLATE = "template", _("签名或模板不可用")
    ROBOT_GONE = "robot_gone", _("机器人已被移除或停用，或地址有误")
    ROBOT_SECURITY = "robot_security", _("不符合机器人的安全设置")
    NO_ANSWER = "no_answer", _("无法连接服务商")
    CERTIFICATE = "certificate", _("无法验证服务商的安全证书")
    CLOCK = "clock", _("本机时间与服务商相差过大")
    IP_NOT_LISTED = "ip_not_listed", _("本机的公网 IP 未获服务商许可")
    INTERNAL_HOST = "internal_host", _("服务器地址指向本机或内网")
    DEMO = "demo", _("演示环境不向外发送消息")
    REFUSED = "refused", _("服务商暂时拒绝发送")
    PROVIDER_FAILED = "provider_failed", _("服务商已接收，但未能送达")
    RATE_LIMITED = "rate_limited", _("发送过于频繁，被服务商暂时限制")
    UNREGISTERED = "unregistered", _("短信签名未完成实名制报备，被运营商拦截")
    NOT_MOBILE = "not_mobile", _("不是手机号码，收不到短信")
    BAD_ADDRESS = "bad_address", _("对方的号码或地址无法接收")
    BLOCKED = "blocked", _("对方未关注公众号或拒收消息")
    NOT_DELIVERED = "not_delivered", _("对方未收到，可能已关机、停机或拦截了短信")
    CONTENT = "content", _("服务商不接受这条消息的内容")
    TOO_OFTEN = "too_often", _("向对方发送过于频繁")
    # Of the server that transcribes recordings.
    TOO_SLOW = "too_slow", _("转写服务未在限定时间内答复")
    SERVER_FAULT = "server_fault", _("转写服务繁忙或出错")
    WRONG_SERVICE = "wrong_service", _("该地址没有所需的转写服务")
    MODEL_OR_FORMAT = "model_or_format", _("转写服务不接受该模型名称或录音格式")
    UNREADABLE_ANSWER = "unreadable_answer", _("转写服务返回的内容无法使用")
    NOT_ENCRYPTED = "not_encrypted", _("转写服务不在内网，且连接未加密")
    NO_SPEECH = "no_speech", _("没有识别出文字")

    @property
    def is_permanent(self) -> bool:
        """Return whether sending the same message again is useless until somebody has mended something."""
        return self not in _PASSING

    @property
    def is_channel_fault(self) -> bool:
        """Return whether one such failure proves that messages to everybody else would fail too."""
        return self not in _OF_ONE_MESSAGE

    @property
    def is_lost_on_the_way(self) -> bool:
        """Return whether the provider had accepted the message, so that accepting another proves nothing."""
        return self in {Failure.NOT_DELIVERED, Failure.PROVIDER_FAILED, Failure.UNREGISTERED}

    def generalise(self) -> Failure:
        """Return the cause to name when it is the same for everybody, and so is no recipient's fault."""
        if self is Failure.NOT_DELIVERED:
            return Failure.PROVIDER_FAILED
        if self in {Failure.BAD_ADDRESS, Failure.BLOCKED, Failure.TOO_OFTEN}:
            return Failure.REFUSED
        return self

    def describe(self, code: str = "") -> str:
        """Return the cause in words, with the provider's error code if there is one."""
        if not code:
            return str(self.label)
        return gettext("%(cause)s（错误码 %(code)s）") % {"cause": self.label, "code": code}


_PASSING = {
    Failure.RATE_LIMITED,
    Failure.NO_ANSWER,
    Failure.CERTIFICATE,
    Failure.CLOCK,
    Failure.REFUSED,
    Failure.TOO_OFTEN,
    Failure.TOO_SLOW,
    Failure.SERVER_FAULT,
}
_OF_ONE_MESSAGE = {
    Failure.REFUSED,
    Failure.PROVIDER_FAILED,
    Failure.RATE_LIMITED,
    Failure.UNREGISTERED,  # each carrier keeps its own register
    Failure.NOT_MOBILE,
    Failure.BAD_ADDRESS,
    Failure.BLOCKED,
    Failure.NOT_DELIVERED,
    Failure.CONTENT,
    Failure.TOO_OFTEN,
    Failure.NO_SPEECH,
}
