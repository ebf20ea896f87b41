"""Permissions of tables: the community's care workers see all rows, and residents their own."""

from __future__ import annotations

from django.db.models import Q, QuerySet

from mulin.apps.rounds.models import TABLE_PERMISSION, Reply, Row, Table
from mulin.apps.rounds.queries.rows import build_former_family_filter
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.queries import list_current_residents
from mulin.core.places.models import Kind

OWN = "own"
RESULTS = "results"
PAPER = "paper"
DELETED = "deleted"


class RowPolicy:
    """Access to rows: for the workers where the target is now, and with the purpose `own` for its residents.

    With the purpose `results`, a table's workers also see whom they tried before she moved to another community.
    With `paper` they see her in any case, for the sheet of a day on which she still lived here.
    A row that was deleted by hand is seen only with `deleted`.
    """

    def visible(self, rows: QuerySet[Row], viewer: Viewer, purpose: str) -> QuerySet[Row]:
        if purpose != DELETED:
            rows = rows.filter(deleted_at=None)
        if purpose == OWN:
            return rows.filter(self._build_own_filter(viewer)) if viewer.person else rows.none()

        is_table_in_scope = viewer.build_scope_filter(TABLE_PERMISSION, "table__place_path")
        is_person_in_scope = viewer.build_scope_filter(TABLE_PERMISSION, "person__place_path")
        if purpose == PAPER or not is_person_in_scope:  # an empty `Q` means that the viewer's scope is unlimited
            return rows.filter(is_table_in_scope)

        is_target_in_scope = Q(person=None) | is_person_in_scope
        if purpose == RESULTS:
            is_target_in_scope |= Q(noted_place__isnull=False)
        return rows.filter(is_table_in_scope, is_target_in_scope)

    def _build_own_filter(self, viewer: Viewer) -> Q:
        """Match the rows for the viewer in person, for the viewer's door as a whole, and for their household."""
        is_in_person = Q(person__in=Person.records.filter(uuid=viewer.person))

        viewer_at_door = list_current_residents().filter(uuid=viewer.person, place__kind=Kind.DOOR)
        is_at_own_door = Q(place__in=viewer_at_door.values("place"))
        is_for_own_household = Q(household=None) | Q(household__in=viewer_at_door.values("household"))
        return is_in_person | (is_at_own_door & is_for_own_household & ~build_former_family_filter())

    def may(self, viewer: Viewer, verb: str, row: Row) -> bool:
        """Allow anything to the workers who see the row."""
        return self.visible(Row.objects.filter(pk=row.pk), viewer, "read").exists()


def register_policies() -> None:
    gate.register(Table, gate.PermissionPolicy(TABLE_PERMISSION))
    gate.register(Row, RowPolicy())
    gate.register(Reply, gate.PermissionPolicy(TABLE_PERMISSION, "table__place_path"))
