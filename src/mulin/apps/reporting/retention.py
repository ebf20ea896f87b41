"""How long mandatory reports are kept."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.reporting.models import Report
from mulin.core.records import retention
from mulin.core.records.sealed_texts import erase_sealed_text

THIRTY_YEARS = 10_958


def _list_expired_reports(now: datetime, days: int) -> QuerySet[Report]:
    return (
        Report.objects.filter(closed_at__lt=retention.compute_retention_cutoff(now, days))
        .select_related("words", "outcome")
        .order_by("pk")
    )


def _shred_and_delete_reports(rows: Sequence[Report], now: datetime) -> int:
    for report in rows:
        for sealed_text in filter(None, (report.words, report.outcome)):
            erase_sealed_text(sealed_text, now=now)
    return retention.delete_rows(rows, now)


def register_retention() -> None:
    retention.register(
        retention.RetentionCategory(
            name="reporting.reports",
            title=_("强制报告"),
            days=THIRTY_YEARS,
            source=_("参照救助材料保存三十年，年限为本地规定"),
            due=_list_expired_reports,
            remove=_shred_and_delete_reports,
            archive=True,
        )
    )
