"""The labels that shared components choose by a state."""

from __future__ import annotations

from datetime import date

from django import template
from django.utils import dateformat
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.i18n.date_formats import format_month
from mulin.core.i18n.language import is_english_active
from mulin.core.laws import Provision
from mulin.portal.templatetags.mulin import day

register = template.Library()
_STEP_STATES = {"done": gettext_lazy("（已完成）"), "now": gettext_lazy("（进行中）")}


@register.filter
def provision_ground(provision: Provision) -> str:
    """Say whether a rule is law, local custom, or not yet checked against its source."""
    if provision.law:
        ground = {"source": provision.source, "day": day(provision.law.since, "year")}
        return _("法定要求：%(source)s，%(day)s起施行") % ground
    if provision.checked:
        return _("本地做法，非法定要求")
    return _("尚未与原文核对")


@register.filter
def step_status(state: str) -> str:
    """Tell a screen reader whether a step is done, under way or still to come."""
    return str(_STEP_STATES.get(state, _("（未开始）")))


@register.filter
def month_or_today(event_day: date, today: date) -> str:
    """Give the word above the day's number on a calendar leaf."""
    if event_day == today:
        return _("今天")
    return format_month(event_day)


@register.filter
def day_badge(notice_day: date, today: date) -> str:
    """Give a coming day in a word: today, tomorrow, its weekday within a week, or else its date."""
    days_ahead = (notice_day - today).days
    if days_ahead >= 7:
        return dateformat.format(notice_day, "j M" if is_english_active() else "n/j")

    near_days = {0: _("今天"), 1: _("明天")}
    return near_days.get(days_ahead) or dateformat.format(notice_day, "D").replace("星期", "周")
