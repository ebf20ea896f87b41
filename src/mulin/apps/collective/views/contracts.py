"""The detail page of a contract, for the public and for the bookkeeper."""

from __future__ import annotations

from datetime import date
from itertools import islice
from typing import Any

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.collective import board, board_text, queries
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
from mulin.core.parsing import amounts
from mulin.core.records import money
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Record, serve_record

NEIGHBOURS = 8
PAST = 6
AHEAD = 2


def _build_instalment_rows(row: Contract, paid: dict[date, int], today: date, *, keeps: bool) -> list[list[str]]:
    """Return table rows for recent, overdue and upcoming rent. The public sees arrears only after a month."""
    listed = list(queries.list_contract_instalments(row))
    known = today if keeps else rent.get_public_arrears_cutoff(today)
    past = [one for one in listed if one.day <= today]
    rows = []
    for one in (*past, *islice(listed, len(past), len(past) + AHEAD)):
        left = one.fen - paid.get(one.day, 0)
        if left > 0 and one.day <= known:
            said = _("欠租 %(owed)s") % {"owed": board_text.format_yuan(left)}
        elif one.day <= today and one not in past[-PAST:]:
            continue
        else:
            said = _("待收") if left > 0 else _("已交清") if one.fen else _("已减免")
        day = _("历史欠租") if one.day == queries.get_arrears_due_date(row) else board_text.format_full_date(one.day)
        rows.append([day, board_text.format_yuan(one.fen), board_text.format_yuan(one.fen - left), said])
    return rows


@declare_page_access(everybody=True, post=True)
def show_contract(request: Request, number: str) -> HttpResponse:
    """Show a contract's terms, comparable prices, approval and rent; the bookkeeper also gets actions."""
    by = request.viewer
    today = timezone.localdate()
    rows = Contract.objects.select_related("thread", "books__thread", "books__group", "paper")
    row = gate.get_visible_or_404(rows, by, "read", thread__number=number)
    keeps = gate.has_permission(by, "keep", row)
    lines = list(money.list_money_lines(row.thread))
    paid: dict[date, int] = {}
    for line in lines:
        paid[date.fromisoformat(line.about)] = paid.get(date.fromisoformat(line.about), 0) + (
            line.fen if line.incoming else -line.fen
        )
    known = board.load_comparison_prices([row], today)
    near = {key: price for key, _home, price in board.list_comparable_prices(row, known)[-NEIGHBOURS:]}
    beside = gate.filter_visible(Contract.objects.filter(pk__in=near).select_related("thread"), by, "list")
    pending = queries.find_pending_amendment(row)
    plain = board.serialize_lease(row, paid, known, today)
    waiting = row if row.state == Contract.State.DRAFT and not row.in_force_on else pending
    context: dict[str, Any] = {
        "contract": row,
        "books": row.books,
        "said": board_text.build_lease_description(plain),
        "area": amounts.format_area(row.area),
        "beside": [(one, near[one.pk]) for one in sorted(beside, key=lambda one: near[one.pk])],
        **build_meeting_decision_context(row.thread, waiting),
        "earlier": board_text.describe_untracked_rent(plain) if row.earns else "",
        "heads": [_("应交日期"), _("应交"), _("已交"), _("情况")],
        "dues": _build_instalment_rows(row, paid, today, keeps=keeps),
        "ahead": rent.compute_rent_balance(queries.list_contract_instalments(row), paid, date.max).ahead,
        "table": money.build_money_table(lines, KINDS),
    }
    if not keeps:
        if request.method == "POST":
            raise Http404
        return render(request, "collective/contract.html", context)
    actions = components.build_propose_to_meeting_action(request, pending or row) | build_contract_actions(
        request, row, paid, lines
    )
    actions |= build_contract_change_actions(request, row, pending, context["ahead"])
    if waiting and not actions["sign"].offered:
        turn, next_step = get_next_approval_step(waiting, context["items"], by)
    else:
        turn, next_step = suggest_next_contract_step(row, actions)
    context |= {
        "turn": turn,
        "status": components.build_contract_state_cell(row),
        "owed": queries.compute_rent_owed(row, paid, today),
    }
    record = Record(
        title=row.what,
        number=number,
        url=request.path,
        parent=components.build_account_books_tab_link(row.books, "contracts"),
        template="collective/contract_record.html",
        facts="collective/contract_facts.html",
        dated=row,
        context=lambda: context | {"history": components.build_books_timeline(row.thread)},
    )
    return serve_record(request, record, actions, next_step=next_step, links=[build_renewal_link(row)])
