"""Models of notifications and of a resident's preferences for them."""

from __future__ import annotations

import uuid
from datetime import datetime

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices
from mulin.core.notifications.failures import Failure
from mulin.core.people.former_residents import build_taking_part_filter

BY_NAME = "n"  # begins the number of somebody who is known only by name; register numbers are upper case
DATE_KIND_PREFIX = "dates."  # begins the kind of every message of `appointments`


def build_recipient_filter() -> models.Q:
    """Return a Q that leaves out who has died or moved away, unless they go on taking part."""
    return build_taking_part_filter(column="person")


class Channel(models.TextChoices):
    """The channels through which a resident can be notified."""

    CALL = "call", _("电话通知")
    VISIT = "visit", _("上门通知")
    SMS = "sms", _("短信")
    EMAIL = "email", _("电子邮件")
    WECHAT = "wechat", _("微信")
    NONE = "none", _("不用通知，自行查询")


class Pace(models.TextChoices):
    """How often a resident is notified: at once, daily or weekly."""

    ONCE = "once", _("有进展时立即通知")
    DAY = "day", _("每天最多一次")
    WEEK = "week", _("每周一次")


class Wish(models.Model):
    """A resident's notification preference: channel, address and frequency."""

    person = models.OneToOneField("people.Person", on_delete=models.CASCADE, related_name="told_by")
    way = models.CharField(max_length=10, choices=CurrentChoices(Channel))
    address = models.CharField(max_length=120, blank=True)
    pace = models.CharField(max_length=10, choices=CurrentChoices(Pace), default=Pace.ONCE)
    set_at = models.DateTimeField()
    set_by = models.CharField(max_length=60)


class Notification(models.Model):
    """One message for one person; `number` is the recipient's own register number, `about` that of its topic.

    `kind` names a registered notification kind, `short` holds its short form, `dates` the data that
    `appointments` or its app compares, and `link` the path of a page with more. `announced_at` is set once it was
    handed to a gateway, so that the recipient may have seen some of it.
    """

    class Outcome(models.TextChoices):
        """How a notification ended: told by a worker, sent, read or lapsed."""

        TOLD = "told", _("已告知")
        SENT = "sent", _("已发送")
        READ = "read", _("本人已查看")
        LAPSED = "lapsed", _("已过期")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    app = models.CharField(max_length=20)  # the app that can resolve `number` to a contact
    number = models.CharField(max_length=24, db_index=True)
    about = models.CharField(max_length=24, db_index=True)
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, null=True, related_name="notifications")
    place_path = models.CharField(max_length=120)
    text = models.TextField()
    kind = models.CharField(max_length=40, blank=True, default="")
    short = models.JSONField(default=dict)
    dates = models.JSONField(default=dict)
    link = models.CharField(max_length=200, blank=True, default="")
    stale_at = models.DateTimeField(null=True)  # when the message expires if still undelivered
    announced_at = models.DateTimeField(null=True)
    at = models.DateTimeField()
    way = models.CharField(max_length=10, choices=CurrentChoices(Channel))
    ready_at = models.DateTimeField()  # the earliest time for the next attempt
    tries = models.PositiveSmallIntegerField(default=0)
    done_at = models.DateTimeField(null=True)  # when it was delivered or lapsed; None while pending
    done_recorded_at = models.DateTimeField(null=True)  # when that was typed, if a worker gave an earlier day
    done_by = models.CharField(max_length=60, blank=True)
    outcome = models.CharField(max_length=10, choices=CurrentChoices(Outcome), blank=True)
    # Names a sent message in its provider's receipt, which may still say that it did not arrive.
    receipt_id = models.CharField(max_length=40, blank=True, default="", db_default="")
    receipt_due_at = models.DateTimeField(null=True, db_index=True)  # when to ask next for the receipt of an SMS

    class Meta:
        indexes = [
            models.Index(fields=["done_at", "way", "ready_at"], name="notification_ready"),
            models.Index(fields=["done_at", "place_path"], name="notification_list"),
        ]

    def __str__(self) -> str:
        return f"{self.number} {self.text[:20]}"

    @property
    def needed_by(self) -> datetime | None:
        """Return when the recipient must know: the first date the message mentions, or its expiry."""
        return datetime.fromisoformat(self.dates["first"]) if "first" in self.dates else self.stale_at


DELIVERED_OUTCOMES = (Notification.Outcome.TOLD, Notification.Outcome.SENT, Notification.Outcome.READ)


class ChannelHealth(models.Model):
    """How an outgoing channel last fared. It holds no address, secret or text of a message.

    `channel` is a gateway's `Channel`, "speech", "robot", or "robot:" and the uuid of the unit whose own robot it is.
    """

    channel = models.CharField(max_length=50, unique=True)
    succeeded_at = models.DateTimeField(null=True)
    failed_at = models.DateTimeField(null=True)
    failure = models.CharField(max_length=20, choices=CurrentChoices(Failure), blank=True)
    code = models.CharField(max_length=60, blank=True)  # the provider's error code
    failing_since = models.DateTimeField(null=True)  # set while the channel itself is at fault
    # The latest failures in a row, as marks that tell recipients apart but are too short to name one.
    refused_marks = models.JSONField(default=list)  # since a message was last accepted
    lost_marks = models.JSONField(default=dict)  # accepted in vain, with the time of sending
    last_arrival_sent_at = models.DateTimeField(null=True)  # when the newest message known to have arrived was sent

    def __str__(self) -> str:
        return self.channel

    @property
    def reason(self) -> str:
        """Return the cause of the last failure in words, or "" if there was none."""
        return Failure(self.failure).describe(self.code) if self.failure else ""


class SavedChannel(models.Model):
    """A channel's settings as saved on the page, encrypted as a whole; `channel` is as in `ChannelHealth`."""

    channel = models.CharField(max_length=50, unique=True)
    ciphertext = models.TextField()

    def __str__(self) -> str:
        return self.channel


class Follow(models.Model):
    """A resident's subscription to a public thread; for a meeting, `comes` is the promise to attend."""

    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
    thread = models.ForeignKey("records.Thread", on_delete=models.CASCADE, related_name="+")
    comes = models.BooleanField(default=False)
    at = models.DateTimeField()
    recorded_by = models.CharField(max_length=60)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["person", "thread"], name="follows_once")]


class Setback(models.Model):
    """A promised appointment or service that cannot now be kept; the row lasts that long and names nobody.

    `watch` and `key` identify the arrangement. Once `handled_at` is set, it is no longer a task.
    """

    class Cause(models.TextChoices):
        """The reasons why a promised appointment or service cannot be kept."""

        ROOM_CLOSED = "room_closed", _("场地已停用")
        ROOM_HOURS = "room_hours", _("开放时间已调整，届时场地不开放")
        ROOM_SMALL = "room_small", _("场地容量不足")
        SEATS = "seats", _("名额少于同行报名人数")
        FESTIVAL_DAY = "festival_day", _("所属活动当天已取消，本项尚未调整")
        FESTIVAL_HOURS = "festival_hours", _("所属活动已改期，本项时间需调整")
        NO_LEADER = "no_leader", _("带队人已卸任或不在本地")
        STATION_CLOSED = "station_closed", _("借用点已停用")
        STATION_SHUT = "station_shut", _("交接当天借用点不开放")
        NO_KEEPER = "no_keeper", _("借用点没有管理员")
        NO_COPY = "no_copy", _("已损坏、遗失或剔除")
        ELSEWHERE = "elsewhere", _("图书在其他借用点，需调回")
        NOT_BACK = "not_back", _("上一位借用人尚未归还")
        NOT_BROUGHT = "not_brought", _("暂无人送书上门")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    watch = models.CharField(max_length=40)
    key = models.CharField(max_length=100)
    cause = models.CharField(max_length=20, choices=CurrentChoices(Cause))
    title = models.CharField(max_length=200)
    url = models.CharField(max_length=200)
    place_path = models.CharField(max_length=120)
    since = models.DateTimeField()
    due_on = models.DateField()
    handled_at = models.DateTimeField(null=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["watch", "key"], name="setback_once")]

    def __str__(self) -> str:
        return self.title

    @property
    def reason(self) -> str:
        """Return, in words, why the promised appointment or service cannot be kept."""
        return str(self.Cause(self.cause).label)
