"""The personal data that form filling keeps: the lists on which a resident appeared."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sheets.models import Fill, Listed
from mulin.apps.sheets.queries import submissions
from mulin.apps.sheets.queries.plan import PlannedRow
from mulin.core.gate import Viewer
from mulin.core.people.data_sections import DataSection
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import Link, PersonalModel

SHEETS = DataSection("sheets", gettext_lazy("含有您信息的表格"), rank=33)


def _is_row_about(planned_row: PlannedRow, person: Person) -> bool:
    """Return whether a submitted row is about the person; a row that was matched to nobody is recognised by name."""
    if planned_row.subject.people:
        return person.uuid in planned_row.subject.people
    return person.name in planned_row.cells.values()


@SHEETS.declare
class ListedData(PersonalModel[Listed]):
    model = Listed
    links = (Link("person", "the next fill says that she has gone"),)

    def describe(self, rows: QuerySet[Listed], person: Person) -> Iterator[PersonalDataRow]:
        for done_at, title in rows.values_list("fill__done_at", "fill__title"):
            yield PersonalDataRow(when=done_at, what=_("列入社区填报的表格"), text=title, where=_("填表记录"))

    def erase(self, rows: QuerySet[Listed], person: Person, by: Viewer, now: datetime) -> None:
        # A fill refers to the person by uuid inside its JSON answers, not by a foreign key.
        is_in_answers = Q(answers__contains=str(person.uuid))
        # A `sealed` file may name people. With `kept_until` it is stored beyond the usual day, while staff collect
        # missing details from door to door. It is encrypted as a whole, so it goes if it lists this person.
        is_in_kept_file = Q(listed__person=person, sealed=True, kept_until__isnull=False)
        Fill.objects.filter(is_in_answers | is_in_kept_file).update(answers="", file=b"", file_name="")

        for fill in Fill.objects.filter(listed__person=person).exclude(submitted_rows=b"").defer("file"):
            planned_rows = submissions.decrypt_rows(bytes(fill.submitted_rows))
            if planned_rows is None:  # they cannot be decrypted to pick out the person's, so all of them go
                fill.submitted_rows = b""
            else:
                fill.submitted_rows = submissions.encrypt_rows(
                    [planned_row for planned_row in planned_rows if not _is_row_about(planned_row, person)]
                )
            fill.save(update_fields=["submitted_rows"])

        rows.delete()
