"""A resident's nominations and her day of voting under 我的事."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Q
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.election.models import Candidate, Election, Voter
from mulin.core import gate
from mulin.core.access.own_items import OwnItem, Stage, format_appointment
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.web.pages import Request

_JOINS = ("election__thread", "election__group")


def list_own_election_items(request: Request, now: datetime) -> Iterator[OwnItem]:
    """List the coming elections in which the signed-in resident stands or may vote."""
    viewer = request.viewer
    if not viewer.person:
        return

    is_hers_and_coming = Q(
        person__uuid=viewer.person,
        election__phase__in=(Election.Phase.PREPARING, Election.Phase.VOTING, Election.Phase.OPEN),
    )
    candidacies = Candidate.objects.filter(is_hers_and_coming, withdrawn=False).select_related(*_JOINS)
    for candidate in gate.filter_visible(candidacies, viewer, "read"):
        election = candidate.election
        if candidate.stands:
            url = reverse("election:election", args=[election.thread.number])
            day = to_local_date(election.starts_at)
            yield OwnItem(Stage.COMING, _("您已被提名为候选人"), str(election), url, "vote", day)

    today = to_local_date(now)
    listings = Voter.objects.filter(is_hers_and_coming, election__starts_at__gte=start_of_day(today))
    for voter in gate.filter_visible(listings.select_related(*_JOINS), viewer, "read"):
        election = voter.election
        pattern = _("%(when)s 投票，您已委托他人") if voter.holder_id else _("%(when)s 投票")
        title = pattern % {"when": format_appointment(election.starts_at, now)}
        url = reverse("election:mine", args=[election.thread.number])
        yield OwnItem(Stage.COMING, title, str(election), url, "vote", to_local_date(election.starts_at))
