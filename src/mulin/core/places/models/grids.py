"""Models of grids (网格), the areas of grid workers: a grid is a set of places, not a level of the tree."""

from __future__ import annotations

import uuid

from django.db import models


class Grid(models.Model):
    """A grid (a grid worker's area) of one community or village.

    `worker` is the reference of its worker's login, or empty. `phone` is the number that residents are given.
    `name_key` makes 第一网格 and 第1网格 one name.
    """

    PUBLIC_PHONE_FIELDS = ("phone",)  # see `core.people.queries.details_in_text`

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    community = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="grids")
    place_path = models.CharField(max_length=120, db_index=True)
    name = models.CharField(max_length=40)
    name_key = models.CharField(max_length=80)
    worker = models.CharField(max_length=60, blank=True)
    phone = models.CharField(max_length=40, blank=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["community", "name_key"], name="grid_name_in_community")]

    def __str__(self) -> str:
        return self.name


class GridPlace(models.Model):
    """The assignment of a compound, building or door to a grid, with all below it that has no other grid."""

    grid = models.ForeignKey(Grid, on_delete=models.CASCADE, related_name="links")
    place = models.OneToOneField("places.Place", on_delete=models.CASCADE, related_name="grid_link")

    def __str__(self) -> str:
        return str(self.place)
