"""The time bank's checks for `mulin verify`: every ledger row and balance, the anchored head, and gapless rules.

A check yields a `Finding` for each fault. It also yields integers, each the number of rows that it has just examined.
These advance the progress display towards the total that is registered with the check.
"""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.models import Head, Help, Posting, RuleSet
from mulin.apps.timebank.rules.packs import list_rule_set_gaps_and_overlaps
from mulin.core.records import checks
from mulin.core.records.checks import Finding
from mulin.core.records.models import Chain
from mulin.engines.ledger import audit

CHAIN = "hours"
FINDING_TEXTS = {
    "gap": "缺少一条记录",
    "hash": "内容被改动过",
    "balance": "余额不连续",
    "stored": "账户余额与账本不一致",
    "approval": "未经第二人审核",
    "overlap": "同一人的服务时间重叠",
    "visit": "同一次服务重复入账",
}


def _verify_ledger() -> Iterator[int | Finding]:
    """Audit the time-bank ledger from its first row, and compare it with the hash anchored in the register."""
    store = ledger_store.open_ledger_store()
    rows = list(store.rows())
    for fault in audit(rows, store.accounts(), store.head()):
        description = FINDING_TEXTS.get(fault.code, fault.code)
        yield Finding(f"时间账本 #{fault.number}", f"{description} {fault.detail}".strip())

    anchor = Chain.objects.filter(name=CHAIN).first()
    if anchor and anchor.seq:
        is_intact = len(rows) >= anchor.seq and rows[anchor.seq - 1].hash == anchor.head
        if not is_intact:
            yield Finding(f"时间账本 #{anchor.seq}", "与当日校验码封存的记录不一致")

    yield len(rows)


def _verify_each_day_has_rules() -> Iterator[int | Finding]:
    """Report the days that have no time-bank rules, or two sets."""
    for first_day, last_day in list_rule_set_gaps_and_overlaps(ledger_store.list_ledger_policies()):
        yield Finding(f"{first_day}", f"{first_day} 至 {last_day} 的时长规则缺失或重叠")
    yield RuleSet.objects.count()


def _verify_credited_help() -> Iterator[int | Finding]:
    """Report help that is marked as credited but is missing from the ledger."""
    credits_in_ledger = Posting.objects.filter(kind__in=["earn", "exchange"], phase__in=["posted", "held"])
    posted_keys = set(credits_in_ledger.values_list("key", flat=True))
    for help_session in _select_credited_or_held_help().iterator():
        if help_session.key not in posted_keys:
            yield Finding(str(help_session.uuid), "状态为已入账，但账本中没有记录")
        yield 1


def _select_credited_or_held_help() -> QuerySet[Help]:
    return Help.objects.filter(state__in=[Help.State.CREDITED, Help.State.HELD])


def _count_ledger_rows() -> int:
    return sum(Head.objects.values_list("number", flat=True))  # the one head has the last row's number


def register_checks() -> None:
    checks.register(checks.Check("时间账本", _count_ledger_rows, _verify_ledger))
    checks.register(checks.Check("时间银行的规则", RuleSet.objects.count, _verify_each_day_has_rules))
    checks.register(checks.Check("已入账时长", _select_credited_or_held_help().count, _verify_credited_help))
