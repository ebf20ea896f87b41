"""Access policies of `nearby`: all is public except residents' reports, map files and unpublished studies."""

from __future__ import annotations

from typing import Any

from django.db.models import Q, QuerySet

from mulin.apps.nearby.models import HomeService, MapFile, Report, Study
from mulin.core import gate
from mulin.core.gate import Viewer

MAP_EDIT_PERMISSION = "map.edit"


class StudyPolicy:
    """The access policy for studies: public once published, before that for the place's map editors."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Return the studies of the viewer's places, plus the published ones unless the purpose is `desk`."""
        in_scope = viewer.build_scope_filter(MAP_EDIT_PERMISSION)
        if purpose == "desk":
            return rows.filter(in_scope)
        return rows.filter(in_scope | Q(thread__public=True))

    def may(self, viewer: Viewer, verb: str, row: Study) -> bool:
        """Allow reading as in `visible`, publishing for those who call meetings, the rest for map editors."""
        if verb == "read":
            return row.thread.public or viewer.can(MAP_EDIT_PERMISSION, row.place_path)
        permission = "meeting.call" if verb == "show" else MAP_EDIT_PERMISSION
        return viewer.can(permission, row.place_path)


def register_policies() -> None:
    gate.register(HomeService, gate.PublicPolicy(MAP_EDIT_PERMISSION))
    gate.register(Report, gate.PermissionPolicy(MAP_EDIT_PERMISSION))
    gate.register(MapFile, gate.PermissionPolicy("rules.set"))
    gate.register(Study, StudyPolicy())
