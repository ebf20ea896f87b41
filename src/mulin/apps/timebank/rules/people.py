"""The people in a help as comparable references, so that nobody holds two roles."""

from __future__ import annotations

from mulin.core.gate import Viewer


def bare(ref: str) -> str:
    """A reference without its kind.

    >>> bare("login:7"), bare("7")
    ('7', '7')
    """
    return ref.rpartition(":")[2]


def known_as(viewer: Viewer) -> str:
    """How the ledger names whoever acts: as a person where she is one, else by her login."""
    return viewer.person or bare(viewer.ref)


def took_part(viewer: Viewer, parts: set[str]) -> bool:
    """Whether the viewer is one of those, by whichever reference."""
    return bool({viewer.person, bare(viewer.ref)} - {""} & {bare(ref) for ref in parts if ref})
