"""The retention period of the names of a demand's signers."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.governance.models import Signature
from mulin.core.records import retention


def _list_expired_signatures(now: datetime, days: int) -> QuerySet[Signature]:
    old_signatures = Signature.objects.filter(
        demand__thread__changed_at__lt=retention.compute_retention_cutoff(now, days)
    )
    return old_signatures.exclude(person=None).order_by("pk")


def _anonymize_signatures(rows: Sequence[Signature], _now: datetime) -> int:
    return Signature.objects.filter(pk__in=[signature.pk for signature in rows]).update(person=None, recorded_by="")


def register_retention() -> None:
    retention.register(
        retention.RetentionCategory(
            name="governance.signatures",
            title=_("联名名单"),
            days=retention.FOREVER,
            source=_("按本地规定，随会议记录保存"),
            due=_list_expired_signatures,
            remove=_anonymize_signatures,
            archive=True,
        )
    )
