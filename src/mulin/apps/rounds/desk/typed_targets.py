"""Whom or what the field `target` of a form means in a table."""

from __future__ import annotations

from django import forms
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries.targets import RESIDENT_TARGETS, Target
from mulin.core.gate import Viewer
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.people.models import Person
from mulin.core.places.models import Kind
from mulin.core.places.queries import find_place_by_address
from mulin.core.refusals import require


def is_table_of_places(table: Table) -> bool:
    """Return whether a table's targets are named by an address rather than by a resident."""
    return table.target not in RESIDENT_TARGETS


def build_resident_target(table: Table, person: Person) -> Target:
    """Return a resident, or in a table of households hers."""
    if table.target == Table.Target.PEOPLE:
        return Target(person.place_path, person_id=person.pk)

    require(person.place.kind == Kind.DOOR, _("请先登记门牌。"))
    return Target(person.place_path, place_id=person.place_id, household_id=person.household_id)


def find_place_target(table: Table, address: str) -> Target | None:
    """Return the door, or in a table of buildings the building, that has an address."""
    kind = Kind.BUILDING if table.target == Table.Target.BUILDINGS else Kind.DOOR
    place = find_place_by_address(table.place_path, address)
    return Target(place.path, place_id=place.pk) if place and place.kind == kind else None


def resolve_target(table: Table, form: forms.Form, viewer: Viewer) -> Target:
    """Return the target that a worker typed, or let the form ask; an unknown place needs the tick `unlisted`."""
    if not is_table_of_places(table):
        return build_resident_target(table, resolve_person_field(form, "target", viewer))

    address = form.cleaned_data["target"]
    if target := find_place_target(table, address):
        return target

    require(form.cleaned_data.get("unlisted"), _("未找到该地点。请核对，或先登记门牌。"))
    return Target(table.place_path, typed_door=address)
