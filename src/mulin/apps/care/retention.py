"""Retention periods of care."""

from __future__ import annotations

from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.models import Ask, Assessment, Emergency, Pair, Run
from mulin.core.dates import to_local_date
from mulin.core.places.queries import build_village_filter
from mulin.core.records import retention
from mulin.core.records.retention import RetentionCategory, compute_retention_cutoff
from mulin.core.records.retention_laws import VILLAGES_EXEMPT

YEAR = 366
TWO_YEARS = 731
THIRTY_YEARS = 10_958
_LEGAL_BASIS = _("处理目的实现后不再保存（个人信息保护法第十九条），具体天数由本地设定")


def _build_ended_before_filter(cutoff: datetime) -> Q:
    return Q(ended_at__lt=cutoff) | Q(person__left_on__lt=to_local_date(cutoff))


def _select_expired_assessments(now: datetime, days: int) -> QuerySet[Assessment]:
    # Villages must keep welfare records for thirty years, whatever period is configured.
    village_cutoff = compute_retention_cutoff(now, THIRTY_YEARS)
    may_be_deleted = ~build_village_filter("person__place_path") | _build_ended_before_filter(village_cutoff)
    has_expired = _build_ended_before_filter(compute_retention_cutoff(now, days))
    return Assessment.objects.filter(has_expired, may_be_deleted).order_by("pk")


def _select_expired_pairs(now: datetime, days: int) -> QuerySet[Pair]:
    ended_pairs = Pair.objects.filter(state=Pair.State.ENDED, ended_at__lt=compute_retention_cutoff(now, days))
    # Villages must keep welfare records for thirty years, whatever period is configured.
    village_cutoff = compute_retention_cutoff(now, THIRTY_YEARS)
    return ended_pairs.exclude(build_village_filter("person__place_path"), ended_at__gte=village_cutoff).order_by("pk")


def _select_expired_pairing_runs(now: datetime, days: int) -> QuerySet[Run]:
    return Run.objects.filter(made_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _select_expired_contact_requests(now: datetime, days: int) -> QuerySet[Ask]:
    return Ask.objects.filter(asked_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _select_expired_emergency_accesses(now: datetime, days: int) -> QuerySet[Emergency]:
    return Emergency.objects.filter(opened_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def register_retention() -> None:
    welfare_basis = _("帮困救助材料保存三十年（村级档案管理办法附表）")
    retention.register(
        RetentionCategory(
            name="care.assessments",
            title=_("历史帮扶评估"),
            days=THIRTY_YEARS,
            source=welfare_basis,
            due=_select_expired_assessments,
            remove=retention.delete_rows,
            archive=True,
            exempt=VILLAGES_EXEMPT,
        )
    )
    retention.register(
        RetentionCategory(
            name="care.pairs",
            title=_("已结束的结对和走访"),
            days=THIRTY_YEARS,
            source=welfare_basis,
            due=_select_expired_pairs,
            remove=retention.delete_rows,
            archive=True,
            exempt=VILLAGES_EXEMPT,
        )
    )
    for name, title, days, select_expired in (
        ("care.runs", _("结对方案"), TWO_YEARS, _select_expired_pairing_runs),
        ("care.asks", _("回电申请记录"), YEAR, _select_expired_contact_requests),
        ("care.emergencies", _("紧急调阅记录"), YEAR, _select_expired_emergency_accesses),
    ):
        retention.register(
            RetentionCategory(name, title, days, source=_LEGAL_BASIS, due=select_expired, remove=retention.delete_rows)
        )
