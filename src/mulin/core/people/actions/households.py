"""Actions on households and on a door's use and owner. They write no register entry (personal data)."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import journal
from mulin.core.people.actions.marks import set_resident_column
from mulin.core.people.actions.personal_details import update_personal_details
from mulin.core.people.changes import reviews
from mulin.core.people.changes.households import (
    close_emptied_household,
    create_household,
    get_or_create_household,
    list_households_at_door,
    require_single_head,
)
from mulin.core.people.changes.relocation import relocate_people
from mulin.core.people.facts.catalogue import YES
from mulin.core.people.models import Edit, Household, Person
from mulin.core.people.models.residence import RecordReview
from mulin.core.people.queries import list_current_residents, mark_kinds
from mulin.core.people.queries.personal_details import clean_unencrypted_text
from mulin.core.people.rules.choices import Relation
from mulin.core.places.models import Kind, Place
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import COMMUNITIES, get_community_path
from mulin.core.refusals import require

LONGEST_NUMBER = 40


def _lock_current_residents(people: Iterable[Person], by: Viewer) -> list[Person]:
    """Lock and reload residents, refusing if one of them has moved, left or been merged since being read."""
    homes = {person.pk: (person.place_id, person.household_id) for person in people}
    residents = list(Person.records.select_for_update(no_key=True).filter(pk__in=homes).order_by("pk"))
    for resident in residents:
        require_permission_at(by, "people.edit", resident.place_path)

    is_current = all(
        not resident.left_on
        and not resident.merged_into_id
        and (resident.place_id, resident.household_id) == homes[resident.pk]
        for resident in residents
    )
    require(is_current and len(residents) == len(homes), _("该户成员已有变动，请刷新页面。"))
    return residents


def move_household_members(
    *,
    people: Sequence[Person],
    to: Place,
    joins: Household | None,
    relations: Mapping[int, str],
    by: Viewer,
    now: datetime,
    on: date | None = None,
) -> None:
    """Move residents together to a place on a day, as a household of their own or into the one that they join.

    At their own door this splits or joins households. A household that moves as a whole keeps its 户号. Another
    community gets them without a door, and a task for each.
    """
    require(people, _("请至少选择一人。"))
    require(joins is None or joins.door_id == to.pk, _("该户不在此门牌下。"))
    require(set(relations.values()) <= {"", *Relation.values}, _("请从列表中选择。"))
    if to.kind not in COMMUNITIES:
        require_permission_at(by, "people.edit", to.path)

    with journal.record_edit(Edit.Source.MOVE, people, by=by, now=now, on=on):
        movers = _lock_current_residents(people, by)
        old_community = get_community_path(movers[0].place_path)
        old_households = {mover.household for mover in movers if mover.household}

        new_relations = list(relations.values())
        if joins:
            hosts = list_current_residents().filter(household=joins).exclude(pk__in=[mover.pk for mover in movers])
            new_relations += hosts.values_list("relation", flat=True)
        require_single_head(new_relations)

        household = joins or _get_or_create_empty_household(to)
        moved_people = relocate_people(movers, to, household, relations, now)
        successor = None if joins else household
        for old_household in old_households - {household}:
            close_emptied_household(old_household, successor)

        if to.kind in COMMUNITIES and to.path != old_community:
            for mover in moved_people:
                reviews.open_review(mover, RecordReview.Reason.ARRIVED, old_community, now)


def _get_or_create_empty_household(place: Place) -> Household | None:
    """Return a household at a door in which nobody lives yet, or None if the place is no door."""
    if place.kind != Kind.DOOR:
        return None

    occupied_households = list_households_at_door(place)
    if occupied_households:
        return create_household(place)
    return get_or_create_household(place)


def update_household(
    *,
    household: Household,
    number: str,
    relations: Mapping[Person, str],
    lives_alone: Mapping[Person, bool],
    by: Viewer,
    now: datetime,
) -> None:
    """Save a household's 户号, its members' relations and who lives alone; this answers its open reviews."""
    gate.require_permission(by, "people.edit", household)
    require_single_head(relations.values())
    new_number = clean_unencrypted_text(number, LONGEST_NUMBER)
    neighbours = list_current_residents().filter(household__door=household.door_id).exclude(household=household)
    is_number_taken = new_number and neighbours.filter(household__number=new_number).exists()
    require(not is_number_taken, _("该门牌下已有其他家庭使用此户号。"))

    with journal.record_edit(Edit.Source.FORM, relations, by=by, now=now):
        members = _lock_current_residents(relations, by)
        if new_number != household.number:
            Household.objects.filter(pk=household.pk).update(number=new_number)

        # The head comes last, so that the former one has stepped down.
        for person, relation in sorted(relations.items(), key=lambda item: item[1] == Relation.HEAD):
            update_personal_details(person=person, values={"relation": relation}, by=by, now=now)
        for person, is_alone in lives_alone.items():
            value = YES if is_alone else ""
            set_resident_column(person=person, kind=mark_kinds.ALONE, value=value, by=by, now=now)
        RecordReview.objects.filter(person__in=members, reason__in=reviews.HOUSEHOLD_REASONS).delete()


def close_record_review(*, review: RecordReview, by: Viewer, now: datetime) -> None:
    """Close a review that needs no change to the record."""
    gate.require_permission(by, "close", review)
    RecordReview.objects.filter(pk=review.pk).delete()


def request_record_handover(*, person: Person, to: Place, by: Viewer, now: datetime) -> None:
    """Ask the community that holds a resident's record to check whether the resident has moved to the actor's."""
    require_permission_at(by, "people.edit", to.path)
    with transaction.atomic():
        reviews.open_review(person, RecordReview.Reason.CLAIMED, get_community_path(to.path), now)
