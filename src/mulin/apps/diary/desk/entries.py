"""The pages of a worker's diary: the line and the days behind it, one entry, what is due."""

from __future__ import annotations

import uuid as uuids
from collections.abc import Callable
from datetime import datetime
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.diary.actions import entries as actions
from mulin.apps.diary.actions.entries import Note, Settled
from mulin.apps.diary.forms import AddForm, ChangeForm, DiaryForm, DrawForm, FollowForm, WayForm
from mulin.apps.diary.models import DiaryEntry
from mulin.apps.diary.queries import entries as queries
from mulin.apps.diary.queries.book import books, written
from mulin.apps.diary.rules import digest, may_change
from mulin.apps.voice.actions import whereabouts
from mulin.apps.voice.desk.intake import own_communities
from mulin.apps.voice.forms import apart
from mulin.apps.voice.queries.paging import Deep
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.people.models import Person
from mulin.core.places.actions import door
from mulin.core.places.models import Place
from mulin.core.places.queries import community_path
from mulin.core.records.days import local_day
from mulin.core.submit import status, submit


def home_path(viewer: Viewer) -> str:
    """Path of the community in which she writes unless she says otherwise."""
    return next((grant.path for grant in viewer.grants if grant.verb == "voice.record"), "")


def note_of(data: dict[str, Any], now: datetime) -> Note:
    """What was typed, as the action takes it."""
    settled = Settled(data["way"], whom=data["whom"], due_on=data["due_on"]) if data["way"] else None
    return Note(
        uuid=data["uuid"],
        text=data["text"],
        community=data["community"],
        door=data["door"],
        heard_at=data["heard_at"],
        written_at=data["written_at"] or now,
        replaces=data["after"],
        follow_on=data["follow_on"],
        settled=settled,
    )


def _year(request: Request) -> int | None:
    typed = request.GET.get("year", "")
    return int(typed) if typed.isascii() and typed.isdigit() and 1900 < int(typed[:5]) < 3000 else None


@page(verb="voice.record", post=True)
def diary(request: Request) -> HttpResponse:
    """The line on top, the days behind."""
    viewer, now = request.viewer, timezone.now()
    first = {"community": home_path(viewer), "heard_at": timezone.localtime(now), "uuid": uuids.uuid4()}
    form = DiaryForm(request.POST or None, communities=own_communities(viewer), initial=first)
    if form.is_valid():
        with submit(form):
            actions.write(note=note_of(form.cleaned_data, now), by=viewer, now=now)
            messages.success(request, _("记进日记了，只有您自己看得到。"))
            return redirect("diary:diary")
    year, words = _year(request), request.GET.get("q", "").strip()
    bound = [] if words else books(viewer)
    if words:
        shown = Paginator(queries.found(viewer, words), queries.ROWS).get_page(request.GET.get("page"))
    else:
        rows = queries.entries(viewer)
        pages = Deep(queries.of_year(rows, year) if year else rows, queries.ROWS)
        pages.count = written(bound, year)
        shown = pages.get_page(request.GET.get("page"))
    open_count, late = queries.due_count(viewer, today=local_day(now))
    context = {
        "form": form,
        "page": shown,
        "year": year,
        "words": words,
        "years": sorted({book.year for book in bound}, reverse=True),
        "books": bound,
        "due": open_count,
        "late": late,
        "owner": viewer.ref.removeprefix("login:"),
        "today": local_day(now),
    }
    return render(request, "diary/diary.html", context, status=status(request))


@page(verb="voice.record")
def due(request: Request) -> HttpResponse:
    """What she presses for and where she wants to look again, the late ones on top."""
    viewer, now = request.viewer, timezone.now()
    rows = queries.due(viewer, today=local_day(now), number=request.GET.get("page"))
    return render(request, "diary/due.html", {"page": rows, "today": local_day(now)})


def _changed(entry: DiaryEntry, data: dict[str, Any], by: Viewer, now: datetime) -> str:
    kept = {name: data[name] for name in ("text", "community", "door", "heard_at", "seen")}
    actions.change(uuid=entry.uuid, by=by, now=now, **kept)
    return _("改好了。")


def _added(entry: DiaryEntry, data: dict[str, Any], by: Viewer, now: datetime) -> str:
    actions.add(uuid=entry.uuid, text=data["text"], key=data["key"], by=by, now=now)
    return _("补上了。")


def _settled(entry: DiaryEntry, data: dict[str, Any], by: Viewer, now: datetime) -> str:
    settled = Settled(data["way"], data["what"], data["whom"], data["due_on"])
    actions.settle(uuid=entry.uuid, settled=settled, key=data["key"], by=by, now=now)
    return _("记下了。")


def _follow(entry: DiaryEntry, data: dict[str, Any], by: Viewer, now: datetime) -> str:
    actions.follow(uuid=entry.uuid, on=data["on"], by=by, now=now)
    return _("记下了。")


def _drawn(entry: DiaryEntry, data: dict[str, Any], by: Viewer, now: datetime) -> str:
    place: Place = entry.place
    if data["door"].strip():
        community = Place.objects.get(path=community_path(entry.place.path))
        place = door(community=community, text=data["door"], by=by, now=now)
    slip = actions.draw(
        uuid=entry.uuid,
        words=data["words"],
        kind=data["kind"],
        place=place,
        where=whereabouts.written(data["where"], home=place),
        person=next((one for one in queries.living_at(entry, by)[1] if str(one.uuid) == data["person"]), None),
        key=data["key"],
        by=by,
        now=now,
    )
    return _("提成了一条民声，台账号 %(number)s。") % {"number": slip.voice.thread.number}


_DOES: dict[str, Callable[[DiaryEntry, dict[str, Any], Viewer, datetime], str]] = {
    "change": _changed,
    "add": _added,
    "settle": _settled,
    "follow": _follow,
    "draw": _drawn,
}


def _forms(
    request: Request, entry: DiaryEntry, viewer: Viewer, what: str, *, people: list[Person], likely: list[Person]
) -> dict[str, Any]:
    def data(name: str) -> Any:
        return request.POST if name == what else None

    place = {"community": community_path(entry.place.path), "door": entry.door, "text": entry.text}
    forms = {
        "change": ChangeForm(
            data("change"),
            communities=own_communities(viewer),
            initial={**place, "heard_at": timezone.localtime(entry.heard_at), "seen": digest(entry.text)},
        ),
        "add": AddForm(data("add")),
        "settle": WayForm(data("settle")),
        "follow": FollowForm(data("follow"), initial={"on": entry.follow_on}),
        "draw": DrawForm(
            data("draw"),
            people=people,
            initial={
                "words": entry.text,
                "door": entry.door,
                "person": str(likely[0].uuid) if len(likely) == 1 else "",
            },
        ),
    }
    return {name: apart(form, name) for name, form in forms.items()}


@page(verb="voice.record", post=True)
def entry(request: Request, uuid: UUID, what: str = "") -> HttpResponse:
    """One entry: what became of each thing, who it was, what is added, voices drawn from it."""
    viewer, now = request.viewer, timezone.now()
    row = gate.get(DiaryEntry.objects.select_related("place", "household"), viewer, "read", uuid=uuid)
    own = gate.may(viewer, "own", row)
    if request.method == "POST" and not own:
        raise Http404
    parts = queries.parts(row, None if own else queries.handed_at(viewer, row.author))
    households, people = queries.living_at(row, viewer) if own else ([], [])
    tagged = list(row.people.all())
    likely = tagged or queries.called(people, row.text)
    forms = _forms(request, row, viewer, what, people=people, likely=likely) if own else {}
    if request.method == "POST":
        if what == "tag":
            chosen, household = request.POST.getlist("person"), request.POST.get("household", "")
            actions.tag(uuid=uuid, people=_uuids(chosen), household=household, by=viewer, now=now)
            return redirect("diary:entry", uuid=uuid)
        if what not in _DOES:
            raise Http404
        form = forms[what]
        if form.is_valid():
            with submit(form):
                said = _DOES[what](row, form.cleaned_data, viewer, now)
                messages.success(request, said, extra_tags=f"draft-diary-{what}-{uuid}")
                return redirect("diary:entry", uuid=uuid)
    context = {
        "entry": row,
        "own": own,
        "forms": forms,
        "opened": what,
        "households": households,
        "people": people,
        "tagged": tagged,
        "likely": likely,
        **parts,
        "may_change": own and may_change(row.received_at, now),
        "today": local_day(now),
    }
    return render(request, "diary/entry.html", context, status=status(request))


def _uuids(typed: list[str]) -> list[str]:
    try:
        return [str(UUID(one)) for one in typed]
    except ValueError as bad:
        raise Http404 from bad


@page(verb="voice.record", get=False, post=True)
def done(request: Request, uuid: UUID, thing: UUID | None = None) -> HttpResponse:
    """A thing is done, or she went to look again."""
    actions.done(uuid=uuid, thing=thing, by=request.viewer, now=timezone.now())
    messages.success(request, _("记下了。"))
    if request.POST.get("back") == "due":
        return redirect("diary:due")
    return redirect("diary:entry", uuid=uuid)
