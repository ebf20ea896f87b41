"""Formatted times and standard sentences shared by an activity's pages and PDFs."""

from __future__ import annotations

from datetime import date, datetime

from django.utils import dateformat
from django.utils.translation import gettext as _

from mulin.core.dates import ZONE, to_local_date
from mulin.core.i18n.language import format_short_date, is_english_active


def format_time_range(starts: datetime, ends: datetime) -> str:
    """Format two times of day as "09:00–11:00" in local time."""
    return f"{starts.astimezone(ZONE):%H:%M}–{ends.astimezone(ZONE):%H:%M}"


def format_day_with_weekday(day: date) -> str:
    """Format a date with its weekday, such as 11月24日 星期二."""
    return f"{format_short_date(day)} {dateformat.format(day, 'l')}"


def format_weekday_and_time(at: datetime) -> str:
    """Format a date and time with the weekday, such as 11月24日 星期二 17:00."""
    return f"{format_day_with_weekday(to_local_date(at))} {at.astimezone(ZONE):%H:%M}"


def describe_sub_activity_sign_up(title: str, places: int | None, closes_at: datetime | None, now: datetime) -> str:
    """Return the sentence saying that a part of a festival requires sign-up, and until when."""
    if not (places and closes_at):
        return _("“%(title)s”要先报名。") % {"title": title}
    said = {"title": title, "n": places, "until": format_weekday_and_time(closes_at)}
    if closes_at <= now:
        return _("“%(title)s”只有报上名的能参加；报名已经截止，现在报要看有没有空位。") % said
    return _("“%(title)s”要先报名：%(n)s 个名额，报名到 %(until)s，人多就抽签。") % said


def format_day_and_hours(starts: datetime, ends: datetime) -> str:
    """Format an occasion's day and hours, such as 11月24日 星期二 09:00–11:00."""
    return f"{format_day_with_weekday(to_local_date(starts))} {format_time_range(starts, ends)}"


def format_date_with_year(day: date) -> str:
    """Format a date with its year, for documents that are kept."""
    return dateformat.format(day, "j F Y" if is_english_active() else "Y年n月j日")


def format_duration(minutes: int) -> str:
    """Format minutes as hours and minutes, such as 2 小时 30 分钟."""
    whole, rest = divmod(minutes, 60)
    if rest and not whole:
        return _("%(n)s 分钟") % {"n": rest}
    said = {"h": whole, "m": rest}
    return _("%(h)s 小时 %(m)s 分钟") % said if rest else _("%(h)s 小时") % said


def describe_lottery_rules() -> list[str]:
    """Return the published sentences that explain how an activity's seats are allotted by lottery."""
    return [
        _("先报后报一样，窗口报和手机报一样。名额够，人人都有；不够，就抽签。"),
        _("每人一支签；以前每没抽中一次，多一支。有名额却一次没来、也没说一声的，重新从一支算起。"),
        _("一起报名的算一个号，按头一位的签数抽，要么都进，要么都候补。"),
        _(
            "有人退出，名额给候补里头一个坐得下的，接到通知一天之内回话；电话通知的，不算休息日。"
            "留出的名额到头一次前还空着，也给候补。"
        ),
    ]


def describe_lottery_algorithm() -> str:
    """Return the seat lottery's algorithm in words, for anybody who wants to write their own script."""
    return _(
        "每支签是一个 SHA-256：抽签的话、校验码、报名号、第几支（从 1 起），各占一行，UTF-8，末尾不换行。"
        "每个号取最小的一支，从小到大排；坐得下的进，坐不下的候补。"
    )


def describe_sign_up_consent() -> str:
    """Return the consent text of a sign-up without a card, which is stored with the consent."""
    return _("报名就是同意社区用姓名、门牌和电话核对身份、联系您。这些都不公开。不满十四周岁的，请由家长来报。")


def describe_unverified_sign_up_limit(limit: int | None) -> str:
    """Return the sentence on how many unverified sign-ups can hold a seat, or an empty string if all can."""
    if limit is None:
        return ""
    return _("为了防止冒名占位，还没核对的报名最多先算 %(n)s 位；后面的，社区核对以后就算。") % {"n": limit}


def describe_unverified_helper_limit() -> str:
    """Return the sentence limiting unverified sign-ups for shifts, as a fraction since shifts vary in size."""
    return _("还没核对的报名，最多先占一场帮手的四分之一（不足一位算一位，不占满）。核对是居民以后才记时间。")
