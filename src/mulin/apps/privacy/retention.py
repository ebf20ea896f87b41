"""How long assessments, approvals and audits are kept."""

from __future__ import annotations

from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.privacy.models import Sheet
from mulin.core.records import retention

THREE_YEARS = 1096


def _list_expired_compliance_sheets(now: datetime, days: int) -> QuerySet[Sheet]:
    return Sheet.objects.filter(decided_at__lt=retention.compute_retention_cutoff(now, days)).order_by("pk")


def register_retention() -> None:
    law = _("个人信息保护法第五十六条，至少三年")
    retention.register(
        retention.RetentionCategory(
            name="privacy.sheets",
            title=_("评估、审批和审计表"),
            days=THREE_YEARS,
            source=law,
            due=_list_expired_compliance_sheets,
            remove=retention.delete_rows,
            floor=THREE_YEARS,
            floor_source=law,
            archive=True,
        )
    )
