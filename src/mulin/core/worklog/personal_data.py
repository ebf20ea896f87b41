"""Personal data in the work log: the points and agreements that name somebody who came to the event."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Q, QuerySet, Value
from django.db.models.functions import Replace
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.worklog.models import Note, Writeup
from mulin.core.worklog.sources import list_event_sources

ERASED_NAME = "（已删除）"


def _list_attended_writeups(person: Person) -> QuerySet[Writeup]:
    attended_filter = Q(pk__in=[])
    for source in list_event_sources():
        attended_filter |= Q(thread__in=source.list_attended(person))
    return Writeup.objects.filter(attended_filter)


def _list_notes_naming(person: Person) -> QuerySet[Note]:
    return Note.objects.filter(writeup__in=_list_attended_writeups(person), text__contains=person.name)


def _list_agreements_naming(person: Person) -> QuerySet[Writeup]:
    return _list_attended_writeups(person).filter(agreed__contains=person.name)


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    label = _("工作台账中的相关记录")
    for note in _list_notes_naming(person).select_related("writeup__thread"):
        yield PersonalDataRow(note.writeup.recorded_at, label, note.text, note.writeup.thread.number)

    for writeup in _list_agreements_naming(person).select_related("thread"):
        lines = [line for line in writeup.agreed.splitlines() if person.name in line]
        yield PersonalDataRow(writeup.recorded_at, label, " ".join(lines), writeup.thread.number)


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(_list_notes_naming(person))
    yield ErasureOutcome(_list_agreements_naming(person))


def _erase_name(person: Person, _by: Viewer, _now: datetime) -> ErasureResult:
    name_and_replacement = Value(person.name), Value(ERASED_NAME)
    note_count = _list_notes_naming(person).update(text=Replace("text", *name_and_replacement))
    agreement_count = _list_agreements_naming(person).update(agreed=Replace("agreed", *name_and_replacement))
    return ErasureResult(note_count + agreement_count)


def register_personal_data() -> None:
    personal_data.register(
        "worklog",
        gettext_lazy("工作台账中的相关记录"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,
        erase=_erase_name,
        covers=["worklog.Note", "worklog.Writeup"],
        rank=35,  # before the attendance is erased, by which the write-ups are found
    )
