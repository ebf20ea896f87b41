"""The bookkeeper's actions on a payout, and the receipts on which members sign."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.http import Http404, HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.collective import board_text, forms, households, member_forms, paper
from mulin.apps.collective.actions import payouts
from mulin.apps.collective.desk import components
from mulin.apps.collective.models import Payout, Portion
from mulin.apps.collective.policies import KEEPER_PERMISSION
from mulin.core import gate
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action


def get_payout_or_404(request: Request, number: str) -> Payout:
    queryset = Payout.objects.select_related("thread", "books__thread", "books__group__place")
    return gate.get_visible_or_404(queryset, request.viewer, "read", thread__number=number)


def load_portions_for_export(request: Request, payout: Payout) -> tuple[list[Portion], Disclosure]:
    """Return all members' portions of a payout and the access-log record for exporting them; bookkeeper only."""
    gate.require_permission(request.viewer, "keep", payout)
    visible_portions = gate.filter_visible(
        payout.portions.select_related("stake__person__place"), request.viewer, "export"
    )
    portions = list(visible_portions.order_by("stake"))
    if not portions:
        raise Http404

    person_uuids = [portion.stake.person.uuid for portion in portions if portion.stake.person]
    return portions, Disclosure(person_uuids, "portion", gettext_noop("发放集体收益"))


def build_payout_actions(
    request: Request, payout: Payout, payments: list[households.HouseholdPayment]
) -> dict[str, Action]:
    """Return the bookkeeper's actions on a payout; `payments` holds each household's payment, made or not.

    `payout.payable` is the total due to the members. `payout.unpaid` counts only what is owed to households that a
    payment left out or whose money came back. For example, with a `payable` of 1000:

        not yet approved          state DRAFT,   paid 0,    unpaid 0
        approved, nothing paid    state DECIDED, paid 0,    unpaid 0
        one household left out    state DECIDED, paid 700,  unpaid 300
        every household paid      state PAID,    paid 1000, unpaid 0
    """
    has_unpaid_households = payout.unpaid > 0
    has_payment_begun = payout.state == Payout.State.PAID or has_unpaid_households
    outstanding_payments = households.filter_outstanding_payments(payout, payments)
    made_payments = []
    if payout.paid:
        # A household's payment consists of its members' portions. Their boolean `unpaid` fields are set together, so
        # the first one stands for all.
        made_payments = [payment for payment in payments if not payment.portions[0].unpaid]

    return {
        **components.build_propose_to_meeting_action(request, payout, "collective/left_out.html"),
        "pay": components.build_form_action(
            request,
            _("登记补发") if has_unpaid_households else _("登记发放"),
            forms.PayoutPaymentForm,
            partial(payouts.record_payout_payment, payout=payout),
            guard=partial(payouts.require_payout_payable, payout),
            note=_("将记账 %(sum)s 并公开，个人金额不公开。如有未发放的户，请使用“登记部分发放”。")
            % {"sum": board_text.format_yuan(payout.payable - payout.paid)},
            icon="check",
        ),
        "pay_part": components.build_form_action(
            request,
            _("登记部分发放"),
            partial(member_forms.PartlyPaidForm, payments=outstanding_payments),
            partial(payouts.record_payout_payment, payout=payout),
            guard=partial(payouts.require_payout_payable, payout),
            offered=len(outstanding_payments) > 1,  # at least one household to pay and one to leave out
            note=_("只按实际发放的总额记账。尚未领款的各户保留在待办中，姓名不公开。"),
            icon="check",
        ),
        "returned": components.build_form_action(
            request,
            _("登记退回"),
            partial(member_forms.ReturnedPaymentsForm, payments=made_payments),
            partial(payouts.record_returned_payments, payout=payout),
            offered=bool(made_payments),
            note=_("退回的款项将记为收入并公开，不显示户名。相关各户恢复为待发放。"),
            icon="undo-2",
        ),
        # This reverses the recorded payments or, for a draft, drops the plan.
        "withdraw": components.build_form_action(
            request,
            _("冲销发放") if has_payment_begun else _("作废"),
            forms.PublicReasonForm,
            partial(payouts.withdraw_payout, payout=payout),
            guard=partial(payouts.require_payout_withdrawable, payout),
            note=_("原因公开，方案恢复为待发放。") if has_payment_begun else _("原因公开，作废后不能恢复。"),
            icon="undo-2",
        ),
    }


def build_payout_exclusions_context(request: Request, payout: Payout) -> dict[str, Any]:
    residents = gate.filter_visible(
        households.list_non_member_residents(payout.books), request.viewer, "list"
    ).select_related("place")
    excluded_members = households.list_members_excluded_from_payout(payout.books, timezone.localdate())
    return {
        "left_out": [(stake, households.describe_member_home(stake), why) for stake, why in excluded_members],
        "unlisted": list(residents.order_by("place_path", "pk")),
    }


@declare_page_access(verb=KEEPER_PERMISSION)
def download_payout_receipts(request: Request, number: str) -> HttpResponse:
    """Return the PDF of receipt strips on which members sign for their payout."""
    payout = get_payout_or_404(request, number)
    portions, discloses = load_portions_for_export(request, payout)
    receipts = paper.build_payout_receipts(payout, portions, timezone.localdate())
    return render_pdf_response("record", receipts, file=number, place_path=payout.books.place_path, discloses=discloses)
