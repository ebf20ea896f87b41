"""Looking into what a visit found or the end of a pair, and putting a visit down to the right people."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.care.actions import follow_ups, visits
from mulin.apps.care.actions.needing import VERB
from mulin.apps.care.actions.wrong_person import move_visit
from mulin.apps.care.desk.overview import PURPOSE
from mulin.apps.care.forms.visits import LeftForm, PeopleForm, ResultForm
from mulin.apps.care.models import FollowUp, Visit
from mulin.core import gate
from mulin.core.access.actions.looks import look
from mulin.core.access.person_lookup import named
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.refusals import Refusal
from mulin.core.submit import WRONG, status, submit


def _do(what: str, row: FollowUp, form: ResultForm, left: LeftForm, by: Viewer) -> bool:
    """Carry out the pressed button; false where a form has errors."""
    now = timezone.now()
    if what == "take":
        follow_ups.take_over(row=row, by=by, now=now)
    elif what == "again" and row.visit:
        visits.ask_again(visit=row.visit, by=by, now=now)
    elif left.is_valid() and row.visit:
        visits.end_late(visit=row.visit, by=by, now=now, **left.cleaned_data)
    elif form.is_valid():
        follow_ups.finish(row=row, result=form.cleaned_data["result"], by=by, now=now)
    else:
        return False
    return True


@page(verb=VERB, post=True)
def follow_up(request: Request, uuid: UUID) -> HttpResponse:
    """What happened, whose task it is, whom to ring, and what was done."""
    viewer, what = request.viewer, request.POST.get("do", "")
    rows = FollowUp.objects.select_related("pair__person__place", "pair__helper__person__place", "visit", "owner")
    row = gate.get(rows, viewer, "read", uuid=uuid)
    form = ResultForm(request.POST if what == "finish" else None, kind=row.kind)
    left = LeftForm(request.POST if what == "left" else None)
    try:
        if _do(what, row, form, left, viewer):
            messages.success(request, _("记下了。"))
            return redirect("care:follow_up", uuid) if what == "take" else redirect("care:pair", row.pair.uuid)
    except Refusal as refusal:
        if not (left.is_bound and row.visit and row.visit.left_open) or follow_ups.involved(row, viewer):
            messages.warning(request, str(refusal))
            return redirect("care:follow_up", uuid)
        left.add_error(None, str(refusal))
    context = {
        "row": row,
        "pair": row.pair,
        "form": form,
        "left": left,
        "involved": follow_ups.involved(row, viewer),
        "own": row.owner is not None and viewer.ref == f"login:{row.owner.uuid}",
    }
    people = [row.pair.person.uuid, row.pair.helper.person.uuid]
    with look(subjects=people, field="phone", purpose=PURPOSE, by=viewer, now=timezone.now()):
        return render(request, "care/follow_up.html", context, status=WRONG if form.errors or left.errors else 200)


@page(verb=VERB, post=True)
def wrong_person(request: Request, uuid: UUID) -> HttpResponse:
    """Move a visit to the right neighbour or helper."""
    viewer, now = request.viewer, timezone.now()
    row = gate.get(
        Visit.objects.select_related("pair__person__place", "pair__helper__person"), viewer, "read", uuid=uuid
    )
    gate.need(viewer, VERB, row)
    form = PeopleForm(request.POST if request.method == "POST" else None)
    if form.is_valid():
        with submit(form):
            person = named(form, "person", viewer) if form.cleaned_data["person"] else row.pair.person
            helper = named(form, "helper", viewer) if form.cleaned_data["helper"] else row.pair.helper.person
            moved = move_visit(visit=row, helper=helper, person=person, by=viewer, now=now)
            messages.success(request, _("改好了，这次走访现在记在这两位名下。"))
            return redirect("care:pair", moved.pair.uuid)
    context = {"visit": row, "pair": row.pair, "form": form}
    with look(subjects=[row.pair.person.uuid], field="care", purpose=PURPOSE, by=viewer, now=now):
        return render(request, "care/wrong_person.html", context, status=status(request))
