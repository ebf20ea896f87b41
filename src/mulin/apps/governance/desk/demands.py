"""The staff page of a demand for a meeting, and its actions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.governance.actions import demands
from mulin.apps.governance.desk.communities import build_demand_status_cell, build_governance_record_page
from mulin.apps.governance.desk.page_variants import build_public_page_link
from mulin.apps.governance.forms import ReasonForm, ResidentLookupForm, SignatureSheetForm, SignForm
from mulin.apps.governance.models import Demand
from mulin.core import gate
from mulin.core.access.second_person import describe_second_person
from mulin.core.gate import Viewer
from mulin.core.meetings.actions.eligibility import AgeUnclear
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.people.matching.name_lists import (
    resolve_resident_list,
)
from mulin.core.people.models import Person
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, Link, build_due_cell, serve_record

ACTION_PERMISSIONS = {
    "sheet": "voice.record",
    "strike": "voice.record",
    "convene": "meeting.call",
}


@contextmanager
def reveal_checkbox_if_age_unclear(form: forms.Form) -> Iterator[None]:
    """Reveal a form's "age verified" checkbox if the block raises `AgeUnclear`."""
    try:
        yield
    except AgeUnclear:
        form.fields["of_age"].widget = forms.CheckboxInput()
        raise


def get_viewer_person_or_404(viewer: Viewer) -> Person:
    """Return the viewer's own resident record, or raise 404 if there is none."""
    if not viewer.person:
        raise Http404
    return gate.get_visible_or_404(Person.objects.all(), viewer, "read", uuid=viewer.person)


def build_own_signature_actions(demand: Demand, by: Viewer, *, signed: bool) -> dict[str, Action]:
    """Return the actions to sign a demand and to withdraw, for a viewer who is a resident."""
    if not by.person:
        return {}

    action_arguments: dict[str, Any] = {"number": demand.thread.number, "by": by, "now": timezone.now()}
    require_open = partial(demands.require_demand_open, demand)
    note = _("议题和联名人数会公开，姓名只有工作人员可以查看。")

    def add_own_signature(form: SignForm) -> None:
        with reveal_checkbox_if_age_unclear(form):
            demands.sign_meeting_demand(people=[get_viewer_person_or_404(by)], **form.cleaned_data, **action_arguments)

    return {
        "sign": Action(
            _("本人参加联名"),
            add_own_signature,
            SignForm,
            guard=require_open,
            offered=not signed,
            note=note,
            icon="user-round",
        ),
        "withdraw": Action(
            _("撤回本人签名"),
            lambda _form: demands.withdraw_demand_signature(person=get_viewer_person_or_404(by), **action_arguments),
            guard=require_open,
            offered=signed,
            note=_("联名人数会重新计算。"),
            icon="undo-2",
        ),
    }


def _build_meeting_demand_staff_actions(request: Request, demand: Demand) -> dict[str, Action]:
    by = request.viewer
    require_open = partial(demands.require_demand_open, demand)
    action_arguments: dict[str, Any] = {"number": demand.thread.number, "by": by, "now": timezone.now()}

    def save_signature_sheet(form: SignatureSheetForm) -> None:
        people = resolve_resident_list(form, "names", by, on=form.cleaned_data["on"])
        with reveal_checkbox_if_age_unclear(form):
            new_count = demands.sign_meeting_demand(
                people=people, of_age=form.cleaned_data["of_age"], on=form.cleaned_data["on"], **action_arguments
            )
        message = _("新登记 %(new)s 人，重复的 %(again)s 人未计入。")
        messages.success(request, message % {"new": new_count, "again": len(people) - new_count})

    def convene_meeting(_form: object) -> str:
        meeting = demands.convene_demanded_meeting(**action_arguments)
        return reverse("meetings:keep", args=[meeting.thread.number])

    actions = {
        "sheet": Action(
            _("登记签名"),
            save_signature_sheet,
            SignatureSheetForm,
            guard=require_open,
            note=_("只公开人数。达到法定人数以后，必须安排会议。"),
            success="",
            icon="pencil-line",
        ),
        "strike": Action(
            _("代本人撤回签名"),
            lambda form: demands.withdraw_demand_signature(
                person=resolve_person_field(form, "who", by), on=form.cleaned_data["on"], **action_arguments
            ),
            ResidentLookupForm,
            guard=require_open,
            note=_("联名人数会重新计算。"),
            icon="undo-2",
        ),
        "stop": Action(
            _("停止联名"),
            lambda form: demands.stop_meeting_demand(**form.cleaned_data, **action_arguments),
            ReasonForm,
            guard=require_open,
            note=_("仅适用于内容侵害他人权益的联名。议题会被删除，理由会公开，不能恢复。"),
            icon="circle-x",
        ),
        "convene": Action(
            _("安排会议"),
            convene_meeting,
            guard=partial(demands.require_demand_reached, demand),
            note=_("联名的议题会列入会议议程。下一步确定时间和地点。"),
            success="",
            icon="calendar-days",
        ),
    }
    permissions = ACTION_PERMISSIONS | {"stop": demands.choose_stop_permission()}
    return {name: action for name, action in actions.items() if by.can(permissions[name], demand.place.path)}


def serve_demand_staff_page(
    request: Request, demand: Demand, own_actions: Mapping[str, Action], context: Mapping[str, Any]
) -> HttpResponse:
    """Show a demand to staff, or serve the requested action; `context` is that of the public page."""
    actions = {**_build_meeting_demand_staff_actions(request, demand), **own_actions}
    links = [build_public_page_link(request)]
    meeting = context["meeting"]

    # A meeting that is only "wanted" has no time yet, and an "inquorate" one must be called again.
    is_meeting_called = meeting is not None and meeting.state not in {"wanted", "inquorate"}
    awaits_meeting = demand.state == Demand.State.REACHED and not is_meeting_called
    may_convene = "convene" in actions
    is_open = demand.state == Demand.State.OPEN
    if is_open:
        links.append(Link(_("打印联名表"), reverse("governance:demand_pdf", args=[demand.thread.number]), "printer"))

    next_step: str | Link
    if awaits_meeting:
        next_step = "convene"
    elif meeting and may_convene and not is_open:
        next_step = Link(_("会议详情"), reverse("meetings:keep", args=[meeting.thread.number]), "calendar-days")
    else:
        next_step = "sheet"

    status = build_demand_status_cell(demand)
    due = build_due_cell(demand.due_on if awaits_meeting else None, timezone.localdate())
    staff_context = {"status": status, "due": due, "waits": awaits_meeting, "may_call": may_convene}
    if is_open and "stop" not in actions:
        staff_context["stopper"] = describe_second_person(
            demands.choose_stop_permission(), demand.place.path, lambda _viewer: False
        )

    title = demand.topic or str(status.text)
    record = build_governance_record_page(request, demand, title, name="demand", context={**context, **staff_context})
    return serve_record(request, record, actions, next_step=next_step, links=links)
