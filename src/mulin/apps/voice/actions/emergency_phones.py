"""Setting a place's telephones for urgent reports."""

from __future__ import annotations

from datetime import datetime

from django.http import Http404

from mulin.apps.voice.models import EmergencyPhones
from mulin.core.gate import Viewer
from mulin.core.places.models import Place

PERMISSION = "places.edit"


def set_emergency_phones(*, place: Place, phones: dict[str, str], by: Viewer, now: datetime) -> None:
    """Set some of a place's `gas`, `duty` and `secretary` numbers; no entry is written, as two are people's mobiles."""
    if not by.can(PERMISSION, place.path):
        raise Http404
    EmergencyPhones.objects.update_or_create(place=place, defaults=phones)
