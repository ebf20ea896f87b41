"""Access to an import: its importer, and anybody who may import that type of list everywhere it wrote."""

from __future__ import annotations

from typing import Any

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.imports.models import Import
from mulin.core.imports.registry import IMPORT_TYPES


class ImportPolicy:
    """The access policy of imports: the same users may see and undo one."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Return the imports that the viewer made, or that lie within the viewer's scope for their type."""
        is_visible = Q(pk__in=[])
        for kind in IMPORT_TYPES.values():
            if viewer.can_somewhere(kind.verb):
                is_visible |= Q(kind=kind.code) & (Q(by=viewer.ref) | viewer.build_scope_filter(kind.verb))
        return rows.filter(is_visible)

    def may(self, viewer: Viewer, verb: str, row: Import) -> bool:
        """Return whether the viewer may read or undo an import; both need the same permission."""
        import_verb = IMPORT_TYPES[row.kind].verb
        if viewer.can(import_verb, row.place_path):
            return True
        return row.by == viewer.ref and viewer.can_somewhere(import_verb)


def register_policies() -> None:
    gate.register(Import, ImportPolicy())
