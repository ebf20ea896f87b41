"""The next deadline of every election, from two weeks before it."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db.models import Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.models import Election
from mulin.apps.election.policies import VERB, run_by
from mulin.core.gate import Viewer
from mulin.core.records import owed
from mulin.core.records.days import local_day

AHEAD = timedelta(days=14)


def _waiting(viewer: Viewer, now: datetime) -> QuerySet[Election]:
    return run_by(viewer).filter(due_on__lte=local_day(now) + AHEAD)


def register() -> None:
    """Name the kind."""
    owed.register(
        owed.Kind(
            name="election.next",
            title=_("接着办选举"),
            verb=VERB,
            rows=_waiting,
            day="due_on",
            text="thread__title",
            key="thread__number",
            url=lambda number: reverse("election:keep", args=[number]),
            covers=("election.Election.due_on",),
            place="place__path",
            sign=owed.Sign(Election, Q(due_on__isnull=False), "place__path"),
        )
    )
