"""The labels that the pages of a brief choose by the state of a record."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

register = template.Library()
_ROUND_RESULTS = {
    "solved": gettext_lazy("反映人说解决了"),
    "unjudged": gettext_lazy("没有人来评"),
    "explained": gettext_lazy("说明了办不了"),
    "again": gettext_lazy("后来又坏了"),
}


@register.filter
def round_result(result: str) -> str:
    """Say how one round of work on a matter ended."""
    if not result:
        return _("还在办")
    return str(_ROUND_RESULTS.get(result, _("反映人说没有解决")))


@register.simple_tag
def commitment_status(*, delivered_day: str, dropped: object) -> str:
    """Say whether a commitment was kept."""
    if delivered_day:
        return _("%(day)s办完") % {"day": delivered_day}
    if dropped:
        return _("后来没有办")
    return _("还没有办完")


@register.simple_tag
def brief_next_step(*, published: object, waited: int, asked: object, matters: object) -> str:
    """Say what is to be done next with a brief; `waited` counts the days since it was published."""
    if published:
        sentence = ngettext(
            "已公布 %(waited)s 天，等%(asked)s答复。收到后请登记。",
            "已公布 %(waited)s 天，等%(asked)s答复。收到后请登记。",
            waited,
        )
        return sentence % {"waited": waited, "asked": asked}
    if matters:
        return _("请核对内容和依据，然后公布。")
    return _("请先选择作为依据的事项。")
