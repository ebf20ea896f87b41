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
from mulin.core.gate import Viewer
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Record, serve_record


def _build_payment_hint(payout: Payout, outstanding_count: int) -> str:
    """Return what the bookkeeper is to do about a decided payout, or "" in any other state.

    `payout.unpaid` is 0 until the first payment is recorded. If that payment leaves households out, it holds the amount
    that they are still owed, and the payout stays DECIDED.
    """
    if payout.state != Payout.State.DECIDED:
        return ""
    if payout.unpaid:
        return _("尚有 %(n)s 户未发放，补发后请登记。") % {"n": outstanding_count}
    return _("决议已生效，发放后请登记。")


def _download_bank_file(request: Request, payout: Payout) -> HttpResponse:
    """Return the bank's transfer list in the format that `?save=` names (xlsx or csv); any other format is a 404."""
    # The file holds personal data, so the access log records whose data it discloses.
    portions, disclosure = load_portions_for_export(request, payout)
    list_rows = partial(paper.list_bank_transfer_rows, payout, portions)
    if response := build_spreadsheet_response(request, payout.title, list_rows, discloses=disclosure):
        return response
    raise Http404


def _build_public_context(payout: Payout, by: Viewer) -> dict[str, Any]:
    """Return the context that the public page and the bookkeeper's page share."""
    own_calculations = []
    if by.person:
        own_portions = payout.portions.filter(stake__person__uuid=by.person).select_related("stake")
        own_calculations = [
            board_text.describe_member_payout_calculation(portion, payout)
            for portion in gate.filter_visible(own_portions, by, "read")
        ]

    collective_shares = ""
    exclusions_summary = ""
    if payout.state == Payout.State.DRAFT:
        collective_shares = households.describe_collective_shares(payout.books, timezone.localdate())
        exclusions_summary = households.describe_payout_exclusions(payout.books, timezone.localdate())

    # `members` counts those who get a portion. It is 0 until the resolution takes effect and the money is divided.
    is_divided = bool(payout.members)
    return {
        "payout": payout,
        "books": payout.books,
        "plan": board_text.describe_payout_plan(payout),
        "proved": board_text.describe_payout_arithmetic(payout) if is_divided else [],
        "hers": own_calculations,  # how the viewer's own portions were worked out
        "own_shares": collective_shares,
        "left_out_summary": exclusions_summary,
    }


@declare_page_access(everybody=True, post=True)
def show_payout(request: Request, number: str) -> HttpResponse:
    """Show a payout plan and, once decided, how its portions add up; `?save` downloads the bank file."""
    payout = get_payout_or_404(request, number)
    by = request.viewer
    if "save" in request.GET:
        return _download_bank_file(request, payout)

    is_draft = payout.state == Payout.State.DRAFT
    context = _build_public_context(payout, by)
    decision_context = build_meeting_decision_context(payout.thread, pending_draft=payout if is_draft else None)
    context |= decision_context
    is_bookkeeper = gate.has_permission(by, "keep", payout)
    if not is_bookkeeper:
        if request.method == "POST":
            raise Http404
        return render(request, "collective/payout.html", context)

    payments = households.list_household_payments(payout)
    # Before the first payment every household is outstanding. The page lists them only once some have been left out.
    outstanding_payments = households.filter_outstanding_payments(payout, payments)
    has_left_households_out = bool(payout.unpaid)
    if is_draft:
        agenda_items = decision_context["items"]
        hint, next_step = get_next_approval_step(payout, agenda_items, by)
    else:
        hint = _build_payment_hint(payout, len(outstanding_payments))
        next_step = "pay"

    context |= {
        "turn": hint,  # the sentence shown after "Next step:"
        "status": components.build_payout_state_cell(payout),
        "no_account": sum(not payment.payee.account for payment in outstanding_payments),
        "unpaid": outstanding_payments if has_left_households_out else [],
    }
    if is_draft:
        context |= build_payout_exclusions_context(request, payout)

    record = Record(
        title=payout.title,
        number=number,
        url=request.path,
        parent=components.build_account_books_tab_link(payout.books, "payouts"),
        template="collective/payout_record.html",
        facts="collective/payout_facts.html",
        context=lambda: context | {"history": components.build_books_timeline(payout.thread)},
    )
    return serve_record(request, record, build_payout_actions(request, payout, payments), next_step=next_step)
