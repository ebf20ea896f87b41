"""Models of the settlements of hours between communities, and of their signatures."""

from __future__ import annotations

import uuid

from django.db import models


class Clearing(models.Model):
    """A settlement between communities: drawn up by one worker, signed by each community, posted by another.

    It is posted as linked rows of the ledger. `lines` is canonical JSON: for each community's path, the
    minutes it gave others less those it received. They sum to 0.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    lines = models.TextField()
    drawn_by = models.CharField(max_length=60)
    drawn_at = models.DateTimeField()
    agreed_by = models.CharField(max_length=60, blank=True)
    agreed_at = models.DateTimeField(null=True)


class Signature(models.Model):
    """One community's line on a settlement, empty until somebody of that community signs or objects."""

    clearing = models.ForeignKey(Clearing, on_delete=models.CASCADE, related_name="signatures")
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    signed_by = models.CharField(max_length=60, blank=True)
    signer = models.ForeignKey("access.Login", on_delete=models.SET_NULL, null=True, related_name="+")
    signed_at = models.DateTimeField(null=True)
    objection = models.CharField(max_length=200, blank=True)

    class Meta:
        constraints = [
            models.UniqueConstraint(fields=["clearing", "place"], name="one_line_for_a_community"),
            models.UniqueConstraint(
                fields=["clearing", "signed_by"], condition=~models.Q(signed_by=""), name="signs_for_one_side"
            ),
        ]
