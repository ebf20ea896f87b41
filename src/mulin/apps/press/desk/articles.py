"""Articles at the desk: the piles, writing, looking at what others wrote, and putting right what is published."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

from django import forms
from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.press.actions import praising, reviewing, writing
from mulin.apps.press.actions.writing import PUBLISH, WRITE
from mulin.apps.press.forms.articles import (
    FREE,
    AgreeForm,
    CorrectionForm,
    NewForm,
    NoteForm,
    PublishForm,
    WhyForm,
    WordsForm,
)
from mulin.apps.press.models import Article, State
from mulin.apps.press.queries import drafts, reading
from mulin.apps.press.rules.notation import Known
from mulin.apps.press.table import article_table
from mulin.core import gate
from mulin.core.exports import NOBODY
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.places.queries import places_for
from mulin.core.refusals import Changed, attempt
from mulin.core.saving import saved
from mulin.core.submit import rebase, status, submit

ROWS = 20


def found(request: Request, number: str) -> Article:
    """The article of that number, for those who write at its place."""
    rows = Article.objects.select_related("thread", "place")
    return gate.get(rows, request.viewer, "desk", thread__number=number)


@page(verb=WRITE)
def desk(request: Request) -> HttpResponse:
    """The piles, and the articles of one of them; first what waits for somebody else to look at it."""
    viewer, asked = request.viewer, request.GET.get("state", "")
    piles = drafts.piles(viewer)
    first = State.REVIEW if piles[State.REVIEW] and viewer.can_somewhere(PUBLISH) else State.DRAFT
    state = State(asked) if asked in State.values else first
    if file := saved(request, "文章", lambda: article_table(drafts.of_state(viewer, state)), discloses=NOBODY):
        return file
    shown = Paginator(drafts.of_state(viewer, state), ROWS).get_page(request.GET.get("page"))
    context = {
        "piles": [(code, State(code).label, count) for code, count in piles.items()],
        "past": [(code, State(code).label) for code in (State.WITHDRAWN, State.DROPPED)],
        "state": state,
        "page": shown,
    }
    return render(request, "press/desk.html", context)


@page(verb=WRITE, post=True)
def new(request: Request) -> HttpResponse:
    """Begin an article."""
    viewer = request.viewer
    places = places_for(viewer, WRITE)
    kind = {"kind": request.GET["kind"]} if request.GET.get("kind") in dict(FREE) else {}
    here = places.values_list("path", flat=True)
    names_known = reading.known(request.POST.get("place") or next(iter(here), ""))
    form = NewForm(request.POST or None, places=places, names=names_known, initial=kind)
    if request.method == "POST" and form.is_valid():
        data = form.cleaned_data
        with submit(form):
            row = writing.begin(said=form.said(), place=data["place"], by=viewer, now=timezone.now(), key=data["key"])
            messages.success(request, _("存好了。"), extra_tags="draft-article-new")
            return redirect("press:write", number=row.thread.number)
    return render(request, "press/new.html", {"form": form, **_marks(names_known)}, status=status(request))


def _marks(known: Known) -> dict[str, Any]:
    """Examples for what a text may quote: last month, here."""
    return {"examples": drafts.examples(known, timezone.localdate())}


def _shown(request: Request, row: Article, **more: Any) -> HttpResponse:
    """The article's page at the desk, with whichever form the visitor sent."""
    viewer = request.viewer
    known = reading.known(row.place_path)
    publishes = viewer.can(PUBLISH, row.place_path)
    context = {
        "article": row,
        "parts": reading.parts(row),
        "photos": list(row.photos.select_related("file")),
        "publishes": publishes,
        "form": WordsForm(names=known, initial=WordsForm.words(row, known)) if row.state == State.DRAFT else None,
        "publish_form": PublishForm(),
        "note_form": NoteForm(),
        "why_form": WhyForm(),
        **drafts.praised(row, timezone.localdate()),
        **drafts.history(row, viewer),
        **_marks(known),
        **more,
    }
    return render(request, "press/write.html", context, status=status(request))


@page(verb=WRITE, post=True)
def write(request: Request, number: str) -> HttpResponse:
    """One article: its words while it is a draft, else how it will look and what can be done with it."""
    row = found(request, number)
    if request.method != "POST":
        return _shown(request, row)
    known = reading.known(row.place_path)
    form = WordsForm(request.POST, names=known, initial={"kind": row.kind})
    if form.is_valid():
        by, now, based_on = request.viewer, timezone.now(), form.cleaned_data["based_on"] or 0
        with submit(form) as tried:
            writing.save(uuid=row.uuid, said=form.said(), based_on=based_on, by=by, now=now)
            if "send" in request.POST:
                reviewing.send(uuid=row.uuid, by=by, now=now)
            said = _("交上去了，等别人看过就能发布。") if "send" in request.POST else _("存好了。")
            messages.success(request, said, extra_tags=f"draft-article-{number}")
            return redirect("press:write", number=number)
        row.refresh_from_db()
        rebase(form, row.version)
        if isinstance(tried.refusal, Changed):
            return _shown(request, row, form=form, theirs=drafts.difference(form.data["text"], row, known))
    return _shown(request, row, form=form)


def _give_back(row: Article, form: NoteForm, by: Viewer, now: datetime) -> str:
    reviewing.give_back(uuid=row.uuid, note=form.cleaned_data["note"], by=by, now=now)
    return _("退回去改了。")


def _publish(row: Article, form: PublishForm, by: Viewer, now: datetime) -> str:
    row = reviewing.approve(uuid=row.uuid, on=form.cleaned_data["on"], by=by, now=now)
    return _("发布了。") if row.state == State.PUBLISHED else _("到日子就会发布。")


def _withdraw(row: Article, form: WhyForm, by: Viewer, now: datetime) -> str:
    reviewing.withdraw(uuid=row.uuid, why=form.cleaned_data["why"], by=by, now=now)
    return _("撤下来了。")


def _drop(row: Article, _form: forms.Form, by: Viewer, now: datetime) -> str:
    reviewing.drop(uuid=row.uuid, by=by, now=now)
    return _("这篇不写了。")


def _hang(row: Article, _form: forms.Form, by: Viewer, now: datetime) -> str:
    reviewing.hang(uuid=row.uuid, by=by, now=now)
    return _("发布了。")


def _confirm(row: Article, _form: forms.Form, by: Viewer, now: datetime) -> str:
    reviewing.confirm(uuid=row.uuid, by=by, now=now)
    return _("记下了。")


def _agree(row: Article, form: AgreeForm, by: Viewer, now: datetime) -> str:
    praising.agree(uuid=row.uuid, given_by=form.cleaned_data["given_by"], by=by, now=now)
    return _("记下了。")


def _decline(row: Article, _form: forms.Form, by: Viewer, now: datetime) -> str:
    praising.decline(uuid=row.uuid, by=by, now=now)
    return _("记下了。")


ACTS: dict[str, tuple[type[forms.Form], str, Callable[[Article, Any, Viewer, datetime], str]]] = {
    "back": (NoteForm, "note_form", _give_back),
    "publish": (PublishForm, "publish_form", _publish),
    "withdraw": (WhyForm, "why_form", _withdraw),
    "hang": (forms.Form, "hang_form", _hang),
    "confirm": (forms.Form, "confirm_form", _confirm),
    "agree": (AgreeForm, "agree_form", _agree),
    "decline": (forms.Form, "decline_form", _decline),
    "drop": (forms.Form, "drop_form", _drop),
}


@page(verb=WRITE, get=False, post=True)
def act(request: Request, number: str, what: str) -> HttpResponse:
    """Give it back, publish it, take it down, or give it up."""
    if what not in ACTS:
        raise Http404
    row = found(request, number)
    made, name, do = ACTS[what]
    form = made(request.POST)
    with attempt() as tried:
        if form.is_valid():
            said = do(row, form, request.viewer, timezone.now())
            messages.success(request, said)
            return redirect("press:write", number=number)
    row = found(request, number)
    return _shown(request, row, **{name: form, "refused": tried.why})


@page(verb=PUBLISH, post=True)
def correct(request: Request, number: str) -> HttpResponse:
    """Put a published article right, saying what was wrong."""
    row = found(request, number)
    if row.state != State.PUBLISHED:
        raise Http404
    known = reading.known(row.place_path)
    form, theirs = CorrectionForm(request.POST or None, names=known, initial=CorrectionForm.words(row, known)), None
    if request.method == "POST" and form.is_valid():
        data = form.cleaned_data
        with submit(form) as tried:
            writing.correct(
                uuid=row.uuid,
                said=form.said(),
                correction=data["correction"],
                based_on=data["based_on"] or 0,
                by=request.viewer,
                now=timezone.now(),
            )
            messages.success(request, _("更正了，读者在文章下面看得到。"), extra_tags=f"draft-correct-{number}")
            return redirect("press:write", number=number)
        row.refresh_from_db()
        rebase(form, row.version)
        if isinstance(tried.refusal, Changed):
            theirs = drafts.difference(data["text"], row, known)
    context = {"article": row, "form": form, "theirs": theirs, **_marks(known)}
    return render(request, "press/correct.html", context, status=status(request))


@page(verb=WRITE)
def changes(request: Request, number: str, version: int) -> HttpResponse:
    """What one version changed of the one before it."""
    row = found(request, number)
    lines = drafts.changes(row, version)
    if lines is None:
        raise Http404
    return render(request, "press/changes.html", {"article": row, "version": version, "lines": lines})
