"""Checks for `mulin verify`: rows match their latest entries, due dates match payments, portions add up."""

from __future__ import annotations

import json
from collections.abc import Iterator

from mulin.apps.collective import queries
from mulin.apps.collective.actions.payouts import hash_payout_portions
from mulin.apps.collective.entry_text import ENTRY_TITLES, KINDS
from mulin.apps.collective.models import Amendment, Asset, Books, Contract, Payout, Stake, Statement
from mulin.apps.collective.rules.apportionment import apportion_by_stakes
from mulin.core.records import checks
from mulin.core.records.checks import Finding
from mulin.core.records.models import SHOWN_PAYLOAD, Entry, Money, Thread

MODELS = (Books, Asset, Contract, Amendment, Stake, Payout, Statement)


def _verify_row_digests() -> Iterator[int | Finding]:
    recorded_digests: dict[str, tuple[str, str]] = {}  # thread number and digest, by the row's uuid
    entries = Entry.objects.filter(thread__kind__in=KINDS, verb__in=ENTRY_TITLES).order_by("seq")
    for number, payload in entries.values_list("thread__number", SHOWN_PAYLOAD).iterator():
        for row_uuid, digest in json.loads(payload).get("rows", {}).items():
            recorded_digests[row_uuid] = (number, digest)

    for model in MODELS:
        for row in model.objects.iterator():
            # A row that no entry names is reported under its uuid.
            number, digest = recorded_digests.pop(str(row.uuid), (str(row.uuid), ""))
            if digest != row.compute_digest():
                yield Finding(number, "集体资产记录与台账不一致")
            yield 1

    # What is left has no row; an empty digest says that the row was deleted on purpose.
    for number, digest in recorded_digests.values():
        if digest:
            yield Finding(number, "台账中的一条集体资产记录缺失")


def _verify_collective_rows() -> Iterator[int | Finding]:
    yield from _verify_row_digests()

    for contract in Contract.objects.iterator():
        if contract.next_due != queries.find_next_due_date(contract, queries.get_rent_paid(contract)):
            yield Finding(contract.thread.number, "下一交租日与已收租金不符")

    for payout in Payout.objects.iterator():
        yield from _verify_payout(payout)


def _verify_payout(payout: Payout) -> Iterator[Finding]:
    portions = list(payout.portions.select_related("stake").order_by("stake"))
    shares = [portion.stake.shares for portion in portions]
    expected_amounts = apportion_by_stakes(payout.shared_fen, shares) if portions else []
    expected_proof = hash_payout_portions(portions) if portions else ""
    if [portion.fen for portion in portions] != expected_amounts or expected_proof != payout.proof:
        yield Finding(payout.thread.number, "成员分红金额与重新核算的结果不一致")

    net_income = Money.objects.filter(thread=payout.thread_id).aggregate(net=queries.NET_AMOUNT)["net"] or 0
    paid_out_fen = -net_income
    unpaid_fen = sum(portion.fen for portion in portions if portion.unpaid)
    if paid_out_fen != payout.paid or unpaid_fen != payout.unpaid:
        yield Finding(payout.thread.number, "已发、未发金额与账目不符")


def _list_approvals_without_exact_motion() -> Iterator[Finding]:
    """Report drafts that earlier releases approved on any resolution about them, not on their exact motion."""
    entries = Entry.objects.filter(thread__kind__in=KINDS, verb="allowed").order_by("seq")
    latest_payloads = {
        number: json.loads(payload) for number, payload in entries.values_list("thread__number", SHOWN_PAYLOAD)
    }
    for model in (Contract, Payout):
        approved_rows = (
            model.objects.filter(revoked=False).exclude(resolution="").exclude(state="dropped").order_by("pk")
        )
        for number, resolution in approved_rows.values_list("thread__number", "resolution"):
            was_approved_on_own_motion = latest_payloads.get(number, {}).get("own_motion")
            if not was_approved_on_own_motion:
                title = Thread.objects.filter(number=resolution).values_list("title", flat=True).first()
                message = (
                    f"已依据决议 {resolution}（“{title}”）登记为通过，但表决事项并非本草案。请核对该决议是否同意本草案"
                )
                yield Finding(number, message)


def register_checks() -> None:
    checks.register(
        checks.Check(
            name="集体资产",
            size=lambda: sum(model.objects.count() for model in MODELS),
            run=_verify_collective_rows,
            notes=_list_approvals_without_exact_motion,
        )
    )
