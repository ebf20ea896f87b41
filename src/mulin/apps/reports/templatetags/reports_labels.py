"""The labels that the pages of a brief choose by the state of a record."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

register = template.Library()
_ROUND_RESULTS = {
    "solved": gettext_lazy("反映人确认已解决"),
    "unjudged": gettext_lazy("未评价"),
    "explained": gettext_lazy("已解释，未解决"),
    "again": gettext_lazy("问题复发"),
}


@register.filter
def round_result(result: str) -> str:
    """Say how one round of work on a matter ended."""
    if not result:
        return _("仍在办理")
    return str(_ROUND_RESULTS.get(result, _("反映人评为未解决")))


@register.simple_tag
def commitment_status(*, delivered_day: str, dropped: object) -> str:
    """Say whether a commitment was kept."""
    if delivered_day:
        return _("%(day)s办结") % {"day": delivered_day}
    if dropped:
        return _("承诺已取消")
    return _("尚未办结")


@register.simple_tag
def brief_next_step(*, published: object, waited: int, asked: object, matters: object) -> str:
    """Say what is to be done next with a brief; `waited` counts the days since it was published."""
    if published:
        sentence = ngettext(
            "已公布 %(waited)s 天，待%(asked)s答复，收到后请登记。",
            "已公布 %(waited)s 天，待%(asked)s答复，收到后请登记。",
            waited,
        )
        return sentence % {"waited": waited, "asked": asked}

    if matters:
        return _("请核对内容和依据，然后公布。")

    return _("请先选择依据事项。")
