"""The model of a change to a place."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices


class PlaceChange(models.Model):
    """A renaming, ending, move or merge of a place.

    `target` is the place that it was moved to or merged into. `steps` is JSON that says how to undo the change; it
    holds keys and paths, and nothing about a person.
    """

    class Kind(models.TextChoices):
        """What happened to the place."""

        RENAMED = "renamed", _("更名")
        ENDED = "ended", _("拆除或停用")
        MOVED = "moved", _("调整归属")
        DOUBLE = "double", _("合并重复登记")
        MERGED = "merged", _("社区合并")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    kind = models.CharField("变更类别", max_length=10, choices=CurrentChoices(Kind))
    place = models.ForeignKey("places.Place", on_delete=models.CASCADE, related_name="changes", verbose_name="地点")
    target = models.ForeignKey(
        "places.Place", on_delete=models.CASCADE, null=True, blank=True, related_name="+", verbose_name="去向"
    )
    on = models.DateField("变更日期")
    before = models.CharField("变更前", max_length=250)
    after = models.CharField("变更后", max_length=250, blank=True)
    steps = models.TextField("撤销步骤", default="{}")
    at = models.DateTimeField("登记时间")
    undone_at = models.DateTimeField("撤销时间", null=True, blank=True)

    def __str__(self) -> str:
        return f"{self.before} → {self.after}" if self.after else self.before
