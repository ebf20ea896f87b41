"""When a step was typed, for the tasks whose time starts with it."""

from __future__ import annotations

from django.db.models import OuterRef, Subquery

from mulin.core.records.models import Entry


def select_last_entry_time(verb: str, thread_column: str = "thread") -> Subquery:
    """Select the time of the latest such entry in the thread of the outer query's row."""
    entries = Entry.objects.filter(thread=OuterRef(thread_column), verb=verb)
    return Subquery(entries.order_by("-seq").values("at")[:1])
