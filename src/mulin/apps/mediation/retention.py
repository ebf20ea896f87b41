"""The retention period of mediation case files."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.mediation.models import Case, Party
from mulin.apps.mediation.personal_data import PartyData
from mulin.core.gate import SYSTEM
from mulin.core.places.queries import build_village_filter
from mulin.core.records import retention
from mulin.core.records.retention_laws import VILLAGES_EXEMPT


def _list_expired_cases(now: datetime, days: int) -> QuerySet[Case]:
    cutoff = retention.compute_retention_cutoff(now, days)
    closed_cases = Case.objects.filter(due_on=None, thread__changed_at__lt=cutoff)

    is_anonymised = Q(mediator="")
    is_in_village = build_village_filter("place__path")  # a village's archives are kept whatever period is set
    return closed_cases.exclude(is_anonymised | is_in_village).select_related("thread").order_by("pk")


def _anonymize_cases(rows: Sequence[Case], now: datetime) -> int:
    PartyData().remove(Party.objects.filter(case__in=rows), SYSTEM, now)
    return Case.objects.filter(pk__in=[case.pk for case in rows]).update(mediator="")


def register_retention() -> None:
    source = _("调解协议永久保存（村级档案管理办法附表）；城市社区的保管期限表尚未核对")
    retention.register(
        retention.RetentionCategory(
            name="mediation.files",
            title=_("调解卷宗"),
            days=retention.FOREVER,
            source=source,
            due=_list_expired_cases,
            remove=_anonymize_cases,
            archive=True,
            exempt=VILLAGES_EXEMPT,
        )
    )
