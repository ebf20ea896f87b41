"""Retention periods of circulars, and of uploads whose form was never sent."""

from __future__ import annotations

from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.core.circulars.models import Circular, File
from mulin.core.circulars.queries import build_running_filter
from mulin.core.dates import to_local_date
from mulin.core.records import retention
from mulin.core.records.retention import RetentionCategory, compute_retention_cutoff

OVER_A_YEAR = 400  # a yearly circular is sent again from last year's


def _select_expired_circulars(now: datetime, days: int) -> QuerySet[Circular]:
    circulars = Circular.objects.filter(sent_at__lt=compute_retention_cutoff(now, days))
    return circulars.exclude(build_running_filter(to_local_date(now))).order_by("pk")


def _select_abandoned_files(now: datetime, days: int) -> QuerySet[File]:
    files = File.objects.filter(circular=None, answer=None, made_at__lt=compute_retention_cutoff(now, days))
    return files.defer("content").order_by("pk")


def register_retention() -> None:
    retention.register(
        RetentionCategory(
            name="sheets.collections",  # local rules are stored under this name
            title=_("街道下发及其回复和附件"),
            days=OVER_A_YEAR,
            source=_("供下一年照此再发；本地规定"),
            due=_select_expired_circulars,
            remove=retention.delete_rows,
        )
    )
    retention.register(
        RetentionCategory(
            name="circulars.uploads",
            title=_("上传后没有发出的附件"),
            days=1,
            source=_("填写完成后不再需要（个人信息保护法第十九条）"),
            due=_select_abandoned_files,
            remove=retention.delete_rows,
            most=1,
        )
    )
