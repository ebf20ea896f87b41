"""The detail page of a contract, for the public and for the bookkeeper."""

from __future__ import annotations

from datetime import date
from typing import Any

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.collective import board, board_text, queries
from mulin.apps.collective.actions.contracts import is_tenant
from mulin.apps.collective.desk import components
from mulin.apps.collective.desk.contracts import (
    build_contract_actions,
    build_contract_change_actions,
    build_renewal_link,
    suggest_next_contract_step,
)
from mulin.apps.collective.desk.decisions import build_meeting_decision_context, get_next_approval_step
from mulin.apps.collective.models import KINDS, Contract
from mulin.apps.collective.rules import rent
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.parsing import amounts
from mulin.core.records import money
from mulin.core.records.models import Money
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Record, serve_record

NEIGHBOURS = 8  # comparable leases shown
PAST = 6  # settled instalments shown
AHEAD = 2  # future instalments shown


def _build_instalment_rows(
    contract: Contract, paid: dict[date, int], today: date, *, is_bookkeeper: bool
) -> list[list[str]]:
    """Return table rows for recent, overdue and upcoming rent. The public sees arrears only after a month."""
    instalments = list(queries.list_contract_instalments(contract))
    arrears_cutoff = today if is_bookkeeper else rent.get_public_arrears_cutoff(today)
    past_instalments = [instalment for instalment in instalments if instalment.due_on <= today]
    recent_instalments = past_instalments[-PAST:]
    upcoming_instalments = instalments[len(past_instalments) : len(past_instalments) + AHEAD]

    rows = []
    for instalment in (*past_instalments, *upcoming_instalments):
        paid_fen = paid.get(instalment.day, 0)
        unpaid_fen = instalment.fen - paid_fen
        is_in_arrears = unpaid_fen > 0 and instalment.due_on <= arrears_cutoff
        is_long_past = instalment.due_on <= today and instalment not in recent_instalments
        if is_long_past and not is_in_arrears:
            continue

        if is_in_arrears:
            status = _("欠租 %(owed)s") % {"owed": board_text.format_yuan(unpaid_fen)}
        elif unpaid_fen > 0:
            status = _("待收")
        else:
            status = _("已交清") if instalment.fen else _("已减免")

        is_old_arrears = instalment.day == queries.get_arrears_due_date(contract)
        due_label = _("历史欠租") if is_old_arrears else format_full_date(instalment.due_on)
        rows.append([due_label, board_text.format_yuan(instalment.fen), board_text.format_yuan(paid_fen), status])

    return rows


def _sum_rent_paid_by_due_date(lines: list[Money]) -> dict[date, int]:
    """Return the fen received, less those paid back, for each due date; a line's `about` holds its due date."""
    paid: dict[date, int] = {}
    for line in lines:
        due_date = date.fromisoformat(line.about)
        signed_fen = line.fen if line.incoming else -line.fen
        paid[due_date] = paid.get(due_date, 0) + signed_fen
    return paid


def _list_comparable_leases(
    contract: Contract, comparison_prices: dict[str, list[board.Price]], viewer: Viewer
) -> list[tuple[Contract, int]]:
    """Return some comparable leases that the viewer may see, each with its price, cheapest first.

    The prices come in no particular order, so the `NEIGHBOURS` that are kept are an arbitrary sample.
    """
    prices = board.list_comparable_prices(contract, comparison_prices)[-NEIGHBOURS:]
    fen_by_contract = {price.contract_id: price.fen for price in prices}
    leases = Contract.objects.filter(pk__in=fen_by_contract).select_related("thread")
    visible_leases = gate.filter_visible(leases, viewer, "list")
    cheapest_first = sorted(visible_leases, key=lambda lease: fen_by_contract[lease.pk])
    return [(lease, fen_by_contract[lease.pk]) for lease in cheapest_first]


def _build_lease_context(contract: Contract, paid: dict[date, int], viewer: Viewer, today: date) -> dict[str, Any]:
    """Return the context that describes a contract in the words of the public board, beside comparable leases."""
    comparison_prices = board.load_comparison_prices([contract], today)
    comparable_leases = _list_comparable_leases(contract, comparison_prices, viewer)
    board_data = board.serialize_lease(contract, paid, comparison_prices, today)
    return {
        "contract": contract,
        "books": contract.books,
        "said": board_text.build_lease_description(board_data),
        "area": amounts.format_area(contract.area),
        "beside": comparable_leases,
        "earlier": board_text.describe_untracked_rent(board_data) if contract.earns_rent else "",
    }


@declare_page_access(everybody=True, post=True)
def show_contract(request: Request, number: str) -> HttpResponse:
    """Show a contract's terms, comparable prices, approval and rent; the bookkeeper also gets actions."""
    by = request.viewer
    today = timezone.localdate()
    contracts = Contract.objects.select_related("thread", "books__thread", "books__group", "paper")
    contract = gate.get_visible_or_404(contracts, by, "read", thread__number=number)
    is_bookkeeper = gate.has_permission(by, "keep", contract)

    lines = list(money.list_money_lines(contract.thread))
    paid = _sum_rent_paid_by_due_date(lines)
    lease_context = _build_lease_context(contract, paid, by, today)

    # A meeting decides on a draft contract, and later on each amendment to the signed contract.
    pending_amendment = queries.find_pending_amendment(contract)
    awaits_decision = contract.state == Contract.State.DRAFT and not contract.in_force_on
    undecided_draft = contract if awaits_decision else pending_amendment
    decision_context = build_meeting_decision_context(contract.thread, undecided_draft)
    # By `date.max` every instalment is due, so whatever is still paid ahead then has been overpaid.
    overpaid_fen = rent.compute_rent_balance(queries.list_contract_instalments(contract), paid, date.max).paid_ahead
    context: dict[str, Any] = {
        **lease_context,
        **decision_context,
        "heads": [_("应交日期"), _("应交"), _("已交"), _("情况")],
        "dues": _build_instalment_rows(contract, paid, today, is_bookkeeper=is_bookkeeper),
        "ahead": overpaid_fen,
        "table": money.build_money_table(lines, KINDS),
    }
    if not is_bookkeeper:
        if request.method == "POST":
            raise Http404
        return render(request, "collective/contract.html", context)

    actions = components.build_propose_to_meeting_action(request, pending_amendment or contract)
    actions = actions | build_contract_actions(request, contract, paid, lines)
    actions |= build_contract_change_actions(request, contract, pending_amendment, overpaid_fen)
    # An undecided draft goes to a meeting next, unless it is a small contract, which may be signed without one.
    if undecided_draft and not actions["sign"].is_offered:
        agenda_items = decision_context["items"]
        hint, next_step = get_next_approval_step(undecided_draft, agenda_items, by)
    else:
        hint, next_step = suggest_next_contract_step(contract, actions)

    context |= {
        "turn": hint,  # the sentence shown after "Next step:"
        "status": components.build_contract_state_cell(contract),
        "owed": queries.compute_rent_owed(contract, paid, today),
    }
    record = Record(
        title=contract.what,
        number=number,
        url=request.path,
        parent=components.build_account_books_tab_link(contract.books, "contracts"),
        template="collective/contract_record.html",
        may_hand_over=is_tenant(contract, by),
        facts="collective/contract_facts.html",
        dated=contract,
        context=lambda: context | {"history": components.build_books_timeline(contract.thread)},
    )
    return serve_record(request, record, actions, next_step=next_step, links=[build_renewal_link(contract)])
