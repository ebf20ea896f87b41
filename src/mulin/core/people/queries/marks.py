"""Queries that read residents' marks (标签) and filter residents by them."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import date, datetime, timedelta

from django.db.models import F, Q, QuerySet
from django.utils.translation import gettext_noop

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Mark, MarkKind, Person
from mulin.core.people.queries.sensitive_reads import authorize_sensitive_read, split_into_batches

REVIEW_LEAD_TIME = timedelta(days=14)  # how long before its day a check becomes a task


def read_resident_marks(
    people: Iterable[Person], *, viewer: Viewer, purpose: str, now: datetime, on: date | None = None
) -> dict[int, dict[str, Mark]]:
    """Return residents' tags in force on a day (default today) by person and kind, logging each access.

    A person without marks has an empty dict. People whom the viewer may not see are left out.
    """
    allowed = authorize_sensitive_read(people, field="marks", purpose=purpose, viewer=viewer, now=now)

    marks_by_person: dict[int, dict[str, Mark]] = {person.pk: {} for person in allowed}
    for person_ids in split_into_batches(list(marks_by_person)):
        in_force = Mark.objects.in_use().in_force_on(on or to_local_date(now))
        for mark in in_force.filter(person__in=person_ids).order_by("checked_on", "pk"):
            marks_by_person[mark.person_id][mark.kind] = mark
    return marks_by_person


def read_column_values(
    people: Sequence[Person], kinds: Sequence[MarkKind], *, viewer: Viewer, now: datetime, on: date | None = None
) -> dict[int, dict[str, str]]:
    """Return the values of some kinds of mark on a day (default today), by person and code, logging who has any."""
    values: dict[int, dict[str, str]] = {person.pk: {} for person in people}
    in_force = (
        Mark.objects.in_use().in_force_on(on or to_local_date(now)).filter(kind__in=[kind.code for kind in kinds])
    )
    marks = gate.filter_visible(in_force, viewer, "list").order_by("checked_on", "pk")
    wanted_ids = list(values) if kinds else []
    for person_ids in split_into_batches(wanted_ids):
        for person_id, code, value in marks.filter(person__in=person_ids).values_list("person", "kind", "value"):
            values[person_id][code] = value

    if shown := [person for person in people if values[person.pk]]:
        authorize_sensitive_read(shown, field="marks", purpose=gettext_noop("查看居民档案"), viewer=viewer, now=now)
    return values


def list_resident_marks_to_review(viewer: Viewer, now: datetime) -> QuerySet[Mark]:
    """Return current residents' tags that are due for review soon, unless they end before then."""
    today = to_local_date(now)
    due_marks = gate.filter_visible(
        Mark.objects.in_use().filter(check_due_on__lte=today + REVIEW_LEAD_TIME), viewer, "list"
    )
    outlasts_review = Q(ends_on=None) | Q(ends_on__gte=today, ends_on__gt=F("check_due_on"))
    return due_marks.filter(outlasts_review, person__left_on=None, person__merged_into=None)
