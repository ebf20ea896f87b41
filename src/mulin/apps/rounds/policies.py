"""Permissions of rounds: the community's care workers see all stops, and residents their own."""

from __future__ import annotations

from django.db.models import Exists, OuterRef, Q, QuerySet

from mulin.apps.rounds.models import ROUND_PERMISSION, Reply, Round, SavedTemplate, Stop
from mulin.apps.rounds.queries.stops import build_former_family_filter
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.queries import list_current_residents
from mulin.core.places.models import Kind

OWN = "own"
RESULTS = "results"
PAPER = "paper"
DELETED = "deleted"


class StopPolicy:
    """Access to stops: for the workers where the target is now, and with the purpose `own` for its residents.

    With the purpose `results`, a round's workers also see whom they tried before she moved to another community.
    With `paper` they see her in any case, for the sheet of a day on which she still lived here.
    A row that was deleted by hand is seen only with `deleted`.
    """

    def visible(self, rows: QuerySet[Stop], viewer: Viewer, purpose: str) -> QuerySet[Stop]:
        if purpose != DELETED:
            rows = rows.filter(deleted_at=None)
        if purpose == OWN:
            return rows.filter(self._build_own_filter(viewer)) if viewer.person else rows.none()

        is_round_in_scope = viewer.build_scope_filter(ROUND_PERMISSION, "round__place_path")
        is_person_in_scope = viewer.build_scope_filter(ROUND_PERMISSION, "person__place_path")
        if purpose == PAPER or not is_person_in_scope:  # an empty `Q` means that the viewer's scope is unlimited
            return rows.filter(is_round_in_scope)

        is_target_in_scope = Q(person=None) | is_person_in_scope
        if purpose == RESULTS:
            is_target_in_scope |= Q(noted_place__isnull=False)
        return rows.filter(is_round_in_scope, is_target_in_scope)

    def _build_own_filter(self, viewer: Viewer) -> Q:
        """Match the stops for the viewer in person, for the viewer's door as a whole, and for their household."""
        viewer_at_door = list_current_residents().filter(
            uuid=viewer.person, place=OuterRef("place"), place__kind=Kind.DOOR
        )
        is_own_door = Q(household=None) & Exists(viewer_at_door)
        is_own_household = Exists(viewer_at_door.filter(household=OuterRef("household")))
        return Q(person__uuid=viewer.person) | ((is_own_door | is_own_household) & ~build_former_family_filter())

    def may(self, viewer: Viewer, verb: str, row: Stop) -> bool:
        """Allow anything to the workers who see the stop."""
        return self.visible(Stop.objects.filter(pk=row.pk), viewer, "read").exists()


class SavedTemplatePolicy:
    """Access to saved templates: their community's workers change them, and all workers use the shared ones."""

    def visible(self, rows: QuerySet[SavedTemplate], viewer: Viewer, purpose: str) -> QuerySet[SavedTemplate]:
        if not viewer.can_somewhere(ROUND_PERMISSION):
            return rows.none()
        return rows.filter(viewer.build_scope_filter(ROUND_PERMISSION)) | rows.filter(is_shared=True)

    def may(self, viewer: Viewer, verb: str, row: SavedTemplate) -> bool:
        if verb == "read" and row.is_shared:
            return viewer.can_somewhere(ROUND_PERMISSION)
        return viewer.can(ROUND_PERMISSION, row.place_path)


def register_policies() -> None:
    gate.register(SavedTemplate, SavedTemplatePolicy())
    gate.register(Round, gate.PermissionPolicy(ROUND_PERMISSION))
    gate.register(Stop, StopPolicy())
    gate.register(Reply, gate.PermissionPolicy(ROUND_PERMISSION, "round__place_path"))
