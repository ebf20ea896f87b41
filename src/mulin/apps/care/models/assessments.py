"""Models of needs assessments, helpers and bans; needs, skills and tips are codes (`rules.codes`), never text."""

from __future__ import annotations

import uuid
from datetime import date

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.rules import codes
from mulin.core.db.choices import CurrentChoices


class Assessment(models.Model):
    """An assessment of a resident's needs, made on one day and valid until it expires or is renewed.

    A person has one current assessment; `ended_at` is set when it is renewed or withdrawn. While
    `paused_until` is set no visit is due; on that day a worker asks whether the resident is home again.

    Without `expires_on`, the resident came in with an existing pair and nobody has assessed her yet. `assessed_on`
    is then the day of entering and `risk` the lowest; neither is shown.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="assessments")
    needs = models.CharField(max_length=120)
    tips = models.CharField(max_length=60, blank=True)  # what a visitor must know (`codes.TIPS`)
    risk = models.PositiveSmallIntegerField(choices=CurrentChoices(codes.RISKS))
    every = models.PositiveSmallIntegerField(choices=CurrentChoices(codes.VISIT_INTERVALS))  # days between two visits
    slots = models.CharField(max_length=60, blank=True)  # when visits suit (`codes.SLOTS`)
    dialect = models.CharField(max_length=10, choices=CurrentChoices(codes.DIALECTS), blank=True)
    only_sex = models.CharField(
        max_length=1, choices=CurrentChoices([("f", _("仅限女性")), ("m", _("仅限男性"))]), blank=True
    )
    assessed_on = models.DateField()
    expires_on = models.DateField(null=True, blank=True)
    assessed_by = models.CharField(max_length=60)
    recorded_at = models.DateTimeField(null=True, blank=True)  # the time of typing; earlier versions did not store it
    paused_until = models.DateField(null=True, blank=True)
    ended_at = models.DateTimeField(null=True, blank=True)
    end_recorded_at = models.DateTimeField(null=True, blank=True)  # when the end of care was typed; not on renewal

    class Meta:
        constraints = [
            models.UniqueConstraint(fields=["person"], condition=models.Q(ended_at=None), name="one_assessment_stands"),
            models.CheckConstraint(
                condition=models.Q(expires_on__gt=models.F("assessed_on")), name="assessment_expires_after_its_day"
            ),
        ]

    @property
    def risk_label(self) -> str:
        """Return the care level as pages show it."""
        return str(codes.RISK_LABELS[self.risk] if self.expires_on else _("未评估"))

    @property
    def known_assessed_on(self) -> date | None:
        """Return the day of the assessment if one was made, for display."""
        return self.assessed_on if self.expires_on else None


class Helper(models.Model):
    """A resident or guest who helps others (帮扶人), with capacity, skills, available times and training expiry.

    The photo is shown to the households that the helper visits, for as long as the helper consents.
    """

    class Kind(models.TextChoices):
        """The role in which somebody helps."""

        PARTY = "party", _("党员")
        VOLUNTEER = "volunteer", _("义工")
        NEIGHBOUR = "neighbour", _("邻居")
        STUDENT = "student", _("学生")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    person = models.OneToOneField("people.Person", on_delete=models.CASCADE, related_name="helper")
    kind = models.CharField(max_length=10, choices=CurrentChoices(Kind))
    capacity = models.PositiveSmallIntegerField(default=1)
    skills = models.CharField(max_length=120, blank=True)
    dialects = models.CharField(max_length=40, blank=True)
    slots = models.CharField(max_length=60, blank=True)  # when the helper is free (`codes.SLOTS`)
    sex = models.CharField(max_length=1, choices=CurrentChoices([("f", _("女")), ("m", _("男"))]), blank=True)
    trained_until = models.DateField(null=True, blank=True)  # None if nobody has said
    added_at = models.DateTimeField()
    added_by = models.CharField(max_length=60)
    left_at = models.DateTimeField(null=True, blank=True)
    end_recorded_at = models.DateTimeField(null=True, blank=True)  # when the retirement was typed, if known
    away_from = models.DateField(null=True, blank=True)
    away_until = models.DateField(null=True, blank=True)  # the last day of the absence
    photo = models.ForeignKey("records.Attachment", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    photo_agreed_at = models.DateTimeField(null=True, blank=True)

    class Meta:
        constraints = [
            models.CheckConstraint(condition=models.Q(capacity__gte=1, capacity__lte=3), name="helper_has_room"),
            models.CheckConstraint(
                condition=models.Q(photo=None) | models.Q(photo_agreed_at__isnull=False),
                name="helper_shown_since_she_agreed",
            ),
        ]

    @property
    def when(self) -> list[codes.Text]:
        """Return the labels of the helper's available times."""
        return codes.list_code_labels(self.slots, codes.SLOTS)


class Ban(models.Model):
    """A ban on pairing a helper with a resident, whoever asked for it; the reason is confidential (sealed)."""

    class Side(models.TextChoices):
        """The party that asked for a ban."""

        HELPER = "helper", _("帮扶人")
        HOME = "home", _("帮扶对象")
        OFFICE = "office", _("社区")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    helper = models.ForeignKey(Helper, on_delete=models.CASCADE, related_name="bans")
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
    side = models.CharField(max_length=10, choices=CurrentChoices(Side))
    reason = models.OneToOneField("records.Sealed", on_delete=models.PROTECT, related_name="+")
    set_at = models.DateTimeField()
    set_by = models.CharField(max_length=60)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["helper", "person"], name="kept_apart_once")]
