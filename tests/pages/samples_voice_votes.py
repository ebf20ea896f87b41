"""Pages of elections: one in preparation, and one whose runoff is being counted.

`page` registers a URL name for the tests that open every page, and `not_a_page` one that gives no HTML. The second
argument of `page` is a function that returns the URL's kwargs when the page is opened. A `@world` function runs once
before that, and creates the rows. `desk=True` marks a staff page, which is checked against other sizes of type.

A sample is named by its URL name and its query. The views ignore "?as=..." and "?counting", which only tell samples
apart.
"""

from __future__ import annotations

from functools import partial

from django.test import Client
from django.utils import timezone

from mulin.apps.election.actions import ballot_boxes, candidates, counting, voters
from mulin.apps.election.models import Election, Seat, Voter
from mulin.core.access.actions import issue_neighbour_card
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import create_group
from mulin.core.groups.models import Group
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from tests.apps.election.election_setup import Poll
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_voice import as_office

PREPARING = "GH:committee"
COUNTING = "YX:branch"
VOTER = "宣小民"


@world
def create_elections() -> None:
    _create_election_in_preparation()
    _create_election_being_counted()


def _create_election_in_preparation() -> None:
    poll = Poll(Group.objects.get(key=PREPARING), "residents", days=20).nominate_seven()
    voter = add_person(name=VOTER, place=poll.row.place, birth_year=1950, by=SYSTEM, now=poll.now)
    candidates.update_candidate_profile(
        order=1, woman=False, speech="件件有回音。", pledges=[("装扶手", None)], **poll.how
    )

    voters.register_voters(people=[voter, "外出的人", "受托的人"], ground="hukou", **poll.how)
    absent_voter, proxy_holder = poll.row.voters.filter(person=None).values_list("uuid", flat=True)
    voters.record_proxy(voter=absent_voter, holder=proxy_holder, on=poll.today, **poll.how)

    ballot_boxes.add_ballot_box(name="礼堂投票站", mobile=False, **poll.how)
    ballot_boxes.add_ballot_box(name="流动票箱", mobile=True, **poll.how)
    poll.post_notice("list")
    voters.object_to_voter_list(person=voter, text="名单上漏了我的邻居", **poll.how)


def _create_election_being_counted() -> None:
    """Create a party branch's election with a recommendation round, a first vote and a runoff that is being counted.

    Seven candidates stand: the first two for the one seat of the head, and the other five for four seats of members.
    A ballot is written with one mark for each candidate in that order, "o" for a vote and "-" for none.
    """
    place = Place.objects.get(path="BG/YX/")
    branch = create_group(key=COUNTING, kind="branch", name="银杏里党支部", place=place, by=SYSTEM, now=timezone.now())
    poll = Poll(branch, "party")

    voters.register_voters(people=[f"党员{index}" for index in range(12)], ground="member", **poll.how)

    # The recommendation round elects nobody. With `checker=""`, the nominees are not yet confirmed as eligible.
    poll.nominate_seven(checker="").vote(["o-oooo-"] * 12)
    for order in range(1, 8):
        candidates.confirm_candidate_eligible(order=order, checker="街道党工委", **poll.how)

    # The first vote elects the head and three members, which leaves one seat open.
    poll.vote(["o-ooo--"] * 12)

    # The two remaining candidates for it go into a runoff. Its two typists disagree on the second paper.
    poll.print_ballots().open(issued=12).create_table()
    poll.type("first", ["o-", "o-"]).type("second", ["o-", "-o"])
    poll.create_table(("唱票老吴", "小钱", "小孙", "监票老郑"), on_paper=True)


def name_election(group_key, **more):
    """Return a function that gives the URL kwargs of that group's election."""
    return lambda: {"number": Election.objects.get(group__key=group_key).thread.number, **more}


def get_seat(role, table=1):
    return Seat.objects.filter(role=role, table__order=table, table__election__group__key=COUNTING).latest("pk")


def take_seat(role, client: Client, table=1) -> None:
    # A seat is bound to the first browser that uses its code, and each test that opens the page has a new browser.
    counting.unbind_counting_seat_from_device(seat=get_seat(role, table))
    code = counting.compute_counting_seat_access_code(get_seat(role, table))
    response = client.post("/count/", {"code": code})

    assert response.status_code == 302


def as_voter(client: Client) -> None:
    issued = issue_neighbour_card(Person.objects.get(name=VOTER), by=SYSTEM, now=timezone.now())
    response = client.post("/card/", {"number": issued.card.number, "pin": issued.pin})

    assert response.status_code == 302


def name_first_voter():
    election = Election.objects.get(group__key=PREPARING)
    return {"number": election.thread.number, "uuid": Voter.objects.earliest("pk").uuid}


office = partial(page, sign_in=as_office, desk=True)
page("election:elections")
page("meetings:procedure", partial(dict, code="residents"))
page("election:election", name_election(COUNTING))
page("election:wall", name_election(COUNTING), sign_in=as_office)
page("election:mine", name_election(PREPARING), sign_in=as_voter)
page("election:door")
page("election:shell")
for _role in ("first", "scrutineer"):
    page(
        "election:seat",
        lambda role=_role: {"uuid": get_seat(role).uuid},
        query=f"?as={_role}",
        prepare=partial(take_seat, _role),
    )
page(
    "election:seat",
    lambda: {"uuid": get_seat("first", table=2).uuid},
    query="?as=sums",
    prepare=partial(take_seat, "first", table=2),
)
office("election:desk")
office("election:new")
office("election:new", query="?do=party")
office("meetings:change_procedure", partial(dict, code="residents"))
for _name in ("keep", "register", "candidates", "day"):
    office(f"election:{_name}", name_election(PREPARING))
office("election:many", name_election(PREPARING), query="?place=BG/GH/")
office("election:voter", name_first_voter)
office("election:many", name_election(PREPARING))
office("election:register", name_election(PREPARING), query="?view=objections")
office("election:candidate", name_election(PREPARING, order=1))
office("election:candidate", name_election(PREPARING, order=1), query="?do=describe")
office("election:candidates", name_election(PREPARING), query="?do=nominate")
office("election:candidates", name_election(PREPARING), query="?do=several")
office("election:day", name_election(COUNTING), query="?counting")
office("election:tables", name_election(COUNTING))
for _name in ("notice", "paper", "ballots"):
    not_a_page(f"election:{_name}", "a PDF")
for _name in ("rules", "change_rules"):
    not_a_page(f"election:{_name}", "a former address")
not_a_page("election:sums", "JSON for recounting")
not_a_page("election:who", "JSON for a typist's outbox")
not_a_page("election:worker", "the service worker")
