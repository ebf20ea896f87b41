"""The model of what deleted records had added to past figures."""

from __future__ import annotations

from django.db import models


class ErasedCount(models.Model):
    """A number that deleted records had added to a figure on one day; see `core.people.past.erased_counts`.

    `place_path` is a community or the sub-district: a door, an hour or a tag could tell who it was. `count` is negative
    if what is left of the records adds too much, as when a move is forgotten and its new home seems the only one.
    """

    kind = models.CharField(max_length=30)
    place_path = models.CharField(max_length=120)
    day = models.DateField()
    actor = models.CharField(max_length=60, blank=True)  # the worker
    other_path = models.CharField(max_length=120, blank=True)  # the other community of a move
    previous_on = models.DateField(null=True, blank=True)  # of somebody who counts once in a period
    count = models.IntegerField()

    class Meta:
        indexes = [models.Index(fields=["kind", "day"], name="erased_count_by_day")]
