"""The households at a door: which one a newcomer joins, and creating another. The caller holds a transaction."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from itertools import chain, count
from typing import cast

from django.db import transaction
from django.db.models import Exists, OuterRef, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.people.facts.households import get_member_sort_key
from mulin.core.people.models import Change, Household, Person
from mulin.core.people.queries import list_current_residents
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules.choices import Relation
from mulin.core.places.models import Kind, Place
from mulin.core.records.references import find_referenced_rows
from mulin.core.refusals import require

ONE_HEAD_ONLY = gettext_lazy("每户只能有一位户主。如需另立一户，请办理分户。")


def list_households_at_door(door: Place) -> dict[Household, list[Person]]:
    """Return the occupied households of a door with their members, the head first; no permission is checked."""
    people = list_current_residents().filter(place=door, household__isnull=False).select_related("household")
    members = defaultdict(list)
    for person in sorted(people, key=get_member_sort_key):
        members[cast("Household", person.household)].append(person)
    return {household: members[household] for household in sorted(members, key=lambda household: household.pk)}


def require_single_head(relations: Iterable[str]) -> None:
    """Refuse the relations of a household's members if several of them are its head."""
    require(list(relations).count(Relation.HEAD) <= 1, str(ONE_HEAD_ONLY))


def is_second_head(person: Person, *, but: Collection[int] = ()) -> bool:
    """Return whether a resident is the head of a household that has another; the people in `but` do not count."""
    if person.relation != Relation.HEAD or person.household_id is None or person.left_on:
        return False

    heads = list_current_residents().filter(household=person.household_id, relation=Relation.HEAD)
    return any(pk != person.pk and pk not in but for pk in heads.values_list("pk", flat=True))


def require_no_other_head(person: Person) -> None:
    """Refuse a resident as the head of a household that has another."""
    require(not is_second_head(person), str(ONE_HEAD_ONLY))


def step_down_as_second_head(person: Person, *, but: Collection[int] = ()) -> None:
    """Forget that a resident was a head, if the household that they join or return to has one."""
    if is_second_head(person, but=but):
        person.relation = ""
        person.save(update_fields=["relation"])


def build_household(door: Place, taken_labels: Collection[str], number: str = "") -> Household:
    """Build an unsaved household with a label that no other household at the door has."""
    labels = chain([""], (f"第{position}户" for position in count(2)))  # the first household has no label
    free_label = next(label for label in labels if label not in taken_labels)
    return Household(door=door, number=number, label=free_label)


@transaction.atomic
def create_household(door: Place, number: str = "") -> Household:
    """Create a household at a door, beside any that it has."""
    Place.objects.select_for_update(no_key=True).get(pk=door.pk)  # so that two workers cannot take the same label
    household = build_household(door, set(door.households.values_list("label", flat=True)), number)
    household.save()
    return household


def get_or_create_default_households(places: Iterable[Place]) -> dict[int, Household | None]:
    """Return, by door, the household that a newcomer joins by default; None where there is a choice."""
    doors = {place.pk: place for place in places if place.kind == Kind.DOOR}
    is_occupied = Exists(list_current_residents().filter(household=OuterRef("pk")))
    households_by_door: dict[int, list[Household]] = defaultdict(list)
    occupied_ids = set[int]()
    unused_ids = set[int]()
    for door_ids in split_into_batches(list(doors)):
        stored = list(Household.objects.filter(door__in=door_ids).annotate(is_occupied=is_occupied).order_by("pk"))
        occupied_ids.update(household.pk for household in stored if household.is_occupied)
        unused_ids |= _find_never_used_ids([household for household in stored if not household.is_occupied])
        for household in stored:
            households_by_door[household.door_id].append(household)

    defaults: dict[int, Household | None] = {}
    new_households = []
    for door_id, door in doors.items():
        households = households_by_door[door_id]
        occupied = [household for household in households if household.pk in occupied_ids]
        candidates = occupied or [household for household in households if household.pk in unused_ids]
        if not candidates:
            new_households.append(build_household(door, {household.label for household in households}))
        elif len(candidates) == 1:
            defaults[door_id] = candidates[0]
        else:
            defaults[door_id] = None

    created = Household.objects.bulk_create(new_households)
    return defaults | {household.door_id: household for household in created}


def select_household_changes() -> QuerySet[Change]:
    """Return the residents' moves from one household to another; a correction has no day, and is none."""
    return Change.objects.standing().filter(field=Change.HOUSEHOLD, on__isnull=False)


def _find_never_used_ids(vacant_households: Sequence[Household]) -> set[int]:
    """Return the keys of the vacant households that a newcomer may have: nothing of another family hangs on them."""
    keys = {household.pk for household in vacant_households if not household.number}
    moves = select_household_changes().filter(old__in=[str(key) for key in keys])
    vacated_ids = {int(key) for key in moves.values_list("old", flat=True)}
    return keys - vacated_ids - find_referenced_rows(vacant_households).keys()


def get_or_create_household(place: Place) -> Household | None:
    """Return the household that a newcomer at a place joins; None if there are several or the place is no door."""
    if place.kind != Kind.DOOR:
        return None
    with transaction.atomic(savepoint=False):
        Place.objects.select_for_update(no_key=True).get(pk=place.pk)  # so that two workers cannot both create it
        return get_or_create_default_households([place])[place.pk]


def delete_unused_households(household_ids: Iterable[int | None]) -> None:
    """Delete those of some households to which nothing refers, so that a sample does not draw their door twice."""
    households = list(Household.objects.filter(pk__in=[pk for pk in household_ids if pk]))
    in_use = find_referenced_rows(households)
    Household.objects.filter(pk__in=[household.pk for household in households if household.pk not in in_use]).delete()


def close_emptied_household(household: Household, successor: Household | None) -> None:
    """Pass the 户号 of a household that nobody lives in any more to its successor."""
    if list_current_residents().filter(household=household).exists():
        return

    if successor:
        Household.objects.filter(pk=successor.pk).update(number=household.number)
    Household.objects.filter(pk=household.pk).update(number="")
    # A door's last household stays, because a survey's sample may have been drawn from it.
    if Household.objects.filter(door=household.door_id).exclude(pk=household.pk).exists():
        delete_unused_households([household.pk])


def describe_household(household: Household, members: Sequence[Person]) -> str:
    """Return how a household is told from others at its door: its first member, its size and its 户号."""
    text = _("%(name)s一户（%(n)s 人）") % {"name": members[0].name, "n": len(members)}
    return f"{text} · {household.number}" if household.number else text
