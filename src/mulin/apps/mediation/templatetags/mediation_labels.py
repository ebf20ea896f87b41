"""The labels that a mediation's pages choose by its state."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _

from mulin.apps.mediation.rules import MediationState

register = template.Library()


@register.simple_tag
def party_status(state: MediationState, order: int, answer: str) -> str:
    """Tell the parties whether a party has received the agreement or, before the signing, that party's answer."""
    if order in state.copy_holders:
        return _("已领取协议书")
    if state.signed_on:
        return _("未领取协议书")
    return answer


@register.simple_tag
def party_status_for_staff(state: MediationState, order: int, answer: str) -> str:
    """Tell staff whether the agreement was served on a party or, before the signing, that party's answer."""
    if order in state.copy_holders:
        return _("协议已送达")
    if state.signed_on:
        return _("协议待送达")
    return answer
