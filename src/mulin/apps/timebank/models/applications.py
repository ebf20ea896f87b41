"""The model of an application that a worker must decide before the ledger changes."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.timebank.models.helps import Service
from mulin.core.db.choices import CurrentChoices


class Relation(models.TextChoices):
    """A relative's relation to a card holder; the values are the keys of `relatives` in the rules."""

    SPOUSE = "spouse", _("配偶")
    PARENT = "parent", _("父母")
    CHILD = "child", _("子女")
    GRANDPARENT = "grandparent", _("祖父母、外祖父母")


class Application(models.Model):
    """An application to change a time-bank card, entered by one person and decided by another.

    It asks for hours from the public pool, a gift to a relative, a service, a debt to be written off, expired
    hours to be cleared, an old balance to be credited, or the card to be closed. `uuid` is its key in the ledger.
    `entered_by` and `decided_by` are references, so that nobody decides an application that they entered.
    """

    class Kind(models.TextChoices):
        """The change that an application asks for."""

        GRANT = "grant", _("申请公益时间池资助")
        GIFT = "gift", _("转给亲属")
        REDEEM = "redeem", _("兑换服务")
        WRITEOFF = "writeoff", _("减免所欠时长")
        LAPSE = "lapse", _("清除过期时长")
        CLOSE = "close", _("注销储蓄卡")
        CARRY = "carry", _("原有余额转入")

    class State(models.TextChoices):
        """The state of an application."""

        ASKED = "asked", _("待审核")
        DONE = "done", _("已办理")
        REFUSED = "refused", _("未同意")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    kind = models.CharField(max_length=10, choices=CurrentChoices(Kind))
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.ASKED)
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    minutes = models.PositiveIntegerField()
    # The relative who receives a gift, or the heir.
    to = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="+")
    relation = models.CharField(max_length=12, blank=True, choices=CurrentChoices(Relation))
    service = models.CharField(max_length=12, blank=True, choices=CurrentChoices(Service))
    words = models.CharField(max_length=200, blank=True)  # the applicant's need or reason
    asked_at = models.DateTimeField()
    ask_recorded_at = models.DateTimeField(null=True)  # when it was typed, if on a later day
    entered_by = models.CharField(max_length=60)
    decided_at = models.DateTimeField(null=True)
    decided_by = models.CharField(max_length=60, blank=True)
    why = models.CharField(max_length=200, blank=True)  # why it was declined
