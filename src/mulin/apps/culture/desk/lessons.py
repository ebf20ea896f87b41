"""Lessons at the desk: written, given a recording, reviewed."""

from __future__ import annotations

import uuid
from functools import partial
from typing import Any

from django import forms
from django.core.paginator import Paginator
from django.db.models import Q, QuerySet
from django.http import HttpResponse, JsonResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.culture import ffmpeg, films
from mulin.apps.culture.actions import lessons as actions
from mulin.apps.culture.actions import uploading
from mulin.apps.culture.actions.lessons import PUBLISH, WRITE
from mulin.apps.culture.desk.folded import Act, acted
from mulin.apps.culture.forms import lessons as typed
from mulin.apps.culture.forms.associations import people
from mulin.apps.culture.models import Activity, Lesson, Upload
from mulin.apps.culture.rules.captions import LARGEST
from mulin.apps.culture.rules.kinds import having
from mulin.apps.culture.views.lessons import ROWS, found, playing
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.places.models import Kind
from mulin.core.places.queries import places_for
from mulin.core.refusals import Refusal
from mulin.core.submit import status, submit

State = Lesson.State


def _courses(viewer: Viewer, chosen: int | None = None) -> QuerySet[Activity]:
    near = viewer.scope(WRITE) | Q(place__kind=Kind.STREET) | Q(pk=chosen)
    rows = Activity.objects.filter(kind__in=having("learning"))
    return (rows.filter(near) if viewer.scope(WRITE) else rows).select_related("thread").order_by("-pk")


@page(verb=WRITE, post=True)
def desk(request: Request) -> HttpResponse:
    """The lessons where she writes, and a new one."""
    viewer = request.viewer
    places = places_for(viewer, WRITE)
    form = typed.BeginForm(request.POST or None, places=places, courses=_courses(viewer))
    if form.is_valid():
        said = form.cleaned_data
        with submit(form):
            row = actions.begin(words=form.words(), place=said["place"], by=viewer, now=timezone.now(), key=said["key"])
            return redirect("culture:lesson_keep", row.number)
    rows = gate.visible(Lesson.objects.select_related("thread", "place").defer("text", "captions"), viewer, "desk")
    shown = Paginator(rows.order_by("-thread__changed_at", "-pk"), ROWS).get_page(request.GET.get("page"))
    return render(request, "culture/lessons_desk.html", {"page": shown, "form": form}, status=status(request))


def _acts(row: Lesson, by: Viewer, *, waits: bool) -> dict[str, Act]:
    who: dict[str, Any] = {"number": row.number, "by": by}
    how = who | {"now": timezone.now()}
    draft, recorded = row.state == State.DRAFT, bool(row.film or row.sound)
    words = {name: getattr(row, name) for name in typed.WordsForm.base_fields} | {"based_on": actions.version(row)}
    reviews = row.state == State.REVIEW and by.can(PUBLISH, row.place.path) and by.ref not in row.writers.split()

    def whole(form: forms.Form) -> None:
        file = form.cleaned_data["recording"]
        uploading.receive(size=file.size, mark=uuid.uuid4().hex, offset=0, data=file.chunks(), **how)

    return {
        "save": Act(
            partial(typed.SaveForm, initial=words, courses=_courses(by, row.course_id)),
            draft,
            lambda f: actions.save(words=f.words(), based_on=f.cleaned_data["based_on"], **how),
        ),
        "upload": Act(typed.RecordingForm, draft, whole),
        "caption": Act(
            typed.CaptionsForm,
            draft and bool(row.film),
            lambda f: actions.caption(data=f.cleaned_data["captions"].read(LARGEST + 1), **who),
        ),
        "mute": Act(forms.Form, draft and (recorded or waits), lambda _f: actions.mute(**who)),
        "send": Act(
            partial(typed.SendForm, recorded=recorded),
            draft,
            lambda f: actions.send(shown=people(f.cleaned_data.get("shown", ""), by), **how),
        ),
        "publish": Act(forms.Form, reviews, lambda _f: actions.publish(**how)),
        "back": Act(
            typed.NoteForm,
            row.state in {State.REVIEW, State.PUBLISHED},
            lambda f: actions.give_back(**f.cleaned_data, **how),
        ),
        "drop": Act(forms.Form, draft, lambda _f: actions.drop(**how)),
    }


@page(verb=WRITE, post=True)
def keep(request: Request, number: str) -> HttpResponse:
    """One lesson and all that can be done to it."""
    row = found(request, number, "desk")
    upload = Upload.objects.filter(lesson=row).first()
    context = acted(request, _acts(row, request.viewer, waits=upload is not None))
    if context is None:
        return redirect(request.path)
    context |= {"upload": upload, "converts": ffmpeg.installed(), "proxy": films.public(), "piece": uploading.PIECE}
    if upload:
        have = films.size(films.part(upload.uuid))
        context["percent"] = 100 * upload.done // (upload.steps or 1) if upload.whole else 100 * have // upload.size
    return render(request, "culture/lesson_keep.html", context | playing(row, desk=True), status=status(request))


@page(verb=WRITE, get=False, post=True)
def piece(request: Request, number: str) -> HttpResponse:
    """For `upload.js`: takes a piece, and answers how many bytes it has."""
    found(request, number, "desk")
    form = typed.PieceForm(request.POST, request.FILES)
    if not form.is_valid():
        return JsonResponse({"refused": _("这个文件没有传上来，请再选一次。")}, status=422)
    said = form.cleaned_data
    data = file.chunks() if (file := said.pop("piece")) else ()
    try:
        have = uploading.receive(number=number, data=data, by=request.viewer, now=timezone.now(), **said)
    except Refusal as refusal:
        return JsonResponse({"refused": str(refusal)}, status=422)
    return JsonResponse({"have": have})
