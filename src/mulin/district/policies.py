"""Permissions for the district's pages, and for deciding on method cards offered to a sub-district."""

from __future__ import annotations

from typing import Any

from django.conf import settings
from django.db.models import Model, QuerySet
from django.http import Http404

from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer
from mulin.district.models import Alarm, MethodCard, Offer, Street

VIEW_PERMISSION = "office.see"
ADMIN_PERMISSION = "system.run"
PUBLISH_PERMISSION = "press.publish"


def has_sitewide_permission(viewer: Viewer, *verbs: str) -> bool:
    """Return whether the viewer has one of the permissions for the whole installation, not just a community."""
    if viewer.ref == SYSTEM.ref:
        return True
    # The top place's path, such as "BG/", has one slash; a community's has two.
    return any(grant.verb in verbs and grant.path.count("/") <= 1 for grant in viewer.grants)


def require_sitewide_permission(viewer: Viewer, *verbs: str) -> None:
    """Raise Http404 unless the viewer has one of the permissions for the whole installation."""
    if not has_sitewide_permission(viewer, *verbs):
        raise Http404


def require_district_access(viewer: Viewer) -> None:
    """Raise Http404 unless the viewer has site-wide access and this is, or once was, a district installation."""
    require_sitewide_permission(viewer, VIEW_PERMISSION, ADMIN_PERMISSION)
    if not (settings.MULIN_DISTRICT or Street.objects.exists()):
        raise Http404


class DistrictPolicy:
    """The district's access policy: office and administrator read all; only the latter manages sub-districts."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Return all rows to a viewer with site-wide access, and none to anybody else."""
        return rows if has_sitewide_permission(viewer, VIEW_PERMISSION, ADMIN_PERMISSION) else rows.none()

    def may(self, viewer: Viewer, verb: str, row: Model) -> bool:
        """Allow reading with either site-wide permission; any other action needs exactly that permission."""
        if verb == "read":
            return has_sitewide_permission(viewer, VIEW_PERMISSION, ADMIN_PERMISSION)
        return verb in {VIEW_PERMISSION, ADMIN_PERMISSION} and has_sitewide_permission(viewer, verb)


def register_policies() -> None:
    for model in (Street, Alarm, MethodCard):
        gate.register(model, DistrictPolicy())
    gate.register(Offer, gate.PermissionPolicy(PUBLISH_PERMISSION))
