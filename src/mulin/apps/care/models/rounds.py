"""Models of rounds: lists of residents to visit, telephone or assess for pairing."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _


class Round(models.Model):
    """A visiting round in one community; `handler` names its assignee, or is empty for the grid workers."""

    class Kind(models.TextChoices):
        """The kind of work that a visiting round does for each resident on its list."""

        VISIT = "visit", _("上门走访")
        CALL = "call", _("电话联系")
        PAIRING = "pairing", _("结对候选")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    kind = models.CharField(max_length=10, choices=Kind.choices)
    title = models.CharField(max_length=40)
    place_path = models.CharField(max_length=120, db_index=True)
    due_on = models.DateField()
    handler = models.CharField(max_length=60, blank=True)
    made_at = models.DateTimeField()
    made_by = models.CharField(max_length=60)
    closed_at = models.DateTimeField(null=True, blank=True)

    def __str__(self) -> str:
        return self.title


class Stop(models.Model):
    """One resident on a visiting round, with the last attempt's outcome; open until reached or skipped."""

    class Outcome(models.TextChoices):
        """The outcome of an attempt to reach a resident."""

        REACHED = "reached", _("联系上了")
        MISSED = "missed", _("没联系上")
        SKIPPED = "skipped", _("不需要")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    round = models.ForeignKey(Round, on_delete=models.CASCADE, related_name="stops")
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
    outcome = models.CharField(max_length=10, choices=Outcome.choices, blank=True)
    noted_at = models.DateTimeField(null=True, blank=True)
    noted_by = models.CharField(max_length=60, blank=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["round", "person"], name="once_in_a_round")]
