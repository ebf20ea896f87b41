"""Readable messages for the ledger's refusals, and the formatting of durations."""

from __future__ import annotations

from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

HOUR = 60
DURATION_FIGURES = frozenset({"room", "space", "cap", "credited", "most", "owed", "posted"})


def format_minutes(minutes: int) -> str:
    """Format minutes as hours and minutes in the active language.

    >>> format_minutes(200), format_minutes(-60), format_minutes(45)
    ('3 小时 20 分钟', '−1 小时', '45 分钟')
    """
    hours, remainder = divmod(abs(minutes), HOUR)
    parts = []
    if hours:
        parts.append(ngettext("%(n)d 小时", "%(n)d 小时", hours) % {"n": hours})
    if remainder or not hours:
        parts.append(ngettext("%(n)d 分钟", "%(n)d 分钟", remainder) % {"n": remainder})

    sign = "−" if minutes < 0 else ""
    return sign + " ".join(parts)


REFUSAL_MESSAGES: dict[str, str | Promise] = {
    "key_reused": gettext_lazy("该服务单已登记过，但内容不一致，请与原单核对。"),
    "no_account": gettext_lazy("账户不存在，请核对账号。"),
    "same_account": gettext_lazy("不能转给自己。"),
    "account_frozen": gettext_lazy("该账户已冻结，只能存入，不能支出。"),
    "account_closed": gettext_lazy("该账户已注销（持卡人已迁出或去世）。"),
    "not_empty": gettext_lazy("账户尚有余额 %(posted)s、所欠时长 %(owed)s，处理完毕后才能注销。"),
    "status": gettext_lazy("账户当前状态不支持此操作，请刷新页面。"),
    "no_minutes": gettext_lazy("时长须大于 0 分钟。"),
    "floor": gettext_lazy("卡内时长不足，最多可用 %(room)s。"),
    "ceiling": gettext_lazy("超出对方账户的存储上限，最多还可存入 %(space)s。"),
    "store_cap": gettext_lazy("超出存储上限，最多还可存入 %(space)s。"),
    "no_policy": gettext_lazy("当天没有适用的时长规则，请先续订规则。"),
    "not_allowed": gettext_lazy("现行规则不允许此操作。"),
    "over_cap": gettext_lazy("单次最多 %(cap)s。"),
    "not_approved": gettext_lazy("您参与过该服务的安排、提供、登记或确认，请交由其他同事审核。"),
    "plan_after_start": gettext_lazy("该服务没有事先约定，不能计入时长。"),
    "ends_before_start": gettext_lazy("结束时间不能早于开始时间。"),
    "not_over": gettext_lazy("服务尚未结束，请在结束后登记。"),
    "too_late": gettext_lazy("已超过 %(days)s 天的登记期限，不能再登记。"),
    "serves_self": gettext_lazy("志愿者和服务对象是同一个人，不能计入时长。"),
    "not_confirmed": gettext_lazy("须由志愿者和记录人以外的人确认。"),
    "too_many_minutes": gettext_lazy("按约定时间和实际时间，最多可计 %(most)s。"),
    "visit_used": gettext_lazy("该服务已计入时长，不能重复计入。"),
    "overlap": gettext_lazy("该志愿者在同一时段已有其他服务记录，不能重复计入。"),
    "day_cap": gettext_lazy("每天最多计 %(cap)s，当天已计 %(credited)s。"),
    "no_service": gettext_lazy("现行规则不包含此类服务。"),
    "relation": gettext_lazy("按现行规则，时长只能转赠给规定范围内的亲属。"),
    "age": gettext_lazy("按现行规则，年满 %(from)s 岁方可兑换。"),
    "no_transfer": gettext_lazy("账本中没有该笔记录。"),
    "reversed": gettext_lazy("该笔记录已冲正。"),
    "settled": gettext_lazy("该笔记录已被处理。"),
    "lapsed": gettext_lazy("该笔记录已超过复核期限。"),
}


def describe_ledger_refusal(code: str, detail: str = "") -> str:
    """Return the readable message for a ledger refusal code, with its figures filled in.

    >>> describe_ledger_refusal("day_cap", "cap=120 credited=90")
    '每天最多计 2 小时，当天已计 1 小时 30 分钟。'
    """
    figures: dict[str, str] = {}
    for part in detail.split():
        name, _sign, value = part.partition("=")
        figures[name] = format_minutes(int(value)) if name in DURATION_FIGURES else value

    try:
        return str(REFUSAL_MESSAGES[code]) % figures
    except KeyError:  # an unknown code, or a figure that its message needs is missing
        return _("记账失败（%(code)s %(detail)s）。") % {"code": code, "detail": detail}
