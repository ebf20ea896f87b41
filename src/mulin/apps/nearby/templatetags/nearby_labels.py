"""The labels that the pages of the walking circle choose by a result."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from mulin.apps.nearby.queries.walking_times import NearestFacility

register = template.Library()
_RECOMPUTE_LABELS = {"never": gettext_lazy("排除后重算"), "must": gettext_lazy("指定后重算")}


@register.simple_tag
def walking_time(nearest: NearestFacility) -> str:
    """Give the minutes to the nearest facility, or say why there are none."""
    if nearest.unmapped_facility:
        return _("暂无数据")
    return str(nearest.time) if nearest.facility else _("附近暂无")


@register.simple_tag
def walking_time_range(nearest: int | None, farthest: int | None, *, estimated: bool = False) -> str:
    """Give the range of minutes that an area's homes need; None is out of reach."""
    if nearest is None:
        return _("附近暂无") if estimated else _("超过 45 分钟")
    if estimated and farthest is None:
        return _("估计 %(a)s 分钟以上") % {"a": nearest}
    if estimated:
        return _("估计 %(a)s～%(b)s 分钟") % {"a": nearest, "b": farthest}
    if farthest is None:
        return ngettext("%(a)s 分钟以上", "%(a)s 分钟以上", nearest) % {"a": nearest}
    if nearest == farthest:
        return ngettext("%(a)s 分钟", "%(a)s 分钟", nearest) % {"a": nearest}
    return _("%(a)s–%(b)s 分钟") % {"a": nearest, "b": farthest}


@register.filter
def recompute_label(change: str) -> str:
    """Name the button that computes a siting study again after one change."""
    return str(_RECOMPUTE_LABELS.get(change, _("迁走后重算")))
