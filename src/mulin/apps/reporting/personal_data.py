"""Mandatory reports in a person's data export, erasure and merge.

A guardian may ask for a child's copy and erasure, and may be the one who was reported. So the copy gives neither the
words nor who noted them, and an erasure leaves the record.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.reporting.models import Report
from mulin.core.gate import Viewer
from mulin.core.people.data_sections import DataSection
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import Link, PersonalModel, Retention
from mulin.core.records.sealed_texts import erase_sealed_text

THIRTY_YEARS = 10_958
STATUTORY = DataSection("statutory", gettext_lazy("依法留存的工作记录"), rank=27)


@STATUTORY.declare
class ReportData(PersonalModel[Report]):
    model = Report
    links = (Link("person", "the duty to report does not end"),)
    kept_because = gettext_lazy("这是依法履行职责的记录，保存期满前不能删除")
    retention = (
        Retention(
            "reporting.reports",
            gettext_lazy("强制报告"),
            THIRTY_YEARS,
            gettext_lazy("参照救助材料保存三十年，年限为本地规定"),
            archive=True,
            since="closed_at",
        ),
    )

    def describe(self, rows: QuerySet[Report], person: Person) -> Iterator[PersonalDataRow]:
        if rows.exists():
            yield PersonalDataRow(when=None, what=str(STATUTORY.title), text=_("内容保密"), where="")

    def remove(self, rows: QuerySet[Report], by: Viewer, now: datetime) -> None:
        for report in rows.select_related("words", "outcome"):
            for sealed_text in filter(None, (report.words, report.outcome)):
                erase_sealed_text(sealed_text, now=now)
        rows.delete()
