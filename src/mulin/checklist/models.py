"""The model that records whether the installation is still being set up."""

from __future__ import annotations

from django.db import models


class Setup(models.Model):
    """The setup period of a new installation, created with its first account; step progress is not stored."""

    begun_at = models.DateTimeField()
    ended_at = models.DateTimeField(null=True, blank=True)

    def __str__(self) -> str:
        return f"{self.begun_at:%Y-%m-%d}"
