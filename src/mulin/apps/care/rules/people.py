"""The people in a visit as comparable references, so that nobody confirms her own."""

from __future__ import annotations

from mulin.core.gate import Viewer


def identity(by: Viewer) -> str:
    """Who acts, as one uuid: the person, or the login of somebody who works here and is no resident."""
    return by.person or by.ref.partition(":")[2] or by.ref


def among(by: Viewer, *uuids: object) -> bool:
    """Whether the actor is one of these people or logins."""
    return bool({identity(by), by.ref.partition(":")[2]} - {""} & {str(one) for one in uuids})
