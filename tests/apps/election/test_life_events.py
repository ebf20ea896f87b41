"""A candidate or the holder of a vote by proxy dies before the election."""

from __future__ import annotations

from mulin.apps.election.actions import candidates
from mulin.apps.election.models import Voter
from mulin.core.notifications.models import Notification
from mulin.core.people.actions import record_departure
from mulin.core.people.models import Vacancy
from tests.apps.election.election_setup import Poll
from tests.world import build_world


def test_dead_candidate_is_a_vacancy_until_withdrawn(db: None) -> None:
    world = build_world()
    poll = Poll(world.committee, days=30).nominate(world.li)
    record_departure(person=world.li, died=True, by=world.worker, now=poll.now)

    assert Vacancy.objects.get().title == f"{world.committee.name}换届选举 候选人"

    candidates.withdraw_candidate(order=poll.row.candidates.get().order, reason="去世", **poll.how)
    assert not Vacancy.objects.exists()


def test_proxy_giver_is_notified_when_the_holder_leaves(db: None) -> None:
    world = build_world()
    # Two voters are registered for an election in 30 days. With `hung=None` their list is not posted yet.
    poll = Poll(world.committee, "residents", days=30).register(many=2, hung=None)
    giver, holder = poll.people
    Voter.objects.filter(person=giver).update(holder=Voter.objects.get(person=holder))
    record_departure(person=holder, by=world.worker, now=poll.now)

    assert Notification.objects.filter(person=giver, text__contains="无法代您投票").count() == 1
