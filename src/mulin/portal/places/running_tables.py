"""Keeping the rows of running tables (登记表) right when places change."""

from __future__ import annotations

from datetime import datetime

from django.db.models import Q, QuerySet

from mulin.apps.rounds.actions.following import follow_roll
from mulin.apps.rounds.models import Row, Table
from mulin.apps.rounds.queries.hand_outs import build_unexpired_filter
from mulin.core.dates import to_local_date
from mulin.core.places.models import Place, PlaceChange
from mulin.core.places.paths import get_community_path
from mulin.portal.places.steps import RowWriter, Values


def _select_tables_of_whole(community: Place) -> QuerySet[Table]:
    tables = Table.objects.filter(place_path=community.path, closed_at=None, selection__isnull=False)
    return tables.filter(areas__in=("", community.path))


def keep_table_areas(community: Place, into: Place, writer: RowWriter) -> None:
    """Before a merger, confine a community's tables and their twins to their own buildings, so nobody is in both."""
    tables = _select_tables_of_whole(community)
    is_twin = Q(series__in=tables.values("series")) | Q(title__in=tables.values("title"))
    twins = _select_tables_of_whole(into).filter(is_twin)

    for place, own_tables in ((community, list(tables)), (into, list(twins))):
        areas = " ".join(place.children.filter(successor=None).order_by("path").values_list("path", flat=True))
        rule: Values = {"areas": areas} if areas else {"selection": None}
        writer.update_rows(dict.fromkeys(own_tables, rule))

        # Who has no address lives in none of the areas, and stays as if added by hand.
        rows_without_door = Row.objects.filter(table__in=own_tables, person__place=place)
        writer.update_rows({row: {"matched_at": None} for row in rows_without_door})


def update_tables_of_places(change: PlaceChange, now: datetime) -> None:
    """Compare the tables of buildings and doors with the new tree; those of residents follow the roll."""
    paths = {get_community_path(place.path) for place in (change.place, change.target) if place}
    targets = (Table.Target.BUILDINGS, Table.Target.DOORS, Table.Target.SHOPS)
    tables = Table.objects.filter(place_path__in=paths, target__in=targets, closed_at=None)
    for table in tables.filter(build_unexpired_filter(to_local_date(now))).order_by("pk"):
        follow_roll(table, now)


def delete_rows_brought_by(change: PlaceChange, now: datetime) -> None:
    """Delete the empty rows that joined a table after a change, and that its undoing has just taken out again."""
    empty_rows = Row.objects.filter(Row.derived_when, matched_at__gte=change.at)
    empty_rows.filter(change__in=(Row.Change.LEFT, Row.Change.UNFIT), changed_at=now).delete()
