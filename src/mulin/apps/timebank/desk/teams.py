"""The federation of volunteer teams: who belongs where, and what each team gave together."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.timebank import shared_paper
from mulin.apps.timebank.actions.accounts import VERB
from mulin.apps.timebank.forms.proofs import MemberForm
from mulin.apps.timebank.queries import served
from mulin.apps.timebank.table import team_table
from mulin.core import gate
from mulin.core.access.person_lookup import named
from mulin.core.exports import NOBODY, Disclosure, uuids_in
from mulin.core.gate import Viewer
from mulin.core.groups import actions as groups
from mulin.core.groups.models import Group, Kind
from mulin.core.groups.queries import members
from mulin.core.groups.table import member_table
from mulin.core.pages import Request, page
from mulin.core.people.models import Person
from mulin.core.records.days import local_day
from mulin.core.refusals import Refusal
from mulin.core.saving import saved
from mulin.core.submit import status
from mulin.core.typed import as_uuid

ROWS = 25


def _teams(viewer: Viewer) -> QuerySet[Group]:
    rows = Group.objects.filter(viewer.scope(VERB), kind=Kind.TEAM, ended_on=None)
    return rows.select_related("place").order_by("place_path", "name", "pk")


@page(verb=VERB)
def teams(request: Request) -> HttpResponse:
    """Every team with its sum of this year, in the order of places: no ranking."""
    viewer, year = request.viewer, local_day(timezone.now()).year
    if file := saved(request, "义工队", lambda: team_table(_teams(viewer), year), discloses=NOBODY):
        return file
    shown = Paginator(_teams(viewer), ROWS).get_page(request.GET.get("page"))
    some = Group.objects.filter(pk__in=[team.pk for team in shown]).select_related("place")
    rows = served.teams(year, some.order_by("place_path", "name", "pk"))
    context = {"page": shown, "rows": rows, "year": year, "may_add": viewer.can_somewhere("places.edit")}
    return render(request, "timebank/teams.html", context)


@page(verb=VERB, post=True)
def team(request: Request, uuid: UUID) -> HttpResponse:
    """One team and who belongs to it; hours of single people are on their own cards only."""
    viewer, now = request.viewer, timezone.now()
    row = gate.get(_teams(viewer), viewer, "read", uuid=uuid)
    belong = members(row, local_day(now), viewer=viewer)
    discloses = Disclosure(uuids_in(belong, "person__uuid"), "name", gettext_noop("导出义工队的名单"))
    if file := saved(request, row.name, lambda: member_table(belong), discloses=discloses):
        return file
    form = MemberForm(request.POST if "name" in request.POST else None)
    if request.method == "POST":
        try:
            if "leave" in request.POST:
                leaving = as_uuid(request.POST["leave"])
                if leaving and (person := Person.objects.filter(uuid=leaving).first()):
                    groups.leave(group=row, person=person, by=viewer, now=now)
            elif form.is_valid():
                groups.join(group=row, person=named(form, "name", viewer), by=viewer, now=now)
        except Refusal as refusal:
            form = form if form.is_bound else MemberForm({"name": ""})
            form.is_valid()
            form.add_error(None, str(refusal))
        if not form.errors:
            messages.success(request, _("记好了。"))
            return redirect("timebank:team", uuid)
    today = local_day(now)
    context = {
        "team": row,
        "page": Paginator(belong, ROWS).get_page(request.GET.get("page")),
        "whole": served.teams(today.year, Group.objects.filter(pk=row.pk))[0][2],
        "year": today.year,
        "may_edit": gate.may(viewer, "edit", row),
        "form": form,
    }
    return render(request, "timebank/team.html", context, status=status(request))


@page(verb=VERB)
def team_pdf(request: Request, uuid: UUID) -> HttpResponse:
    """A sheet with the names of the team, to take along and write on."""
    viewer, today = request.viewer, local_day(timezone.now())
    row = gate.get(_teams(viewer), viewer, "read", uuid=uuid)
    people = [member.person for member in members(row, today, viewer=viewer)]
    return shared_paper.team(row, people, today=today)
