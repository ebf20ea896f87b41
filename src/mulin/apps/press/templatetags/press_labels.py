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
        return _("设定于%(day)s。") % {"day": chosen_day}
    return _("尚未设定，当前使用默认标识。")


@register.simple_tag
def article_next_step(state: str, *, praise: Praise | None, review_day: str) -> str:
    """Say what is to be done next with an article."""
    if state == "review":
        return _("请审阅正文后发布或退回修改。")
    if state == "published":
        return _("须在%(day)s当天完成补审。如有错误，请更正或撤稿。") % {"day": review_day}
    if praise and not praise.agreed_at:
        return _("征求被表扬人同意")
    return _("请修改定稿后提交审核。")
