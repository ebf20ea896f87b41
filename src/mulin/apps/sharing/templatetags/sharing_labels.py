"""The labels that the catalogue chooses by the state of a copy."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _

register = template.Library()


@register.simple_tag
def copy_status(state: str, *, due_day: str, taken: object) -> str:
    """Say whether a copy is lent or reserved; otherwise name its state."""
    if due_day:
        return _("已借出，%(day)s到期") % {"day": due_day}
    if taken:
        return _("已被预约")
    return state
