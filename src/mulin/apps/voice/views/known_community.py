"""Finding a resident's community without asking for it."""

from __future__ import annotations

from collections.abc import Sequence
from urllib.parse import urlsplit

from django.urls import Resolver404, resolve

from mulin.apps.voice.views.receipt_session import list_remembered_voices
from mulin.core.access.phone_memory import find_own_community
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path, get_current_community_code
from mulin.core.web.pages import Request


def _find_referring_community_code(request: Request) -> str:
    """Return the code of the community from whose page the resident followed a link, or ""."""
    try:
        page = resolve(urlsplit(request.headers.get("Referer", "")).path)
    except Resolver404, ValueError:
        return ""
    return str(page.kwargs["code"]) if page.view_name == "community" else ""


def find_known_community(request: Request, communities: Sequence[Place]) -> Place | None:
    """Return the only community, the one from whose page the resident came, or the one that this phone knows."""
    if len(communities) == 1:
        return communities[0]

    code = get_current_community_code(request.GET.get("community")) or _find_referring_community_code(request)
    for community in communities:
        if community.code == code:
            return community

    communities_by_path = {community.path: community for community in communities}
    if own_community := find_own_community(request):
        return communities_by_path.get(own_community.path)
    for voice in list_remembered_voices(request):
        if remembered := communities_by_path.get(get_community_path(voice.place_path)):
            return remembered
    return None
