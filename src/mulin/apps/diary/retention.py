"""The retention period of diaries."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy

from mulin.apps.diary.models import DiaryEntry
from mulin.apps.diary.search import DIARY
from mulin.core.records import retention, search
from mulin.core.records.retention import RetentionCategory, compute_retention_cutoff

TEN_YEARS = 3653


def _select_expired_diary_entries(now: datetime, days: int) -> QuerySet[DiaryEntry]:
    return DiaryEntry.objects.filter(heard_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _delete_diary_entries(rows: Sequence[DiaryEntry], now: datetime) -> int:
    search.remove_from_search_index(DIARY, [entry.pk for entry in rows])
    DiaryEntry.objects.filter(pk__in=[entry.pk for entry in rows]).delete()
    return len(rows)


def register_retention() -> None:
    legal_basis = gettext_lazy("本地设定为两届居委会任期（个人信息保护法第十九条要求尽量缩短）")
    retention.register(
        RetentionCategory(
            name="voice.diary",
            title=gettext_lazy("社工的民情日记"),
            days=TEN_YEARS,
            source=legal_basis,
            due=_select_expired_diary_entries,
            remove=_delete_diary_entries,
        )
    )
