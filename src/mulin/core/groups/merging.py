"""Merge rules for a person's group memberships and offices."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, timedelta

from django.db.models import F, Q
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.groups.models import Membership, Office
from mulin.core.groups.queries import filter_offices_held_on
from mulin.core.people.merging import MergeContext, RecordFigure
from mulin.core.people.models import Person


def resolve_duplicate_memberships(work: MergeContext) -> None:
    """End the later of two memberships in one group."""
    today = to_local_date(work.now)
    running_memberships = Membership.objects.filter(Q(ends_on=None) | Q(ends_on__gte=today))
    memberships = running_memberships.filter(person__in=(work.kept, work.other)).order_by("group", "starts_on", "pk")
    seen_group_ids = set[int]()
    for membership in memberships:
        if membership.group_id in seen_group_ids:
            last_day = max(membership.starts_on, today - timedelta(days=1))  # it cannot end before it starts
            work.update_rows(Membership.objects.filter(pk=membership.pk), ends_on=last_day)
        seen_group_ids.add(membership.group_id)


def _end_term_on_merged_record(work: MergeContext, office: Office, today: date) -> None:
    """End a term, and leave it with `work.other`, the record that is merged away.

    The term normally ends yesterday. But a term must end later than it starts, so a new one may still run today. The
    offices of a merged-away record never count as held, so even then the person does not hold the office twice.
    """
    yesterday = today - timedelta(days=1)
    earliest_end = office.starts_on + timedelta(days=1)
    work.exclude_from_move(office)  # the merge would otherwise move it to `work.kept`
    work.update_rows(Office.objects.filter(pk=office.pk), ends_on=max(earliest_end, yesterday), person=work.other)


def end_duplicate_term_of_office(work: MergeContext) -> None:
    """End the shorter term if both records of a person hold the same office."""
    today = to_local_date(work.now)
    offices = filter_offices_held_on(Office.objects.filter(person__in=(work.kept, work.other)), today)

    # Open-ended terms and late ends come first, so the first term seen of each group and title is the longest.
    longest_terms: dict[tuple[int, str], Office] = {}
    for office in offices.order_by(F("ends_on").desc(nulls_first=True), "starts_on", "pk"):
        longest_term = longest_terms.get((office.group_id, office.title))
        if longest_term is None:
            longest_terms[office.group_id, office.title] = office
        elif longest_term.person_id != office.person_id:  # two terms of one record are not the merge's doing
            _end_term_on_merged_record(work, office, today)


def count_memberships_and_offices(person: Person) -> Iterator[RecordFigure]:
    yield RecordFigure(_("参加的组织"), person.memberships.count())
    yield RecordFigure(_("职务"), person.offices.count())
