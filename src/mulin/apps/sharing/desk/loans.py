"""The loans of a station in piles, and one loan from the answer to the return."""

from __future__ import annotations

from datetime import datetime
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.sharing.actions import lending, reserving, waiting
from mulin.apps.sharing.forms import AnswerForm, HandForm, LookForm
from mulin.apps.sharing.models import Copy, Loan
from mulin.apps.sharing.queries import loans, scanning, stations
from mulin.apps.sharing.rules.terms import span
from mulin.core import gate
from mulin.core.exports import Disclosure, as_download, uuids_in
from mulin.core.language import short_day
from mulin.core.pages import Request, page
from mulin.core.places.queries import community_title
from mulin.core.records import attachments
from mulin.core.records.days import local_day
from mulin.core.refusals import Refusal
from mulin.core.submit import press, status, submit

ROWS = 20
State = Loan.State


@page(signed_in=True)
def pile(request: Request, uuid: UUID) -> HttpResponse:
    """One list of the station; what is due first stands first."""
    viewer, now = request.viewer, timezone.now()
    station, piles = stations.kept(viewer, uuid, now), loans.piles(local_day(now))
    name = request.GET["pile"] if request.GET.get("pile") in piles else "out"
    title, wanted = piles[name]
    rows = gate.visible(Loan.objects.filter(wanted, station=station), viewer, "desk")
    rows = rows.select_related("item", "copy", "person", "group").order_by("due_on", "asked_at", "pk")
    shown = Paginator(loans.firsts(rows), ROWS).get_page(request.GET.get("page"))
    context = {"station": station, "name": name, "title": title, "page": shown, "today": local_day(now)}
    return render(request, "sharing/pile.html", context | {"piles": loans.counted(station, local_day(now))})


def _days(rows: list[Loan]) -> dict[str, str]:
    return {"days": _("、").join(short_day(local_day(span(loan)[0])) for loan in rows)}


def _agree(request: Request, loan: Loan, now: datetime) -> None:
    done = reserving.agree(loan=loan, by=request.viewer, now=now)
    if done.given:
        messages.success(request, _("答应了：%(days)s。") % _days(done.given))
    if done.taken:
        messages.warning(request, _("%(days)s已经有人用，没有约上。") % _days(done.taken))
    if done.behind:
        messages.warning(request, _("%(days)s另一家排在前面，请先答复那一家。") % _days(done.behind))


def _act(request: Request, loan: Loan, now: datetime) -> None:
    """What a borrower may do with a loan herself, and a keeper for her."""
    how: dict[str, Any] = {"loan": loan, "by": request.viewer, "now": now}
    with press(request):
        match request.POST.get("do"):
            case "renew" | "renew_anyway" as do:
                due = lending.renew(anyway=do == "renew_anyway", **how).due_on
                said = _("可以借到%(day)s。") % {"day": short_day(due)}
            case "fetch":
                waiting.fetch(**how)
                said = _("记下了。社区找一位邻居上门来取。")
            case "give_up" | "give_up_all" as do:
                waiting.give_up(whole=do == "give_up_all", **how)
                said = _("取消了。")
            case "confirm":
                said = _("好的。%(day)s以前请再说一声。") % {"day": short_day(reserving.still_comes(**how))}
            case _:
                raise Refusal(_("请选要做什么。"))
        messages.success(request, said)


def _forms(request: Request, loan: Loan) -> dict[str, forms.Form]:
    """Those that fit how it stands, by the name of their button."""

    def sent(do: str) -> tuple[Any, ...]:
        return (request.POST, request.FILES) if request.POST.get("do") == do else ()

    found: dict[str, forms.Form] = {}
    if loan.state == State.READY:
        found["hand"] = hand = HandForm(*sent("hand"))
        hand.auto_id = "hand_%s"
        free = Copy.objects.filter(item=loan.item, station=loan.station, state=Copy.State.KEPT).select_related("item")
        hand.offer("copy", free.filter(pk=loan.copy_id) if loan.copy_id else free.filter(~scanning.is_out))
    if loan.state in (State.ASKED, State.READY) and not loan.item.is_book:
        found["decline"] = AnswerForm(*sent("decline"))
    if loan.copy_id and loan.state in (State.OUT, State.BACK):
        found["look"] = LookForm(*sent("look"))
    return found


def _rivals(loan: Loan, now: datetime) -> list[tuple[Loan, int]]:
    """The requests for the same days, this one among them, in the order in which they get it, with their turns."""
    if loan.state != State.ASKED or loan.item.is_book:
        return []
    live = loans.live(loan.item)
    asked = [one for one in live if one.series == loan.series and one.state == State.ASKED]
    others = {other.series: other for one in reversed(asked) for other in loans.rivals(one, live, now)}
    had = loans.turns(loan.item, local_day(now).year) if others else loans.Turns()
    ranked = sorted([loan, *others.values()], key=lambda one: loans.precedence(one, had))
    return [(one, had[one.taker]) for one in ranked] if others else []


def _stranded(loan: Loan) -> list[tuple[Loan, int]]:
    """Who was promised the thing that this loan left broken or lost."""
    if loan.item.is_book or loan.copy is None or loan.copy.state == Copy.State.KEPT:
        return []
    return loans.firsts(one for one in loans.live(loan.item) if one.state == State.READY)


@page(signed_in=True, post=True)
def one(request: Request, uuid: UUID) -> HttpResponse:
    """One loan, with what its keeper can do next. The borrower's own buttons are sent here too."""
    viewer, now, do = request.viewer, timezone.now(), request.POST.get("do", "")
    hers = "own" in request.POST
    loan = gate.get(Loan.objects.select_related(*loans.JOINS), viewer, "own" if hers else "desk", uuid=uuid)
    if hers:
        _act(request, loan, now)
        return redirect("sharing:mine")
    offered, how = _forms(request, loan), {"loan": loan, "by": viewer, "now": now}
    if do in offered:
        if offered[do].is_valid():
            with submit(offered[do], files="photo"):
                actions: dict[str, Any] = {"hand": lending.hand_over, "decline": reserving.decline}
                actions.get(do, lending.look_over)(**offered[do].cleaned_data, **how)
                messages.success(request, _("记好了。"))
                return redirect("sharing:loan", uuid)
    elif request.method == "POST":
        with press(request):
            if do == "agree":
                _agree(request, loan, now)
            elif do == "lose":
                lending.lose(loan=loan, by=viewer, now=now)
                messages.success(request, _("记为丢了。只记个数，不用赔；以后扫到会自动改回来。"))
            elif do not in ("hand", "decline", "look"):  # those were pressed twice
                _act(request, loan, now)
        return redirect("sharing:loan", uuid)
    context = {
        "station": loan.station,
        "loan": loan,
        "forms": offered,
        "today": local_day(now),
        "home": community_title(loan.to_path),
        "series": [] if loan.item.is_book else list(Loan.objects.filter(series=loan.series).order_by("starts_at")),
        "rivals": _rivals(loan, now),
        "stranded": _stranded(loan),
    }
    return render(request, "sharing/loan.html", context, status=status(request))


@page(signed_in=True)
def photo(request: Request, uuid: UUID) -> HttpResponse:
    """What broke, for the station's keepers."""
    file = gate.get(Loan.objects.select_related("photo"), request.viewer, "desk", uuid=uuid).photo
    if file is None or not (attachments.folder() / file.path).is_file():
        raise Http404
    response = HttpResponse((attachments.folder() / file.path).read_bytes(), content_type=file.content_type)
    if file.width is None:
        borrower = uuids_in(Loan.objects.filter(uuid=uuid), "person__uuid")
        discloses = Disclosure(borrower, "loans", gettext_noop("下载交来的文件"))
        as_download(response, f"{file.uuid}.pdf", discloses=discloses)
    return response
