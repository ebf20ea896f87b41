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
POSTS = (("head", 2, 1), ("deputy", 2, 1), ("member", 8, 5))  # names and seats


def _generate_random_ballot_votes(chance: random.Random) -> str:
    """Generate one ballot's marks at random, so that as few ballots as possible are alike."""
    lines = (["o"] * seats + chance.choices("x-", k=names - seats) for _post, names, seats in POSTS)
    return "".join("".join(chance.sample(line, len(line))) for line in lines)


def create_election_at_counting_stage(community: str, voters: int) -> Election:
    """Create an election with twelve candidates and one empty counting table, or return the existing one."""
    group = Group.objects.get(key=f"{community}:committee")
    now = timezone.now()
    if there := Election.objects.filter(group=group).first():
        return there
    row = scheduling.open_election(
        group=group, code="residents", starts_at=now, room="礼堂", deputies=1, members=5, by=SYSTEM, now=now
    )
    how: dict[str, Any] = {"number": row.thread.number, "by": SYSTEM, "now": now}
    people = list(Person.objects.order_by("pk")[:voters])
    lines = [Voter(election=row, person=one, name=one.name, ground="hukou") for one in people]
    Voter.objects.bulk_create(
        lines + [Voter(election=row, name=f"选民{n}", ground="hukou") for n in range(voters - len(lines))]
    )
    scheduling.post_election_notices(kind="list", on=timezone.localdate() - timedelta(days=20), where="公告栏", **how)
    for post, names, _seats in POSTS:
        for n in range(names):
            candidates.nominate_candidate(
                who=f"{post}{n}", posts=[post], woman=bool(n % 2), proposer="party", checker="选举委员会", **how
            )
    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **how)
    ballot_boxes.record_ballots_printed(printed=voters, **how)
    ballot_boxes.record_ballot_box_custody(box=1, seal="1", keepers="看守甲、看守乙", **how)
    ballot_boxes.record_ballot_box_opened(seal="1", issued=voters, spoiled=0, left=0, returned=voters, **how)
    ballot_boxes.begin_ballot_count(mixed=True, **how)
    counting.create_counting_table(
        caller="唱票", first="计票甲", second="计票乙", scrutineer="监票", declared=True, **how
    )
    return row


def add_random_transcribed_ballots(row: Election, many: int) -> None:
    """Add random typed ballots to the election's counting table until it has `many`."""
    table = row.tables.get()
    chance = random.Random(many)  # noqa: S311
    made = ((n, _generate_random_ballot_votes(chance)) for n in range(table.sheets.count() + 1, many + 1))
    Sheet.objects.bulk_create(Sheet(table=table, number=n, first=text, second=text, agreed=text) for n, text in made)


def show_baseline_voter_list(row: Election, request: HttpRequest) -> HttpResponse:
    """Return one page of voters as plain text, as a baseline for the real page."""
    page = Paginator(row.voters.select_related("person__place").order_by("-pk"), 25).get_page(request.GET.get("page"))
    return HttpResponse(
        "".join(f"{one.name}{one.person and one.person.place.name}" for one in page), content_type="text/plain"
    )


def show_baseline_vote_counting_page(row: Election, _request: HttpRequest) -> HttpResponse:
    """Return the candidates and the number of typed ballots as plain text, as a baseline view."""
    sheets = Sheet.objects.filter(table__election=row).aggregate(Count("pk"))
    return HttpResponse(f"{[one.name for one in row.candidates.all()]}{sheets}", content_type="text/plain")


def _time_ballot_save(seat: Seat, number: int) -> float:
    """Return the CPU milliseconds taken to save one ballot, and roll the save back."""
    with transaction.atomic():
        began = time.process_time()
        counting.record_typed_ballots(seat=seat, readings={number: Reading("o-o-ooooo---")}, now=timezone.now())
        spent = time.process_time() - began
        transaction.set_rollback(True)
    return spent * 1e3


def bench_ballot_saving() -> Iterator[Figure]:
    """Time saving a table's first ballot against another's 5,000th, alternating to cancel out machine load."""
    with transaction.atomic():
        rows = create_election_at_counting_stage("SL", MANY), create_election_at_counting_stage("XS", MANY)
        add_random_transcribed_ballots(rows[1], MANY - 1)
        typists = Seat.objects.select_related("table__election__thread").filter(role="first")
        empty, full = (typists.get(table__election=row) for row in rows)
        turns = [(_time_ballot_save(empty, 1), _time_ballot_save(full, MANY)) for _ in range(SAVES)]
        first, last = map(statistics.median, zip(*turns, strict=True))
        # The two large elections exist only for this measurement.
        transaction.set_rollback(True)
    yield Figure(
        "ballot_save.cpu_ms", round(last, 2), "ms", SAVES, "the first ballot", round(first, 2), note="the 5,000th"
    )
    yield Figure("ballot_save.ratio_to_first", round(last / first, 2), "×", SAVES, target=1.2)
