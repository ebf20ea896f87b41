"""Personal data in the work log: the points and agreements that name somebody who came to the event."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext_lazy

from mulin.core.gate import Viewer
from mulin.core.people.data_sections import DataSection
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import PersonalModel
from mulin.core.people.traces.scanning import filter_rows_naming, load_name_terms
from mulin.core.worklog.deleted import forget_attendee
from mulin.core.worklog.models import Note, Writeup
from mulin.core.worklog.proceedings import parse_proceedings
from mulin.core.worklog.sources import list_event_sources

# Erased before the attendance, by which the write-ups are found.
WORKLOG = DataSection("worklog", gettext_lazy("工作台账中的相关记录"), rank=35)


def _list_attended_writeups(person: Person) -> QuerySet[Writeup]:
    attended_filter = Q(deleted_facts__contains=str(person.uuid))
    for source in list_event_sources():
        attended_filter |= Q(thread__in=source.list_attended(person))
    return Writeup.objects.filter(attended_filter)


@WORKLOG.declare
class NoteData(PersonalModel[Note]):
    model = Note

    def select(self, person: Person) -> QuerySet[Note]:
        return filter_rows_naming(Note.objects.filter(writeup__in=_list_attended_writeups(person)), ["text"], person)

    def describe(self, rows: QuerySet[Note], person: Person) -> Iterator[PersonalDataRow]:
        for note in rows.select_related("writeup__thread"):
            yield PersonalDataRow(note.writeup.recorded_at, str(WORKLOG.title), note.text, note.writeup.thread.number)

    def erase(self, rows: QuerySet[Note], person: Person, by: Viewer, now: datetime) -> None:
        terms = load_name_terms(person)
        for note in rows:
            note.text = terms.erase(note.text)
            note.save(update_fields=["text"])


@WORKLOG.declare
class WriteupData(PersonalModel[Writeup]):
    model = Writeup

    def select(self, person: Person) -> QuerySet[Writeup]:
        writeups = _list_attended_writeups(person)
        naming_writeups = filter_rows_naming(writeups, ["agreed", "proceedings"], person)
        return writeups.filter(Q(pk__in=naming_writeups) | Q(deleted_at__isnull=False))

    def describe(self, rows: QuerySet[Writeup], person: Person) -> Iterator[PersonalDataRow]:
        for writeup in rows.select_related("thread"):
            proceedings = parse_proceedings(writeup.proceedings)
            all_lines = [
                *writeup.agreed.splitlines(),
                f"主持人：{proceedings.chair}",
                f"记录人：{proceedings.recorder}",
                *(opinion.describe() for opinion in proceedings.opinions),
                *(vote.describe() for vote in proceedings.votes),
                *(totals.describe() for totals in proceedings.ratings),
            ]
            lines = [line for line in all_lines if person.name in line] or [writeup.thread.title]
            yield PersonalDataRow(writeup.recorded_at, str(WORKLOG.title), " ".join(lines), writeup.thread.number)

    def erase(self, rows: QuerySet[Writeup], person: Person, by: Viewer, now: datetime) -> None:
        terms = load_name_terms(person)
        for writeup in rows:
            writeup.agreed = terms.erase(writeup.agreed)
            writeup.proceedings = terms.erase(writeup.proceedings)
            forget_attendee(writeup, person)
            writeup.save(update_fields=["agreed", "proceedings", "deleted_facts"])
