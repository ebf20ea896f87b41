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
    hours, rest = divmod(abs(minutes), HOUR)
    parts = []
    if hours:
        parts.append(ngettext("%(n)d 小时", "%(n)d 小时", hours) % {"n": hours})
    if rest or not hours:
        parts.append(ngettext("%(n)d 分钟", "%(n)d 分钟", rest) % {"n": rest})
    return ("−" if minutes < 0 else "") + " ".join(parts)


REFUSAL_MESSAGES: dict[str, str | Promise] = {
    "key_reused": gettext_lazy("这张条子已经记过，内容不一样。请找出原来的那张核对。"),
    "no_account": gettext_lazy("没有这个账户，请核对账号。"),
    "same_account": gettext_lazy("不能转给自己。"),
    "account_frozen": gettext_lazy("这个账户暂停了，时间只能进、不能出。"),
    "account_closed": gettext_lazy("这个账户已经注销：持卡人搬走了，或者去世了。"),
    "not_empty": gettext_lazy("账户里还有 %(posted)s，欠着 %(owed)s。先处理完，才能注销。"),
    "status": gettext_lazy("账户现在的状态不能这样做，请刷新再看。"),
    "no_minutes": gettext_lazy("时间要多于 0 分钟。"),
    "floor": gettext_lazy("卡里的时间不够，最多还能用 %(room)s。"),
    "ceiling": gettext_lazy("对方的账户满了，只能再存 %(space)s。"),
    "store_cap": gettext_lazy("超过了可以存的上限，只能再存 %(space)s。"),
    "no_policy": gettext_lazy("那一天没有时间银行的规则。请街道先把规则的日期接上。"),
    "not_allowed": gettext_lazy("现在的规则不允许这样做。"),
    "over_cap": gettext_lazy("一次最多 %(cap)s。"),
    "not_approved": gettext_lazy("您参与过这件事（安排、帮忙、记录或确认），要请另一位同事来批准。"),
    "plan_after_start": gettext_lazy("没有事先约好：约定的时间比开始还晚，不能记时间。"),
    "ends_before_start": gettext_lazy("结束比开始还早，请核对时间。"),
    "not_over": gettext_lazy("还没有到结束的时间，帮完了再记。"),
    "too_late": gettext_lazy("过了 %(days)s 天才来记，太晚了，不能再记。"),
    "serves_self": gettext_lazy("帮忙的和被帮的是同一个人，不能记时间。"),
    "not_confirmed": gettext_lazy("要由帮忙的人和记录的人以外的人来确认。"),
    "too_many_minutes": gettext_lazy("约定和实际的时间对起来，最多能记 %(most)s。"),
    "visit_used": gettext_lazy("这次帮忙已经记过时间，不会再记一次。"),
    "overlap": gettext_lazy("同一段时间里，帮忙的人已经在别处帮忙，不能记两份。"),
    "day_cap": gettext_lazy("一天最多记 %(cap)s，那天已经记了 %(credited)s。"),
    "no_service": gettext_lazy("现在的规则里没有这一种帮忙。"),
    "relation": gettext_lazy("按现在的规则，时间只能转给名单上的亲属。"),
    "age": gettext_lazy("按现在的规则，满 %(from)s 岁才能兑换。"),
    "no_transfer": gettext_lazy("账本里没有这一笔。"),
    "reversed": gettext_lazy("这一笔已经冲掉过了。"),
    "settled": gettext_lazy("这一笔已经有人处理过了。"),
    "lapsed": gettext_lazy("看得太晚，这一笔已经过期。"),
}


def describe_ledger_refusal(code: str, detail: str = "") -> str:
    """Return the readable message for a ledger refusal code, with its figures filled in.

    >>> describe_ledger_refusal("day_cap", "cap=120 credited=90")
    '一天最多记 2 小时，那天已经记了 1 小时 30 分钟。'
    """
    figures: dict[str, str] = {}
    for part in detail.split():
        name, _sign, value = part.partition("=")
        figures[name] = format_minutes(int(value)) if name in DURATION_FIGURES else value
    try:
        return str(REFUSAL_MESSAGES[code]) % figures
    except KeyError:
        return _("账本没有接受这一笔（%(code)s %(detail)s）。") % {"code": code, "detail": detail}
