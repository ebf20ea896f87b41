"""How the cells of the lists of residents and of doors are edited in place."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from django.db.models import QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.people import journal
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.actions.journal import undo_change
from mulin.core.people.actions.marks import LONGEST_VALUE, set_resident_column
from mulin.core.people.changes.fact_editing import write_fact
from mulin.core.people.facts import YES, Fact
from mulin.core.people.models import SENSITIVE, Change, DwellingChange, Edit, MarkKind, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.queries.marks import read_column_values
from mulin.core.people.rules.choices import DoorUse
from mulin.core.places.models import Kind, Place
from mulin.core.refusals import Refusal
from mulin.core.workbench import CellEditor


def _get_editable_resident(person: Person, viewer: Viewer, verb: str) -> Person | None:
    may_edit = viewer.can("people.edit", person.place_path) and viewer.can(verb, person.place_path)
    if may_edit and person.left_on is None:
        return person
    return None


def _select_standing_changes(subject: Person | Place) -> QuerySet[Change] | QuerySet[DwellingChange]:
    if isinstance(subject, Place):
        return DwellingChange.objects.filter(dwelling__door=subject, undone=None)
    return subject.changes.standing()


def _find_last_edit_id(subject: Person | Place) -> int:
    change = _select_standing_changes(subject).order_by("pk").last()
    return change.edit_id if change else 0


def _add_journal(editor: CellEditor, viewer: Viewer) -> CellEditor:
    """Return an editor of a resident's or a door's fact whose edits are acts in the journal, and are undone as such."""

    def write(subject: Person | Place, value: str) -> None:
        with journal.record_edit(Edit.Source.TABLE, by=viewer, now=timezone.now()):
            editor.write(subject, value)

    def restore(subject: Person | Place, _value: str, _earlier_edit_id: int, edit_id: int) -> None:
        change = _select_standing_changes(subject).filter(edit=edit_id).first()
        if change is None:
            raise Refusal(_("已无法撤销，请直接修改。"))
        undo_change(change=change, by=viewer, now=timezone.now())

    return replace(editor, write=write, snapshot=_find_last_edit_id, restore=restore)


def build_detail_editor(fact: Fact, viewer: Viewer) -> CellEditor:
    """Build the editor of a personal detail that has choices."""
    editor = CellEditor(
        subject=lambda person: _get_editable_resident(person, viewer, "people.edit"),
        read=lambda person: str(getattr(person, fact.column)),
        write=lambda person, value: write_fact(person, fact, value, viewer, timezone.now()),
        choices=[(choice.code, choice.label) for choice in fact.choices],
    )
    return _add_journal(editor, viewer)


def build_mark_editor(kind: MarkKind, viewer: Viewer) -> CellEditor:
    """Build the editor of a tag or a text column."""

    def get_subject(person: Person) -> Person | None:
        is_in_use = person.place_path.startswith(kind.place_path)
        return _get_editable_resident(person, viewer, SENSITIVE) if is_in_use else None

    def read_mark(person: Person) -> str:
        values_by_person = read_column_values([person], [kind], viewer=viewer, now=timezone.now())
        value = values_by_person[person.pk].get(kind.code)
        if value is None:
            return ""
        return YES if kind.is_flag else value

    def write_mark(person: Person, value: str) -> None:
        set_resident_column(person=person, kind=kind.code, value=value, by=viewer, now=timezone.now())

    choices = [(YES, _("是"))] if kind.is_flag else ()
    editor = CellEditor(get_subject, read=read_mark, write=write_mark, choices=choices, max_length=LONGEST_VALUE)
    return _add_journal(editor, viewer)


def build_door_use_editor(get_door: Callable[[Any], Place | None], viewer: Viewer) -> CellEditor:
    """Build the editor of a door's use, for rows from which `get_door` gets a place."""

    def get_subject(row: Any) -> Place | None:
        door = get_door(row)
        if not door or door.kind != Kind.DOOR:
            return None
        return door if viewer.can("people.edit", door.path) else None

    editor = CellEditor(
        subject=get_subject,
        read=lambda door: Dwelling.objects.filter(door=door).values_list("use", flat=True).first() or "",
        write=lambda door, use: update_dwelling(door=door, use=use, by=viewer, now=timezone.now()),
        choices=DoorUse.choices,
    )
    return _add_journal(editor, viewer)
