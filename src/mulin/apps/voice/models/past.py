"""What reports of past months need, and today's rows of a report or matter do not say."""

from __future__ import annotations

from django.db import models

from mulin.apps.voice.models.matters import Matter


class Escalation(models.Model):
    """A step of escalation (逾期上报) at the time when it fell due, by the days on which the matter's steps happened.

    The entries "late_told" say when Mulin told the next level, which depends on when those steps were typed. A matter
    that is overdue also has the steps that lie ahead.
    """

    matter = models.ForeignKey(Matter, on_delete=models.PROTECT, related_name="escalations")
    step = models.PositiveSmallIntegerField()
    at = models.DateTimeField(db_index=True)


class FormerPlace(models.Model):
    """Where a report or matter lay `until` it followed a place that was moved or merged.

    A matter's path is its public place, a report's only the community. A row whose change was undone does not count.
    """

    thread = models.ForeignKey("records.Thread", on_delete=models.PROTECT, related_name="+")
    change = models.ForeignKey("places.PlaceChange", on_delete=models.CASCADE, related_name="+")
    place_path = models.CharField(max_length=120)
    until = models.DateTimeField()
