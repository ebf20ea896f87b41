"""Deciding, when a resident does not answer, whether that is a reason for alarm. No list of such people is kept."""

from __future__ import annotations

from datetime import date

from mulin.apps.care.models import Assessment
from mulin.core.people.models import Mark, Person
from mulin.core.people.queries import list_current_residents, mark_kinds
from mulin.core.people.rules.ages import compute_age
from mulin.core.places.models import Kind

ADULT_AGE = 18
FRAIL_AGE = 80


def _lives_with_younger_adult(person: Person, today: date) -> bool:
    if person.place.kind != Kind.DOOR:
        return False

    cohabitants = list_current_residents().filter(place=person.place_id).exclude(pk=person.pk)
    ages = (compute_age(cohabitant, today) for cohabitant in cohabitants)
    return any(age is not None and ADULT_AGE <= age < FRAIL_AGE for age in ages)


def is_at_risk(person: Person, today: date, *, tried_both_ways: bool) -> bool:
    """Return whether nobody might notice that something has happened to a resident.

    That holds for one who is marked as living alone or is registered for care. For a very old or disabled resident it
    holds if no younger adult lives at the same door, or if neither the telephone nor the door was answered.
    """
    marks = set(Mark.objects.in_force_on(today).filter(person=person).values_list("kind", flat=True))
    if mark_kinds.ALONE in marks or Assessment.objects.filter(person=person, ended_at=None).exists():
        return True

    age = compute_age(person, today) or 0
    is_frail = mark_kinds.DISABLED in marks or age >= FRAIL_AGE
    if not is_frail:
        return False

    return tried_both_ways or not _lives_with_younger_adult(person, today)
