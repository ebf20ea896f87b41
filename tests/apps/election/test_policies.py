"""Who runs an election, and who reads its voters and objections.

Each test returns named rows, and its table lists the roles that get a yes for each; all other roles must get a no.
"any" and "any other" cover the rows that are not named. The headings say what is asked:

    visible: run    does a queryset filtered for the purpose "run" keep the row?
    may: read       does the permission check on that one row pass?
    query: run_by   does the function `run_by` return the row?
    check: recused  does the function `recused` answer yes for the row?

The community's secretary and the sub-district office may run an election. Each login is named after its role.
"""

from mulin.apps.election import policies
from mulin.apps.election.models import Box, Candidate, Custody, Election, Objection, Seat, Table, Voter
from mulin.core.people.models import Person
from tests.access.tables import access_table
from tests.access.town import TODAY, YESTERDAY


def make_election_with_candidate(town, phase="preparing", **candidate_fields):
    election = town.make(Election, phase=phase)
    town.make(Candidate, election=election, **candidate_fields)
    return election


def is_recused(viewer, election):
    return election.pk in policies.list_candidacies_forcing_recusal(viewer).values_list("election", flat=True)


@access_table(
    Election,
    """
    visible: list read | may: read
        any                                         EVERYBODY
    visible: run | query: run_by
        the secretary stands                        office
        her housemate stands                        office
        her name stands, without a record           office
        she was written in and checked              office
        she stood, and it was cancelled             office
        the office's name stands                    secretary
        the office's namesake's housemate stands    secretary
        any other                                   secretary office
    check: recused
        the secretary stands                        secretary
        her housemate stands                        secretary
        her name stands, without a record           secretary
        she was written in and checked              secretary
        the neighbour stands                        neighbour
        the office's name stands                    office
        the office's namesake's housemate stands    office
        any other                                   NOBODY
    """,
    run_by=policies.list_elections_viewer_may_run,
    recused=is_recused,
)
def test_candidates_and_their_households_cannot_run_the_election(town):
    """Whoever stands, or lives with a candidate, is recused until the election is done, and may not run it.

    The secretary's login is linked to her resident's record, so a namesake with another record is known not to be
    her. The office's login has no record, so any resident of that name is taken for it.

    A write-in (`proposer="ballot"`) counts as standing only once a `checker` has confirmed that she is eligible.
    A cancelled election needs no recusal, but stays closed to those who stood in it.
    """
    secretary = town.people["secretary"]
    neighbour = town.people["neighbour"]
    offices_namesake = town.add_person("office")
    departed_namesake = town.add_person("office", left_on=YESTERDAY)
    return {
        # The neighbour is recused, which keeps neither the secretary nor the office from running it.
        "the neighbour stands": make_election_with_candidate(town, person=neighbour, name="neighbour"),
        # The secretary is recused, so only the office may run these.
        "the secretary stands": make_election_with_candidate(town, person=secretary, name="secretary"),
        "her housemate stands": make_election_with_candidate(
            town, person=town.add_person(lives_with=secretary), name="somebody"
        ),
        "her name stands, without a record": make_election_with_candidate(town, name="secretary"),
        "she was written in and checked": make_election_with_candidate(
            town, person=secretary, name="secretary", proposer="ballot", checker="x"
        ),
        # Nobody is recused, but only the office may run it.
        "she stood, and it was cancelled": make_election_with_candidate(
            town, "cancelled", person=secretary, name="secretary"
        ),
        # The office is recused, so only the secretary may run these.
        "the office's name stands": make_election_with_candidate(town, name="office"),
        "the office's namesake's housemate stands": make_election_with_candidate(
            town, person=town.add_person(lives_with=offices_namesake), name="somebody"
        ),
        # Nobody is recused, and both may run these.
        "her registered namesake stands": make_election_with_candidate(
            town, person=town.add_person("secretary"), name="secretary"
        ),
        "she withdrew": make_election_with_candidate(town, person=secretary, name="secretary", withdrawn=True),
        "she was written in": make_election_with_candidate(town, person=secretary, name="secretary", proposer="ballot"),
        "she stood, and it is done": make_election_with_candidate(town, "done", person=secretary, name="secretary"),
        "that namesake has moved out": make_election_with_candidate(
            town, person=town.add_person(lives_with=departed_namesake), name="somebody"
        ),
    }


@access_table(
    (Election, Candidate),
    """
    visible: list read | may: read
        any                     EVERYBODY
    visible: run | may: run
        election                secretary office
        the secretary stands    office
        candidate               secretary office
        her rival               office
    """,
)
def test_a_secretary_who_stands_runs_neither_the_election_nor_its_candidates(town):
    secretary_election = make_election_with_candidate(town, person=town.people["secretary"], name="secretary")
    return {
        "election": town.make(Election),
        "the secretary stands": secretary_election,
        "candidate": town.make(Candidate, person=town.resident, name="resident"),
        "her rival": town.make(Candidate, election=secretary_election, name="somebody"),
    }


@access_table(
    Election,
    """
    visible: run
        she stands                      office
        somebody of her building does   secretary office
    """,
)
def test_people_without_a_door_do_not_live_together(town):
    secretary = town.people["secretary"]
    secretary.place = town.building
    secretary.save()
    return {
        "she stands": make_election_with_candidate(town, person=secretary, name="her name at home"),
        "somebody of her building does": make_election_with_candidate(
            town, person=town.make(Person, place=town.building), name="somebody"
        ),
    }


@access_table(
    Voter,
    """
    visible: list read | may: read
        list not posted                     resident secretary office
        list posted                         resident neighbour secretary office
        list posted, the secretary stands   resident office
    visible: run | may: run
        list posted, the secretary stands   office
        any other                           secretary office
    """,
)
def test_voters_are_read_by_fellow_voters_only_once_the_list_is_posted(town):
    unposted_election = town.make(Election, listed_on=None)
    posted_election = town.make(Election, listed_on=TODAY)
    secretary_election = town.make(Election, listed_on=TODAY)
    for election in (unposted_election, posted_election):
        town.make(Voter, election=election, person=town.people["neighbour"])

    town.make(Candidate, election=secretary_election, person=town.people["secretary"], name="secretary")
    return {
        "list not posted": town.make(Voter, election=unposted_election, person=town.resident),
        "list posted": town.make(Voter, election=posted_election, person=town.resident),
        "list posted, the secretary stands": town.make(Voter, election=secretary_election, person=town.resident),
    }


@access_table(
    Objection,
    """
    visible: list read | may: read
        the resident's      resident secretary office
        without a person    secretary office
    visible: run | may: run
        any                 secretary office
    """,
)
def test_an_objection_is_read_by_its_author_and_whoever_runs_the_election(town):
    return {"the resident's": town.make(Objection, person=town.resident), "without a person": town.make(Objection)}


@access_table(
    (Custody, Seat),
    """
    visible: read run | may: read run
        custody                         secretary office
        the resident's seat             secretary office
        custody, the secretary stands   office
        seat, the secretary stands      office
    """,
)
def test_custody_of_boxes_and_seats_at_tables_are_only_for_whoever_runs_the_election(town):
    secretary_election = make_election_with_candidate(town, person=town.people["secretary"], name="secretary")
    return {
        "custody": town.make(Custody),
        "the resident's seat": town.make(Seat, person=town.resident),
        "custody, the secretary stands": town.make(Custody, box=town.make(Box, election=secretary_election)),
        "seat, the secretary stands": town.make(Seat, table=town.make(Table, election=secretary_election)),
    }
