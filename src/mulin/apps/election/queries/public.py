"""Election data for other pages: the elected office holders with their terms, and election days."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import date, datetime

from django.db.models import QuerySet

from mulin.apps.election.models import Candidate, Election, Pledge


@dataclass(frozen=True)
class ElectedOfficer:
    """An elected office holder; `election` is the election's register number."""

    name: str
    office: str
    until: date | None
    election: str
    pledges: list[Pledge] = field(default_factory=list)


def list_elected_officers(path: str, today: date) -> list[ElectedOfficer]:
    """Return a community's elected office holders with their pledges, in order of office, in one query."""
    candidates = Candidate.objects.filter(
        election__place__path=path, office__starts_on__lte=today, office__ends_on__gte=today
    )
    rows = candidates.order_by("office", "pledges").values_list(
        "office",
        "office__holder_name",
        "office__title",
        "office__ends_on",
        "election__thread__number",
        "pledges__text",
        "pledges__due_on",
        "pledges__number",
    )

    officers: dict[int, ElectedOfficer] = {}
    for office_id, name, title, ends_on, election_number, pledge_text, due_on, matter_number in rows:
        officer = officers.setdefault(office_id, ElectedOfficer(name, title, ends_on, election_number))
        if pledge_text:
            officer.pledges.append(Pledge(text=pledge_text, due_on=due_on, number=matter_number))

    return list(officers.values())


def list_elections_between(first: datetime, last: datetime, within: str) -> QuerySet[Election]:
    """Return a period's elections that have no meeting; the others appear in the calendar as meetings."""
    elections = Election.objects.filter(
        meeting=None, starts_at__gte=first, starts_at__lt=last, place__path__startswith=within
    )
    return elections.select_related("thread", "group").order_by("starts_at", "pk")
