"""The display text of register entries about collective assets."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.collective.board_text import format_yuan
from mulin.apps.collective.rules import rent
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.records import entry_text
from mulin.core.records.act_days import read_day_fact
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.records.writing import EntryData

KINDS = ("books", "contract", "payout", "statement")
ENTRY_TITLES = {
    "books_opened": _("已建账并公开"),
    "books_changed": _("已调整公布周期"),
    "books_posted": _("本期账目已公布"),
    "assets_listed": _("已登记或更正资产"),
    "assets_answered": _("已核实资产去向"),
    "list_undone": _("已删除误登记的内容"),
    "contract_drafted": _("已起草合同"),
    "contract_listed": _("已补录原有合同"),
    "contract_signed": _("合同已签订"),
    "contract_filed": _("已上传合同原件"),
    "contract_dropped": _("合同已作废"),
    "contract_ended": _("合同已提前终止"),
    "end_corrected": _("已更正终止日期"),
    "contract_called_off": _("合同已在起租前解除"),
    "arrears_set": _("已补录历史欠租"),
    "due_day_corrected": _("已更正交租日期"),
    "amendment_drafted": _("已拟订减免或变更草案"),
    "amendment_dropped": _("已撤回减免或变更草案"),
    "amendment_applied": _("减免或变更已生效"),
    "amendment_revoked": _("减免或变更已随决议撤销"),
    "left_undecided": _("相关决议已生效，但草案未获通过"),
    "contract_ending": _("合同即将到期，已列入下次会议"),
    "allowed": _("相关决议已生效"),
    "disallowed": _("相关决议已撤销"),
    "members_admitted": _("已登记成员和份额"),
    "stake_changed": _("已变更一名成员的份额"),
    "account_changed": _("已变更一名成员的账号"),
    "household_changed": _("已变更一名成员的户号"),
    "stake_kept": _("一名成员去世，份额留在户内"),
    "member_ended": _("已终止一名成员的身份"),
    "payout_planned": _("已拟订分配方案"),
    "payout_paid": _("已向成员发放收益"),
    "payout_unpaid": _("发放登记有误，已冲销"),
    "payout_returned": _("部分分红被退回"),
    "payout_dropped": _("分配方案已作废"),
    "statement_made": _("已生成公示"),
    "statement_posted": _("已张贴并拍照留存"),
    "day_applied": _("已按更正后的日期重新计算"),
    "redacted": _("已删除一张照片"),
}
UNDECIDED = {
    "motion": _("决议 %(resolution)s 表决通过的内容不是本草案。"),
    "body": _("作出决议 %(resolution)s 的会议无权决定本草案。"),
    "agenda": _("本草案未事先列入决议 %(resolution)s 的议题和会议材料。"),
    "overtaken": _("决议 %(resolution)s 生效时合同已发生变化，本项变更无法执行。"),
    "no_stakes": _("决议 %(resolution)s 表决当天，没有成员持有份额。"),
}


def _list_phrases_describing_changes(verb: str, facts: Mapping[str, Any]) -> Iterator[str]:
    """Yield a phrase for each fact that an entry has; "was" is the old arrears, due day or the old last day."""
    if "order" in facts:
        yield _("第 %(order)s 次变更") % facts

    if "first" in facts:  # the first instalment that an amendment changes
        is_remission = facts["kind"] == rent.REMISSION
        phrase = _("自%(day)s一期起共减免 %(sum)s") if is_remission else _("自%(day)s一期起年租金调整为 %(sum)s")
        yield phrase % {"day": format_full_date(facts["first"]), "sum": format_yuan(facts["fen"])}

    if verb == "arrears_set":
        yield _("由 %(was)s 改为 %(now)s") % {
            "was": format_yuan(facts["was"]),
            "now": format_yuan(facts["fen"]),
        }
    elif verb == "due_day_corrected":
        yield _("首期交租日期由%(was)s改为%(now)s") % {
            "was": format_full_date(facts["was"]),
            "now": format_full_date(facts["first_due_on"]),
        }
    elif "was" in facts:
        yield _("原租期至%(day)s") % {"day": format_full_date(facts["was"])}

    if "ends_on" in facts:
        yield _("租期至%(day)s") % {"day": format_full_date(facts["ends_on"])}
    if "on" in facts:
        yield format_full_date(facts["on"])
    if "unpaid" in facts:
        yield _("尚有 %(sum)s 未发放") % {"sum": format_yuan(facts["unpaid"])}
    if verb == "payout_returned":
        yield format_yuan(facts["fen"])


def describe_collective_entry(line: EntryData) -> str:
    """Return a register entry's changes, with old and new values, followed by its reason and resolution."""
    facts = line.payload
    if line.verb == "left_undecided":
        return UNDECIDED[facts["obstacle"]] % facts

    phrases = [*_list_phrases_describing_changes(line.verb, facts), facts.get("why"), facts.get("resolution")]
    text = " · ".join(filter(None, phrases))
    day = read_day_fact(facts)
    return mark_late_entry(text, day, line.at) if day else text


def _get_entry_title_and_text(line: EntryData) -> tuple[str, str]:
    title = str(ENTRY_TITLES[line.verb])
    if statement_hash := line.payload.get("sha256"):
        return title, statement_hash
    return title, describe_collective_entry(line)


def register_entry_text() -> None:
    entry_text.register(KINDS, _get_entry_title_and_text)
