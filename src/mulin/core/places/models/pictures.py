"""Models of a community's own picture of its neighbourhood, on which it draws where it has no street map."""

from __future__ import annotations

import uuid

from django.db import models

from mulin.core.places.picture_frames import PictureFrame, has_invented_position


class MapPicture(models.Model):
    """A community's picture (底图) and its place on the ground, which stays when the file is deleted.

    The file is for staff alone: it is never public, printed or exported. Nothing can be marked until there is a scale.
    """

    FILE_ROLE = "map-picture"

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    place_path = models.CharField(max_length=120, db_index=True)  # the community
    file = models.ForeignKey("records.Attachment", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    name = models.CharField(max_length=120, blank=True)  # of the uploaded file
    source = models.CharField(max_length=200, blank=True)
    review_number = models.CharField(max_length=60, blank=True)  # 审图号
    width = models.PositiveIntegerField()
    height = models.PositiveIntegerField()

    origin_lon_e7 = models.IntegerField(default=0)
    origin_lat_e7 = models.IntegerField(default=0)
    metres_per_pixel = models.FloatField(null=True, blank=True)
    rotation = models.FloatField(default=0)
    scale_pixels = models.TextField(default="[]")  # JSON: the two pixels that are `scale_metres` apart
    scale_metres = models.FloatField(null=True, blank=True)

    is_aligned = models.BooleanField(default=False)
    # The picture to which it was aligned, and with which it moves; none if that was to real coordinates.
    anchor = models.ForeignKey("self", on_delete=models.SET_NULL, null=True, blank=True, related_name="followers")

    is_published = models.BooleanField(default=False)
    first_published_on = models.DateField(null=True, blank=True)  # the walls of that day count for all days before it
    added_at = models.DateTimeField()

    class Meta:
        ordering = ["pk"]

    def __str__(self) -> str:
        return self.name

    @property
    def has_scale(self) -> bool:
        """Return whether the picture's scale is known."""
        return self.metres_per_pixel is not None

    @property
    def has_invented_origin(self) -> bool:
        """Return whether the picture's place on earth is unknown."""
        return has_invented_position(self.origin_lon_e7, self.origin_lat_e7)

    @property
    def frame(self) -> PictureFrame:
        """Return what converts between pixels and points; without a scale, a pixel stands for a metre."""
        origin = (self.origin_lon_e7, self.origin_lat_e7)
        return PictureFrame(self.width, self.height, origin, self.metres_per_pixel or 1.0, self.rotation)


class PicturePin(models.Model):
    """A point that was clicked on a picture: the buildings and facilities exactly there move with the picture.

    `typed_lon_e7` and `typed_lat_e7` are the real coordinates that the click replaced, which return when it is undone.
    """

    picture = models.ForeignKey(MapPicture, on_delete=models.CASCADE, related_name="pins")
    subject = models.UUIDField(unique=True)  # the building or facility that was placed
    lon_e7 = models.IntegerField()
    lat_e7 = models.IntegerField()
    typed_lon_e7 = models.IntegerField(null=True, blank=True)
    typed_lat_e7 = models.IntegerField(null=True, blank=True)

    @property
    def typed_point(self) -> tuple[int, int] | None:
        """Return the real coordinates that the click replaced, if there were any."""
        if self.typed_lon_e7 is None or self.typed_lat_e7 is None:
            return None
        return self.typed_lon_e7, self.typed_lat_e7


class DeclaredAbsence(models.Model):
    """A statement that a community has no facility of a need nearby (附近没有), or that an estate has no wall."""

    place_path = models.CharField(max_length=120, db_index=True)
    need = models.CharField(max_length=20, blank=True)  # empty for an estate's wall
    declared_on = models.DateField()
