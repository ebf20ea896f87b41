"""The model of the tree of places."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices
from mulin.core.i18n.language import is_english_active
from mulin.core.places import address


class Kind(models.TextChoices):
    """The kind of a place, from sub-district down to door."""

    STREET = "street", _("街道")
    COMMUNITY = "community", _("社区")
    VILLAGE = "village", _("村")
    COMPOUND = "compound", _("小区")
    HAMLET = "hamlet", _("自然村")
    BUILDING = "building", _("楼栋")
    DOOR = "door", _("户")


class Estate(models.TextChoices):
    """The type of a housing compound, by which indicators are broken down; set on places, never on people."""

    RESETTLED = "resettled", _("安置小区")
    OLD = "old", _("老旧小区")


LEVEL = {
    Kind.STREET: 0,
    Kind.COMMUNITY: 1,
    Kind.VILLAGE: 1,
    Kind.COMPOUND: 2,
    Kind.HAMLET: 2,
    Kind.BUILDING: 3,
    Kind.DOOR: 4,
}


class Place(models.Model):
    """A node of the place tree; `path` joins the codes from the street down (`BG/GH/3/201/`) for prefix queries.

    Coordinates are WGS-84 in units of 1e-7 degree; `shape` is GeoJSON text.
    """

    PUBLIC_PHONE_FIELDS = ("phone",)  # see `core.people.queries.details_in_text`

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    kind = models.CharField(max_length=12, choices=CurrentChoices(Kind))
    parent = models.ForeignKey("self", on_delete=models.PROTECT, null=True, blank=True, related_name="children")
    code = models.CharField(max_length=20)
    path = models.CharField(max_length=120, unique=True)
    name = models.CharField(max_length=80)
    name_key = models.CharField(max_length=80, db_index=True)  # the name normalised for searching
    name_en = models.CharField(max_length=120, blank=True)
    phone = models.CharField(max_length=40, blank=True)
    lat_e7 = models.IntegerField(null=True, blank=True)
    lon_e7 = models.IntegerField(null=True, blank=True)
    shape = models.TextField(blank=True)
    estate = models.CharField(max_length=10, choices=CurrentChoices(Estate), blank=True, default="", db_default="")

    class Meta:
        constraints = [models.UniqueConstraint(fields=["parent", "code"], name="place_code_among_siblings")]
        indexes = [models.Index(fields=["kind", "path"], name="place_kind")]  # fifteen communities among all doors

    def __str__(self) -> str:
        return self.title

    @property
    def title(self) -> str:
        """Return the place's name in the visitor's language, if it has one."""
        if not is_english_active():
            return self.name
        if self.name_en:
            return self.name_en
        if self.kind in (Kind.BUILDING, Kind.DOOR):
            return address.translate_address_name(self.name)
        return self.name
