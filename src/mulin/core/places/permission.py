"""Requiring a permission at a place, for actions that have no row yet."""

from __future__ import annotations

from django.http import Http404

from mulin.core.gate import SYSTEM, Viewer


def require_permission_at(by: Viewer, verb: str, path: str) -> None:
    """Raise Http404 unless the actor holds the permission at the place; the system (imports, demo) always does."""
    if by.ref != SYSTEM.ref and not by.can(verb, path):
        raise Http404
