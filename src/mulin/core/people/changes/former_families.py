"""Giving a family that has gone a household apart from the one that came after it.

They come to share one if a departure or a move is typed after the next tenant was registered, and earlier versions
gave a vacated household to the next tenant. They never lived together, so the journal gets no change.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import replace

from django.db import transaction
from django.db.models import Exists, OuterRef, Q, QuerySet, TextField
from django.db.models.functions import Cast

from mulin.core.dates import start_of_day
from mulin.core.events import FamiliesSeparated, publish_event
from mulin.core.people.changes.households import close_emptied_household, create_household, select_household_changes
from mulin.core.people.models import Change, Household, Person
from mulin.core.people.queries import list_current_residents
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules.choices import Arrival
from mulin.core.people.rules.families import Stay, split_off_first_family


def _list_suspect_ids(households: QuerySet[Household]) -> list[int]:
    """Return those of some households that somebody has left, and that another may have joined later."""
    moves = select_household_changes()
    has_moved_in = Q(Exists(moves.filter(person=OuterRef("pk"))))
    came_later = Q(added_at__gt=OuterRef("added_at")) | Q(arrived_on__gte=OuterRef("left_on")) | has_moved_in
    newcomers = Person.objects.filter(came_later, household=OuterRef("household")).exclude(pk=OuterRef("pk"))
    departed = Person.objects.filter(Exists(newcomers), household__in=households, left_on__isnull=False)

    has_people = Exists(Person.objects.filter(household=OuterRef("pk")))
    left_by_move = households.alias(key=Cast("pk", TextField())).filter(has_people, key__in=moves.values("old"))
    return sorted({*departed.values_list("household", flat=True), *left_by_move.values_list("pk", flat=True)})


def _load_stays(household_ids: Collection[int]) -> dict[int, list[Stay]]:
    """Return by household the stays of those who are stored in it, and of those who have moved out of it."""
    movers = select_household_changes().filter(old__in=[str(pk) for pk in household_ids]).values("person")
    people = Person.objects.filter(Q(household__in=household_ids) | Q(pk__in=movers))
    moves_by_person = defaultdict(list)
    for move in select_household_changes().filter(person__in=people).select_related("edit").order_by("on", "pk"):
        moves_by_person[move.person_id].append(move)

    stays = defaultdict(list)
    for person in people.order_by("pk"):
        stay = Stay(person.pk, person.arrived_on, person.added_at, is_birth=person.arrival == Arrival.BORN)
        for move in moves_by_person[person.pk]:
            ended_stay = replace(stay, ended_on=move.on, end_typed_at=move.edit.at, change_id=move.pk)
            stays[int(move.old or 0)].append(ended_stay)

            # Somebody whose door was not known may always have lived there.
            if move.old:
                stay = Stay(person.pk, None if move.day_unknown else move.on, move.edit.at)

        if person.left_on:
            left_typed_at = person.left_noted_at or start_of_day(person.left_on)  # the oldest records lack the time
            stay = replace(stay, ended_on=person.left_on, end_typed_at=left_typed_at)
        stays[person.household_id or 0].append(replace(stay, relation=person.relation))
    return {pk: stays[pk] for pk in household_ids}


def _split_families(stays: Sequence[Stay]) -> tuple[list[Stay], list[Stay]] | None:
    families = split_off_first_family(stays)
    if families is None:
        return None

    # A family that comes back does not follow itself.
    former_ids, later_ids = ({stay.person_id for stay in family} for family in families)
    return families if former_ids.isdisjoint(later_ids) else None


def _has_kept_number(household: Household, former_stays: Sequence[Stay], later_stays: Sequence[Stay]) -> bool:
    """Return whether a household still has the 户号 that it had before the next family came."""
    moves = Change.objects.filter(pk__in=[stay.change_id for stay in former_stays if stay.change_id])
    if any(json.loads(move.undo_values or "{}").get("number") != household.number for move in moves):
        return False

    renumberings = Change.objects.standing().filter(
        field=Change.HOUSEHOLD_NUMBER,
        person__in=[stay.person_id for stay in (*former_stays, *later_stays)],
        edit__at__gte=min(stay.begin_typed_at for stay in later_stays),
    )
    return not renumberings.exists()


def _find_new_home(person_ids: Collection[int]) -> Household | None:
    """Return the household without a 户号 in which some people who moved out now live by themselves."""
    residents = list_current_residents()
    homes = Household.objects.filter(pk__in=residents.filter(pk__in=person_ids).values("household"))
    has_others = residents.filter(household__in=homes).exclude(pk__in=person_ids).exists()
    return None if has_others or homes.count() != 1 else homes.filter(number="").first()


def _separate_family(household: Household, former_stays: Sequence[Stay], later_stays: Sequence[Stay]) -> int:
    """Move a household's first family into a new one, also in its history, and return that one's key."""
    joined_at = min(stay.begin_typed_at for stay in later_stays)
    was_shared = any(stay.begin_typed_at < joined_at <= (stay.end_typed_at or joined_at) for stay in former_stays)
    takes_number = was_shared and _has_kept_number(household, former_stays, later_stays)

    former_household = create_household(household.door, household.number if takes_number else "")
    if takes_number:
        Household.objects.filter(pk=household.pk).update(number="")

    person_ids = [stay.person_id for stay in former_stays]
    records = Person.records.filter(Q(pk__in=person_ids) | Q(merged_into__in=person_ids))
    records.filter(household=household).update(household=former_household)
    history = Change.objects.filter(person__in=person_ids, field=Change.HOUSEHOLD)
    history.filter(old=str(household.pk)).update(old=str(former_household.pk))
    history.filter(new=str(household.pk)).update(new=str(former_household.pk))

    publish_event(FamiliesSeparated(household.pk, former_household.pk, joined_at, was_shared))
    if takes_number and (new_home := _find_new_home(person_ids)):
        close_emptied_household(former_household, new_home)
    return former_household.pk


@transaction.atomic
def _separate_household(household_id: int) -> dict[tuple[int, int], int]:
    household = Household.objects.select_for_update(no_key=True).filter(pk=household_id).first()
    new_ids: dict[tuple[int, int], int] = {}
    while household and (families := _split_families(_load_stays([household_id])[household_id])):
        former_stays, later_stays = families
        former_id = _separate_family(household, former_stays, later_stays)
        new_ids |= {(stay.person_id, household_id): former_id for stay in former_stays}
        household.refresh_from_db()
    return new_ids


def separate_former_families(household_ids: Collection[int] | None = None) -> dict[tuple[int, int], int]:
    """Separate the families in some households or in all.

    Returns the key of each new household, by the keys of a member and of the household that she was stored in.
    """
    if household_ids is None:
        suspect_ids = _list_suspect_ids(Household.objects.all())
    else:
        batches = split_into_batches(sorted(household_ids))
        suspect_ids = [pk for batch in batches for pk in _list_suspect_ids(Household.objects.filter(pk__in=batch))]

    new_ids: dict[tuple[int, int], int] = {}
    for batch in split_into_batches(suspect_ids):
        for household_id, stays in _load_stays(batch).items():
            if _split_families(stays):
                new_ids |= _separate_household(household_id)
    return new_ids
