"""Export and erasure of the personal data of people mentioned in diaries.

A person's copy has the words of the shared notes about her alone. Of any other it says only when and by whom.
The text is copied out by the writer (`desk/diary/about/…`), not by whoever is at the counter that day.
Erasure deletes those shared notes. From the others it removes the tag, redacts the name and drops the address.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.diary.models import DiaryEntry, DiaryRecording
from mulin.apps.diary.policies import match_confidential_notes
from mulin.apps.diary.search import DIARY
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.gate import Viewer
from mulin.core.people.data_sections import DataSection
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import Link, PersonalModel, Retention
from mulin.core.people.queries import list_residents_by_name
from mulin.core.people.traces.scanning import filter_rows_naming, load_name_terms
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.core.records import search

REDACTED_NAME = "某人"
TEN_YEARS = 3653
MENTIONS = DataSection("diary", gettext_lazy("民情日记中的提及记录"), rank=22)


@MENTIONS.declare
class DiaryEntryData(PersonalModel[DiaryEntry]):
    model = DiaryEntry
    links = (Link("people", "it says whom a worker met"),)
    includes = (
        "diary.DiaryAddition",
        "diary.DiaryPhoto",
        "diary.DiaryRecording",
        "diary.DiaryThing",
        "diary.DiaryVoice",
    )
    retention = (
        Retention(
            "voice.diary",
            gettext_lazy("社工的民情日记"),
            TEN_YEARS,
            gettext_lazy("本地设定为两届居委会任期（个人信息保护法第十九条要求尽量缩短）"),
            since="heard_at",
        ),
    )

    def select(self, person: Person) -> QuerySet[DiaryEntry]:
        return select_entries_mentioning_person(person)

    def describe(self, rows: QuerySet[DiaryEntry], person: Person) -> Iterator[PersonalDataRow]:
        writer_names = get_public_actor_names({entry.author for entry in rows})
        readable_notes = _filter_notes_on_record(rows, person).exclude(match_confidential_notes())
        own_notes = readable_notes.prefetch_related("additions").in_bulk()
        for entry in rows:
            if note := own_notes.get(entry.pk):
                words = "\n".join([note.text or _("（仅照片）"), *(addition.text for addition in note.additions.all())])
                yield PersonalDataRow(entry.heard_at, _("随手记"), words, _("走访记录"))
                continue

            writer_name = writer_names.get(entry.author, _("已离职的社工"))
            description = _("记录人：%(name)s。如需原文，可请记录人摘抄给您。") % {"name": writer_name}
            yield PersonalDataRow(entry.heard_at, _("社工的民情日记中提及"), description, _("民情日记"))

    def remove(self, rows: QuerySet[DiaryEntry], by: Viewer, now: datetime) -> None:
        search.remove_from_search_index(DIARY, [entry.pk for entry in rows])
        rows.delete()

    def erase(self, rows: QuerySet[DiaryEntry], person: Person, by: Viewer, now: datetime) -> None:
        self.remove(_filter_notes_on_record(rows, person), by, now)
        entries = list(rows.select_related("place"))
        for entry in entries:
            redact_person_from_entry(entry, person)
        search.refresh_search_index(DIARY, [entry.pk for entry in entries])


def _filter_notes_on_record(rows: QuerySet[DiaryEntry], person: Person) -> QuerySet[DiaryEntry]:
    """Filter to the shared notes that are about this person and nobody else."""
    links_to_others = DiaryEntry.people.through.objects.filter(diaryentry=OuterRef("pk")).exclude(person=person)
    return rows.filter(~Exists(links_to_others), is_shared=True, people=person)


def select_entries_mentioning_person(person: Person) -> QuerySet[DiaryEntry]:
    """Return the entries that tag a person, or name the person in the community if the name is unique there."""
    mentions_person = Q(people=person)
    community_path = get_community_path(person.place_path)
    if len(person.name) > 1:
        namesakes = list_residents_by_name(person.name, community_path).exclude(pk=person.pk)
        if not namesakes.exists():
            local_entries = DiaryEntry.objects.filter(place__path__startswith=community_path)
            columns = ("text", "door", "additions__text", "things__what", "things__whom")
            mentions_person |= Q(pk__in=filter_rows_naming(local_entries, columns, person))

    entry_ids = DiaryEntry.objects.filter(mentions_person).values("pk")
    return DiaryEntry.objects.filter(pk__in=entry_ids).order_by("heard_at", "pk")


def redact_person_from_entry(entry: DiaryEntry, person: Person) -> None:
    """Remove a person from a diary entry: the tag, household, name, address, photos and recording.

    The entry's household tag is always cleared. Its address is removed only if it is the person's own home, which
    would identify them; the entry is then filed under the community instead.
    """
    entry.photos.all().delete()  # nobody can tell whether the photos show the person
    DiaryRecording.objects.filter(entry=entry).delete()
    entry.people.remove(person)
    entry.household = None

    terms = load_name_terms(person)
    entry.text = terms.erase(entry.text, REDACTED_NAME) or REDACTED_NAME  # a note of photos alone had no words
    is_at_own_home = entry.place_id == person.place_id
    if is_at_own_home:
        text_without_door = entry.text.replace(entry.door, "") if entry.door else entry.text
        entry.text = text_without_door.strip() or REDACTED_NAME
        entry.door = ""
        entry.place = Place.objects.get(path=get_community_path(entry.place.path))

    # A typed location may name the person, as in 李建国家门口. The result is cut to fit its column.
    entry.door = terms.erase(entry.door, REDACTED_NAME)[:60]
    entry.save(update_fields=["household", "text", "door", "place"])

    for addition in entry.additions.filter(text__contains=person.name):
        addition.text = terms.erase(addition.text, REDACTED_NAME)
        addition.save(update_fields=["text"])

    # `things` are the issues raised in the entry: `what` each is about, and with or by `whom` it is handled.
    for issue in entry.things.filter(Q(what__contains=person.name) | Q(whom__contains=person.name)):
        # The replacement may be longer than the name, so the texts are cut to their columns.
        issue.what = terms.erase(issue.what, REDACTED_NAME)[:300]
        issue.whom = terms.erase(issue.whom, REDACTED_NAME)[:120]
        issue.save(update_fields=["what", "whom"])
