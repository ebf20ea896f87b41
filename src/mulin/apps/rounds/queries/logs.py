"""The days of a log's rows. A log is a table of free rows whose first column is a date.

That date says when the row happened, whenever it was typed. A date further right may be anything, such as an expiry.
"""

from __future__ import annotations

from collections import defaultdict

from django.db.models import Q, QuerySet

from mulin.apps.rounds.models import Answer, Table
from mulin.apps.rounds.rules.column_types import DATE


def select_day_cells(tables: QuerySet[Table]) -> QuerySet[Answer]:
    """Return the cells that date the rows of the logs among some tables; their `number` is the day's ordinal."""
    table_ids_by_key = defaultdict(list)
    for table in tables.filter(target=Table.Target.FREE):
        if table.columns and table.columns[0].kind == DATE:
            table_ids_by_key[table.columns[0].key].append(table.pk)

    is_day_cell = Q(pk__in=[])
    for key, table_ids in table_ids_by_key.items():
        is_day_cell |= Q(column=key, shown_in__table__in=table_ids)
    return Answer.objects.filter(is_day_cell, shown_in__isnull=False, number__isnull=False)
