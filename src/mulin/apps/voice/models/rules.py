"""Models for dated rules: response deadlines, the minimum sample for rates, and routes to units."""

from __future__ import annotations

import uuid
from datetime import date

from django.db import models

from mulin.apps.voice.rules.deadlines import TimeAllowance

FIRST_RULES = date(2000, 1, 1)  # the rules an installation starts with hold since then


class ResponseClass(models.Model):
    """A dated version of a deadline class: the time within which a unit must commit, deliver or explain.

    One of `hours`, `days` and `working_days` is set. `pause_days` is the total time the clock may be paused;
    `promise_days` is how far ahead a unit may commit without approval. `tell_community`, `tell_office` and
    `tell_leaders` are the hours overdue after which each is notified.
    """

    code = models.CharField(max_length=12)
    name = models.CharField(max_length=40)
    name_en = models.CharField(max_length=40)
    hours = models.PositiveSmallIntegerField(default=0)
    days = models.PositiveSmallIntegerField(default=0)
    working_days = models.PositiveSmallIntegerField(default=0)
    pause_days = models.PositiveSmallIntegerField(default=60)
    promise_days = models.PositiveSmallIntegerField(default=60)
    tell_community = models.PositiveSmallIntegerField(default=24)
    tell_office = models.PositiveSmallIntegerField(default=72)
    tell_leaders = models.PositiveSmallIntegerField(default=168)
    source = models.CharField(max_length=200)
    starts_on = models.DateField()
    ends_on = models.DateField(null=True, blank=True)
    order = models.PositiveSmallIntegerField(default=0)
    set_by = models.CharField(max_length=60, blank=True)
    set_at = models.DateTimeField(null=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["code", "starts_on"], name="response_class_version")]

    @property
    def allowance(self) -> TimeAllowance:
        """Return the time that the class allows."""
        return TimeAllowance(self.hours, self.days, self.working_days)


class RateRule(models.Model):
    """The smallest number of matters for which a percentage is shown, from a date on."""

    least = models.PositiveSmallIntegerField()  # the minimum sample
    source = models.CharField(max_length=200)
    starts_on = models.DateField(unique=True)
    set_by = models.CharField(max_length=60, blank=True)
    set_at = models.DateTimeField(null=True)


class Route(models.Model):
    """A unit's responsibility for a category (or all) at a place and below; it is ended, never edited."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    category = models.CharField(max_length=40, blank=True)
    unit = models.ForeignKey("groups.Group", on_delete=models.PROTECT, related_name="+")
    starts_on = models.DateField()
    ends_on = models.DateField(null=True, blank=True)
    source = models.CharField(max_length=200)
    set_by = models.CharField(max_length=60)
    set_at = models.DateTimeField()
