"""Staff pages for the register of voters and the candidates."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any
from uuid import UUID

from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.actions import candidates as nominating
from mulin.apps.election.actions import opening, voters
from mulin.apps.election.desk.acts import Act, Acts, when
from mulin.apps.election.forms import people as forms
from mulin.apps.election.forms.opening import NoticeForm
from mulin.apps.election.models import Voter
from mulin.apps.election.policies import VERB
from mulin.apps.election.queries import plan, register
from mulin.apps.election.queries.file import read
from mulin.apps.election.rules import ballots
from mulin.core import gate
from mulin.core.meetings.views.asked import ROWS
from mulin.core.pages import Request, page
from mulin.core.places.models import Place
from mulin.core.places.normal import tidy

DOOR = ("kind", "name", "name_en")  # what the title of a place is made of
REGISTER = {
    "voter": Act(_("登记一位选民"), forms.VoterForm, voters.enrol),
    "notice": Act(_("记下贴出的公告"), NoticeForm, opening.hang),
    "objection": Act(_("记下一件申诉"), forms.ObjectionForm, voters.object_to_list),
    "ruling": Act(_("记下申诉的处理"), forms.RulingForm, voters.rule_on),
}
MANY = {"voters": Act(_("登记这些选民"), forms.VotersForm, voters.enrol)}
VOTER = {
    "proxy": Act(_("记下委托"), forms.ProxyForm, voters.give_proxy),
    "back": Act(_("撤回委托"), forms.OfVoterForm, voters.take_back_proxy),
    "mobile": Act(_("安排流动票箱"), forms.MobileForm, voters.bring_box),
    "strike": Act(_("从名单上去掉"), forms.OfVoterForm, voters.strike),
}
NOMINATE = {"nominate": Act(_("记下提名"), forms.NominationForm, nominating.nominate)}
CANDIDATE = {
    "check": Act(_("记下审查通过"), forms.CheckForm, nominating.check),
    "describe": Act(_("记下设想和承诺"), forms.DescriptionForm, nominating.describe),
    "withdraw": Act(_("记下退出或者不符合条件"), forms.WithdrawalForm, nominating.withdraw),
}


def _line(row: Mapping[str, Any]) -> dict[str, Any]:
    """A voter with her door and her ground in words."""
    home = Place(**{name: row[f"person__place__{name}"] or "" for name in DOOR})
    return {**row, "door": home.title, "why": Voter.Ground(row["ground"]).label}


@page(verb=VERB, post=True)
def voters_list(request: Request, number: str) -> HttpResponse:
    """The register with its objections. Representatives are listed at their meeting."""
    by, words = request.viewer, tidy(request.GET.get("q", ""))[:60]
    file = read(number, by, "run")
    acts = Acts(request, file, REGISTER)
    if acts.done():
        return acts.again()
    state, live = file.state, not file.state.over
    rows = file.row.voters.filter(name__contains=words) if words else file.row.voters.all()
    waiting = any(one.upheld is None for one in state.objections)
    objections = file.row.objections.select_related("text", "ruling", "person") if state.objections else []
    door = (f"person__place__{name}" for name in DOOR)
    shown = Paginator(rows.order_by("-pk").values("uuid", "name", "ground", "holder__name", "box__name", *door), ROWS)
    if not words:
        shown.count = file.headcount[0]
    against = list(ballots.against_list(state, file.headcount[0])) if live else []
    changes = live and not (state.running and timezone.localdate() >= state.day)
    lines = None if state.rules.by_meeting else shown.get_page(request.GET.get("page"))
    context = {
        "page": lines,
        "lines": map(_line, lines or ()),
        "words": words,
        "against": against,
        "objections": list(zip(objections, state.objections, strict=True)),
        "left": file.row.voters.filter(person__left_on__isnull=False).values("uuid", "name")[:ROWS] if changes else [],
    }
    first = when(ruling=waiting, voter=changes and not state.rules.by_meeting, notice=against)
    return acts.page(
        "register", "".join(first[:1]), [*first, *when(objection=changes and state.objections_until)], **context
    )


@page(verb=VERB, post=True)
def many(request: Request, number: str) -> HttpResponse:
    """Register the people of one building or hamlet."""
    file = read(number, request.viewer, "run")
    parts = [(file.row.place, file.row.place.title), *register.parts(file)]
    place = next((one for one, _title in parts if one.path == request.GET.get("place")), None)
    acts = Acts(request, file, MANY, place)
    if acts.done():
        return acts.again()
    return acts.page("many", "voters" if place else "", [], parts=parts, place=place, most=register.MOST_AT_ONCE)


@page(verb=VERB, post=True)
def voter(request: Request, number: str, uuid: UUID) -> HttpResponse:
    """One voter: her proxy, her mobile box, or striking her."""
    file = read(number, request.viewer, "run")
    row = gate.get(file.row.voters.select_related("person__place", "holder", "box"), request.viewer, "run", uuid=uuid)
    acts, state = Acts(request, file, VOTER, row), file.state
    if acts.done():
        return redirect("election:register", number) if "strike" in acts.sent else acts.again()
    offered = when(
        proxy=state.rules.proxies and not row.holder, back=row.holder, mobile=any(state.boxes.values()), strike=True
    )
    return acts.page("voter", "", [] if state.over else offered, voter=row, held=row.held.all())


@page(verb=VERB, post=True)
def candidates(request: Request, number: str) -> HttpResponse:
    """Who stands, and one more."""
    file = read(number, request.viewer, "run")
    acts, state = Acts(request, file, NOMINATE), file.state
    if acts.done():
        return acts.again()
    wanted = not state.over and not state.running and state.open_seats
    against = [*ballots.against_candidates(state), *plan.against_names(file)] if wanted else []
    context = {"standing": plan.standing(file), "seats": plan.seats(state), "against": against}
    return acts.page("candidates", "nominate" if wanted else "", [], **context)


@page(verb=VERB, post=True)
def candidate(request: Request, number: str, order: int) -> HttpResponse:
    """One candidate: her check, her words, her withdrawal."""
    file = read(number, request.viewer, "run")
    one = next((one for one in plan.standing(file) if one.row.order == order), None)
    if one is None:
        raise Http404
    acts, state = Acts(request, file, CANDIDATE, one.row), file.state
    if acts.done():
        return redirect("election:candidates", number)
    live = not state.over and not one.withdrawn
    first = when(
        check=live and not (state.running or one.checked or state.recommending), describe=live and not state.running
    )
    return acts.page("candidate", "".join(first[:1]), [*first, *when(withdraw=live)], one=one)
