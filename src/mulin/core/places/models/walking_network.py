"""Models of the path network and of local corrections to it."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices


class Survey(models.Model):
    """One import of the walking network, stored whole as the engine's arrays in `data`; the newest applies.

    Nobody queries a single way, so separate rows would only have to be put together again.
    """

    source = models.CharField(max_length=200)
    credit = models.CharField(max_length=120, blank=True)  # the attribution that a map made from it must show
    ways = models.PositiveIntegerField()  # the number of ways in `data`
    data = models.BinaryField()
    added_by = models.CharField(max_length=60)
    added_at = models.DateTimeField()


class EditKind(models.TextChoices):
    """The kind of a local correction to the walking network: a gate, a path, a ramp or a closure.

    Walls and rivers are only drawn on a picture, and gates there too.
    """

    GATE = "gate", _("出入口")
    PATH = "path", _("小路")
    RAMP = "ramp", _("台阶旁有坡道")
    CLOSED = "closed", _("施工封闭")
    WALL = "wall", _("围墙")
    RIVER = "river", _("河流或有护栏的马路")


class WayEdit(models.Model):
    """A dated local correction to the walking network, or a mark on a `picture`, which alone can be moved.

    `points` is JSON text, [[lon_e7, lat_e7], …]: one point, or the course of a path or wall.
    `hours` are those of a gate.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    kind = models.CharField(max_length=10, choices=CurrentChoices(EditKind))
    place_path = models.CharField(max_length=120, db_index=True)
    picture = models.ForeignKey("places.MapPicture", on_delete=models.CASCADE, null=True, blank=True, related_name="+")
    name = models.CharField(max_length=80, blank=True)
    points = models.TextField()
    steps = models.BooleanField(default=False)  # a path that is stairs
    hours = models.CharField(max_length=200, blank=True)
    source = models.CharField(max_length=200)
    starts_on = models.DateField()
    ends_on = models.DateField(null=True, blank=True)
    set_by = models.CharField(max_length=60)
    set_at = models.DateTimeField()


class MapVersion(models.Model):
    """A single row whose token changes with any path, facility or building, to invalidate cached walking maps."""

    token = models.CharField(max_length=36)
