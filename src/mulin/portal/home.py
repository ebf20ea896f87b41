"""The home page of the sub-district."""

from __future__ import annotations

from django.http import HttpResponse
from django.shortcuts import render

from mulin.apps.mediation.queries import list_own_open_mediations
from mulin.apps.rounds.queries.own import find_stop_to_answer
from mulin.apps.voice.queries import voices
from mulin.core.places.queries import list_cached_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.portal.community import build_home_context
from mulin.portal.page_cache import cache_public_page


@declare_page_access(everybody=True)
@cache_public_page
def show_home_page(request: Request) -> HttpResponse:
    """Show the sub-district's home page; signed-in residents also get their own matters and community news."""
    viewer = request.viewer
    own_voices = voices.list_recent_person_voices(viewer.person) if viewer.person else []
    own_community = next((community for community in list_cached_communities() if community.path == viewer.home), None)
    context = build_home_context(request, own_community, own_page=False)

    voices_to_judge = [voice for voice in own_voices if voice.to_judge]  # type: ignore[attr-defined]
    mediations = list_own_open_mediations(viewer) if viewer.person else []
    stop_to_answer = find_stop_to_answer(viewer) if viewer.person else None
    communities_to_choose = [] if own_community else list_cached_communities()
    context |= {
        "mine": own_voices,
        "mediations": mediations,
        "to_judge": voices_to_judge[:1],  # the page asks about one at a time
        "stop_to_answer": stop_to_answer,
        "homes": communities_to_choose,
    }
    return render(request, "portal/home.html", context)
