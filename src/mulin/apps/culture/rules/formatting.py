"""Formatted times and standard sentences shared by an activity's pages and PDFs."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext as _

from mulin.core.i18n.date_formats import format_weekday_and_time


def describe_sub_activity_sign_up(title: str, places: int | None, closes_at: datetime | None, now: datetime) -> str:
    """Return the sentence saying that a part of a festival requires sign-up, and until when."""
    if not (places and closes_at):
        return _("“%(title)s”需提前报名。") % {"title": title}
    values = {"title": title, "n": places, "until": format_weekday_and_time(closes_at)}
    if closes_at <= now:
        return _("“%(title)s”仅限已报名者参加。报名已截止，如有空位仍可补报。") % values
    return _("“%(title)s”需提前报名：共 %(n)s 个名额，%(until)s 截止，人数超出则抽签。") % values


def format_duration(minutes: int) -> str:
    """Format minutes as hours and minutes, such as 2 小时 30 分钟."""
    hours, extra_minutes = divmod(minutes, 60)
    if extra_minutes and not hours:
        return _("%(n)s 分钟") % {"n": extra_minutes}

    template = _("%(h)s 小时 %(m)s 分钟") if extra_minutes else _("%(h)s 小时")
    return template % {"h": hours, "m": extra_minutes}


def describe_lottery_rules() -> list[str]:
    """Return the published sentences that explain how an activity's seats are allotted by lottery."""
    return [
        _("报名不分先后，窗口报名和手机报名机会相同。名额充足时全部录取，不足时抽签。"),
        _("每人一支签，以前每落选一次就多一支。如有了名额却一次没来，也没请假，则恢复为一支。"),
        _("一起报名的人共用一个报名号，按第一人的签数抽签，一起录取或一起候补。"),
        _(
            "有人退出时，按候补顺序递补，名额不够则跳过。"
            "请在接到通知后一天内答复（电话通知不计休息日）。首场前未用完的预留名额也用于递补。"
        ),
    ]


def describe_lottery_algorithm() -> str:
    """Return the seat lottery's algorithm in words, for anybody who wants to write their own script."""
    return _(
        "每支签是一个 SHA-256 值，由抽签用语、校验码、报名号、"
        "签的序号（从 1 起）各占一行计算得出（UTF-8，末尾不换行）。每个报名号取最小值，"
        "从小到大排序；名额足够的录取，其余候补。"
    )


def describe_sign_up_consent() -> str:
    """Return the consent text of a sign-up without a card, which is stored with the consent."""
    return _(
        "报名即表示您同意社区使用姓名、门牌和电话核对身份并与您联系，以上信息不会公开。"
        "不满十四周岁的，请由家长代为报名。"
    )


def describe_unverified_sign_up_limit(limit: int | None) -> str:
    """Return the sentence on how many unverified sign-ups can hold a seat, or an empty string if all can."""
    if limit is None:
        return ""
    return _("最多 %(n)s 人可以先报名、后核对，其余报名经社区核对后才生效。") % {"n": limit}


def describe_unverified_helper_limit() -> str:
    """Return the sentence limiting unverified sign-ups for shifts, as a fraction since shifts vary in size."""
    return _("每场约四分之一的志愿者名额可以先报名、后核对。社区核实您是居民后，才会计算服务时长。")
