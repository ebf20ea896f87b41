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
    rows = Candidate.objects.filter(
        election__place__path=path, office__starts_on__lte=today, office__ends_on__gte=today
    )
    holder = ("office", "office__holder_name", "office__title", "office__ends_on", "election__thread__number")
    found: dict[int, ElectedOfficer] = {}
    for row in rows.order_by("office", "pledges").values_list(
        *holder, "pledges__text", "pledges__due_on", "pledges__number"
    ):
        one = found.setdefault(row[0], ElectedOfficer(*row[1:5]))
        if row[5]:
            one.pledges.append(Pledge(text=row[5], due_on=row[6], number=row[7]))

    return list(found.values())


def list_elections_between(first: datetime, last: datetime, within: str) -> QuerySet[Election]:
    """Return a period's elections that have no meeting; the others appear in the calendar as meetings."""
    elections = Election.objects.filter(
        meeting=None, starts_at__gte=first, starts_at__lt=last, place__path__startswith=within
    )
    return elections.select_related("thread", "group").order_by("starts_at", "pk")
