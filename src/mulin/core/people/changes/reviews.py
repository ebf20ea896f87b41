"""The reviews that follow from a change to a household or a record. The caller holds a transaction."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from datetime import date, datetime

from django.db.models import QuerySet

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.facts.households import get_member_sort_key
from mulin.core.people.models import Mark, Person
from mulin.core.people.models.residence import RecordReview
from mulin.core.people.queries import list_current_residents, mark_kinds
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules.ages import compute_age
from mulin.core.people.rules.choices import Relation

Reason = RecordReview.Reason
HOUSEHOLD_REASONS = (Reason.LEFT_ALONE, Reason.NOT_ALONE, Reason.NO_HEAD)
OLD_AGE = 60
ADULT_AGE = 18


def is_old_or_minor(person: Person, today: date) -> bool:
    """Return whether a person is 60 or over, or under 18; False if the age is unknown."""
    age = compute_age(person, today)
    return age is not None and not ADULT_AGE <= age < OLD_AGE


def _find_household_doubts(members: Sequence[Person], marked_alone: Collection[int], today: date) -> dict[int, str]:
    """Return, by person, what is in doubt about a household as it is now."""
    first = members[0]
    if len(members) == 1 and first.pk not in marked_alone and is_old_or_minor(first, today):
        return {first.pk: Reason.LEFT_ALONE}

    marked_ids = [person.pk for person in members if person.pk in marked_alone]
    if len(members) > 1 and marked_ids:
        return dict.fromkeys(marked_ids, Reason.NOT_ALONE)

    relations = {person.relation for person in members} - {""}
    if relations and Relation.HEAD not in relations:
        return {first.pk: Reason.NO_HEAD}
    return {}


def _find_doubts_in_households(household_ids: Sequence[int], today: date) -> dict[int, str]:
    """Return, by person, the reason for each review that some households need as they are now."""
    people = list_current_residents().filter(household__in=household_ids)
    alone_marks = Mark.objects.in_force_on(today).filter(kind=mark_kinds.ALONE, person__in=people)
    marked_alone = set(alone_marks.values_list("person", flat=True))

    members_by_household = defaultdict(list)
    for person in sorted(people, key=get_member_sort_key):
        members_by_household[person.household_id].append(person)

    doubts: dict[int, str] = {}
    for members in members_by_household.values():
        doubts |= _find_household_doubts(members, marked_alone, today)
    return doubts


def _review_household_batch(household_ids: Sequence[int], reasons: Collection[str], now: datetime) -> None:
    open_reviews = list(RecordReview.objects.filter(person__household__in=household_ids, reason__in=HOUSEHOLD_REASONS))
    if not open_reviews and not reasons:
        return

    doubts = _find_doubts_in_households(household_ids, to_local_date(now))
    for review in open_reviews:
        if doubts.get(review.person_id) == review.reason:
            del doubts[review.person_id]  # it has its review already
        else:
            review.delete()  # its reason no longer holds

    RecordReview.objects.bulk_create(
        RecordReview(person_id=person_id, reason=reason, opened_at=now)
        for person_id, reason in doubts.items()
        if reason in reasons
    )


def review_households(
    household_ids: Iterable[int | None], now: datetime, reasons: Collection[str] = HOUSEHOLD_REASONS
) -> None:
    """Open the reviews that some changed households now need for these reasons, and close those that lapsed."""
    for batch in split_into_batches(sorted({pk for pk in household_ids if pk})):
        _review_household_batch(batch, reasons, now)


def review_households_of_newcomers(household_ids: Iterable[int | None], now: datetime) -> None:
    """Review households that somebody was added to, but only for members who are still marked as living alone.

    Members are often entered one at a time, so a household may for a moment have one member or no head. No review is
    opened for that.
    """
    review_households(household_ids, now, (Reason.NOT_ALONE,))


def open_review(person: Person, reason: str, other_path: str, now: datetime) -> None:
    """Ask a resident's community about a move from or to another one, replacing any open review for this reason."""
    RecordReview.objects.filter(person=person, reason=reason).delete()
    RecordReview.objects.create(person=person, reason=reason, other_path=other_path, opened_at=now)


def list_open_reviews(viewer: Viewer) -> QuerySet[RecordReview]:
    """Return the reviews that a viewer can answer."""
    reviews = RecordReview.objects.filter(person__left_on=None, person__merged_into=None)
    return gate.filter_visible(reviews, viewer, "list")
