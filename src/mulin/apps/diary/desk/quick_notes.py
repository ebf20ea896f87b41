"""The note (随手记): the one form for a visit, a call, or anything else that a worker saw or was told.

Its script stores a note on the phone first and sends it with its `owner`, to which the answer is JSON.
"""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from typing import Any, cast
from uuid import uuid4

from django.contrib import messages
from django.http import HttpResponse, JsonResponse, QueryDict
from django.shortcuts import redirect, render
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.diary.desk.note_saving import SavedNote, save_note
from mulin.apps.diary.desk.note_subjects import TypedSubject, list_ticked_people, read_typed_subject
from mulin.apps.diary.forms import NoteForm
from mulin.apps.diary.visit_results import RESULT_PARTS
from mulin.apps.voice.desk.intake import get_default_community_path, list_communities_allowed_for_intake
from mulin.core.forms.fields import read_sent_day
from mulin.core.gate import Viewer
from mulin.core.people.access_log import log_person_access
from mulin.core.people.desk.cells import describe_age
from mulin.core.people.note_parts import list_note_parts
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.practices.state import get_feature_switches
from mulin.core.refusals import Refusal
from mulin.core.web import offline
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_form_error

_LONGEST_SUBJECT = 60


def build_blank_note_form(viewer: Viewer, known: Mapping[str, Any], *, private: bool = False) -> NoteForm:
    """Return the form with what its entrance knows; `visit` is a resident's uuid, or "door"."""
    initial = {"community": get_default_community_path(viewer), "uuid": uuid4(), "private": private}
    if known.get("visit"):
        initial |= {"visit": [str(known["visit"])], "how": "visit"}
    initial |= {
        name: known[name] for name in ("door", "community", "how", "on", "rows", "alarm", "back") if name in known
    }
    return NoteForm(communities=list_communities_allowed_for_intake(viewer, ended=True), initial=initial)


def _preview_subject(form: NoteForm, viewer: Viewer) -> TypedSubject:
    text = collapse_whitespace(form["door"].value() or "")[:_LONGEST_SUBJECT]
    paths = [path for path, _label in cast("Any", form.fields["community"]).choices]
    sent_path = form["community"].value()
    day = read_sent_day(form["on"]) or timezone.localdate()
    with suppress(Refusal):  # saving says why
        if paths:
            return read_typed_subject(text, sent_path if sent_path in paths else paths[0], day, viewer)
    return TypedSubject()


def build_note_context(form: NoteForm, viewer: Viewer) -> dict[str, Any]:
    """Return what `note_form.html` shows: whom the note is about so far, and what else is asked about her."""
    ticked_people = list_ticked_people(form["visit"].value() or (), viewer)
    subject = _preview_subject(form, viewer)
    named_people = [person for name in subject.names if name.is_certain for person in name.candidates]
    people = list(dict.fromkeys([*ticked_people, *named_people])) or subject.residents
    housemates = subject.residents if len(subject.residents) > 1 else []

    data = cast("QueryDict", form.data) if form.is_bound else None
    parts = list_note_parts(people[0], viewer, data) if len(people) == 1 else []
    if parts:
        purpose = gettext_noop("了解走访情况")
        log_person_access([people[0].uuid], field="dealings", purpose=purpose, viewer=viewer, now=timezone.now())

    offered_people = dict.fromkeys([*housemates, *ticked_people])
    return {
        "form": form,
        "viewer": viewer,
        "offered_people": [(person, describe_age(person, timezone.localdate())) for person in offered_people],
        "ticked_people": ticked_people,
        "names": _("、").join(person.name for person in people),
        "parts": parts,
        # A half-written note is kept for these people, so that nobody who has their door later inherits it.
        "draft_subject": " ".join(str(person.uuid) for person in people) or form["door"].value() or "",
    }


def _translate_released_fields(data: QueryDict, *, is_released: bool) -> QueryDict:
    """Return posted values under today's names. The forms of earlier versions promised that the words stay private."""
    translated = data.copy()
    result = data.get("result", "")
    if data.get("alarm") and result and result not in RESULT_PARTS:
        translated[f"alarm-{data['alarm']}"] = result
        translated["result"] = ""

    if is_released:
        translated["private"] = "on"
        if not data.get("how") and (result or data.get("visit")):
            translated["how"], translated["result"] = RESULT_PARTS.get(result, ("visit", result))
    return translated


def _receive_note(request: Request, *, is_released: bool) -> tuple[NoteForm, SavedNote | None]:
    form = NoteForm(
        _translate_released_fields(request.POST, is_released=is_released),
        request.FILES,
        communities=list_communities_allowed_for_intake(request.viewer, ended=True),
    )
    form.is_released = is_released
    if form.is_valid():
        with refusal_as_form_error(form, files="photos"):
            return form, save_note(form, request.viewer, timezone.now())
    return form, None


def _announce_note(request: Request, note: SavedNote) -> None:
    messages.add_message(request, messages.WARNING if note.is_warning else messages.SUCCESS, note.message)


def _answer_phone(request: Request, *, is_released: bool) -> HttpResponse:
    """Accept a note from a phone: 200 when saved, 422 with the reason, 409 if it is another worker's."""
    if request.POST.get("owner") != offline.get_draft_owner(request.viewer.ref):
        return JsonResponse({"error": _("该记录属于其他同事，未上传。")}, status=409)

    form, note = _receive_note(request, is_released=is_released)
    if note is None:
        error = " ".join(str(errors[0]) for errors in form.errors.values())
        questions = render_to_string("diary/note_questions.html", {"form": form})
        return JsonResponse({"error": error, "questions": questions}, status=INVALID_FORM_STATUS)

    next_url = note.next_url if request.POST.get("waiting") else ""  # the writer is still looking at this note
    if next_url:
        _announce_note(request, note)
    return JsonResponse({"uuid": form.cleaned_data["uuid"], "said": note.message, "url": note.url, "next": next_url})


def _offers_helpers_sheet(form: NoteForm, viewer: Viewer) -> bool:
    """Return whether the note was opened as 补记走访 by somebody whose slips may be those of helpers."""
    if form["how"].value() != "visit" or form["visit"].value():
        return False
    return viewer.can_somewhere("care.work") and get_feature_switches().is_enabled_for("care:visits", viewer)


def serve_note(request: Request, *, is_released: bool, next_url: str = "") -> HttpResponse:
    """Show the note, or take it as a plain form."""
    viewer = request.viewer
    if request.method != "POST":
        form = build_blank_note_form(viewer, request.GET, private=is_released)
        context = build_note_context(form, viewer) | {"offers_helpers_sheet": _offers_helpers_sheet(form, viewer)}
        return render(request, "diary/note.html", context)

    form, note = _receive_note(request, is_released=is_released)
    if note is None:
        return render(request, "diary/note.html", build_note_context(form, viewer), status=INVALID_FORM_STATUS)

    _announce_note(request, note)
    if "again" in request.POST:
        shared_values = {name: request.POST.get(name, "") for name in ("community", "how", "on")}
        next_url = reverse("diary:note" if form.cleaned_data["private"] else "diary:write", query=shared_values)
    return redirect(note.next_url or next_url or note.url)


@declare_page_access(verb="voice.record", post=True)
def write_note(request: Request) -> HttpResponse:
    """Serve the note, whose words colleagues read unless the writer keeps them to herself."""
    if "owner" in request.POST:
        return _answer_phone(request, is_released=False)
    return serve_note(request, is_released=False)


@declare_page_access(verb="voice.record", post=True)
def take_quick_note(request: Request) -> HttpResponse:
    """Serve the note at its released address, where it is private."""
    return serve_note(request, is_released=True)


@declare_page_access(verb="voice.record", get=False, post=True)
def receive_quick_note(request: Request) -> HttpResponse:
    """Accept a private note that the script of an earlier version queued."""
    return _answer_phone(request, is_released=True)
