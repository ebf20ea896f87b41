"""Models of a district's sub-districts, their witnessed codes and alarms, and the exchange of method cards."""

from __future__ import annotations

import json
import uuid
from datetime import datetime, timedelta
from functools import cached_property
from typing import Any

from django.db import models
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices
from mulin.core.i18n.language import choose_localized_name

STALE_AFTER = timedelta(minutes=150)  # streets are read every hour; one round may be missed


class Problem(models.TextChoices):
    """The reasons why a sub-district's response could not be used."""

    UNREACHABLE = "unreachable", _("无法连接。请检查地址和网络，并确认街道的睦邻正在运行。")
    SLOW = "slow", _("连接超时，未收到完整响应。")
    CERTIFICATE = "certificate", _("对方的 HTTPS 证书验证失败，未发送密钥。")
    REFUSED = "refused", _("密钥无效或已被街道作废。请街道重新签发。")
    REDIRECTED = "redirected", _("该地址会跳转到其他地址，无法连接。请改用街道当前的地址。")
    WRONG_HOST = "wrong-host", _("街道不接受该地址。请使用其 MULIN_HOSTS 中配置的地址。")
    TOO_OLD = "too-old", _("该地址没有区级接口。对方不是睦邻，或版本过旧需要升级。")
    TOO_NEW = "too-new", _("街道的版本较新，无法解析响应。请先升级区级睦邻。")
    BUSY = "busy", _("街道的服务器出错或繁忙。")
    TOO_LARGE = "too-large", _("响应数据过大，未采用。")
    INVALID = "invalid", _("响应格式不正确，未采用。")
    KEY_LOST = "key-lost", _("无法解密已保存的密钥，MULIN_SECRET_KEY 可能已更换。请街道重新签发。")
    OTHER = "other", _("该地址属于另一个街道，未采用。")


class Street(models.Model):
    """A sub-district installation connected to this district; a removed one keeps its row, codes and alarms.

    `identity` is the hash of its register's first entry, which no move or restore changes. `token` is encrypted.
    `status`, `figures` and `distances` are its last valid answers as JSON, and `answered_at` is when the last two came.
    `head_seq` and `head_hash` are the last entry of its register that the district saw.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    identity = models.CharField(max_length=64, unique=True)
    name = models.CharField(max_length=200)
    name_en = models.CharField(max_length=200, blank=True)
    address = models.CharField(max_length=200)
    token = models.TextField(blank=True)
    position = models.PositiveIntegerField(default=0)
    added_at = models.DateTimeField()
    removed_at = models.DateTimeField(null=True)
    revision = models.PositiveIntegerField(default=0)  # a poll that began under an earlier revision is discarded
    tried_at = models.DateTimeField(null=True)
    answered_at = models.DateTimeField(null=True)
    problem = models.CharField(max_length=20, choices=CurrentChoices(Problem), blank=True)
    status = models.TextField(blank=True)
    figures = models.TextField(blank=True)
    distances = models.TextField(blank=True)
    head_seq = models.PositiveBigIntegerField(default=0)
    head_hash = models.CharField(max_length=64, blank=True)

    def __str__(self) -> str:
        return self.title

    @property
    def title(self) -> str:
        """Return the sub-district's name in the current language."""
        return choose_localized_name(self.name, self.name_en)

    @property
    def url(self) -> str:
        """Return the URL of the sub-district's detail page."""
        return reverse("district:street", args=[self.uuid])

    @cached_property
    def last_status(self) -> dict[str, Any]:
        """Return the sub-district's last reported version, backup and verification; empty if there is no report."""
        return dict(json.loads(self.status or "{}"))

    def is_stale(self, now: datetime) -> bool:
        """Return whether the last poll failed or no figures have arrived recently."""
        return bool(self.problem) or self.answered_at is None or now - self.answered_at > STALE_AFTER


class WitnessedCode(models.Model):
    """A daily check code as a sub-district reported it to the district; append-only.

    A day gets a further row whenever the answer differs from its last one; `code` is empty if the day was missing.
    """

    street = models.ForeignKey(Street, on_delete=models.PROTECT, related_name="codes")
    day = models.DateField()
    code = models.CharField(max_length=20, blank=True)
    seen_at = models.DateTimeField()

    def __str__(self) -> str:
        return f"{self.day} {self.code}"


class Alarm(models.Model):
    """An alarm that a sub-district's history differs from what the district recorded; it is never deleted.

    `days` counts the days that differ, from `first_day` on. The two `entries_` are the register's length.
    """

    class Kind(models.TextChoices):
        """The kinds of discrepancy that raise an alarm."""

        CHANGED = "changed", _("历史记录被改动")
        SHORTENED = "shortened", _("历史记录缺失")
        REPLACED = "replaced", _("台账被整体替换")
        UNVERIFIED = "unverified", _("街道自检发现问题")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    street = models.ForeignKey(Street, on_delete=models.PROTECT, related_name="alarms")
    kind = models.CharField(max_length=20, choices=CurrentChoices(Kind))
    raised_at = models.DateTimeField()
    first_day = models.DateField(null=True)
    days = models.PositiveIntegerField(default=0)
    entries_before = models.PositiveBigIntegerField(default=0)
    entries_after = models.PositiveBigIntegerField(default=0)
    acknowledged_at = models.DateTimeField(null=True)
    acknowledged_by = models.CharField(max_length=60, blank=True)
    reason = models.CharField(max_length=500, blank=True)

    def __str__(self) -> str:
        return self.get_kind_display()

    @property
    def url(self) -> str:
        """Return the URL of the alarm's detail page."""
        return reverse("district:alarm", args=[self.uuid])


class MethodCard(models.Model):
    """A method card (a written-up way of working) that a sub-district published, as a method file."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    street = models.ForeignKey(Street, on_delete=models.PROTECT, related_name="cards")
    card = models.UUIDField()  # the card's uuid in its sub-district
    revision = models.PositiveSmallIntegerField()
    title = models.CharField(max_length=40)
    home = models.CharField(max_length=120)  # the name of the place where the method originated
    file = models.TextField()

    class Meta:
        constraints = [models.UniqueConstraint(fields=["street", "card"], name="district_card_once")]

    def __str__(self) -> str:
        return self.title


class OfferState(models.TextChoices):
    """The states of a working-method card that the district forwarded to a sub-district."""

    QUEUED = "queued", _("待送达")
    WAITING = "waiting", _("待街道确认")
    TAKEN = "taken", _("已导入")
    DECLINED = "declined", _("未采用")
    UNREADABLE = "unreadable", _("街道未接收")


class Delivery(models.Model):
    """The district's record of one revision of a working-method card sent to another sub-district."""

    card = models.ForeignKey(MethodCard, on_delete=models.CASCADE, related_name="deliveries")
    street = models.ForeignKey(Street, on_delete=models.PROTECT, related_name="deliveries")
    revision = models.PositiveSmallIntegerField()
    state = models.CharField(max_length=12, choices=CurrentChoices(OfferState), default=OfferState.QUEUED)
    asked_at = models.DateTimeField()

    class Meta:
        constraints = [models.UniqueConstraint(fields=["card", "street"], name="district_delivery_once")]

    def __str__(self) -> str:
        return self.get_state_display()


class Offer(models.Model):
    """A working-method card from the district; nothing is published until the sub-district imports it."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    place_path = models.CharField(max_length=120)
    card = models.UUIDField(unique=True)  # the card's uuid in the sub-district that published it
    revision = models.PositiveSmallIntegerField()
    title = models.CharField(max_length=40)
    file = models.TextField()
    state = models.CharField(max_length=12, choices=CurrentChoices(OfferState), default=OfferState.WAITING)
    received_at = models.DateTimeField()

    def __str__(self) -> str:
        return self.title
