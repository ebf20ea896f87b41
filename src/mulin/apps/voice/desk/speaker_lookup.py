"""Identifying the speaker, and any person spoken for, from what a worker typed at the counter or from paper.

A name field can hold a plain name, a name with a door, a card number or initials. If several people may be meant, the
form is shown again with a choice among them. The whole lookup then runs once more, with the worker's pick.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.intake import ANONYMOUS, Speaker
from mulin.apps.voice.forms import IntakeForm
from mulin.apps.voice.rules.door_numbers import find_door_numbers
from mulin.core import gate
from mulin.core.access.person_lookup import (
    find_people_by_card_or_initials,
    find_people_by_typed_text,
    find_scanned_or_typed_card,
)
from mulin.core.gate import Viewer
from mulin.core.groups.queries import find_unit_by_name
from mulin.core.people.actions.registration import find_or_add_person
from mulin.core.people.forms import disambiguation
from mulin.core.people.models import Person
from mulin.core.people.queries import Namesake, build_namesake_details, list_visible_namesakes
from mulin.core.places.models import Place
from mulin.core.refusals import Refusal


class Unclear(Exception):  # noqa: N818 - not a fault: a question back
    """Raised when the form must be shown again, after an error or a choice among people has been added to it."""


class _NameLookup(NamedTuple):
    """A name field of the intake form, with the hidden field that asks which person is meant.

    `field` and `question` are the names of these two fields; `home` is where the person is said to live.
    """

    form: IntakeForm
    field: str
    question: str
    home: Place

    @property
    def name(self) -> str:
        """Return the name as typed."""
        return str(self.form.cleaned_data[self.field]).strip()

    @property
    def answer(self) -> str:
        """Return the worker's choice among the candidates, or "" if none was made."""
        return str(self.form.cleaned_data[self.question])

    @property
    def none_of_them(self) -> str:
        """Return the choice value that means another person of the same name."""
        return disambiguation.build_none_of_them_answer(self.name, self.form.cleaned_data["door"])


def identify_speaker(form: IntakeForm, place: Place, viewer: Viewer, now: datetime) -> Speaker:
    """Return the speaker for a typed name: a unit, the chosen person, the resident at that door, or a new one.

    When somebody speaks for another person, that person is the speaker and the one who came is kept as `through`.

    Raises
    ------
    Unclear
        A name identifies nobody for certain; the form then shows an error or asks who is meant.
    """
    name = form.cleaned_data["name"].strip()
    phone = form.cleaned_data["phone"]
    if not name:
        return Speaker(phone=phone) if phone else ANONYMOUS

    unit = find_unit_by_name(name, place)
    if unit is not None:
        return Speaker(group=unit, phone=phone)

    present_lookup = _NameLookup(form, field="name", question="person", home=place)
    present_person = _resolve_or_add_person(present_lookup, viewer, now, phone)
    if not form.cleaned_data.get("for_whom"):
        return Speaker(person=present_person, phone=phone)

    represented_lookup = _NameLookup(form, field="for_whom", question="for_person", home=place)
    represented_person = _resolve_or_add_person(represented_lookup, viewer, now)
    through = None if represented_person == present_person else present_person
    return Speaker(person=represented_person, phone=phone, through=through)


def _resolve_or_add_person(lookup: _NameLookup, viewer: Viewer, now: datetime, phone: str = "") -> Person:
    """Return the person whom a name field means, and register a new resident if it means nobody on record."""
    picked_none_of_them = disambiguation.is_none_of_them_answer(
        lookup.answer, lookup.name, lookup.form.cleaned_data["door"]
    )
    if not picked_none_of_them:
        person = _identify_by_door_card_or_initials(lookup, viewer) or _find_picked_namesake(lookup, viewer)
        if person is not None:
            return person

    person = _match_or_register_plain_name(lookup, viewer, now, phone, is_new_person=picked_none_of_them)
    # The two lookups above search only among people whom the viewer may see. This one can also find others.
    _require_resident_within_reach(person, viewer)
    return person


def _match_or_register_plain_name(
    lookup: _NameLookup, viewer: Viewer, now: datetime, phone: str, *, is_new_person: bool
) -> Person:
    """Return the resident with the typed name, or register one; if the match is in doubt, ask who is meant."""
    match = find_or_add_person(
        name=lookup.name, place=lookup.home, phone=phone, by=viewer, now=now, another=is_new_person
    )
    # The candidates include people who have left or are registered in another community. A pick of one of those
    # arrives here, because `_find_picked_namesake` does not find them.
    return match.person or _require_pick_among(match.candidates, lookup)


def _require_resident_within_reach(person: Person, viewer: Viewer) -> None:
    """Refuse a speaker who is recorded in another community, or as dead."""
    if not gate.has_permission(viewer, "read", person):
        raise Refusal(
            _("该居民的档案在其他社区，本次请只填电话，不填姓名。如该居民已迁入，请在“新增居民”中申请转入档案。")
        )
    if person.died:
        raise Refusal(_("%(name)s已登记为去世。如登记有误，请先在其档案中撤销。") % {"name": person.name})


def _find_resident_by_name_and_door(lookup: _NameLookup, viewer: Viewer) -> Person | None:
    """Return the resident for a name and door typed in one field, as lists print them; None for a plain name."""
    if find_scanned_or_typed_card(lookup.name) or not any(find_door_numbers(lookup.name)):
        return None
    people, is_certain = find_people_by_typed_text(lookup.name, viewer)
    if not is_certain or len(people) != 1:
        raise Refusal(_("未找到居民“%(typed)s”。此处请只填姓名，门牌请填在“门牌”栏。") % {"typed": lookup.name})
    return people[0]


def _identify_by_door_card_or_initials(lookup: _NameLookup, viewer: Viewer) -> Person | None:
    """Return the person for a name with a door, a card number or initials; None if the text finds nobody that way."""
    try:
        resident = _find_resident_by_name_and_door(lookup, viewer)
        if resident is not None:
            return resident
        matches, is_certain = find_people_by_card_or_initials(lookup.name, viewer, home=lookup.home)
    except Refusal as refusal:
        lookup.form.add_error(lookup.field, str(refusal))
        raise Unclear from refusal

    if is_certain:
        return matches[0]
    if not matches:
        return None
    return _require_pick_among([build_namesake_details(person) for person in matches], lookup)


def _find_picked_namesake(lookup: _NameLookup, viewer: Viewer) -> Person | None:
    """Return the worker's pick if it is one of the community's current residents with the typed name."""
    if not lookup.answer:
        return None
    namesakes = list_visible_namesakes(lookup.name, lookup.form.cleaned_data["community"].path, viewer=viewer)
    return disambiguation.find_chosen_person(lookup.answer, namesakes)


def _require_pick_among(candidates: Sequence[Namesake], lookup: _NameLookup) -> Person:
    """Return the candidate whom the worker picked; if there is none yet, add the choice to the form and raise."""
    picked = disambiguation.find_chosen_person(lookup.answer, candidates)
    if picked is None:
        disambiguation.add_person_choice_field(lookup.form, lookup.question, candidates, other=lookup.none_of_them)
        raise Unclear
    return picked
