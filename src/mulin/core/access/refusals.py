"""The exceptions for refused sign-ins and access changes: one class per reason, with a default message."""

from __future__ import annotations

from django.utils.translation import gettext as _

from mulin.core.refusals import Refusal


class Refused(Refusal):
    """A refused sign-in or access change; the message can be shown to the user as it is."""

    def __init__(self, message: str = "") -> None:
        super().__init__(message or self.sentence())

    def sentence(self) -> str:
        """Return the default message."""
        return _("现在不能这样做。")


class TooManyTries(Refused):
    """The rate limit for attempts in this window is used up."""

    def sentence(self) -> str:
        return _("试的次数太多了，请过一刻钟再试，或者打电话给社区。")


class WrongPassword(Refused):
    """The username or password is wrong; the message does not say which."""

    def sentence(self) -> str:
        return _("登录名或密码不对，请再看一遍。")


class WrongCode(Refused):
    """The second factor's code is wrong or was already used."""

    def sentence(self) -> str:
        return _("验证码不对，或者已经用过、过期了。请核对后再输入。")


class FirstPasswordExpired(Refused):
    """The printed initial password was not used in time."""

    def sentence(self) -> str:
        return _("这个初始密码已经过期，请找管理员重新打印一个。")


class WeakPassword(Refused):
    """The new password is too easy; the message says why."""


class BadLogin(Refused):
    """A login cannot be created, changed or disabled as requested; the message says why."""


class BadGrant(Refused):
    """A role cannot be granted or revoked as requested; the message says why."""


class LastSteward(Refused):
    """The change would leave no administrator to manage logins."""

    def sentence(self) -> str:
        return _("这是最后一位管理员。请先请另一位同事当管理员。")


class BadPin(Refused):
    """The PIN is not six digits, or is too easy to guess."""

    def sentence(self) -> str:
        return _("密码要六位数字，不要用生日、连号或重复的数字。")


class WrongCard(Refused):
    """The card does not exist or the PIN is wrong; the message does not say which."""

    def sentence(self) -> str:
        return _("卡或密码不对，请再试一次。连错五次，卡会锁住。")


class CardLocked(Refused):
    """The card is locked after five wrong PINs in a row."""

    def sentence(self) -> str:
        return _("这张卡连错五次，已经锁住。请带上它到社区柜台解锁，或者打电话给社区。")


class LinkSpent(Refused):
    """The one-time link is used, expired or unknown."""

    def sentence(self) -> str:
        return _("这个链接已经用过或者过期了。请让社区再发一个。")


class ShownOnce(Refused):
    """A form was submitted twice; its secret was shown the first time and is not stored."""

    def sentence(self) -> str:
        return _("刚才已经办好了，密码只显示那一次。如果没有印出来，请重新办一次。")
