"""Models of speeches and remarks at a meeting."""

from __future__ import annotations

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices


class Side(models.TextChoices):
    """The side that a speaker takes: for, against, or asking a question."""

    FOR = "for", _("赞成")
    AGAINST = "against", _("反对")
    ASK = "ask", _("提问")


class Speech(models.Model):
    """A request for the floor, which became a speech if `spoke_at` is set; its gist is private and erasable."""

    class State(models.TextChoices):
        """The state of a request for the floor."""

        ASKED = "asked", _("待发言")
        SPOKEN = "spoken", _("已发言")
        WAIVED = "waived", _("放弃发言")

    uuid = models.UUIDField(unique=True)
    meeting = models.ForeignKey("meetings.Meeting", on_delete=models.PROTECT, related_name="speeches")
    order = models.PositiveSmallIntegerField()  # the number of the agenda item
    seat = models.ForeignKey("meetings.Attendance", on_delete=models.PROTECT, related_name="speeches")
    side = models.CharField(max_length=8, choices=CurrentChoices(Side))
    state = models.CharField(max_length=8, choices=CurrentChoices(State))
    asked_at = models.DateTimeField()
    spoke_at = models.DateTimeField(null=True, blank=True)
    seconds = models.PositiveIntegerField(default=0)
    gist = models.OneToOneField("records.Sealed", on_delete=models.PROTECT, null=True, related_name="+")

    class Meta:
        indexes = [models.Index(fields=["meeting", "order", "asked_at"], name="speech_in_order")]


class Remark(models.Model):
    """A remark at a meeting that became a resident's report (voice); erasing their shared text affects both."""

    uuid = models.UUIDField(unique=True)
    meeting = models.ForeignKey("meetings.Meeting", on_delete=models.PROTECT, related_name="remarks")
    order = models.PositiveSmallIntegerField(default=0)  # the number of the agenda item, or 0
    number = models.CharField(max_length=24, db_index=True)  # the voice's register number
    seat = models.ForeignKey("meetings.Attendance", on_delete=models.PROTECT, null=True, related_name="remarks")
    text = models.OneToOneField("records.Sealed", on_delete=models.PROTECT, related_name="+")
    at = models.DateTimeField()
