"""The telephones that are needed when a report is urgent."""

from __future__ import annotations

from django.db import models


class EmergencyPhones(models.Model):
    """A place's numbers for urgent reports; where a community leaves one empty, the sub-district's applies.

    `gas` is the gas company's public repair line. `duty` and `secretary` are mobiles that are sent the alarm.
    """

    PUBLIC_PHONE_FIELDS = ("gas", "duty")  # see `core.people.queries.details_in_text`

    place = models.OneToOneField("places.Place", on_delete=models.CASCADE, related_name="+")
    gas = models.CharField(max_length=40, blank=True)
    duty = models.CharField(max_length=40, blank=True)
    secretary = models.CharField(max_length=40, blank=True)
