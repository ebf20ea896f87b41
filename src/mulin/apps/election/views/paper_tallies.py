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


def _format_tally_sheet_figure_label(file: ElectionFile, kind: str, post: str, name: str) -> str:
    """Return a figure's label; `kind` is "papers" or "void" without a post, else "spoiled", "yes", "no" or "written".

    `name` is a candidate's key, or the name itself for a write-in.
    """
    if not post:
        return _("本桌选票总数") if kind == "papers" else _("整张无效")

    office = rules_text.get_elected_office_title(file.state.rules, post)
    if kind == "spoiled":
        return _("仅%(post)s一栏无效的张数") % {"post": office}

    label = _("%(name)s 反对") if kind == "no" else _("%(name)s 赞成")
    candidate_name = name if kind == "written" else file.get_candidate_name(name)
    return f"{office} " + label % {"name": candidate_name}


def _list_typist_tally_differences(file: ElectionFile, vote: Vote, sheet: Sheet) -> list[tuple[str, int, int]]:
    """Return the label and the two typists' values of each figure that they typed differently."""
    if not (sheet.first and sheet.second):
        return []

    first_figures, second_figures = (
        paper_tallies.flatten_tally_sheet_totals(vote.ballot, paper_tallies.parse_tally_sheet_totals(text))
        for text in (sheet.first, sheet.second)
    )
    differences = []
    for key in first_figures | second_figures:
        if first_figures.get(key) != second_figures.get(key):
            kind, post, name = key
            label = _format_tally_sheet_figure_label(file, kind, post, name)
            differences.append((label, first_figures.get(key, 0), second_figures.get(key, 0)))
    return differences


def serve_tally_sheet_totals_form(request: Request, seat: Seat, file: ElectionFile, vote: Vote) -> HttpResponse:
    """Show or process the page of a typist or scrutineer at a table that tallies on paper.

    Two typists copy the signed sheet independently. The template shows a typist only the labels of the `differences`,
    and shows both typed values only to the scrutineer (`judges`).
    """
    sheet = seat.table.sheets.filter(number=paper_tallies.TOTALS_SHEET_NUMBER).first() or Sheet()
    is_typist = seat.role in counting.TYPISTS
    own_text = getattr(sheet, seat.role) if is_typist else ""  # a typist's role names the column: first or second
    form_data = request.POST if request.method == "POST" and is_typist else None
    entered_sums = paper_tallies.parse_tally_sheet_totals(own_text) if own_text else None
    form = PaperTotalsForm(form_data, file=file, vote=vote, entered=entered_sums)
    if form.is_valid():
        with refusal_as_form_error(form):
            counting.enter_tally_sheet_totals(seat=seat, sums=form.build_paper_sums(), now=timezone.now())
            return redirect("election:seat", seat.uuid)

    closed_table = vote.tables[seat.table.order]  # None while the table is open
    is_table_counting = vote.phase == "counting" and not closed_table
    shows_form = is_typist and (form.is_bound or is_table_counting)
    context = {
        "seat": seat,
        "file": file,
        "vote": vote,
        "title": result_text.format_vote_title(file.state, vote),
        "form": form if shows_form else None,
        "judges": not is_typist,
        "closed": closed_table,
        "entered": bool(own_text),
        "differences": _list_typist_tally_differences(file, vote, sheet),
        "tabs": "",  # hides the site's navigation tabs, which a context processor supplies
    }
    return render(request, "election/seat_sums.html", context, status=get_form_status_code(request))
