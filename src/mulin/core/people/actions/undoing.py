"""Actions that undo mistaken changes to people. They write no register entry (personal data)."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime
from typing import Any

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.core.events import RollEdited
from mulin.core.gate import Viewer
from mulin.core.people import journal, search
from mulin.core.people.changes import departures, reviews
from mulin.core.people.changes.households import delete_unused_households, get_or_create_household
from mulin.core.people.journal.announcing import announce_edit
from mulin.core.people.models import Edit, Household, Person
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.records.references import find_referenced_rows
from mulin.core.refusals import Refusal


def delete_unused_people(
    *,
    people: Sequence[Person],
    by: Viewer,
    now: datetime,
    but: Collection[str] = (),
) -> dict[int, str]:
    """Delete people registered by mistake, unless a sign-in card, a report or any other row refers to them.

    Returns, for each person kept, the primary key and the label of the referring model. `but` names models
    whose references do not count.
    """
    for path in {person.place_path for person in people}:
        require_permission_at(by, "people.edit", path)

    with transaction.atomic():
        # `list` runs the query, which takes the locks.
        list(Person.with_guests.select_for_update().filter(pk__in=[person.pk for person in people]))
        referenced = find_referenced_rows(people, but=(*but, "people.Departure", "people.RecordReview"))
        unused = [person for person in people if person.pk not in referenced]
        Person.with_guests.filter(pk__in=[person.pk for person in unused]).delete()

        household_ids = {person.household_id for person in unused if person.household_id}
        Household.objects.filter(pk__in=household_ids, people=None).delete()
        # With no `reasons`, this only closes the reviews that have lapsed.
        reviews.review_households(household_ids, now, reasons=())
        announce_edit(RollEdited(frozenset(person.place_id for person in unused), (), now))
    return referenced


def restore_person_fields(*, person: Person, values: Mapping[str, Any], by: Viewer, now: datetime) -> None:
    """Restore a person's fields to earlier values; if these are of a departure, it ends things again."""
    require_permission_at(by, "people.edit", person.place_path)
    with journal.record_edit(Edit.Source.UNDO, [person], by=by, now=now):
        leaves_again = person.left_on is None and values.get("left_on") is not None
        old_household_id = person.household_id
        for column, value in values.items():
            setattr(person, column, value)

        # The restored values may name another place: it must still exist, and permission is checked there too.
        place = Place.objects.filter(pk=person.place_id).first()
        if place is None:
            raise Refusal(_("原住址已不存在。"))
        require_permission_at(by, "people.edit", person.place_path)

        if person.household_id and not Household.objects.filter(pk=person.household_id).exists():
            person.household = get_or_create_household(place)
        person.save(update_fields=list(values))

        if leaves_again:
            departures.run_departure_handlers(person, by=by, now=now)
        if old_household_id != person.household_id:
            delete_unused_households([old_household_id])
        # With no `reasons`, this only closes the reviews that have lapsed.
        reviews.review_households([old_household_id, person.household_id], now, reasons=())
        search.index_person(person)
