"""The retention period for names on an activity's sign-up and attendance lists."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import Exists, OuterRef, QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.apps.culture.personal_data import ActivityData, PresenceData, SignUpData
from mulin.core.gate import SYSTEM
from mulin.core.records import retention

DAYS = 1826  # five years


def _list_expired_activities(now: datetime, days: int) -> QuerySet[Activity]:
    recent_occasions = Occasion.objects.filter(
        activity=OuterRef("pk"), ends_at__gte=retention.compute_retention_cutoff(now, days)
    )
    named_sign_ups = SignUp.objects.filter(activity=OuterRef("pk")).exclude(person=None, name="")
    named_presences = Presence.objects.filter(occasion__activity=OuterRef("pk")).exclude(person=None, name="")
    return (
        Activity.objects.filter(~Exists(recent_occasions))
        .filter(Exists(named_sign_ups) | Exists(named_presences))
        .order_by("pk")
    )


def _anonymize_activities(rows: Sequence[Activity], now: datetime) -> int:
    PresenceData().remove(Presence.objects.filter(occasion__activity__in=rows), SYSTEM, now)
    SignUpData().remove(SignUp.objects.filter(activity__in=rows), SYSTEM, now)
    return ActivityData().remove_expired(rows, now)


def register_retention() -> None:
    source = _("活动结束后五年，用于累计未中签次数和查验学习证明。本地规定，无法定期限")
    retention.register(
        retention.RetentionCategory(
            name="culture.names",
            title=_("活动报名和点名册中的姓名、扫码报名填写的门牌"),
            days=DAYS,
            source=source,
            due=_list_expired_activities,
            remove=_anonymize_activities,
        )
    )
