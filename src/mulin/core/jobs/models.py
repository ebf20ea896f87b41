"""The model of background jobs."""

from __future__ import annotations

import json
import uuid
from typing import Any

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices


class State(models.TextChoices):
    """The state of a background job."""

    WAITING = "waiting", _("排队中")
    RUNNING = "running", _("进行中")
    DONE = "done", _("已完成")
    FAILED = "failed", _("失败")


class Job(models.Model):
    """A background job, run by a worker outside any request.

    `facts`, `cursor` and `told` are canonical JSON of ids and figures, never names or words (`jobs.payloads`).
    `holder` is a random mark of the worker that has it, `lease_until` when others may take it. `failures` counts what
    was raised, `lost` how often a worker vanished since the last finished step; `failure` is a refusal's sentence or
    the class of an exception, never its text.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4, editable=False)
    kind = models.CharField(max_length=40)
    key = models.CharField(max_length=120, unique=True, null=True)  # noqa: DJ001 - null: many jobs without a key
    asked_by = models.CharField(max_length=60, db_index=True)
    language = models.CharField(max_length=10, blank=True)  # the asker's, for a refusal's sentence
    facts = models.TextField(default="{}")  # the job's arguments
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.WAITING)
    cursor = models.TextField(default="{}")  # where to resume
    told = models.TextField(default="{}")  # the result counters
    done = models.PositiveIntegerField(default=0)  # progress: `done` of `size`
    size = models.PositiveIntegerField(default=0)
    holder = models.CharField(max_length=32, blank=True)
    lease_until = models.DateTimeField(null=True)
    taken = models.PositiveIntegerField(default=0)  # how often a worker has claimed it
    failures = models.PositiveSmallIntegerField(default=0)
    lost = models.PositiveSmallIntegerField(default=0)
    failure = models.CharField(max_length=300, blank=True)
    refused = models.BooleanField(default=False)  # `failure` is a sentence for people
    asked_at = models.DateTimeField()
    due_at = models.DateTimeField()
    began_at = models.DateTimeField(null=True)
    ended_at = models.DateTimeField(null=True)

    class Meta:
        indexes = [
            models.Index(fields=["state", "due_at"]),
            models.Index(fields=["state", "lease_until"]),
            models.Index(fields=["-asked_at"]),
        ]

    def __str__(self) -> str:
        return f"{self.kind} {self.uuid}"

    @property
    def is_over(self) -> bool:
        """Return whether the job is done or has failed for good."""
        return self.state in {State.DONE, State.FAILED}

    @property
    def hundredths(self) -> int:
        """Return the job's progress in percent, 0 while its size is unknown."""
        return min(100, 100 * self.done // self.size) if self.size else 0

    @property
    def asked(self) -> dict[str, Any]:
        """Return the arguments with which the job was queued."""
        return dict(json.loads(self.facts))
