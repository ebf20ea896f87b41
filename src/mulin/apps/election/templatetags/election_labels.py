"""The labels that an election's pages choose by the state of a record."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _

register = template.Library()


@register.simple_tag
def unvetted_candidate(*, lapsed: bool, recommends: bool) -> str:
    """Say why a nominee is not on the ballot yet."""
    if lapsed:
        return _("须重新审查")
    if recommends:
        return _("尚非正式候选人")
    return _("待审查")
