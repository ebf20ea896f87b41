"""The old values that an import replaced outside the journal: kept a month for undoing, and as personal data."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from datetime import datetime

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.imports.models import Changed, Import, Made
from mulin.core.people.data_sections import DataSection
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import Link, PersonalModel, Retention
from mulin.core.records import retention
from mulin.core.records.retention import RetentionCategory

MONTH = 30
YEAR = 365
UNDO_RETENTION_KEY = "imports.undo"
CHANGES = DataSection("imports-changes", gettext_lazy("经导入更新的档案"), rank=31)


def _list_imports_past_undo_period(now: datetime, days: int) -> QuerySet[Import]:
    created_rows = Exists(Made.objects.filter(source=OuterRef("pk")))
    changed_rows = Exists(Changed.objects.filter(source=OuterRef("pk")))
    cutoff = retention.compute_retention_cutoff(now, days)
    return Import.objects.filter(Q(created_rows) | Q(changed_rows), at__lt=cutoff).order_by("pk")


def _delete_undo_data(rows: Sequence[Import], now: datetime) -> int:
    for model in (Made, Changed):
        model.objects.filter(source__in=rows).delete()
    return len(rows)


@CHANGES.declare
class ChangedData(PersonalModel[Changed]):
    model = Changed
    links = (Link("person", "it is undone on the row it was made on", follows_merge=False),)
    retention = (
        Retention(
            UNDO_RETENTION_KEY,
            CHANGES.title,
            MONTH,
            gettext_lazy("原内容仅用于撤销导入"),
            due=_list_imports_past_undo_period,
            remove=_delete_undo_data,
        ),
    )

    def describe(self, rows: QuerySet[Changed], person: Person) -> Iterator[PersonalDataRow]:
        for change in rows.select_related("source"):
            old = {name: "—" if value is None else value for name, value in json.loads(change.old).items()}
            new = json.loads(change.new)
            text = "；".join(f"{old[name]} → {new[name]}" for name in old)
            yield PersonalDataRow(change.source.at, _("档案经名单导入更新，原内容保留以备撤销"), text, _("导入"))


def _list_expired_imports(now: datetime, days: int) -> QuerySet[Import]:
    return Import.objects.filter(at__lt=retention.compute_retention_cutoff(now, days)).order_by("pk")


def get_undo_period_days(now: datetime) -> int:
    """Return the number of days for which an import can be undone."""
    category = retention.find_retention_category(UNDO_RETENTION_KEY)
    return retention.get_retention_days(category, on=now.date()) if category else MONTH


def register_retention() -> None:
    retention.register(
        RetentionCategory(
            name="imports.list",
            title=gettext_lazy("已导入的名单"),
            days=YEAR,
            source=gettext_lazy("用于查询名单的导入记录"),
            due=_list_expired_imports,
            remove=retention.delete_rows,
        )
    )
