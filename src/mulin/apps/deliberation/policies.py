"""Who sees deliberation: everybody, but for the names of those who spoke."""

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
    """Everybody reads a duty; its unit and who keeps the meeting report on it."""

    def visible(self, rows: QuerySet[Duty], viewer: Viewer, purpose: str) -> QuerySet[Duty]:
        """All, but for the purpose `report`."""
        if purpose != "report" or viewer.can("meeting.call", ""):
            return rows
        return rows.filter(Q(owner__uuid__in=viewer.groups) | viewer.scope("meeting.call", "resolution__place_path"))

    def may(self, viewer: Viewer, verb: str, row: Duty) -> bool:
        """Reading is free."""
        return verb == "read" or self.visible(Duty.objects.filter(pk=row.pk), viewer, "report").exists()


class ObjectionPolicy:
    """Words and name are for the objector and the workers there; everybody else reads the answer in the register."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:  # noqa: ARG002
        """Rows for any purpose."""
        found = rows.filter(person__uuid=viewer.person) if viewer.person else rows.none()
        for verb in ("meeting.call", "voice.record"):
            found |= rows.filter(viewer.scope(verb, "resolution__place_path"))
        return found

    def may(self, viewer: Viewer, verb: str, row: ResolutionObjection) -> bool:
        """Answering is for who keeps the meeting."""
        if verb == "read":
            return self.visible(ResolutionObjection.objects.filter(pk=row.pk), viewer, verb).exists()
        return viewer.can("meeting.call", row.resolution.place_path)


def register() -> None:
    """Name the policies."""
    for model in (Speech, Motion, Opinion):
        gate.register(model, gate.Public("meeting.call", "meeting__place_path"))
    # These rows say who; the public pages show counts.
    gate.register(Appraisal, gate.Holders("meeting.call", "meeting__place_path"))
    for other in (Resolution, Series):
        gate.register(other, gate.Public("meeting.call"))
    gate.register(Duty, DutyPolicy())
    gate.register(ResolutionObjection, ObjectionPolicy())
