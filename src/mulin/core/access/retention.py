"""The expiry of the access log; the periods of rate limits, links, sessions, task claims and form tokens."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime
from typing import Any

from django.contrib.sessions.models import Session
from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.core.access.actions.access_log import delete_expired_access_log, list_expired_access_log_seals
from mulin.core.access.models import Absence, Attempt, LookSeal, OneTimeLink, TakenTask
from mulin.core.dates import to_local_date
from mulin.core.records import retention
from mulin.core.records.models import Once
from mulin.core.records.retention import RetentionCategory, Text, compute_retention_cutoff

SIX_MONTHS = 184
LEAST_NEEDED = _("使用后无需保留（个人信息保护法第十九条），期限由本地设定")


def list_expired_look_seals(now: datetime, days: int) -> QuerySet[LookSeal]:
    return list_expired_access_log_seals(now=now, days=days)


def delete_sealed_access_log(seals: Sequence[LookSeal], now: datetime) -> int:
    return delete_expired_access_log(seals, now=now)


def _list_expired_rate_limit_counters(now: datetime, days: int) -> QuerySet[Attempt]:
    return Attempt.objects.filter(window_ends_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _list_expired_sign_in_links(now: datetime, days: int) -> QuerySet[OneTimeLink]:
    return OneTimeLink.objects.filter(expires_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _list_expired_sessions(now: datetime, days: int) -> QuerySet[Session]:
    return Session.objects.filter(expire_date__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _list_expired_task_claims(now: datetime, days: int) -> QuerySet[TakenTask]:
    return TakenTask.objects.filter(at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _list_past_absences(now: datetime, days: int) -> QuerySet[Absence]:
    return Absence.objects.filter(ends_on__lt=to_local_date(compute_retention_cutoff(now, days))).order_by("pk")


def _list_expired_form_tokens(now: datetime, days: int) -> QuerySet[Once]:
    expired_tokens = Once.objects.filter(at__lt=compute_retention_cutoff(now, days))
    # Demo markers stay: the tour finds its stories by them, and a real installation uses them to refuse demo data.
    return expired_tokens.exclude(key__startswith="demo:").order_by("pk")


def _register_transient_rows(
    name: str, title: Text, *, days: int, due: Callable[[datetime, int], QuerySet[Any]]
) -> None:
    """Register rows that are not needed after use, and are simply deleted."""
    category = RetentionCategory(
        name=name, title=title, days=days, source=LEAST_NEEDED, due=due, remove=retention.delete_rows
    )
    retention.register(category)


def register_retention() -> None:
    """Register the retention rules of `core.access`, and that for the register's form tokens."""
    retention.register(
        RetentionCategory(
            name="access.attempts",
            title=_("密码错误次数"),
            days=1,
            source=LEAST_NEEDED,
            due=_list_expired_rate_limit_counters,
            remove=retention.delete_rows,
            most=1,  # the most days that can be set
        )
    )

    _register_transient_rows("access.links", _("过期的一次性链接"), days=30, due=_list_expired_sign_in_links)
    _register_transient_rows("access.sessions", _("过期的登录状态"), days=1, due=_list_expired_sessions)
    _register_transient_rows("access.tasks", _("待办认领记录"), days=90, due=_list_expired_task_claims)
    _register_transient_rows("access.absences", _("已结束的请假代岗记录"), days=30, due=_list_past_absences)
    _register_transient_rows("records.once", _("防重复提交标识"), days=30, due=_list_expired_form_tokens)
