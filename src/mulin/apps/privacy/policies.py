"""Permissions for compliance sheets."""

from __future__ import annotations

from django.db.models import QuerySet

from mulin.apps.privacy.models import Sheet
from mulin.core import gate
from mulin.core.gate import Viewer

SET_RULES_PERMISSION = "rules.set"


class SheetPolicy:
    """Permissions for compliance sheets, which concern the whole sub-district and need the right to set rules."""

    def visible(self, rows: QuerySet[Sheet], viewer: Viewer, purpose: str) -> QuerySet[Sheet]:
        """Return all compliance sheets to a viewer who may set rules anywhere, and none to anybody else."""
        return rows if viewer.can_somewhere(SET_RULES_PERMISSION) else rows.none()

    def may(self, viewer: Viewer, verb: str, row: Sheet) -> bool:
        """Allow every action on a compliance sheet to a viewer who may set rules anywhere."""
        return viewer.can_somewhere(SET_RULES_PERMISSION)


def register_policies() -> None:
    gate.register(Sheet, SheetPolicy())
