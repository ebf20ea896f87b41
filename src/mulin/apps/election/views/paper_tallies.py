"""The seat page of a table that tallies on paper: typists copy the signed sheet, the scrutineer sees differences."""

from __future__ import annotations

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.election.actions import counting
from mulin.apps.election.forms.paper_tallies import PaperTotalsForm
from mulin.apps.election.models import Seat, Sheet
from mulin.apps.election.queries.election_file import ElectionFile
from mulin.apps.election.rules import paper_tallies, result_text, rules_text
from mulin.apps.election.rules.state import Vote
from mulin.core.web.pages import Request
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error


def _format_tally_sheet_figure_label(file: ElectionFile, what: str, post: str, name: str) -> str:
    if not post:
        return _("本桌选票总数") if what == "papers" else _("整张无效")
    office = rules_text.get_elected_office_title(file.state.rules, post)
    if what == "spoiled":
        return _("仅%(post)s一栏无效的张数") % {"post": office}
    said = _("%(name)s 反对") if what == "no" else _("%(name)s 赞成")
    return f"{office} " + said % {"name": name if what == "written" else file.get_candidate_name(name)}


def _list_typist_tally_differences(file: ElectionFile, vote: Vote, sheet: Sheet) -> list[tuple[str, int, int]]:
    if not (sheet.first and sheet.second):
        return []
    first, second = (
        paper_tallies.flatten_tally_sheet_totals(vote.ballot, paper_tallies.parse_tally_sheet_totals(one))
        for one in (sheet.first, sheet.second)
    )
    return [
        (_format_tally_sheet_figure_label(file, *what), first.get(what, 0), second.get(what, 0))
        for what in first | second
        if first.get(what) != second.get(what)
    ]


def serve_tally_sheet_totals_form(request: Request, seat: Seat, file: ElectionFile, vote: Vote) -> HttpResponse:
    """Show or process a typist's form for paper totals, revealing which figures differ but not the other's values."""
    sheet = seat.table.sheets.filter(number=paper_tallies.TOTALS_SHEET_NUMBER).first() or Sheet()
    types = seat.role in counting.TYPISTS
    hers = getattr(sheet, seat.role) if types else ""
    sent = request.POST if request.method == "POST" and types else None
    form = PaperTotalsForm(
        sent, file=file, vote=vote, entered=paper_tallies.parse_tally_sheet_totals(hers) if hers else None
    )
    if form.is_valid():
        with refusal_as_form_error(form):
            counting.enter_tally_sheet_totals(seat=seat, sums=form.build_paper_sums(), now=timezone.now())
            return redirect("election:seat", seat.uuid)
    closed = vote.tables[seat.table.order]
    context = {
        "seat": seat,
        "file": file,
        "vote": vote,
        "title": result_text.format_vote_title(file.state, vote),
        "form": form if types and (form.is_bound or (vote.phase == "counting" and not closed)) else None,
        "judges": not types,
        "closed": closed,
        "entered": bool(hers),
        "differences": _list_typist_tally_differences(file, vote, sheet),
        "tabs": "",
    }
    return render(request, "election/seat_sums.html", context, status=get_form_status_code(request))
