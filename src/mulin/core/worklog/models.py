"""Models of what staff write down about a meeting or an activity, and of files that wait for a short time."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices


class Category(models.TextChoices):
    """The kinds of event by which an office files its records."""

    TALK = "talk", _("恳谈议事")
    ACTIVITY = "activity", _("社区活动")
    SERVICE = "service", _("志愿服务")
    PARTY_DAY = "party_day", _("主题党日")
    PARTY_MEETING = "party_meeting", _("三会一课")
    WORK = "work", _("工作会议")


PARTY_CATEGORIES = (Category.PARTY_DAY, Category.PARTY_MEETING)


class PartyForm(models.TextChoices):
    """The three meetings and the lecture of a branch (三会一课); one event may count as several."""

    ASSEMBLY = "assembly", _("党员大会")
    COMMITTEE = "committee", _("支委会")
    SUBGROUP = "subgroup", _("党小组会")
    LECTURE = "lecture", _("党课")


class Writeup(models.Model):
    """The staff's private account of one meeting, or of one date of an activity.

    The event itself, with its day and attendance, stays in its app. `order` is the activity's date, and 0 for a
    meeting. `counts_as` holds codes of `PartyForm`, separated by blanks.
    """

    thread = models.ForeignKey("records.Thread", on_delete=models.PROTECT, related_name="+")
    order = models.PositiveSmallIntegerField(default=0)
    category = models.CharField(max_length=16, choices=CurrentChoices(Category))
    counts_as = models.CharField(max_length=60, blank=True)
    agreed = models.TextField(blank=True)  # what was agreed (议定事项), one point a line
    notified_on = models.DateField(null=True, blank=True)
    needs_photos = models.BooleanField(default=True)
    needs_sheet = models.BooleanField(default=True)
    version = models.PositiveIntegerField(default=0)
    recorded_by = models.CharField(max_length=60)
    recorded_at = models.DateTimeField()
    proceedings = models.TextField(blank=True, default="", db_default="")  # see `proceedings.py`
    deleted_facts = models.TextField(blank=True, default="", db_default="")  # see `deleted.py`
    deleted_at = models.DateTimeField(null=True, blank=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["thread", "order"], name="one_writeup_per_event")]


class Note(models.Model):
    """One point of what was said or done; `report_number` and `report_words` name the report made from it."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    writeup = models.ForeignKey(Writeup, on_delete=models.CASCADE, related_name="notes")
    position = models.PositiveSmallIntegerField()
    text = models.TextField()
    report_number = models.CharField(max_length=24, blank=True, db_index=True)
    report_words = models.CharField(max_length=36, blank=True, db_index=True)  # the uuid of its sealed text

    class Meta:
        ordering = ["position", "pk"]


class TemporaryFile(models.Model):
    """A file kept for a day: a photo of a form that asked a question before saving, or a file made for download.

    `token` is the form's token or the job's uuid, and `owner` the reference of the only user who may use the file.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    owner = models.CharField(max_length=60)
    token = models.CharField(max_length=80, db_index=True)
    role = models.CharField(max_length=10)  # a photo, a signed sheet or a ZIP
    content_type = models.CharField(max_length=100)
    width = models.PositiveIntegerField(null=True)
    height = models.PositiveIntegerField(null=True)
    stored_at = models.DateTimeField()

    @property
    def path(self) -> str:
        """Return the file's name in the storage."""
        return f"worklog/{self.uuid.hex}.tmp"
