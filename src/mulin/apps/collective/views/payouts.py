"""Views of a payout: public totals, a member's own portion, and the bookkeeper's receipts and bank file."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.collective import board_text, forms, households, member_forms, paper
from mulin.apps.collective.actions import payouts
from mulin.apps.collective.models import Payout, Portion
from mulin.apps.collective.policies import KEEPER_PERMISSION
from mulin.apps.collective.views import desk_components
from mulin.apps.collective.views.decisions import build_meeting_decision_context, get_next_approval_step
from mulin.core import gate
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.list_download import build_spreadsheet_response
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Record, serve_record


def _get_payout_or_404(request: Request, number: str) -> Payout:
    rows = Payout.objects.select_related("thread", "books__thread", "books__group__place")
    return gate.get_visible_or_404(rows, request.viewer, "read", thread__number=number)


def _load_portions_for_export(request: Request, row: Payout) -> tuple[list[Portion], Disclosure]:
    """Return all members' portions of a payout and the access-log record for exporting them; bookkeeper only."""
    gate.require_permission(request.viewer, "keep", row)
    found = gate.filter_visible(row.portions.select_related("stake__person__place"), request.viewer, "export")
    if not (portions := list(found.order_by("stake"))):
        raise Http404
    people = [one.stake.person.uuid for one in portions if one.stake.person]
    return portions, Disclosure(people, "portion", gettext_noop("发放集体收益"))


def _build_payout_actions(
    request: Request, row: Payout, payments: list[households.HouseholdPayment]
) -> dict[str, Action]:
    paid, waiting = (
        row.state == Payout.State.PAID or row.unpaid > 0,
        households.filter_outstanding_payments(row, payments),
    )
    had = [one for one in payments if row.paid and not one.portions[0].unpaid]
    return {
        **desk_components.build_propose_to_meeting_action(request, row, "collective/left_out.html"),
        "pay": desk_components.build_form_action(
            request,
            _("登记补发") if row.unpaid else _("登记发放"),
            forms.PayoutPaymentForm,
            partial(payouts.record_payout_payment, payout=row),
            offered=row.state == Payout.State.DECIDED,
            note=_("账上记一笔 %(sum)s 并公开，各人的金额不公开。有的户没有发到，请用“登记部分发放”。")
            % {"sum": board_text.format_yuan(row.payable - row.paid)},
            icon="check",
        ),
        "pay_part": desk_components.build_form_action(
            request,
            _("登记部分发放"),
            partial(member_forms.PartlyPaidForm, payments=waiting),
            partial(payouts.record_payout_payment, payout=row),
            offered=len(waiting) > 1,
            note=_("账上只记发出去的总额。没有发到的户留在待办里，名字不公开。"),
            icon="check",
        ),
        "returned": desk_components.build_form_action(
            request,
            _("登记退回"),
            partial(member_forms.ReturnedPaymentsForm, payments=had),
            partial(payouts.record_returned_payments, payout=row),
            offered=bool(had),
            note=_("记为一笔收入并公开，不显示是哪一户。这些户回到待发放。"),
            icon="undo-2",
        ),
        "withdraw": desk_components.build_form_action(
            request,
            _("冲销发放") if paid else _("作废"),
            forms.PublicReasonForm,
            partial(payouts.withdraw_payout, payout=row),
            offered=paid or row.state == Payout.State.DRAFT,
            note=_("原因公开，方案回到待发放。") if paid else _("原因公开，作废后不能恢复。"),
            icon="undo-2",
        ),
    }


def _build_payout_exclusions_context(request: Request, row: Payout) -> dict[str, Any]:
    residents = gate.filter_visible(
        households.list_non_member_residents(row.books), request.viewer, "list"
    ).select_related("place")
    members = households.list_members_excluded_from_payout(row.books, timezone.localdate())
    return {
        "left_out": [(stake, households.describe_member_home(stake), why) for stake, why in members],
        "unlisted": list(residents.order_by("place_path", "pk")),
    }


@declare_page_access(everybody=True, post=True)
def show_payout(request: Request, number: str) -> HttpResponse:
    """Show a payout plan and, once decided, how its portions add up; `?save` downloads the bank file."""
    row, by = _get_payout_or_404(request, number), request.viewer
    if "save" in request.GET:
        portions, discloses = _load_portions_for_export(request, row)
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
            _("还有 %(n)s 户没有发到，补发后请登记。") % {"n": len(waiting)}
            if row.unpaid
            else _("决议已生效，发放后请登记。")
        )
    context |= {
        "turn": turn,
        "status": desk_components.build_payout_state_cell(row),
        "no_account": sum(not one.payee.account for one in waiting),
        "unpaid": waiting if row.unpaid else [],
        **(_build_payout_exclusions_context(request, row) if draft else {}),
    }
    record = Record(
        title=row.title,
        number=number,
        url=request.path,
        parent=desk_components.build_account_books_tab_link(row.books, "payouts"),
        template="collective/payout_record.html",
        facts="collective/payout_facts.html",
        context=lambda: context | {"history": desk_components.build_books_timeline(row.thread)},
    )
    return serve_record(request, record, _build_payout_actions(request, row, payments), next_step=next_step)


@declare_page_access(verb=KEEPER_PERMISSION)
def download_payout_receipts(request: Request, number: str) -> HttpResponse:
    """Return the PDF of receipt strips on which members sign for their payout."""
    row = _get_payout_or_404(request, number)
    portions, discloses = _load_portions_for_export(request, row)
    made = paper.build_payout_receipts(row, portions, timezone.localdate())
    return render_pdf_response("record", made, file=number, place_path=row.books.place_path, discloses=discloses)
