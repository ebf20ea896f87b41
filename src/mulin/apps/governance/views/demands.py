"""Pages for starting and signing a demand for a meeting, with one's own card or through a worker."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.governance import paper, queries, rules
from mulin.apps.governance.actions import demands
from mulin.apps.governance.actions.demands import choose_stop_permission
from mulin.apps.governance.desk.communities import build_community_action_page_header
from mulin.apps.governance.desk.demands import (
    build_own_signature_actions,
    get_viewer_person_or_404,
    reveal_checkbox_if_age_unclear,
    serve_demand_staff_page,
)
from mulin.apps.governance.desk.page_variants import wants_staff_page
from mulin.apps.governance.forms import DemandForm
from mulin.apps.governance.models import Demand
from mulin.apps.governance.views.communities import get_community_or_404
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.meetings.queries.procedures import get_procedure_in_force
from mulin.core.meetings.rules.procedure_text import list_procedure_rules_for_display
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error
from mulin.core.workbench import Action, InlineForms, serve_action


def _get_demand_or_404(request: Request, number: str) -> Demand:
    return gate.get_visible_or_404(
        Demand.objects.select_related("thread", "place", "area"), request.viewer, "read", thread__number=number
    )


@declare_page_access(signed_in=True, post=True)
def submit_new_demand(request: Request, code: str) -> HttpResponse:
    """Show and process the form that starts a demand for a meeting."""
    place = get_community_or_404(request, code)
    by = request.viewer
    is_worker = by.can("voice.record", place.path)
    own_person = None if is_worker else get_viewer_person_or_404(by)
    build_form = partial(DemandForm, place=place, worker=is_worker)

    def start_demand(form: DemandForm) -> str:
        data = {name: value for name, value in form.cleaned_data.items() if name != "who"}
        with reveal_checkbox_if_age_unclear(form):
            person = own_person or resolve_person_field(form, "who", by)
            demand = demands.start_meeting_demand(place=place, person=person, by=by, now=timezone.now(), **data)
        return reverse("governance:demand", args=[demand.thread.number])

    if is_worker:
        note = _("议题和联名人数会公开，姓名只有工作人员可以查看。")
        return serve_action(
            request,
            build_community_action_page_header(place),
            Action(_("登记联名"), start_demand, build_form, note=note),
        )

    form = build_form(request.POST or None)
    if form.is_valid():
        with refusal_as_form_error(form):
            return redirect(start_demand(form))

    return render(
        request, "governance/start.html", {"place": place, "form": form}, status=get_form_status_code(request)
    )


@declare_page_access(everybody=True, post=True)
def show_meeting_demand(request: Request, number: str) -> HttpResponse:
    """Show how many have signed a demand and how many more are needed, and let a resident sign or withdraw."""
    demand = _get_demand_or_404(request, number)
    by = request.viewer
    signatures = gate.filter_visible(demand.signatures.all(), by, "list").select_related("person__place").order_by("pk")
    people = list(dict.fromkeys(signature.person for signature in signatures if signature.person))
    procedure = get_procedure_in_force(demand.procedure, to_local_date(demand.thread.changed_at), demand.place.path)
    has_signed = any(str(person.uuid) == by.person for person in people)
    procedure_rules = list_procedure_rules_for_display(procedure)

    context = {
        "demand": demand,
        "signed": has_signed,
        "meeting": queries.list_demanded_meetings(number, demand.body).select_related("thread").first(),
        "figures": [figure for figure in procedure_rules if figure.name.startswith("demand_")],
        "provisions": rules.DEMANDS,
    }

    own_actions = build_own_signature_actions(demand, by, signed=has_signed)
    may_stop = by.can(choose_stop_permission(), demand.place.path) and request.GET.get("view") != "public"
    if may_stop or wants_staff_page(request, demand.place):
        return serve_demand_staff_page(request, demand, own_actions, context | {"people": people})

    resident_actions = {name: replace(action, success=_("已提交。")) for name, action in own_actions.items()}
    page_forms = InlineForms(request, resident_actions)
    if redirection := page_forms.submit(reverse("governance:demand", args=[number])):
        return redirection

    context["forms"] = {name: page_forms.get_form(name) for name in resident_actions}
    context["refused"] = page_forms.posted_form
    return render(request, "governance/demand.html", context, status=get_form_status_code(request))


@declare_page_access(everybody=True)
def download_signature_sheet(request: Request, number: str) -> HttpResponse:
    """Return a demand's blank signature sheet as PDF."""
    demand = _get_demand_or_404(request, number)
    link = build_colleague_url(request, reverse("governance:demand", args=[number]))
    return render_pdf_response(
        "record",
        paper.build_signature_sheet(demand, to_local_date(timezone.now()), link),
        file=number,
        place_path=demand.place.path,
        discloses=NOBODY,
    )
