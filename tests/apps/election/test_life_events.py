"""A candidate or the holder of a vote by proxy dies before the election."""

from __future__ import annotations

import pytest
from django.core.cache import cache
from django.test import Client
from django.urls import reverse

from mulin.apps.election.actions import candidates
from mulin.apps.election.models import Voter
from mulin.core.notifications.models import Notification
from mulin.core.people.actions import record_departure, undo_departure
from mulin.core.people.models import Vacancy
from mulin.core.refusals import Refusal
from tests.apps.election.election_setup import Poll
from tests.browsers import signed_in
from tests.world import World, build_world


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


def test_no_ballot_is_printed_with_a_dead_candidate(hall: Poll, world: World) -> None:
    hall.nominate_seven().nominate(world.li)
    record_departure(person=world.li, died=True, by=world.worker, now=hall.now)
    office = signed_in("office-1", "office", world.street)

    for page in ("election:keep", "election:candidates"):
        assert "候选人李志强已迁出或去世" in office.get(reverse(page, args=[hall.number])).text
    with pytest.raises(Refusal, match="候选人李志强已迁出或去世"):
        hall.print_ballots()

    candidates.withdraw_candidate(order=8, reason="去世", **hall.how)
    hall.print_ballots()
    assert len(hall.state.running_vote.ballot.lines) == 7


def test_the_public_list_marks_a_dead_candidate_until_that_is_undone(hall: Poll, world: World, client: Client) -> None:
    hall.nominate_seven().nominate(world.li)
    url = reverse("election:election", args=[hall.number])

    record_departure(person=world.li, died=True, by=world.worker, now=hall.now)
    assert client.get(url).text.count("已迁出或去世") == 1

    undo_departure(person=world.li, by=world.worker, now=hall.now)
    cache.clear()  # the page is kept for a minute
    assert "已迁出或去世" not in client.get(url).text


def test_staff_are_warned_of_a_candidate_who_died_after_printing(hall: Poll, world: World) -> None:
    hall.nominate_seven().nominate(world.li).print_ballots()
    record_departure(person=world.li, died=True, by=world.worker, now=hall.now)
    office = signed_in("office-1", "office", world.street)
    urls = [reverse(page, args=[hall.number]) for page in ("election:keep", "election:candidates")]

    for url in urls:
        assert "候选人李志强已迁出或去世" in office.get(url).text

    candidates.withdraw_candidate(order=8, reason="去世", **hall.how)
    for url in urls:
        assert "候选人李志强已迁出或去世" not in office.get(url).text


def test_death_after_election_day_is_marked_in_public_while_the_election_runs(db: None) -> None:
    world = build_world()
    poll = Poll(world.committee, days=-3).nominate(world.li)
    record_departure(person=world.li, died=True, by=world.worker, now=poll.now)
    cache.clear()

    assert "已迁出或去世" in Client().get(reverse("election:election", args=[poll.number])).text
