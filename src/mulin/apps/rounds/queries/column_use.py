"""Which tables have a column, what has been entered in it, and which facts of the roll it may show."""

from __future__ import annotations

from collections.abc import Sequence

from django.db.models import Count, Q

from mulin.apps.rounds.models import Answer, Table
from mulin.apps.rounds.rules.columns import Column
from mulin.core.gate import Viewer
from mulin.core.people.facts import Fact, list_facts
from mulin.core.people.facts.dwellings import DOOR_USE


def find_column(table: Table, key: str) -> Column | None:
    return next((column for column in table.columns if column.key == key), None)


def list_tables_sharing_column(table: Table, key: str) -> list[Table]:
    """Return a table, and the running ones given out with it that have the same column."""
    if table.series is None:
        return [table]

    tables = Table.objects.filter(Q(closed_at=None) | Q(pk=table.pk), series=table.series).order_by("pk")
    return [shared_table for shared_table in tables if shared_table.pk == table.pk or find_column(shared_table, key)]


def count_cell_values(tables: Sequence[Table], key: str) -> dict[str, int]:
    """Return in how many rows, deleted ones included, each value stands in a column; the most frequent first."""
    cells = Answer.objects.filter(shown_in__table__in=tables, column=key)
    return dict(cells.values_list("value").annotate(row_count=Count("pk")).order_by("-row_count", "value"))


def list_column_facts(table: Table, viewer: Viewer) -> list[Fact]:
    """Return the facts that the viewer may make a column of this table."""
    if table.target in {Table.Target.FREE, Table.Target.BUILDINGS}:
        return []

    facts = list_facts(viewer, table.place_path, internal=True)
    if table.target != Table.Target.PEOPLE:
        return [fact for fact in facts if fact.key == DOOR_USE.key]
    # Every column can be filtered, and no table picks people by their ethnic group.
    return [fact for fact in facts if fact.key != "ethnicity"]
