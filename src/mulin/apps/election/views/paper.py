"""Rendering an election's printouts as PDF, and the download of its public notices."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_noop

from mulin.apps.election.paper import notices, voting
from mulin.apps.election.paper.page_layout import ElectionLetterhead
from mulin.apps.election.queries.election_file import ElectionFile, get_election_file_or_404
from mulin.core.exports.disclosure import NOBODY, Disclosure, iter_column_uuids
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.meetings.models import Capacity
from mulin.core.records.queries import find_latest_day_with_checksum
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines import typeset
from mulin.engines.typeset.rendering import DocumentKind

PrintoutBuilders = dict[str, tuple[DocumentKind, Callable[[ElectionLetterhead], Sequence[typeset.Piece]]]]
PUBLIC_PRINTOUTS: PrintoutBuilders = {
    "day": ("poster", notices.build_election_day_notice),
    "candidates": ("poster", notices.build_candidates_notice),
    "voting": ("poster", notices.build_voting_notice),
    "result": ("poster", notices.build_election_result_notice),
}


def build_letterhead(request: Request, file: ElectionFile) -> ElectionLetterhead:
    checksum_day = find_latest_day_with_checksum()
    public_url = build_colleague_url(request, reverse("election:election", args=[file.number]))
    counting_url = build_colleague_url(request, reverse("election:door"))
    day_code = checksum_day.code if checksum_day else ""
    return ElectionLetterhead(
        file, link=public_url, counting_url=counting_url, day=timezone.localdate(), day_code=day_code
    )


def _build_printout_disclosure(file: ElectionFile, name: str) -> Disclosure:
    """Return the people whom a printout names, for the access log; candidates and box custodians are exempt.

    `name` may also be one of the staff's printouts, which are defined in `desk.printouts`: "list" is the voter list,
    "signing" the sheet on which voters sign, "proxies" the list of proxies, and "seats" the slips with the access
    codes of the counting tables' members.
    """
    voters = file.row.voters.all()
    # An election held at a meeting has no voter rows: its voters are the representatives on the meeting's roll.
    if name == "list" and file.row.meeting:
        people = iter_column_uuids(file.row.meeting.roll.filter(capacity=Capacity.REPRESENTATIVE), "person__uuid")
        return Disclosure(people, "name", gettext_noop("打印选民名单"))
    if name in {"list", "signing"}:
        return Disclosure(iter_column_uuids(voters, "person__uuid"), "address", gettext_noop("打印选民名单"))
    if name == "proxies":
        people = iter_column_uuids(voters.exclude(holder=None), "person__uuid", "holder__person__uuid")
        return Disclosure(people, "name", gettext_noop("打印委托投票的名单"))

    if name == "seats":
        people = iter_column_uuids(voting.list_active_counting_seats(file), "person__uuid")
        return Disclosure(people, "name", gettext_noop("打印计票人的座位条"))

    return NOBODY


def render_election_pdf(request: Request, file: ElectionFile, papers: PrintoutBuilders, name: str) -> HttpResponse:
    if name not in papers:
        raise Http404

    kind, build_pieces = papers[name]
    pieces = build_pieces(build_letterhead(request, file))
    if not pieces:
        raise Http404

    return render_pdf_response(
        kind,
        pieces,
        file=f"{file.number}-{name}",
        place_path=file.row.place.path,
        discloses=_build_printout_disclosure(file, name),
    )


@declare_page_access(everybody=True)
def download_election_notice(request: Request, number: str, name: str) -> HttpResponse:
    """Return a public election notice, which names no voter, as PDF."""
    return render_election_pdf(request, get_election_file_or_404(number, request.viewer), PUBLIC_PRINTOUTS, name)
