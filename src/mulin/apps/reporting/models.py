"""The record of a mandatory report."""

from __future__ import annotations

from uuid import uuid4

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices


class ReportKind(models.TextChoices):
    """The kinds of incident that must be reported: child at risk, domestic violence and hardship."""

    CHILD = "child", _("未成年人受到侵害或面临危险")
    VIOLENCE = "violence", _("无民事行为能力人、限制民事行为能力人遭受家庭暴力")
    HARDSHIP = "hardship", _("家庭生活困难，需要救助")


class Authority(models.TextChoices):
    """The authorities that receive mandatory reports."""

    POLICE = "police", _("公安（110 或派出所）")
    CIVIL = "civil", _("民政部门")
    EDUCATION = "education", _("教育部门")
    STREET = "street", _("街道办事处")


class Report(models.Model):
    """An incident that the law requires to be reported to an authority; it is open until `closed_at`.

    It is closed with the `authority` that was told at `reported_at`, or without one by a second person who found that
    there is nothing to report. `outcome` says who took the report, or why there was none.
    """

    uuid = models.UUIDField(unique=True, default=uuid4)
    kind = models.CharField(max_length=10, choices=CurrentChoices(ReportKind))
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="+")
    words = models.OneToOneField("records.Sealed", on_delete=models.PROTECT, related_name="+")
    noted_by = models.CharField(max_length=60)
    noted_at = models.DateTimeField()
    seen_on = models.DateField(null=True)  # the day of the discovery; earlier versions did not ask for it
    authority = models.CharField(max_length=10, choices=CurrentChoices(Authority), blank=True)
    reported_at = models.DateTimeField(null=True)
    outcome = models.OneToOneField("records.Sealed", on_delete=models.PROTECT, null=True, related_name="+")
    checked_on = models.DateField(null=True, blank=True)  # when it was found that there is nothing to report
    closed_by = models.CharField(max_length=60, blank=True)
    closed_at = models.DateTimeField(null=True)
    duty_alerted_at = models.DateTimeField(null=True, blank=True)  # when a gateway took the message
    secretary_alerted_at = models.DateTimeField(null=True, blank=True)
