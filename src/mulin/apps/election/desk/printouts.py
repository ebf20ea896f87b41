"""The printouts of an election that name voters or hold seat codes, and its ballots, for its staff."""

from __future__ import annotations

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.election.paper import notices, voting
from mulin.apps.election.policies import RUN_PERMISSION
from mulin.apps.election.queries.election_file import get_election_file_or_404
from mulin.apps.election.views.paper import PUBLIC_PRINTOUTS, PrintoutBuilders, build_letterhead, render_election_pdf
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import render_pdf_response, typeset_with_local_theme
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.engines import typeset

# By a printout's name in the URL: the kind of document as which it is typeset, and the function that builds it.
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


@declare_page_access(verb=RUN_PERMISSION)
def download_election_printout(request: Request, number: str, name: str) -> HttpResponse:
    """Return any election printout except the ballots as PDF, for the election's staff."""
    with refusal_as_message(request, messages.WARNING):
        file = get_election_file_or_404(number, request.viewer, "run")
        return render_election_pdf(request, file, PUBLIC_PRINTOUTS | STAFF_PRINTOUTS, name)

    # Reached only if the printout was refused: `refusal_as_message` swallows a `Refusal` and flashes its text.
    return redirect("election:keep", number)


@declare_page_access(verb=RUN_PERMISSION)
def download_election_ballots(request: Request, number: str, order: int) -> HttpResponse:
    """Return a batch of ballots from stub number `order` as PDF, warning first if the font lacks a character."""
    file = get_election_file_or_404(number, request.viewer, "run")
    ballots = voting.build_election_ballots(build_letterhead(request, file), order)
    if not ballots:
        raise Http404

    try:
        missing_glyphs = typeset_with_local_theme("election_ballot", ballots[0], file.row.place.path).missing
    except typeset.NoFont:
        missing_glyphs = ()  # `render_pdf_response` reports the missing font

    if missing_glyphs and "anyway" not in request.GET:
        # Each is described as "U+1F600 GRINNING FACE".
        code_points = [glyph.split()[0].replace("U+", "") for glyph in missing_glyphs]
        characters = "、".join(chr(int(code_point, 16)) for code_point in code_points)
        message = _(
            "本机字体缺少“%(signs)s”，选票上将印成编码。请管理员安装包含该字的字体；如时间来不及，"
            "可照常打印后逐张手写。"
        )
        messages.warning(request, message % {"signs": characters})
        return redirect(reverse("election:day", args=[number]) + "?anyway=1")

    return render_pdf_response(
        "election_ballot", ballots, file=f"{number}-ballots-{order}", place_path=file.row.place.path, discloses=NOBODY
    )
