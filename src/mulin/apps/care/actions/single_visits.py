"""The pair behind a visit of two people who were never paired."""

from __future__ import annotations

from datetime import datetime

from mulin.apps.care.models import Helper, Pair
from mulin.core.people.models import Person


def create_single_visit_pair(
    helper: Helper, person: Person, began_at: datetime | None, ended_at: datetime | None, now: datetime
) -> Pair:
    """Create a pair that has ended with its one visit, so that it gives the helper no access."""
    return Pair.objects.create(
        helper=helper,
        person=person,
        state=Pair.State.ENDED,
        end=Pair.End.ONCE,
        walk_guessed=True,  # the walking time between the two homes is not computed, so `walk` (0) is no real figure
        made_at=now,
        began_at=began_at,
        ended_at=ended_at,
    )
