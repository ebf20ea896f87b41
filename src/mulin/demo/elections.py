"""Two demo elections: a village's, held two days ago, and a community's that the visitor can run today.

The village's is a timeline: a generator that yields the time of its next step. The demo's clock (`year.py`) runs
all timelines in time order, and resumes this one when it reaches that time.
"""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from typing import Any

from mulin.apps.election.actions import ballot_boxes, candidates, counting, results, scheduling, voters
from mulin.apps.election.models import Election, Seat
from mulin.apps.election.queries import voter_register
from mulin.apps.election.queries.election_file import load_election_with_state
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.queries.electorate import list_adult_residents
from mulin.core.meetings.rules import SIGN_IN_LEAD_TIME
from mulin.core.people.models import Person
from mulin.core.records.writing import write_to_register
from mulin.demo import names
from mulin.demo.clock import END, TODAY
from mulin.demo.context import DemoContext
from mulin.demo.meeting_seeder import NOTICE_LOCATION, MeetingSeeder
from mulin.engines import tally

VILLAGE = "ZW"
COMMUNITY = "GH"
SPARE_BALLOTS = 10  # ballots, all at the first station
LATE_REPRESENTATIVES = 3  # representatives whom the visitor signs in
FEWEST_DOORS = 24  # a demo with few residents has too few people for candidates, tables and boxes
_LIKING_SPREAD = 80  # each voter likes a candidate by 0 to 79 points less than the candidate's support
_REJECTED_LIKING = -25  # a voter leaves a seat empty rather than vote for a candidate at or below this
_MOBILE_BOX = 4  # the boxes before it stand at the polling stations
_KEEPERS_PER_BOX = 3
# The post, whether the candidate is a woman, the speech, the promise and its days, and the support in percent.
CandidateSpec = tuple[str, bool, str, str, int, int]
VILLAGE_CANDIDATES: Sequence[CandidateSpec] = (
    ("head", False, "路和渠是村里的两条腿，先把这两样弄好。", "把东头到竹园的机耕路铺上碎石", 90, 64),
    ("head", False, "账目每个月贴一次，谁都可以来问。", "村里的账每月上墙", 0, 30),
    ("deputy", True, "老人的事我来跑。", "八十岁以上的老人挨户看一遍", 45, 70),
    ("deputy", False, "想把笋干卖到城里去。", "", 0, 24),
    ("member", True, "孩子放学以后要有个去处。", "", 0, 90),
    ("member", False, "水电上的事找我。", "换掉晒场边三盏不亮的路灯", 30, 85),
    ("member", False, "两家有话说不开，我去坐坐。", "", 0, 75),
    ("member", False, "年轻人回来，要有活干。", "", 0, 30),
)
COMMUNITY_CANDIDATES: Sequence[CandidateSpec] = (
    ("head", True, "大家说的事，件件有回音。", "给七号楼和九号楼的楼梯装上扶手", 60, 0),
    ("head", False, "停车和绿地不是只能要一样。", "把北院的车位重新划一遍", 90, 0),
    ("member", True, "独居的老人，每周有人敲一次门。", "排出敲门的值班表，贴在每个门厅", 30, 0),
    ("member", False, "物业的账要让人看得懂。", "公共收益每季度公布一次", 0, 0),
    ("member", False, "租房的邻居也是邻居。", "办一次新邻居见面会", 45, 0),
    ("member", True, "孩子们要有地方玩。", "", 0, 0),
    ("member", False, "我会修东西，也坐得住。", "", 0, 0),
)


def _list_one_adult_per_door(stage: DemoContext, code: str) -> list[Person]:
    """Return one adult per door, so that no election worker lives with a candidate."""
    year = TODAY.year
    adults = list_adult_residents(stage.places.communities[code].path, TODAY)
    adults = adults.filter(birth_year__range=(year - 68, year - 28))

    adults_by_door = {person.place_id: person for person in adults.select_related("place").order_by("pk")}
    adults_by_name = {person.name: person for person in adults_by_door.values()}  # and only one of any namesakes
    return list(adults_by_name.values())


def _nominate_candidates(
    stage: DemoContext,
    election: Election,
    people: list[Person],
    specs: Sequence[CandidateSpec],
    action_kwargs: dict[str, Any],
) -> None:
    """Nominate the candidates, taking from `people` the first person whose given name fits the sex."""
    for order, (post, woman, speech, pledge, days, _support) in enumerate(specs, 1):
        given_names = " ".join((names.WOMEN if woman else names.MEN).values()).split()
        # A given name is what follows the one-character surname.
        person = next((adult for adult in people if adult.name[1:] in given_names), people[0])
        people.remove(person)

        proposal: dict[str, Any] = {"proposer": "party"}
        if order > 1:
            proposal = {"proposer": "voters", "proposers": 10 + order}
        candidates.nominate_candidate(
            who=person, posts=[post], woman=woman, checker="选举委员会", **proposal, **action_kwargs
        )

        pledges = []
        if pledge:
            due_on = to_local_date(election.starts_at) + timedelta(days=days) if days else None
            pledges.append((pledge, due_on))
        candidates.update_candidate_profile(order=order, woman=woman, speech=speech, pledges=pledges, **action_kwargs)

    stage.action_count += 2 * len(specs)


def _generate_post_marks(post: tally.Post, support_by_order: dict[int, int], rng: random.Random) -> str:
    """Return one voter's marks for a post's candidates: "o" for, "x" against and "-" blank.

    The voter chooses the best-liked candidates, one for each seat. For example, the liking for a candidate with
    support 64 lies between -15 and 64, and for one with support 30 between -49 and 30.
    """
    orders = post.names  # the ballot identifies a candidate by the order of nomination, as a string: "1", "2" ...
    liking = {order: support_by_order[int(order)] - rng.randrange(_LIKING_SPREAD) for order in orders}
    favourites = sorted(orders, key=lambda order: liking[order], reverse=True)[: post.seats]

    marks = ""
    for order in orders:
        votes_for = order in favourites and liking[order] > _REJECTED_LIKING
        marks += "o" if votes_for else rng.choice("x--")
    return marks


def _generate_ballots(election: Election, count: int) -> list[tally.Reading]:
    """Generate ballots on which each voter marks their favourite candidates, plus two spoiled ones."""
    rng = random.Random("ballots")
    ballot = load_election_with_state(election).state.votes[-1].ballot
    support_by_order = {order: support for order, (*_details, support) in enumerate(VILLAGE_CANDIDATES, 1)}
    votes_for_everybody = tally.Reading("o" * len(ballot.lines))
    spoiled_readings = [tally.Reading(void=True), votes_for_everybody]

    readings = []
    for _ in range(count - len(spoiled_readings)):
        marks = "".join(_generate_post_marks(post, support_by_order, rng) for post in ballot.posts)
        readings.append(tally.Reading(marks))
    return [*readings, *spoiled_readings]


def _count_one_tables_ballots(seats: dict[str, Seat], papers: Sequence[tally.Reading], now: datetime) -> None:
    """Count one table's ballots by double entry, with one typing error that the scrutineer resolves."""
    readings = dict(enumerate(papers, 1))
    counting.record_typed_ballots(seat=seats["first"], readings=readings, now=now)
    third_paper = readings[3]
    mistyped = tally.Reading("?" + third_paper.marks[1:])  # its first mark is typed as unclear
    counting.record_typed_ballots(seat=seats["second"], readings=readings | {3: mistyped}, now=now)
    counting.rule_on_ballot(seat=seats["scrutineer"], number=3, reading=third_paper, now=now)
    counting.close_counting_table(seat=seats["scrutineer"], now=now)


def _open_ballot_boxes(election: Election, action_kwargs: dict[str, Any], now: datetime) -> int:
    """Record each box's figures as it is opened, and return how many ballots came back in all."""
    file = load_election_with_state(election)
    stations = voter_register.StationAssigner(file)
    voter_boxes = [stations.find_voter_box(voter.holder or voter) for voter in voter_register.list_voters_by_door(file)]

    returned = 0
    for order, station in file.boxes.items():
        voter_count = voter_boxes.count(station)
        issued = voter_count - voter_count // 7  # one voter in seven stays away
        figures: dict[str, Any] = {"issued": issued, "spoiled": 0, "left": voter_count - issued, "returned": issued}
        if order == 1:
            # At the first station one spare ballot replaces a spoiled one, and one issued ballot does not come back.
            figures["spoiled"] = 1
            figures["left"] += SPARE_BALLOTS - 1
            figures["returned"] -= 1

        ballot_boxes.record_ballot_box_opened(box=order, seal=f"ZW-0{order}", now=now, **figures, **action_kwargs)
        returned += figures["returned"]
    return returned


def _seed_election_day(
    stage: DemoContext, election: Election, crew: Sequence[Person], action_kwargs: dict[str, Any]
) -> Iterator[datetime]:
    """Seed election day: three polling stations and a mobile box, mixed and counted at two tables."""
    keepers = [person.name for person in crew]
    yield (now := election.starts_at - timedelta(minutes=30))
    for box in range(1, _MOBILE_BOX + 1):
        box_keepers = keepers[(box - 1) * _KEEPERS_PER_BOX : box * _KEEPERS_PER_BOX]
        ballot_boxes.record_ballot_box_custody(
            box=box, seal=f"ZW-0{box}", keepers="、".join(box_keepers), now=now, **action_kwargs
        )

    # The mobile box is handed over to the keepers of the first station.
    yield (now := election.starts_at + timedelta(hours=7))
    ballot_boxes.record_ballot_box_custody(
        box=_MOBILE_BOX, seal="ZW-04", keepers="、".join(keepers[:_KEEPERS_PER_BOX]), now=now, **action_kwargs
    )

    returned = _open_ballot_boxes(election, action_kwargs, now)
    ballot_boxes.begin_ballot_count(mixed=True, now=now, **action_kwargs)
    for table_crew in (crew[:4], crew[4:8]):  # one person for each role at a table
        seats: dict[str, Any] = dict(zip(Seat.Role.values, table_crew, strict=True))
        counting.create_counting_table(declared=True, now=now, **seats, **action_kwargs)

    yield (now := now + timedelta(hours=1))
    papers = _generate_ballots(election, returned)
    for table in election.tables.all():
        table_papers = papers[table.order - 1 :: 2]  # the two tables take the papers in turn
        _count_one_tables_ballots({seat.role: seat for seat in table.seats.all()}, table_papers, now)

    results.announce_vote_result(now=now, **action_kwargs)
    if not load_election_with_state(election).state.open_seats:
        results.install_elected_officers(where="村务公开栏", now=now, **action_kwargs)

    stage.action_count += 22


def _post_village_notices(kinds: Sequence[str], action_kwargs: dict[str, Any], now: datetime) -> None:
    for kind in kinds:
        scheduling.post_election_notices(kind=kind, on=to_local_date(now), where="村务公开栏", now=now, **action_kwargs)


def _add_village_ballot_boxes(election: Election, action_kwargs: dict[str, Any], now: datetime) -> None:
    """Add three polling stations and the mobile box.

    A voter whose home no station serves votes at the first one, so that station needs no places. The other two
    share the last four of the village's subplaces (its hamlets and buildings), two each.
    """
    file = load_election_with_state(election)
    subplaces = [subplace for subplace, _title in voter_register.list_community_subplaces(file)]
    for name, served_places in (
        ("文化礼堂投票站", []),
        ("晒场投票站", subplaces[-4:-2]),
        ("桥头投票站", subplaces[-2:]),
    ):
        ballot_boxes.add_ballot_box(name=name, mobile=False, places=served_places, now=now, **action_kwargs)
    ballot_boxes.add_ballot_box(name="流动票箱", mobile=True, now=now, **action_kwargs)


def seed_village_election(stage: DemoContext) -> Iterator[datetime]:
    """Seed a direct village election with a voter list objection, proxies, stations and a mobile box."""
    people = _list_one_adult_per_door(stage, VILLAGE)
    starts_at = start_of_day(TODAY - timedelta(days=2)) + timedelta(hours=8)
    if len(people) < FEWEST_DOORS:
        return

    by = stage.staff.viewers[f"{VILLAGE.lower()}-secretary"]
    place = stage.places.communities[VILLAGE]
    yield (now := starts_at - timedelta(days=31) + timedelta(hours=2))
    election = scheduling.open_election(
        group=stage.staff.groups[f"{VILLAGE}:committee"],
        code="villagers",
        starts_at=starts_at,
        room="村文化礼堂",
        deputies=1,
        members=3,
        by=by,
        now=now,
    )
    action_kwargs: dict[str, Any] = {"number": election.thread.number, "by": by}
    _post_village_notices(["day"], action_kwargs, now)

    yield (now := now + timedelta(days=10))
    omitted_voter = people[-1]
    adults = list(list_adult_residents(place.path, TODAY).order_by("pk"))
    voters.register_voters(
        people=[adult for adult in adults if adult != omitted_voter], ground="hukou", now=now, **action_kwargs
    )
    _post_village_notices(["list"], action_kwargs, now)

    yield (now := now + timedelta(days=2))
    voters.object_to_voter_list(
        person=omitted_voter, text="我在城里做工，户口还在村里，名单上没有我。", now=now, **action_kwargs
    )
    voters.rule_on_voter_list_objection(
        order=1, upheld=True, text="户籍在本村，本人表示参加，补进名单。", now=now, **action_kwargs
    )
    voters.register_voters(people=[omitted_voter], ground="away", now=now, **action_kwargs)
    _post_village_notices(["rulings", "list"], action_kwargs, now)

    yield (now := starts_at - timedelta(days=6))
    with write_to_register(by=by, now=now):
        _nominate_candidates(stage, election, people, VILLAGE_CANDIDATES, {**action_kwargs, "now": now})

    _add_village_ballot_boxes(election, action_kwargs, now)

    # The candidates have been taken out of `people` by now.
    voter_uuids = dict(election.voters.values_list("person", "uuid"))
    for giver, holder in ((-1, 0), (-2, 0), (-3, 1)):  # positions in `people`: the last three name the first two
        voters.record_proxy(
            voter=voter_uuids[people[giver].pk],
            holder=voter_uuids[people[holder].pk],
            on=to_local_date(now),
            now=now,
            **action_kwargs,
        )
    for oldest in election.voters.order_by("person__birth_year", "pk")[:4]:
        voters.assign_mobile_ballot_box(voter=oldest.uuid, box=_MOBILE_BOX, now=now, **action_kwargs)

    _post_village_notices(["candidates", "proxies", "voting"], action_kwargs, now)
    ballot_boxes.record_ballots_printed(printed=len(voter_uuids) + SPARE_BALLOTS, now=now, **action_kwargs)
    stage.action_count += 24
    crew = people[: _MOBILE_BOX * _KEEPERS_PER_BOX]
    yield from _seed_election_day(stage, election, crew, action_kwargs)


def seed_election_today(stage: DemoContext, now: datetime) -> None:
    """Seed a demo election by residents' representatives today, for a visitor to run.

    All notices were posted in time, and the ballots are still to be printed. All but three representatives have
    signed in, unless it is still night and the doors are shut.
    """
    people = _list_one_adult_per_door(stage, COMMUNITY)
    if len(people) < FEWEST_DOORS:
        return

    by = stage.staff.viewers[f"{COMMUNITY.lower()}-secretary"]
    election = scheduling.open_election(
        group=stage.staff.groups[f"{COMMUNITY}:committee"],
        code="representatives",
        starts_at=END,
        room="桂花新村居民议事厅",
        deputies=0,
        members=4,
        by=by,
        now=now,
    )
    action_kwargs: dict[str, Any] = {"number": election.thread.number, "by": by, "now": now}
    with write_to_register(by=by, now=now):
        _nominate_candidates(stage, election, people, COMMUNITY_CANDIDATES, action_kwargs)
        for kind, days in (("day", 30), ("list", 21), ("candidates", 5), ("voting", 3)):
            scheduling.post_election_notices(
                kind=kind, on=TODAY - timedelta(days=days), where=NOTICE_LOCATION, **action_kwargs
            )

    if election.meeting:
        meeting_number = election.meeting.thread.number
        posted_at = election.starts_at - timedelta(days=5)
        meetings.record_notice_posted(number=meeting_number, posted_at=posted_at, where=NOTICE_LOCATION, by=by, now=now)
        if now >= election.starts_at - SIGN_IN_LEAD_TIME:
            roll = list(election.meeting.roll.order_by("capacity", "pk"))
            lines = [meetings.SignInLine(listed=roll_line.uuid) for roll_line in roll[:-LATE_REPRESENTATIVES]]
            MeetingSeeder(stage, COMMUNITY, election.starts_at, meeting_number).enter_sign_in_sheet(lines, now)

    stage.action_count += 6
