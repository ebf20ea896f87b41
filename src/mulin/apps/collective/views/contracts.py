"""The detail page of a contract, for the public and for the bookkeeper."""

from __future__ import annotations

from datetime import date
from functools import partial
from itertools import islice
from typing import Any

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.collective import board, board_text, contract_forms, forms, queries
from mulin.apps.collective.actions import amendments, contracts, rent_payments, settlements
from mulin.apps.collective.models import KINDS, Amendment, Contract, LocalRule
from mulin.apps.collective.rules import rent
from mulin.apps.collective.views import desk_components
from mulin.apps.collective.views.decisions import build_meeting_decision_context, get_next_approval_step
from mulin.core import gate
from mulin.core.parsing import amounts
from mulin.core.records import money
from mulin.core.records.models import Money
from mulin.core.records.money_forms import MoneyReversalForm
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, serve_record

NEIGHBOURS, PAST, AHEAD = 8, 6, 2


def _build_instalment_rows(row: Contract, paid: dict[date, int], today: date, *, keeps: bool) -> list[list[str]]:
    """Return table rows for recent, overdue and upcoming rent. The public sees arrears only after a month."""
    listed, known = (
        list(queries.list_contract_instalments(row)),
        today if keeps else rent.get_public_arrears_cutoff(today),
    )
    past = [one for one in listed if one.day <= today]
    rows = []
    for one in (*past, *islice(listed, len(past), len(past) + AHEAD)):
        left = one.fen - paid.get(one.day, 0)
        if left > 0 and one.day <= known:
            said = _("欠 %(owed)s") % {"owed": board_text.format_yuan(left)}
        elif one.day <= today and one not in past[-PAST:]:
            continue
        else:
            said = _("待收") if left > 0 else _("交清了") if one.fen else _("已减免")
        day = _("旧账欠租") if one.day == queries.get_arrears_due_date(row) else board_text.format_full_date(one.day)
        rows.append([day, board_text.format_yuan(one.fen), board_text.format_yuan(one.fen - left), said])
    return rows


def _build_contract_actions(
    request: Request, row: Contract, paid: dict[date, int], lines: list[Money]
) -> dict[str, Action]:
    today, build = timezone.localdate(), partial(desk_components.build_form_action, request)
    draft, signed = row.state == Contract.State.DRAFT, row.state == Contract.State.SIGNED
    small = draft and not row.in_force_on and contracts.is_small_contract(row, LocalRule.get_in_force(today))
    begins = {"starts_on": max(row.starts_on, row.in_force_on or row.starts_on)}
    listed = signed and row.ground in {Contract.Ground.BEFORE, Contract.Ground.HOUSEHOLDS}
    return {
        "sign": build(
            _("登记签订"),
            partial(contract_forms.SignForm, by_minutes=small, initial=begins),
            partial(contracts.sign_contract, contract=row),
            offered=draft and (small or row.in_force_on is not None),
            note=_("签订后开始计租。合同原件只有工作人员能看。"),
            icon="handshake",
        ),
        "rent": build(
            _("登记租金"),
            partial(contract_forms.RentForm, contract=row, paid=paid),
            partial(rent_payments.record_rent_payment, contract=row),
            offered=row.next_due is not None,
            note=_("保存后立即公开，不能修改，只能冲销。"),
            icon="piggy-bank",
        ),
        "counter": build(
            _("冲销"),
            partial(MoneyReversalForm, rows=lines),
            partial(rent_payments.reverse_rent_payment, contract=row),
            offered=bool(money.list_unreversed_money_lines(lines)),
            note=_("原记录和冲销原因都公开，这一期重新计为未收。"),
            icon="undo-2",
        ),
        "paper": build(
            _("上传合同原件"),
            contract_forms.SignedCopyForm,
            partial(contracts.upload_signed_copy, contract=row),
            offered=signed and row.paper is None,
            note=_("上传后不能更换。"),
            icon="upload",
        ),
        "drop": build(
            _("作废"),
            forms.PublicReasonForm,
            partial(contracts.void_contract, contract=row),
            offered=draft or (listed and not any(paid.values())),
            note=_("原因公开，作废后不能恢复。"),
            icon="trash-2",
        ),
    }


def _build_contract_change_actions(
    request: Request, row: Contract, pending: Amendment | None, ahead: int
) -> dict[str, Action]:
    today, build = timezone.localdate(), partial(desk_components.build_form_action, request, group=_("变更和更正"))
    signed, agreed = row.state == Contract.State.SIGNED, queries.get_agreed_end_date(row)
    ended, amendable = agreed != row.ends_on, row.earns and pending is None
    correcting = _("两个日期和原因都公开，租金重新计算。填%(day)s，即撤回提前终止。") % {
        "day": board_text.format_full_date(agreed)
    }
    by_meeting = _("草案立即公开。会议通过它的表决案、决议生效以后才改。")
    return {
        "remit": build(
            _("减免租金"),
            partial(contract_forms.RemissionForm, contract=row),
            partial(amendments.draft_amendment, contract=row, kind=Amendment.Kind.REMISSION),
            offered=amendable and any(queries.list_contract_instalments(row)),
            note=by_meeting,
            button=_("保存草案"),
            icon="scale",
        ),
        "amend": build(
            _("变更租金或租期"),
            partial(contract_forms.ChangedTermsForm, contract=row),
            partial(amendments.draft_amendment, contract=row, kind=Amendment.Kind.TERMS),
            offered=amendable,
            note=by_meeting,
            button=_("保存草案"),
            icon="pencil-line",
        ),
        "withdraw": build(
            _("撤回减免或变更"),
            forms.PublicReasonForm,
            partial(amendments.withdraw_amendment, contract=row),
            offered=pending is not None,
            note=_("草案和撤回的原因都公开。"),
            icon="undo-2",
        ),
        "end": build(
            _("更正终止日期") if ended else _("提前终止"),
            contract_forms.TerminateContractForm,
            partial(contracts.terminate_contract, contract=row),
            offered=signed and (ended or row.ends_on >= rent.get_public_arrears_cutoff(today)),
            note=correcting if ended else _("原因公开。租金算到终止那天，欠租保留。"),
            icon="circle-x",
        ),
        "call_off": build(
            _("起租前解除"),
            contract_forms.CancelContractForm,
            partial(settlements.cancel_contract_before_start, contract=row),
            offered=signed and row.starts_on > rent.get_public_arrears_cutoff(today) and row.starts_on != row.signed_on,
            note=_("原因公开，不能恢复。不再计租，已收的租金可以退还。"),
            icon="circle-x",
        ),
        "refund": build(
            _("退还租金"),
            partial(contract_forms.RefundForm, initial={"fen": ahead}),
            partial(settlements.refund_rent, contract=row),
            offered=ahead > 0,
            note=_("记为一笔支出并公开，原来的收款记录不变。已经记作其他支出的，请先冲销那一笔。"),
            icon="undo-2",
        ),
        "arrears": build(
            _("补录旧欠"),
            partial(contract_forms.ArrearsForm, initial={"fen": row.arrears or None}),
            partial(settlements.set_carried_over_arrears, contract=row),
            offered=row.earns and row.ground == Contract.Ground.BEFORE and queries.get_arrears_due_date(row) < today,
            note=_("金额和依据公开。一周以后要少收，须经会议减免。"),
            icon="file-text",
        ),
    }


def _suggest_next_contract_step(row: Contract, actions: dict[str, Action]) -> tuple[str, str | Link]:
    today = timezone.localdate()
    if actions["sign"].offered:
        return _("已获准，签订后登记并上传合同原件。"), "sign"
    if actions["refund"].offered:
        return _("有多交的租金，退还后请登记。"), "refund"
    if row.next_due is not None and row.next_due <= today:
        return _("%(day)s到期的租金还没有收齐。") % {"day": board_text.format_full_date(row.next_due)}, "rent"
    if queries.filter_expiring_leases(Contract.objects.filter(pk=row.pk), today).exists():
        return _("合同%(day)s到期，请决定续租或重新招租。") % {
            "day": board_text.format_full_date(row.ends_on)
        }, _build_renewal_link(row)
    return "", "rent" if row.next_due else "paper"


def _build_renewal_link(row: Contract) -> Link:
    return Link(
        _("续签或照此起草"),
        f"{desk_components.get_staff_url(row.books)}?do=draft&like={row.thread.number}",
        "pencil-line",
    )


@declare_page_access(everybody=True, post=True)
def show_contract(request: Request, number: str) -> HttpResponse:
    """Show a contract's terms, comparable prices, approval and rent; the bookkeeper also gets actions."""
    by, today = request.viewer, timezone.localdate()
    rows = Contract.objects.select_related("thread", "books__thread", "books__group", "paper")
    row = gate.get_visible_or_404(rows, by, "read", thread__number=number)
    keeps, lines = gate.has_permission(by, "keep", row), list(money.list_money_lines(row.thread))
    paid: dict[date, int] = {}
    for line in lines:
        paid[date.fromisoformat(line.about)] = paid.get(date.fromisoformat(line.about), 0) + (
            line.fen if line.incoming else -line.fen
        )
    known = board.load_comparison_prices([row], today)
    near = {key: price for key, _home, price in board.list_comparable_prices(row, known)[-NEIGHBOURS:]}
    beside = gate.filter_visible(Contract.objects.filter(pk__in=near).select_related("thread"), by, "list")
    pending, plain = queries.find_pending_amendment(row), board.serialize_lease(row, paid, known, today)
    waiting = row if row.state == Contract.State.DRAFT and not row.in_force_on else pending
    context: dict[str, Any] = {
        "contract": row,
        "books": row.books,
        "said": board_text.build_lease_description(plain),
        "area": amounts.format_area(row.area),
        "beside": [(one, near[one.pk]) for one in sorted(beside, key=lambda one: near[one.pk])],
        **build_meeting_decision_context(row.thread, waiting),
        "earlier": board_text.describe_untracked_rent(plain) if row.earns else "",
        "heads": [_("到期的日子"), _("该交"), _("已交"), _("情况")],
        "dues": _build_instalment_rows(row, paid, today, keeps=keeps),
        "ahead": rent.compute_rent_balance(queries.list_contract_instalments(row), paid, date.max).ahead,
        "table": money.build_money_table(lines, KINDS),
    }
    if not keeps:
        if request.method == "POST":
            raise Http404
        return render(request, "collective/contract.html", context)
    actions = desk_components.build_propose_to_meeting_action(request, pending or row) | _build_contract_actions(
        request, row, paid, lines
    )
    actions |= _build_contract_change_actions(request, row, pending, context["ahead"])
    if waiting and not actions["sign"].offered:
        turn, next_step = get_next_approval_step(waiting, context["items"], by)
    else:
        turn, next_step = _suggest_next_contract_step(row, actions)
    context |= {
        "turn": turn,
        "status": desk_components.build_contract_state_cell(row),
        "owed": queries.compute_rent_owed(row, paid, today),
    }
    record = Record(
        title=row.what,
        number=number,
        url=request.path,
        parent=desk_components.build_account_books_tab_link(row.books, "contracts"),
        template="collective/contract_record.html",
        facts="collective/contract_facts.html",
        dated=row,
        context=lambda: context | {"history": desk_components.build_books_timeline(row.thread)},
    )
    return serve_record(request, record, actions, next_step=next_step, links=[_build_renewal_link(row)])
