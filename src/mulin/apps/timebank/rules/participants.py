"""Identifying the people in a help, so that nobody holds two roles in it."""

from __future__ import annotations

from collections.abc import Collection

from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.rules.own_record import is_own_record


def strip_ref_prefix(ref: str) -> str:
    """Return an actor reference without its kind prefix.

    >>> strip_ref_prefix("login:7"), strip_ref_prefix("7")
    ('7', '7')
    """
    _kind, _colon, bare_ref = ref.rpartition(":")
    return bare_ref


def get_actor_ledger_id(viewer: Viewer) -> str:
    """Return the actor's identity in the ledger: the person's uuid if there is one, else the login's."""
    return viewer.person or strip_ref_prefix(viewer.ref)


def list_viewer_actor_ids(viewer: Viewer) -> set[str]:
    """Return the uuids under which the viewer's steps may be stored: that of the person and that of the login."""
    return {viewer.guest or get_actor_ledger_id(viewer), strip_ref_prefix(viewer.ref)}


def is_viewer_among_participants(viewer: Viewer, participants: Collection[Person | str | None]) -> bool:
    """Return whether the viewer is among these people, each a record or a reference to a person or login."""
    if any(is_own_record(person, viewer) for person in participants if isinstance(person, Person)):
        return True

    viewer_refs = {viewer.person, viewer.guest, strip_ref_prefix(viewer.ref)} - {""}
    return bool(viewer_refs & {strip_ref_prefix(ref) for ref in participants if isinstance(ref, str)})
