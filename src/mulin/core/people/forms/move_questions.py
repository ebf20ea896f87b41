"""The questions that a form asks before residents move: which household they join, and their relation to its head."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from typing import NamedTuple

from django import forms
from django.contrib import messages
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.people.changes.households import describe_household, list_households_at_door
from mulin.core.people.changes.relocation import do_relations_still_hold
from mulin.core.people.changes.reviews import list_open_reviews
from mulin.core.people.models import Household, Person
from mulin.core.people.rules.choices import Relation
from mulin.core.places.actions import get_or_create_door
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import coarsen_place_to_building, describe_ended_address
from mulin.core.refusals import FieldRefusal, Question, Refusal, Unconfirmed, catch_refusal, require
from mulin.core.web.pages import Request
from mulin.core.workbench.action_pages import Text

HOUSEHOLD = "household"
OWN_HOUSEHOLD = "own"
ASKED = "asked_about"  # says for which door and people the answers were given


class Destination(NamedTuple):
    """The household that some residents join, or None for one of their own, and their relations to its head.

    `relations` is keyed by a person's primary key. The value "" stores the relation as unknown. A person who is
    left out keeps the stored relation if it still holds after the move.
    """

    household_to_join: Household | None
    relations: dict[int, str]


def build_relation_field(label: Text) -> forms.ChoiceField:
    """Build the optional field for a relation to the head of the household."""
    return forms.ChoiceField(label=str(label), choices=[("", _("不详")), *Relation.choices], required=False)


def build_household_field(households: Mapping[Household, Sequence[Person]]) -> forms.ChoiceField:
    """Build the choice between a door's households and a separate one; nothing is preselected."""
    choices = [
        (str(household.uuid), _("并入%(household)s") % {"household": describe_household(household, members)})
        for household, members in households.items()
    ]
    return forms.ChoiceField(
        label=_("所属家庭"), choices=[*choices, (OWN_HOUSEHOLD, _("单独一户"))], widget=forms.RadioSelect
    )


def find_chosen_household(answer: str, households: Iterable[Household]) -> Household | None:
    """Return the household that an answer names, or None."""
    return next((household for household in households if str(household.uuid) == answer), None)


def _list_households_to_join(people: Sequence[Person], place: Place) -> dict[Household, list[Person]]:
    own_ids = {person.household_id for person in people}
    households = list_households_at_door(place) if place.kind == Kind.DOOR else {}
    return {household: members for household, members in households.items() if household.pk not in own_ids}


def _note_question_asked(form: forms.Form, subject: str) -> bool:
    """Add a hidden note of what a sent form now asks about; return whether it came back with the same note."""
    data = form.data.copy()  # type: ignore[attr-defined]
    was_asked: bool = data.get(ASKED) == subject
    data[ASKED] = subject
    form.fields[ASKED] = forms.CharField(required=False, max_length=50, widget=forms.HiddenInput)
    form.data = data
    return was_asked


def _do_relations_hold_in_own_household(people: Sequence[Person]) -> bool:
    """Return whether the people's stored relations stay true if they join no other household.

    They do if the people are all the members of one household, or if none of them has a household.
    """
    return do_relations_still_hold(people, household=None)


def ask_about_destination(form: forms.Form, people: Sequence[Person], place: Place) -> Destination:
    """Return a sent form's answers about a move, or add the questions to it and raise `Question`.

    The questions depend on the door, so they can be asked only once the form is sent and valid. On that first POST,
    `Question` makes the page show the form again with the added fields. On the second POST the form is again
    validated without them, so the answers are read from `form.data`.

    Nothing is asked of a whole household, or of one person, who moves to a door where nobody lives.
    """
    households = _list_households_to_join(people, place)
    if not households and (len(people) == 1 or _do_relations_hold_in_own_household(people)):
        return Destination(household_to_join=None, relations={})

    relation_names = {person.pk: f"relation-{person.uuid}" for person in people}
    if households:
        form.fields[HOUSEHOLD] = build_household_field(households)
    for person in people:
        label = _("%(name)s与户主关系") % {"name": person.name}
        form.fields[relation_names[person.pk]] = build_relation_field(label)

    # Answers that were given about another door do not count.
    was_asked = _note_question_asked(form, subject=f"{place.uuid} {len(people)}")
    data = form.data
    chosen_household = find_chosen_household(data.get(HOUSEHOLD, ""), households)
    is_answered = not households or chosen_household is not None or data.get(HOUSEHOLD) == OWN_HOUSEHOLD
    if not (was_asked and is_answered):
        text = _("%(door)s已有住户，请选择所属家庭，并填写与户主关系。") if households else _("请重新填写与户主关系。")
        raise Question(text % {"door": place.title})

    relations = {pk: data.get(name, "") for pk, name in relation_names.items()}
    is_nothing_given = chosen_household is None and not any(relations.values())
    # A whole household that stays on its own and leaves every relation blank keeps the stored relations.
    if is_nothing_given and _do_relations_hold_in_own_household(people):
        return Destination(household_to_join=None, relations={})
    return Destination(chosen_household, relations)


def resolve_typed_address(form: forms.Form, viewer: Viewer, *, on: date | None = None) -> Place:
    """Return the door in a form's `community` and `door` on the day of a move, or the community if none is typed."""
    community: Place = form.cleaned_data["community"]
    text = form.cleaned_data["door"].strip()
    if not text:
        return community

    require(viewer.can("people.edit", community.path), _("迁往其他社区时，门牌由该社区填写，此处请留空。"))
    with catch_refusal() as attempt:
        home = get_or_create_door(community=community, text=text, on=on, by=viewer, now=timezone.now())
        building = coarsen_place_to_building(home)
        if home.ended_on and building.successor:  # whoever lives there is on another community's roll now
            raise Refusal(describe_ended_address(building))
        return home
    if isinstance(attempt.refusal, Unconfirmed):
        raise attempt.refusal
    raise FieldRefusal("door", attempt.why)


def report_open_reviews(request: Request, household_ids: Iterable[int | None]) -> None:
    """Tell the worker what a change to some households has added to the task list."""
    reviews = list_open_reviews(request.viewer).filter(person__household__in=[pk for pk in household_ids if pk])
    for review in reviews.select_related("person").order_by("pk"):
        text = _("%(name)s：%(reason)s，请在待办中核实。")
        messages.warning(request, text % {"name": review.person.name, "reason": review.get_reason_display()})
