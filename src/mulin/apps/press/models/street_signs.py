"""The model of street signs and the arrows printed on them."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.press.rules import street_signs
from mulin.core.db.choices import CurrentChoices


class SignKind(models.TextChoices):
    """The kinds of street sign: signpost or map board."""

    POST = "post", _("指路牌")
    MAP = "map", _("导览图")


class SignState(models.TextChoices):
    """The states of a street sign: planned, installed or removed."""

    PLANNED = "planned", _("待制作")
    STANDING = "standing", _("已安装")
    GONE = "gone", _("已拆除")


class Sign(models.Model):
    """A street sign with its arrows.

    `heading` is the direction its reader faces, in degrees from north. `needs` holds the codes of its
    destinations, separated by spaces. `arrows` is JSON of `rules.street_signs`: minutes and step-free access as
    `engines.reach` found them at `computed_at` on the map version `network`, and as printed on the sign.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    kind = models.CharField(max_length=4, choices=CurrentChoices(SignKind))
    name = models.CharField(max_length=40)
    lat_e7 = models.IntegerField()
    lon_e7 = models.IntegerField()
    heading = models.PositiveSmallIntegerField()
    needs = models.CharField(max_length=200)
    state = models.CharField(max_length=8, choices=CurrentChoices(SignState), default=SignState.PLANNED)
    installed_on = models.DateField(null=True, blank=True)
    arrows = models.TextField()
    computed_at = models.DateTimeField()
    network = models.CharField(max_length=36)
    made_by = models.CharField(max_length=60)

    def __str__(self) -> str:
        return self.name

    @property
    def printed(self) -> tuple[street_signs.Arrow, ...]:
        """Return the arrows printed on the sign."""
        return street_signs.load_sign_arrows(self.arrows)
