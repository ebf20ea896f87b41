"""The labels that deliberation's pages choose by the state of a record."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _

from mulin.apps.deliberation.models import Duty
from mulin.apps.deliberation.queries.duties import find_draft_url
from mulin.core.records.models import Thread

register = template.Library()


@register.filter
def duty_status(duty: Duty) -> str:
    """Return the status of a duty (a task assigned by a resolution) that cannot be reported as done now.

    A resolution goes through the states passed, posted, in force, delivered and evaluated, unless it is revoked. A duty
    can be reported only while the resolution is in force, and its page then shows a form instead of this status.
    """
    if duty.done_at:
        return _("已办结")
    if duty.resolution.state == "revoked":
        return _("已撤销")
    if duty.resolution.in_force_at:  # it was in force, and is now delivered or evaluated
        return _("无法办理")
    return _("待生效")


@register.filter
def draft_url(thread: Thread) -> str:
    """Return the address of a thread that is a lease or a payout, else ""."""
    return find_draft_url(thread.kind, thread.number)
