"""Recognising a worker's own record, so that she does not vouch for herself.

A guest with her name counts as her: anybody can add a guest, and such a record need not be linked to her login.
"""

from __future__ import annotations

from django.db.models import Q

from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.places.normalization import build_name_key


def is_own_record(person: Person, viewer: Viewer) -> bool:
    """Return whether a resident's or guest's record is taken to be the viewer's own."""
    if str(person.uuid) in (viewer.person, viewer.guest):
        return True
    return person.guest and person.name_key == build_name_key(viewer.name)


def build_own_record_filter(viewer: Viewer, *columns: str) -> Q:
    """Return a `Q` for the rows in which one of these foreign keys points to the viewer's own record."""
    is_own = Q()
    for column in columns:
        is_own |= Q(**{f"{column}__guest": True, f"{column}__name_key": build_name_key(viewer.name)})
        if viewer.participant:
            is_own |= Q(**{f"{column}__uuid": viewer.participant})
    return is_own
