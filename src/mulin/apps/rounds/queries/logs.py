"""The days of a log's rows. A log is a table of free rows whose first column is a date.

That date says when the row happened, whenever it was typed. A date further right may be anything, such as an expiry.
"""

from __future__ import annotations

from collections import defaultdict

from django.db.models import Q, QuerySet

from mulin.apps.rounds.models import Answer, Round
from mulin.apps.rounds.rules.column_types import DATE


def select_day_cells(rounds: QuerySet[Round]) -> QuerySet[Answer]:
    """Return the cells that date the rows of the logs among some tables; their `number` is the day's ordinal."""
    round_ids_by_key = defaultdict(list)
    for round_ in rounds.filter(target=Round.Target.FREE):
        if round_.questions and round_.questions[0].kind == DATE:
            round_ids_by_key[round_.questions[0].key].append(round_.pk)

    is_day_cell = Q(pk__in=[])
    for key, round_ids in round_ids_by_key.items():
        is_day_cell |= Q(question=key, shown_in__round__in=round_ids)
    return Answer.objects.filter(is_day_cell, shown_in__isnull=False, number__isnull=False)
