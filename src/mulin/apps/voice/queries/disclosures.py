"""The disclosure record of the people named in an export of voices."""

from __future__ import annotations

from collections.abc import Iterable

from django.db.models import QuerySet
from django.db.models.functions import Coalesce

from mulin.apps.voice.models import Voice
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids


def build_speaker_disclosure(voices: Iterable[Voice], purpose: str, *, field: str) -> Disclosure:
    """Build the access log record for these reports' authors; an unregistered one goes under the report's uuid."""
    queryset = voices if isinstance(voices, QuerySet) else Voice.objects.filter(pk__in=[voice.pk for voice in voices])
    return Disclosure(iter_column_uuids(queryset, Coalesce("speaker__uuid", "uuid")), field, purpose)
