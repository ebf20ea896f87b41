"""Retention periods for the access log, rate limits, links, sessions, cards, task claims and form tokens."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.contrib.sessions.models import Session
from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.core.access.actions.access_log import delete_expired_access_log, list_expired_access_log_seals
from mulin.core.access.models import Absence, Attempt, Card, LookSeal, OneTimeLink, TakenTask
from mulin.core.dates import to_local_date
from mulin.core.records import retention
from mulin.core.records.models import Once
from mulin.core.records.retention import RetentionCategory, compute_retention_cutoff

SIX_MONTHS = 184
_LEAST_NEEDED = _("使用后无需保留（个人信息保护法第十九条），期限由本地设定")


def _list_expired_access_log_seals(now: datetime, days: int) -> QuerySet[LookSeal]:
    return list_expired_access_log_seals(now=now, days=days)


def _delete_sealed_access_log(seals: Sequence[LookSeal], now: datetime) -> int:
    return delete_expired_access_log(seals, now=now)


def _list_expired_rate_limit_counters(now: datetime, days: int) -> QuerySet[Attempt]:
    return Attempt.objects.filter(window_ends_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _list_expired_sign_in_links(now: datetime, days: int) -> QuerySet[OneTimeLink]:
    return OneTimeLink.objects.filter(expires_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _list_expired_sessions(now: datetime, days: int) -> QuerySet[Session]:
    return Session.objects.filter(expire_date__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _list_cards_revoked_long_ago(now: datetime, days: int) -> QuerySet[Card]:
    return Card.objects.filter(revoked_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _list_expired_task_claims(now: datetime, days: int) -> QuerySet[TakenTask]:
    return TakenTask.objects.filter(at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _list_past_absences(now: datetime, days: int) -> QuerySet[Absence]:
    return Absence.objects.filter(ends_on__lt=to_local_date(compute_retention_cutoff(now, days))).order_by("pk")


def _list_expired_form_tokens(now: datetime, days: int) -> QuerySet[Once]:
    expired_tokens = Once.objects.filter(at__lt=compute_retention_cutoff(now, days))
    # Demo markers stay: the tour finds its stories by them, and a real installation uses them to refuse demo data.
    return expired_tokens.exclude(key__startswith="demo:").order_by("pk")


def register_retention() -> None:
    """Register the retention rules of `core.access`, and that for the register's form tokens."""
    retention.register(
        RetentionCategory(
            "access.looks",
            _("资料查阅记录"),
            366,
            _("供本人查询；依法至少保存六个月"),
            _list_expired_access_log_seals,
            _delete_sealed_access_log,
            floor=SIX_MONTHS,
            floor_source=_("网络安全法第二十三条，网络日志至少六个月"),
        )
    )

    delete_rows = retention.delete_rows
    retention.register(
        RetentionCategory(
            "access.attempts",
            _("密码错误次数"),
            1,
            _LEAST_NEEDED,
            _list_expired_rate_limit_counters,
            delete_rows,
            most=1,
        )
    )
    retention.register(
        RetentionCategory(
            "access.links", _("过期的一次性链接"), 30, _LEAST_NEEDED, _list_expired_sign_in_links, delete_rows
        )
    )
    retention.register(
        RetentionCategory("access.sessions", _("过期的登录状态"), 1, _LEAST_NEEDED, _list_expired_sessions, delete_rows)
    )
    retention.register(
        RetentionCategory(
            "access.cards", _("已停用的邻里卡"), 366, _LEAST_NEEDED, _list_cards_revoked_long_ago, delete_rows
        )
    )
    retention.register(
        RetentionCategory("access.tasks", _("待办认领记录"), 90, _LEAST_NEEDED, _list_expired_task_claims, delete_rows)
    )
    retention.register(
        RetentionCategory(
            "access.absences", _("已结束的请假代岗记录"), 30, _LEAST_NEEDED, _list_past_absences, delete_rows
        )
    )
    retention.register(
        RetentionCategory(
            "records.once", _("防重复提交标识"), 30, _LEAST_NEEDED, _list_expired_form_tokens, delete_rows
        )
    )
