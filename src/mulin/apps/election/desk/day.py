"""Staff pages for election day: ballots, boxes and counting tables."""

from __future__ import annotations

from django.http import HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.actions import boxes, counting
from mulin.apps.election.desk.acts import Act, Acts, when
from mulin.apps.election.forms import day as forms
from mulin.apps.election.forms.step import ReasonForm
from mulin.apps.election.models import Custody, Seat
from mulin.apps.election.paper.voting import PER_FILE
from mulin.apps.election.policies import VERB
from mulin.apps.election.queries import count, plan, register
from mulin.apps.election.queries.file import File, read
from mulin.apps.election.rules import ballots, reasons, voting, wording
from mulin.apps.election.rules.state import Vote
from mulin.core.meetings.models import Meeting
from mulin.core.pages import Request, page

DAY = {
    "print": Act(_("定下选票，去打印"), forms.PrintForm, boxes.print_ballots),
    "box": Act(_("加一个投票站或者流动票箱"), forms.BoxForm, boxes.add_box),
    "remove": Act(_("撤掉一个票箱"), forms.OfBoxForm, boxes.remove_box),
    "custody": Act(_("记下封箱或者交接"), forms.CustodyForm, boxes.hand_box),
    "papers": Act(_("记下开箱点的票数"), forms.PapersForm, boxes.open_box),
    "begin": Act(_("这些数核对过了"), forms.BeginForm, boxes.begin_count),
    "void": Act(_("宣布这次投票作废"), ReasonForm, boxes.void),
}
TABLES = {
    "table": Act(_("设一张计票桌"), forms.TableForm, counting.seat_table),
    "relief": Act(_("换一个人"), forms.ReliefForm, counting.relieve),
}


def _before(file: File) -> tuple[list[str], dict[str, object]]:
    """The forms and facts while no ballots are printed."""
    state, ahead = file.state, plan.plan(file)
    if state.over or not state.open_seats:
        return [], {}
    stations, ballot = not state.rules.in_hall, ballots.next_ballot(state)
    ready = ahead.step == "ballots" and not all(state.boxes.values())
    lines = [
        (wording.office(state.rules, post.key), post.seats, [file.name(key) for key in file.by_strokes(post.names)])
        for post in ballot.posts
        if post.seats
    ]
    return when(print=ready, box=stations, remove=stations and state.boxes), {"against": ahead.against, "lines": lines}


def _during(file: File, vote: Vote) -> tuple[list[str], dict[str, object]]:
    """The forms and facts of the running vote."""
    state, stations, open_now = file.state, not file.state.rules.in_hall, vote.phase == "voting"
    all_open = vote.boxes.keys() == state.boxes.keys()
    against = plan.plan(file).against if open_now else []
    if open_now and all_open and (judged := voting.judged(state, vote, *file.headcount)).faults:
        against.append(reasons.void(state, judged) + str(_("数错了，请重新记票数；没有错，按“这些数核对过了”。")))
    if file.row.meeting and file.row.meeting.state == Meeting.State.NOTICED:
        against.append(str(_("代表会议还没有宣布开会：请进会场，签完到按“宣布开会”。")))
    offered = when(
        begin=open_now and all_open,
        custody=stations and open_now and len(vote.seals) < len(state.boxes),
        papers=True,
    ) + when(
        custody=stations and open_now and not all_open,
        box=stations and not vote.boxes,
        remove=stations and not vote.boxes,
        void=True,
    )
    runs = [(first, min(vote.printed, first + PER_FILE - 1)) for first in range(1, vote.printed + 1, PER_FILE)]
    return offered, {"against": against, "runs": runs, "title": reasons.title(state, vote)}


@page(verb=VERB, post=True)
def day(request: Request, number: str) -> HttpResponse:
    """Ballots, boxes, seals and figures."""
    file = read(number, request.viewer, "run")
    acts, state, vote = Acts(request, file, DAY), file.state, file.state.running
    if acts.done():
        counts = "box" not in acts.sent and read(number, request.viewer).state.phase == "counting"
        return redirect("election:tables", number) if counts else acts.again()
    offered, context = _during(file, vote) if vote else _before(file)
    custody = list(Custody.objects.filter(box__election=file.row, vote=vote.number)) if vote and vote.custody else []
    sizes = register.Stations(file).sizes(file.row.voters.all()) if len(state.boxes) > 1 else None
    context["boxes"] = [
        (
            box,
            vote.boxes.get(order) if vote else None,
            [one for one in custody if one.box_id == box.pk],
            None if sizes is None else sizes[box],
        )
        for order, box in file.boxes.items()
        if order in state.boxes
    ]
    if state.votes and state.votes[-1].phase == "void":
        context["voided"] = reasons.void(state, state.votes[-1])
    first = offered[0] if offered and state.phase != "counting" else ""
    return acts.page("day", first, offered, vote=vote, **context)


@page(verb=VERB, post=True)
def tables(request: Request, number: str) -> HttpResponse:
    """Who sits at which table, their codes, and how far they are."""
    file = read(number, request.viewer, "run")
    vote = file.state.running
    rows = Seat.objects.filter(table__election=file.row, table__vote=len(file.state.votes), relieved=False)
    seats = sorted(rows.select_related("table"), key=lambda one: Seat.Role.values.index(one.role)) if vote else []
    acts = Acts(request, file, TABLES, seats)
    if acts.done():
        return acts.again()
    shown = [
        (
            one,
            [
                (seat, "" if seat.role == Seat.Role.CALLER or seat.device else counting.code_of(seat))
                for seat in seats
                if seat.table.order == one.order
            ],
        )
        for one in (count.progress(file, vote) if vote else [])
    ]
    waits = voting.against_result(vote) if vote and vote.phase == "counting" and seats else None
    first, offered = "table" if vote and not seats else "", when(table=vote, relief=seats)
    return acts.page("tables", first, offered, vote=vote, tables=shown, waits=waits)
