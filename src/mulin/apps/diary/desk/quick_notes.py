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
from mulin.apps.diary.desk.offline_sync import build_form_error_response
from mulin.apps.diary.forms import QuickNoteForm
from mulin.apps.diary.models import DiaryEntry, VisitResult
from mulin.apps.diary.visit_results import infer_visit_result
from mulin.apps.voice.desk.intake import get_default_community_path, list_communities_allowed_for_intake
from mulin.apps.voice.queries.emergency_phones import describe_unreported_danger, find_current_danger_advice
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal
from mulin.core.web import offline
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error

SHELL = offline.OfflineShell(
    name="note",
    address="diary:note_shell",
    pages="^/desk/diary/note/",
    files=("diary/note.js", "js/photos.js", "js/recorder.js"),
    templates=(
        "diary/note_shell.html",
        "diary/note_form.html",
        "diary/outbox.html",
        "django/forms/widgets/recording.html",
    ),
)


def _find_visited_person(visit: str, viewer: Viewer) -> Person | None:
    """Return the resident from whose page a visit note was begun; the record may have been merged since."""
    uuid = parse_uuid(visit)
    record = Person.records.filter(uuid=uuid).first() if uuid else None
    if record is None:
        return None

    current_record = Person.objects.filter(pk=record.merged_into_id or record.pk)
    return gate.filter_visible(current_record, viewer, "read").first()


def _describe_saved_visit(entry: DiaryEntry, *, was_inferred: bool) -> str:
    """Say what a visit note has put into the contact record, or why it has put nothing there."""
    people = list(entry.people.all())
    names = _("、").join(person.name for person in people)
    if not names:
        return _("未找到该门牌的居民，暂未计为走访。")
    if not entry.visit_result:
        return _("无法判断是否见到本人，暂未计为走访。请打开该记录，登记走访结果。")

    values = {"names": names, "result": entry.get_visit_result_display()}
    if len(people) > 1 and entry.visit_result in {VisitResult.SEEN, VisitResult.CALLED}:
        return _("该户有多位居民（%(names)s），未记到个人。请打开该记录，在“关联居民”中只保留联系上的本人。") % values
    if was_inferred:
        return _("已根据内容记为：%(names)s，%(result)s。如有误，请修改走访结果。") % values
    return _("已记为走访：%(names)s，%(result)s。") % values


def _save_note(data: dict[str, Any], by: Viewer, now: datetime) -> tuple[str, str]:
    """Save a valid note form; return the message to show and the URL of the entry or voice created.

    For a note about a visit, `data["visit"]` is the resident's uuid or "door", and `data["result"]` the result
    that the worker chose, if any.
    """
    written_at = data["heard_at"] or now
    # A note that waited on the phone cannot be given another time, so a clock that runs fast must not refuse it.
    heard_at = min(written_at, now)

    chosen_result = data["result"]
    is_visit = bool(data["visit"] or chosen_result)
    if chosen_result:
        visit_result = chosen_result
    elif is_visit:
        visit_result = infer_visit_result(data["text"])
    else:
        visit_result = ""

    has_only_result = chosen_result and not data["text"].strip() and not data["recording"]
    text = str(VisitResult(chosen_result).label) if has_only_result else data["text"]

    note = DiaryInput(
        uuid=data["uuid"],
        text=text,
        community=data["community"],
        door=data["door"],
        heard_at=heard_at,
        written_at=written_at,
        photos=tuple(photo.read() for photo in data["photos"]),
        recording=data["recording"],
        is_visit=is_visit,
        visit_result=visit_result,
        visited=_find_visited_person(data["visit"], by),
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
    visit_message = _describe_saved_visit(entry, was_inferred=not chosen_result) if is_visit else ""
    return _("已存入日记，仅自己可见。") + visit_message + warning, reverse("diary:entry", args=[entry.uuid])


@declare_page_access(verb="voice.record", post=True)
def take_quick_note(request: Request) -> HttpResponse:
    """Serve the quick-note form; its script stores a note on the phone first, else the form posts here."""
    viewer = request.viewer
    now = timezone.now()
    query_values = {name: request.GET[name] for name in ("door", "community", "visit") if name in request.GET}
    initial = {"community": get_default_community_path(viewer), "uuid": uuid4(), **query_values}
    form = QuickNoteForm(
        request.POST or None,
        request.FILES or None,
        communities=list_communities_allowed_for_intake(viewer),
        initial=initial,
    )
    if form.is_valid():
        with refusal_as_form_error(form, files="photos"):
            message, url = _save_note(form.cleaned_data, viewer, now)
            messages.success(request, message)
            return redirect(url)

    return render(request, "diary/note.html", {"form": form}, status=get_form_status_code(request))


@declare_page_access(verb="voice.record", get=False, post=True)
def receive_quick_note(request: Request) -> HttpResponse:
    """Accept a note from a phone: 200 when saved, 422 with the reason, 409 if it is another worker's."""
    viewer = request.viewer
    if request.POST.get("owner") != offline.get_draft_owner(viewer.ref):
        return JsonResponse({"error": _("该记录属于其他同事，未上传。")}, status=409)

    form = QuickNoteForm(
        request.POST, request.FILES, communities=list_communities_allowed_for_intake(viewer, ended=True)
    )
    if not form.is_valid():
        return build_form_error_response(form)

    try:
        message, url = _save_note(form.cleaned_data, viewer, timezone.now())
    except Refusal as refusal:
        return JsonResponse({"error": str(refusal)}, status=422)

    return JsonResponse({"said": message, "url": url})


@declare_page_access(everybody=True)
def show_offline_note_page(request: Request) -> HttpResponse:
    """Return the quick-note page that a phone caches for offline use; it holds no personal data."""
    form = QuickNoteForm(communities=list_communities_allowed_for_intake(Viewer()))
    return render(request, "diary/note_shell.html", {"form": form})


@declare_page_access(everybody=True)
def serve_note_service_worker(request: Request) -> HttpResponse:
    """Return the service worker of the quick-note page."""
    return offline.serve_service_worker(request, SHELL)
