"""How the cells of the lists of residents and of doors are edited in place."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, nullcontext
from functools import partial
from typing import Any

from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.actions.marks import LONGEST_VALUE, open_column_writer
from mulin.core.people.changes.fact_editing import write_fact
from mulin.core.people.desk.cell_store import RollCellStore, ValueWriter
from mulin.core.people.facts import YES, Fact
from mulin.core.people.models import SENSITIVE, MarkKind, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.queries.marks import read_column_values
from mulin.core.people.rules.choices import DoorUse
from mulin.core.places.models import Kind, Place
from mulin.core.workbench import CellEditor


def _get_editable_resident(person: Person, viewer: Viewer, verb: str) -> Person | None:
    may_edit = viewer.can("people.edit", person.place_path) and viewer.can(verb, person.place_path)
    if may_edit and person.left_on is None:
        return person
    return None


def build_detail_editor(fact: Fact, viewer: Viewer) -> CellEditor:
    """Build the editor of a personal detail that has choices."""

    def load_details(people: Sequence[Person]) -> dict[int, str]:
        return dict(Person.records.filter(pk__in=[person.pk for person in people]).values_list("pk", fact.column))

    def write_detail(person: Person, value: str) -> None:
        write_fact(person, fact, value, viewer, timezone.now())

    store = RollCellStore(viewer, load_details, lambda _people: nullcontext(write_detail))
    return CellEditor(
        subject=lambda person: _get_editable_resident(person, viewer, "people.edit"),
        read=store.read_value,
        store=store,
        choices=[(choice.code, choice.label) for choice in fact.choices],
    )


def build_mark_editor(kind: MarkKind, viewer: Viewer) -> CellEditor:
    """Build the editor of a tag or a text column."""

    def get_subject(person: Person) -> Person | None:
        is_in_use = person.place_path.startswith(kind.place_path)
        return _get_editable_resident(person, viewer, SENSITIVE) if is_in_use else None

    def load_marks(people: Sequence[Person]) -> dict[int, str]:
        values_by_person = read_column_values(people, [kind], viewer=viewer, now=timezone.now())
        return {pk: YES if kind.is_flag else values[kind.code] for pk, values in values_by_person.items() if values}

    @contextmanager
    def open_writer(people: Sequence[Person]) -> Iterator[ValueWriter]:
        with open_column_writer(people, by=viewer, now=timezone.now()) as writer:
            yield partial(writer.write, code=kind.code)

    store = RollCellStore(viewer, load_marks, open_writer)
    choices = [(YES, _("是"))] if kind.is_flag else ()
    return CellEditor(get_subject, read=store.read_value, store=store, choices=choices, max_length=LONGEST_VALUE)


def build_door_use_editor(get_door: Callable[[Any], Place | None], viewer: Viewer) -> CellEditor:
    """Build the editor of a door's use, for rows from which `get_door` gets a place."""

    def get_subject(row: Any) -> Place | None:
        door = get_door(row)
        if not door or door.kind != Kind.DOOR:
            return None
        return door if viewer.can("people.edit", door.path) else None

    def load_uses(doors: Sequence[Place]) -> dict[int, str]:
        return dict(Dwelling.objects.filter(door__in=doors).values_list("door", "use"))

    def write_use(door: Place, use: str) -> None:
        update_dwelling(door=door, use=use, by=viewer, now=timezone.now())

    store = RollCellStore(viewer, load_uses, lambda _doors: nullcontext(write_use))
    return CellEditor(get_subject, read=store.read_value, store=store, choices=DoorUse.choices)
