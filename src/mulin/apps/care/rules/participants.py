"""Identifying the people in a visit, so that nobody confirms a visit they took part in."""

from __future__ import annotations

from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.rules.own_record import is_own_record


def _get_login_uuid(by: Viewer) -> str:
    """Return what follows the colon in a viewer's reference; "" if there is none, as for the system."""
    _kind, _colon, login_uuid = by.ref.partition(":")
    return login_uuid


def get_actor_uuid(by: Viewer) -> str:
    """Return the actor's uuid: the person's, or the login's for a staff member who is not a resident."""
    if by.person:
        return by.person
    return _get_login_uuid(by) or by.ref


def is_actor_among_people(by: Viewer, *people: Person | str) -> bool:
    """Return whether the actor is one of these people, each a record or the stored uuid of a person or login."""
    if any(is_own_record(person, by) for person in people if isinstance(person, Person)):
        return True

    actor_uuids = {get_actor_uuid(by), _get_login_uuid(by)} - {""}
    return not actor_uuids.isdisjoint(people)
