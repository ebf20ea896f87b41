"""The display text of register entries about collective assets."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.collective.board_text import format_full_date, format_yuan
from mulin.apps.collective.rules import rent
from mulin.core.records import entry_text
from mulin.core.records.writing import EntryData

KINDS = ("books", "contract", "payout", "statement")
ENTRY_TITLES = {
    "books_opened": _("开始公开记账"),
    "books_changed": _("改了多久公布一次账"),
    "books_posted": _("一期的账公布过了"),
    "assets_listed": _("登记或更正了资产"),
    "assets_answered": _("说明了资产的去向"),
    "list_undone": _("撤回了登记错的内容"),
    "contract_drafted": _("起草了合同"),
    "contract_listed": _("登记了已有的合同"),
    "contract_signed": _("合同签了"),
    "contract_filed": _("存了签字的合同"),
    "contract_dropped": _("合同作废了"),
    "contract_ended": _("合同提前终止"),
    "end_corrected": _("更正了终止的日子"),
    "contract_called_off": _("合同在起租前解除了"),
    "arrears_set": _("登记了旧账上的欠租"),
    "amendment_drafted": _("提出了减免或变更"),
    "amendment_dropped": _("撤回了减免或变更"),
    "amendment_applied": _("减免或变更生效了"),
    "amendment_revoked": _("减免或变更随决议撤销了"),
    "left_undecided": _("有一项决议生效，但草案没有因此通过"),
    "contract_ending": _("合同快到期，列入了下次会议"),
    "allowed": _("关于它的决议生效了"),
    "disallowed": _("关于它的决议撤销了"),
    "members_admitted": _("登记了成员和份额"),
    "stake_changed": _("改了一位成员的份额"),
    "account_changed": _("改了一位成员的账号"),
    "household_changed": _("改了一位成员所在的户"),
    "stake_kept": _("一位成员去世，份额留在户内"),
    "member_ended": _("一位成员的身份终止了"),
    "payout_planned": _("提出了分配方案"),
    "payout_paid": _("收益发给了成员"),
    "payout_unpaid": _("发放记错了，已冲销"),
    "payout_returned": _("有分红退回来了"),
    "payout_dropped": _("分配方案作废了"),
    "statement_made": _("定了要公布的内容"),
    "statement_posted": _("贴出来了，有照片为证"),
    "day_applied": _("按更正后的日期计算"),
    "redacted": _("去掉了一张照片"),
}
UNDECIDED = {
    "motion": _("决议 %(resolution)s 通过的不是这份草案的表决案。"),
    "body": _("作出决议 %(resolution)s 的会议无权决定这份草案。"),
    "agenda": _("这份草案没有事先列入决议 %(resolution)s 的议题和材料。"),
    "overtaken": _("决议 %(resolution)s 生效时合同的情况已经变了，这项变更无法执行。"),
    "no_stakes": _("决议 %(resolution)s 表决那天，没有成员持有份额。"),
}


def _list_phrases_describing_changes(verb: str, fact: Mapping[str, Any]) -> Iterator[str]:
    if "order" in fact:
        yield _("第 %(order)s 次变更") % fact
    if "first" in fact:
        remitted = fact["kind"] == rent.REMISSION
        said = _("从%(day)s那一期起共减免 %(sum)s") if remitted else _("从%(day)s那一期起年租金改为 %(sum)s")
        yield said % {"day": format_full_date(fact["first"]), "sum": format_yuan(fact["fen"])}
    if verb == "arrears_set":
        yield _("原来记的是 %(was)s，现在是 %(now)s") % {
            "was": format_yuan(fact["was"]),
            "now": format_yuan(fact["fen"]),
        }
    elif "was" in fact:
        yield _("原来到%(day)s") % {"day": format_full_date(fact["was"])}
    if "ends_on" in fact:
        yield _("租期到%(day)s") % {"day": format_full_date(fact["ends_on"])}
    if "on" in fact:
        yield format_full_date(fact["on"])
    if "unpaid" in fact:
        yield _("还有 %(sum)s 没有发") % {"sum": format_yuan(fact["unpaid"])}
    if verb == "payout_returned":
        yield format_yuan(fact["fen"])


def describe_collective_entry(line: EntryData) -> str:
    """Return a register entry's changes, with old and new values, followed by its reason and resolution."""
    fact = line.payload
    if line.verb == "left_undecided":
        return UNDECIDED[fact["obstacle"]] % fact
    return " · ".join(
        filter(None, (*_list_phrases_describing_changes(line.verb, fact), fact.get("why"), fact.get("resolution")))
    )


def register_entry_text() -> None:
    entry_text.register(
        KINDS,
        lambda line: (str(ENTRY_TITLES[line.verb]), line.payload.get("sha256") or describe_collective_entry(line)),
    )
