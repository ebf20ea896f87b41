"""The bookkeeper's actions on a contract, and the step that comes next."""

from __future__ import annotations

from datetime import date
from functools import partial

from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.collective import contract_forms, forms, queries
from mulin.apps.collective.actions import amendments, contracts, rent_payments, settlements
from mulin.apps.collective.desk import components
from mulin.apps.collective.models import Amendment, Contract
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.records import money
from mulin.core.records.models import Money
from mulin.core.records.money_forms import MoneyReversalForm
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, Link


def build_contract_actions(
    request: Request, contract: Contract, paid: dict[date, int], lines: list[Money]
) -> dict[str, Action]:
    """Return the everyday actions on a contract; `paid` is the rent received by due date."""
    today = timezone.localdate()
    build_action = partial(components.build_form_action, request)
    is_draft = contract.state == Contract.State.DRAFT
    needs_minutes = is_draft and not contract.in_force_on  # the board's, in place of a meeting's resolution
    is_signed = contract.state == Contract.State.SIGNED

    earliest_start = contract.starts_on
    if contract.in_force_on:
        earliest_start = max(earliest_start, contract.in_force_on)

    return {
        "sign": build_action(
            _("登记签订"),
            partial(contract_forms.SignForm, by_minutes=needs_minutes, initial={"starts_on": earliest_start}),
            partial(contracts.sign_contract, contract=contract),
            guard=partial(contracts.require_contract_signable, contract, today),
            note=_("签订后开始计租。合同原件仅工作人员可见。"),
            icon="handshake",
        ),
        "rent": build_action(
            _("登记租金"),
            partial(contract_forms.RentForm, contract=contract, paid=paid),
            partial(rent_payments.record_rent_payment, contract=contract),
            offered=contract.next_due is not None,
            note=_("保存后立即公开，不能修改，只能冲销。"),
            icon="piggy-bank",
        ),
        "counter": build_action(
            _("冲销"),
            partial(MoneyReversalForm, rows=lines),
            partial(rent_payments.reverse_rent_payment, contract=contract),
            offered=bool(money.list_unreversed_money_lines(lines)),
            note=_("原记录和冲销原因均公开，该期租金恢复为未收。"),
            icon="undo-2",
        ),
        "paper": build_action(
            _("上传合同原件"),
            contract_forms.SignedCopyForm,
            partial(contracts.upload_signed_copy, contract=contract),
            guard=partial(contracts.require_no_signed_copy, contract),
            offered=is_signed,
            note=_("上传后不能更换。"),
            icon="upload",
        ),
        "drop": build_action(
            _("作废"),
            forms.PublicReasonForm,
            partial(contracts.void_contract, contract=contract),
            guard=partial(contracts.require_contract_voidable, contract, paid),
            offered=is_draft or is_signed,
            note=_("原因公开，作废后不能恢复。"),
            icon="trash-2",
        ),
    }


def build_contract_change_actions(
    request: Request, contract: Contract, pending_amendment: Amendment | None, overpaid_fen: int
) -> dict[str, Action]:
    """Return the actions that change or correct a signed contract; `overpaid_fen` is the rent that may be refunded."""
    today = timezone.localdate()
    build_action = partial(components.build_form_action, request, group=_("变更和更正"))
    agreed_end = queries.get_agreed_end_date(contract)
    was_ended_early = agreed_end != contract.ends_on
    require_amendable = partial(amendments.require_contract_amendable, contract, pending_amendment)

    correction_note = _("更正前后的日期和更正原因都会公开，租金将重新计算。如需撤销提前终止，请填写%(day)s。") % {
        "day": format_full_date(agreed_end)
    }
    meeting_note = _("草案立即公开，经会议表决通过且决议生效后执行。")

    return {
        "remit": build_action(
            _("减免租金"),
            partial(contract_forms.RemissionForm, contract=contract),
            partial(amendments.draft_amendment, contract=contract, kind=Amendment.Kind.REMISSION),
            guard=require_amendable,
            offered=any(queries.list_contract_instalments(contract)),
            note=meeting_note,
            button=_("保存草案"),
            icon="scale",
        ),
        "amend": build_action(
            _("变更租金或租期"),
            partial(contract_forms.ChangedTermsForm, contract=contract),
            partial(amendments.draft_amendment, contract=contract, kind=Amendment.Kind.TERMS),
            guard=require_amendable,
            note=meeting_note,
            button=_("保存草案"),
            icon="pencil-line",
        ),
        "withdraw": build_action(
            _("撤回减免或变更"),
            forms.PublicReasonForm,
            partial(amendments.withdraw_amendment, contract=contract),
            guard=partial(amendments.require_amendment_pending, pending_amendment),
            note=_("草案和撤回原因均公开。"),
            icon="undo-2",
        ),
        "end": build_action(
            _("更正终止日期") if was_ended_early else _("提前终止"),
            contract_forms.TerminateContractForm,
            partial(contracts.terminate_contract, contract=contract),
            guard=partial(contracts.require_end_changeable, contract, today),
            note=correction_note if was_ended_early else _("原因公开。租金计至终止日期，欠租继续保留。"),
            icon="circle-x",
        ),
        "call_off": build_action(
            _("起租前解除"),
            contract_forms.CancelContractForm,
            partial(settlements.cancel_contract_before_start, contract=contract),
            guard=partial(settlements.require_contract_cancellable, contract, today),
            note=_("原因公开，解除后不能恢复。不再计租，已收租金可退还。"),
            icon="circle-x",
        ),
        "refund": build_action(
            _("退还租金"),
            partial(contract_forms.RefundForm, initial={"fen": overpaid_fen}),
            partial(settlements.refund_rent, contract=contract),
            guard=partial(settlements.require_rent_overpaid, overpaid_fen),
            note=_("退款将记为支出并公开，原收款记录不变。如这笔退款已记为其他支出，请先冲销。"),
            icon="undo-2",
        ),
        "due_day": build_action(
            _("更正交租日期"),
            partial(contract_forms.DueDayForm, initial={"first_due_on": contract.first_due_on}),
            partial(settlements.correct_rent_due_day, contract=contract),
            guard=partial(settlements.require_due_day_correctable, contract),
            note=_("请按合同原件填写，欠租将重新计算。更正前后的日期和原因都会公开。"),
            icon="calendar-days",
        ),
        "arrears": build_action(
            _("补录旧欠"),
            partial(contract_forms.ArrearsForm, initial={"fen": contract.arrears or None}),
            partial(settlements.set_carried_over_arrears, contract=contract),
            guard=partial(settlements.require_arrears_enterable, contract, today),
            note=_("金额和依据都会公开。登记超过一周后，调低金额须经会议表决。"),
            icon="file-text",
        ),
    }


def suggest_next_contract_step(contract: Contract, actions: dict[str, Action]) -> tuple[str, str | Link]:
    """Return a hint for the bookkeeper, which may be empty, and the action or link to offer first."""
    today = timezone.localdate()
    if actions["sign"].is_offered:
        return _("合同已获批准，签订后请登记并上传原件。"), "sign"
    if actions["refund"].is_offered:
        return _("有多交的租金，退还后请登记。"), "refund"
    if contract.next_due is not None and contract.next_due <= today:
        return _("%(day)s到期的租金尚未收齐。") % {"day": format_full_date(contract.next_due)}, "rent"

    if queries.filter_expiring_leases(Contract.objects.filter(pk=contract.pk), today).exists():
        hint = _("合同将于%(day)s到期，请确定续租或重新招租。") % {"day": format_full_date(contract.ends_on)}
        return hint, build_renewal_link(contract)

    action_name = "rent" if contract.next_due else "paper"
    return "", action_name


def build_renewal_link(contract: Contract) -> Link:
    return Link(
        _("续签或复制起草"),
        f"{components.get_staff_url(contract.books)}?do=draft&like={contract.thread.number}",
        "pencil-line",
    )
