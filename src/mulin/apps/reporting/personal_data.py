"""Mandatory reports in a person's data export, erasure and merge.

A guardian may ask for a child's copy and erasure, and may be the one who was reported. So the copy gives neither the
words nor who noted them, and an erasure leaves the record.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.reporting.models import Report
from mulin.core.gate import Viewer
from mulin.core.people import merging, personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow

TITLE = gettext_lazy("依法留存的工作记录")
RETENTION_REASON = gettext_lazy("这是依法履行职责的记录，保存期满前不能删除")


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    if Report.objects.filter(person=person).exists():
        yield PersonalDataRow(when=None, what=str(TITLE), text=_("内容保密"), where="", stays=str(RETENTION_REASON))


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(Report.objects.filter(person=person), stays=str(RETENTION_REASON))


def _unlink_reports_from_person(person: Person, _by: Viewer, _now: datetime) -> ErasureResult:
    count = Report.objects.filter(person=person).update(person=None)
    retained = ((count, str(RETENTION_REASON)),) if count else ()
    return ErasureResult(gone=0, kept=retained)


def register_personal_data() -> None:
    """Register the export, erasure and merging of mandatory reports."""
    personal_data.register(
        "statutory",
        TITLE,
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,
        erase=_unlink_reports_from_person,
        covers=["reporting.Report"],
        rank=27,
    )
    merging.register("reporting", merging.MergeRules(moves=("reporting.Report.person",)))
