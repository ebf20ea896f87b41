"""An election's printouts as PDF; those that name voters or hold seat codes are for its staff only."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.election.paper import notices, voting
from mulin.apps.election.paper.frame import Frame
from mulin.apps.election.policies import VERB
from mulin.apps.election.queries.file import File, read
from mulin.core.exports import NOBODY, Disclosure, iter_column_uuids
from mulin.core.meetings.models import Capacity
from mulin.core.pages import Request, declare_page_access
from mulin.core.pdf_response import render_pdf_response, typeset_with_local_theme
from mulin.core.records.queries import find_latest_sealed_day
from mulin.core.submit import refusal_as_message
from mulin.engines import typeset
from mulin.engines.typeset.press import Name

Papers = dict[str, tuple[Name, Callable[[Frame], Sequence[typeset.Piece]]]]
PUBLIC: Papers = {
    "day": ("poster", notices.day),
    "candidates": ("poster", notices.candidates),
    "voting": ("poster", notices.voting),
    "result": ("poster", notices.result),
}
PRIVATE: Papers = {
    "list": ("list", notices.voters),
    "rulings": ("record", notices.rulings),
    "proxies": ("list", notices.proxies),
    "forms": ("record", notices.forms),
    "signing": ("list", voting.signing),
    "counting": ("record", voting.counting),
    "custody": ("record", voting.custody),
    "seats": ("record", voting.seats),
}


def _frame(request: Request, file: File) -> Frame:
    day = find_latest_sealed_day()
    link, door = (
        request.build_absolute_uri(one)
        for one in (reverse("election:election", args=[file.number]), reverse("election:door"))
    )
    return Frame(file, link, door, timezone.localdate(), day.code if day else "")


def _named_on(file: File, name: str) -> Disclosure:
    """Return the people whom a printout names; candidates and box custodians are exempt as public roles."""
    voters = file.row.voters.all()
    if name == "list" and file.row.meeting:
        people = iter_column_uuids(file.row.meeting.roll.filter(capacity=Capacity.REPRESENTATIVE), "person__uuid")
        return Disclosure(people, "name", gettext_noop("打印选民名单"))
    if name in {"list", "signing"}:
        return Disclosure(iter_column_uuids(voters, "person__uuid"), "address", gettext_noop("打印选民名单"))
    if name == "proxies":
        people = iter_column_uuids(voters.exclude(holder=None), "person__uuid", "holder__person__uuid")
        return Disclosure(people, "name", gettext_noop("打印委托投票的名单"))
    if name == "seats":
        return Disclosure(
            iter_column_uuids(voting.seated(file), "person__uuid"), "name", gettext_noop("打印计票人的座位条")
        )
    return NOBODY


def _print(request: Request, file: File, papers: Papers, name: str) -> HttpResponse:
    if name not in papers:
        raise Http404
    kind, make = papers[name]
    made = make(_frame(request, file))
    if not made:
        raise Http404
    return render_pdf_response(
        kind, made, file=f"{file.number}-{name}", place_path=file.row.place.path, discloses=_named_on(file, name)
    )


@declare_page_access(everybody=True)
def notice(request: Request, number: str, name: str) -> HttpResponse:
    """Return a public election notice, which names no voter, as PDF."""
    return _print(request, read(number, request.viewer), PUBLIC, name)


@declare_page_access(verb=VERB)
def paper(request: Request, number: str, name: str) -> HttpResponse:
    """Return any election printout except the ballots as PDF, for the election's staff."""
    with refusal_as_message(request, messages.WARNING):
        return _print(request, read(number, request.viewer, "run"), PUBLIC | PRIVATE, name)
    return redirect("election:keep", number)


@declare_page_access(verb=VERB)
def ballots(request: Request, number: str, order: int) -> HttpResponse:
    """Return a batch of ballots from stub number `order` as PDF, warning first if the font lacks a character."""
    file = read(number, request.viewer, "run")
    made = voting.ballots(_frame(request, file), order)
    if not made:
        raise Http404
    try:
        missing = typeset_with_local_theme("election_ballot", made[0], file.row.place.path).missing
    except typeset.NoFont:
        missing = ()  # `as_pdf` says so
    if missing and "anyway" not in request.GET:
        signs = "、".join(chr(int(one.split()[0].replace("U+", ""), 16)) for one in missing)
        said = _(
            "这台机器的字体里没有“%(signs)s”，选票上会印成编码。请管理员装上有这个字的字体；来不及，就照样打印，再逐张手写。"
        )
        messages.warning(request, said % {"signs": signs})
        return redirect(reverse("election:day", args=[number]) + "?anyway=1")
    return render_pdf_response(
        "election_ballot", made, file=f"{number}-ballots-{order}", place_path=file.row.place.path, discloses=NOBODY
    )
