"""A worker's saved views of the residents' list, as selections that other pages can start from."""

from __future__ import annotations

from django.urls import reverse

from mulin.core.access.models import SavedView
from mulin.core.gate import Viewer
from mulin.core.people.facts import Selection
from mulin.core.refusals import catch_refusal

_HARMLESS = {"sort", "page", "on", "also", "age_from", "age_to"}  # other parameters of the residents' list


def list_saved_resident_lists(viewer: Viewer) -> list[tuple[str, str]]:
    """Return (query, name) of the viewer's saved resident lists that filter only on resident data fields."""
    rows = SavedView.objects.filter(path=reverse("people:list"), login__uuid=viewer.ref.removeprefix("login:"))
    saved_lists = []
    for view in rows.order_by("name") if viewer.ref.startswith("login:") else ():
        with catch_refusal():
            selection = Selection.from_query(view.query)
            asked = {part.partition("=")[0] for part in view.query.split("&") if part.partition("=")[2]}
            if asked - _HARMLESS <= {condition.key for condition in selection.conditions}:
                saved_lists.append((Selection(selection.conditions).to_query().urlencode(), view.name))

    return saved_lists
