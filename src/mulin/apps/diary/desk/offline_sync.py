"""What the note needs to open without a connection: the signed-in worker, the offline page and its service worker.

The offline page and its service worker are the same for everybody and hold no personal data. An entry
written offline stays on the phone until it has been sent.
"""

from __future__ import annotations

from django.http import HttpResponse, JsonResponse
from django.middleware.csrf import get_token
from django.shortcuts import render
from django.utils.cache import patch_cache_control

from mulin.apps.diary.forms import NoteForm
from mulin.apps.voice.desk.intake import get_default_community_path, list_communities_allowed_for_intake
from mulin.core.gate import Viewer
from mulin.core.places.form_mixins import describe_community_choice
from mulin.core.web import offline
from mulin.core.web.offline import OfflineShell
from mulin.core.web.pages import Request, declare_page_access

SHELL = OfflineShell(
    name="diary",
    address="diary:shell",
    pages="^/desk/diary/",
    files=("diary/note.css", "diary/note.js", "diary/note_form.js", "js/photos.js", "js/recorder.js"),
    templates=(
        "diary/note_shell.html",
        "diary/note_form.html",
        "diary/outbox.html",
        "django/forms/widgets/recording.html",
    ),
)


@declare_page_access(everybody=True)
def show_signed_in_worker(request: Request) -> HttpResponse:
    """Tell the phone who is signed in before it shows or sends drafts; the owner is empty if no worker is."""
    viewer = request.viewer
    if not viewer.can_somewhere("voice.record"):
        response = JsonResponse({"owner": ""})
    else:
        communities = list_communities_allowed_for_intake(viewer, ended=True)
        response = JsonResponse(
            {
                "owner": offline.get_draft_owner(viewer.ref),
                "name": viewer.name,
                "token": get_token(request),
                "communities": [[place.path, describe_community_choice(place)] for place in communities],
                "community": get_default_community_path(viewer),
            }
        )

    patch_cache_control(response, private=True, no_store=True)
    return response


@declare_page_access(everybody=True)
def show_offline_diary_page(request: Request) -> HttpResponse:
    """Return the note that a phone caches for offline use; it holds no personal data."""
    form = NoteForm(communities=list_communities_allowed_for_intake(Viewer()))
    return render(request, "diary/note_shell.html", {"form": form})


@declare_page_access(everybody=True)
def serve_diary_service_worker(request: Request) -> HttpResponse:
    """Return the diary's service worker, whose URL limits its scope to the diary's pages."""
    return offline.serve_service_worker(request, SHELL)
