"""The labels that the pages of reports and rates choose by a code."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

register = template.Library()
_OWN_ACTIONS = {
    "show": gettext_lazy("同意给大家看"),
    "hide": gettext_lazy("不再给大家看"),
    "confirm": gettext_lazy("没记错，是我说的"),
    "forget": gettext_lazy("收回并删掉原话"),
    "withdraw": gettext_lazy("收回我说的话"),
}
_OWN_ACTION_EFFECTS = {
    "show": gettext_lazy("您的原话会出现在这件事的公开页面上，不带姓名。随时可以改主意。"),
    "hide": gettext_lazy("原话会从公开页面上拿下来。"),
    "confirm": gettext_lazy("社工替您记的话，您看过了，没有记错。记错了就补充几句，两边都会留着。"),
    "forget": gettext_lazy("原话和您留的姓名电话会彻底删掉，谁也找不回来。台账里只留下“应本人要求，原话已删除”。"),
    "withdraw": gettext_lazy("收回以后，社区不再按您的话去办；别的邻居也说过的事会接着办。"),
}
_RATE_QUESTIONS = {
    "answered": gettext_lazy("按时答复了没有"),
    "solved": gettext_lazy("解决了没有"),
    "satisfied": gettext_lazy("满意不满意"),
}
_RATE_GOOD_LABELS = {
    "answered": gettext_lazy("按时的"),
    "solved": gettext_lazy("解决了的"),
    "satisfied": gettext_lazy("满意的"),
}
_RATE_BAD_LABELS = {
    "answered": gettext_lazy("没有按时的"),
    "solved": gettext_lazy("没有解决的"),
    "satisfied": gettext_lazy("不满意的"),
}
_RATE_SENTENCES = {
    "answered": gettext_lazy("到了时限或已经答复的 %(n)s 件里，%(good)s 件按时答复了。"),
    "solved": gettext_lazy("反映人评过的 %(n)s 件里，%(good)s 件说解决了。"),
    "satisfied": gettext_lazy("说了满不满意的 %(n)s 件里，%(good)s 件过半的人满意。"),
}
_RATE_GOOD_COUNTS = {
    "answered": gettext_lazy("按时的 %(n)s 件"),
    "solved": gettext_lazy("解决了的 %(n)s 件"),
    "satisfied": gettext_lazy("满意的 %(n)s 件"),
}


@register.filter
def own_action_label(action: str) -> str:
    """Name what a resident is about to do with her own report."""
    return str(_OWN_ACTIONS[action])


@register.filter
def own_action_effect(action: str) -> str:
    """Tell a resident what that action will do."""
    return str(_OWN_ACTION_EFFECTS[action])


@register.filter
def rate_question(rate: str) -> str:
    """Give the question that one of the three rates answers."""
    return str(_RATE_QUESTIONS[rate])


@register.filter
def rate_good_label(rate: str) -> str:
    """Name the matters that count for a rate."""
    return str(_RATE_GOOD_LABELS[rate])


@register.filter
def rate_bad_label(rate: str) -> str:
    """Name the matters that count against a rate."""
    return str(_RATE_BAD_LABELS[rate])


@register.simple_tag
def rate_sentence(rate: str, total: int, good: int) -> str:
    """Say from which counts a rate is computed."""
    return _RATE_SENTENCES[rate] % {"n": total, "good": good}


@register.simple_tag
def rate_good_count(rate: str, good: int) -> str:
    """Count the matters that count for a rate."""
    return _RATE_GOOD_COUNTS[rate] % {"n": good}


@register.simple_tag
def rate_silent_count(rate: str, silent: int, *, for_staff: bool) -> str:
    """Count the matters that had no answer or no assessment."""
    if rate == "answered":
        return _("一直没有答复 %(n)s 件") % {"n": silent}
    if for_staff:
        return _("未评价 %(n)s 件") % {"n": silent}
    if rate == "satisfied":
        return _("没说满不满意 %(n)s 件") % {"n": silent}
    return _("没有人来评 %(n)s 件") % {"n": silent}


@register.simple_tag
def say_title(meeting: object, send: str) -> str:
    """Give the title of the form on which a resident reports something or writes to a meeting."""
    if not meeting:
        return _("有事找社区")
    if send == "item":
        return _("提个议题")
    return _("来不了，捎句话")


@register.simple_tag
def confirmation_status(*, confirmed_day: str, by_another_hand: bool) -> str:
    """Say when a resident confirmed the words that somebody wrote down for her."""
    if confirmed_day:
        return confirmed_day
    if by_another_hand:
        return _("还没有")
    return _("自己写的")
