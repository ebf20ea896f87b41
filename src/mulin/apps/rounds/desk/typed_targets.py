"""Whom or what the field `target` of a form means in a table."""

from __future__ import annotations

from django import forms
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Round
from mulin.apps.rounds.queries.targets import RESIDENT_TARGETS, Target
from mulin.core.gate import Viewer
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.people.models import Person
from mulin.core.places.models import Kind
from mulin.core.places.queries import find_place_by_address
from mulin.core.refusals import require


def is_round_of_places(round_: Round) -> bool:
    """Return whether a round's targets are named by an address rather than by a resident."""
    return round_.target not in RESIDENT_TARGETS


def build_resident_target(round_: Round, person: Person) -> Target:
    """Return a resident, or in a table of households hers."""
    if round_.target == Round.Target.PEOPLE:
        return Target(person.place_path, person_id=person.pk)

    require(person.place.kind == Kind.DOOR, _("请先登记门牌。"))
    return Target(person.place_path, place_id=person.place_id, household_id=person.household_id)


def resolve_target(round_: Round, form: forms.Form, viewer: Viewer) -> Target:
    """Return the target that a worker typed, or let the form ask; an unknown place needs the tick `unlisted`."""
    if not is_round_of_places(round_):
        return build_resident_target(round_, resolve_person_field(form, "target", viewer))

    address = form.cleaned_data["target"]
    kind = Kind.BUILDING if round_.target == Round.Target.BUILDINGS else Kind.DOOR
    place = find_place_by_address(round_.place_path, address)
    if place and place.kind == kind:
        return Target(place.path, place_id=place.pk)

    require(form.cleaned_data.get("unlisted"), _("未找到该地点。请核对，或先登记门牌。"))
    return Target(round_.place_path, typed_door=address)
