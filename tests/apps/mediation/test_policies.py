"""Who reads and who works on the file of a mediation.

Each test returns named rows, and `access_table` asserts that exactly the roles beside a row's name get a yes to the
questions in the heading above it. `visible` asks whether the row is shown for a purpose, `may` whether an action on it
is allowed, and `query` whether the function passed under that keyword returns it. "any" and "any other" stand for the
rows without a line of their own. STAFF are the roles worker, secretary and office; each is also its viewer's name.
"""

from mulin.apps.mediation import queries
from mulin.apps.mediation.models import Case, Note, Party
from tests.access.tables import access_table
from tests.access.town import TODAY

FILES = """
    visible: list read | may: read
        of the resident             resident STAFF
        of the worker               worker secretary office
        of the worker's housemate   secretary office
        of the worker's namesake    secretary office
        of the office's namesake    worker secretary
    visible: work | may: work
        of the resident             STAFF
        of the worker               secretary office
        of the worker's housemate   secretary office
        of the worker's namesake    secretary office
        of the office's namesake    worker secretary
    """


def make_parties(town):
    worker = town.people["worker"]
    return {
        "of the resident": town.make(Party, person=town.resident, name="resident"),
        "of the worker": town.make(Party, person=worker, name="her name at home"),
        "of the worker's housemate": town.make(Party, person=town.add_person(lives_with=worker), name="somebody"),
        "of the worker's namesake": town.make(Party, name="worker"),
        "of the office's namesake": town.make(Party, name="office"),
    }


@access_table(Case, FILES)
def test_a_case_is_closed_to_staff_who_are_a_party_or_share_a_partys_home_or_name(town):
    return {name: party.case for name, party in make_parties(town).items()}


@access_table(Party, FILES)
def test_party_follows_its_case(town):
    return {name: town.make(Party, case=party.case, name="opponent") for name, party in make_parties(town).items()}


@access_table(
    Note,
    """
    visible: read | may: read
        dispute     resident STAFF
        terms       resident STAFF
        session     STAFF
        outcome     STAFF
    visible: work | may: work
        any         STAFF
    """,
)
def test_a_party_reads_the_dispute_and_the_terms_but_no_other_note(town):
    case = town.make(Party, person=town.resident, name="resident").case
    return {kind: town.make(Note, case=case, kind=kind) for kind in Note.Kind.values}


@access_table(
    Case,
    """
    query: open_cases_of
        running                             resident
        of a worker without a household     worker
        closed                              NOBODY
    visible: work
        of a worker without a household     secretary office
        any other                           STAFF
    """,
    open_cases_of=lambda viewer: queries.list_own_open_mediations(viewer) if viewer.person else [],
)
def test_a_person_sees_their_running_cases_and_never_works_on_them(town):
    def case_of(person, due_on):
        """`due_on` is the deadline of a case's next step, so a closed case has None."""
        return town.make(Party, person=person, name="at home", case=town.make(Case, due_on=due_on)).case

    # Staff are also kept from the cases of their household. Without one, only being the party can keep her out.
    worker = town.people["worker"]
    worker.household = None
    worker.save()
    return {
        "running": case_of(town.resident, due_on=TODAY),
        "of a worker without a household": case_of(worker, due_on=TODAY),
        "closed": case_of(town.resident, due_on=None),
    }
