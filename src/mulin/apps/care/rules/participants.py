"""Identifying the people in a visit, so that nobody confirms a visit they took part in."""

from __future__ import annotations

from mulin.core.gate import Viewer


def get_actor_uuid(by: Viewer) -> str:
    """Return the actor's uuid: the person's, or the login's for a staff member who is not a resident."""
    return by.person or by.ref.partition(":")[2] or by.ref


def is_actor_among_people(by: Viewer, *uuids: object) -> bool:
    """Return whether the actor is one of these people or logins."""
    actor_uuids = {get_actor_uuid(by), by.ref.partition(":")[2]} - {""}
    return not actor_uuids.isdisjoint(str(uuid) for uuid in uuids)
