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
from mulin.apps.election.paper.page_layout import ElectionLetterhead
from mulin.apps.election.policies import RUN_PERMISSION
from mulin.apps.election.queries.election_file import ElectionFile, get_election_file_or_404
from mulin.core.exports.disclosure import NOBODY, Disclosure, iter_column_uuids
from mulin.core.exports.pdf_response import render_pdf_response, typeset_with_local_theme
from mulin.core.meetings.models import Capacity
from mulin.core.records.queries import find_latest_day_with_checksum
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.engines import typeset
from mulin.engines.typeset.rendering import DocumentKind

PrintoutBuilders = dict[str, tuple[DocumentKind, Callable[[ElectionLetterhead], Sequence[typeset.Piece]]]]
PUBLIC_PRINTOUTS: PrintoutBuilders = {
    "day": ("poster", notices.build_election_day_notice),
    "candidates": ("poster", notices.build_candidates_notice),
    "voting": ("poster", notices.build_voting_notice),
    "result": ("poster", notices.build_election_result_notice),
}
STAFF_PRINTOUTS: PrintoutBuilders = {
    "list": ("list", notices.build_posted_voter_list),
    "rulings": ("record", notices.build_voter_list_rulings_notice),
    "proxies": ("list", notices.build_proxy_voter_list),
    "forms": ("record", notices.build_blank_election_forms),
    "signing": ("list", voting.build_voter_signature_sheets),
    "counting": ("record", voting.build_counting_table_tally_sheets),
    "custody": ("record", voting.build_ballot_box_custody_forms),
    "seats": ("record", voting.build_counting_access_code_printouts),
}


def _build_letterhead(request: Request, file: ElectionFile) -> ElectionLetterhead:
    day = find_latest_day_with_checksum()
    link, door = (
        request.build_absolute_uri(one)
        for one in (reverse("election:election", args=[file.number]), reverse("election:door"))
    )
    return ElectionLetterhead(file, link, door, timezone.localdate(), day.code if day else "")


def _build_printout_disclosure(file: ElectionFile, name: str) -> Disclosure:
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
            iter_column_uuids(voting.list_active_counting_seats(file), "person__uuid"),
            "name",
            gettext_noop("打印计票人的座位条"),
        )
    return NOBODY


def _render_election_pdf(request: Request, file: ElectionFile, papers: PrintoutBuilders, name: str) -> HttpResponse:
    if name not in papers:
        raise Http404
    kind, make = papers[name]
    made = make(_build_letterhead(request, file))
    if not made:
        raise Http404
    return render_pdf_response(
        kind,
        made,
        file=f"{file.number}-{name}",
        place_path=file.row.place.path,
        discloses=_build_printout_disclosure(file, name),
    )


@declare_page_access(everybody=True)
def download_election_notice(request: Request, number: str, name: str) -> HttpResponse:
    """Return a public election notice, which names no voter, as PDF."""
    return _render_election_pdf(request, get_election_file_or_404(number, request.viewer), PUBLIC_PRINTOUTS, name)


@declare_page_access(verb=RUN_PERMISSION)
def download_election_printout(request: Request, number: str, name: str) -> HttpResponse:
    """Return any election printout except the ballots as PDF, for the election's staff."""
    with refusal_as_message(request, messages.WARNING):
        return _render_election_pdf(
            request, get_election_file_or_404(number, request.viewer, "run"), PUBLIC_PRINTOUTS | STAFF_PRINTOUTS, name
        )
    return redirect("election:keep", number)


@declare_page_access(verb=RUN_PERMISSION)
def download_election_ballots(request: Request, number: str, order: int) -> HttpResponse:
    """Return a batch of ballots from stub number `order` as PDF, warning first if the font lacks a character."""
    file = get_election_file_or_404(number, request.viewer, "run")
    made = voting.build_election_ballots(_build_letterhead(request, file), order)
    if not made:
        raise Http404
    try:
        missing = typeset_with_local_theme("election_ballot", made[0], file.row.place.path).missing
    except typeset.NoFont:
        missing = ()  # `render_pdf_response` reports the missing font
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
