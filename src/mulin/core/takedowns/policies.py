"""Who may take down, on which ground, and who may restore."""

from __future__ import annotations

from typing import Any

from django.db.models import QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.models import Kind, Place
from mulin.core.takedowns.models import Ground, Takedown, TextReview

WORKER = "matter.open"  # personal data must go at once, so whoever is at the counter may hide it
EDITOR = "press.publish"  # held by a community's secretary for that community, and by the sub-district for all of them
OFFICE = "matter.steer"  # held by the sub-district's office (街道办), or by the secretary if there is none


def list_allowed_grounds(viewer: Viewer, path: str) -> list[Ground]:
    """Return the grounds on which the viewer may take down at a place; a unit's own staff have none."""
    if viewer.can(EDITOR, path):
        return list(Ground)
    if viewer.can(WORKER, path):
        return [Ground.PERSONAL_DATA]
    return []


def list_directory_places(viewer: Viewer) -> list[Place]:
    """Return the sub-district if the viewer may take down everywhere, else the communities where the viewer may."""
    places = Place.objects.filter(viewer.build_scope_filter(WORKER, "path")).order_by("path")
    if sub_districts := list(places.filter(kind=Kind.STREET)):
        return sub_districts
    return list(places.filter(kind__in=[Kind.COMMUNITY, Kind.VILLAGE]))


class TakedownPolicy:
    """The access policy for take-downs: all see that there was one; its words are for the staff of the place."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Filter take-downs to those in force for the public notice (`list`), else to the viewer's places."""
        if purpose == "list":
            return rows.filter(restored_at=None)
        return rows.filter(viewer.build_scope_filter(WORKER, "thread__place_path"))

    def may(self, viewer: Viewer, verb: str, row: Takedown) -> bool:
        """Allow the place's workers to read a take-down, and its author or an editor to restore it."""
        path = row.thread.place_path
        if not viewer.can(WORKER, path):
            return False
        if verb == "restore":
            # `row.office` is the community or the sub-district on whose behalf it was hidden. A secretary is `EDITOR`
            # only in their community, and so cannot undo what the sub-district hid.
            return viewer.ref == row.by or viewer.can(EDITOR, row.office.path)
        return verb == "read"


def register_policies() -> None:
    gate.register(Takedown, TakedownPolicy())
    gate.register(TextReview, gate.PermissionPolicy(WORKER, "thread__place_path"))
