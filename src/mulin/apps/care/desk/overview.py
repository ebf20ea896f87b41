"""The staff overview of care: overdue and due visits, open proposals, households without a helper."""

from __future__ import annotations

from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.apps.care.actions import pairing, visits, whole_street
from mulin.apps.care.models import Helper, Pair, Run, Visit
from mulin.apps.care.queries import near, pairs, week
from mulin.apps.care.queries.due import why
from mulin.apps.care.queries.proposals import subjects, told
from mulin.apps.care.table import helper_table, home_table, visit_table
from mulin.core import gate
from mulin.core.access.actions.looks import look
from mulin.core.exports import Disclosure, uuids_in
from mulin.core.pages import Request, page
from mulin.core.places.queries import community_title, places_for
from mulin.core.records.days import local_day
from mulin.core.saving import saved
from mulin.core.submit import press

ROWS = 20
LISTS = {
    pairs.LATE: gettext_lazy("晚了的"),
    pairs.SOON: gettext_lazy("快要晚的"),
    pairs.LONG: gettext_lazy("晚了一周还没有人管的"),
    pairs.FOUND: gettext_lazy("走访时有事的"),
    pairs.FAR: gettext_lazy("搬家以后离得太远的"),
    pairs.ALONE: gettext_lazy("还没有人的"),
    pairs.ASKED: gettext_lazy("在问双方的"),
    pairs.ALL: gettext_lazy("结对中的"),
}
PURPOSE = gettext_noop("安排结对和走访")


def _file(request: Request, found: QuerySet[Any]) -> HttpResponse | None:
    """The households of the list, everybody who helps, or every visit, as a table."""
    viewer = request.viewer
    if request.GET.get("list") == "helpers":
        helpers = Helper.objects.filter(left_at=None, person__left_on=None).order_by("person__place_path", "pk")
        helpers = gate.visible(helpers, viewer, "export")
        discloses = Disclosure(uuids_in(helpers, "person__uuid"), "care", gettext_noop("导出帮扶人名单"))
        return saved(request, "帮扶人名单", lambda: helper_table(helpers), discloses=discloses)
    if request.GET.get("list") == "visits":
        visits_made = gate.visible(Visit.objects.all(), viewer, "export")
        people = uuids_in(visits_made, "pair__person__uuid", "pair__helper__person__uuid")
        discloses = Disclosure(people, "care", gettext_noop("导出走访记录"))
        return saved(request, "走访记录", lambda: visit_table(visits_made), discloses=discloses)
    columns = ("person__uuid", "helper__person__uuid") if found.model is Pair else ("person__uuid",)
    discloses = Disclosure(uuids_in(found, *columns), "care", gettext_noop("导出帮扶登记表"))
    return saved(request, "帮扶登记表", lambda: home_table(found), discloses=discloses)


@page(verb=pairs.VERB)
def desk(request: Request) -> HttpResponse:
    """One list at a time; that the needs on it were looked at is written down for each."""
    viewer, now = request.viewer, timezone.now()
    today = local_day(now)
    counts, (to_confirm, slips) = pairs.counts(viewer, today), week.waiting(viewer, now)
    which = request.GET.get("show", "")
    which = which if which in LISTS else pairs.LATE if counts.late else pairs.SOON
    found: QuerySet[Any] = pairs.alone(viewer) if which == pairs.ALONE else pairs.listed(viewer, which, today)
    if file := _file(request, found):
        return file
    shown = Paginator(found, ROWS).get_page(request.GET.get("page"))
    rows = list(shown)
    with look(subjects=[row.person.uuid for row in rows], field="care", purpose=PURPOSE, by=viewer, now=now):
        known = pairs.needs_of(row.person_id for row in rows)
    context = {
        "lists": LISTS,
        "which": which,
        "page": shown,
        "rows": [(row, known.get(row.person_id), why(row, today) if which == pairs.SOON else ()) for row in rows],
        "today": today,
        "counts": counts,
        "todo": [
            (address, icon, what, number)
            for address, icon, what, number in (
                (f"?show={pairs.FOUND}", "message-circle-heart", LISTS[pairs.FOUND], counts.found),
                (f"?show={pairs.FAR}", "route", LISTS[pairs.FAR], counts.far),
                (reverse("care:answers"), "send", _("两边的答复"), counts.asked),
                (reverse("care:week"), "calendar-days", _("约下一周的走访"), counts.due),
                (reverse("care:slips"), "check", _("录走访回条"), slips),
                (reverse("care:confirming"), "phone", _("核实走访"), to_confirm),
                (reverse("care:asks"), "clock", _("等回音的"), near.open_asks(viewer).count()),
            )
            if number
        ],
        "opened": near.to_look_at(viewer).count(),
    }
    return render(request, "care/desk.html", context)


@page(verb=pairs.VERB, post=True)
def runs(request: Request) -> HttpResponse:
    """Work pairs out for a place; and what was worked out before."""
    viewer, now = request.viewer, timezone.now()
    mine = places_for(viewer, pairs.VERB)
    if request.method == "POST":
        place = mine.filter(code=request.POST.get("place", "").replace("\x00", "")).first() or mine.first()
        path = place.path if place else ""
        if whole_street.is_long(path):
            return redirect("jobs:progress", whole_street.ask(path=path, by=viewer, now=now).uuid)
        with press(request, messages.WARNING):
            run = pairing.propose(path=path, by=viewer, now=now)
            return redirect("care:run", run.uuid)
        return redirect("care:runs")
    rows = gate.visible(Run.objects.all(), viewer, "list").order_by("-made_at", "-pk")
    shown = Paginator(rows, ROWS).get_page(request.GET.get("page"))
    context = {"places": mine, "page": shown, "rows": [(row, community_title(row.place_path)) for row in shown]}
    return render(request, "care/runs.html", context)


@page(verb=pairs.VERB, post=True)
def run(request: Request, uuid: str) -> HttpResponse:
    """Look a proposal through, strike out what does not fit, and let both sides be asked."""
    viewer, now = request.viewer, timezone.now()
    row = gate.get(Run.objects.select_related("left__person"), viewer, "read", uuid=uuid)
    if request.method == "POST":
        with press(request, messages.WARNING):
            if request.POST.get("do") == "drop":
                pairing.drop(run=row, by=viewer, now=now)
                messages.success(request, _("好的，不采用。"))
                return redirect("care:runs")
            made = pairing.adopt(run=row, without=request.POST.getlist("without"), by=viewer, now=now)
            messages.success(request, _("有 %(n)s 对要问双方愿不愿意。") % {"n": len(made)})
            return redirect(f"{request.path.partition('pairing/')[0]}?show={pairs.ASKED}")
        return redirect("care:run", row.uuid)
    context = told(row, pairing.proposal(row))
    with look(subjects=subjects(context), field="care", purpose=PURPOSE, by=viewer, now=now):
        return render(request, "care/run.html", context | {"title": community_title(row.place_path)})


@page(verb=visits.CONFIRM, post=True)
def confirming(request: Request) -> HttpResponse:
    """Ring up and ask whether somebody came: not for those who went or wrote it down."""
    viewer, now = request.viewer, timezone.now()
    if request.method == "POST":
        uuid = request.POST.get("visit", "")
        row = next((one for one in pairs.to_confirm(viewer) if str(one.uuid) == uuid), None)
        with press(request, messages.WARNING):
            if row is not None:
                visits.confirm(visit=row, happened=request.POST.get("so") == "yes", by=viewer, now=now)
                messages.success(request, _("记下了，谢谢您来问。"))
        return redirect("care:confirming")
    shown = Paginator(pairs.to_confirm(viewer), ROWS).get_page(request.GET.get("page"))
    rows: list[Visit] = list(shown)
    people = [row.pair.person.uuid for row in rows]
    with look(subjects=people, field="phone", purpose=gettext_noop("核实走访"), by=viewer, now=now):
        return render(request, "care/confirming.html", {"page": shown, "rows": rows})
