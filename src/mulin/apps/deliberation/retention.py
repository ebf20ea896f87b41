"""The retention period of the verbatim texts of speeches, opinions and objections."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from django.db.models import Q
from django.utils.translation import gettext_lazy as _

from mulin.apps.deliberation.models import Opinion, ResolutionObjection, Speech
from mulin.apps.deliberation.personal_data import OpinionData, ResolutionObjectionData, SpeechData
from mulin.core.places.queries import build_village_filter
from mulin.core.records import retention
from mulin.core.records.retention import FOREVER, RetentionCategory, compute_retention_cutoff
from mulin.core.records.retention_laws import VILLAGES_EXEMPT


def _list_expired_meeting_texts(now: datetime, days: int) -> Sequence[Any]:
    # A village's archives are kept whatever period is set.
    cutoff = compute_retention_cutoff(now, days)
    is_expired = Q(meeting__starts_at__lt=cutoff) & ~build_village_filter("meeting__place_path")
    speeches = Speech.objects.filter(is_expired, gist__isnull=False, gist__shredded_at=None)
    opinions = Opinion.objects.filter(is_expired, text__shredded_at=None)
    objections = ResolutionObjection.objects.filter(
        ~build_village_filter("resolution__place_path"),
        answered_at__lt=cutoff,
        text__shredded_at=None,
    )

    return [
        *objections.select_related("resolution__thread", "text").order_by("pk"),
        *speeches.select_related("meeting__thread", "gist").order_by("pk"),
        *opinions.select_related("meeting__thread", "text").order_by("pk"),
    ]


def _erase_expired_meeting_texts(rows: Sequence[Any], now: datetime) -> int:
    for declaration in (ResolutionObjectionData(), SpeechData(), OpinionData()):
        declaration.remove_expired(rows, now)
    return len(rows)


def register_retention() -> None:
    source = _("会议记录永久保存（村级档案管理办法附表）；城市社区的保管期限表尚未核对")
    retention.register(
        RetentionCategory(
            name="deliberation.words",
            title=_("会议发言原文"),
            days=FOREVER,
            source=source,
            due=_list_expired_meeting_texts,
            remove=_erase_expired_meeting_texts,
            archive=True,
            exempt=VILLAGES_EXEMPT,
        )
    )
