"""Amendments to a signed contract (rent remissions and new terms), each a draft until a meeting passes it.

An amendment's `fen` is the sum remitted or the new yearly rent, from the due date `first` on. If it sets a new end
date, `was` keeps the old one.

A lease can also be terminated early, without an amendment. Its `ends_on` is then the day of termination, its
`agreed_until` is the end date that had been agreed, and its `why` is the reason. Otherwise `agreed_until` is None.
"""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import date, datetime
from typing import Any

from django.db.models import Max
from django.utils.translation import gettext as _

from mulin.apps.collective import queries
from mulin.apps.collective.actions.contracts import (
    MOST_FEN,
    drop_pending_amendment,
    find_overlapping_lease,
    require_actor_not_tenant,
    require_no_overlapping_lease,
)
from mulin.apps.collective.actions.transaction import BooksTransaction, books_transaction
from mulin.apps.collective.board_text import format_yuan
from mulin.apps.collective.models import Amendment, Contract
from mulin.apps.collective.rules import rent
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.refusals import require

Kind = Amendment.Kind
State = Amendment.State


def _build_amendment_payload(amendment: Amendment) -> dict[str, Any]:
    payload: dict[str, Any] = {
        "order": amendment.order,
        "kind": amendment.kind,
        "fen": amendment.fen,
        "why": amendment.why,
    }
    if amendment.first:
        payload["first"] = amendment.first.isoformat()
    if amendment.ends_on:
        payload["ends_on"] = amendment.ends_on.isoformat()
    return payload


def _require_signed_lease(contract: Contract) -> None:
    require(contract.earns_rent, _("只有已签订的租赁合同才能减免或变更。"))


def validate_amendment(amendment: Amendment) -> None:
    """Refuse an amendment that does not fit the current terms of its contract."""
    lease = amendment.contract
    _require_signed_lease(lease)
    instalments = list(queries.list_contract_instalments(lease, amendment.first)) if amendment.first else []
    if amendment.fen or amendment.kind == Kind.REMISSION:
        require(instalments and instalments[0].day == amendment.first, _("该合同在所选日期没有应收租金。"))

    if amendment.kind == Kind.REMISSION:
        max_fen = sum(instalment.fen for instalment in instalments)
        require(
            0 < amendment.fen <= max_fen,
            _("本期及以后的应收租金合计只有 %(most)s，请核对金额。") % {"most": format_yuan(max_fen)},
        )
    else:
        _validate_new_terms(amendment)


def _validate_new_terms(amendment: Amendment) -> None:
    lease = amendment.contract
    require(amendment.fen or amendment.ends_on, _("请填写新的年租金或新的到期日期。"))
    if amendment.first:
        require(amendment.first > queries.get_arrears_due_date(lease), _("历史欠租只能减免，不能变更。"))

    if amendment.ends_on:
        latest_end = rent.compute_term_end(lease.starts_on, rent.LONGEST_YEARS)
        message = _("租期不得超过二十年（《民法典》第 705 条），到期日期最迟为%(day)s。")
        is_legal_term = amendment.ends_on <= max(latest_end, lease.ends_on)  # an old lease may already be longer
        require(is_legal_term, message % {"day": format_full_date(latest_end)})
        require(amendment.ends_on >= (amendment.first or lease.starts_on), _("到期日期须晚于起始日期。"))
        require_no_overlapping_lease(lease, amendment.ends_on)

    terms = replace(lease.terms, ends_on=amendment.ends_on or lease.ends_on, yearly=amendment.fen or lease.yearly)
    require(rent.compute_yearly_rent(terms, terms.ends_on) < MOST_FEN, _("按此递增方式计算的租金过高，请核对。"))


def require_contract_amendable(contract: Contract, pending: Amendment | None) -> None:
    """Refuse an amendment while another is pending, or of a contract that earns no rent."""
    require(not pending, _("该合同还有一项变更未生效。请等待变更生效，或先将其撤回。"))
    _require_signed_lease(contract)


def draft_amendment(
    *,
    contract: Contract,
    kind: str,
    why: str,
    by: Viewer,
    now: datetime,
    first: date | None = None,
    fen: int = 0,
    ends_on: date | None = None,
    key: str = "",
) -> None:
    """Create a draft amendment for a meeting to decide; the contract does not change yet."""
    with books_transaction(contract.books, contract, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_actor_not_tenant(contract, by)
        require_contract_amendable(contract, queries.find_pending_amendment(contract))

        order = contract.amendments.aggregate(last=Max("order", default=0))["last"] + 1
        amendment = Amendment(
            contract=contract,
            order=order,
            kind=kind,
            why=why,
            first=first if fen else None,
            fen=fen,
            ends_on=None if kind == Kind.REMISSION else ends_on,
        )
        validate_amendment(amendment)
        amendment.save()
        locked.record_row_hashes(
            contract.thread, "amendment_drafted", [amendment], **_build_amendment_payload(amendment)
        )


def require_amendment_pending(pending: Amendment | None) -> None:
    """Refuse a withdrawal when no amendment awaits a meeting's decision."""
    require(pending, _("没有待表决的变更。"))


def withdraw_amendment(*, contract: Contract, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Withdraw a contract's pending amendment. An applied one ends only when its resolution is revoked."""
    with books_transaction(contract.books, contract, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            require_amendment_pending(queries.find_pending_amendment(contract))
            drop_pending_amendment(locked, contract, why)


def _rebuild_rent_adjustments(lease: Contract) -> None:
    """Recompute and save a lease's `adjustments` and `next_due` from its applied amendments."""
    applied_amendments = lease.amendments.filter(state=State.APPLIED, first__isnull=False).order_by("order")
    adjustments = [[amendment.kind, str(amendment.first), amendment.fen] for amendment in applied_amendments]
    lease.adjustments = json.dumps(adjustments) if adjustments else ""
    lease.next_due = queries.find_next_due_date(lease, queries.get_rent_paid(lease))
    lease.save()


def apply_amendment(locked: BooksTransaction, amendment: Amendment) -> None:
    """Apply a validated amendment to its contract."""
    lease = amendment.contract
    amendment.state = State.APPLIED
    if amendment.ends_on:
        amendment.was = lease.ends_on
        lease.ends_on = amendment.ends_on
        # The new end date replaces any early termination.
        lease.agreed_until = None
        lease.why = ""
        # An expiring lease is put on a meeting's agenda once, on the day `proposed_on`. Clearing that lets it be put
        # there again when the new end date approaches.
        lease.proposed_on = None

    amendment.save()
    _rebuild_rent_adjustments(lease)
    previous_end: dict[str, Any] = {"was": amendment.was.isoformat()} if amendment.was else {}
    locked.record_row_hashes(
        lease.thread,
        "amendment_applied",
        [amendment, lease],
        resolution=amendment.resolution,
        **_build_amendment_payload(amendment),
        **previous_end,
    )


def _restore_end_date(lease: Contract, previous_end: date) -> None:
    """Make `previous_end` a lease's agreed end date again, unless the lease would then overlap another."""
    was_terminated_early = lease.agreed_until is not None
    if was_terminated_early:
        # The termination stands, unless the restored term ends before it.
        lease.agreed_until = previous_end
        lease.ends_on = min(lease.ends_on, previous_end)
        return

    # If the amendment had shortened the lease, another may have taken the freed time. The shorter term then stays.
    if not find_overlapping_lease(lease, previous_end):
        lease.ends_on = previous_end


def revert_amendment(locked: BooksTransaction, amendment: Amendment) -> None:
    """Undo an amendment's changes to the rent and the end date, because its resolution was revoked."""
    lease = amendment.contract
    changed_amendments: list[Amendment] = []

    amendment.state = State.DROPPED
    amendment.revoked = True
    amendment.in_force_on = None
    amendment.save()

    if previous_end := amendment.was:
        later_amendments = lease.amendments.filter(state=State.APPLIED, order__gt=amendment.order)
        next_amendment = later_amendments.exclude(ends_on=None).order_by("order").first()
        if next_amendment:
            # For example, this amendment moved the end from 2030 to 2032, and the next one from 2032 to 2035. The
            # lease still ends in 2035, but revoking the next one as well must now restore 2030.
            next_amendment.was = previous_end
            next_amendment.save()
            changed_amendments = [next_amendment]
        else:
            _restore_end_date(lease, previous_end)

    _rebuild_rent_adjustments(lease)
    facts: dict[str, Any] = {
        "order": amendment.order,
        "resolution": amendment.resolution,
        "ends_on": lease.ends_on.isoformat(),
    }
    locked.record_row_hashes(lease.thread, "amendment_revoked", [amendment, lease, *changed_amendments], **facts)
