"""Contacting the chosen rows of a table: in a further round (再催一轮), or on a walk now (上门)."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime, timedelta
from functools import partial
from typing import Any

from django.contrib import messages
from django.db.models import Max, QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions import hand_outs
from mulin.apps.rounds.forms.hand_outs import HandBackForm, HandOutForm
from mulin.apps.rounds.models import Attempt, Round, Stop
from mulin.apps.rounds.queries.stops import UNREACHED
from mulin.apps.rounds.rules.chosen_rows import LONGEST_TOKEN, ChosenRows
from mulin.apps.rounds.rules.progress import require_running
from mulin.core.access.grid_workers import list_grid_worker_candidates
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.web.pages import Request
from mulin.core.workbench import Action

USUAL_DURATION = timedelta(days=3)


def _list_stop_ids(stops: Iterable[Stop]) -> list[int]:
    if isinstance(stops, QuerySet):
        return list(stops.values_list("pk", flat=True))
    return [stop.pk for stop in stops]


def _build_hand_out_form(round_: Round, now: datetime, *form_data: Any) -> HandOutForm:
    today = to_local_date(now)
    due_on = round_.due_on if round_.due_on and round_.due_on >= today else today + USUAL_DURATION
    way = Round.Way.CALL if round_.visits_residents else Round.Way.VISIT
    handlers = list_grid_worker_candidates([round_.place_path], today)[round_.place_path]
    return HandOutForm(*form_data, handlers=handlers, initial={"way": way, "due_on": due_on})


def build_hand_out_action(round_: Round, stops: Iterable[Stop], viewer: Viewer, now: datetime) -> Action:
    """Return the action that has some rows contacted again."""

    def hand_out(form: HandOutForm) -> None:
        hand_outs.hand_out_rows(
            round_=round_,
            stop_ids=_list_stop_ids(stops),
            terms=form.read_terms(),
            key=form.cleaned_data["key"],
            by=viewer,
            now=now,
        )

    return Action(
        _("再催一轮"),
        hand_out,
        partial(_build_hand_out_form, round_, now),
        guard=partial(hand_outs.require_rows_contactable, round_),
        note=_("结果仍记在本表，以前的联系记录保留。"),
        button=_("开始第 %(n)s 轮") % {"n": hand_outs.compute_next_hand_out_number(round_)},
        success=_("已列入经办人的待办。如安排有误，可在“更多操作”中撤销。"),
    )


def build_hand_back_action(round_: Round, viewer: Viewer, now: datetime) -> Action:
    """Return the action that takes a table's latest further round back."""
    number = hand_outs.find_last_hand_out_number(round_)
    return Action(
        _("撤销最近一轮"),
        lambda form: hand_outs.withdraw_hand_out(round_=round_, by=viewer, now=now, **form.cleaned_data),
        partial(HandBackForm, initial={"number": number}),
        guard=partial(require_running, round_),
        offered=number is not None,
        note=_("各行恢复原来的联系方式、经办人和截止日期，已登记的结果保留。"),
        success=_("已撤销。"),
        in_menu=False,
    )


def redirect_to_walk(request: Request, round_: Round, stops: Iterable[Stop] | None) -> HttpResponse:
    """Open a walk over the chosen rows of a table; with None, over those that wait for a visit."""
    query = {name: request.GET.get(name, "") for name in ("day", "how") if request.GET.get(name)}
    query["round"] = str(round_.uuid)
    if stops is None and round_.way == Round.Way.CALL:  # she asks to go to those whom she was to ring
        stops = round_.stops.filter(UNREACHED)

    if stops is not None:
        last_attempt_id = Attempt.objects.aggregate(last=Max("pk", default=0))["last"]
        query["rows"] = ChosenRows(last_attempt_id, _list_stop_ids(stops)).to_token()
        if len(query["rows"]) > LONGEST_TOKEN:
            messages.warning(request, _("所选的行过多，请缩小范围，或用“再催一轮”安排上门。"))
            return redirect("rounds:round", round_.uuid)
    return redirect(reverse("rounds:doors", query=query))
