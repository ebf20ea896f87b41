"""The editor's desk: pages as they will be printed, and beside them every piece with what was decided about it."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.db import transaction
from django.db.models import F
from django.http import Http404, HttpResponse, QueryDict
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.press.actions import issues as actions
from mulin.apps.press.actions import permits, photos, printing
from mulin.apps.press.actions.issues import JOB, PUBLISH
from mulin.apps.press.desk.photos import people_shown
from mulin.apps.press.forms.issues import BeginForm, CorrectionForm, ShapeForm, SlotForm
from mulin.apps.press.models.issues import Issue, Slot
from mulin.apps.press.queries import issues as queries
from mulin.core import gate
from mulin.core.jobs.models import Job, State
from mulin.core.pages import Request, page
from mulin.core.places.queries import places_for
from mulin.core.records import way_back
from mulin.core.records.days import local_day
from mulin.core.submit import WRONG, press, rebase, status, submit

ROWS = 20


def _site(request: Request) -> str:
    return request.build_absolute_uri("/").rstrip("/")


def _issue(request: Request, uuid: UUID) -> Issue:
    rows = Issue.objects.select_related("place", "permit").defer("sheet")
    return gate.get(rows, request.viewer, "desk", uuid=uuid)


@page(verb=PUBLISH)
def issues(request: Request) -> HttpResponse:
    """Every issue, the one in the making first."""
    rows = queries.at_desk(request.viewer).order_by(F("printed_at").desc(nulls_first=True), "-pk")
    return render(request, "press/issues_desk.html", {"page": Paginator(rows, ROWS).get_page(request.GET.get("page"))})


@page(verb=PUBLISH, post=True)
def begin(request: Request) -> HttpResponse:
    """Begin the next issue."""
    viewer, now = request.viewer, timezone.now()
    places = places_for(viewer, "press.publish")
    last = queries.at_desk(viewer).first()
    usual = {"name": last.name if last else actions.NAME, "motto": last.motto if last else actions.MOTTO}
    form = BeginForm(request.POST or None, places=places, initial={"day": local_day(now), **usual})
    if request.method == "POST" and form.is_valid():
        said = form.cleaned_data
        with submit(form):
            issue = actions.begin(place=said["place"], shape=form.shape(), by=viewer, now=now, key=said["key"])
            actions.reshape(uuid=issue.uuid, shape=form.shape(), by=viewer, now=now, site=_site(request))
            return redirect("press:issue_desk", issue.uuid)
    return render(request, "press/issue_new.html", {"form": form}, status=status(request))


def _shown(issue: Issue, more: Mapping[str, Any]) -> dict[str, Any]:
    slots = list(issue.slots.order_by(F("stands").asc(nulls_last=True), "out", "gone", "-offered_weight", "pk"))
    shape = {name: getattr(issue, name) for name in ("name", "motto", "day", "pages", "leaflet")}
    job = None
    if issue.state == Issue.State.LAYOUT:
        job = Job.objects.filter(key=f"{JOB}:{issue.uuid}:{issue.version}").first()
    return {
        "issue": issue,
        "back_until": way_back.until(issue.printed_at, timezone.now()),
        "standing": [slot for slot in slots if slot.stands],
        "waiting": [slot for slot in slots if not slot.stands and not slot.gone],
        "pictures": list(issue.pictures.order_by("number").values_list("number", flat=True)),
        "shape": ShapeForm(initial=shape),
        "job": job,
        "failed": job is not None and job.state == State.FAILED,
        "white": f"{issue.white / 10:.1f}",
        **more,
    }


@page(verb=PUBLISH)
def issue(request: Request, uuid: UUID) -> HttpResponse:
    """The pages and the pieces; asked again by itself while the pages are being laid out."""
    row = _issue(request, uuid)
    busy = row.state == Issue.State.LAYOUT
    if request.headers.get("HX-Request") == "true":
        response = HttpResponse(status=204)
        if not busy:
            response["HX-Refresh"] = "true"
        return response
    return render(request, "press/issue_desk.html", _shown(row, _corrections(row) if row.printed_at else {}))


def _corrections(row: Issue, data: QueryDict | None = None) -> dict[str, Any]:
    """What the page of a printed issue has besides: the corrections, and the form for another."""
    pieces = [(piece.key, piece.heading) for piece in row.pieces]
    return {"correct": CorrectionForm(data, pieces=pieces), "corrections": row.corrections.order_by("-pk")}


def _correct(request: Request, row: Issue) -> HttpResponse:
    """Say what was printed wrong."""
    more, viewer = _corrections(row, request.POST), request.viewer
    form = more["correct"]
    if form.is_valid():
        said = form.cleaned_data
        with submit(form):
            printing.correct(uuid=row.uuid, key=said["piece"], text=said["text"], by=viewer, now=timezone.now())
            messages.success(request, _("更正写在网页上那篇稿子下面了，下一期也会登。"))
            return redirect("press:issue_desk", row.uuid)
    return render(request, "press/issue_desk.html", _shown(row, more), status=WRONG)


@page(verb=PUBLISH)
def picture(request: Request, uuid: UUID, number: int) -> HttpResponse:
    """A page as a picture."""
    found = _issue(request, uuid).pictures.filter(number=number).first()
    if found is None:
        raise Http404
    return HttpResponse(bytes(found.picture), content_type="image/jpeg")


@page(verb=PUBLISH, get=False, post=True)
def act(request: Request, uuid: UUID, what: str) -> HttpResponse:
    """Lay it out anew, in another way, print it, take it back, or correct what was printed."""
    viewer, now, row = request.viewer, timezone.now(), _issue(request, uuid)
    if what == "correct":
        return _correct(request, row)
    with press(request):
        if what == "print":
            seen = request.POST.get("version", "")
            printing.print_issue(uuid=uuid, version=int(seen) if seen.isdecimal() else 0, by=viewer, now=now)
            messages.success(
                request,
                _("出版了。这是内部资料，只有工作人员看得到。")
                if row.internal
                else _("出版了。PDF 可以送去印，网页上也看得到了。"),
            )
        elif what == "back":
            printing.take_back(uuid=uuid, by=viewer, now=now)
            messages.success(request, _("撤回了，网页上看不到了。PDF 要是已经发出去，请告诉对方先别印。"))
        elif what == "sample":
            permits.sample_sent(uuid=uuid, by=viewer, now=now)
        else:
            form = ShapeForm(request.POST)
            if not form.is_valid():
                messages.error(request, " ".join(str(error) for errors in form.errors.values() for error in errors))
                return redirect("press:issue_desk", uuid)
            shape = form.shape(row.seed + (what == "other"))
            actions.reshape(uuid=uuid, shape=shape, by=viewer, now=now, site=_site(request))
    return redirect("press:issue_desk", uuid)


@page(verb=PUBLISH, post=True)
def slot(request: Request, uuid: UUID, slot: UUID) -> HttpResponse:
    """One piece: rewrite it, weigh it, pin it, leave it out."""
    viewer, now, row = request.viewer, timezone.now(), _issue(request, uuid)
    piece = Slot.objects.filter(issue=row, uuid=slot).first()
    if piece is None:
        raise Http404
    now_stands = next((one for one in row.pieces if one.key == piece.key), None)
    pictured = bool(now_stands and now_stands.photo) and not piece.key.startswith("article:")
    form = SlotForm(request.POST or None, slot=piece, pages=row.most_pages, pictured=pictured)
    if request.method == "POST" and form.is_valid():
        version = form.cleaned_data["version"]
        with submit(form):
            people = form.cleaned_data.get("people", "")
            shown = people_shown(form.cleaned_data.get("shown", ""), viewer)
            with transaction.atomic():
                actions.change(
                    uuid=uuid, slot=slot, edit=form.edit(), version=version, by=viewer, now=now, site=_site(request)
                )
                if people or shown:
                    photos.name_people(issue=row, key=piece.key, people=people, shown=shown, by=viewer, now=now)
            return redirect("press:issue_desk", uuid)
        piece.refresh_from_db()
        rebase(form, piece.version, "version")
    context = {"issue": row, "slot": piece, "form": form, "piece": now_stands}
    return render(request, "press/issue_slot.html", context, status=status(request))
