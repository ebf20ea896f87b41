"""Identifying the speaker, and any person spoken for, from what a worker typed at the counter or from paper.

A name field can hold a plain name, a name with a door, a card number or initials. If several people may be meant, the
form is shown again with a choice among them. The whole lookup then runs once more, with the worker's pick.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.intake import ANONYMOUS, Speaker
from mulin.apps.voice.forms import IntakeForm
from mulin.core import gate
from mulin.core.access.person_lookup import find_scanned_or_typed_card
from mulin.core.gate import Viewer
from mulin.core.groups.queries import find_unit_by_name
from mulin.core.parsing.sign_up_lines import parse_party_wording
from mulin.core.people.actions.registration import find_or_add_person
from mulin.core.people.forms import disambiguation
from mulin.core.people.matching import typed_person
from mulin.core.people.matching.partial_names import fits_partial_name, may_be_initials
from mulin.core.people.matching.resolver import Resolution, Scope, resolve_mention
from mulin.core.people.models import Person
from mulin.core.people.queries import Namesake, build_namesake_details
from mulin.core.people.rules.presence import has_departed
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import CONFIRMATION_PREFIX, FieldRefusal, Refusal, Unconfirmed, require
from mulin.core.web.submit import refusal_as_form_error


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
    def day(self) -> date:
        """Return the day on which the voice was heard."""
        heard_on: date = self.form.cleaned_data["heard_on"]
        return heard_on

    @property
    def answer(self) -> str:
        """Return the worker's choice among the candidates, or "" if none was made."""
        return str(self.form.cleaned_data[self.question])

    @property
    def none_of_them(self) -> str:
        """Return the choice value that means another person of the same name."""
        return disambiguation.build_none_of_them_answer(self.name, self.form.cleaned_data["door"])


def find_door_by_resident(community: Place, door: str, name: str) -> Place | None:
    """Return the door of a typed address that fits several estates, if the named resident lives at just one."""
    matches = load_gazetteer(community.path).match_label(door)
    if len(matches) < 2 or not name.strip():
        return None

    fitting_doors = [fitting.pk for match in matches for fitting in match.doors]
    residents = Person.objects.filter(place__in=fitting_doors, name_key=build_name_key(name))
    door_ids = set(residents.values_list("place", flat=True))
    return Place.objects.get(pk=door_ids.pop()) if len(door_ids) == 1 else None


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
    represented_lookup = _NameLookup(form, field="for_whom", question="for_person", home=place)
    unit = find_unit_by_name(name, place) if name else None
    if form.cleaned_data.get("for_whom") and unit is not None:
        raise FieldRefusal(field="for_whom", why=_("单位反映的诉求不登记当事人。请清空“姓名”或“当事人姓名”其中一栏。"))
    if form.cleaned_data.get("for_whom") and not name:
        # Whoever came stays unnamed. The telephone may be hers, so it goes on no record.
        return Speaker(person=_resolve_or_add_person(represented_lookup, viewer, now), phone=phone)

    if not name:
        return Speaker(phone=phone) if phone else ANONYMOUS
    if unit is not None:
        return Speaker(group=unit, phone=phone)

    present_lookup = _NameLookup(form, field="name", question="person", home=place)
    present_person = _resolve_or_add_person(present_lookup, viewer, now, phone)
    if not form.cleaned_data.get("for_whom"):
        return Speaker(person=present_person, phone=phone)

    represented_person = _resolve_or_add_person(represented_lookup, viewer, now)
    through = None if represented_person == present_person else present_person
    return Speaker(person=represented_person, phone=phone, through=through)


def _resolve_or_add_person(lookup: _NameLookup, viewer: Viewer, now: datetime, phone: str = "") -> Person:
    """Return the person whom a name field means, and register a new resident if it means nobody on record."""
    is_new_person = disambiguation.is_none_of_them_answer(lookup.answer, lookup.name, lookup.form.cleaned_data["door"])
    with refusal_as_form_error(lookup.form, lookup.field) as attempt:
        name, person = _read_name_field(lookup, viewer, is_new_person=is_new_person)
    if attempt.refusal:
        raise Unclear

    if person is None:
        match = find_or_add_person(
            name=name, place=lookup.home, phone=phone, on=lookup.day, by=viewer, now=now, another=is_new_person
        )
        person = match.person or _require_pick_among(match.candidates, lookup)

    _require_resident_within_reach(person, viewer, lookup.day)
    return person


def _require_resident_within_reach(person: Person, viewer: Viewer, day: date) -> None:
    """Refuse a speaker who is recorded in another community, or as having died before that day."""
    if not gate.has_permission(viewer, "read", person):
        raise Refusal(
            _("该居民的档案在其他社区，本次请只填电话，不填姓名。如该居民已迁入，请在“新增居民”中申请转入档案。")
        )
    if person.died and has_departed(person, day - timedelta(days=1)):
        raise Refusal(_("%(name)s已登记为去世。如登记有误，请先在其档案中撤销。") % {"name": person.name})


def _read_name_field(lookup: _NameLookup, viewer: Viewer, *, is_new_person: bool) -> tuple[str, Person | None]:
    """Return the name to find or register, and the person if a card, a door, initials or a choice already tell."""
    find_scanned_or_typed_card(lookup.name)  # refuses a revoked card, whose number may look like a name
    community_path = get_community_path(lookup.home.path)
    mention = typed_person.read_typed_person(lookup.name, community_path, on=lookup.day).mention
    is_reference = bool(mention.card or mention.address)
    if not is_reference and lookup.home.kind == Kind.DOOR:
        mention = replace(mention, address=lookup.home.title, place_paths=(lookup.home.path,))

    resolution = resolve_mention(mention, Scope(viewer, "" if mention.card else community_path), on=lookup.day)
    if is_reference and (is_new_person or not resolution.candidates):
        require(not mention.card, typed_person.describe_missing_person(lookup.name, mention))
        raise Refusal(_("未找到居民“%(typed)s”。此处请只填姓名，门牌请填在“门牌”栏。") % {"typed": lookup.name})

    people = resolution.candidates if is_reference else _list_fitting_people(resolution, lookup.home)
    if is_new_person or not people:
        _ask_if_description(lookup.name, viewer)
        return lookup.name, None

    candidates = [build_namesake_details(person) for person in people]
    has_known_name = people[0].name_key == build_name_key(mention.name)
    if is_reference or mention.doubt or not has_known_name:
        if len(candidates) > disambiguation.MOST:
            raise disambiguation.build_too_many_matches_refusal(lookup.name)
        return lookup.name, resolution.person or _require_pick_among(candidates, lookup)

    # A name alone may be a newcomer's, so the door and the telephone beside it have to agree.
    return mention.name, disambiguation.find_chosen_person(lookup.answer, candidates)


def _describes_relative(name: str) -> bool:
    return "的" in name and parse_party_wording(name).for_another


def _ask_if_description(name: str, viewer: Viewer) -> None:
    """Ask before words such as 贺敏的女儿 become a new resident's name."""
    confirmation = f"{CONFIRMATION_PREFIX}name:{build_name_key(name)}"
    if _describes_relative(name) and confirmation not in viewer.confirmations:
        message = _("“%(name)s”不像姓名，继续登记将以此新建居民档案。不知道姓名的可以不填。")
        raise Unconfirmed(message % {"name": name}, (confirmation,))


def _list_fitting_people(resolution: Resolution, home: Place) -> Sequence[Person]:
    """Return the candidates with the typed name or initials, or else those at the door whom a 王阿姨 may mean."""
    name_key = build_name_key(resolution.mention.name)
    if namesakes := [person for person in resolution.candidates if person.name_key == name_key]:
        return namesakes

    people = [person for person in resolution.candidates if fits_partial_name(name_key, person.name_key)]
    if may_be_initials(name_key):
        return people
    return [person for person in people if home.kind == Kind.DOOR and person.place_id == home.pk]


def _require_pick_among(candidates: Sequence[Namesake], lookup: _NameLookup) -> Person:
    """Return the candidate whom the worker picked; if there is none yet, add the choice to the form and raise."""
    picked = disambiguation.find_chosen_person(lookup.answer, candidates)
    if picked is None:
        disambiguation.add_person_choice_field(lookup.form, lookup.question, candidates, other=lookup.none_of_them)
        is_name_typed = candidates[0].person.name_key in build_name_key(lookup.name)  # and not only initials
        if not is_name_typed or _describes_relative(lookup.name):
            lookup.form[lookup.question].label = _("请选择居民")
        raise Unclear
    return picked
