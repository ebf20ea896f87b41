"""Retention of names in meeting records: attendance, rolls and objections."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from django.db.models import Q
from django.utils.translation import gettext_lazy as _

from mulin.core.meetings.models import Attendance, Listed, Objection
from mulin.core.meetings.personal_data import ERASED_NAME, AttendanceData, ListedData, ObjectionData
from mulin.core.places.queries import build_village_filter
from mulin.core.records import retention
from mulin.core.records.retention import FOREVER, RetentionCategory, compute_retention_cutoff
from mulin.core.records.retention_laws import VILLAGES_EXEMPT


def _list_expired_meeting_names(now: datetime, days: int) -> Sequence[Any]:
    """List the expired attendance rows, roll lines and objections; office holders and villages' meetings are spared."""
    is_old = Q(meeting__starts_at__lt=compute_retention_cutoff(now, days))
    is_expired = is_old & ~build_village_filter("meeting__place_path")
    seats = Attendance.objects.filter(is_expired, office=None).exclude(name=ERASED_NAME)
    lines = Listed.objects.filter(is_expired).exclude(name=ERASED_NAME)
    objections = Objection.objects.filter(is_expired, text__shredded_at=None)
    return [
        *seats.select_related("meeting__thread").order_by("pk"),
        *lines.select_related("meeting__thread").order_by("pk"),
        *objections.select_related("meeting__thread", "text"),
    ]


def _erase_meeting_names(rows: Sequence[Any], now: datetime) -> int:
    for declaration in (AttendanceData(), ListedData(), ObjectionData()):
        declaration.remove_expired(rows, now)
    return len(rows)


def register_retention() -> None:
    retention.register(
        RetentionCategory(
            name="meetings.names",
            title=_("会议签到和名单"),
            days=FOREVER,
            source=_("签到表和名单随会议记录永久保存（村级档案管理办法附表）；城市社区的保管期限表尚未核对"),
            due=_list_expired_meeting_names,
            remove=_erase_meeting_names,
            archive=True,
            exempt=VILLAGES_EXEMPT,
        )
    )
