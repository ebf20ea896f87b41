"""What follows when residents change their door or household. The caller holds `journal.record_edit`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.core.events import PeopleMoved, publish_event
from mulin.core.people import journal
from mulin.core.people.changes import reviews
from mulin.core.people.changes.households import step_down_as_second_head
from mulin.core.people.models import Household, Person
from mulin.core.people.models.residence import RecordReview
from mulin.core.people.queries import list_current_residents
from mulin.core.places.models import Kind, Place
from mulin.core.refusals import Refusal


def require_residential_place(place: Place) -> None:
    """Refuse the whole sub-district as an address: a person needs at least a community or village."""
    if place.kind == Kind.STREET:
        raise Refusal(_("请选择具体的社区或村。"))


def _is_whole_household(people: Sequence[Person]) -> bool:
    """Return whether some residents are all the members of one household, or have none."""
    household_ids = {person.household_id for person in people}
    if len(household_ids) > 1:
        return False

    household_id = household_ids.pop()
    if household_id is None:
        return True

    members = list_current_residents().filter(household=household_id)
    return not members.exclude(pk__in=[person.pk for person in people]).exists()


def do_relations_still_hold(people: Sequence[Person], household: Household | None) -> bool:
    """Return whether some residents keep their relations to the head when they move into a household together.

    `Person.relation` is the relation to the head of the person's household, such as spouse or child, so it is lost if
    the head changes. `household` is None if they join no existing household.
    """
    household_id = household.pk if household else None
    is_same_household = all(person.household_id == household_id for person in people)
    if is_same_household:
        return True

    joins_other_residents = household is not None and list_current_residents().filter(household=household).exists()
    if joins_other_residents:
        # A resident whose door was unknown has no household, but may have a recorded relation. It is taken to refer
        # to the head of the household that they now join. Anybody else's relation refers to their former head.
        return all(person.household_id is None for person in people)

    # They will live on their own, so the relations hold if they leave nobody behind.
    return _is_whole_household(people)


def _save_person_at_new_home(person: Person, place: Place, household: Household | None, relation: str) -> None:
    person.place = place
    person.place_path = place.path
    person.household = household
    person.relation = relation
    person.save(update_fields=["place", "place_path", "household", "relation"])


def relocate_people(
    people: Sequence[Person], place: Place, household: Household | None, relations: Mapping[int, str], now: datetime
) -> list[Person]:
    """Save residents at a place and in a household, with their new relations by primary key; return who was saved.

    A relation that is not given is forgotten unless it still holds. The households left and joined are reviewed.
    Whoever has moved again since the day of this move stays, and gets it in the journal only.
    """
    require_residential_place(place)
    edit = journal.get_open_edit()
    movers = [person for person in people if not edit.insert_overtaken_move(person, place, household)]
    if movers:
        _move_people(movers, place, household, relations, now)
    return movers


def _move_people(
    people: Sequence[Person], place: Place, household: Household | None, relations: Mapping[int, str], now: datetime
) -> None:
    keeps_relations = do_relations_still_hold(people, household)
    is_split_up = not _is_whole_household(people)
    old_household_ids = {person.household_id for person in people}
    moved_uuids = [str(person.uuid) for person in people if person.place_id != place.pk]

    for person in people:
        old_relation = person.relation if keeps_relations else ""
        relation = relations.get(person.pk, old_relation)
        _save_person_at_new_home(person, place, household, relation)
    for person in people:
        if person.pk not in relations:
            step_down_as_second_head(person)

    # A review is an open question to staff about a resident's household or whereabouts. The move makes the old ones
    # out of date, and those that the households need now are opened below.
    RecordReview.objects.filter(person__in=people).delete()
    reviews.review_households(old_household_ids, now)
    if household and is_split_up:
        # People who split off from a household may now live alone or have no head, so every check is made.
        reviews.review_households([household.pk], now)
    elif household:
        # A whole household loses no member by moving. The only check is whether somebody no longer lives alone.
        reviews.review_households_of_newcomers([household.pk], now)

    if moved_uuids:
        publish_event(PeopleMoved(tuple(moved_uuids), now))
