"""Models of household contacts, requests to get in touch, and emergency access."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices


class Contact(models.Model):
    """The named contact for every household of a place (干群零距离), between two dates.

    For each role the nearest contact counts. The photo is shown only with consent, and deleted as soon as
    that is withdrawn.
    """

    class Role(models.TextChoices):
        """The role in which a contact serves."""

        WORKER = "worker", _("社工")
        GRID = "grid", _("网格员")
        STAIR = "stair", _("楼组长")

    PUBLIC_PHONE_FIELDS = ("phone",)  # see `core.people.queries.details_in_text`

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    role = models.CharField(max_length=10, choices=CurrentChoices(Role))
    name = models.CharField(max_length=60)
    phone = models.CharField(max_length=40)
    hours = models.CharField(max_length=80, blank=True)  # when the contact is on duty, as typed
    starts_on = models.DateField()
    ends_on = models.DateField(null=True, blank=True)
    set_by = models.CharField(max_length=60)
    photo = models.ForeignKey("records.Attachment", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    photo_agreed_at = models.DateTimeField(null=True, blank=True)

    class Meta:
        constraints = [
            models.CheckConstraint(
                condition=models.Q(photo=None) | models.Q(photo_agreed_at__isnull=False), name="shown_since_she_agreed"
            )
        ]

    def __str__(self) -> str:
        return self.name


class Ask(models.Model):
    """A resident's request to be contacted; the response time feeds a public indicator."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    contact = models.ForeignKey(Contact, on_delete=models.CASCADE, related_name="asks")
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
    asked_at = models.DateTimeField()
    answered_at = models.DateTimeField(null=True, blank=True)
    answer_recorded_at = models.DateTimeField(null=True, blank=True)  # set only if the call was typed afterwards
    answered_by = models.CharField(max_length=60, blank=True)

    class Meta:
        constraints = [
            models.UniqueConstraint(
                fields=["contact", "person"], condition=models.Q(answered_at=None), name="asked_once_at_a_time"
            )
        ]


class Emergency(models.Model):
    """One day's emergency access to a household by a worker from another place; a second person reviews it."""

    class Reason(models.TextChoices):
        """The reason for an emergency access, as a code and never free text."""

        SILENT = "silent", _("上门、电话均未联系上")
        HURT = "hurt", _("有人受伤或发病")
        DANGER = "danger", _("火灾、漏气或漏水")
        LOST = "lost", _("找到走失人员")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
    reason = models.CharField(max_length=10, choices=CurrentChoices(Reason))
    opened_by = models.CharField(max_length=60)
    opened_at = models.DateTimeField()
    until = models.DateTimeField()  # when the access ends
    seen_by = models.CharField(max_length=60, blank=True)  # the reviewer
    seen_at = models.DateTimeField(null=True, blank=True)

    class Meta:
        constraints = [
            models.CheckConstraint(
                condition=models.Q(seen_by="") | ~models.Q(seen_by=models.F("opened_by")),
                name="emergency_seen_by_another",
            )
        ]
