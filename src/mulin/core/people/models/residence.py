"""Models for a door's use and owner, and a record's open reviews."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices
from mulin.core.people.rules.choices import DoorUse


class Dwelling(models.Model):
    """The use of a flat or house, and its owner (房东), who is a guest if living elsewhere.

    `corrected_by_hand` says that a worker set the present values, so that an import asks before it replaces them.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    door = models.OneToOneField("places.Place", on_delete=models.CASCADE, related_name="dwelling")
    use = models.CharField(max_length=8, choices=CurrentChoices(DoorUse), blank=True)
    owner = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    corrected_by_hand = models.BooleanField(default=False)

    def __str__(self) -> str:
        return self.door.title


class RecordReview(models.Model):
    """A question about a resident's record that follows from a change; it is a task until a worker answers it.

    `other_path` is the community that handed the record over, or that says the resident now lives there.
    """

    class Reason(models.TextChoices):
        """The reason for a review; the labels are shown in tasks, so they name no mark."""

        LEFT_ALONE = "left_alone", _("户内仅剩一人")
        NOT_ALONE = "not_alone", _("户内新增成员")
        NO_HEAD = "no_head", _("该户无户主")
        ARRIVED = "arrived", _("档案从其他社区转来")
        CLAIMED = "claimed", _("本人可能已搬到其他社区")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
    reason = models.CharField(max_length=12, choices=CurrentChoices(Reason))
    other_path = models.CharField(max_length=120, blank=True)
    opened_at = models.DateTimeField()
