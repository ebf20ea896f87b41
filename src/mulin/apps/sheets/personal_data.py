"""The personal data that form filling keeps: the lists on which a resident appeared."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Q
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sheets.models import Fill, Listed
from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    rows = Listed.objects.filter(person=person).order_by("pk")
    for done_at, title in rows.values_list("fill__done_at", "fill__title"):
        yield PersonalDataRow(done_at, _("列入了社区填的表"), title, _("填表记录"))


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(Listed.objects.filter(person=person))


def _erase_person_from_fills(person: Person, by: Viewer, now: datetime) -> ErasureResult:  # noqa: ARG001
    # A fill refers to the person by uuid inside its JSON answers, not by a foreign key.
    names_her = Q(answers__contains=str(person.uuid)) | Q(listed__person=person, sealed=True, kept_until__isnull=False)
    Fill.objects.filter(names_her).update(answers="", file=b"", file_name="")
    return ErasureResult(Listed.objects.filter(person=person).delete()[0])


def register_personal_data() -> None:
    personal_data.register(
        "sheets",
        gettext_lazy("列入过的表格"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,
        erase=_erase_person_from_fills,
        covers=["sheets.Listed"],
        rank=33,
    )
