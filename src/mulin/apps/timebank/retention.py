"""Retention periods for the free text of help requests, and for card applications."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.timebank.models import Application, Help
from mulin.core.records import retention
from mulin.core.records.retention import RetentionCategory, compute_retention_cutoff

HALF_A_YEAR = 184  # days


def _select_help_with_expired_text(now: datetime, days: int) -> QuerySet[Help]:
    return (
        Help.objects.filter(decided_at__lt=compute_retention_cutoff(now, days), objected_at=None)
        .exclude(words="", objection_words="")
        .order_by("pk")
    )


def _erase_help_record_texts(rows: Sequence[Help], now: datetime) -> int:
    return Help.objects.filter(pk__in=[help_session.pk for help_session in rows]).update(words="", objection_words="")


def _select_expired_applications(now: datetime, days: int) -> QuerySet[Application]:
    return Application.objects.filter(decided_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _delete_card_applications(rows: Sequence[Application], now: datetime) -> int:
    applications = Application.objects.filter(pk__in=[application.pk for application in rows])
    deleted_count, _counts_by_model = applications.delete()
    return deleted_count


def register_retention() -> None:
    source = _("服务完成后不再需要保存（个人信息保护法第十九条），具体天数由本地设定")
    retention.register(
        RetentionCategory(
            name="timebank.words",
            title=_("求助时填写的说明"),
            days=HALF_A_YEAR,
            source=source,
            due=_select_help_with_expired_text,
            remove=_erase_help_record_texts,
        )
    )
    retention.register(
        RetentionCategory(
            name="timebank.applications",
            title=_("储蓄卡申请（申请公益时长、转赠亲属等）"),
            days=HALF_A_YEAR,
            source=source,
            due=_select_expired_applications,
            remove=_delete_card_applications,
        )
    )
