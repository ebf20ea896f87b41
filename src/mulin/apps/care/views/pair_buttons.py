"""Handlers for the buttons on pairs and visits, shared by the pages of residents and of workers."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

from django.contrib import messages
from django.http import Http404, QueryDict
from django.utils.translation import gettext as _

from mulin.apps.care.actions import pair_ending, pair_resuming, pairing, visits
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.models import Pair, Visit
from mulin.apps.care.rules.codes import DANGER, NOT_MET
from mulin.core.gate import Viewer
from mulin.core.people import availability
from mulin.core.web.pages import Request


def get_acting_side_of_pair(pair: Pair, data: QueryDict, by: Viewer) -> str:
    """Return whether an action is taken for the helper or the resident: the actor's side, or a worker's choice."""
    if by.can(CARE_PERMISSION, pair.person.place_path) and data.get("side") in {pairing.HELPER, pairing.HOME}:
        return str(data["side"])
    if by.person == str(pair.helper.person.uuid):
        return pairing.HELPER
    if by.person == str(pair.person.uuid):
        return pairing.HOME
    return pairing.HELPER if data.get("side") == pairing.HELPER else pairing.HOME


def _get_visit_or_404(pair: Pair, data: QueryDict) -> Visit:
    visit = next((candidate for candidate in pair.visits.all() if str(candidate.uuid) == data.get("visit")), None)
    if visit is None:
        raise Http404
    return visit


def _handle_pair_answer(pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    is_yes = data["do"] == "yes"
    answered_pair = pairing.answer_proposed_pair(
        pair=pair, side=get_acting_side_of_pair(pair, data, by), yes=is_yes, by=by, now=now
    )
    if answered_pair.state == Pair.State.ACTIVE:
        return _("双方已同意，从今天起结对。")
    if is_yes and answered_pair.helper_yes_at and answered_pair.home_yes_at:
        return _("双方已同意。帮扶人目前户数已满，待其中一户有人接替后开始结对。")
    return _("已提交，等待另一方答复。") if is_yes else _("已提交，社区将另行安排。")


def _handle_end_pair(pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    pair_ending.end_pair(pair=pair, side=get_acting_side_of_pair(pair, data, by), by=by, now=now)
    return _("结对已结束。")


def _handle_undo_pair_end(pair: Pair, _data: QueryDict, by: Viewer, now: datetime) -> str:
    if pair_resuming.undo_pair_end(pair=pair, by=by, now=now):
        return _("已恢复结对，将通知已收到结束消息的一方。")
    return _("已恢复结对，双方均未收到结束通知。")


def _handle_begin_visit(pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    if not by.can(CARE_PERMISSION, pair.person.place_path):
        raise Http404  # a helper's own word is no proof of arrival; the code at the door is
    visits.begin_visit(visit=_get_visit_or_404(pair, data), how=Visit.How.PHONE, by=by, now=now)
    return _("已登记到达。")


def _handle_end_visit(pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    visit = visits.end_visit(visit=_get_visit_or_404(pair, data), outcome=data.get("outcome", ""), by=by, now=now)
    return describe_danger_advice(visit) or _("已签退，待他人核实。")


def describe_danger_advice(visit: Visit) -> str:
    """Return the advice for a helper who reports that a resident may be in danger; otherwise an empty string."""
    if visit.outcome not in {DANGER, NOT_MET}:
        return ""
    return _("已收到，社工今天会去了解。如情况紧急，请立即拨打 120、119 或 110，再致电社区。")


def _handle_withdraw_pair(pair: Pair, _data: QueryDict, by: Viewer, now: datetime) -> str:
    pair_ending.withdraw_proposed_pair(pair=pair, by=by, now=now)
    return _("已提交，社区将另行安排。")


def _handle_allow_pairing(pair: Pair, _data: QueryDict, by: Viewer, now: datetime) -> str:
    pair_ending.allow_pairing_again(pair=pair, by=by, now=now)
    return _("已保存。下一步：生成结对方案。")


def _handle_cancel_visit(pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    visits.cancel_visit(visit=_get_visit_or_404(pair, data), by=by, now=now)
    return _("已取消。")


def _handle_confirm_visit(pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    visits.confirm_or_deny_visit(visit=_get_visit_or_404(pair, data), happened=data["do"] == "so", by=by, now=now)
    return _("已收到，谢谢。") if data["do"] == "so" else _("已收到，社工今天会了解情况。")


def _handle_visit_followed_up(pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    visits.mark_visit_followed_up(visit=_get_visit_or_404(pair, data), by=by, now=now)
    return _("已登记跟进。")


BUTTONS: dict[str, Callable[[Pair, QueryDict, Viewer, datetime], str]] = {
    "yes": _handle_pair_answer,
    "no": _handle_pair_answer,
    "stop": _handle_end_pair,
    "back": _handle_undo_pair_end,
    "withdraw": _handle_withdraw_pair,
    "allow": _handle_allow_pairing,
    "begin": _handle_begin_visit,
    "end": _handle_end_visit,
    "cancel": _handle_cancel_visit,
    "so": _handle_confirm_visit,
    "not-so": _handle_confirm_visit,
    "asked": _handle_visit_followed_up,
}


def dispatch_pair_button(*, pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    """Run the handler of the submitted button and return the message to show."""
    handler = BUTTONS.get(data.get("do", ""))
    if handler is None:
        raise Http404
    return handler(pair, data, by, now)


def flash_visit_planned(request: Request, at: datetime) -> None:
    """Show the message that a visit is planned, and other apps' warnings about that day."""
    messages.success(request, _("已预约走访。"))
    for remark in availability.list_booking_remarks(at):
        messages.warning(request, remark)
