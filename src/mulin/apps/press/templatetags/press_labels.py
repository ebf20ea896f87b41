"""The sentences that the newspaper's staff pages choose by the state of a record."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _

from mulin.apps.press.models import Praise

register = template.Library()


@register.simple_tag
def branding_status(*, trying: object, chosen_day: str) -> str:
    """Say whether the colours and logo shown are a preview, chosen, or the default."""
    if trying:
        return _("预览，尚未启用。")
    if chosen_day:
        return _("%(day)s 定的。") % {"day": chosen_day}
    return _("尚未设定，当前使用默认标识。")


@register.simple_tag
def article_next_step(state: str, *, praise: Praise | None, review_day: str) -> str:
    """Say what is to be done next with an article."""
    if state == "review":
        return _("审阅正文，再发布或退回修改。")
    if state == "published":
        return _("%(day)s当天要看完。有错就更正或者撤下。") % {"day": review_day}
    if praise and not praise.agreed_at:
        return _("征求被表扬人同意")
    return _("修改定稿以后，提交审核。")
