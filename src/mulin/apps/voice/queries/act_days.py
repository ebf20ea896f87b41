"""Conditions on the day on which a register entry's step happened; see `rules/act_times.py`."""

from __future__ import annotations

from datetime import date, datetime
from functools import cache

from django.db.models import BigIntegerField, CharField, JSONField, OuterRef, Q, Subquery, Value
from django.db.models.fields.json import KeyTextTransform, KeyTransform
from django.db.models.functions import Cast, Coalesce, Substr
from django.db.models.lookups import LessThan

from mulin.apps.voice.rules.act_times import DONE_AT
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.db.sql_values import SqlValue
from mulin.core.records.models import Entry
from mulin.core.records.writing import DAY_CORRECTED

CORRECTED_SEQ = "corrected_seq"  # in a date correction, so that a query can find the entry that it corrects
_ISO_DAY_LENGTH = 10


@cache  # building it takes as long as a small query, and each use works on a copy
def select_given_day() -> SqlValue:
    """Return an expression for the ISO day that staff gave an entry, as last corrected; without one, the last day."""
    payload = Cast("payload", JSONField())
    corrected_facts = KeyTransform("set", payload)
    corrections = Entry.objects.filter(thread=OuterRef("thread"), verb=DAY_CORRECTED).annotate(
        corrected_seq=Cast(KeyTextTransform(CORRECTED_SEQ, corrected_facts), BigIntegerField()),
        moment=KeyTextTransform(DONE_AT, corrected_facts),
    )
    corrected = Subquery(corrections.filter(corrected_seq=OuterRef("seq")).order_by("-seq").values("moment")[:1])
    moment = Coalesce(
        corrected, KeyTextTransform(DONE_AT, payload), Value(date.max.isoformat()), output_field=CharField()
    )
    return Substr(moment, 1, _ISO_DAY_LENGTH)


def match_done_before(midnight: datetime) -> Q:
    """Return the condition that an entry's step happened before a midnight."""
    # Nothing is typed before it happens, so the first test settles most entries.
    return Q(at__lt=midnight) | Q(LessThan(select_given_day(), to_local_date(midnight).isoformat()))


def match_done_between(start: datetime, end: datetime) -> Q:
    """Return the condition that an entry's step happened between two midnights."""
    return ~match_done_before(start) & match_done_before(end)


def match_done_after(moment: datetime) -> Q:
    """Return the condition that an entry's step happened after a moment, or later that day for all that is known."""
    return Q(at__gt=moment) & ~match_done_before(start_of_day(to_local_date(moment)))
