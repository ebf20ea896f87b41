"""A place's label for somebody who may think of another community."""

from __future__ import annotations

from collections.abc import Collection

from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.paths import get_community_path
from mulin.core.places.queries import format_full_address, get_community_title, list_cached_communities


def _get_working_path(viewer: Viewer) -> str:
    """Return the path of the one community in which a viewer works or lives, or ""."""
    paths = {get_community_path(grant.path) for grant in viewer.grants if not grant.is_former} or {viewer.home}
    return paths.pop() if len(paths) == 1 else ""


def _needs_community(place: Place, within: str) -> bool:
    is_local = get_community_path(place.path) == get_community_path(within)
    return not is_local and len(list_cached_communities()) > 1


def format_label_within(place: Place, within: str) -> str:
    """Return a place's label on a page about the path `within`; it names the community unless that is the page's."""
    return format_full_address(place) if _needs_community(place, within) else place.title


def format_label_for_viewer(place: Place, viewer: Viewer) -> str:
    """Return a place's label, with its community unless the viewer works or lives in that one alone."""
    return format_label_within(place, _get_working_path(viewer))


def find_label_with_community(place: Place, viewer: Viewer, row_texts: Collection[str]) -> str:
    """Return a place's full address for a row of a list, or "" if the viewer knows its community without that."""
    if not _needs_community(place, _get_working_path(viewer)) or get_community_title(place.path) in row_texts:
        return ""
    return format_full_address(place)
