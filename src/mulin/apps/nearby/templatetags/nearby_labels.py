"""The labels that the pages of the walking circle choose by a result."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

register = template.Library()
_RECOMPUTE_LABELS = {"never": gettext_lazy("排除后重算"), "must": gettext_lazy("指定后重算")}


@register.simple_tag
def preview_pace(kind: str, hours: object) -> str:
    """Say at whose pace the effect of a correction of the map was computed."""
    if kind == "ramp":
        return _("按轮椅通行计算。")
    if kind == "gate" and hours:
        return _("按老年人步速计算，并假定该出入口已关闭。")
    return _("按老年人步速计算。")


@register.simple_tag
def walking_time(minutes: int | None, *, facility: object, unplaced: object) -> str:
    """Give the minutes to the nearest facility, or say why there are none."""
    if unplaced:
        return _("暂无数据")
    if facility:
        return _("%(n)s 分钟") % {"n": minutes}
    return _("附近暂无")


@register.simple_tag
def walking_time_range(nearest: int | None, farthest: int | None) -> str:
    """Give the range of minutes that an area's homes need; None is out of reach."""
    if nearest is None:
        return _("超过 45 分钟")
    if farthest is None:
        return ngettext("%(a)s 分钟以上", "%(a)s 分钟以上", nearest) % {"a": nearest}
    if nearest == farthest:
        return ngettext("%(a)s 分钟", "%(a)s 分钟", nearest) % {"a": nearest}
    return _("%(a)s–%(b)s 分钟") % {"a": nearest, "b": farthest}


@register.filter
def recompute_label(change: str) -> str:
    """Name the button that computes a siting study again after one change."""
    return str(_RECOMPUTE_LABELS.get(change, _("迁走后重算")))
