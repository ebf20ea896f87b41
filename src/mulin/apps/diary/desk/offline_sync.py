"""Endpoints of the diary on a phone: the signed-in worker, receiving an entry, and the offline page.

The offline page and its service worker are the same for everybody and hold no personal data. An entry
written offline stays on the phone until it has been sent.
"""

from __future__ import annotations

from django.forms import Form
from django.http import HttpResponse, JsonResponse
from django.middleware.csrf import get_token
from django.shortcuts import render
from django.utils import timezone
from django.utils.cache import patch_cache_control
from django.utils.translation import gettext as _

from mulin.apps.diary.actions import entries as actions
from mulin.apps.diary.desk.entries import build_diary_input
from mulin.apps.diary.forms import DiaryForm
from mulin.apps.voice.desk.intake import get_default_community_path, list_communities_allowed_for_intake
from mulin.core.gate import Viewer
from mulin.core.places.form_mixins import describe_community_choice
from mulin.core.refusals import Refusal
from mulin.core.web import offline
from mulin.core.web.offline import OfflineShell
from mulin.core.web.pages import Request, declare_page_access

SHELL = OfflineShell(
    name="diary",
    address="diary:shell",
    pages="^/desk/diary/",
    files=("voice/diary.js",),  # phones keep the script under this path
    templates=("diary/shell.html", "diary/line.html"),
)


def build_form_error_response(form: Form) -> JsonResponse:
    """Return a 422 JSON response with each field's error."""
    field_errors = [
        _("%(field)s：%(wrong)s") % {"field": form.fields[name].label, "wrong": errors[0]}
        for name, errors in form.errors.items()
        if name in form.fields
    ]
    return JsonResponse({"error": " ".join(field_errors)}, status=422)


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


@declare_page_access(verb="voice.record", get=False, post=True)
def receive_diary_entry(request: Request) -> HttpResponse:
    """Accept an entry from a phone: 200 when saved, 422 with the reason, 409 if it is another worker's."""
    viewer = request.viewer
    now = timezone.now()
    if request.POST.get("owner") != offline.get_draft_owner(viewer.ref):
        return JsonResponse({"error": _("该记录属于其他同事，未上传。")}, status=409)

    form = DiaryForm(request.POST, communities=list_communities_allowed_for_intake(viewer, ended=True))
    if not form.is_valid():
        return build_form_error_response(form)

    try:
        entry = actions.save_diary_entry(note=build_diary_input(form.cleaned_data, now), by=viewer, now=now)
    except Refusal as refusal:
        return JsonResponse({"error": str(refusal)}, status=422)

    return JsonResponse({"uuid": str(entry.uuid)})


@declare_page_access(everybody=True)
def show_offline_diary_page(request: Request) -> HttpResponse:
    """Return the diary form that a phone caches for offline use; it holds no personal data."""
    form = DiaryForm(communities=list_communities_allowed_for_intake(Viewer()))
    return render(request, "diary/shell.html", {"form": form})


@declare_page_access(everybody=True)
def serve_diary_service_worker(request: Request) -> HttpResponse:
    """Return the diary's service worker, whose URL limits its scope to the diary's pages."""
    return offline.serve_service_worker(request, SHELL)
