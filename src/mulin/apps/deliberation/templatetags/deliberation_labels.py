"""The labels that deliberation's pages choose by the state of a record."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _

from mulin.apps.deliberation.models import Duty

register = template.Library()


@register.filter
def duty_status(duty: Duty) -> str:
    """Name the state of a resolved task on which nobody can work now."""
    if duty.done_at:
        return _("已办结")
    if duty.resolution.state == "revoked":
        return _("已撤销")
    if duty.resolution.in_force_at:
        return _("无法办理")
    return _("待生效")
