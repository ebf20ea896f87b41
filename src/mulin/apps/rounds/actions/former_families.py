"""Leaving a table's rows with the family that they were about, when the roll parts it from the next one."""

from __future__ import annotations

from django.db.models import Exists, OuterRef, Q

from mulin.apps.rounds.models import Attempt, Row
from mulin.apps.rounds.queries.rows import DEPARTED
from mulin.core.events import FamiliesSeparated


def on_families_separated(event: FamiliesSeparated) -> None:
    """Give the former family the rows that were begun before the next one was registered, also in ended tables."""
    since = event.joined_at
    attempts = Attempt.objects.filter(row=OuterRef("pk"))
    is_untried = Q(~Exists(attempts), table__made_at__lte=since)
    is_earlier = Q(Exists(attempts.filter(at__lte=since))) | is_untried
    came_with_next_family = Q(change__in=(Row.Change.JOINED, Row.Change.MOVED), changed_at__gte=since)

    rows = Row.objects.filter(is_earlier, household=event.household).exclude(came_with_next_family)
    if not event.was_shared:  # a running table has marked the former family's row itself
        rows = rows.filter(Q(change__in=DEPARTED) | Q(table__closed_at__lte=since))
    rows.update(household=event.former_household)
