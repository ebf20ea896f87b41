"""Which tables have a column, what has been entered in it, and which facts of the roll it may show."""

from __future__ import annotations

from collections.abc import Sequence

from django.db.models import Count, Q

from mulin.apps.rounds.models import Answer, Round
from mulin.apps.rounds.rules.questions import RoundQuestion
from mulin.core.gate import Viewer
from mulin.core.people.facts import Fact, list_facts
from mulin.core.people.facts.dwellings import DOOR_USE


def find_column(round_: Round, key: str) -> RoundQuestion | None:
    return next((question for question in round_.questions if question.key == key), None)


def list_tables_sharing_column(round_: Round, key: str) -> list[Round]:
    """Return a table, and the running ones given out with it that have the same column."""
    if round_.series is None:
        return [round_]

    tables = Round.objects.filter(Q(closed_at=None) | Q(pk=round_.pk), series=round_.series).order_by("pk")
    return [table for table in tables if table.pk == round_.pk or find_column(table, key)]


def count_cell_values(tables: Sequence[Round], key: str) -> dict[str, int]:
    """Return in how many rows, deleted ones included, each value stands in a column; the most frequent first."""
    cells = Answer.objects.filter(shown_in__round__in=tables, question=key)
    return dict(cells.values_list("value").annotate(row_count=Count("pk")).order_by("-row_count", "value"))


def list_column_facts(round_: Round, viewer: Viewer) -> list[Fact]:
    """Return the facts that the viewer may make a column of this table."""
    if round_.target in {Round.Target.FREE, Round.Target.BUILDINGS}:
        return []

    facts = list_facts(viewer, round_.place_path, internal=True)
    if round_.target != Round.Target.PEOPLE:
        return [fact for fact in facts if fact.key == DOOR_USE.key]
    # Every column can be filtered, and no table picks people by their ethnic group.
    return [fact for fact in facts if fact.key != "ethnicity"]
