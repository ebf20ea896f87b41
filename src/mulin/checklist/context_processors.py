"""The task page's warnings on an office computer: its USB disk lacks the last backup, or its address has changed."""

from __future__ import annotations

from functools import partial

from django.conf import settings
from django.http import HttpRequest

from mulin.core.gate import ANONYMOUS, Viewer
from mulin.operations.backup import hourly, second_place, status
from mulin.operations.backup.refusals import Unusable
from mulin.operations.desktop import sharing


def build_backup_context(request: HttpRequest) -> dict[str, object]:
    """Offer the warnings as a callable, so that no other page touches the disk."""
    return {"backup_warnings": partial(_list_backup_warnings, getattr(request, "viewer", ANONYMOUS))}


def _list_backup_warnings(viewer: Viewer) -> list[str]:
    if not (settings.MULIN_DESKTOP and viewer.can_somewhere("system.run")):
        return []
    try:
        plan = status.read_backup_settings()
    except Unusable:  # an alarm names the setting
        return []
    if not plan.is_copy_removable:
        return []

    last_backup = status.find_latest_backup(plan.root)
    is_behind = last_backup is not None and not status.is_backup_mirrored(plan, last_backup)
    if is_behind and not hourly.backup_lock.locked():
        return [second_place.explain_missing_copy(plan)]
    return []


def build_sharing_context(request: HttpRequest) -> dict[str, object]:
    """Offer the shared origins as a callable, so that no other page reads them."""
    return {"shared_origins": partial(_find_shared_origins, request)}


def _find_shared_origins(request: HttpRequest) -> sharing.SharedOrigins | None:
    viewer: Viewer = getattr(request, "viewer", ANONYMOUS)
    if not (settings.MULIN_DESKTOP and viewer.can_somewhere("system.run") and sharing.is_shared()):
        return None
    return sharing.read_shared_origins(request)
