"""The register keeps a verdict that a mistaken press caused; whatever counts or retells entries leaves it out."""

from __future__ import annotations

from django.db.models import BigIntegerField, JSONField, QuerySet
from django.db.models.fields.json import KeyTextTransform
from django.db.models.functions import Cast, Coalesce

from mulin.apps.voice.rules.second_thoughts import EVALUATION_UNDONE
from mulin.core.records.models import Entry


def exclude_undone_verdicts(entries: QuerySet[Entry]) -> QuerySet[Entry]:
    """Leave out the closures and reopenings that were undone when a resident took back an evaluation."""
    undone_seq = Cast(KeyTextTransform("verdict_seq", Cast("payload", JSONField())), BigIntegerField())
    undoings = Entry.objects.filter(verb=EVALUATION_UNDONE)
    # These are few, so they are read once and not for each entry. A single NULL among them would exclude everything.
    return entries.exclude(seq__in=undoings.values_list(Coalesce(undone_seq, 0, output_field=BigIntegerField())))
