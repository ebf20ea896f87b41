"""Quick notes (随手记): text, a recording, photos and a place from a phone, which also work offline."""

from __future__ import annotations

from datetime import datetime
from typing import Any
from uuid import uuid4

from django.contrib import messages
from django.http import HttpResponse, JsonResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.diary.actions import entries as actions
from mulin.apps.diary.actions.entries import DiaryInput
from mulin.apps.diary.desk.entries import get_default_community_path
from mulin.apps.diary.desk.offline_sync import build_form_error_response, get_offline_draft_owner_id
from mulin.apps.diary.forms import QuickNoteForm
from mulin.apps.voice.desk.intake import list_communities_allowed_for_intake
from mulin.apps.voice.queries.emergency_phones import describe_unreported_danger, find_current_danger_advice
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal
from mulin.core.web import offline
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error

SHELL = offline.OfflineShell(
    "note",
    "diary:note_shell",
    "^/desk/diary/note/",
    ("diary/note.js", "js/photos.js", "js/recorder.js"),
    (
        "diary/shell.html",
        "diary/note_shell.html",
        "diary/note_form.html",
        "diary/outbox.html",
        "django/forms/widgets/recording.html",
    ),
)


def _save_note(data: dict[str, Any], by: Viewer, now: datetime) -> tuple[str, str]:
    """Save a valid note form; return the message to show and the URL of the entry or voice created."""
    # A note that waited on the phone cannot be given another time, so a clock that runs fast must not refuse it.
    heard_at = min(data["heard_at"] or now, now)
    note = DiaryInput(
        uuid=data["uuid"],
        text=data["text"],
        community=data["community"],
        door=data["door"],
        heard_at=heard_at,
        written_at=data["heard_at"] or now,
        photos=tuple(photo.read() for photo in data["photos"]),
        recording=data["recording"],
    )
    if data["keep_as"] == QuickNoteForm.REPORT:
        voice = actions.save_note_as_voice(note=note, by=by, now=now)
        number = voice.thread.number
        message = _("已登记为诉求，编号 %(number)s。") % {"number": number}
        if advice := find_current_danger_advice(voice, now):
            message += advice.sentence
        return message, reverse("voice:voice_desk", args=[number])
    entry = actions.save_diary_entry(note=note, by=by, now=now)
    warning = describe_unreported_danger(entry.text, entry.place.path)
    return _("已存入日记，只有您自己看得到。") + warning, reverse("diary:entry", args=[entry.uuid])


@declare_page_access(verb="voice.record", post=True)
def take_quick_note(request: Request) -> HttpResponse:
    """Serve the quick-note form; its script stores a note on the phone first, else the form posts here."""
    viewer = request.viewer
    now = timezone.now()
    asked = {name: request.GET[name] for name in ("door", "community") if name in request.GET}
    initial = {"community": get_default_community_path(viewer), "uuid": uuid4(), **asked}
    form = QuickNoteForm(
        request.POST or None,
        request.FILES or None,
        communities=list_communities_allowed_for_intake(viewer),
        initial=initial,
    )
    if form.is_valid():
        with refusal_as_form_error(form, files="photos"):
            said, url = _save_note(form.cleaned_data, viewer, now)
            messages.success(request, said)
            return redirect(url)
    return render(request, "diary/note.html", {"form": form}, status=get_form_status_code(request))


@declare_page_access(verb="voice.record", get=False, post=True)
def receive_quick_note(request: Request) -> HttpResponse:
    """Accept a note from a phone: 200 when saved, 422 with the reason, 409 if it is another worker's."""
    viewer = request.viewer
    if request.POST.get("owner") != get_offline_draft_owner_id(viewer):
        return JsonResponse({"error": _("这条是另一位同事的，没有送。")}, status=409)
    form = QuickNoteForm(request.POST, request.FILES, communities=list_communities_allowed_for_intake(viewer))
    if not form.is_valid():
        return build_form_error_response(form)
    try:
        said, url = _save_note(form.cleaned_data, viewer, timezone.now())
    except Refusal as refusal:
        return JsonResponse({"error": str(refusal)}, status=422)
    return JsonResponse({"said": said, "url": url})


@declare_page_access(everybody=True)
def show_offline_note_page(request: Request) -> HttpResponse:
    """Return the quick-note page that a phone caches for offline use; it holds no personal data."""
    return render(
        request,
        "diary/note_shell.html",
        {"form": QuickNoteForm(communities=list_communities_allowed_for_intake(Viewer()))},
    )


@declare_page_access(everybody=True)
def serve_note_service_worker(request: Request) -> HttpResponse:
    """Return the service worker of the quick-note page."""
    return offline.serve_service_worker(request, SHELL)
