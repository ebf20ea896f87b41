"""The permit or registration under which a place prints."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices


class Permit(models.Model):
    """A printing permit; printed issues refer to it, so a wrong one is retired and entered again."""

    class Kind(models.TextChoices):
        """The kinds of permit: internal material or a publicly distributed newspaper."""

        INTERNAL = "internal", _("内部资料（准印证）")
        REGISTERED = "registered", _("公开发行的报纸（国内统一连续出版物号）")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    kind = models.CharField(max_length=10, choices=CurrentChoices(Kind))
    name = models.CharField(max_length=12)
    number = models.CharField(max_length=40)
    starts_on = models.DateField()
    ends_on = models.DateField()
    printer = models.CharField(max_length=40)
    readers = models.CharField(max_length=30, blank=True)  # to whom internal material may be sent
    copies = models.PositiveIntegerField(null=True)
    record = models.CharField(max_length=120, blank=True)  # a newspaper's imprint (版本记录)
    set_by = models.CharField(max_length=60)
    set_at = models.DateTimeField()
    retired_at = models.DateTimeField(null=True)

    @property
    def internal(self) -> bool:
        """Return whether issues printed under this permit are withheld from the public."""
        return self.kind == self.Kind.INTERNAL

    @property
    def licence(self) -> str:
        """Return the permit line printed on the front page."""
        if self.internal:
            return f"准印证号：{self.number}　内部资料，免费交流"
        return f"国内统一连续出版物号：{self.number}"
