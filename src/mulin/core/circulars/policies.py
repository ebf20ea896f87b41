"""Who sends circulars, and who answers them."""

from __future__ import annotations

from mulin.core import gate
from mulin.core.circulars.models import Answer, Circular
from mulin.core.gate import Viewer
from mulin.core.places.paths import list_path_prefixes

SEND_PERMISSION = "office.see"
ANSWER_PERMISSION = "people.edit"


def list_own_community_paths(viewer: Viewer) -> list[str]:
    """Return the communities to whose staff the viewer belongs; the office may act in all, and belongs to none."""
    paths = (grant.path for grant in viewer.grants if grant.verb == ANSWER_PERMISSION)
    return [path for path in dict.fromkeys(paths) if len(list_path_prefixes(path)) > 1]


def is_own_answer(viewer: Viewer, answer: Answer) -> bool:
    """Return whether the viewer belongs to the staff of the community that gives an answer."""
    return answer.place_path in list_own_community_paths(viewer)


def register_policies() -> None:
    gate.register(Circular, gate.PermissionPolicy(SEND_PERMISSION))
    gate.register(Answer, gate.PermissionPolicy(ANSWER_PERMISSION))
