"""Finding the person a worker typed: by name, name and door, initials, telephone or neighbour card.

An unambiguous match is taken at once. Otherwise the form asks, with nobody preselected.
"""

from __future__ import annotations

from functools import partial
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.access.colleagues import (
    describe_colleague,
    get_or_create_colleague_record,
    map_colleagues_by_name,
)
from mulin.core.access.models import Card
from mulin.core.access.queries import (
    find_card_by_scan_or_number,
    is_card_searchable,
)
from mulin.core.gate import Viewer
from mulin.core.people import queries, search
from mulin.core.people.forms import disambiguation
from mulin.core.people.forms.disambiguation import MOST
from mulin.core.people.forms.person_field import PersonField, UnrecordedPerson
from mulin.core.people.matching.resolver import Scope
from mulin.core.people.models import Person
from mulin.core.people.rules import phone
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import Refusal
from mulin.engines.text.initials import matches_pinyin_initials


class AnybodyField(PersonField):
    """A person field for somebody who takes part, and may be a resident, a guest or a colleague."""

    def __init__(self, **options: Any) -> None:
        super().__init__(with_guests=True, **options)
        self.record_path = ""  # where the act takes place, if the view knows

    def list_unrecorded_people(self, name: str, scope: Scope) -> list[UnrecordedPerson]:
        """Return the viewer's colleagues of this name who have never taken part in anything."""
        if scope.viewer is None or not name:
            return []

        # The record must lie where the viewer will find it again.
        own_paths = sorted(grant.path for grant in scope.viewer.grants if grant.verb == "people.read")
        colleagues = []
        for login in map_colleagues_by_name(scope.viewer).get(build_name_key(name), []):
            workplace_path = login.place.path if login.place else ""
            path = workplace_path if workplace_path.startswith(tuple(own_paths)) else own_paths[0]
            create_record = partial(
                get_or_create_colleague_record,
                login,
                place_path=self.record_path or scope.within or path,
                now=timezone.now(),
            )
            colleagues.append(UnrecordedPerson(f"login:{login.uuid}", describe_colleague(login), create_record))
        return colleagues


def find_scanned_or_typed_card(typed: str) -> Card | None:
    """Return the neighbour card that was scanned or whose number was typed, or None; refuse a revoked one."""
    card = find_card_by_scan_or_number(typed)
    if card is not None and not is_card_searchable(card):
        raise Refusal(_("该邻里卡已停用，请按姓名查找。"))
    return card


def may_be_initials(typed: str) -> bool:
    """Return whether typed text may be a name's pinyin initials, such as wgf."""
    return typed.isascii() and typed.isalpha()


def name_matches_typed_text(name: str, typed: str) -> bool:
    """Return whether a name contains the typed text or begins with these initials."""
    if may_be_initials(typed):
        return matches_pinyin_initials(name, typed)
    return build_name_key(typed) in build_name_key(name)


def _find_namesakes(typed: str, viewer: Viewer) -> tuple[list[Person], bool]:
    """Return the residents with exactly the typed name, and whether they also fit the door, if one was typed."""
    name, namesakes = queries.find_people_by_typed_name(typed, viewer)
    if namesakes:
        return namesakes, True

    has_typed_door = name and build_name_key(name) != build_name_key(typed)
    if not has_typed_door:
        return [], False

    # Nobody of that name lives at the typed door, so offer those who live elsewhere.
    _name, namesakes_elsewhere = queries.find_people_by_typed_name(name, viewer)
    return namesakes_elsewhere, False


def find_people_by_typed_text(typed: str, viewer: Viewer, *, within: str = "") -> tuple[list[Person], bool]:
    """Return the people a typed text may mean, and whether the match is certain.

    It tries a neighbour card, then an exact name, then the general search, which gives one more person than is shown.
    `within` is a place path that limits the last two. A card's holder is found wherever the viewer may search.
    """
    card = find_scanned_or_typed_card(typed)
    if card is not None:
        visible_people = gate.filter_visible(Person.objects.filter(pk=card.person_id), viewer, "search")
        holders = list(visible_people.select_related("place"))
        return holders, bool(holders)

    namesakes, is_certain = _find_namesakes(typed, viewer)
    local_namesakes = [person for person in namesakes if person.place_path.startswith(within)]
    if local_namesakes:
        return local_namesakes, is_certain

    matches = queries.search_people(typed, viewer=viewer, within=within) if typed.strip() else Person.objects.none()
    people = list(matches[: MOST + 1])
    if not people:
        return people, False

    # Other apps have numbered documents of their own, such as the time bank's cards, which `find_card_holder` knows.
    # Such a number or a telephone number is a certain match, whereas initials or part of a name are not.
    is_exact_number = bool(search.find_card_holder(typed) or phone.parse_phone_search(typed))
    return people, is_exact_number


def find_people_by_card_or_initials(typed: str, viewer: Viewer, *, home: Place) -> tuple[list[Person], bool]:
    """Find people by card or initials only, for a field that also accepts new names.

    Returns them and whether the match is certain. A name that is written out finds nobody. Initials that fit
    exactly one person at the given door are certain.
    """
    if find_scanned_or_typed_card(typed):
        return find_people_by_typed_text(typed, viewer)
    if not may_be_initials(typed):
        return [], False

    matches = queries.search_people(typed, viewer=viewer, within=get_community_path(home.path))
    people = list(matches[: MOST + 1])  # one more than are shown, to notice that there are too many
    people_at_door = [person for person in people if home.kind == Kind.DOOR and person.place_id == home.pk]
    if len(people_at_door) == 1:
        return people_at_door, True
    if len(people) > MOST:
        raise disambiguation.build_too_many_matches_refusal(typed)

    return people, False


def get_person_by_typed_text(typed: str, viewer: Viewer) -> Person:
    """Return the one person a typed text certainly means; refuse otherwise."""
    people, is_certain = find_people_by_typed_text(typed, viewer)
    if is_certain and len(people) == 1:
        return people[0]
    # Nobody or several people fit. This lookup is called for its refusal, which says which of the two it is.
    return queries.get_person_by_typed_name(typed, viewer)


def resolve_person_field(form: forms.Form, name: str, viewer: Viewer, *, door: str = "") -> Person:
    """Return the person a submitted form field means; if uncertain, the form asks below the field."""
    typed = f"{form.cleaned_data[name]} {door}".strip()
    people, is_certain = find_people_by_typed_text(typed, viewer)
    if not people:
        return queries.get_person_by_typed_name(typed, viewer)  # raises the refusal that explains why
    return disambiguation.resolve_person_or_ask(form, name, people, sure=is_certain)
