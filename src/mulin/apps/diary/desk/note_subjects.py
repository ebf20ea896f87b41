"""Whom a note is about: the residents who are ticked, and what is typed into 姓名、门牌或地点."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import date

from django.db.models.functions import Coalesce
from django.utils.translation import gettext as _

from mulin.apps.diary.forms import NoteForm
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.people.matching.name_lists import ListedName, ask_about_names, match_name_list
from mulin.core.people.matching.scope import Scope
from mulin.core.people.models import Person
from mulin.core.people.past.roll import PastRoll
from mulin.core.places.models import Kind
from mulin.core.places.queries import find_place_by_address
from mulin.core.refusals import FieldRefusal


@dataclass(frozen=True)
class TypedSubject:
    """The reading of the typed text: a door's `residents`, or `names`, or neither for any other place."""

    residents: list[Person] = field(default_factory=list)
    names: list[ListedName] = field(default_factory=list)


def list_ticked_people(keys: Iterable[str], viewer: Viewer, day: date | None = None) -> list[Person]:
    """Return the residents with these uuids. While a note of `day` waited, one may have been merged or have moved."""
    uuids = [uuid for key in keys if (uuid := parse_uuid(key))]
    person_ids = set(Person.records.filter(uuid__in=uuids).values_list(Coalesce("merged_into", "pk"), flat=True))
    people = gate.filter_visible(Person.objects.filter(pk__in=person_ids), viewer, "read")
    visible_people = list(people.select_related("place").order_by("pk"))
    if len(visible_people) == len(person_ids):
        return visible_people

    moved_people = Scope(viewer, lived_here_on=day).moved_people
    return visible_people + [person for pk, person in moved_people.items() if pk in person_ids]


def read_typed_subject(text: str, community_path: str, day: date, viewer: Viewer) -> TypedSubject:
    if not text.strip():
        return TypedSubject()

    place = find_place_by_address(community_path, text, on=day)
    if place is None:
        names = match_name_list(text, viewer, within="", on=day, with_moved=True)
        return TypedSubject(names=names if any(name.candidates for name in names) else [])
    if place.kind != Kind.DOOR:
        return TypedSubject()

    residents = gate.filter_visible(Person.objects.filter(PastRoll(day).build_home_filter(place)), viewer, "read")
    return TypedSubject(residents=list(residents.select_related("place").order_by("pk")))


def resolve_named_people(form: NoteForm, subject: TypedSubject) -> list[Person]:
    """Return the residents whose names were typed, or raise the refusal with which the form asks."""
    for name in subject.names:
        if not name.candidates:
            message = _("未找到“%(text)s”。请核对姓名，其他内容请写在“情况”中。")
            raise FieldRefusal("door", message % {"text": name.label})
    return [person for _name, person in ask_about_names(form, "door", subject.names) if person]
