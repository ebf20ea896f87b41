"""Residents' own care pages (邻里帮扶); an address is shown only while a pair lasts, and each access is logged."""

from __future__ import annotations

from uuid import UUID

from django.db.models import prefetch_related_objects
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_noop

from mulin.apps.care.actions import visits
from mulin.apps.care.forms.visits import PlanVisitForm
from mulin.apps.care.models import Helper, Pair
from mulin.apps.care.policies import REPORT
from mulin.apps.care.queries import my_care as queries
from mulin.apps.care.queries.contacts import list_contacts_with_deadlines
from mulin.apps.care.queries.visit_reports import group_reports_by_visit
from mulin.apps.care.views.pair_buttons import flash_visit_planned, serve_pair_button
from mulin.core import gate, storage
from mulin.core.access.actions.access_log import log_access
from mulin.core.dates import to_local_date
from mulin.core.people.models import Person
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error

ACCESS_PURPOSE = gettext_noop("上门帮扶")


@declare_page_access(signed_in=True)
def show_own_care(request: Request) -> HttpResponse:
    """Show whom the viewer helps, who helps the viewer, and what awaits the viewer's answer."""
    viewer = request.viewer
    now = timezone.now()
    if not viewer.participant:
        raise Http404

    helping_pairs = queries.list_own_helping_pairs(viewer)
    prefetch_related_objects(helping_pairs, "person__consents")
    helped_pairs = queries.list_pairs_with_own_helpers(viewer)
    prefetch_related_objects(helped_pairs, "helper__person__consents")

    made_visits = queries.list_own_made_visits(viewer, now)
    reports_by_visit = group_reports_by_visit(made_visits, viewer)
    with log_access(
        subjects=[pair.person.uuid for pair in helping_pairs], field="care", purpose=ACCESS_PURPOSE, by=viewer, now=now
    ):
        context = {
            "today": to_local_date(now),
            "helped": queries.list_helped_households(helping_pairs, to_local_date(now)),
            "asked": queries.list_pairs_awaiting_helper(viewer),
            "helpers": helped_pairs,
            "ended": queries.list_own_ended_pairs(viewer, now),
            "reportable": list(gate.filter_visible(Pair.objects.all(), viewer, REPORT)),
            "contacts": list_contacts_with_deadlines(Person.objects.get(uuid=viewer.person)) if viewer.person else [],
            "now": now,
            **queries.group_received_visits_by_state(viewer, now),
            "made": [(visit, reports_by_visit[visit.pk]) for visit in made_visits],
        }
        return render(request, "care/mine.html", context)


def _get_own_pair_or_404(request: Request, uuid: UUID) -> Pair:
    """Return a pair that the viewer is in or is asked to join; raise 404 for anybody else."""
    viewer = request.viewer
    pairs = Pair.objects.select_related("person", "helper__person").filter(uuid=uuid)
    pair = gate.filter_visible(pairs, viewer, "read").first()
    if pair is None:
        pair = gate.filter_visible(pairs, viewer, "asked").first()
    if pair is None and viewer.participant:  # a resident can still answer for a visit after the pair has ended
        pair = pairs.filter(person__uuid=viewer.participant).first()
    if pair is None or not viewer.participant:
        raise Http404
    return pair


@declare_page_access(signed_in=True, get=False, post=True)
def submit_own_pair_action(request: Request, uuid: UUID) -> HttpResponse:
    """Handle a resident's or helper's button on their own pair."""
    return serve_pair_button(request, _get_own_pair_or_404(request, uuid), reverse("care:mine"))


@declare_page_access(signed_in=True, post=True)
def plan_own_visit(request: Request, uuid: UUID) -> HttpResponse:
    """Let a helper plan the next visit."""
    viewer = request.viewer
    now = timezone.now()
    pair = next((pair for pair in queries.list_own_helping_pairs(viewer) if pair.uuid == uuid), None)
    if pair is None:
        raise Http404

    with log_access(subjects=[pair.person.uuid], field="care", purpose=ACCESS_PURPOSE, by=viewer, now=now):
        needs = queries.get_need_codes(pair)

    form = PlanVisitForm(request.POST or None, needs=needs)
    if form.is_valid():
        with refusal_as_form_error(form):
            visits.plan_visit(pair=pair, by=viewer, now=now, **form.cleaned_data)
            flash_visit_planned(request, form.cleaned_data["starts_at"])
            return redirect("care:mine")

    return render(request, "care/plan.html", {"form": form, "pair": pair}, status=get_form_status_code(request))


@declare_page_access(signed_in=True)
def show_helper_portrait(request: Request, uuid: UUID) -> HttpResponse:
    """Return a helper's portrait to the residents being helped and to care workers."""
    viewer = request.viewer
    helper = gate.get_visible_or_404(Helper.objects.select_related("photo"), viewer, "read", uuid=uuid)
    content = storage.read_file(helper.photo.path) if helper.photo else None
    if content is None:
        raise Http404
    return HttpResponse(content, content_type="image/jpeg", headers={"Cache-Control": "private, no-store"})
