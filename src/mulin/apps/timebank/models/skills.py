"""The model of a skill that a resident offers."""

from __future__ import annotations

import uuid

from django.db import models

from mulin.apps.timebank.models.helps import Service
from mulin.core.db.choices import CurrentChoices


class Skill(models.Model):
    """A resident's standing offer of a skill under a chosen name; withdrawing consent to publish deletes it."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
    called = models.CharField(max_length=20)  # the name shown in public, such as 老周
    service = models.CharField(max_length=12, choices=CurrentChoices(Service))
    words = models.CharField(max_length=120)  # the resident's own description of the skill
    agreed_at = models.DateTimeField()  # when the resident consented to publishing
    recorded_by = models.CharField(max_length=60)
