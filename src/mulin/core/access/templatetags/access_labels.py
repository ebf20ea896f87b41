"""The labels that the pages of accounts and cards choose by the state of a record."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _

from mulin.core.access.models import Card

register = template.Library()


@register.filter
def card_status(card: Card | None) -> str:
    """Name the state of a resident's newest card."""
    if not card:
        return _("未发放")
    if card.revoked_at:
        return _("已停用")
    if card.locked_at:
        return _("已锁定")
    return _("在用")
