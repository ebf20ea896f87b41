"""The retention period of pairing runs, which name nobody."""

from __future__ import annotations

from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy

from mulin.apps.care.models import Run
from mulin.core.records import retention
from mulin.core.records.retention import RetentionCategory, compute_retention_cutoff

TWO_YEARS = 731
LEGAL_BASIS = gettext_lazy("处理目的实现后不再保存（个人信息保护法第十九条），具体天数由本地设定")


def _select_expired_pairing_runs(now: datetime, days: int) -> QuerySet[Run]:
    return Run.objects.filter(made_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def register_retention() -> None:
    retention.register(
        RetentionCategory(
            name="care.runs",
            title=gettext_lazy("结对方案"),
            days=TWO_YEARS,
            source=LEGAL_BASIS,
            due=_select_expired_pairing_runs,
            remove=retention.delete_rows,
        )
    )
