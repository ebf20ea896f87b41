"""Rules for posting a transfer and for settling, voiding or expiring a pending one.

The ledger keeps a time bank's minutes. New minutes come out of its one `issue` account. These kinds of transfer have
rules of their own here:

- "earn": new minutes for a visit to a neighbour. "redeem" spends minutes, and "lapse" takes back expired ones.
- "gift": to a relative. "join": between two accounts of the same person.
- "issue": new minutes for a fund. "carry": a person's balance from an older record, into a new account.
- "clear": settles a partner's account against the issue account, in either direction.
- "repay": a person pays off a debt. "writeoff": the debt is forgiven.

`command.pending` is None for a transfer that is posted at once. Otherwise the minutes are only held (reserved), and it
is the time at which that reservation lapses.

A function here may return `Refused` after rows have been written to the draft. `posting.apply_command_to_draft` then
rolls the draft back.
"""

from __future__ import annotations

import functools
import json

from mulin.canon import encode_json_unchecked
from mulin.engines.ledger import earning
from mulin.engines.ledger.account import Account
from mulin.engines.ledger.balance_changes import CommandRowWriter
from mulin.engines.ledger.command import Command, Visit
from mulin.engines.ledger.kinds import CREDITS_WITH_SURPLUS, PENDING_RESOLUTIONS, TRANSFERS, TransferKind
from mulin.engines.ledger.policy import DAY, Policy, in_force
from mulin.engines.ledger.result import Posted, Refused, Result
from mulin.engines.ledger.row import Row
from mulin.engines.ledger.state import LedgerDraft


def serialize_command_evidence(command: Command) -> str:
    """Return the canonical JSON of the evidence in a command."""
    return _serialize_evidence(command.visit, command.relation, command.age, command.reason or None)


@functools.lru_cache(maxsize=256)  # most commands carry no evidence, or the same as the one before
def _serialize_evidence(visit: Visit | None, relation: str | None, age: int | None, reason: str | None) -> str:
    visit_fields = visit._asdict() if visit else None
    parts = {"visit": visit_fields, "relation": relation, "age": age, "reason": reason}
    evidence = {name: part for name, part in parts.items() if part is not None}
    return encode_json_unchecked(evidence) if evidence else ""


def move_excess_balance_to_pool(
    writer: CommandRowWriter, account: int, minutes: int, store_cap: int | None
) -> Refused | None:
    """Move the part of a credit of `minutes` that takes an account over its limit to the account's shared pool.

    The credit has already been posted. The limit is the lower of the account's own `ceiling` and the policy's
    `store_cap`; either may be None. For example, if a credit of 60 brings the balance to 1,020 and the limit is 1,000,
    then 20 minutes move to the pool.
    """
    draft = writer.draft
    holder = draft.accounts[account]
    # `held_in`, the minutes reserved to come in, counts only against the ceiling here. If a reserved credit exceeds
    # `store_cap`, its excess is moved when it is settled.
    limits = []
    if holder.ceiling is not None:
        limits.append(holder.ceiling - holder.held_in)
    if store_cap is not None:
        limits.append(store_cap)

    if not limits:
        return None

    limit = min(limits)
    if holder.posted <= limit:
        return None
    if holder.pool is None:
        is_limited_by_ceiling = store_cap is None or limit < store_cap
        return Refused("ceiling" if is_limited_by_ceiling else "store_cap")

    excess = min(minutes, holder.posted - limit)
    if holder.room is not None:  # `room`: the minutes that may still leave an account
        excess = min(excess, holder.room)

    pool = draft.accounts[holder.pool]
    if pool.status == "closed":
        return Refused("account_closed", f"account={pool.id}")
    if pool.space is not None and excess > pool.space:  # `space`: the minutes that may still enter it
        return Refused("ceiling", f"account={pool.id} space={pool.space}")
    if excess > 0:
        writer.write_transfer_row("surplus", account, holder.pool, excess, main=False)

    return None


def _validate_transfer_accounts(
    command: Command, transfer_kind: TransferKind, src: Account, dst: Account
) -> Refused | None:
    # Each kind of transfer lists the kinds of account (person, pool and so on) that it may run from and to.
    are_account_kinds_allowed = src.kind in transfer_kind.src and dst.kind in transfer_kind.dst
    # A "clear" may run either way, so both its lists hold "partner" and "issue". It still needs one account of each.
    clears_within_one_kind = command.kind == "clear" and src.kind == dst.kind
    if not are_account_kinds_allowed or clears_within_one_kind:
        return Refused("wrong_accounts", f"src={src.kind} dst={dst.kind}")

    for account in (src, dst):
        if account.status == "closed":
            return Refused("account_closed", f"account={account.id}")

    if src.status == "frozen" and command.kind not in {"repay", "lapse"}:
        return Refused("account_frozen", f"account={src.id}")
    if command.minutes <= 0:
        return Refused("no_minutes")

    return None


def _validate_minutes_within_cap(minutes: int, cap: int) -> Refused | None:
    if cap <= 0:
        return Refused("not_allowed")
    return Refused("over_cap", f"cap={cap}") if minutes > cap else None


def _validate_debt_payment(command: Command, debtor: Account) -> Refused | None:
    if command.pending is not None:
        return Refused("not_allowed")
    return Refused("not_owed", f"owed={debtor.owed}") if command.minutes > debtor.owed else None


def _validate_rules_of_transfer_kind(command: Command, policy: Policy, src: Account, dst: Account) -> Refused | None:
    """Check the rules that apply to only one kind of transfer, such as the minimum age for redeeming."""
    refusal = None
    match command.kind:
        case "gift" if command.relation not in policy.relatives:
            refusal = Refused("relation")
        case "redeem" if policy.redeem_age is not None and (command.age is None or command.age < policy.redeem_age):
            refusal = Refused("age", f"from={policy.redeem_age}")
        case "lapse" if policy.expiry_days is None:
            refusal = Refused("not_allowed")
        case "issue":
            refusal = _validate_minutes_within_cap(command.minutes, policy.issue_cap)
        case "carry":
            if dst.seq != 1 and not policy.carry_to_used:  # the account has a row besides the one that opened it
                refusal = Refused("not_new")
            else:
                refusal = _validate_minutes_within_cap(command.minutes, policy.carry_cap)
        case "repay":
            refusal = _validate_debt_payment(command, src)
        case "writeoff":
            refusal = _validate_debt_payment(command, dst)

    return refusal


def _validate_balance_limits(command: Command, policy: Policy, src: Account, dst: Account) -> Refused | None:
    if src.room is not None and command.minutes > src.room:
        return Refused("floor", f"account={src.id} room={max(0, src.room)}")

    # The limits on the receiving account do not apply where its owner ends up with no more than before. The minutes of
    # a write-off leave again at once to repay the debt, and those of a join were already the same person's.
    if command.kind in {"writeoff", "join"}:
        return None
    if command.kind in CREDITS_WITH_SURPLUS and dst.pool is not None:
        return None  # what exceeds the limits moves on to the pool

    if dst.space is not None and command.minutes > dst.space:
        return Refused("ceiling", f"account={dst.id} space={max(0, dst.space)}")

    if dst.kind == "person" and policy.store_cap is not None:
        space = policy.store_cap - dst.posted - dst.held_in
        if command.minutes > space:
            return Refused("store_cap", f"account={dst.id} space={max(0, space)}")

    return None


def _validate_policy_and_approval(command: Command, kind: TransferKind, policy: Policy) -> Refused | None:
    if command.policy is not None and command.policy != policy.id:
        return Refused("policy_differs", f"policy={policy.id}")
    if kind.approval and command.approved_by in {"", command.made_by}:
        return Refused("not_approved")
    if command.pending is not None and command.pending <= command.at:
        return Refused("lapsed")
    return None


def apply_transfer(draft: LedgerDraft, command: Command) -> Result:
    """Validate one transfer, then post it or reserve its minutes."""
    kind = TRANSFERS[command.kind]
    if command.src == command.dst:
        return Refused("same_account")

    src = draft.accounts.get(command.src)
    dst = draft.accounts.get(command.dst)
    if src is None or dst is None:
        missing_account = command.src if src is None else command.dst
        return Refused("no_account", f"account={missing_account}")

    # A visit is judged by the policy in force on the day of the service, not on the day it is posted.
    judged_at = command.at
    if kind.evidence and command.visit:  # `evidence`: this kind of transfer must carry a visit
        judged_at = command.visit.checkin

    policy = in_force(draft.policies, judged_at)
    # Each check returns a refusal or None; the first refusal is the result.
    refusal = _validate_transfer_accounts(command, kind, src, dst)
    if policy is None:
        return refusal or Refused("no_policy")

    if not refusal:
        refusal = _validate_policy_and_approval(command, kind, policy)
    if not refusal and kind.evidence:
        refusal = earning.validate_earning_visit(draft, command, policy, src, dst)
    if not refusal:
        refusal = _validate_rules_of_transfer_kind(command, policy, src, dst)
    if not refusal:
        refusal = _validate_balance_limits(command, policy, src, dst)
    if refusal:
        return refusal

    return _write_transfer_rows(draft, command, policy, src)


def _write_transfer_rows(draft: LedgerDraft, command: Command, policy: Policy, src: Account) -> Result:
    """Write the row of a validated transfer, then the rows of its side effects: a repayment or a surplus.

    `main=True` marks the row that the command asked for, and `main=False` a row that is such a side effect.
    """
    writer = CommandRowWriter(draft, command, policy.id, serialize_command_evidence(command))
    review_reason = earning.find_reason_to_review_earning(draft, command, policy) if command.kind == "earn" else None
    held_until = command.pending
    if review_reason:
        # An earning under review is held, not posted, until someone else settles it or the review period ends.
        held_until = max(held_until or 0, command.at + policy.review_days * DAY)

    turn = None  # counts the postings of this visit: after a reversal it may earn again
    if TRANSFERS[command.kind].evidence and command.visit is not None:
        usage = draft.visits.get(command.visit.id)
        turn = 1 if usage is None else usage.turn + 1

    phase = "posted" if held_until is None else "held"
    writer.write_transfer_row(
        command.kind, src.id, command.dst, command.minutes, main=True, phase=phase, turn=turn, until=held_until
    )
    if command.kind == "writeoff":  # the debtor is given the minutes and repays the debt with them at once
        writer.write_transfer_row("repay", command.dst, draft.roles["debt"], command.minutes, main=False)

    if phase == "posted" and command.kind in CREDITS_WITH_SURPLUS:
        refusal = move_excess_balance_to_pool(writer, command.dst, command.minutes, policy.store_cap)
        if refusal:
            return refusal

    # Unlike an account's floor, the policy's soft floor refuses nothing: a balance below it only gives a warning.
    soft_floor = policy.soft_floor
    below_soft_floor = soft_floor is not None and src.kind == "person" and draft.accounts[src.id].posted < soft_floor
    warnings = ("soft_floor",) if below_soft_floor else ()
    return Posted(tuple(writer.rows), warnings, review_reason)


def matches_referenced_row(command: Command, src: int | None, dst: int | None, minutes: int) -> bool:
    """Return whether a command's accounts and minutes agree with the row it refers to; 0 matches anything."""
    return command.src in {0, src} and command.dst in {0, dst} and command.minutes in {0, minutes}


def _is_settlement_approval_valid(command: Command, row: Row) -> bool:
    if not TRANSFERS[row.kind].approval:
        return True
    visit = json.loads(row.basis).get("visit", {}) if row.basis else {}
    # Nobody who took part in the service or in recording it may approve its settlement.
    involved = {command.made_by, row.made_by, row.approved_by, row.helper, row.served}
    involved |= {visit.get("confirmer"), visit.get("recorder")}
    return command.approved_by != "" and command.approved_by not in involved


def _validate_resolving_pending_transfer(draft: LedgerDraft, command: Command, row: Row) -> Refused | None:
    """Return why a pending transfer cannot be settled, voided or expired now, or None if it can."""
    # A draft has only the accounts that the store loaded for these commands, not the whole ledger's. A transfer
    # whose accounts are not among them is treated as unknown.
    if row.src not in draft.accounts or row.dst not in draft.accounts:
        return Refused("no_transfer")
    if row.number in draft.settled_by:
        return Refused("settled", f"row={draft.settled_by[row.number]}")
    if not matches_referenced_row(command, row.src, row.dst, row.minutes):
        return Refused("differs")

    has_lapsed = command.at >= (row.until or 0)
    if command.kind == "settle":
        if has_lapsed:
            return Refused("lapsed")
        return None if _is_settlement_approval_valid(command, row) else Refused("not_approved")

    expires_too_early = command.kind == "expire" and not has_lapsed
    return Refused("not_lapsed") if expires_too_early else None


def resolve_pending_transfer(draft: LedgerDraft, command: Command) -> Result:
    """Settle, void or expire a pending transfer."""
    number = draft.keys.get(command.settles or "")
    if number is None:
        return Refused("no_transfer")

    row = draft.rows[number]
    if row.phase != "held" or row.dst is None:
        return Refused("not_pending")

    refusal = _validate_resolving_pending_transfer(draft, command, row)
    if refusal:
        return refusal

    writer = CommandRowWriter(draft, command, row.policy, serialize_command_evidence(command))
    phase = PENDING_RESOLUTIONS[command.kind]
    writer.write_transfer_row(row.kind, row.src, row.dst, row.minutes, main=True, phase=phase, settles=number)
    if phase == "settled" and row.kind in CREDITS_WITH_SURPLUS:
        policy = next((policy for policy in draft.policies if policy.id == row.policy), None)
        store_cap = None if policy is None else policy.store_cap
        refusal = move_excess_balance_to_pool(writer, row.dst, row.minutes, store_cap)
        if refusal:
            return refusal

    return Posted(tuple(writer.rows))
