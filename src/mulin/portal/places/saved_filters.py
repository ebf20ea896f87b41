"""Pointing the staff's saved filters to the successors of the places that they name."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from urllib.parse import parse_qsl, urlencode

from mulin.core.access.models import SavedView
from mulin.core.places.models import Grid, Place
from mulin.core.places.paths import get_community_path
from mulin.portal.places.steps import RowWriter

_VALUE = re.compile(r"[^:,]+")  # one parameter may hold a whole condition, such as "building:BG/GH/3/,BG/GH/4/"


def rewrite_query(query: str, replacements: Mapping[str, str], left_community: str = "") -> str:
    """Replace the values of a query string; if one has left a community, drop the filter by that community.

    >>> rewrite_query("community=BG/GH/&building=BG/GH/3/", {"BG/GH/3/": "BG/HT/3/"}, "BG/GH/")
    'building=BG%2FHT%2F3%2F'
    """
    parameters = parse_qsl(query, keep_blank_values=True)
    if not any(value in replacements for _name, text in parameters for value in _VALUE.findall(text)):
        return query

    dropped_names = {name for name, text in parameters if text and text == left_community}
    return urlencode(
        [
            (name, _VALUE.sub(lambda value: replacements.get(value[0], value[0]), text))
            for name, text in parameters
            if name not in dropped_names
        ]
    )


def repoint_saved_filters(successors: Mapping[Place, Place], moved_grids: Collection[Grid], writer: RowWriter) -> None:
    """Make every saved filter that names one of some places name its successor; the first place holds the others."""
    replacements = {str(grid.uuid): str(grid.uuid) for grid in moved_grids}
    for old, new in successors.items():
        replacements |= {old.path: new.path, str(old.uuid): str(new.uuid)}

    old_top, new_top = next(iter(successors.items()))
    old_community = get_community_path(old_top.path)
    has_left = old_community not in {old_top.path, get_community_path(new_top.path)}
    left_community = old_community if has_left else ""

    views = SavedView.objects.all()
    writer.update_rows({view: {"query": rewrite_query(view.query, replacements, left_community)} for view in views})
