"""The labels that the time bank's staff pages choose by the state of a record."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.timebank.models import Help

register = template.Library()
_NEXT_STEPS = {
    "planned": gettext_lazy("服务结束后，按服务单登记实际时间。"),
    "given": gettext_lazy("向服务对象核实后确认。"),
    "held": gettext_lazy("记录异常，请核实后复核。"),
}


@register.filter
def help_recipient(row: Help) -> str:
    """Name whom the help is for.

    Help without a `served` person is either work for the community or a volunteer's offer that still awaits a
    recipient. Only the former has been scheduled.
    """
    if row.served:
        return row.served.name

    is_scheduled = row.helper and row.planned_from
    if is_scheduled:
        return _("社区")
    return _("待安排")


@register.simple_tag
def help_next_step(row: Help, worth: str) -> str:
    """Say what is to be done next with a record of help; `worth` is the time that it would earn."""
    if row.objected_at:
        return _("向双方核实，再处理异议。")
    if row.state == "confirmed":
        return _("按约定时间和实际时间，可计 %(time)s。") % {"time": worth}
    return str(_NEXT_STEPS.get(row.state, _("安排合适的人选并约定时间。")))
