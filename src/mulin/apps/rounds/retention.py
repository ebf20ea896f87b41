"""Retention of rounds: each has a period of its own, and those of earlier versions keep the common one."""

from __future__ import annotations

from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.rounds.models import Round
from mulin.core.dates import to_local_date
from mulin.core.records import retention
from mulin.core.records.retention import RetentionCategory, compute_retention_cutoff

TWO_YEARS = 731


def _select_expired_rounds(now: datetime, days: int) -> QuerySet[Round]:
    cutoff = to_local_date(compute_retention_cutoff(now, days))
    return Round.objects.filter(keep_until__lte=cutoff).order_by("pk")


def _select_expired_earlier_rounds(now: datetime, days: int) -> QuerySet[Round]:
    cutoff = to_local_date(compute_retention_cutoff(now, days))
    return Round.objects.filter(keep_until=None, due_on__lt=cutoff).order_by("pk")


def register_retention() -> None:
    retention.register(
        RetentionCategory(
            name="rounds.answers",
            title=_("超过保存期限的上门任务"),
            days=1,
            source=_("保存期限在创建任务时设定，期满次日删除（个人信息保护法第十九条）"),
            due=_select_expired_rounds,
            remove=retention.delete_rows,
            most=1,  # an administrator cannot set a longer delay
        )
    )
    retention.register(
        RetentionCategory(
            name="care.rounds",
            title=_("走访和电话名单"),
            days=TWO_YEARS,
            source=_("处理目的实现后不再保存（个人信息保护法第十九条），具体天数由本地设定"),
            due=_select_expired_earlier_rounds,
            remove=retention.delete_rows,
        )
    )
