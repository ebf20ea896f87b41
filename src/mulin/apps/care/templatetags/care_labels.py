"""The sentences that care's pages choose by the state of a record."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.care.models import URGENT, FollowUp, Pair
from mulin.core.people.rules.presence import describe_departure, has_departed

register = template.Library()
_CALL_AT_ONCE = gettext_lazy("请立即致电双方，联系不上请上门查看。如有危险，先拨打 120、119 或 110。")
_ADVICE = {
    "danger": _CALL_AT_ONCE,
    "nobody": _CALL_AT_ONCE,
    "unreached": gettext_lazy("请再次致电或上门，并询问家属和邻居。如怀疑人在屋内，请立即拨打 110、120 或 119。"),
    "help": gettext_lazy("请当天了解需求并作出安排。如有危险，先拨打 120、119 或 110。"),
    "missing": gettext_lazy("请联系家属、邻居、物业和附近医院。如仍无下落或怀疑人在屋内，请立即拨打 110、120 或 119。"),
    "open": gettext_lazy("请致电确认双方是否平安。如只是忘记记录，请补记签退。"),
    "denied": gettext_lazy("请分别向双方了解情况。如确未上门，请尽快安排走访，并询问居民是否换人。"),
    "found": gettext_lazy("请向帮扶人了解情况。需要办理的登记为诉求，情况有变的重新评估。"),
    "withdrawn": gettext_lazy("紧急待办已结束。请向帮扶人核实是否误报，并告知已联系过的家属和同事。"),
    "resumed": gettext_lazy("此前的通知有误，请向双方致歉并告知结对不变。"),
}


@register.filter
def follow_up_advice(follow_up: FollowUp, pair: Pair | None) -> str:
    """Say what a worker should do about a follow-up."""
    if follow_up.kind in URGENT and has_departed(follow_up.person):
        return _("%(departure)s请核实后登记结果。") % {"departure": describe_departure(follow_up.person)}
    if follow_up.kind in _ADVICE:
        return str(_ADVICE[follow_up.kind])
    if pair and has_departed(pair.person):
        return _("该居民已迁出或去世。请今天亲自告知帮扶人，以免其上门后才得知。")
    if pair and has_departed(pair.helper.person):
        return _("帮扶人已迁出或去世。请今天亲自告知该居民，并确认是否有人接替。")
    return _("请今天亲自告知双方，并确认该户是否有人接替。")


@register.filter
def follow_up_status(follow_up: FollowUp, handler_name: str) -> str:
    """Give a follow-up's result, or else who handles it."""
    if follow_up.done_at:
        return follow_up.get_result_display()
    if handler_name:
        return _("由%(name)s当天处理") % {"name": handler_name}
    return _("未认领")


@register.filter
def awaited_answer(pair: Pair) -> str:
    """Say what a proposed pair is waiting for."""
    if pair.home_yes_at and pair.helper_yes_at:
        return _("双方已同意。帮扶人目前户数已满，待其中一户有人接替后开始结对。")
    if pair.home_yes_at:
        return _("待帮扶人答复。")
    if pair.helper_yes_at:
        return _("待帮扶对象答复。")
    return _("待双方答复。")


@register.simple_tag
def pairing_quality(*, guessed: bool, proven: bool) -> str:
    """Say how good the result of a pairing run is known to be."""
    if guessed:
        return _("按住址远近配对，未计算步行时间。")
    if proven:
        return _("经计算验证为最优方案。")
    return _("为尽量保留现有结对，未全部重新配对。")


@register.simple_tag
def helper_change(home: object, left: object, joins: object) -> str:
    """Say which helper leaves a home and which one joins it."""
    names = {"home": home, "left": left, "joins": joins}
    if left and joins:
        return _("%(home)s：由%(left)s换为%(joins)s") % names
    if joins:
        return _("%(home)s：新增帮扶人%(joins)s") % names
    return _("%(home)s：%(left)s退出，暂无人接替") % names
