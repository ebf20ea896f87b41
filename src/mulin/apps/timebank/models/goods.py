"""The model of the goods that a community hands out for saved hours."""

from __future__ import annotations

import uuid

from django.db import models


class Goods(models.Model):
    """One item on a community's list. Ledger rows refer to it, so a new price is a new row and none is deleted."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    name = models.CharField("物品名称", max_length=30)
    minutes = models.PositiveIntegerField("每份所需分钟数")
    source = models.CharField("依据", max_length=100)
    set_by = models.CharField(max_length=60)
    set_at = models.DateTimeField()
    withdrawn_on = models.DateField("下架日期", null=True, blank=True)
