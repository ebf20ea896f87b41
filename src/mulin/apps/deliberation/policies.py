"""Access policies for deliberation: everything is public except who spoke, appraised or objected."""

from __future__ import annotations

from typing import Any

from django.db.models import Q, QuerySet

from mulin.apps.deliberation.models import (
    Appraisal,
    Duty,
    Motion,
    Opinion,
    Resolution,
    ResolutionObjection,
    Series,
    Speech,
)
from mulin.core import gate
from mulin.core.gate import Viewer


class DutyPolicy:
    """The access policy for duties: anybody reads one; its unit and the meeting's organisers report on it."""

    def visible(self, rows: QuerySet[Duty], viewer: Viewer, purpose: str) -> QuerySet[Duty]:
        """Return all duties or, for the purpose `report`, those that the viewer may report on."""
        if purpose != "report":
            return rows
        if viewer.can("meeting.call", path=""):  # a grant for every place
            return rows
        return rows.filter(
            Q(owner__uuid__in=viewer.groups) | viewer.build_scope_filter("meeting.call", "resolution__place_path")
        )

    def may(self, viewer: Viewer, verb: str, row: Duty) -> bool:
        """Allow anybody to read a duty; any other action needs the right to report on it."""
        return verb == "read" or self.visible(Duty.objects.filter(pk=row.pk), viewer, "report").exists()


class ObjectionPolicy:
    """The access policy for objections: only the objector and local staff see the text and the name."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Return the viewer's own objections and those where the viewer runs meetings or records voices."""
        visible_rows = rows.filter(person__uuid=viewer.person) if viewer.person else rows.none()
        for verb in ("meeting.call", "voice.record"):
            visible_rows |= rows.filter(viewer.build_scope_filter(verb, "resolution__place_path"))
        return visible_rows

    def may(self, viewer: Viewer, verb: str, row: ResolutionObjection) -> bool:
        """Allow reading a visible objection; only the meeting's organisers may answer it."""
        if verb == "read":
            return self.visible(ResolutionObjection.objects.filter(pk=row.pk), viewer, verb).exists()
        return viewer.can("meeting.call", row.resolution.place_path)


def register_policies() -> None:
    for model in (Speech, Motion, Opinion):
        gate.register(model, gate.PublicPolicy("meeting.call", "meeting__place_path"))
    # Appraisal rows say who rated; the public pages show only counts.
    gate.register(Appraisal, gate.PermissionPolicy("meeting.call", "meeting__place_path"))
    for placed_model in (Resolution, Series):
        gate.register(placed_model, gate.PublicPolicy("meeting.call"))
    gate.register(Duty, DutyPolicy())
    gate.register(ResolutionObjection, ObjectionPolicy())
