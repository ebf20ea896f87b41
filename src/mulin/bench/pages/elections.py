"""Benchmark data for an election during its count: pages with 3,000 voters, and the cost of saving one ballot."""

from __future__ import annotations

import random
import statistics
import time
from collections.abc import Iterator
from datetime import timedelta
from typing import Any

from django.core.paginator import Paginator
from django.db import transaction
from django.db.models import Count
from django.http import HttpRequest, HttpResponse
from django.utils import timezone

from mulin.apps.election.actions import ballot_boxes, candidates, counting, scheduling
from mulin.apps.election.models import Election, Seat, Sheet, Voter
from mulin.bench import Figure
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group
from mulin.core.people.models import Person
from mulin.engines.tally import Reading

VOTERS = 3000
MANY = 5000
SAVES = 40
POSTS = (("head", 2, 1), ("deputy", 2, 1), ("member", 8, 5))  # each post with its numbers of candidates and seats


def _generate_random_ballot_votes(rng: random.Random) -> str:
    """Generate one ballot's marks at random, so that as few ballots as possible are alike."""
    votes = ""
    for _post, candidate_count, seats in POSTS:
        # "o" is a vote for a candidate, "x" one against and "-" an abstention.
        marks = ["o"] * seats + rng.choices("x-", k=candidate_count - seats)
        votes += "".join(rng.sample(marks, len(marks)))
    return votes


def create_election_at_counting_stage(community: str, voters: int) -> Election:
    """Create an election with twelve candidates and one empty counting table, or return the existing one."""
    group = Group.objects.get(key=f"{community}:committee")
    now = timezone.now()
    if existing_election := Election.objects.filter(group=group).first():
        return existing_election

    election = scheduling.open_election(
        group=group, code="residents", starts_at=now, room="礼堂", deputies=1, members=5, by=SYSTEM, now=now
    )
    election_kwargs: dict[str, Any] = {"number": election.thread.number, "by": SYSTEM, "now": now}

    people = list(Person.objects.order_by("pk")[:voters])
    known_voters = [Voter(election=election, person=person, name=person.name, ground="hukou") for person in people]
    invented_voters = [
        Voter(election=election, name=f"选民{index}", ground="hukou") for index in range(voters - len(known_voters))
    ]
    Voter.objects.bulk_create(known_voters + invented_voters)

    scheduling.post_election_notices(
        kind="list", on=timezone.localdate() - timedelta(days=20), where="公告栏", **election_kwargs
    )
    for post, candidate_count, _seats in POSTS:
        for index in range(candidate_count):
            candidates.nominate_candidate(
                who=f"{post}{index}",
                posts=[post],
                woman=bool(index % 2),
                proposer="party",
                checker="选举委员会",
                **election_kwargs,
            )

    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **election_kwargs)
    ballot_boxes.record_ballots_printed(printed=voters, **election_kwargs)
    ballot_boxes.record_ballot_box_custody(box=1, seal="1", keepers="看守甲、看守乙", **election_kwargs)
    ballot_boxes.record_ballot_box_opened(
        seal="1", issued=voters, spoiled=0, left=0, returned=voters, **election_kwargs
    )
    ballot_boxes.begin_ballot_count(mixed=True, **election_kwargs)
    counting.create_counting_table(
        caller="唱票", first="计票甲", second="计票乙", scrutineer="监票", declared=True, **election_kwargs
    )
    return election


def add_random_transcribed_ballots(election: Election, ballot_count: int) -> None:
    """Add random typed ballots to the election's counting table until it has `ballot_count`."""
    table = election.tables.get()
    rng = random.Random(ballot_count)
    missing_numbers = range(table.sheets.count() + 1, ballot_count + 1)
    ballots = ((number, _generate_random_ballot_votes(rng)) for number in missing_numbers)
    # `first` and `second` are the two typists' readings of a ballot.
    Sheet.objects.bulk_create(
        Sheet(table=table, number=number, first=marks, second=marks, agreed=marks) for number, marks in ballots
    )


def show_baseline_voter_list(row: Election, request: HttpRequest) -> HttpResponse:
    """Return one page of voters as plain text, as a baseline for the real page."""
    page = Paginator(row.voters.select_related("person__place").order_by("-pk"), 25).get_page(request.GET.get("page"))
    lines = []
    for voter in page:
        address = voter.person.place.name if voter.person else None
        lines.append(f"{voter.name}{address}")
    return HttpResponse("".join(lines), content_type="text/plain")


def show_baseline_vote_counting_page(row: Election, _request: HttpRequest) -> HttpResponse:
    """Return the candidates and the number of typed ballots as plain text, as a baseline view."""
    sheets = Sheet.objects.filter(table__election=row).aggregate(Count("pk"))
    return HttpResponse(f"{[candidate.name for candidate in row.candidates.all()]}{sheets}", content_type="text/plain")


def _time_ballot_save(seat: Seat, number: int) -> float:
    """Return the CPU milliseconds taken to save one ballot, and roll the save back."""
    with transaction.atomic():
        cpu_start = time.process_time()
        reading = Reading("o-o-ooooo---")  # a vote for the first head, the first deputy and five members
        counting.record_typed_ballots(seat=seat, readings={number: reading}, now=timezone.now())
        cpu_seconds = time.process_time() - cpu_start
        transaction.set_rollback(True)
    return cpu_seconds * 1e3


def bench_ballot_saving() -> Iterator[Figure]:
    """Time saving a table's first ballot against another's 5,000th, alternating to cancel out machine load."""
    with transaction.atomic():
        empty_election = create_election_at_counting_stage("SL", MANY)
        full_election = create_election_at_counting_stage("XS", MANY)
        add_random_transcribed_ballots(full_election, MANY - 1)
        typists = Seat.objects.select_related("table__election__thread").filter(role="first")
        empty_seat = typists.get(table__election=empty_election)
        full_seat = typists.get(table__election=full_election)

        first_times = []
        last_times = []
        for _ in range(SAVES):
            first_times.append(_time_ballot_save(empty_seat, number=1))
            last_times.append(_time_ballot_save(full_seat, number=MANY))
        first_ms = statistics.median(first_times)
        last_ms = statistics.median(last_times)
        # The two large elections exist only for this measurement.
        transaction.set_rollback(True)

    yield Figure(
        "ballot_save.cpu_ms",
        round(last_ms, 2),
        "ms",
        rounds=SAVES,
        peer="the first ballot",
        peer_value=round(first_ms, 2),
        note="the 5,000th",
    )
    yield Figure("ballot_save.ratio_to_first", round(last_ms / first_ms, 2), "×", rounds=SAVES, target=1.2)
