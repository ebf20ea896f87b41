"""A worker's saved views of the residents' list, as selections that other pages can start from."""

from __future__ import annotations

from django.urls import reverse

from mulin.core.access.models import SavedView
from mulin.core.gate import Viewer
from mulin.core.people.facts import Selection
from mulin.core.refusals import catch_refusal

# The parameters of the residents' list that are not the key of a `Selection` condition. "sort" and "page" do not
# filter, and "on" is the day for which the list is drawn up. The others do filter, but `Selection.from_query`
# keeps them under another key: "age_from" and "age_to" become one "age" condition, as the days of leaving do, and
# "also" holds a whole condition.
_IGNORED_PARAMETERS = {"sort", "page", "on", "also", "age_from", "age_to", "departed_from", "departed_to"}


def _list_filter_keys(query: str) -> set[str]:
    """Return the filled-in parameters of a query string that a selection must have as the keys of its conditions."""
    parameters = (parameter.partition("=") for parameter in query.split("&"))
    return {key for key, _equals, value in parameters if value} - _IGNORED_PARAMETERS


def list_saved_resident_lists(viewer: Viewer) -> list[tuple[str, str]]:
    """Return (query, name) of the viewer's saved resident lists that filter only on resident data fields."""
    if not viewer.ref.startswith("login:"):
        return []

    views = SavedView.objects.filter(path=reverse("people:list"), login__uuid=viewer.ref.removeprefix("login:"))
    saved_lists = []
    for view in views.order_by("name"):
        with catch_refusal():  # a view whose query is refused is left out
            selection = Selection.from_query(view.query)
            selection_keys = {condition.key for condition in selection.conditions}
            if _list_filter_keys(view.query).issubset(selection_keys):  # otherwise the selection would drop a filter
                query = Selection(selection.conditions).to_query().urlencode()
                saved_lists.append((query, view.name))

    return saved_lists
