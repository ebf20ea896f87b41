"""The register keeps a verdict that a mistaken press caused; whatever counts or retells entries leaves it out."""

from __future__ import annotations

from django.db.models import BigIntegerField, Exists, JSONField, OuterRef, QuerySet
from django.db.models.fields.json import KeyTextTransform
from django.db.models.functions import Cast

from mulin.apps.voice.rules.second_thoughts import EVALUATION_UNDONE
from mulin.core.records.models import Entry


def exclude_undone_verdicts(entries: QuerySet[Entry]) -> QuerySet[Entry]:
    """Leave out the closures and reopenings that were undone when a resident took back an evaluation."""
    undone_seq = Cast(KeyTextTransform("verdict_seq", Cast("payload", JSONField())), BigIntegerField())
    undoings = Entry.objects.filter(thread=OuterRef("thread"), verb=EVALUATION_UNDONE).alias(undone_seq=undone_seq)
    return entries.filter(~Exists(undoings.filter(undone_seq=OuterRef("seq"))))
