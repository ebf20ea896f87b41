"""The model of a community's logo and colours: four choices, from which everything else is derived."""

from __future__ import annotations

from django.db import models

from mulin.engines import identity


class Identity(models.Model):
    """A community's logo and colours; `version` counts changes, so image URLs can be cached for ever."""

    place = models.OneToOneField("places.Place", on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    name = models.CharField(max_length=20)
    name_en = models.CharField(max_length=60, blank=True)
    hue = models.PositiveSmallIntegerField()
    motif = models.CharField(max_length=20)
    version = models.PositiveIntegerField(default=1)
    chosen_by = models.CharField(max_length=60)
    chosen_at = models.DateTimeField()

    def __str__(self) -> str:
        return self.name

    @property
    def face(self) -> identity.Face:
        """Return the logo choices as the identity engine's `Face`."""
        return identity.Face(self.name, self.name_en, self.hue, self.motif)
