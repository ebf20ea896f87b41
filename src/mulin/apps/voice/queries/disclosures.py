"""Whom an export of voices names."""

from __future__ import annotations

from collections.abc import Iterable

from django.db.models import QuerySet
from django.db.models.functions import Coalesce

from mulin.apps.voice.models import Voice
from mulin.core.exports import Disclosure, uuids_in


def disclosed_by(voices: Iterable[Voice], purpose: str, *, field: str) -> Disclosure:
    """The speakers of the voices. One who is not registered is logged under the uuid of her voice."""
    rows = voices if isinstance(voices, QuerySet) else Voice.objects.filter(pk__in=[voice.pk for voice in voices])
    return Disclosure(uuids_in(rows, Coalesce("speaker__uuid", "uuid")), field, purpose)
