"""Between the communities: who gave others how much, who owes whom, and settling it."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.db.models import Prefetch, QuerySet
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.timebank import shared_paper
from mulin.apps.timebank.actions import clearing
from mulin.apps.timebank.actions.accounts import VERB
from mulin.apps.timebank.models import Clearing, Signature
from mulin.apps.timebank.queries import between
from mulin.apps.timebank.rules.sentences import spoken
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.refusals import Refusal, attempt, need
from mulin.core.submit import status

ROWS = 10


def _hers(viewer: Viewer) -> QuerySet[Clearing]:
    """The street sees every settlement, a community those with a line of its own."""
    if clearing.keeps_street(viewer):
        return Clearing.objects.all()
    return Clearing.objects.filter(pk__in=gate.visible(Signature.objects.all(), viewer, "read").values("clearing"))


def _do(request: Request, by: Viewer) -> str:
    """Carry out the pressed button; gives what to say."""
    now, what = timezone.now(), request.POST.get("do", "")
    if what == "draw":
        clearing.draw_up(by=by, now=now)
        return _("结算单做好了。等各个社区自己签了，再请另一位同事来结清。")
    row = Clearing.objects.order_by("-pk").first()
    if row is None or str(row.uuid) != request.POST.get("row"):
        raise Refusal(_("这张结算单已经作废了，请看现在的这一张。"))
    if what in {"sign", "object"}:
        objection = request.POST.get("objection", "").strip()
        need(what == "sign" or objection, _("请写一句哪里不对。"))
        clearing.sign(row=row, path=request.POST.get("path", ""), objection=objection, by=by, now=now)
        return _("记下了。")
    if what == "agree":
        clearing.agree(row=row, by=by, now=now)
        return _("结清了，记进了账本。")
    clearing.discard(row=row, by=by, now=now)
    return _("作废了。")


@page(verb=VERB, post=True)
def clearings(request: Request) -> HttpResponse:
    """Every community with what it gave and got, and the settlements there were."""
    viewer = request.viewer
    with attempt() as tried:
        if request.method == "POST":
            messages.success(request, _do(request, viewer))
            return redirect("timebank:clearings")
    every = between.standing()
    titles, lines = {one.path: one.title for one in every}, {one.path: one.open for one in every}
    signatures = Prefetch("signatures", Signature.objects.select_related("place", "signer").order_by("place__path"))
    rows = list(_hers(viewer).prefetch_related(signatures).order_by("-pk")[:ROWS])
    context = {
        "columns": [_("社区"), _("帮出去"), _("别人来帮"), _("已经结清")],
        "table": [
            (one.title, spoken(one.gave), spoken(one.got), spoken(one.settled))
            for one in every
            if (one.gave or one.got or one.settled) and viewer.can(VERB, one.path)
        ],
        "owing": [
            (titles[who], titles[to], minutes)
            for who, to, minutes in between.owing(lines)
            if viewer.can(VERB, who) or viewer.can(VERB, to)
        ],
        "rows": [(row, between.named(row, titles)) for row in rows],
        "waiting": any(row.agreed_at is None for row in rows),
        "keeps_street": clearing.keeps_street(viewer),
        "signs_for": clearing.signs_for(viewer),
        "objection": request.POST.get("objection", ""),
        "wrong": tried.why,
    }
    return render(request, "timebank/clearings.html", context, status=status(request))


@page(verb=VERB)
def clearing_pdf(request: Request, uuid: UUID) -> HttpResponse:
    """The settlement on paper, for both sides to sign."""
    return shared_paper.clearing(get_object_or_404(_hers(request.viewer), uuid=uuid))
