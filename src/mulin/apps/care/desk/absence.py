"""Staff pages for recording a helper's absence and choosing a stand-in."""

from __future__ import annotations

from functools import partial
from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.care.actions import absence
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.desk.action_subjects import build_pair_action_page_header, build_person_action_page_header
from mulin.apps.care.forms.visits import AbsenceForm, StandInForm
from mulin.apps.care.models import OPEN, Helper, Pair
from mulin.apps.care.queries.stand_ins import StandInCandidate, list_stand_in_candidates
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.forms.act_day import ActDayForm
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.drawn_map import is_estimated
from mulin.core.places.walk_time import WalkTime
from mulin.core.refusals import Refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, get_posted_action, serve_action

ROWS = 12


def build_absence_actions(request: Request, helper: Helper) -> dict[str, Action]:
    """Build the actions that record and cancel a helper's absence."""
    by = request.viewer
    now = timezone.now()
    initial_days = {"first_on": helper.away_from or to_local_date(now), "last_on": helper.away_until}
    require_taking_part = partial(require_not_departed, helper.person, as_guest=True)
    away_title = _("修改请假") if helper.away_until else _("登记请假")
    return {
        "away": Action(
            away_title,
            lambda form: absence.record_helper_absence(helper=helper, by=by, now=now, **form.cleaned_data),
            partial(AbsenceForm, initial=initial_days),
            guard=require_taking_part,
            note=_("结对关系保留。请假期间的走访将取消并通知帮扶对象，请随后安排替班。"),
            group=_("帮扶人"),
            edits=True,
        ),
        "back": Action(
            _("销假"),
            lambda form: absence.cancel_helper_absence(helper=helper, by=by, now=now, **form.cleaned_data),
            ActDayForm,
            guard=require_taking_part,
            offered=helper.away_until is not None,
            note=_("替班随即结束，并通知双方恢复结对。"),
            success=_("已销假，结对已恢复。"),
            group=_("帮扶人"),
        ),
    }


@declare_page_access(verb=CARE_PERMISSION, post=True)
def edit_helper_absence(request: Request, uuid: UUID) -> HttpResponse:
    """Let staff record or cancel the absence that a helper reported."""
    helper = gate.get_visible_or_404(Helper.objects.select_related("person"), request.viewer, "read", person__uuid=uuid)
    gate.require_permission(request.viewer, CARE_PERMISSION, helper)

    action_name = "back" if get_posted_action(request) == "back" else "away"
    subject = build_person_action_page_header(helper.person)
    action = build_absence_actions(request, helper)[action_name]
    return serve_action(request, subject, action, action_name)


def _describe_stand_in_candidate(candidate: StandInCandidate, *, estimated: bool) -> str:
    walk = _("步行时间未知") if candidate.walk_guessed else WalkTime(candidate.walk_seconds, estimated).on_foot
    parts = [candidate.helper.person.name, walk, *candidate.helper.when]
    if candidate.is_at_capacity:
        parts.append(_("户数已满"))
    return " · ".join(map(str, parts))


@declare_page_access(verb=CARE_PERMISSION, post=True)
def choose_stand_in(request: Request, uuid: UUID) -> HttpResponse:
    """List substitute helpers for a pair, nearest first; once one is asked, redirect to that new pair."""
    viewer = request.viewer
    now = timezone.now()
    pair = gate.get_visible_or_404(
        Pair.objects.select_related("person__place", "helper__person"), viewer, "read", uuid=uuid
    )
    gate.require_permission(viewer, CARE_PERMISSION, pair)

    if open_stand_in := pair.stand_ins.filter(state__in=OPEN).first():
        return redirect("care:pair", open_stand_in.uuid)

    candidates = list_stand_in_candidates(pair, now) if pair.helper.away_until else []

    def propose_chosen_helper(form: StandInForm) -> str:
        helpers_by_uuid = {str(candidate.helper.uuid): candidate.helper for candidate in candidates}
        helper = helpers_by_uuid.get(form.cleaned_data["helper"])
        if helper is None:
            raise Refusal(_("该帮扶人暂不能替班：户数已满、培训过期、正在请假或与该户不匹配。"))
        stand_in_pair = absence.propose_stand_in(
            pair=pair, helper=helper, extra=form.cleaned_data["extra"], by=viewer, now=now
        )
        return reverse("care:pair", args=[stand_in_pair.uuid])

    def require_candidates() -> None:
        require(pair.helper.away_until, _("该帮扶人未请假，无需替班。"))
        require(candidates, _("暂无空闲的帮扶人，请先登记新的帮扶人。"))

    shown_candidates = candidates[:ROWS]
    estimated = is_estimated()
    choices = [
        (str(candidate.helper.uuid), _describe_stand_in_candidate(candidate, estimated=estimated))
        for candidate in shown_candidates
    ]
    action = Action(
        _("安排替班"),
        propose_chosen_helper,
        partial(
            StandInForm, choices=choices, offers_extra=any(candidate.is_at_capacity for candidate in shown_candidates)
        ),
        guard=require_candidates,
        note=_("双方同意后开始替班。"),
        success=_("已保存。下一步：征求双方意见。"),
    )
    return serve_action(request, build_pair_action_page_header(pair, viewer), action)
