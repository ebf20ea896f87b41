"""The buttons on pairs and visits, shared by the pages of residents and of workers."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import Any

from django.contrib import messages
from django.http import Http404, HttpResponse, QueryDict
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.care.actions import pair_ending, pair_resuming, pairing, visits
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.forms.visits import PairEndForm
from mulin.apps.care.models import Pair, Visit
from mulin.apps.care.rules.codes import DANGER, NOT_MET
from mulin.core.gate import Viewer
from mulin.core.people import availability
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, serve_button

ALARM_ADVICE = gettext_lazy("已收到，社工今天会去了解。如情况紧急，请立即拨打 120、119 或 110，再致电社区。")


def get_acting_side_of_pair(pair: Pair, data: QueryDict, by: Viewer) -> str:
    """Return whether an action is taken for the helper or the resident: the actor's side, or a worker's choice."""
    if by.can(CARE_PERMISSION, pair.person.place_path) and data.get("side") in {pairing.HELPER, pairing.HOME}:
        return str(data["side"])
    if by.participant == str(pair.helper.person.uuid):
        return pairing.HELPER
    if by.participant == str(pair.person.uuid):
        return pairing.HOME

    # The viewer is neither one of the pair nor a worker who posted a valid side. This function grants nothing: the
    # action that receives the side raises Http404 unless the viewer may act for it.
    return pairing.HELPER if data.get("side") == pairing.HELPER else pairing.HOME


def _get_visit_or_404(pair: Pair, data: QueryDict) -> Visit:
    visit = next((candidate for candidate in pair.visits.all() if str(candidate.uuid) == data.get("visit")), None)
    if visit is None:
        raise Http404
    return visit


def _answer_proposed_pair(request: Request, pair: Pair, now: datetime, *, agrees: bool) -> None:
    side = get_acting_side_of_pair(pair, request.POST, request.viewer)
    answered_pair = pairing.answer_proposed_pair(pair=pair, side=side, yes=agrees, by=request.viewer, now=now)

    if answered_pair.state == Pair.State.ACTIVE:
        message = _("双方已同意，从今天起结对。")
    elif not agrees:
        message = _("已提交，社区将另行安排。")
    elif answered_pair.helper_yes_at and answered_pair.home_yes_at:
        message = _("双方已同意。帮扶人目前户数已满，待其中一户有人接替后开始结对。")
    else:
        message = _("已提交，等待另一方答复。")
    messages.success(request, message)


def build_pair_buttons(request: Request, pair: Pair, now: datetime) -> dict[str, Action]:
    """Build the actions that answer a proposed pair, end a pair and take that back."""
    arguments: dict[str, Any] = {"pair": pair, "by": request.viewer, "now": now}

    def end_pair(form: object) -> None:
        side = get_acting_side_of_pair(pair, request.POST, request.viewer)
        day = form.cleaned_data["on"] if isinstance(form, PairEndForm) else None  # a resident's button has no form
        pair_ending.end_pair(side=side, on=day, **arguments)

    def undo_pair_end(_form: object) -> None:
        if pair_resuming.undo_pair_end(**arguments):
            messages.success(request, _("已恢复结对，将通知已收到结束消息的一方。"))
        else:
            messages.success(request, _("已恢复结对，双方均未收到结束通知。"))

    return {
        "yes": Action(_("登记同意"), lambda _form: _answer_proposed_pair(request, pair, now, agrees=True), success=""),
        "no": Action(
            _("登记不同意"), lambda _form: _answer_proposed_pair(request, pair, now, agrees=False), success=""
        ),
        "withdraw": Action(
            _("撤回结对提议"),
            lambda _form: pair_ending.withdraw_proposed_pair(**arguments),
            success=_("已提交，社区将另行安排。"),
        ),
        "stop": Action(_("结束结对"), end_pair, success=_("结对已结束。")),
        "back": Action(_("恢复结对"), undo_pair_end, success=""),
        "allow": Action(
            _("允许再次结对"),
            lambda _form: pair_ending.allow_pairing_again(**arguments),
            success=_("已保存。下一步：生成结对方案。"),
        ),
    }


def build_visit_buttons(request: Request, pair: Pair, now: datetime) -> dict[str, Action]:
    """Build the actions on the visit of a pair that the posted `visit` field names."""
    arguments: dict[str, Any] = {"by": request.viewer, "now": now}
    get_visit = partial(_get_visit_or_404, pair, request.POST)

    def begin_visit(_form: object) -> None:
        if not request.viewer.can(CARE_PERMISSION, pair.person.place_path):
            raise Http404  # a helper's own word is no proof of arrival; the code at the door is
        visits.begin_visit(visit=get_visit(), how=Visit.How.PHONE, **arguments)

    def end_visit(_form: object) -> None:
        visit = visits.end_visit(visit=get_visit(), outcome=request.POST.get("outcome", ""), **arguments)
        messages.success(request, describe_danger_advice(visit) or _("已签退，待他人核实。"))

    def cancel_visit(_form: object) -> None:
        visit = get_visit()
        visits.cancel_visit(visit=visit, **arguments)
        if visit.starts_at <= now and request.viewer.participant == str(pair.helper.person.uuid):
            messages.warning(request, _("如果是去了没人开门，请点“记录走访情况”告诉社区。"))

    return {
        "begin": Action(_("登记到达"), begin_visit, success=_("已登记到达。")),
        "end": Action(_("登记走访结果"), end_visit, success=""),
        "cancel": Action(_("取消走访"), cancel_visit, success=_("已取消。")),
        "so": Action(
            _("来过"),
            lambda _form: visits.confirm_or_deny_visit(visit=get_visit(), happened=True, **arguments),
            success=_("已收到，谢谢。"),
        ),
        "not-so": Action(
            _("登记走访不属实"),
            lambda _form: visits.confirm_or_deny_visit(visit=get_visit(), happened=False, **arguments),
            success=_("已收到，社工今天会了解情况。"),
        ),
        "asked": Action(
            _("已跟进"),
            lambda _form: visits.mark_visit_followed_up(visit=get_visit(), **arguments),
            success=_("已登记跟进。"),
        ),
    }


def serve_pair_button(request: Request, pair: Pair, back_url: str) -> HttpResponse:
    """Run the pressed button of a pair or of one of its visits."""
    now = timezone.now()
    buttons = build_pair_buttons(request, pair, now) | build_visit_buttons(request, pair, now)
    return serve_button(request, buttons, back_url, refusal_level=messages.WARNING)


def describe_danger_advice(visit: Visit) -> str:
    """Return the advice for a helper who reports that a resident may be in danger; otherwise an empty string."""
    if visit.outcome not in {DANGER, NOT_MET}:
        return ""
    return str(ALARM_ADVICE)


def flash_visit_planned(request: Request, at: datetime) -> None:
    """Show the message that a visit is planned, and other apps' warnings about that day."""
    messages.success(request, _("已预约走访。"))
    for remark in availability.list_booking_remarks(at):
        messages.warning(request, remark)
