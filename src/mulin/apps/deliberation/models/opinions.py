"""Models of the opinions given at hearings and of appraisals of commitments."""

from __future__ import annotations

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.deliberation.models.room import Side
from mulin.core.db.choices import CurrentChoices


class Opinion(models.Model):
    """An opinion given at a hearing; its text is private and erasable, the answer and reason are public."""

    class Answer(models.TextChoices):
        """The answer to an opinion: adopted, partly adopted or refused."""

        ADOPTED = "adopted", _("采纳")
        PARTLY = "partly", _("部分采纳")
        REFUSED = "refused", _("未采纳")

    uuid = models.UUIDField(unique=True)
    meeting = models.ForeignKey("meetings.Meeting", on_delete=models.PROTECT, related_name="opinions")
    order = models.PositiveSmallIntegerField()  # the number of the agenda item
    seat = models.ForeignKey("meetings.Attendance", on_delete=models.PROTECT, related_name="opinions")
    side = models.CharField(max_length=8, choices=CurrentChoices(Side))
    text = models.OneToOneField("records.Sealed", on_delete=models.PROTECT, related_name="+")
    at = models.DateTimeField()
    answer = models.CharField(max_length=8, choices=CurrentChoices(Answer), blank=True)
    reason = models.TextField(blank=True)
    answered_at = models.DateTimeField(null=True, blank=True)

    class Meta:
        indexes = [models.Index(fields=["meeting", "order", "at"], name="opinion_in_order")]


class Appraisal(models.Model):
    """An attendee's rating of a unit's commitment: felt listened to, problem solved, and how satisfied.

    `duty` is the uuid of the commitment, `number` the matter it belongs to, both as plain data.
    """

    uuid = models.UUIDField(unique=True)
    meeting = models.ForeignKey("meetings.Meeting", on_delete=models.PROTECT, related_name="appraisals")
    order = models.PositiveSmallIntegerField()  # the number of the agenda item
    seat = models.ForeignKey("meetings.Attendance", on_delete=models.PROTECT, related_name="appraisals")
    duty = models.UUIDField(db_index=True)
    number = models.CharField(max_length=24, blank=True, db_index=True)
    heard = models.BooleanField()
    solved = models.BooleanField()
    satisfied = models.PositiveSmallIntegerField()  # from 1 to 5
    at = models.DateTimeField()

    class Meta:
        constraints = [models.UniqueConstraint(fields=["meeting", "duty", "seat"], name="one_appraisal_each")]
