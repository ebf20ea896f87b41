"""Residents' own care pages (邻里帮扶); an address is shown only while a pair lasts, and each access is logged."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.db.models import prefetch_related_objects
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.care.actions import visits
from mulin.apps.care.forms.visits import PlanVisitForm
from mulin.apps.care.models import Helper, Pair, Visit
from mulin.apps.care.queries import my_care as queries
from mulin.apps.care.queries.contacts import list_contacts_with_deadlines
from mulin.apps.care.rules.codes import OUTCOMES
from mulin.apps.care.views.pair_buttons import describe_danger_advice, flash_visit_planned, serve_pair_button
from mulin.core import gate, storage
from mulin.core.access.actions.access_log import log_access
from mulin.core.dates import to_local_date
from mulin.core.people.models import Person
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.public_links import to_public_url
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error, refusal_as_message

ACCESS_PURPOSE = gettext_noop("上门帮扶")


@declare_page_access(signed_in=True)
def show_own_care(request: Request) -> HttpResponse:
    """Show whom the viewer helps, who helps the viewer, and what awaits the viewer's answer."""
    viewer = request.viewer
    now = timezone.now()
    if not viewer.person:
        raise Http404

    helping_pairs = queries.list_own_helping_pairs(viewer)
    prefetch_related_objects(helping_pairs, "person__consents")
    with log_access(
        subjects=[pair.person.uuid for pair in helping_pairs], field="care", purpose=ACCESS_PURPOSE, by=viewer, now=now
    ):
        context = {
            "today": to_local_date(now),
            "helped": queries.list_helped_households(helping_pairs, to_local_date(now)),
            "asked": queries.list_pairs_awaiting_helper(viewer),
            **queries.group_own_pairs_by_state(viewer, now),
            "contacts": list_contacts_with_deadlines(Person.objects.get(uuid=viewer.person)),
            "now": now,
            **queries.group_own_visits_by_state(viewer, now),
            "outcomes": OUTCOMES,
            "door_card_has_code": bool(to_public_url(request.build_absolute_uri())),
        }
        return render(request, "care/mine.html", context)


def _get_own_pair_or_404(request: Request, uuid: UUID) -> Pair:
    """Return a pair that the viewer is in or is asked to join; raise 404 for anybody else."""
    viewer = request.viewer
    pairs = Pair.objects.select_related("person", "helper__person").filter(uuid=uuid)
    pair = gate.filter_visible(pairs, viewer, "read").first()
    if pair is None:
        pair = gate.filter_visible(pairs, viewer, "asked").first()
    if pair is None and viewer.person:  # a resident can still answer for a visit after the pair has ended
        pair = pairs.filter(person__uuid=viewer.person).first()
    if pair is None or not viewer.person:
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


@declare_page_access(signed_in=True, post=True)
def check_in_at_door(request: Request, code: str) -> HttpResponse:
    """Let a helper check in or out with the code on a door card; anybody not paired with that door gets a 404."""
    viewer = request.viewer
    now = timezone.now()
    pair = queries.find_pair_by_door_code(viewer, code)
    if pair is None:
        raise Http404

    visit = queries.find_visit_for_day(pair, to_local_date(now))
    if request.method == "POST":
        with refusal_as_message(request, messages.WARNING):
            scanned_visit = visits.record_door_code_scan(
                visit=visit, outcome=request.POST.get("outcome", ""), by=viewer, now=now
            )
            if scanned_visit.state == Visit.State.BEGUN:
                messages.success(request, _("已签到。离开时请再扫一次码。"))
                return redirect("care:here", code)
            messages.success(
                request, describe_danger_advice(scanned_visit) or _("谢谢您。这次走访经他人核实后计入服务时长。")
            )
            return redirect("care:mine")

        return redirect("care:here", code)  # the scan was refused

    with log_access(subjects=[pair.person.uuid], field="care", purpose=ACCESS_PURPOSE, by=viewer, now=now):
        return render(request, "care/here.html", {"pair": pair, "visit": visit, "outcomes": OUTCOMES})
