"""Handlers for the buttons on pairs and visits, shared by the pages of residents and of workers."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

from django.contrib import messages
from django.http import Http404, QueryDict
from django.utils.translation import gettext as _

from mulin.apps.care.actions import leaving, pairing, resuming, visits
from mulin.apps.care.actions.needing import VERB
from mulin.apps.care.models import Pair, Visit
from mulin.apps.care.rules.codes import DANGER, NOT_MET
from mulin.core.gate import Viewer
from mulin.core.pages import Request
from mulin.core.people import availability


def side_of(pair: Pair, data: QueryDict, by: Viewer) -> str:
    """Return the side of a pair that an action speaks for: the actor's own, or the one a worker chose."""
    if by.can(VERB, pair.person.place_path) and data.get("side") in {pairing.HELPER, pairing.HOME}:
        return str(data["side"])
    if by.person == str(pair.helper.person.uuid):
        return pairing.HELPER
    if by.person == str(pair.person.uuid):
        return pairing.HOME
    return pairing.HELPER if data.get("side") == pairing.HELPER else pairing.HOME


def _visit(pair: Pair, data: QueryDict) -> Visit:
    found = next((one for one in pair.visits.all() if str(one.uuid) == data.get("visit")), None)
    if found is None:
        raise Http404
    return found


def _answer(pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    yes = data["do"] == "yes"
    row = pairing.answer(pair=pair, side=side_of(pair, data, by), yes=yes, by=by, now=now)
    if row.state == Pair.State.ACTIVE:
        return _("双方都愿意，从今天起结对。")
    if yes and row.helper_yes_at and row.home_yes_at:
        return _("双方都愿意。帮扶人现在户数满了，等原来的一户有人接了就开始。")
    return _("记下了，还要问另一方。") if yes else _("记下了，会另外找人。")


def _stop(pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    leaving.end_pair(pair=pair, side=side_of(pair, data, by), by=by, now=now)
    return _("结束了。")


def _back(pair: Pair, _data: QueryDict, by: Viewer, now: datetime) -> str:
    if resuming.resume(pair=pair, by=by, now=now):
        return _("撤回了，结对照旧。已经听说结束的人，会再告诉一声。")
    return _("撤回了，结对照旧。双方都还没有听说。")


def _begin(pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    if not by.can(VERB, pair.person.place_path):
        raise Http404  # a helper's own word that she is there is no proof: the code at the door is
    visits.begin(visit=_visit(pair, data), how=Visit.How.PHONE, by=by, now=now)
    return _("记下了：到了。")


def _end(pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    row = visits.end(visit=_visit(pair, data), outcome=data.get("outcome", ""), by=by, now=now)
    return alarm(row) or _("记下了。还要有第三个人核实。")


def alarm(visit: Visit) -> str:
    """Return the advice for a helper who reports that a resident may be in danger; otherwise an empty string."""
    if visit.outcome not in {DANGER, NOT_MET}:
        return ""
    return _("记下了，社工今天要去问。等不得的，请马上打 120、119 或 110，再给社区打电话。")


def _withdraw(pair: Pair, _data: QueryDict, by: Viewer, now: datetime) -> str:
    leaving.withdraw(pair=pair, by=by, now=now)
    return _("记下了，会另外找人。")


def _allow(pair: Pair, _data: QueryDict, by: Viewer, now: datetime) -> str:
    leaving.allow_again(pair=pair, by=by, now=now)
    return _("记下了。下一步：算一份结对方案。")


def _cancel(pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    visits.cancel(visit=_visit(pair, data), by=by, now=now)
    return _("取消了。")


def _confirm(pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    visits.confirm(visit=_visit(pair, data), happened=data["do"] == "so", by=by, now=now)
    return _("记下了，谢谢。") if data["do"] == "so" else _("记下了，社工今天会来问清楚。")


def _asked(pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    visits.asked(visit=_visit(pair, data), by=by, now=now)
    return _("记下了：问过了。")


BUTTONS: dict[str, Callable[[Pair, QueryDict, Viewer, datetime], str]] = {
    "yes": _answer,
    "no": _answer,
    "stop": _stop,
    "back": _back,
    "withdraw": _withdraw,
    "allow": _allow,
    "begin": _begin,
    "end": _end,
    "cancel": _cancel,
    "so": _confirm,
    "not-so": _confirm,
    "asked": _asked,
}


def do(*, pair: Pair, data: QueryDict, by: Viewer, now: datetime) -> str:
    """Run the handler of the submitted button and return the message to show."""
    button = BUTTONS.get(data.get("do", ""))
    if button is None:
        raise Http404
    return button(pair, data, by, now)


def say_planned(request: Request, at: datetime) -> None:
    """Show the message that a visit is planned, and other apps' warnings about that day."""
    messages.success(request, _("约好了。"))
    for said in availability.list_booking_remarks(at):
        messages.warning(request, said)
