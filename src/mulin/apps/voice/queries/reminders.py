"""Open reminders and supervisions, read from register entries."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from django.db.models import Exists, JSONField, OuterRef, Q, QuerySet
from django.db.models.fields.json import KeyTextTransform
from django.db.models.functions import Cast

from mulin.apps.voice.queries.act_days import match_done_before
from mulin.apps.voice.queries.undone_verdicts import exclude_undone_verdicts
from mulin.apps.voice.rules.reminders import RESPONSE_EVENT_TYPES
from mulin.core.records.models import SHOWN_PAYLOAD, Entry

BY_COMMUNITY = Q(verb="urged", payload__contains='"by":"community"')  # the payload is JSON text


def select_payload_value(name: str) -> KeyTextTransform:
    """Return an expression for one value of an entry's JSON payload, without the words that were taken down."""
    return KeyTextTransform(name, Cast(SHOWN_PAYLOAD, JSONField()))


def _list_unsuperseded_entries(
    verb: str, ends: Collection[str], until: datetime | None = None, *, ignored: Q | None = None
) -> QuerySet[Entry]:
    """Return each thread's last entry of a type, unless an entry of one of the `ends` types followed it."""
    entries = Entry.objects.filter(match_done_before(until)) if until else Entry.objects.all()
    later = entries.filter(thread=OuterRef("thread"), seq__gt=OuterRef("seq"), verb__in=sorted({verb, *ends}))
    if ignored:
        later = later.exclude(ignored)
    if "settled" in ends:  # a closure that was taken back ends nothing
        later = exclude_undone_verdicts(later)
    return entries.filter(~Exists(later), verb=verb)


def list_unanswered_reminders() -> QuerySet[Entry]:
    """Return the reminder entries after which nobody has recorded a step."""
    return _list_unsuperseded_entries("urged", RESPONSE_EVENT_TYPES)


def list_unanswered_reminders_of_each_level() -> QuerySet[Entry]:
    """Return those reminders, and also the office's last one where only the community has repeated it since."""
    of_office = _list_unsuperseded_entries("urged", RESPONSE_EVENT_TYPES, ignored=BY_COMMUNITY).exclude(BY_COMMUNITY)
    return of_office | list_unanswered_reminders().filter(BY_COMMUNITY)


def list_active_supervisions(until: datetime | None = None) -> QuerySet[Entry]:
    """Return the supervision entries in force now, or at `until`."""
    return _list_unsuperseded_entries("watched", ("unwatched", "settled"), until)


def match_supervised_matter(until: datetime | None = None) -> Exists:
    """Return the condition that the office supervises a matter now, or did at `until`."""
    return Exists(list_active_supervisions(until).filter(thread=OuterRef("thread")))
