"""The sentences that care's pages choose by the state of a record."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.care.models import FollowUp, Pair

register = template.Library()
_CALL_AT_ONCE = gettext_lazy("马上给两边打电话，打不通就上门。人有危险，先打 120、119 或 110。")
_ADVICE = {
    "danger": _CALL_AT_ONCE,
    "nobody": _CALL_AT_ONCE,
    "unreached": gettext_lazy("再打电话或上门，问问家属和邻居。怀疑人在屋里，马上打 110。"),
    "help": gettext_lazy("今天就问清需要什么，安排好。人有危险，先打 120、119 或 110。"),
    "missing": gettext_lazy("联系家属、邻居、物业和附近医院。仍无下落，或者怀疑人在屋里，马上打 110。"),
    "open": gettext_lazy("打电话问两位是不是平安。只是忘了扫码的，请补记签退。"),
    "denied": gettext_lazy("两边分开问一问。真的没有去，就尽快约一次，再问本人要不要换人。"),
    "found": gettext_lazy("问帮扶人是什么事。要办的登记为诉求，情况变了的重新评估。"),
    "resumed": gettext_lazy("上次说的消息是错的。请赔个不是，告诉两边结对照旧。"),
}


@register.filter
def follow_up_advice(follow_up: FollowUp, pair: Pair | None) -> str:
    """Say what a worker should do about a follow-up."""
    if follow_up.kind in _ADVICE:
        return str(_ADVICE[follow_up.kind])
    if pair and pair.person and pair.person.left_on:
        return _("这位邻居搬走或者去世了。请今天亲口告诉帮扶人，免得到了门口才知道。")
    return _("请今天亲口告诉两边，再看看这一户有没有人接。")


@register.filter
def follow_up_status(follow_up: FollowUp) -> str:
    """Give a follow-up's result, or else who has taken it."""
    if follow_up.done_at:
        return follow_up.get_result_display()
    if follow_up.owner:
        return _("由%(name)s当天办") % {"name": follow_up.owner.display_name}
    return _("未认领")


@register.filter
def awaited_answer(pair: Pair) -> str:
    """Say what a proposed pair is waiting for."""
    if pair.home_yes_at and pair.helper_yes_at:
        return _("双方都愿意。帮扶人现在户数满了，等原来的一户有人接了就开始。")
    if pair.home_yes_at:
        return _("等帮扶人答复。")
    if pair.helper_yes_at:
        return _("等帮扶对象答复。")
    return _("等双方答复。")


@register.simple_tag
def pairing_quality(*, guessed: bool, proven: bool) -> str:
    """Say how good the result of a pairing run is known to be."""
    if guessed:
        return _("按住址远近排的，没有算步行时间。")
    if proven:
        return _("证明过：没有更好的配法。")
    return _("为了少拆散熟悉的人，没有全部重新配。")


@register.simple_tag
def helper_change(home: object, left: object, joins: object) -> str:
    """Say which helper leaves a home and which one joins it."""
    names = {"home": home, "left": left, "joins": joins}
    if left and joins:
        return _("%(home)s：从%(left)s换到%(joins)s") % names
    if joins:
        return _("%(home)s：有了%(joins)s") % names
    return _("%(home)s：%(left)s走了，还没有人接") % names
