"""The page of a payout: public totals, a member's own portion, and the bookkeeper's bank file."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.collective import board_text, households, paper
from mulin.apps.collective.desk import components
from mulin.apps.collective.desk.decisions import build_meeting_decision_context, get_next_approval_step
from mulin.apps.collective.desk.payouts import (
    build_payout_actions,
    build_payout_exclusions_context,
    get_payout_or_404,
    load_portions_for_export,
)
from mulin.apps.collective.models import Payout
from mulin.core import gate
from mulin.core.exports.list_download import build_spreadsheet_response
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Record, serve_record


@declare_page_access(everybody=True, post=True)
def show_payout(request: Request, number: str) -> HttpResponse:
    """Show a payout plan and, once decided, how its portions add up; `?save` downloads the bank file."""
    row = get_payout_or_404(request, number)
    by = request.viewer
    if "save" in request.GET:
        portions, discloses = load_portions_for_export(request, row)
        if file := build_spreadsheet_response(
            request, row.title, partial(paper.list_bank_transfer_rows, row, portions), discloses=discloses
        ):
            return file
        raise Http404
    hers = row.portions.filter(stake__person__uuid=by.person).select_related("stake") if by.person else None
    draft = row.state == Payout.State.DRAFT
    context: dict[str, Any] = {
        "payout": row,
        "books": row.books,
        "plan": board_text.describe_payout_plan(row),
        "proved": board_text.describe_payout_arithmetic(row) if row.members else [],
        "hers": [
            board_text.describe_member_payout_calculation(one, row) for one in gate.filter_visible(hers, by, "read")
        ]
        if hers is not None
        else [],
        "own_shares": households.describe_collective_shares(row.books, timezone.localdate()) if draft else "",
        "left_out_summary": households.describe_payout_exclusions(row.books, timezone.localdate()) if draft else "",
        **build_meeting_decision_context(row.thread, row if draft else None),
    }
    if not gate.has_permission(by, "keep", row):
        if request.method == "POST":
            raise Http404
        return render(request, "collective/payout.html", context)
    turn, next_step = get_next_approval_step(row, context["items"], by) if draft else ("", "pay")
    payments = households.list_household_payments(row)
    waiting = households.filter_outstanding_payments(row, payments)
    if row.state == Payout.State.DECIDED:
        turn = (
            _("尚有 %(n)s 户未发放，补发后请登记。") % {"n": len(waiting)}
            if row.unpaid
            else _("决议已生效，发放后请登记。")
        )
    context |= {
        "turn": turn,
        "status": components.build_payout_state_cell(row),
        "no_account": sum(not one.payee.account for one in waiting),
        "unpaid": waiting if row.unpaid else [],
        **(build_payout_exclusions_context(request, row) if draft else {}),
    }
    record = Record(
        title=row.title,
        number=number,
        url=request.path,
        parent=components.build_account_books_tab_link(row.books, "payouts"),
        template="collective/payout_record.html",
        facts="collective/payout_facts.html",
        context=lambda: context | {"history": components.build_books_timeline(row.thread)},
    )
    return serve_record(request, record, build_payout_actions(request, row, payments), next_step=next_step)
