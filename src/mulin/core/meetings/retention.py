"""Retention of names in meeting records: attendance, rolls and objections."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from django.db.models import Q
from django.utils.translation import gettext_lazy as _

from mulin.core.gate import SYSTEM
from mulin.core.meetings.models import Attendance, Listed, Objection
from mulin.core.meetings.personal_data import GONE
from mulin.core.places.queries import in_villages
from mulin.core.records import retention
from mulin.core.records.provisions import VILLAGES_EXEMPT
from mulin.core.records.retention import FOREVER, Kept, before
from mulin.core.records.sealed import shred_all


def _due(now: datetime, days: int) -> Sequence[Any]:
    old = Q(meeting__starts_at__lt=before(now, days)) & ~in_villages("meeting__place_path")
    return [
        *Attendance.objects.filter(old, office=None)
        .exclude(name=GONE)
        .select_related("meeting__thread")
        .order_by("pk"),
        *Listed.objects.filter(old).exclude(name=GONE).select_related("meeting__thread").order_by("pk"),
        *Objection.objects.filter(old, text__shredded_at=None).select_related("meeting__thread", "text"),
    ]


def _remove(rows: Sequence[Any], now: datetime) -> int:
    for row in rows:
        if not isinstance(row, Objection):
            row.person, row.name = None, GONE
            row.save(update_fields=["person", "name"])
    said = [(row.meeting.thread, row.text) for row in rows if isinstance(row, Objection)]
    shred_all(said, by=SYSTEM, now=now)
    return len(rows)


def register() -> None:
    source = _("签到和名单跟会议记录一起永久保存（村级档案管理办法附表）；城市社区的保管期限表还没有核对")
    retention.register(
        Kept(
            "meetings.names",
            _("会议的签到和名单"),
            FOREVER,
            source,
            _due,
            _remove,
            archive=True,
            exempt=VILLAGES_EXEMPT,
        )
    )
